"""update_state stores a DeltaChannel as a snapshot, and shows the checkpointer no writes."""

import operator
from typing import Annotated, Any, TypedDict

import pytest
from causeway_sync.langgraph import CausewaySaver, GraphHandler
from langchain_core.messages import AIMessage, HumanMessage, RemoveMessage
from langgraph.channels import DeltaChannel
from langgraph.graph import END, START, StateGraph
from langgraph.types import Command, Durability

from test_agents import served
from test_langgraph import until
from test_resume import Deltas, fold
from test_threads import CLIENTS, apart, call, shown, texts, thread


def model(state):
    return {"messages": [AIMessage(f"re {state['messages'][-1].text}")]}


def builder(schema=Deltas):
    return StateGraph(schema).add_node(model).add_edge(START, "model")


def worker(site=0, **options):
    return builder().compile(checkpointer=CausewaySaver(CLIENTS[site], prefix="", **options))


def say(name, text, site=0, **options):
    worker(site, **options).invoke({"messages": [HumanMessage(text, id=text)]}, thread(name))


def update(name, text):
    worker().update_state(thread(name), {"messages": [AIMessage(text, id=text)]}, as_node="model")


def state(name):
    return texts(worker().get_state(thread(name)).values)


def test_the_messages_of_an_update_are_in_the_session_once(name):
    say(name, "a")
    update(name, "one")
    CLIENTS[0].session(name).append({"role": "user", "content": "other"})
    update(name, "two")
    say(name, "b")
    assert state(name) == shown(name) == ["a", "re a", "one", "other", "two", "b", "re b"]


def test_an_update_publishes_no_earlier_message_that_was_kept_out_of_the_session(name):
    say(name, "a", publish=lambda message, _: message.type == "human")
    update(name, "one")
    update(name, "two")
    assert (state(name), shown(name)) == (["a", "re a", "one", "two"], ["a", "one", "two"])


@pytest.mark.parametrize("node", ["model", "check.after_model"])
def test_an_update_replaces_an_answer_that_was_held_back(name, node):
    checked = builder().add_node("check.after_model", lambda _: {}).add_edge("model", "check.after_model")
    graph = checked.compile(checkpointer=CausewaySaver(CLIENTS[0], prefix=""), interrupt_before=["check.after_model"])
    held = graph.invoke({"messages": [HumanMessage("a")]}, thread(name))["messages"][-1]
    graph.update_state(thread(name), {"messages": [RemoveMessage(held.id), AIMessage("no comment")]}, as_node=node)
    graph.invoke(None, thread(name))
    assert shown(name) == ["a", "no comment"]


def test_an_update_does_not_repeat_the_answer_of_serve(name):
    CLIENTS[0].session(name).open()
    with served(name, GraphHandler(worker())):
        CLIENTS[0].session(name).append({"role": "user", "content": "a"})
        until(lambda: shown(name) == ["a", "re a"])
    worker().update_state(thread(name), {"messages": []}, as_node="model")
    assert state(name) == shown(name) == ["a", "re a"]


@pytest.mark.parametrize("frequency", [1, 3])
@pytest.mark.parametrize("durability", ["async", "exit"])
def test_the_messages_of_a_run_with_a_snapshot_are_in_the_session_once(name, durability, frequency):
    class Frequent(TypedDict):
        messages: Annotated[list, DeltaChannel(fold, snapshot_frequency=frequency)]

    graph = builder(Frequent).compile(checkpointer=CausewaySaver(CLIENTS[0], prefix=""))
    for text in ("a", "b"):
        graph.invoke({"messages": [HumanMessage(text)]}, thread(name), durability=durability)
    assert state(name) == shown(name) == ["a", "re a", "b", "re b"]


def test_the_message_of_a_command_in_time_travel_is_in_the_session(name):
    say(name, "a")
    earlier = worker().get_state(thread(name)).config
    say(name, "b")
    worker().invoke(Command(update={"messages": [HumanMessage("c")]}, goto="model"), earlier)
    assert (state(name), shown(name)) == (["a", "re a", "c", "re c"], ["a", "re a", "b", "re b", "c", "re c"])


def test_edits_and_redactions_reach_a_snapshot(name):
    say(name, "a")
    update(name, "one")
    call("PATCH", f"{name}/messages/a", {"content": "b"})
    call("DELETE", f"{name}/messages/one")
    assert state(name) == ["b", "re a"]


def test_a_merge_keeps_the_messages_of_an_update_in_the_earlier_branch_and_lists_a_conflict(name):
    say(name, "a")
    with apart(name):
        update(name, "one")
        say(name, "b", site=1)
    assert state(name) == ["a", "re a", "one", "b", "re b"]
    assert list(worker().get_state(thread(name)).metadata["conflicts"]) == ["messages"]


class Notes(TypedDict):
    delta: Annotated[list[str], DeltaChannel(lambda notes, updates: [*notes, *(one for s in updates for one in s)])]
    plain: Annotated[list[str], operator.add]


def note(text: str) -> Notes:
    return {"delta": [text], "plain": [text]}


@pytest.mark.parametrize("durability", ["sync", "exit"])
@pytest.mark.parametrize("as_node", ["work", END])
def test_an_update_during_a_run_is_a_branch_that_only_the_merge_joins(
    name: str, durability: Durability, as_node: str
) -> None:
    updates: list[Any] = []
    updated = [] if as_node == END else ["update"]

    def work(state: Notes) -> Notes:
        if state["plain"][-1] == "b":
            updates.append(graph.update_state(thread(name), note("update") if updated else None, as_node=as_node))
        return note(f"re {state['plain'][-1]}")

    def run(text: str, config: Any) -> Any:
        return graph.invoke(note(text), config, durability=durability)

    saver = CausewaySaver(CLIENTS[0], prefix="")
    graph = StateGraph(Notes).add_node(work).add_edge(START, "work").compile(checkpointer=saver)
    run("a", thread(name))
    of_run = ["a", "re a", "b", "re b"]
    assert run("b", thread(name)) == {"delta": of_run, "plain": of_run}
    of_update = ["a", "re a", *(["b"] if durability == "sync" else []), *updated]
    assert graph.get_state(updates[0]).values == {"delta": of_update, "plain": of_update}
    of_update += ["c", "re c"]
    assert run("c", updates[0]) == {"delta": of_update, "plain": of_update}

    merged = graph.get_state(thread(name))
    assert sorted(merged.values["delta"]) == sorted({*of_run, *of_update})
    assert merged.values["plain"] == of_update  # the reducer cannot repeat both branches, so the later value is shown
    assert "plain" in merged.metadata["conflicts"]
