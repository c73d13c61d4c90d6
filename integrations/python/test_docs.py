"""The Python programs of the manual print what the pages say."""

import os
import re
import subprocess
import sys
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


def run(*args: str, cwd: Path) -> subprocess.CompletedProcess[str]:
    env = {**os.environ, "PYTHONPATH": str(PACKAGE / "src"), "OPENAI_AGENTS_DISABLE_TRACING": "1"}
    return subprocess.run([sys.executable, *args], cwd=cwd, env=env, capture_output=True, text=True, timeout=600)


@pytest.mark.parametrize("page", PAGES)
def test_page(page: str, tmp_path: Path) -> None:
    """A page's Python blocks form one program. A text block is the output of the block before it."""
    blocks = re.findall(r"^```(\w+)\n(.*?)^```", (ROOT / page).read_text(), re.DOTALL | re.MULTILINE)
    program = "".join(code for kind, code in blocks if kind == "python")
    output = "".join(text for (before, _), (kind, text) in pairwise(blocks) if (before, kind) == ("python", "text"))
    assert output

    program = program.replace("http://127.0.0.1:7101", EDGES[0]).replace("http://127.0.0.1:7102", EDGES[1])
    done = run("-c", program, cwd=tmp_path)
    assert (done.returncode, done.stdout) == (0, output), done.stderr


def test_types() -> None:
    """The adapters fit the types of the frameworks."""
    done = run("-m", "mypy", cwd=PACKAGE)
    assert done.returncode == 0, done.stdout + done.stderr
