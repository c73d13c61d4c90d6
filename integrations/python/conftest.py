"""The cluster that the tests run beside: see Program in internal/testing/e2e/e2etest."""

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from uuid import uuid4

import httpx2
import pytest

os.environ["OPENAI_AGENTS_DISABLE_TRACING"] = "1"  # it would be sent to OpenAI
EDGES = os.environ["CAUSEWAY_EDGES"].split()


@contextmanager
def cut(way: str) -> Iterator[None]:
    """Cuts a way, such as links/edge-1, for a while."""
    put = f"{os.environ['CAUSEWAY_CONTROL']}/{way}"
    httpx2.put(put, content=json.dumps({"up": False})).raise_for_status()
    try:
        yield
    finally:
        httpx2.put(put, content=json.dumps({"up": True})).raise_for_status()


@pytest.fixture
def name() -> str:
    """A name that no other test uses."""
    return uuid4().hex
