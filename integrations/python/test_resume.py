"""A paused run resumes on the state at which it paused, and later messages are answered afterwards."""

import asyncio
import hashlib
from typing import Annotated, TypedDict

import pytest
from causeway_sync import CausewayError
from causeway_sync._threads import internals, start
from causeway_sync._threads.archive import Archive
from causeway_sync.langgraph import CausewaySaver, GraphHandler, StaleResume
from langchain_core.messages import AIMessage, HumanMessage
from langgraph.channels import DeltaChannel
from langgraph.graph import START, MessagesState, StateGraph, add_messages
from langgraph.pregel._loop import SyncPregelLoop
from langgraph.types import Command, interrupt

from test_agents import keeper, saver, served
from test_approvals import say
from test_langgraph import until
from test_threads import CLIENTS, apart, call, shown, texts, thread

YES, NOTHING = Command(resume="yes"), {"messages": []}


def fold(messages, updates):
    return add_messages(messages, [message for update in updates for message in update])


class Deltas(TypedDict):
    messages: Annotated[list, DeltaChannel(fold)]


class InThread(CausewaySaver):
    async def aget_tuple(self, config):
        return await asyncio.get_running_loop().run_in_executor(None, self.get_tuple, config)


class InTask(CausewaySaver):
    async def aget_tuple(self, config):
        return await asyncio.create_task(super().aget_tuple(config))


def till(checkpointer, schema=MessagesState, **breakpoints):
    def pay(state):
        amount = state["messages"][-1].text
        if not breakpoints:
            interrupt(amount)
        return {"messages": [AIMessage(f"paid {amount}")]}

    return StateGraph(schema).add_node(pay).add_edge(START, "pay").compile(checkpointer=checkpointer, **breakpoints)


def paused(graph, name):
    """Has the graph pause at 20, and the customer write 2000."""
    CLIENTS[0].session(name).open()
    say(name, "20")
    graph.invoke(NOTHING, thread(name))
    say(name, "2000")
    return graph


def asked(graph, name):
    return [one.value for one in graph.get_state(thread(name)).interrupts]


@pytest.mark.parametrize("schema", [MessagesState, Deltas])
@pytest.mark.parametrize("updated", [False, True])
@pytest.mark.parametrize("breakpoints", [{}, {"interrupt_before": ["pay"]}])
def test_a_later_message_gets_a_run_of_its_own(name, schema, updated, breakpoints):
    graph, decision = paused(till(saver(), schema, **breakpoints), name), None if breakpoints else YES
    assert texts(graph.get_state(thread(name)).values) == ["20", "2000"]
    if updated:
        graph.update_state(thread(name), NOTHING, as_node=START)
    assert texts(graph.invoke(decision, thread(name))) == ["20", "paid 20"]
    assert texts(graph.invoke(NOTHING, thread(name))) == ["20", "paid 20", "2000"]


@pytest.mark.parametrize("kind", [InThread, InTask])
async def test_a_subclass_that_leaves_the_stack(name, kind):
    graph = paused(till(kind(CLIENTS[0], prefix="", keep_approvals=True)), name)
    assert texts((await graph.aget_state(thread(name))).values) == ["20", "2000"]
    assert texts(await graph.ainvoke(YES, thread(name))) == ["20", "paid 20"]
    with pytest.raises(StaleResume):
        await graph.ainvoke(YES, thread(name))


def test_an_unknown_caller_gets_the_paused_state(name, monkeypatch):
    monkeypatch.setattr(start, "DEPTH", 0)
    graph = paused(till(saver()), name)
    assert texts(graph.invoke(YES, thread(name))) == ["20", "paid 20"]
    graph.invoke(NOTHING, thread(name))
    say(name, "3")
    with pytest.raises(CausewayError, match="new_input"):
        graph.invoke(NOTHING, thread(name), durability="sync")
    graph.invoke(NOTHING, {"configurable": {"thread_id": name, "new_input": True}})
    assert asked(graph, name) == ["3"]


def edit(name, message, content, **more):
    call("PATCH", f"{name}/messages/{message}", {"content": content, **more})


@pytest.mark.parametrize("schema", [MessagesState, Deltas])
@pytest.mark.parametrize("updated", [False, True])
@pytest.mark.parametrize("breakpoints", [{}, {"interrupt_before": ["pay"]}])
@pytest.mark.parametrize(("method", "body", "amount"), [("PATCH", {"content": "99"}, "99"), ("DELETE", None, "20")])
def test_a_changed_message_needs_a_new_approval(name, schema, updated, breakpoints, method, body, amount):
    graph, decision = paused(till(saver(), schema, **breakpoints), name), None if breakpoints else YES
    edit(name, "2000", "5")
    graph.invoke(NOTHING, thread(name))
    call(method, f"{name}/messages/2000", body)
    if updated:
        graph.update_state(thread(name), NOTHING, as_node=START)
    assert graph.get_state(thread(name)).metadata["edited"] == ["2000"]
    for worker in (graph, till(saver(), schema, **breakpoints)):
        with pytest.raises(StaleResume):
            worker.invoke(decision, thread(name))
    graph.invoke(NOTHING, thread(name))
    assert texts(till(saver(), schema, **breakpoints).invoke(decision, thread(name)))[-1] == f"paid {amount}"


