"""The program of docs/integrate/redis.md prints what the page says."""

import re
import subprocess
import sys
from pathlib import Path

PAGE = Path(__file__).parents[3] / "docs" / "integrate" / "redis.md"


def test_page(edges):
    text = PAGE.read_text()
    program, output = (re.search(rf"^```{language}\n(.*?)^```", text, re.DOTALL | re.MULTILINE)[1] for language in ("python", "text"))
    program = program.replace("redis://127.0.0.1:6379", edges.urls[0])
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, timeout=120)
    assert (done.returncode, done.stdout) == (0, output), done.stderr
