"""How the items of a LangGraph store lie in a session. It does no IO.

store-records.js of the JavaScript client does the same, and docs/reference/memory-format.md describes the format.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from datetime import UTC, datetime, timedelta
from itertools import count
from typing import Any, Literal, NotRequired, TypedDict

from ._names import hashed
from ._store_vectors import Embedding

PREFIX = "lgs:"  # of the names of sessions
KIND = "langgraph-memory"  # the label "kind" of a session that has labels for its prefixes
EARLIER_KIND = "langgraph-store"  # the same of a session that an earlier release opened
ROLE = "memory"
LABELLED = 8  # parts of the longest prefix that gets a label

Namespace = tuple[str, ...]
Json = dict[str, Any]


class Record(TypedDict):
    """An item with its vectors. A record is written as a whole, and has no value if the item was deleted."""

    key: str
    value: Json | None
    created_at: str
    updated_at: str
    index: NotRequired[list[str] | Literal[False]]
    embedding: NotRequired[Embedding]
    ttl: NotRequired[float]
    expires_at: NotRequired[str]


def id_of(namespace: Namespace) -> str:
    """The parts with dots between them. Where that could be another namespace too, a NUL and the parts as JSON."""
    if namespace and all(isinstance(part, str) and "." not in part and "\0" not in part for part in namespace):
        return ".".join(namespace)
    return "\0" + json.dumps(namespace, default=str)


def namespace_of(id: str) -> Namespace:
    return tuple(json.loads(id[1:]) if id.startswith("\0") else id.split("."))


def labels_of(namespace: Namespace) -> dict[str, str]:
    """The labels by which a namespace is found. The last one is the most selective."""
    depths = range(1, min(len(namespace), LABELLED) + 1)
    return {"kind": KIND} | {f"prefix-{depth}": _hash(id_of(namespace[:depth])) for depth in depths}


def _hash(text: str) -> str:
    return hashed(text).rpartition("~")[2]


def stamp(at: datetime) -> str:
    """A time in the form of JavaScript's toISOString, so that texts compare as times do."""
    return at.astimezone(UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def alive(record: Record, now: datetime) -> bool:
    return record["value"] is not None and ("expires_at" not in record or record["expires_at"] > stamp(now))


def successor(record: Record, before: Record | None, now: datetime) -> Record | None:
    """Dates a new record so that it follows the stored one, whatever the clock says. None: nothing is to be written."""
    if record["value"] is None and (before is None or before["value"] is None):
        return None
    if before is None:
        return record
    later = stamp(max(now, datetime.fromisoformat(before["updated_at"]) + timedelta(milliseconds=1)))
    return {**record, "created_at": before["created_at"] if alive(before, now) else later, "updated_at": later}


def refreshed(record: Record | None, now: datetime) -> Record | None:
    """The record with its whole ttl ahead again. None if less than a tenth has passed: most reads write nothing."""
    if record is None or "ttl" not in record or not alive(record, now):
        return None
    ttl = timedelta(minutes=record["ttl"])
    return {**record, "expires_at": stamp(now + ttl)} if record["expires_at"] < stamp(now + ttl * 0.9) else None


def swept(record: Record | None, now: datetime) -> Record | None:
    """What is left of a record that has expired; None for any other."""
    if record is None or record["value"] is None or alive(record, now):
        return None
    return Record(key=record["key"], value=None, created_at=record["created_at"], updated_at=record["updated_at"])


def _rank(record: Record) -> tuple[str, str]:
    """Orders concurrent records. Upkeep leaves updated_at alone, so upkeep never undoes a put or a delete."""
    return record["updated_at"], record.get("expires_at", "")


class Contents:
    """What was read of the session of a namespace."""

    def __init__(self, document: Mapping[str, Any]) -> None:
        self.version: str = document["version"]
        self.records: dict[str, Record] = {}  # by key
        self.leaves: dict[str, tuple[str, str]] = {}  # by key: where an earlier release put the item in the context
        self._redacted: dict[str, bool] = {}  # by id, for each message that was read
        self._rivals = {one["path"]: one["others"] for one in document["conflicts"] if one["kind"] == "message"}
        for part in ("items", "hashed_items"):
            for name, (value, created, updated, *long) in document["context"].get(part, {}).items():
                key = json.loads(long[0]) if long else name
                updated = stamp(datetime.fromisoformat(updated))
                self.records[key] = Record(key=key, value=value, created_at=created, updated_at=updated)
                self.leaves[key] = part, name

    def add(self, message: Mapping[str, Any]) -> None:
        self._redacted[message["id"]] = message.get("redacted", False)
        if message["role"] != ROLE or message.get("redacted"):
            return
        for content in [*(one.get("value") for one in self._rivals.get(message["id"], ())), message.get("content")]:
            if isinstance(content, dict) and "updated_at" in content:  # a new message is empty until its first edit
                record: Any = dict(content)
                if "key_json" in record:
                    record["key"] = json.loads(record.pop("key_json"))
                known = self.records.get(record["key"])
                if known is None or _rank(record) >= _rank(known):
                    self.records[record["key"]] = record

    def message_of(self, key: str) -> str:
        """The id of the message of a key. A redacted message takes no edits, so the next number stands in for it."""
        ids = (f"k-{_hash(key)}-{number}" for number in count())
        return next(id for id in ids if not self._redacted.get(id))

    def writes(self, records: Iterable[Record]) -> list[Json]:
        """The writes of a batch that store records: at most two for each, and one more."""
        writes: list[Json] = []
        moved: dict[str, dict[str, None]] = {}
        for record in records:
            key, content = record["key"], dict(record)
            id = self.message_of(key)
            if re.search(r"[\ud800-\udfff]", key):  # a node refuses half a character
                content["key_json"] = json.dumps(content.pop("key"))
            if id not in self._redacted:
                # Two sites that append different contents under one id leave a conflict that no later write removes.
                writes.append({"type": "append", "body": {"id": id, "role": ROLE, "content": {}}})
            writes.append({"type": "edit", "message": id, "body": {"content": content}})
            if key in self.leaves:
                part, name = self.leaves[key]
                moved.setdefault(part, {})[name] = None
        return [*writes, {"type": "patch", "body": moved}] if moved else writes
