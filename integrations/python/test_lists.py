"""A list gives the newest checkpoint first, whatever ids the workers' clocks gave, and a limit only cuts it short."""

from collections.abc import Iterable
from typing import Any

import pytest
from causeway_sync._saver import SaverSteps
from causeway_sync.langgraph import CausewaySaver
from langchain_core.messages import HumanMessage
from langgraph.checkpoint.base import empty_checkpoint
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import Command

from test_langgraph import until
from test_threads import CLIENTS, apart, builder, say, thread


def new_saver(site: int = 0) -> CausewaySaver:
    return CausewaySaver(CLIENTS[site], prefix="")


def place(name: str, number: int | None, ns: str = "") -> Any:
    id = None if number is None else f"{number:05}"
    return {"configurable": {"thread_id": name, "checkpoint_ns": ns, "checkpoint_id": id}}


def put_chain(name: str, numbers: Iterable[int], site: int = 0) -> None:
    """Continues a thread with checkpoints that have these numbers as ids. The first one merges its branches."""
    saver = new_saver(site)
    latest = saver.get_tuple(thread(name))
    config, checkpoint = (latest.config, latest.checkpoint) if latest else (thread(name), empty_checkpoint())
    for number in numbers:
        config = saver.put(config, {**checkpoint, "id": f"{number:05}"}, {"step": number, "run_id": str(number)}, {})
        saver.put_writes(config, [("note", number)], "task")


def list_numbers(name: str, site: int = 0, **options: Any) -> list[int]:
    return [int(one.checkpoint["id"]) for one in new_saver(site).list(thread(name), **options)]


def check_limits(name: str, site: int = 0, **options: Any) -> None:
    """In a new saver, a list with a limit is the beginning of the whole list."""
    whole = list(new_saver(site).list(thread(name), **options))
    assert whole
    for limit in (1, 2, 5):
        assert list(new_saver(site).list(thread(name), limit=limit, **options)) == whole[:limit]


def test_checkpoint_of_a_fast_clock(name: str) -> None:
    put_chain(name, [900, *range(30)])
    assert list_numbers(name) == [*reversed(range(30)), 900]
    assert list_numbers(name, limit=2) == [29, 28]
    assert list_numbers(name, limit=2, before=place(name, 1)) == [0, 900]
    assert list_numbers(name, limit=2, before=place(name, 900)) == []
    assert list_numbers(name, limit=2, before=place(name, 800)) == [29, 28]  # the thread has no such checkpoint
    assert list_numbers(name, limit=2, before=place(name, 4)) == [3, 2]
    assert list_numbers(name, limit=2, filter={"step": 3}) == [3]
    check_limits(name)


def test_fast_clock_at_another_site(name: str) -> None:
    """Neither the checkpoint that merges the branches nor its parents have the highest id."""
    put_chain(name, range(3))
    with apart(name):
        put_chain(name, [900, 3], site=1)
        put_chain(name, range(4, 10))
    until(lambda: len(new_saver().branches(thread(name))) == 2)
    put_chain(name, range(10, 40))
    until(lambda: 39 in list_numbers(name, site=1))
    for site in (0, 1):
        assert len(new_saver(site).branches(thread(name))) == 1
        assert list_numbers(name, site) == [*reversed(range(3, 40)), 900, 2, 1, 0]
        check_limits(name, site)


def test_older_branch_that_arrives_last(name: str) -> None:
    put_chain(name, range(3))
    with apart(name):
        put_chain(name, range(3, 30), site=1)
        put_chain(name, range(30, 33))
    until(lambda: 29 in list_numbers(name))
    put_chain(name, [33])
    assert list_numbers(name, limit=5) == [33, 32, 31, 30, 29]


def test_late_duplicate_of_a_checkpoint(name: str) -> None:
    """After a failover, the first node's patch arrives behind the writes that the second node took."""
    put_chain(name, range(30))
    session = CLIENTS[0].session(name)
    duplicate = {f"kother{n}": piece for n, piece in enumerate(session.document()["context"]["langgraph"].values())}
    new_saver().put_writes(place(name, 29), [("note", "late")], "other")
    put_chain(name, [30])
    for slots in (duplicate, dict.fromkeys(duplicate)):
        session.patch({"langgraph": slots})
    for number in range(12):  # moves the beginning of the last changes over each patch
        assert [len(one.pending_writes or ()) for one in new_saver().list(thread(name), limit=2)] == [1, 2]
        session.patch({"other": number})


