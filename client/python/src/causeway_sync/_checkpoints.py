"""Checkpoints of LangGraph as messages of a session. It does no IO.

A message holds a checkpoint with those channel values that are new in it (role "checkpoint"), or what a task wrote for
the next one (role "writes"). One that is too large for a message comes in parts before it (role "part").
"""

from __future__ import annotations

import base64
import json
import secrets
import zlib
from collections.abc import Iterator, Mapping
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from typing import Any, TypeAlias

from langgraph.checkpoint.base import writes_sort_key

Stamp: TypeAlias = tuple[str, str, int]  # orders what was written at several sites, the same everywhere
Place: TypeAlias = tuple[str, str]  # namespace and id of a checkpoint
Blob: TypeAlias = dict[str, str]
Content: TypeAlias = dict[str, Any]

PART = 180_000  # characters; a message takes 252 KiB
BATCH = 5  # parts in one call, which takes 1 MiB


def pack(typed: tuple[str, bytes]) -> Blob:
    """What a serializer gave, as JSON; compressed if that makes it smaller."""
    kind, data = typed
    small = zlib.compress(data)
    how, data = ("zlib", small) if len(small) < len(data) else ("base64", data)
    return {"type": kind, how: base64.b64encode(data).decode()}


def unpack(blob: Mapping[str, str]) -> tuple[str, bytes]:
    if "zlib" in blob:
        return blob["type"], zlib.decompress(base64.b64decode(blob["zlib"]))
    return blob["type"], base64.b64decode(blob["base64"])


def messages(role: str, content: Content) -> Iterator[list[dict[str, Any]]]:
    """The calls that store a content, each a list of messages. It is there once the last of them was made."""
    text = json.dumps(content, ensure_ascii=False)
    if len(text.encode()) > PART:
        group = secrets.token_hex(8)
        text = json.dumps(content)  # ASCII: as many bytes as characters
        parts = [text[at : at + PART] for at in range(0, len(text), PART)]
        for at in range(0, len(parts), BATCH):
            some = enumerate(parts[at : at + BATCH], at)
            yield [{"role": "part", "content": {"of": group, "at": number, "text": part}} for number, part in some]
        content = {"ns": content["ns"], "id": content["id"], "parts": group}
    yield [{"role": role, "content": content}]


@dataclass(slots=True)
class Record:
    message: str  # that holds it
    role: str
    stamp: Stamp
    content: Content
    group: str = ""  # of its parts


def place_of(record: Record) -> Place:
    return record.content["ns"], record.content["id"]


@dataclass(slots=True)
class Index:
    """What is found quickly in a thread."""

    checkpoints: dict[Place, Record] = field(default_factory=dict)
    writes: dict[Place, list[Record]] = field(default_factory=dict)  # the earliest first
    values: dict[tuple[str, str, str | int | float], Blob] = field(
        default_factory=dict
    )  # by namespace, channel, version


