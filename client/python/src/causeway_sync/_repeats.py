"""Finds the retried writes that a follower gets again after it has moved to a node that lacks the first try."""

from typing import NamedTuple

from ._types import Change

REMEMBERED = 1024  # changes with a key


class Write(NamedTuple):
    """What the changes of one request have in common."""

    session: str
    key: str
    type: str
    message: str


class Repeats:
    """The last changes that had a key. Nodes find all other repeats themselves."""

    def __init__(self) -> None:
        self._told: dict[Write, tuple[str, str]] = {}  # op and origin, oldest first

    def mark(self, change: Change) -> Change:
        """Returns the change, or one of the type "repeat" if its write was seen before as another op."""
        kind, session = change["type"], change["session"]
        if kind in ("erase", "expire", "clear"):  # keys may be used again from here on
            self._told = {write: first for write, first in self._told.items() if write.session != session}
            return change
        if "key" not in change:
            return change
        write = Write(session, change["key"], kind, change["message"]["id"] if "message" in change else "")
        op, origin = self._told.setdefault(write, (change["op"], change["origin"]))
        if len(self._told) > REMEMBERED:
            del self._told[next(iter(self._told))]
        if origin == change["origin"]:
            return change
        return Change(
            type="repeat",
            session=session,
            op=change["op"],
            version=change["version"],
            at=change["at"],
            origin=change["origin"],
            repeats=op,
        )