def test_copy_has_the_order_and_the_writes_of_its_source(name: str) -> None:
    put_chain(name, range(200))
    new_saver().copy_thread(name, name + "-copy")
    put_chain(name + "-copy", [200])
    found = new_saver().list(thread(name + "-copy"), limit=5)
    assert [one.pending_writes for one in found] == [[("task", "note", number)] for number in range(200, 195, -1)]


def test_value_and_message_that_were_stored_long_before_their_replacement(name: str) -> None:
    graph = builder().compile(checkpointer=new_saver())
    first = graph.invoke({"messages": [HumanMessage("hello")], "mood": "calm" * 200}, thread(name))["messages"][0]
    for number in range(10):
        say(graph, name, f"hello {number}")
    graph.update_state(thread(name), {"mood": "glad"}, as_node="model")
    found = new_saver().list(thread(name), limit=2)
    assert [one.checkpoint["channel_values"]["mood"] for one in found] == ["glad", "calm" * 200]
    graph.update_state(thread(name), {"messages": [HumanMessage("hullo", id=first.id)]}, as_node="model")
    found = new_saver().list(thread(name), limit=2)
    assert [one.checkpoint["channel_values"]["messages"][0].content for one in found] == ["hullo", "hello"]


def test_saver_that_has_listed_sees_later_checkpoints_and_writes(name: str) -> None:
    put_chain(name, range(30))
    saver = new_saver()
    assert len(list(saver.list(thread(name), limit=2))) == 2
    put_chain(name, [30])
    saver.put_writes(place(name, 29), [("note", "late")], "other")
    found = list(saver.list(thread(name), limit=2))
    assert [len(one.pending_writes or ()) for one in found] == [1, 2]
    assert found == list(new_saver().list(thread(name)))[:2]


def test_checkpoint_of_a_subgraph_after_the_root_graph_went_on(name: str) -> None:
    put_chain(name, range(3))
    new_saver().put(place(name, None, "sub:1"), {**empty_checkpoint(), "id": "00900"}, {"parents": {"": "00001"}}, {})
    put_chain(name, range(3, 30))
    assert list_numbers(name, limit=2) == [29, 28]
    assert list_numbers(name, limit=3, before=place(name, 4)) == [3, 900, 2]


def test_deleted_and_erased_checkpoints(name: str) -> None:
    saver = new_saver()
    put_chain(name, [900, 901, *range(30)])
    saver._run(name, SaverSteps.delete_runs, ["901", "28"])  # delete_for_runs would read the threads of all tests
    assert list_numbers(name, limit=3) == [29, 27, 26]
    assert list_numbers(name, limit=3, before=place(name, 1)) == [0, 900]
    saver.delete_thread(name)
    put_chain(name, range(3))
    assert list_numbers(name, limit=2) == [2, 1]


@pytest.mark.parametrize("nested", [False, True])
def test_limit_gives_the_beginning_of_the_whole_list(name: str, nested: bool) -> None:
    outer = StateGraph(MessagesState).add_node("model", builder().compile()).add_edge(START, "model")
    saver, config = new_saver(), thread(name)
    graph = (outer if nested else builder()).compile(checkpointer=saver)
    first = graph.invoke({"messages": [HumanMessage("hello")]}, config)["messages"][0]
    early = graph.get_state(config).config
    for text in ("find1", "buy1"):
        say(graph, name, text, mood=text * 200)
        check_limits(name)
    graph.invoke(Command(resume="yes"), config)
    check_limits(name, filter={"source": "input"})
    graph.update_state(config, {"messages": [HumanMessage("hullo", id=first.id)]}, as_node="model")
    check_limits(name)
    graph.invoke({"messages": [HumanMessage("other")]}, early)
    check_limits(name)
    check_limits(name, before=early)
    saver.copy_thread(name, name + "-copy")
    check_limits(name + "-copy")
    saver.prune([name])
    check_limits(name)
