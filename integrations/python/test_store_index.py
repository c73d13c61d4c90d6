"""The LangGraph store with vectors: search by meaning, cuts, other models, expiry, erasure and earlier data."""

import hashlib
import json
import os
import random
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import httpx2
import pytest
from causeway_sync import AsyncClient, Client
from causeway_sync._store_cache import Cache
from causeway_sync.langgraph import CausewayStore
from langgraph.store.base import GetOp, IndexConfig, ListNamespacesOp, MatchCondition, Op, PutOp, SearchOp
from langgraph.store.memory import InMemoryStore

from conftest import EDGES, cut

ANN = ("memories", "ann")


class Hashes:
    """An embedding function that notes what it was given."""

    def __init__(self, model: str = "a") -> None:
        self.model = model
        self.texts: list[str] = []
        self.index: IndexConfig = {"embed": self, "dims": 32, "fields": ["text"]}

    def __call__(self, texts: Sequence[str]) -> list[list[float]]:
        self.texts += texts
        return [[byte - 128 for byte in hashlib.sha256((self.model + text).encode()).digest()] for text in texts]


@pytest.fixture
def client() -> Iterator[Client]:
    with Client(EDGES[0]) as client:
        yield client


@pytest.fixture
def minute(monkeypatch: pytest.MonkeyPatch) -> Callable[[float], None]:
    """Sets the clock of all stores."""
    start = datetime.now(UTC)
    return lambda at: monkeypatch.setattr("causeway_sync._store_ops.clock", lambda: start + timedelta(minutes=at))


def until(so: Callable[[], object]) -> None:
    end = time.monotonic() + 60
    while not so():
        assert time.monotonic() < end
        time.sleep(0.05)


def told(item: Any) -> Any:
    return item and (item.namespace, item.key, item.value)


def keys(items: Sequence[Any]) -> list[str]:
    return [item.key for item in items]


def as_released(client: Client, space: str, user: str) -> None:
    """Stores the item "old" as release 0d759e8 does."""
    leaf = [{"text": "old"}, "2026-01-02T03:04:05.678901+00:00", "2026-01-02T03:04:05.678905+00:00"]
    session = client.session(f"lgs:memories.{user}", space=space)
    session.open(labels={"kind": "langgraph-store"}, context={"items": {"old": leaf}})


def test_like_the_one_in_memory(client: Client, name: str) -> None:
    pick: Any = random.Random(os.environ.get("RAPID_SEED", "1")).choice
    config: IndexConfig = {"embed": Hashes(), "dims": 32}
    ours, puts = CausewayStore(client, space=name, index=config), dict[object, PutOp]()
    for round in range(60):
        # InMemoryStore keeps the vectors of replaced items and lists empty namespaces, so it gets only present items.
        theirs = InMemoryStore(index=config)
        theirs.batch([op for op in puts.values() if op.value])
        namespace = pick([("a",), ("a", "b"), ("a", "bb"), ("c", "b"), tuple("abcdefghij"), tuple("abcdefghiü")])
        key, prefix = pick(["k", "", "\ud800"]), namespace[: pick([0, 1, 2, 10])]
        value = {"n": pick([0, 1, 2]), "text": f"t{round}", "list": [{"x": f"x{round}"}, {"x": round}]}
        index = pick([None, None, False, ["text"], ["list[*].x"], ["text", "list[-1]"], ["none"]])
        put = PutOp(namespace, key, pick([value, value, value, None]), index)
        filter = pick([None, {"n": 1}, {"n": {"$gte": 1}}])
        conditions = pick([None, (MatchCondition("prefix", ("a", "*")),), (MatchCondition("suffix", ("b",)),)])
        ops: list[Op] = [
            put,
            ListNamespacesOp(conditions, pick([None, 1, 2]), 3, pick([0, 1])),
            GetOp(namespace, key),
            SearchOp(prefix, filter, 99, query=pick([None, "all"])),
            SearchOp(prefix, filter, 3, pick([0, 1]), f"q{round}"),
        ]
        got: Any = ours.batch(ops)
        want: Any = theirs.batch(ops)
        assert (got[1], told(got[2])) == (want[1], told(want[2]))
        assert sorted(map(told, got[3])) == sorted(map(told, want[3]))
        assert [(told(one), one.score) for one in got[4] if one.score is not None] == [
            (told(one), pytest.approx(one.score, abs=1e-6)) for one in want[4] if one.score is not None
        ]
        puts[namespace, key] = put


