"""Today's stores read what 0.2.0 wrote, take turns with 0.7.0, and work with a token without "memory"."""

import importlib
import json
import os
import random
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import httpx2
import pytest
from causeway_sync import Client, Problem
from causeway_sync._store_sessions import Sessions
from causeway_sync.langgraph import CausewayStore
from langgraph.store.base import PutOp

from conftest import EDGES, cut

ANN = ("memories", "ann")
ROOT = Path(__file__).parents[2]
Released = Callable[..., Any]


@pytest.fixture(scope="module")
def released(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Released]:
    """Makes a store of a release."""
    folder = tmp_path_factory.mktemp("releases")
    for version, commit in (("0_2_0", "0d759e8"), ("0_7_0", "d9b1fa8")):
        command = ["git", "archive", f"--prefix=causeway_{version}/", f"{commit}:client/python/src/causeway_sync"]
        subprocess.run(["tar", "-x"], input=subprocess.check_output(command, cwd=ROOT), cwd=folder, check=True)

    def store(version: str, space: str, edge: int = 0, **options: Any) -> Any:
        package = "causeway_" + version.replace(".", "_")
        client = importlib.import_module(package).Client(EDGES[edge])
        return importlib.import_module(package + ".langgraph").CausewayStore(client, space=space, **options)

    sys.path.append(str(folder))
    yield store
    sys.path.remove(str(folder))


def today(space: str, **options: Any) -> CausewayStore:
    return CausewayStore(Client(EDGES[0]), space=space, **options)


def without_the_role(space: str, **options: Any) -> CausewayStore:
    """A store whose writes of messages are refused, as for a token whose say lacks "memory"."""
    store = today(space, **options)
    sessions: Any = store._operations._sessions
    commit = sessions._commit

    def narrow(calls: Any, writes: Any, if_match: str) -> Any:
        if any(write["type"] in ("append", "edit") for write in writes):
            raise Problem(403, {"code": "role_not_allowed", "title": "refused"})
        return commit(calls, writes, if_match)

    sessions._commit = narrow
    return store


def values(store: Any, prefix: tuple[str, ...] = ANN) -> dict[str, Any]:
    return {item.key: item.value for item in store.search(prefix, limit=100)}


def document(space: str) -> Any:
    return Client(EDGES[0]).session("lgs:memories.ann", space=space).document()


def take_turns(stores: list[Any]) -> None:
    """After each put or delete by any store, all of them read the same."""
    pick: Any = random.Random(os.environ.get("RAPID_SEED", "1")).choice
    want = values(stores[0])
    for round in range(30):
        key, value = pick(["k", "K/~1", ""]), pick([None, {"n": round, "none": None}])
        pick(stores).batch([PutOp(ANN, key, value)])
        want = {name: one for name, one in (want | {key: value}).items() if one}
        for store in stores:
            item = store.get(ANN, key)
            assert (item and item.value, values(store, ("memories",))) == (value, want), round


@pytest.mark.parametrize("opener", ["0.2.0", "0.7.0", "narrow token"])
def test_turns_with_0_7_0(released: Released, name: str, opener: str) -> None:
    """A store of 0.7.0 writes copies while a namespace has a leaf, or the label of 0.2.0."""
    narrow = without_the_role(name)
    (narrow if opener == "narrow token" else released(opener, name)).put(ANN, "k", {"n": -1})
    take_turns([released("0.7.0", name), narrow, today(name)])


def test_a_write_or_migrate_removes_a_copy(released: Released, name: str) -> None:
    old, new = released("0.2.0", name), today(name)
    old.put(ANN, "leaf", {"n": 0})
    released("0.7.0", name).batch([PutOp(ANN, key, {"n": 1}) for key in ("put", "deleted", "left", "gone")])
    old.delete(ANN, "gone")
    new.batch([PutOp(ANN, "put", {"n": 2}), PutOp(ANN, "deleted", None), PutOp(ANN, "new", {"n": 2})])
    want = {"leaf": {"n": 0}, "left": {"n": 1}, "put": {"n": 2}, "new": {"n": 2}}
    assert (values(new), document(name)["context"]["items"].keys()) == (want, {"leaf", "left"})
    new.migrate()
    assert values(new) == values(released("0.7.0", name)) == want
    assert not document(name)["context"].get("items")


