"""The operations of a LangGraph store, as plans that run with and without an event loop."""

import json
import logging
import math
import secrets
from collections.abc import Generator, Iterable
from copy import deepcopy
from datetime import UTC, datetime, timedelta
from itertools import takewhile
from typing import Any

from langgraph.store.base import GetOp, Item, ListNamespacesOp, Op, PutOp, Result, SearchItem, SearchOp
from langgraph.store.memory import InMemoryStore

from ._core import Steps
from ._errors import Problem
from ._store_index import Embed, Index, paths
from ._store_item import Json, Record
from ._store_records import Contents, Namespace, alive, all_values, refreshed, stamp, successor, swept
from ._store_sessions import Sessions

type Plan[T] = Generator[Steps[Any] | Embed, Any, T]
"""Yields calls of nodes and of the embedding function, and is sent their results."""
Found = list[tuple[Namespace, Record]]


def clock() -> datetime:
    return datetime.now(UTC)


class Operations:
    def __init__(self, sessions: Sessions, index: Index | None) -> None:
        self._sessions, self._index = sessions, index

    def batch(self, given: Iterable[Op]) -> Plan[list[Result]]:
        """As in LangGraph's own stores, the reads of a batch do not see the writes of that batch."""
        ops = list(given)
        items = yield from self._get([op for op in ops if isinstance(op, GetOp)])
        results: list[Result] = []
        for op in ops:
            if isinstance(op, GetOp):
                results.append(items.get((tuple(op.namespace), str(op.key))))
            elif isinstance(op, SearchOp):
                results.append((yield from self._search(op)))
            elif isinstance(op, ListNamespacesOp):
                results.append((yield from self._namespaces(op)))
            elif isinstance(op, PutOp):
                results.append(None)
            else:
                raise ValueError(f"{type(op).__name__} is no operation of a store")
        yield from self._put([op for op in ops if isinstance(op, PutOp)])
        return results

    def get_all(self, namespace: Namespace, key: str) -> Plan[list[Item]]:
        _, contents = yield self._sessions.read(namespace, {key})
        record = contents.records.get(key)
        return [Item(**_members(namespace, one)) for one in all_values(record, clock())] if record else []

    def resolve(self, op: PutOp, seen: list[Json]) -> Plan[None]:
        now = clock()
        [record] = yield from self._embedded([_record_of(op, now)])
        yield self._sessions.write(op.namespace, [op.key], lambda _, stored: successor(record, stored, now, seen))

    def migrate(self, prefix: Namespace) -> Plan[int]:
        written = 0
        for namespace, document in (yield self._sessions.under(prefix)).items():
            written += yield from self._renew(namespace, (yield self._sessions.whole(document)))
            yield self._sessions.relabel(namespace, document)
        return written

    def sweep(self, prefix: Namespace) -> Plan[int]:
        written, now = 0, clock()
        for namespace, document in (yield self._sessions.under(prefix)).items():
            contents: Contents = yield self._sessions.whole(document)
            keys = [key for key, record in contents.records.items() if swept(record, now)]
            written += yield self._sessions.write(namespace, keys, lambda _, stored: swept(stored, now), "message")
        return written

    def _get(self, ops: list[GetOp]) -> Plan[dict[tuple[Namespace, str], Item]]:
        items: dict[tuple[Namespace, str], Item] = {}
        for namespace, own in _grouped((tuple(op.namespace), op) for op in ops).items():
            _, contents = yield self._sessions.read(namespace, {str(op.key) for op in own})
            there = [(op, one) for op in own if (one := contents.records.get(str(op.key))) and alive(one, clock())]
            items |= {(namespace, record["key"]): Item(**_members(namespace, record)) for _, record in there}
            yield from self._refresh([(namespace, record) for op, record in there if op.refresh_ttl])
        return items

    def _search(self, op: SearchOp) -> Plan[list[SearchItem]]:
        index, end = self._index if op.query else None, _end_of(op)
        found: Found = []
        for namespace, document in (yield self._sessions.under(tuple(op.namespace_prefix))).items():
            if not index and len(found) >= end:
                break
            found += [(namespace, one) for one in _filtered((yield from self._living(document)), op.filter)]
        scores: list[float | None] = [None] * len(found)
        if index and op.query and found:
            scores = yield from index.scores(op.query, [record for _, record in found])
        ranked = sorted(zip(found, scores, strict=True), key=lambda hit: math.inf if hit[1] is None else -hit[1])
        page = ranked[op.offset : end]
        if op.refresh_ttl:
            yield from self._refresh([one for one, _ in page])
        return [SearchItem(**_members(*one), score=score) for one, score in page]

    def _namespaces(self, op: ListNamespacesOp) -> Plan[list[Namespace]]:
        end = _end_of(op)
        path = next((one.path for one in op.match_conditions or () if one.match_type == "prefix"), ())
        documents = yield self._sessions.under(tuple(takewhile(lambda part: part != "*", path)))
        memory = InMemoryStore()
        memory.batch([PutOp(namespace, "", {}) for namespace in documents])
        matching: Any = memory.batch([ListNamespacesOp(op.match_conditions, limit=len(documents))])[0]
        found: dict[Namespace, None] = {}
        for namespace in matching:
            if len(found) >= end:
                break
            if namespace[: op.max_depth] not in found and (yield from self._living(documents[namespace])):
                found[namespace[: op.max_depth]] = None
        return list(found)[op.offset :]

    def _living(self, document: Json) -> Plan[list[Record]]:
        """The items of a session, the oldest first."""
        contents: Contents = yield self._sessions.whole(document)
        now = clock()
        return sorted((one for one in contents.records.values() if alive(one, now)), key=lambda one: one["created_at"])

    def _put(self, ops: list[PutOp]) -> Plan[None]:
        now = clock()
        last = {(tuple(op.namespace), str(op.key)): op for op in ops}
        records = yield from self._embedded([_record_of(op, now) for op in last.values()])
        for namespace, own in _grouped(zip((namespace for namespace, _ in last), records, strict=True)).items():
            yield self._replace(namespace, {record["key"]: record for record in own}, now)

    def _replace(self, namespace: Namespace, new: dict[str, Record], now: datetime) -> Steps[int]:
        return self._sessions.write(namespace, new, lambda key, stored: successor(new[key], stored, now))

    def _refresh(self, found: Found) -> Plan[None]:
        now = clock()
        for namespace, keys in _grouped((where, one["key"]) for where, one in found if refreshed(one, now)).items():
            yield self._prolong(namespace, keys, now)

    def _prolong(self, namespace: Namespace, keys: list[str], now: datetime) -> Steps[None]:
        try:
            yield from self._sessions.write(namespace, keys, lambda _, stored: refreshed(stored, now), "refresh")
        except Problem as problem:
            if problem.code not in ("version_moved", "role_not_allowed"):
                raise
            # The read has its answer, and the next read tries again.
            logging.getLogger(__package__).warning("a read did not refresh a ttl: %s", problem)

    def _renew(self, namespace: Namespace, contents: Contents) -> Plan[int]:
        """Writes the records again that lie in the context, or lack vectors that fit. Removes copies, uncounted."""
        index, old = self._index, contents.records
        due = [one for key, one in old.items() if contents.unmoved(key) or (index and not index.fits(one))]
        new = {record["key"]: record for record in (yield from self._embedded(due))}

        def renewed(key: str, stored: Record | None) -> Record | None:
            return new.get(key, stored) if stored == old[key] else None

        written: int = yield self._sessions.write(namespace, new, renewed, "message")
        yield self._sessions.write(namespace, sorted(contents.copied - new.keys()), renewed, "message")
        return written

    def _embedded(self, records: list[Record]) -> Plan[list[Record]]:
        return (yield from self._index.embedded(records)) if self._index else records


