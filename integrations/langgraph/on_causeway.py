"""A pytest plugin that has LangGraph's own tests use causeway in place of the checkpointer and store in memory.

With IN_MEMORY=1 it only selects the same tests.
"""

import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from uuid import uuid4

import pytest
from causeway_sync import Client
from causeway_sync.langgraph import CausewaySaver, CausewayStore

os.environ["NO_DOCKER"] = "true"  # LangGraph's tests then use no PostgreSQL and no Redis
CLIENT = Client(os.environ["CAUSEWAY_EDGES"].split()[0])
FIXTURES = ("sync_checkpointer", "async_checkpointer", "sync_store", "async_store")
FAIL_IN_MEMORY = ("test_weather_subgraph",)
# These tests leave a thread with two branches, and expect the latest state to have the writes of only one. Causeway
# merges branches. integrations/python/test_snapshots.py checks that each branch alone lacks the other's writes.
EXPECT_NO_MERGE = (
    "test_an_update_during_a_run_does_not_read_the_runs_later_writes",
    "test_an_aupdate_next_to_a_run_does_not_read_the_runs_later_writes",
)


@contextmanager
def saver() -> Iterator[CausewaySaver]:
    yield CausewaySaver(CLIENT, space=uuid4().hex)


@contextmanager
def store() -> Iterator[CausewayStore]:
    yield CausewayStore(CLIENT, space=uuid4().hex)


def in_memory(item: pytest.Item) -> bool:
    params = getattr(getattr(item, "callspec", None), "params", {})
    kinds = {params[name] for name in FIXTURES if name in params}
    return bool(kinds) and kinds <= {"memory", "in_memory"}


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    items[:] = filter(in_memory, items)
    for item in items:
        name = item.name.partition("[")[0]
        if name in FAIL_IN_MEMORY:
            item.add_marker(pytest.mark.xfail(reason="fails in memory too", strict=True))
        elif name in EXPECT_NO_MERGE and not os.environ.get("IN_MEMORY"):
            item.add_marker(pytest.mark.xfail(reason="branches are merged", raises=AssertionError, strict=True))
    if not os.environ.get("IN_MEMORY"):
        vars(sys.modules["tests.conftest"]).update(_checkpointer_memory=saver, _store_memory=store)
