"""Reads commands and settings from the manual."""

import re
from pathlib import Path

from judge.system import NoVerdictError

DOCS = Path(__file__).parents[2] / "docs"
PARTS = re.compile(r"^```(?P<language>\w*)\n(?P<text>.*?)^```$|^#+ (?P<heading>[^\n]*)", re.MULTILINE | re.DOTALL)


def blocks(page: str, heading: str, language: str) -> list[str]:
    """The code blocks in a language between a heading and the next one."""
    found, current = [], ""
    for part in PARTS.finditer((DOCS / page).read_text()):
        current = part["heading"] or current
        if current == heading and part["language"] == language:
            found.append(part["text"])
    if not found:
        raise NoVerdictError(f'{page} has no {language} block under "{heading}"')
    return found


def block(page: str, heading: str, language: str = "sh") -> str:
    return "".join(blocks(page, heading, language))


def replaced(text: str, old: str, new: str) -> str:
    """Fills in a value that differs for each reader."""
    if old not in text:
        raise NoVerdictError(f"the guide no longer has {old!r} in:\n{text}")
    return text.replace(old, new)