def _record_of(op: PutOp, now: datetime) -> Record:
    record = Record(key=str(op.key), value=None, created_at=stamp(now), updated_at=stamp(now))
    record["id"] = secrets.token_hex(4)
    if op.value is None:
        return record
    record["value"] = json.loads(json.dumps(dict(op.value), allow_nan=False))  # what is embedded is what is read later
    if op.index is not None:
        record["index"] = False if op.index is False else paths(op.index)
    if op.ttl is not None:
        if not 0 < op.ttl < math.inf:
            raise ValueError(f"ttl is {op.ttl!r}, want a positive number of minutes or None")
        record["ttl"], record["expires_at"] = op.ttl, stamp(now + timedelta(minutes=op.ttl))
    return record


def _members(namespace: Namespace, record: Record) -> Json:
    return {
        "namespace": namespace,
        "key": record["key"],
        "value": deepcopy(record["value"]),
        "created_at": datetime.fromisoformat(record["created_at"]),
        "updated_at": datetime.fromisoformat(record["updated_at"]),
    }


def _filtered(records: list[Record], filter: Json | None) -> list[Record]:
    """LangGraph's own store decides what a filter means."""
    if not filter:
        return records
    memory = InMemoryStore()
    memory.batch([PutOp(("all",), str(at), record["value"]) for at, record in enumerate(records)])
    return [records[int(item.key)] for item in memory.search(("all",), filter=filter, limit=len(records))]


def _end_of(op: SearchOp | ListNamespacesOp) -> int:
    if op.offset < 0 or op.limit < 0:
        raise ValueError(f"offset is {op.offset} and limit is {op.limit}, but neither may be negative")
    return op.offset + op.limit


def _grouped[T](pairs: Iterable[tuple[Namespace, T]]) -> dict[Namespace, list[T]]:
    groups: dict[Namespace, list[T]] = {}
    for namespace, one in pairs:
        groups.setdefault(namespace, []).append(one)
    return groups
