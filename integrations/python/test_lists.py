"""A list gives the newest checkpoint first, whatever ids the workers' clocks gave, and a limit only cuts it short."""

import itertools
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from random import Random
from types import SimpleNamespace
from typing import Any
from unittest.mock import patch

import pytest
from causeway_sync._saver import SaverSteps
from causeway_sync.langgraph import CausewaySaver
from langchain_core.messages import HumanMessage
from langgraph.checkpoint.base import empty_checkpoint
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import Command

from test_langgraph import until
from test_threads import CLIENTS, apart, builder, say, thread
from test_threads_upgrade import RELEASE_0_7_0, released


def new_saver(site: int = 0) -> CausewaySaver:
    return CausewaySaver(CLIENTS[site], prefix="")


def place(name: str, number: int | None, ns: str = "") -> Any:
    id = None if number is None else f"{number:05}"
    return {"configurable": {"thread_id": name, "checkpoint_ns": ns, "checkpoint_id": id}}


def put_chain(name: str, numbers: Iterable[int], site: int = 0, knows_history: bool = False) -> None:
    """Continues a thread with checkpoints that have these numbers as ids. The first one merges its branches."""
    saver = new_saver(site)
    if knows_history:  # such a saver sees which calls of subgraphs are over, and takes those out of the context
        saver.branches(thread(name))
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


@contextmanager
def clock_ahead(seconds: int) -> Iterator[None]:
    clock = SimpleNamespace(time=time.time, time_ns=lambda: time.time_ns() + seconds * 1_000_000_000)
    with patch("causeway_sync._threads.thread.time", clock):
        yield


def put_call(name: str, root: int, numbers: Iterable[int], site: int = 0, ns: str = "") -> None:
    """Stores the checkpoints of a subgraph that the root graph's checkpoint ``root`` has called."""
    saver, config = new_saver(site), place(name, None, ns or f"sub:{root}")
    for number in numbers:
        metadata: Any = {"parents": {"": f"{root:05}"}, "run_id": str(number)}
        config = saver.put(config, {**empty_checkpoint(), "id": f"{number:05}"}, metadata, {})
        saver.put_writes(config, [("note", number)], "task")


@pytest.mark.parametrize("later", [[], [32]])
def test_unfinished_call_that_a_cut_off_site_has_continued_past(name: str, later: list[int]) -> None:
    put_chain(name, range(3))
    with apart(name):
        put_chain(name, range(3, 30), site=1)
        put_call(name, 2, [30, 31])
    put_chain(name, later, knows_history=True)
    assert list_numbers(name, limit=3) == [*later, 31, 30, 29][:3]
    check_limits(name)


def test_call_with_a_fast_clock_after_the_root_graph_went_on(name: str) -> None:
    put_chain(name, range(3))
    with clock_ahead(3600):
        put_call(name, 1, [900])
    put_chain(name, range(3, 30))
    check_limits(name)


def test_call_with_a_fast_clock_that_an_earlier_release_stored(name: str, tmp_path: Path) -> None:
    put_chain(name, range(3))
    program = """from test_lists import *
with clock_ahead(3600):
    put_call(name, 1, [900])
put_chain(name, [3])"""
    released(name, tmp_path, program, RELEASE_0_7_0)
    put_chain(name, range(4, 30))
    assert list_numbers(name, limit=2) == [900, 29]


def test_branch_with_a_fast_clock_whose_last_checkpoint_is_deleted(name: str) -> None:
    put_chain(name, range(3))
    with apart(name):
        put_chain(name, [3])
        with clock_ahead(3600):
            put_chain(name, [4, 5], site=1)
    new_saver()._run(name, SaverSteps.delete_runs, ["5"])
    put_chain(name, range(6, 30))
    check_limits(name)


@pytest.mark.parametrize("seed", range(6))
def test_limit_gives_the_beginning_of_a_random_history(name: str, seed: int) -> None:
    random, counter = Random(seed), itertools.count(3)

    def draw_numbers(*counts: int) -> list[int]:
        return list(itertools.islice(counter, random.choice(counts)))

    def change_thread(site: int) -> None:
        saver = new_saver(site)
        roots = list(saver.list(place(name, None)))
        earlier = random.choice(roots[:4])
        root = int(random.choice([roots[0], earlier]).checkpoint["id"])
        with clock_ahead(random.choice([0, 0, 0, 3600, 7200])):
            match random.choice(["run"] * 4 + ["call"] * 3 + ["memory", "travel", "write", "delete", "prune"]):
                case "run":
                    put_chain(name, draw_numbers(1, 8, 8), site, knows_history=random.random() < 0.7)
                case "call":
                    put_call(name, root, draw_numbers(1, 2), site)
                case "memory":
                    put_call(name, root, draw_numbers(1, 2), site, ns="memory")
                case "travel":
                    saver.get_tuple(earlier.config)
                    saver.put(earlier.config, {**earlier.checkpoint, "id": f"{next(counter):05}"}, {}, {})
                case "write":
                    saver.put_writes(earlier.config, [("note", "late")], f"task {next(counter)}")
                case "delete" if len(roots) > 2:
                    saver._run(name, SaverSteps.delete_runs, [str(root)])
                case "prune":
                    saver.prune([name])

    def check_site(site: int) -> None:
        check_limits(name, site)
        before = random.choice(list(new_saver(site).list(thread(name), limit=3))).config
        whole = list(new_saver(site).list(place(name, None), before=before))
        assert list(new_saver(site).list(place(name, None), before=before, limit=2)) == whole[:2]

    put_chain(name, range(3))
    for _ in range(2):
        with apart(name):
            for site in random.choices([0, 1], k=3):
                change_thread(site)
        check_site(1)
        for _ in range(3):
            check_site(0)
            change_thread(0)
        check_site(0)
