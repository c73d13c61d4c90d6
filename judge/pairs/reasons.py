"""Reads the file of intended differences."""

import re
from pathlib import Path
from typing import NamedTuple

from judge.pairs.comparison import NEW_FIELD
from judge.system import NoVerdictError


class Entry(NamedTuple):
    release: str
    place: str  # an operation and a path
    change: str

    def __str__(self) -> str:
        return f"[{self.release}] {self.place}: {self.change}"

    def excuses(self, found: Entry) -> bool:
        places = ".*".join(re.escape(part) for part in self.place.split("*"))
        return (self.release, self.change) == (found.release, found.change) and bool(re.fullmatch(places, found.place))


def intended(file: Path) -> list[Entry]:
    """A paragraph has a reason in comment lines, then releases in brackets, and then a difference on each line."""
    entries = []
    for paragraph in file.read_text().split("\n\n"):
        lines = paragraph.strip().splitlines()
        listed = [line for line in lines if not line.startswith("#")]
        if not listed:
            continue
        if not lines[0].startswith("#"):
            raise NoVerdictError(f"{file}: {lines[0]} has no reason")
        releases = re.fullmatch(r"\[([\d. ]*\d)\]", listed[0])
        if not releases:
            raise NoVerdictError(f"{file}: {listed[0]} needs a line with its releases before it, such as [0.8.0]")
        for line in listed[1:]:
            entries += [Entry(release, *place_and_change(file, line)) for release in releases[1].split()]
    return entries


def place_and_change(file: Path, line: str) -> tuple[str, str]:
    parts = line.split(": ", 2)
    if len(parts) < 3:
        raise NoVerdictError(f"{file}: {line} names no single difference; write OPERATION: PATH: CHANGE")
    operation, path, change = parts
    if "*" in change or ("*" in line and not change.startswith(NEW_FIELD)):
        raise NoVerdictError(f"{file}: {line} names no single difference; * may only stand in the place of a new field")
    return f"{operation}: {path}", change
