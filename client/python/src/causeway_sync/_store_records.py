"""How the items of a LangGraph store lie in a session. It does no IO.

store-records.js of the JavaScript client writes the same format. HASH(text) is the first 120 bits of the text's
SHA-256, as 24 characters of lower-case base32.

The namespace ("memories", "ann") is the session lgs:memories.ann. A long namespace gets a hashed name, and its text is
in the context as id_json. The session has the labels kind, prefix-1 = HASH("memories"), prefix-2 =
HASH("memories.ann"), and so on up to prefix-8. A search lists the sessions that have the label of its prefix.

An item is the message k-HASH(key)-0. The store appends the message with the content {}, and edits it in the same
commit. If somebody redacts the message, the next put uses k-HASH(key)-1. The content is a Record:

- A key that is not valid Unicode is in key_json, as JSON text.
- updated_at is by the writer's clock, and later than that of the item that the writer read.
- index has the fields that were given to put, or false. ttl is in minutes.
- id, replaces and rivals keep the values of a conflict: see _store_rivals.py.
- Each vector of embedding has the length 1, and is base64 of little-endian 32-bit floats.

After concurrent edits, a reader compares the message's content with those in the session's conflicts. The latest
updated_at wins, then the latest expires_at, then the content that the node shows.

A second form serves tokens without the role memory. Release 0.2.0 stored all items in that form. An item is then
a leaf: the array [value, created_at, updated_at] at /items/KEY in the context. A leaf under /hashed_items has its key
as JSON text in a fourth element, and counts only if the key has none under /items. A store without the role writes
only leaves, with an updated_at that ends in +00:00. To delete an item whose message has no copy, it puts a leaf with
the value null at /hashed_items/HASH(key). If a key has both a leaf and a message without a copy, the later updated_at
wins, also among the leaves in conflicts. A leaf with rivals has them in a fifth element.
Writing such a message removes the key's leaves.

A copy is a leaf that mirrors an item's message. Releases up to 0.7.0 wrote copies in a namespace that has the label
kind=langgraph-store or any leaf. The leaf's updated_at ends in Z, and the message's content has both key and key_json.
If all concurrent contents have both members, the leaf decides: see _by_leaf. Such a leaf counts as deleted if the key
has only redacted messages. Refreshing leaves a copy alone, so it undoes no concurrent removal of the leaf. Each other
write of the message removes the copy.
"""

import json
import re
from collections.abc import Iterable, Mapping
from datetime import UTC, datetime, timedelta
from itertools import count
from typing import Any, Literal

from ._names import hashed
from ._store_item import Json, Record
from ._store_rivals import joined, replaced_by, with_rivals

PREFIX = "lgs:"  # of the names of sessions
KIND = "langgraph-memory"  # the label "kind" of a session that has labels for its prefixes
EARLIER_KIND = "langgraph-store"  # the same of a session that may lack those labels; releases up to 0.7.0 gave it
ROLE = "memory"
LABELLED = 8  # parts of the longest prefix that gets a label

Namespace = tuple[str, ...]
Form = Literal["message", "leaf", "refresh"]
"""Where a write puts a record. A refresh changes the message, and leaves its copy alone."""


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


def all_values(record: Record, now: datetime) -> list[Record]:
    """The item and its rivals that have not expired, each value once."""
    living = [one for one in (record, *record.get("rivals", ())) if alive(one, now)]
    return with_rivals(record, living).get("rivals", [])


