"""Works out which messages a new history of items replaces, and which of them it keeps."""

import json
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

MOST_KEPT = 1024  # a node always has room for the order of so many messages


class Stored(NamedTuple):
    """A message of the session."""

    id: str
    items: list[Any]
    redacted: bool


def _fingerprint(item: Any) -> int:
    return hash(json.dumps(item, sort_keys=True, default=str))


@dataclass
class Known:
    """What an application has of a history: the messages that it has read, and the items that it has added since."""

    ids: set[str] = field(default_factory=set)
    added: Counter[int] = field(default_factory=Counter)
    partial: bool = False  # a limit has cut off the beginning

    def add(self, items: Iterable[Any]) -> None:
        self.added.update(map(_fingerprint, items))

    def replaced(self, stored: Sequence[Stored]) -> list[Stored]:
        """The known messages, and those before them, which a read with a limit has passed over."""
        added, known = self.added.copy(), set(self.ids)
        for message in reversed(stored):
            if message.id not in known and message.items and added[mark := _fingerprint(message.items[0])] > 0:
                added[mark] -= 1
                known.add(message.id)
        first = next((i for i, message in enumerate(stored) if message.id in known), 0) if self.partial else 0
        return [message for i, message in enumerate(stored) if i < first or message.id in known or message.redacted]


def kept(items: Sequence[dict[str, Any]], replaced: Sequence[Stored]) -> list[str | None]:
    """For each item, the id of a message that is this item, if there is one."""
    equal: dict[int, list[str]] = {}
    for message in replaced if len(items) <= MOST_KEPT else ():
        if len(message.items) == 1:
            equal.setdefault(_fingerprint(message.items[0]), []).append(message.id)
    ids = [same.pop() if (same := equal.get(_fingerprint(item))) else None for item in reversed(items)][::-1]
    # A result belongs to the message with its call, so both are kept or neither is.
    rewritten = {item["call_id"] for item, id in zip(items, ids, strict=True) if id is None and item.get("call_id")}
    return [None if item.get("call_id") in rewritten else id for item, id in zip(items, ids, strict=True)]
