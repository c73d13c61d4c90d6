"""The checkpoint data of a thread, as entries in the context of its session. It does no IO.

An entry never changes, and is named by its hash. It is a checkpoint, the writes of a task, a long value, or a list of
deleted checkpoints. The context holds the entries of the latest state. Earlier ones are in the session's changes.
"""

import base64
import hmac
import json
import re
import zlib
from collections.abc import Iterable, Iterator
from typing import Any

from langgraph.checkpoint.base import writes_sort_key

from .._errors import CausewayError

type Entry = dict[str, Any]
type Place = tuple[str, str]  # namespace and id of a checkpoint

KEY = "langgraph"  # in the context
FORMAT = "py1"
ERROR = "__error__"
TRIGGER = "branch:to:"  # begins the channel that starts a node
INTERRUPT, RESUME = "__interrupt__", "__resume__"
KEPT = "k"  # begins the keys whose large values a node keeps after they have left the context
PIECE = 180_000  # characters; a node moves a longer value to a file, and one before 0.4.0 removes that file too early
MOST_SPLIT = 2 << 20  # characters; a longer entry goes into a file all the same, as a context has at most 8 MiB
HEADER = re.compile(FORMAT + r":([\w-]{16}):(\d{1,2}):(\d{1,2}):")


class Foreign(CausewayError):
    """The thread belongs to the checkpointer of the other language."""


class Lacking(CausewayError):
    """A part of a thread is not among what was read."""


def place_of(entry: Entry) -> Place:
    return entry["ns"], entry["id"]


def text_of(value: Any) -> str:
    return json.dumps(value, separators=(",", ":"))