@pytest.mark.parametrize("schema", [MessagesState, Deltas])
def test_edits_that_change_nothing_of_the_run_refuse_no_resume(name, schema):
    graph = paused(till(saver(), schema), name)
    edit(name, "2000", "5")
    graph.invoke(NOTHING, thread(name))
    for message, content in (("20", "20"), ("2000", "5")):
        edit(name, message, content, metadata={"seen": True})
    say(name, "7")
    edit(name, "7", "8")
    assert texts(till(saver(), schema).invoke(YES, thread(name)))[-1] == "paid 5"


@pytest.mark.parametrize("edited_again", [False, True])
def test_the_approver_corrects_a_message(name, edited_again):
    graph = paused(till(saver(), interrupt_before=["pay"]), name)
    edit(name, "20", "99")
    graph.update_state(thread(name), {"messages": [HumanMessage("15", id="20")]}, as_node=START)
    graph.update_state(thread(name), NOTHING, as_node=START)
    worker = till(saver(), interrupt_before=["pay"])
    if edited_again:
        edit(name, "20", "99")
        with pytest.raises(StaleResume):
            worker.invoke(None, thread(name))
    else:
        assert texts(worker.invoke(None, thread(name))) == ["15", "paid 15"]


def test_an_edited_answer_needs_a_new_approval(name):
    graph = till(saver())
    graph.invoke({"messages": [HumanMessage("a refund"), AIMessage("20", id="offer")]}, thread(name))
    edit(name, "offer", "99")
    with pytest.raises(StaleResume):
        graph.invoke(YES, thread(name))


def test_time_travel_reads_the_edit(name):
    graph = paused(till(saver(), interrupt_before=["pay"]), name)
    earlier = graph.get_state(thread(name)).config
    graph.invoke(None, thread(name))
    edit(name, "20", "99")
    assert texts(graph.invoke(None, earlier)) == ["99", "paid 99"]


@pytest.mark.parametrize("edited_again", [False, True])
def test_a_checkpoint_with_the_hashes_of_0_7_0(name, monkeypatch, edited_again):
    pack = Archive.pack

    def pack_with_hashes(archive, entry):
        if entry.pop("revisions", None):
            entry["edits"] = {"2000": hashlib.sha256(b'"5"').hexdigest()[:32]}
        return pack(archive, entry)

    graph = paused(till(saver()), name)
    edit(name, "2000", "5")
    with monkeypatch.context() as patch:
        patch.setattr(Archive, "pack", pack_with_hashes)
        graph.invoke(NOTHING, thread(name))
    if edited_again:
        edit(name, "2000", "99")
        with pytest.raises(StaleResume):
            till(saver()).invoke(YES, thread(name))
    else:
        assert texts(till(saver()).invoke(YES, thread(name)))[-1] == "paid 5"


def test_another_branch_is_merged_after_the_resume(name):
    here, there = till(saver()), till(saver(CLIENTS[1]), interrupt_before=[])
    there.invoke({"messages": ["1"]}, thread(name))
    until(lambda: texts(here.get_state(thread(name)).values) == ["1", "paid 1"])
    with apart(name):
        there.invoke({"messages": ["2000"]}, thread(name))
        here.invoke({"messages": ["20"]}, thread(name))
    assert texts(here.invoke(YES, thread(name))) == ["1", "paid 1", "20", "paid 20"]
    assert {"paid 2000", "paid 20"} <= set(texts(here.get_state(thread(name)).values))


@pytest.mark.parametrize("checkpointer", [saver, keeper])
def test_a_users_handler_gets_the_later_question_again(name, checkpointer):
    graph, handled = till(checkpointer()), []

    def handler(turn):
        if not asked(graph, name):
            graph.invoke(NOTHING, thread(name))
        handled.append(turn.question["id"])
        return ""

    with served(name, handler):
        say(name, "20")
        until(lambda: "20" in handled)
        say(name, "2000")
        until(lambda: "2000" in handled)
        till(saver()).invoke(YES, thread(name))
        until(lambda: asked(graph, name) == ["2000"])
    assert shown(name) == ["20", "2000", "paid 20"]


def test_a_question_stays_open_while_the_agent_is_down(name):
    graph = till(saver())
    with served(name, GraphHandler(graph)):
        say(name, "20")
        until(lambda: asked(graph, name))
    say(name, "2000")
    assert texts(graph.invoke(YES, thread(name))) == ["20", "paid 20"]
    with served(name, GraphHandler(graph)):
        until(lambda: asked(graph, name) == ["2000"])


def test_a_loop_without_its_input_is_an_error(name, monkeypatch):
    monkeypatch.setattr(SyncPregelLoop, "input", property(fset=lambda *_: None), raising=False)
    with pytest.raises(CausewayError, match="lacks the field input"):
        till(saver()).invoke(NOTHING, thread(name))


@pytest.mark.parametrize(
    "part",
    ["langgraph._internal._constants.CONFIG_KEY_STRICT_RESUME", "langgraph.checkpoint.serde.types._DeltaSnapshot"],
)
def test_a_missing_private_name_is_an_error(name, monkeypatch, part):
    monkeypatch.delattr(part)
    internals.check_internals.cache_clear()
    with pytest.raises(CausewayError, match="which CausewaySaver needs"):
        till(saver()).invoke(NOTHING, thread(name))