def successor(record: Record, before: Record | None, now: datetime, seen: list[Json] | None = None) -> Record | None:
    """Dates a new record so that it follows the stored one, whatever the clock says. None: nothing is to be written.

    A put keeps the rivals, and a delete removes them. With ``seen``, the record replaces exactly those values.
    """
    if record["value"] is None and (before is None or (before["value"] is None and "rivals" not in before)):
        return None
    if before is None:
        return record
    if record["value"] is None:
        rivals = []
    elif seen is None:
        rivals = [one for one in before.get("rivals", ()) if alive(one, now)]
    else:
        rivals = [one for one in all_values(before, now) if one["value"] not in seen]
    later = stamp(max(now, datetime.fromisoformat(before["updated_at"]) + timedelta(milliseconds=1)))
    created = before["created_at"] if alive(before, now) else later
    replaces = replaced_by(before, rivals)
    return with_rivals({**record, "created_at": created, "updated_at": later, "replaces": replaces}, rivals)


def refreshed(record: Record | None, now: datetime) -> Record | None:
    """The record with its whole ttl ahead again. None if less than a tenth has passed: most reads write nothing."""
    if record is None or "ttl" not in record or not alive(record, now):
        return None
    ttl = timedelta(minutes=record["ttl"])
    return {**record, "expires_at": stamp(now + ttl)} if record["expires_at"] < stamp(now + ttl * 0.9) else None


def swept(record: Record | None, now: datetime) -> Record | None:
    """What is left of a record if its value or a rival has expired; None for any other."""
    if record is None:
        return None
    expired = record["value"] is not None and not alive(record, now)
    rivals = [one for one in record.get("rivals", ()) if alive(one, now)]
    if not expired and rivals == record.get("rivals", []):
        return None
    return with_rivals(_deleted(record) if expired else record, rivals)


def _deleted(record: Record) -> Record:
    return Record(key=record["key"], value=None, created_at=record["created_at"], updated_at=record["updated_at"])


def _rank(record: Record) -> tuple[str, str]:
    """Orders concurrent records. Upkeep leaves updated_at alone, so upkeep never undoes a put or a delete."""
    return record["updated_at"], record.get("expires_at", "")


def _latest(records: list[Record]) -> Record:
    """Of records with equal rank, the last."""
    return max(reversed(records), key=_rank)


def _of_leaf(name: str, leaf: list[Any]) -> Record:
    value, created, updated, *long = leaf
    key = json.loads(long[0]) if long else name
    record = Record(key=key, value=value, created_at=created, updated_at=stamp(datetime.fromisoformat(updated)))
    return with_rivals(record, long[1]) if len(long) > 1 else record


def _by_leaf(leaf: Record | None, written: list[Record]) -> Record:
    """The item of a message that has a copy. A store without the role changes only the leaf, so the leaf decides."""
    if leaf is None:
        return _deleted(_latest(written))
    same = [one for one in written if (one["updated_at"], one["value"]) == (leaf["updated_at"], leaf["value"])]
    return _latest(same) if same else leaf