def test_clocks_and_refreshes_undo_nothing(released: Released, name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    old, new, keys = released("0.2.0", name), today(name), ("changed", "back", "read")
    old.put(ANN, "back", {"n": 0})
    copying = released("0.7.0", name)

    def minute(at: int) -> None:
        for package in ("causeway_sync", "causeway_0_7_0"):
            monkeypatch.setattr(f"{package}._store_ops.clock", lambda: datetime.now(UTC) + timedelta(minutes=at))

    minute(60)
    copying.batch([PutOp(ANN, key, {"n": 1}, ttl=10) for key in keys])
    copying.delete(ANN, "back")
    old.batch([PutOp(ANN, key, {"n": 2}) for key in ("changed", "back")])
    want = {"changed": {"n": 2}, "back": {"n": 2}}
    for at in (69, 78):
        minute(at)
        assert values(without_the_role(name)) == values(new) == values(old) == want | {"read": {"n": 1}}
    minute(99)
    assert (values(new), new.sweep_ttl(), values(old)) == (want, 1, want)


def until(where: tuple[str, ...], want: dict[str, Any], *stores: Any) -> None:
    end = time.monotonic() + 60
    while (got := [values(store, where) for store in stores]) != [want] * len(stores):
        assert time.monotonic() < end, got
        time.sleep(0.05)


def test_writes_of_0_2_0_during_a_cut(released: Released, name: str) -> None:
    where, old, new = (name,), released("0.2.0", "default", edge=1), today("default")
    old.batch([PutOp(where, key, {"n": 0}) for key in ("a/b", "c")])
    until(where, {"a/b": {"n": 0}, "c": {"n": 0}}, new)
    with cut("links/edge-1"):
        released("0.7.0", "default").batch([PutOp(where, key, {"n": 1}) for key in ("a/b", "c")])
        old.delete(where, "c")
    until(where, {"a/b": {"n": 1}}, old, new)
    with cut("links/edge-1"):
        old.put(where, "a/b", {"n": 2})
        new.migrate(where)
    until(where, {"a/b": {"n": 2}}, new)


def test_the_later_write_wins_beside_0_7_0_during_a_cut(released: Released, name: str) -> None:
    where, copying, new = (name,), released("0.7.0", "default", edge=1), today("default")
    released("0.2.0", "default", edge=1).batch([PutOp(where, key, {"n": 0}) for key in "abcd"])
    copying.batch([PutOp(where, key, {"n": 1}) for key in "abcd"])
    until(where, {key: {"n": 1} for key in "abcd"}, new)
    with cut("links/edge-1"):
        for store, keys, deleted, n in ((copying, "a", "b", 2), (new, "abc", "d", 3), (copying, "d", "c", 4)):
            store.batch([PutOp(where, deleted, None), *(PutOp(where, key, {"n": n}) for key in keys)])
    until(where, {"a": {"n": 3}, "b": {"n": 3}, "d": {"n": 4}}, new, copying)


def test_a_token_without_the_role(released: Released, name: str, caplog: pytest.LogCaptureFixture) -> None:
    new, narrow = today(name), without_the_role(name)
    new.batch([PutOp(ANN, key, {"n": 0}) for key in "abc"])
    narrow.batch([PutOp(ANN, key, {"n": 1}) for key in "ab"])
    narrow.batch([PutOp(ANN, key, None) for key in "bc"])
    narrow.put(ANN, "c", {"n": 2})
    for store in (new, narrow, released("0.7.0", name)):
        assert values(store) == {"a": {"n": 1}, "c": {"n": 2}}
    assert caplog.text.count("lacks the role") == 1
    for refused in (lambda: narrow.put(ANN, "d", {}, ttl=1), narrow.migrate):
        with pytest.raises(Problem, match="role_not_allowed"):
            refused()
    new.migrate()
    assert (values(new), any(document(name)["context"].values())) == ({"a": {"n": 1}, "c": {"n": 2}}, False)


def test_what_no_context_takes_is_stored(released: Released, name: str) -> None:
    new, keys = today(name), {"k", "long" * 500, "\ud800"}
    released("0.2.0", name).put(ANN, "k", {})
    new.batch([PutOp(ANN, key, {"n": 1}) for key in keys])
    assert values(new) == {key: {"n": 1} for key in keys}


def test_a_redacted_item_does_not_return_from_its_copy(released: Released, name: str) -> None:
    old, new = released("0.2.0", name), today(name)
    old.put(ANN, "k", {"n": 0})
    released("0.7.0", name).put(ANN, "k", {"n": 1})
    id = Client(EDGES[0]).session("lgs:memories.ann", space=name).tail(1)[0]["id"]
    httpx2.delete(f"{EDGES[0]}/v1/spaces/{name}/sessions/lgs:memories.ann/messages/{id}").raise_for_status()
    assert (new.get(ANN, "k"), values(new)) == (None, {})
    for n, store in enumerate((old, new)):
        store.put(ANN, "k", {"again": n})
        assert values(new) == {"k": {"again": n}}


@pytest.mark.parametrize("late", ["put", "migrate"])
def test_a_late_write_undoes_no_erasure(name: str, late: str, monkeypatch: pytest.MonkeyPatch) -> None:
    store, commit = today(name, labels={"user": "ann"}), Sessions._commit
    without_the_role(name, labels={"user": "ann"}).put(ANN, "k", {"n": 0})  # a leaf, which migrate moves

    def overtaken(*arguments: Any) -> Any:
        monkeypatch.undo()
        Client(EDGES[0]).erase_label("user=ann", space=name)
        return commit(*arguments)

    monkeypatch.setattr(Sessions, "_commit", overtaken)
    if late == "put":
        with pytest.raises(Problem, match="session_erased"):
            store.put(ANN, "k", {"n": 1})
    else:
        store.migrate()
    assert not list(Client(EDGES[0]).sessions(name))


def test_javascript_reads_copies(released: Released, name: str) -> None:
    old, copying = released("0.2.0", name), released("0.7.0", name)
    old.put(ANN, "old", {"text": "old"})
    copying.batch([PutOp(ANN, key, {"text": "new"}) for key in ("kept", "changed", "deleted")])
    old.batch([PutOp(ANN, "changed", {"text": "old"}), PutOp(ANN, "deleted", None)])
    command = ["node", "store-across.mjs", name, json.dumps([{"namespacePrefix": ANN}])]
    (found,) = json.loads(subprocess.check_output(command, cwd=ROOT / "integrations/js", timeout=600))["results"]
    want = {"old": {"text": "old"}, "kept": {"text": "new"}, "changed": {"text": "old"}}
    assert {item["key"]: item["value"] for item in found} == values(today(name)) == want
