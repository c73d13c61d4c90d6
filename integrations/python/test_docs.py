"""The programs of the pages in client/python print what the pages say."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from conftest import EDGES

PACKAGE = Path(__file__).parents[2] / "client" / "python"


def run(*args: str, cwd: Path) -> subprocess.CompletedProcess[str]:
    env = {**os.environ, "PYTHONPATH": str(PACKAGE / "src")}
    return subprocess.run([sys.executable, *args], cwd=cwd, env=env, capture_output=True, text=True, timeout=600)


@pytest.mark.parametrize("page", ["README", "langgraph", "langgraph-store", "openai-agents"])
def test_page(page: str, tmp_path: Path) -> None:
    text = (PACKAGE / f"{page}.md").read_text()

    def blocks(language: str) -> str:
        return "".join(re.findall(rf"^```{language}\n(.*?)^```", text, re.DOTALL | re.MULTILINE))

    program = blocks("python").replace("http://127.0.0.1:7101", EDGES[0]).replace("http://127.0.0.1:7102", EDGES[1])
    done = run("-c", program, cwd=tmp_path)
    assert (done.returncode, done.stdout) == (0, blocks("text")), done.stderr


def test_types() -> None:
    """The adapters fit the types of the frameworks."""
    done = run("-m", "mypy", cwd=PACKAGE)
    assert done.returncode == 0, done.stdout + done.stderr
