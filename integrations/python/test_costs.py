"""What the LangGraph adapters download, as their sessions grow."""

from collections.abc import Callable
from typing import Any

import pytest
from causeway_sync import Client
from causeway_sync._core import Core, Steps
from causeway_sync._threads.link import PAGE
from causeway_sync.langgraph import CausewayStore
from langgraph.store.base import PutOp

from conftest import EDGES
from test_lists import list_numbers, new_saver, put_chain
from test_threads import thread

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


def test_only_the_first_list_downloads_the_history(name: str) -> None:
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


def test_list_reads_all_pages_of_the_history(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    put_chain(name, range(10))
    monkeypatch.setitem(PAGE, "limit", 3)
    assert list_numbers(name) == list(reversed(range(10)))
