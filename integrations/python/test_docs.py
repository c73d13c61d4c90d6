"""The Python programs of the manual print what the pages say."""

import os
import re
import socketserver
import subprocess
import sys
import threading
from collections.abc import Iterator
from itertools import pairwise
from pathlib import Path

import pytest

from conftest import EDGES

ROOT = Path(__file__).parents[2]
PACKAGE = ROOT / "client" / "python"
PAGES = [
    "client/python/README.md",
    "docs/develop/serving.md",
    "docs/integrate/langgraph.md",
    "docs/integrate/openai-agents.md",
]


@pytest.fixture
def outside() -> Iterator[tuple[dict[str, str], list[str]]]:
    """The environment of a reader with an API key and a stand-in for all outside hosts, and what that was asked."""
    asked: list[str] = []

    class Proxy(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            asked.append(self.rfile.readline().decode())

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Proxy) as server:
        threading.Thread(target=server.serve_forever).start()
        proxy = f"http://127.0.0.1:{server.server_address[1]}"
        env = {"http_proxy": proxy, "https_proxy": proxy, "no_proxy": "127.0.0.1,localhost"}
        env |= {name.upper(): value for name, value in env.items()}
        yield env | {"OPENAI_API_KEY": "a-token", "OPENAI_AGENTS_DISABLE_TRACING": "0"}, asked
        server.shutdown()


def run(*args: str, cwd: Path, more: dict[str, str] | None = None) -> subprocess.CompletedProcess[str]:
    env = {**os.environ, "PYTHONPATH": str(PACKAGE / "src"), **(more or {})}
    return subprocess.run([sys.executable, *args], cwd=cwd, env=env, capture_output=True, text=True, timeout=600)


@pytest.mark.parametrize("page", PAGES)
def test_page(page: str, tmp_path: Path, outside: tuple[dict[str, str], list[str]]) -> None:
    """A page's Python blocks form one program. A text block is the output of the block before it."""
    blocks = re.findall(r"^```(\w+)\n(.*?)^```", (ROOT / page).read_text(), re.DOTALL | re.MULTILINE)
    program = "".join(code for kind, code in blocks if kind == "python")
    output = "".join(text for (before, _), (kind, text) in pairwise(blocks) if (before, kind) == ("python", "text"))
    assert output

    program = program.replace("http://127.0.0.1:7101", EDGES[0]).replace("http://127.0.0.1:7102", EDGES[1])
    env, asked = outside
    done = run("-c", program, cwd=tmp_path, more=env)
    assert (done.returncode, done.stdout, asked) == (0, output, []), done.stderr


def test_stand_in_sees_traces(tmp_path: Path, outside: tuple[dict[str, str], list[str]]) -> None:
    env, asked = outside
    run("-c", "import agents\nwith agents.trace('t'): pass\nagents.flush_traces()", cwd=tmp_path, more=env)
    assert asked[0].startswith("CONNECT api.openai.com")


def test_types() -> None:
    """The adapters fit the types of the frameworks."""
    done = run("-m", "mypy", cwd=PACKAGE)
    assert done.returncode == 0, done.stdout + done.stderr
