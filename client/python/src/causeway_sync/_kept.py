"""The histories that a client has read last, within a bound on their memory."""

import threading
from collections import OrderedDict
from collections.abc import Hashable
from dataclasses import dataclass
from typing import NamedTuple

HISTORY_BYTES = 64 << 20


class Place(NamedTuple):
    """What decides where a message stands."""

    id: str
    version: str
    parent: str
    role: str
    at: str  # sorts as the time does


@dataclass(frozen=True, slots=True)
class History:
    """The end of a conversation at a node. It never changes, so threads and tasks may share it."""

    node: str = ""
    """Empty if the pages came from nodes that may differ. Such a history is not kept."""
    version: str = ""
    """The values show all changes that it covers."""
    whole: bool = False
    last: Place | None = None
    ids: tuple[str, ...] = ()
    values: tuple[bytes, ...] = ()
    """Marshalled, which is compact and the fastest way to give each caller a deep copy."""
    size: int = 1024  # bytes, with this object and its key
    lacks_takeover: bool = False
    """A read of the session has shown no takeover, and the context has not changed up to the version."""


class Histories:
    def __init__(self, most: int) -> None:
        if most < 0:
            raise ValueError(f"history_bytes is {most}, want 0 or more")
        self._most, self._size = most, 0
        self._kept: OrderedDict[Hashable, History] = OrderedDict()  # the least recently read first
        self._lock = threading.Lock()

    def get(self, key: Hashable) -> History | None:
        with self._lock:
            return self._kept.get(key)

    def put(self, key: Hashable, history: History | None, instead_of: History | None = None) -> None:
        """Replaces or drops a history, and drops others until all fit. ``instead_of`` must be the one that is kept."""
        with self._lock:
            if instead_of and self._kept.get(key) is not instead_of:
                return
            if old := self._kept.pop(key, None):
                self._size -= old.size
            if history and history.node and history.size <= self._most:
                self._kept[key] = history
                self._size += history.size
            while self._size > self._most:
                self._size -= self._kept.popitem(last=False)[1].size