@dataclass(slots=True)
class Thread:
    """What a thread holds, as far as its changes were read.

    Invariant: ``records`` is what the messages hold at the version ``since``, and what was read at nodes that had more.
    """

    since: str = ""
    records: dict[str, Record] = field(default_factory=dict)  # by message, without parts
    parts: dict[str, dict[str, Record]] = field(default_factory=dict)  # by group and message
    size: int = 0  # characters of what was read, about
    known: Index | None = None  # of the records; None: to be made

    def reset(self) -> None:
        self.since, self.size, self.known = "", 0, None
        self.records.clear()
        self.parts.clear()

    def take(self, since: str, page: Mapping[str, Any]) -> bool:
        """Takes a page of changes behind a version. It returns false if the page does not fit: then read on."""
        if since != self.since:
            return False  # somebody else has read on meanwhile
        if since and not page.get("behind") and any(change["type"] == "open" for change in page["changes"]):
            self.reset()  # another session has the name now
            return False
        ids = [one["id"] for change in page["changes"] if (one := change.get("message")) and one.get("role") != "part"]
        if not since and ids and self.records.keys().isdisjoint(ids):
            self.reset()  # what was read before is of another session
        for change in page["changes"]:
            if message := change.get("message"):
                self.note(message, change["op"])
                self.known = None
        self.since = page["next"]
        return True

    def note(self, message: Mapping[str, Any], op: str) -> None:
        if message.get("redacted"):
            for records in (self.records, *self.parts.values()):
                records.pop(message["id"], None)
        elif message["role"] in ("checkpoint", "writes", "part"):
            origin, _, number = op.rpartition(".")
            stamp = (message["at"].rstrip("Z"), origin, int(number))
            content = message["content"]
            record = Record(message["id"], message["role"], stamp, content, content.get("parts", ""))
            records = self.parts.setdefault(content["of"], {}) if record.role == "part" else self.records
            if record.message not in records:
                self.size += len(str(content))
            records[record.message] = record

    def whole(self, record: Record) -> Content:
        """The content of a record, of its parts if it has any."""
        if "parts" in record.content:
            parts = {part.content["at"]: part.content["text"] for part in self.parts[record.group].values()}
            record.content = json.loads("".join(parts[number] for number in sorted(parts)))
        return record.content

    def index(self) -> Index:
        if not self.known:
            self.known = Index()
            for record in sorted(self.records.values(), key=lambda one: one.stamp):
                place = place_of(record)
                if record.role == "writes":
                    self.known.writes.setdefault(place, []).append(record)
                    continue
                self.known.checkpoints[place] = record  # of two that were stored under one id the later counts
                for channel, (version, blob) in self.whole(record)["values"].items():
                    if blob:
                        self.known.values[place[0], channel, version] = blob
        return self.known

    def checkpoints(self) -> dict[Place, Record]:
        return self.index().checkpoints

    def values(self, record: Record) -> dict[str, Blob]:
        """The values of the channels of a checkpoint. One is stored with the first checkpoint that has it."""
        ns, versions, stored = record.content["ns"], self.whole(record)["versions"], self.index().values
        return {one: stored[ns, one, version] for one, version in versions.items() if (ns, one, version) in stored}

    def writes(self, place: Place) -> list[tuple[str, str, Blob]]:
        """Task, channel and value of what was written for the checkpoint behind this one.

        A task that is run again does not write again, but for what LangGraph gives a negative index, such as errors.
        """
        found: dict[tuple[str, int], tuple[tuple[str, str, int], str, Blob]] = {}
        for record in self.index().writes.get(place, ()):
            content = self.whole(record)
            task, path = content["task"], content["path"]
            for index, channel, blob in content["writes"]:
                if index < 0 or (task, index) not in found:
                    found[task, index] = (writes_sort_key(path, task, index), channel, blob)
        return [(key[1], channel, blob) for key, channel, blob in sorted(found.values(), key=lambda one: one[0])]

    def without(self, gone: AbstractSet[Place]) -> tuple[list[Content], list[str]]:
        """What is to be stored again, and the messages to be deleted, so that some checkpoints are gone.

        Those that stay get the values that they have in common with the others.
        """
        staying = {place: record for place, record in self.checkpoints().items() if place not in gone}
        held = {
            (ns, channel, version)
            for (ns, _), record in staying.items()
            for channel, (version, blob) in self.whole(record)["values"].items()
            if blob
        }
        again: list[Content] = []
        dropped = [record for record in self.records.values() if place_of(record) in gone]
        for (ns, _), record in staying.items():
            content, values = self.whole(record), self.values(record)
            stored = {channel: [content["versions"][channel], blob] for channel, blob in values.items()}
            if any((ns, channel, version) not in held for channel, (version, _) in stored.items()):
                again.append({**content, "values": stored})
                dropped.append(record)
        return again, [name for one in dropped for name in (one.message, *self.parts.get(one.group, ()))]
