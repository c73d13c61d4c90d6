"""What the LangGraph adapters download, as their sessions grow."""

from collections.abc import Callable
from typing import Any, TypedDict

import pytest
from causeway_sync import Client
from causeway_sync._core import Core, Steps
from causeway_sync._threads.link import PAGE
from causeway_sync.langgraph import CausewayStore
from langgraph.graph import START, StateGraph
from langgraph.store.base import PutOp

from conftest import EDGES
from test_lists import list_numbers, new_saver, place, put_chain
from test_threads import thread

CLIENT = Client(EDGES[0])


class Counter(TypedDict):
    n: int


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


@pytest.mark.parametrize("options", [{}, {"filter": {"source": "input"}}])
def test_list_downloads_only_the_last_changes(name: str, options: dict[str, Any]) -> None:
    counter = StateGraph(Counter).add_node("add", lambda state: {"n": state["n"] + 1}).add_edge(START, "add")

    def list_after(runs: int) -> list[int]:
        for n in range(runs):
            # With several threads, the order of a run's writes and checkpoints varies, and so do the costs.
            config = {**thread(name), "max_concurrency": 1}
            counter.compile(checkpointer=new_saver()).invoke({"n": n}, config, durability="sync")
        return downloads(lambda: list(new_saver().list(thread(name), limit=2, **options)))

    few, many = list_after(10), list_after(50)
    assert len(many) == len(few)
    assert sum(many) < 1.2 * sum(few)


def test_second_list_downloads_no_more_in_a_longer_thread(name: str) -> None:
    def list_twice(numbers: range) -> list[int]:
        put_chain(name, numbers)
        saver = new_saver()
        first = downloads(lambda: list(saver.list(thread(name), limit=2)))
        assert len(first) == 4  # the session, its messages, one page of changes, and what is new since the first call
        put_chain(name, [numbers.stop])
        return downloads(lambda: list(saver.list(thread(name), limit=2)))

    few, many = list_twice(range(10)), list_twice(range(11, 100))
    assert len(many) == len(few)
    assert sum(many) < 1.2 * sum(few)


def test_paging_does_not_download_the_history_for_each_page(name: str) -> None:
    put_chain(name, range(100))
    saver = new_saver()

    def list_pages() -> None:
        for first in range(99, 0, -2):
            page = saver.list(thread(name), limit=2, before=place(name, first + 1) if first < 99 else None)
            assert [int(one.checkpoint["id"]) for one in page] == [first, first - 1]

    assert sum(downloads(list_pages)) < 3 * sum(downloads(lambda: list_numbers(name)))


def test_list_reads_all_pages_of_the_history(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    put_chain(name, range(10))
    monkeypatch.setitem(PAGE, "limit", 3)
    assert list_numbers(name) == list(reversed(range(10)))
    assert list_numbers(name, limit=2) == [9, 8]
