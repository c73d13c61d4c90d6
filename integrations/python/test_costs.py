"""A call of the LangGraph adapters downloads what it returns, not all that its session has collected."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import pytest
from causeway_sync import Client
from causeway_sync._core import Core, Steps
from causeway_sync._saver import SaverSteps
from causeway_sync._threads.thread import Thread
from causeway_sync.langgraph import CausewaySaver, CausewayStore
from langchain_core.messages import HumanMessage
from langgraph.checkpoint.base import empty_checkpoint
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.store.base import PutOp
from langgraph.types import Command

from conftest import EDGES
from test_threads import builder, say, thread

CLIENT = Client(EDGES[0])


def downloads(read: Callable[[], object]) -> list[int]:
    """The size of each answer that a function gets."""
    sizes: list[int] = []
    plain = Core.once

    def counted(*args: Any, **options: Any) -> Steps[Any]:
        reply = yield from plain(*args, **options)
        sizes.append(len(reply.content))
        return reply

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Core, "once", counted)
        read()
    return sizes


def put_chain(name: str, numbers: range) -> None:
    """Continues a thread with checkpoints that have these numbers as ids."""
    saver = CausewaySaver(CLIENT)
    latest = saver.get_tuple(thread(name))
    config = latest.config if latest else thread(name)
    for number in numbers:
        config = saver.put(config, {**empty_checkpoint(), "id": f"{number:05}"}, {"step": number}, {})
        saver.put_writes(config, [("note", number)], "task")


def listed(name: str, limit: int, **options: Any) -> list[int]:
    return [int(one.checkpoint["id"]) for one in CausewaySaver(CLIENT).list(thread(name), limit=limit, **options)]


def test_list_downloads_only_the_end(name: str) -> None:
    put_chain(name, range(20))
    short = downloads(lambda: listed(name, 2))
    put_chain(name, range(20, 100))
    long = downloads(lambda: listed(name, 2))
    assert len(long) == len(short)
    assert sum(long) < 1.2 * sum(short)
    assert listed(name, 2) == [99, 98]
    assert listed(name, 2, filter={"step": 3}) == [3]
    assert listed(name, 2, before={"configurable": {"checkpoint_id": "00080"}}) == [79, 78]


@contextmanager
def writing_as(release: str) -> Iterator[None]:
    """Release 0.7.0 writes no top, and keeps no bound."""
    with pytest.MonkeyPatch.context() as patch:
        if release == "0.7.0":
            patch.setattr(Thread, "knows_top", lambda _: False)
        yield


def place(name: str, number: int | None, ns: str = "") -> Any:
    id = None if number is None else f"{number:05}"
    return {"configurable": {"thread_id": name, "checkpoint_ns": ns, "checkpoint_id": id}}


def put(saver: CausewaySaver, after: Any, number: int, **metadata: Any) -> None:
    saver.put(after, {**empty_checkpoint(), "id": f"{number:05}"}, metadata, {})


def check_limits(name: str) -> None:
    whole = list(CausewaySaver(CLIENT).list(thread(name)))
    for limit in (1, 2, 5):
        assert list(CausewaySaver(CLIENT).list(thread(name), limit=limit)) == whole[:limit]


@pytest.mark.parametrize("release", ["this", "0.7.0"])
def test_list_finds_the_checkpoints_of_a_fast_clock(name: str, release: str) -> None:
    with writing_as(release):
        put_chain(name, range(900, 901))
        put_chain(name, range(3))
    put_chain(name, range(3, 30))
    assert listed(name, 2) == [900, 29]


@pytest.mark.parametrize("release", ["this", "0.7.0"])
def test_list_finds_a_checkpoint_that_went_straight_into_the_history(name: str, release: str) -> None:
    """A subgraph stores a checkpoint after the root graph has gone on."""
    put_chain(name, range(3))
    with writing_as(release):
        put(CausewaySaver(CLIENT), place(name, None, "sub:1"), 900, parents={"": "00001"})
    put_chain(name, range(3, 30))
    assert listed(name, 2) == [900, 29]


@pytest.mark.parametrize("release", ["this", "0.7.0"])
def test_list_finds_what_came_before_a_deleted_checkpoint(name: str, release: str) -> None:
    """No checkpoint of the root graph is left to tell the highest id."""
    saver = CausewaySaver(CLIENT)
    put(saver, place(name, None), 1, run_id=name)
    put(saver, place(name, None, "sub:1"), 900, parents={"": "00001"})
    with writing_as(release):
        saver._run(name, SaverSteps.delete_runs, [name])
    put_chain(name, range(3, 30))
    assert listed(name, 2) == [900, 29]


def test_list_with_a_checkpoint_that_was_written_again(name: str) -> None:
    put_chain(name, range(900, 901))
    saver = CausewaySaver(CLIENT)
    put(saver, place(name, 900), 1)
    for task in range(12):
        saver.put_writes(place(name, 1), [("note", task)], str(task))
    for _ in range(2):
        put(saver, place(name, 900), 1)
    check_limits(name)


def test_list_orders_equal_ids_by_namespace(name: str) -> None:
    saver = CausewaySaver(CLIENT)
    for number in range(1, 15):
        for ns in ("b", "", "a"):
            put(saver, place(name, number - 1 or None, ns), number)
    check_limits(name)
    spaces = [one.config["configurable"]["checkpoint_ns"] for one in saver.list(thread(name), limit=6)]
    assert spaces == ["b", "a", ""] * 2


@pytest.mark.parametrize("nested", [False, True])
def test_list_with_a_limit_begins_the_whole_list(name: str, nested: bool) -> None:
    outer = StateGraph(MessagesState).add_node("model", builder().compile()).add_edge(START, "model")
    saver, config = CausewaySaver(CLIENT), thread(name)
    graph = (outer if nested else builder()).compile(checkpointer=saver)
    first = graph.invoke({"messages": [HumanMessage("hello")]}, config)["messages"][0]
    early = graph.get_state(config).config
    for text in ("find1", "find2", "buy1"):
        say(graph, name, text, mood=text * 200)
        check_limits(name)
    graph.invoke(Command(resume="yes"), config)
    check_limits(name)
    graph.update_state(config, {"messages": [HumanMessage("hullo", id=first.id)]}, as_node="model")
    check_limits(name)
    graph.invoke({"messages": [HumanMessage("other")]}, early)
    check_limits(name)
    saver.copy_thread(name, name + "-copy")
    check_limits(name + "-copy")
    graph.invoke({"messages": [HumanMessage("oops")]}, {**config, "metadata": {"run_id": name}})
    saver._run(name, SaverSteps.delete_runs, [name])  # delete_for_runs would read the threads of all tests
    check_limits(name)
    saver.prune([name])
    check_limits(name)


def test_get_downloads_only_its_item(name: str) -> None:
    def get() -> list[int]:
        return downloads(lambda: CausewayStore(CLIENT).get((name,), "0"))

    store = CausewayStore(CLIENT)
    store.batch([PutOp((name,), str(key), {"n": key}) for key in range(4)])
    few = get()
    store.batch([PutOp((name,), str(key), {"n": key}) for key in range(4, 200)])
    many = get()
    assert len(many) == len(few) == 2
    assert sum(many) < 1.2 * sum(few)
