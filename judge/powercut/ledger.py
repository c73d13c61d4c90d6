"""What the product has acknowledged, and at which moment of the disk."""

import hashlib
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple


def marker(session: str) -> str:
    """Begins each message and file of a session, so that their remains can be found on the disk."""
    return f"secret-{session}-"


def digest(content: object) -> str:
    return hashlib.sha256(str(content).encode()).hexdigest()


def fingerprint(path: Path) -> dict[Path, str]:
    """The names and contents of a file, or of a directory and all that is below it."""
    found = [path, *path.rglob("*")] if path.exists() else []
    return {p: hashlib.sha256(p.read_bytes()).hexdigest() if p.is_file() else "" for p in found}


class Fact(NamedTuple):
    moment: int
    session: str
    digest: str
    file: str = ""  # its id; empty for a message


class Output(NamedTuple):
    """What a command had written when it ended."""

    moment: int
    command: tuple[str | Path, ...]
    path: Path
    content: dict[Path, str]


@dataclass
class Ledger:
    phases: dict[str, tuple[int, int]] = field(default_factory=dict)  # the first and the last moment of each
    facts: list[Fact] = field(default_factory=list)
    doomed: dict[str, int] = field(default_factory=dict)  # when the erasure of a session was asked for
    erased: dict[str, int] = field(default_factory=dict)  # when it was acknowledged
    rings: list[tuple[int, list[str]]] = field(default_factory=list)  # each change of store_key
    outputs: list[Output] = field(default_factory=list)

    def keys(self, moment: int) -> list[str]:
        return next((ring for since, ring in reversed(self.rings) if since <= moment), [])