class Archive:
    """The entries that are known of a thread."""

    def __init__(self, secret: bytes) -> None:
        self.secret = secret
        self.entries: dict[str, Entry] = {}
        self.checkpoints: dict[Place, Entry] = {}
        self.tasks: dict[Place, dict[str, Entry]] = {}
        self.continued: set[Place] = set()
        self.deleted: set[Place] = set()
        self.size = 0  # characters, about
        self._payloads: dict[str, str] = {}
        self._pieces: dict[str, dict[int, str]] = {}  # of entries that are not whole yet

    def _name(self, payload: str) -> str:
        return base64.urlsafe_b64encode(hmac.digest(self.secret, payload.encode(), "sha256")[:12]).decode()

    def pack(self, entry: Entry) -> str:
        """Keeps an entry and returns its name. It is part of the history only after `index`."""
        text = text_of(entry)
        payload = base64.b64encode(zlib.compress(text.encode())).decode()
        return self._keep(self._name(payload), payload, text)

    def _keep(self, name: str, payload: str, text: str | bytes) -> str:
        if name not in self.entries:
            self.entries[name], self._payloads[name] = json.loads(text), payload
            self.size += len(text) + len(payload)
        return name

    def discard(self, name: str) -> None:
        """Forgets a checkpoint or writes that were packed and not stored."""
        entry = self.entries.get(name, {})
        if (
            "ns" in entry
            and self.checkpoints.get(place := place_of(entry)) is not entry
            and name not in self.tasks.get(place, ())
        ):
            del self.entries[name], self._payloads[name]

    def pieces(self, name: str) -> list[str]:
        """The values of the context that hold an entry."""
        payload = self._payloads[name]
        size = PIECE if len(payload) <= MOST_SPLIT else len(payload)
        starts = range(0, len(payload), size)
        return [f"{FORMAT}:{name}:{n}:{len(starts)}:{payload[at : at + size]}" for n, at in enumerate(starts)]

    def take(self, piece: object) -> str:
        """Reads a value of the context, and returns the name of its entry."""
        if isinstance(piece, str) and re.match(r"js\d+:", piece):
            raise Foreign("the thread was written by the checkpointer of LangGraph.js")
        if not (header := HEADER.match(piece) if isinstance(piece, str) else None):
            raise CausewayError(f"the context's key {KEY!r} has a value that the Python checkpointer did not write")
        name, count = header[1], int(header[3])
        if name not in self.entries:
            found = self._pieces.setdefault(name, {})
            found[int(header[2])] = header.string[header.end() :]
            if len(found) < count:
                return name
            payload = "".join(text for _, text in sorted(self._pieces.pop(name).items()))
            if not hmac.compare_digest(name.encode(), self._name(payload).encode()):
                raise CausewayError("a checkpoint was changed, or was written with another secret")
            self._keep(name, payload, zlib.decompress(base64.b64decode(payload)))
        self.index(name, self.entries[name])
        return name

    def index(self, name: str, entry: Entry) -> None:
        if entry["kind"] == "checkpoint":
            place = place_of(entry)
            if self.checkpoints.get(place, entry)["at"] <= entry["at"]:
                self.checkpoints[place] = entry
            if place not in self.deleted:
                self.continued.update(before(entry))
        elif entry["kind"] == "writes":
            self.tasks.setdefault(place_of(entry), {})[name] = entry
        elif entry["kind"] == "deleted":
            self.deleted.update((ns, id) for ns, id in entry["places"])
            self.continued = {place for one in self.history() for place in before(one)}

    def entry(self, name: str) -> Entry:
        if name not in self.entries:
            raise Lacking("a value of the checkpoint is no longer stored")
        return self.entries[name]

    def history(self) -> list[Entry]:
        """The checkpoints that were not deleted, the latest first."""
        kept = (one for place, one in self.checkpoints.items() if place not in self.deleted)
        return sorted(kept, key=lambda one: one["id"], reverse=True)

    def ancestry(self, entries: Iterable[Entry]) -> set[Place]:
        """Some checkpoints, and all known ones that they continue or replace."""
        found: set[Place] = set()
        todo = [place_of(one) for one in entries]
        while todo:
            if (place := todo.pop()) not in found and place in self.checkpoints:
                found.add(place)
                todo.extend(before(self.checkpoints[place]))
        return found

    def writes(self, place: Place) -> list[tuple[str, str, Any]]:
        """Task, channel and encoded value of what was written for the checkpoint after this one.

        A task that is run again does not write again, except for what LangGraph gives a negative index, such as errors.
        """
        found: dict[tuple[str, int], tuple[tuple[str, str, int], str, Any]] = {}
        for _, one in sorted(self.tasks.get(place, {}).items(), key=lambda item: (item[1]["at"], item[0])):
            for index, channel, value in one["writes"]:
                if index < 0 or (one["task"], index) not in found:
                    found[one["task"], index] = writes_sort_key(one["path"], one["task"], index), channel, value
        return [(key[1], channel, value) for key, channel, value in sorted(found.values(), key=lambda one: one[0])]

    def written(self, entry: Entry, channel: str) -> list[Any]:
        """The encoded values that the tasks of a checkpoint wrote to a channel."""
        return [value for _, name, value in self.writes(place_of(entry)) if name == channel]

    def waits(self, entry: Entry) -> bool:
        """Whether a checkpoint waits at an interrupt, before a node or after a decision, and is not continued."""
        before_node = not self.writes(place_of(entry)) and not entry.get("legacy") and has_next(entry)
        if not before_node and not self.interrupts(entry) and not entry.get("decided"):
            return False
        return not any(one["parent"] == entry["id"] for one in self.checkpoints.values())

    def interrupts(self, entry: Entry) -> list[tuple[str, str, Any]]:
        """The writes by which the unfinished tasks of a checkpoint ask for a decision."""
        writes = self.writes(place_of(entry))
        done = {task for task, channel, _ in writes if channel not in (INTERRUPT, RESUME, ERROR)}
        return [write for write in writes if write[1] == INTERRUPT and write[0] not in done]

    def own(self, entry: Entry) -> Entry:
        """The nearest checkpoint of today's form at or before one. Only those know what the state has dropped."""
        while entry.get("legacy"):
            entry = self.checkpoints.get((entry["ns"], entry["parent"]), {})
        return entry

    def with_values(self, names: Iterable[str]) -> list[str]:
        """The long values that some entries need, and then these entries."""
        found = dict.fromkeys(names)
        for name in list(found):
            for value in _values(self.entries[name]):
                ref = value.get("ref") if isinstance(value, dict) else None
                while ref and ref not in found:
                    found[ref] = None
                    ref = self.entry(ref).get("base")
        return list(reversed(found))


def has_next(checkpoint: Entry) -> bool:
    """Whether a checkpoint starts a node."""
    values = checkpoint["values"]
    return values.get("__pregel_tasks", []) not in ([], {"json": []}) or any(TRIGGER in one for one in values)


def before(checkpoint: Entry) -> list[Place]:
    """The parent of a checkpoint, and the ends of other branches that the checkpoint has merged or replaced."""
    ids = checkpoint["parent"], *checkpoint.get("merged", ()), *checkpoint.get("over", ())
    return [(checkpoint["ns"], id) for id in ids if id]


def _values(entry: Entry) -> Iterator[Any]:
    yield entry.get("left")
    yield entry.get("woven")
    yield from entry.get("values", {}).values()
    yield from (value for _, _, value in entry.get("writes", ()))