async def test_an_embedding_function_that_is_async(name: str) -> None:
    async def embed(texts: Sequence[str]) -> list[list[float]]:
        return Hashes()(texts)

    async with AsyncClient(EDGES[0]) as client:
        await CausewayStore(client, space=name).abatch([PutOp(ANN, key, {"text": key}) for key in "abc"])
        store = CausewayStore(client, space=name, index={"embed": embed, "dims": 32, "fields": ["text"]})
        assert (keys(await store.asearch(ANN, query="b", limit=1)), await store.amigrate()) == (["b"], 3)


def test_values_keep_their_vectors_and_upkeep_undoes_nothing(name: str, minute: Callable[[float], None]) -> None:
    where, clients = (name,), [Client(edge) for edge in EDGES]
    one, two = (CausewayStore(client, index=Hashes().index) for client in clients)
    minute(0)
    one.batch([PutOp(where, key, {"text": key}, ttl=10) for key in ("changed", "deleted", "read")])
    until(lambda: len(two.search(where)) == 3)
    with cut("links/edge-1"):
        minute(4)
        one.put(where, "new", {"text": "first"})
        minute(5)
        two.batch([PutOp(where, "new", {"text": "second"}), PutOp(where, "changed", {"text": "anew"})])
        two.delete(where, "deleted")
        assert two.get(where, "read") and one.get(where, "deleted")
        assert CausewayStore(clients[0], index=Hashes("b").index).migrate(where) == 4
        minute(11)
        assert one.sweep_ttl(where) == 2
    until(lambda: all(len(client.session(f"lgs:{name}").document()["conflicts"]) == 4 for client in clients))
    for client in clients:
        model = Hashes()
        found = CausewayStore(client, index=model.index).search(where, query="second", refresh_ttl=False)
        assert {item.key: item.value["text"] for item in found} == {"new": "second", "changed": "anew", "read": "read"}
        assert (found[0].key, found[0].score, model.texts) == ("new", pytest.approx(1), ["second"])
    every = {key: [item.value["text"] for item in one.get_all(where, key)] for key in ("new", "changed", "deleted")}
    assert every == {"new": ["second", "first"], "changed": ["anew"], "deleted": []}
    one.delete(where, "new")
    assert "second" not in json.dumps(clients[0].session(f"lgs:{name}").document())


def test_another_model(client: Client, name: str) -> None:
    CausewayStore(client, space=name, index=Hashes().index).batch([PutOp(ANN, str(n), {"text": n}) for n in range(100)])
    for due in (100, 0):
        model = Hashes("b")
        store = CausewayStore(client, space=name, index=model.index)
        assert keys(store.search(ANN, query="7", limit=1)) == ["7"]
        assert (store.migrate(), len(model.texts)) == (due, due + 1)


def test_items_of_the_release(client: Client, name: str) -> None:
    for user in ("ann", "bob"):
        as_released(client, name, user)
    store = CausewayStore(client, space=name, index=Hashes().index, labels=lambda namespace: {"user": namespace[1]})
    store.put(ANN, "new", {"text": "new"})
    store.delete(("memories", "bob"), "old")
    old = store.get(ANN, "old")
    assert old and old.value == {"text": "old"}
    for due in (1, 0):
        assert (keys(store.search(("memories",), query="old")), store.list_namespaces()) == (["old", "new"], [ANN])
        assert (store.migrate(), store.get(ANN, "old")) == (due, old)
    assert [one["context"].get("items", {}) for one in client.sessions(name, label="user=ann")] == [{}]
    assert not list(client.sessions(name, label="kind=langgraph-store"))


