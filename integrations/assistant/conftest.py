"""Starts what a user starts: causeway dev for the quickstart, the assistant and a browser."""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import httpx2
import pytest
from playwright.sync_api import Browser, BrowserContext, expect, sync_playwright

ROOT = Path(__file__).parents[2]
ENV = {**os.environ, "PYTHONPATH": str(ROOT / "client/python/src")}
ASSISTANT = [sys.executable, str(ROOT / "examples/assistant/assistant.py")]
PATIENCE = 90_000  # ms; only a failing test waits that long


@contextmanager
def running(ready: str, *command: str | Path) -> Iterator[str]:
    """Runs a program, and gives the line of its output that says that it is ready."""
    with subprocess.Popen(command, env=ENV, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout
            line = next((line for line in process.stdout if ready in line), None)
            assert line, f"{command} ended before it was ready"
            yield line
        finally:
            process.terminate()


@pytest.fixture(scope="session")
def base(tmp_path_factory: pytest.TempPathFactory) -> Iterator[int]:
    """The first port of a running cluster."""
    port, data = os.environ["CAUSEWAY_BASE_PORT"], tmp_path_factory.mktemp("data")
    with running("Stop with", os.environ["CAUSEWAY_BINARY"], "dev", "--base-port", port, "--data", data):
        yield int(port)


@pytest.fixture(scope="session")
def assistant() -> Iterator[str]:
    """The URL of the page."""
    with running("Open ", *ASSISTANT, "--causeway", os.environ["CAUSEWAY_BINARY"], "--port", "0") as line:
        yield line.split()[-1]


@pytest.fixture(scope="session")
def edge(assistant: str) -> str:
    """The URL of the assistant's first edge."""
    return str(httpx2.get(f"{assistant}/config.json", timeout=PATIENCE / 1000).json()["sites"]["edge-1"])


@pytest.fixture(scope="session")
def browser() -> Iterator[Browser]:
    program = os.environ.get("CAUSEWAY_BROWSER") or shutil.which("chromium")
    assert program, "install chromium, or set CAUSEWAY_BROWSER"
    expect.set_options(timeout=PATIENCE)
    with sync_playwright() as playwright:
        yield playwright.chromium.launch(executable_path=program, args=["--disable-gpu"])


@pytest.fixture
def context(browser: Browser, assistant: str) -> Iterator[BrowserContext]:
    """A browser profile in which no page may throw an error."""
    errors: list[str] = []
    with browser.new_context(base_url=assistant) as context:
        context.set_default_timeout(PATIENCE)
        context.on("weberror", lambda error: errors.append(str(error.error)))
        context.on("dialog", lambda dialog: dialog.accept())
        yield context
    assert not errors
