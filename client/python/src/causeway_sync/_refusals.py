"""Keeps a bounded number of copies of the messages that nodes have refused."""

from dataclasses import asdict, dataclass, field, fields
from typing import Any

from ._core import log
from ._errors import CausewayError, Problem
from ._spool import Disk, Letter, Memory, encode, next_number, unique_name

FOLDER = "refused"
MOST_COPIES = 100
MOST_BYTES = 16 << 20


@dataclass(frozen=True, slots=True)
class Refusal:
    """A message that a node has refused. For a refused clear, the message has only an id."""

    space: str
    session: str
    message: dict[str, Any]
    labels: dict[str, str]
    error: Problem
    _name: str = field(repr=False)


class Refusals:
    def __init__(self, store: Disk | Memory) -> None:
        self.store = store

    def keep(self, letter: Letter, problem: Problem) -> None:
        """Keeps a copy, and drops the oldest ones beyond the bounds. The newest one stays whatever its size."""
        earlier = self.store.names(FOLDER)
        saved = encode({**asdict(letter), "status": problem.status, "problem": problem.body})
        self.store.write(FOLDER, unique_name(next_number(earlier)), saved)
        size = 0
        for newer, name in enumerate(reversed(self.store.names(FOLDER))):
            size += self.store.size(FOLDER, name)
            if newer >= MOST_COPIES or (newer and size > MOST_BYTES):
                self.store.remove(FOLDER, name)

    def all(self) -> list[Refusal]:
        return [
            Refusal(c["space"], c["session"], c["message"], c["labels"], Problem(c["status"], c["problem"]), name)
            for name, c in self.copies().items()
        ]

    def letters(self) -> list[Letter]:
        names = [one.name for one in fields(Letter)]
        return [Letter(**{name: copy[name] for name in names if name in copy}) for copy in self.copies().values()]

    def copies(self) -> dict[str, dict[str, Any]]:
        found = {}
        for name in self.store.names(FOLDER):
            try:
                if copy := self.store.read(FOLDER, name):
                    found[name] = copy
            except CausewayError as damaged:  # must not stop an erasure
                log.error("a refused message cannot be read: %s", damaged)
        return found

    def discard(self, refusal: Refusal) -> None:
        self.store.remove(FOLDER, refusal._name)
