"""The Python in the manual's first pages is true."""

import re
import subprocess
import sys

from conftest import ENV, ROOT


def blocks(text: str, language: str) -> list[str]:
    found = re.findall(rf"^```{language}\n(.*?)^```", text, re.DOTALL | re.MULTILINE)
    assert found
    return found


def test_quickstart_prints_what_it_says(base: int) -> None:
    text, _ = (ROOT / "docs/start/quickstart.md").read_text().split("## An agent\n")
    program = re.sub(r"(?<=127\.0\.0\.1:)7(\d{3})", lambda m: str(base + int(m[1])), "".join(blocks(text, "python")))
    printed = subprocess.check_output([sys.executable, "-c", program], env=ENV, text=True, timeout=120)
    assert printed == "".join(blocks(text, "text"))


def test_guide_quotes_the_example() -> None:
    source = " ".join((ROOT / "examples/assistant/assistant.py").read_text().split())
    for block in blocks((ROOT / "examples/assistant/README.md").read_text(), "python"):
        assert " ".join(block.split()) in source