class Contents:
    """What was read of the session of a namespace."""

    def __init__(self, document: Mapping[str, Any]) -> None:
        self.version: str = document["version"]
        self.copied: set[str] = set()  # keys whose message says that the context has a copy
        self._uncopied: set[str] = set()  # keys with any other message
        self._leaves: dict[str, Record] = {}  # by key
        self._places: dict[str, list[tuple[str, str]]] = {}  # by key: where its leaves are
        self._copies: list[str] = []  # keys whose leaf was written as the copy of a message
        self._displaced: dict[str, list[Record]] = {}  # by key: leaves that lost against a concurrent write
        self._redacted: dict[str, bool] = {}  # by id, for each message that was read
        self._rivals = {one["path"]: one["others"] for one in document["conflicts"] if one["kind"] == "message"}
        for part in ("hashed_items", "items"):
            for name, leaf in document["context"].get(part, {}).items():
                record = _of_leaf(name, leaf)
                self._leaves[record["key"]] = record
                self._places.setdefault(record["key"], []).append((part, name))
                if leaf[2].endswith("Z"):
                    self._copies.append(record["key"])
        for one in document["conflicts"]:
            if one["kind"] == "context" and one["path"].startswith("/items/"):
                key = one["path"].removeprefix("/items/").replace("~1", "/").replace("~0", "~")
                self._displaced[key] = [_of_leaf(key, other["value"]) for other in one["others"] if other.get("value")]
        for key in self._displaced.keys() & self._leaves.keys():
            self._leaves[key] = joined(self._leaves[key], [*self._displaced[key], self._leaves[key]])
        self.records = dict(self._leaves)  # by key

    def add(self, message: Mapping[str, Any]) -> None:
        self._redacted[message["id"]] = message.get("redacted", False)
        if message.get("redacted"):
            for key in self._copies:
                if self.records[key] is self._leaves[key] and key not in self.copied and _id(key, 0) == message["id"]:
                    self.records[key] = _deleted(self._leaves[key])
        elif message["role"] == ROLE:
            contents = [*(one.get("value") for one in self._rivals.get(message["id"], ())), message.get("content")]
            # A new message is empty until its first edit.
            if filled := [one for one in contents if isinstance(one, dict) and "updated_at" in one]:
                self._take(filled)

    def _take(self, contents: list[Json]) -> None:
        """Takes the concurrent contents of one message."""
        written: list[Any] = [dict(content) for content in contents]
        for record in written:
            if "key_json" in record:
                record["key"] = json.loads(record.pop("key_json"))
        key = written[-1]["key"]
        if all("key" in content and "key_json" in content for content in contents):
            self.copied.add(key)
            winner = _by_leaf(self._leaves.get(key), written)
        else:
            self._uncopied.add(key)
            known = [self.records[key]] if key in self.records else []
            winner = _latest([*self._displaced.get(key, ()), *known, *written])
        self.records[key] = joined(winner, written) if winner in written else winner

    def unmoved(self, key: str) -> bool:
        """Whether the context has more of the key than a copy of its message."""
        if key in self.copied:
            return self.records[key] is self._leaves.get(key)
        return key in self._leaves

    def message_of(self, key: str) -> str:
        """The id of the message of a key. A redacted message takes no edits, so the next number stands in for it."""
        return next(id for id in (_id(key, number) for number in count()) if not self._redacted.get(id))

    def writes(self, records: Iterable[Record], form: Form) -> list[Json]:
        """The writes of a batch that store records: at most two for each, and one more."""
        writes: list[Json] = []
        patch: dict[str, Json] = {}
        for record in records:
            key = record["key"]
            kept = form == "refresh" and key in self.copied
            if form != "leaf":
                writes += self._edits(record, kept)
            if not kept:
                for part, name in self._places.get(key, ()):
                    patch.setdefault(part, {})[name] = None
            if form == "leaf":
                # The form of the time tells a copy from a leaf that stands alone.
                times = [record["created_at"], record["updated_at"].replace("Z", "+00:00")]
                rivals = [json.dumps(key), record["rivals"]] if "rivals" in record else []
                leaf = [record["value"], *times, *rivals]
                patch.setdefault("items", {})[key] = None if record["value"] is None else leaf
                if record["value"] is None and key in self._uncopied:
                    patch.setdefault("hashed_items", {})[_hash(key)] = [None, *times, json.dumps(key)]
        return [*writes, {"type": "patch", "body": patch}] if patch else writes

    def _edits(self, record: Record, copied: bool) -> list[Json]:
        key, content = record["key"], dict(record)
        # Both members together say that there is a copy.
        if copied or _broken(key):
            content["key_json"] = json.dumps(key)
        if _broken(key):
            del content["key"]
        id = self.message_of(key)
        edit = {"type": "edit", "message": id, "body": {"content": content}}
        if id in self._redacted:
            return [edit]
        # Two sites that append different contents under one id leave a conflict that no later write removes.
        return [{"type": "append", "body": {"id": id, "role": ROLE, "content": {}}}, edit]


def _id(key: str, number: int) -> str:
    return f"k-{_hash(key)}-{number}"


def _broken(key: str) -> bool:
    """Whether the key has half a character, which a node refuses."""
    return bool(re.search(r"[\ud800-\udfff]", key))
