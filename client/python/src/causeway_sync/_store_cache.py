"""A cache of bounded size that threads can share."""

from collections import OrderedDict
from collections.abc import Hashable
from threading import Lock

MOST_BYTES = 64 << 20


class Cache[T]:
    """Drops what was not used for the longest time."""

    def __init__(self, room: int = MOST_BYTES) -> None:
        self._entries: OrderedDict[Hashable, tuple[T, int]] = OrderedDict()
        self._room = self._free = room
        self._lock = Lock()

    def get(self, key: Hashable) -> T | None:
        with self._lock:
            if key not in self._entries:
                return None
            self._entries.move_to_end(key)
            return self._entries[key][0]

    def put(self, key: Hashable, value: T, size: int) -> None:
        with self._lock:
            if key in self._entries:
                self._free += self._entries.pop(key)[1]
            if size <= self._room:
                self._entries[key] = value, size
                self._free -= size
            while self._free < 0:
                self._free += self._entries.popitem(last=False)[1][1]