def test_javascript_has_the_same_format(client: Client, name: str) -> None:
    model, long, other = Hashes(), ("memories", "ü" * 200), ("memories", "ö" * 200)
    writer = CausewayStore(client, space=name, index=Hashes().index)
    writer.batch([PutOp(long, "\ud800", {"text": "python"}), PutOp(long, "expired", {"text": "x"}, ttl=1e-9)])
    as_released(client, name, "ann")
    ops = [
        {"namespacePrefix": ["memories"], "query": "python"},
        {"namespace": long, "key": "\ud800"},
        {"namespace": long, "key": "expired"},
        {"namespace": other, "key": "späť", "value": {"text": "javascript"}},
    ]
    command = ["node", "store-across.mjs", name, json.dumps(ops)]
    done = json.loads(subprocess.check_output(command, cwd=Path(__file__).parents[1] / "js", timeout=600))
    (best, old), got, expired, _ = done["results"]
    assert expired is None
    assert (best["key"], best["score"], old["key"]) == ("\ud800", pytest.approx(1), "old")
    assert (got["value"], done["embedded"], done["migrated"]) == ({"text": "python"}, ["old", "javascript"], 1)
    store = CausewayStore(client, space=name, index=model.index)
    assert told(store.get(other, "späť")) == (other, "späť", {"text": "javascript"})
    assert store.search(other, query="javascript")[0].score == pytest.approx(1)
    assert (store.migrate(), model.texts) == (0, ["javascript"])


def test_ttl(client: Client, name: str, minute: Callable[[float], None]) -> None:
    store = CausewayStore(client, space=name, ttl={"default_ttl": 10})
    minute(0)
    for key in ("got", "found", "unread"):
        store.put(ANN, key, {"text": key})
    store.put(ANN, "kept", {}, ttl=None)
    store.put(("brief",), "only", {})
    minute(9)
    assert store.get(ANN, "got") and store.search(ANN, filter={"text": "found"})
    assert store.get(ANN, "unread", refresh_ttl=False)
    minute(11)
    assert (keys(store.search(ANN, refresh_ttl=False)), store.get(ANN, "unread")) == (["got", "found", "kept"], None)
    minute(20)
    assert store.list_namespaces() == [ANN]
    assert (store.sweep_ttl(), store.sweep_ttl(), keys(store.search(ANN))) == (4, 0, ["kept"])


def test_erased_and_redacted_items_can_come_back(client: Client, name: str) -> None:
    store, bob = CausewayStore(client, space=name, labels=lambda namespace: {"user": namespace[1]}), ("memories", "bob")
    for _ in range(2):
        store.batch([PutOp(ANN, "k", {}), PutOp((*ANN, "work"), "k", {}), PutOp(bob, "k", {})])
        assert store.get(bob, "k") and len(store.search(("memories",))) == 3
        client.erase_label("user=ann", space=name)
        assert (store.get(ANN, "k"), store.list_namespaces()) == (None, [bob])
        id = client.session("lgs:memories.bob", space=name).tail(1)[0]["id"]
        httpx2.delete(f"{EDGES[0]}/v1/spaces/{name}/sessions/lgs:memories.bob/messages/{id}").raise_for_status()
        assert store.get(bob, "k") is None


def test_other_users_are_not_downloaded(client: Client, name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    store, do = CausewayStore(client, space=name), client._do
    store.batch([PutOp(("memories", user), "k", {"list": []}) for user in ("ann", "annabel")])
    answers: list[Any] = []

    def noting(step: Any) -> Any:
        answers.append(do(step))
        return answers[-1]

    monkeypatch.setattr(client, "_do", noting)
    store.search(ANN)[0].value["list"].append("not stored")
    assert (store.search(ANN)[0].value, len(answers)) == ({"list": []}, 3 + 2)
    assert not any(b"annabel" in answer.content for answer in answers)


def test_many_write_one_new_key(client: Client, name: str) -> None:
    store = CausewayStore(client, space=name)
    with ThreadPoolExecutor(8) as threads:
        list(threads.map(lambda n: store.put(ANN, "k", {"n": n}), range(8)))
    assert keys(store.search(ANN)) == ["k"]


@pytest.mark.parametrize(
    ("made", "said"), [([[1.0]], "vector of 1 numbers"), ([], "0 vectors for 1"), ([[1, float("nan")]], "not finite")]
)
def test_a_bad_vector_stores_nothing(client: Client, name: str, made: list[list[float]], said: str) -> None:
    store = CausewayStore(client, space=name, index={"embed": lambda _: made, "dims": 2})
    with pytest.raises(ValueError, match=said):
        store.put(ANN, "k", {})
    assert store.get(ANN, "k") is None


def test_the_cache_is_bounded() -> None:
    cache = Cache[str](room=2)
    for key in "aabc":
        cache.put(key, key, 1)
        cache.get("a")
    cache.put("d", "d", 3)
    assert [cache.get(key) for key in "abcd"] == ["a", None, "c", None]
