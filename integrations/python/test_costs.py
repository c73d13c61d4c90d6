"""A get of the LangGraph store downloads what it returns, not all that its session has collected."""

from collections.abc import Callable
from typing import Any

import pytest
from causeway_sync import Client
from causeway_sync._core import Core, Steps
from causeway_sync.langgraph import CausewayStore
from langgraph.store.base import PutOp

from conftest import EDGES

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
