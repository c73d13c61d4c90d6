"""LangGraph's memory that threads share: CausewayStore beside LangGraph's own store."""

import random
import time
from typing import Any

from causeway_sync import AsyncClient, Client
from causeway_sync.langgraph import CausewayStore
from langgraph.store.base import BaseStore, GetOp, Op, PutOp, SearchOp
from langgraph.store.memory import InMemoryStore

from conftest import EDGES, cut


def drawn(chance: random.Random, name: str) -> Op:
    namespace = (name, *chance.choices(["a", "b/c", "ü 1"], k=chance.randint(0, 2)))
    key = chance.choice(["k", "K/~1", "", "späť"])
    value = {"n": chance.randint(0, 3), "deep": {"x": [1, {"y": None}]}, "text": "/" * chance.randint(0, 3)}
    return chance.choice(
        [
            GetOp(namespace, key),
            PutOp(namespace, key, value),
            PutOp(namespace, key, value),
            PutOp(namespace, key, None),
            SearchOp(namespace, filter={"n": {"$gte": 2}}, limit=chance.randint(1, 9)),
            SearchOp(namespace, filter={"deep": {"x": [1, {"y": None}]}, "text": "/"}),
        ]
    )


def told(result: Any) -> Any:
    """What a store answered, without its dates, in no order."""
    if isinstance(result, list):
        return sorted((told(one) for one in result), key=repr)
    return result and (result.namespace, result.key, result.value)


def test_like_the_one_in_memory(name: str) -> None:
    seed = time.time_ns()
    print("seed", seed)
    chance = random.Random(seed)
    ours, theirs = CausewayStore(Client(EDGES[0])), InMemoryStore()
    for _ in range(60):
        ops = [drawn(chance, name) for _ in range(chance.randint(1, 3))]
        if any(isinstance(op, SearchOp) and op.limit < 10 for op in ops):  # which of many come first is not promised
            ops = [op._replace(limit=100) if isinstance(op, SearchOp) else op for op in ops]
        assert [told(one) for one in ours.batch(ops)] == [told(one) for one in theirs.batch(ops)], ops
    found = ours.list_namespaces(prefix=(name,), limit=100)
    assert found == sorted({item.namespace for item in theirs.search((name,), limit=100)})


async def test_two_sites(name: str) -> None:
    """What two sites learn while they are apart both know afterwards."""
    stores: list[BaseStore] = [CausewayStore(AsyncClient(edge)) for edge in EDGES]
    await stores[0].aput((name,), "likes", {"food": "soup"})
    first = await stores[0].aget((name,), "likes")
    while await stores[1].aget((name,), "likes") is None:
        pass
    with cut("links/edge-1"):
        await stores[0].aput((name,), "allergy", {"to": "nuts"})
        await stores[1].aput((name,), "likes", {"food": "bread"})
    for store in stores:
        end = time.monotonic() + 60
        while (items := {one.key: one for one in await store.asearch((name,))}).keys() != {"likes", "allergy"} or items[
            "likes"
        ].value != {"food": "bread"}:
            assert time.monotonic() < end, items
        assert first and items["likes"].created_at == first.created_at < items["likes"].updated_at
