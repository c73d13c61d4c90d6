"""What `langgraph.CausewayStore` does, as steps that both kinds of client carry out; see `_core`."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable
from typing import Any

from langgraph.store.base import GetOp, Item, ListNamespacesOp, Op, PutOp, Result, SearchOp
from langgraph.store.memory import InMemoryStore

from ._core import Steps
from ._errors import Problem
from ._homes import MISSING, Home, Homes
from ._names import hashed

ITEMS, HASHED = "items", "hashed_items"  # members of the context: the items by their keys, and by hashes of their keys
MOST_PATH = 1024  # bytes of a path in the context
MOST_LEAVES = 1024  # of one patch

Namespace = tuple[str, ...]
Place = tuple[str, str]  # a member of the context, and a name in it
Leaf = list[Any] | None


class StoreSteps:
    """The operations of a store. A namespace is a session, and an item a leaf of its context."""

    def __init__(self, homes: Homes) -> None:
        self.homes = homes

    def batch(self, given: Iterable[Op]) -> Steps[list[Result]]:
        """Has LangGraph's own store in memory answer, from what the node has, and writes what it was told."""
        ops = [op._replace(key=str(op.key)) if isinstance(op, GetOp | PutOp) else op for op in given]
        memory = InMemoryStore()
        for namespace in (yield from self._wanted(ops)):
            for item in (yield from self._read(namespace)):
                memory._data[namespace][item.key] = item
        before = {(namespace, key): item for namespace, items in memory._data.items() for key, item in items.items()}
        results = memory.batch(ops)
        changed: dict[Namespace, list[tuple[Place, Leaf]]] = {}
        for namespace, key in {(op.namespace, op.key): None for op in ops if isinstance(op, PutOp)}:
            leaf = _leaf(key, memory._data[namespace].get(key), before.get((namespace, key)))
            changed.setdefault(namespace, []).append(leaf)
        for namespace, leaves in changed.items():
            for at in range(0, len(leaves), MOST_LEAVES):
                yield from self._write(namespace, leaves[at : at + MOST_LEAVES])
        return results

    def _wanted(self, ops: list[Op]) -> Steps[list[Namespace]]:
        """The namespaces that the answers need, sorted."""
        wanted = {op.namespace for op in ops if isinstance(op, GetOp | PutOp)}
        prefixes = [op.namespace_prefix for op in ops if isinstance(op, SearchOp)]
        if any(isinstance(op, ListNamespacesOp) for op in ops):
            prefixes.append(())
        if prefixes:
            there = [_namespace_of(id) for id in (yield from self.homes.ids())]
            wanted |= {one for one in there for prefix in prefixes if one[: len(prefix)] == prefix}
        return sorted(wanted, key=lambda namespace: [str(label) for label in namespace])

    def _read(self, namespace: Namespace) -> Steps[list[Item]]:
        calls = yield from Home(self.homes, _id_of(namespace)).locate()
        try:
            context: dict[str, Any] = (yield from calls.document())["context"]
        except Problem as problem:
            if problem.code not in MISSING:
                raise
            return []
        return [
            Item(
                value=value,
                key=json.loads(key[0]) if key else name,
                namespace=namespace,
                created_at=created,
                updated_at=updated,
            )
            for part in (ITEMS, HASHED)
            for name, (value, created, updated, *key) in context.get(part, {}).items()
        ]

    def _write(self, namespace: Namespace, leaves: list[tuple[Place, Leaf]]) -> Steps[None]:
        home = Home(self.homes, _id_of(namespace))
        context: dict[str, dict[str, Leaf]] = {}
        for (part, name), leaf in leaves:
            context.setdefault(part, {})[name] = leaf
        calls = yield from home.locate()
        try:
            yield from calls.ask("PATCH", "context", body=context)
        except Problem as problem:
            if problem.code not in MISSING:
                raise
            if any(leaf is not None for _, leaf in leaves):
                calls = yield from home.open()
                yield from calls.ask("PATCH", "context", body=context)


def _id_of(namespace: Namespace) -> str:
    """The labels with dots between them. Where that could be another namespace too, a NUL and the labels as JSON."""
    if namespace and all(isinstance(label, str) and "." not in label and "\0" not in label for label in namespace):
        return ".".join(namespace)
    return "\0" + json.dumps(namespace, default=str)


def _namespace_of(id: str) -> Namespace:
    return tuple(json.loads(id[1:]) if id.startswith("\0") else id.split("."))


def _place_of(key: str) -> Place:
    """Where an item goes. Its key is its name in the context, if a path can hold that."""
    path = f"/{ITEMS}/" + key.replace("~", "~0").replace("/", "~1")
    fits = not re.search(r"[\ud800-\udfff]", key) and len(path.encode()) <= MOST_PATH
    return (ITEMS, key) if fits else (HASHED, hashed(key))


def _leaf(key: str, item: Item | None, before: Item | None) -> tuple[Place, Leaf]:
    """Where an item is stored, and as what: a list, which is replaced as a whole. None takes the item away."""
    place = _place_of(key)
    if item is None:
        return place, None
    created = before.created_at if before else item.created_at
    leaf = [item.value, created.isoformat(), item.updated_at.isoformat()]
    return place, [*leaf, json.dumps(key)] if place[0] == HASHED else leaf
