"""A pytest plugin: no test begins while an edge is still away after the cut of an earlier test."""

import os

import httpx2
import pytest


@pytest.fixture(autouse=True)
def attached() -> None:
    httpx2.get(f"{os.environ['CAUSEWAY_CONTROL']}/attached", timeout=None).raise_for_status()
