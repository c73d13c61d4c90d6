"""The values that two sites gave one key of LangGraph's store."""

import time
from collections.abc import Callable
from typing import Any

import pytest
from causeway_sync import Client
from causeway_sync.langgraph import CausewayStore

from conftest import EDGES, cut


def allergies(store: CausewayStore, name: str) -> list[str]:
    return sorted(item.value["to"] for item in store.get_all((name,), "allergy"))


def until(so: Callable[[], object]) -> None:
    end = time.monotonic() + 60
    while not so():
        assert time.monotonic() < end
        time.sleep(0.05)


def disputed(name: str, has_role: bool = True) -> list[CausewayStore]:
    one, two = stores = [CausewayStore(Client(edge)) for edge in EDGES]
    for store in stores:
        store._operations._sessions._lacks_role = not has_role
    one.put((name,), "allergy", {"to": "nothing"})
    until(lambda: two.get((name,), "allergy"))
    with cut("links/edge-1"):
        one.put((name,), "allergy", {"to": "latex"})
        two.put((name,), "allergy", {"to": "ibuprofen"})
    until(lambda: all(allergies(store, name) == ["ibuprofen", "latex"] for store in stores))
    return stores


@pytest.mark.parametrize("has_role", [True, False])
def test_a_put_hides_no_value_of_a_conflict(name: str, has_role: bool) -> None:
    one, two = disputed(name, has_role)
    for later in ("dust", "pollen"):
        one.put((name,), "allergy", {"to": later})
    until(lambda: allergies(two, name) == ["ibuprofen", "latex", "pollen"])
    seen = two.get_all((name,), "allergy")
    assert two.get((name,), "allergy").value == seen[0].value == {"to": "pollen"}

    two.put((name,), "allergy", {"to": "bees"})
    two.resolve((name,), "allergy", {"to": "three things"}, seen)
    assert allergies(two, name) == ["bees", "three things"]
    two.resolve((name,), "allergy", {"to": "four things"}, two.get_all((name,), "allergy"))
    assert allergies(two, name) == ["four things"]


def test_a_delete_removes_all_values(name: str) -> None:
    one, two = disputed(name)
    one.put((name,), "allergy", {"to": "dust"})
    one.delete((name,), "allergy")
    one.put((name,), "allergy", {"to": "pollen"})
    until(lambda: allergies(two, name) == ["pollen"])


def test_a_put_hides_no_value_that_arrives_after_its_read(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    one, two, reader = (CausewayStore(Client(edge)) for edge in (*EDGES, EDGES[0]))
    one.put((name,), "allergy", {"to": "nothing"})
    until(lambda: two.get((name,), "allergy"))
    sessions, link = one._operations._sessions, cut("links/edge-1")
    commit = sessions._commit

    def late_commit(*args: Any) -> Any:
        monkeypatch.undo()
        link.__exit__(None, None, None)
        until(lambda: len(allergies(reader, name)) == 2)
        return commit(*args)

    link.__enter__()
    one.put((name,), "allergy", {"to": "latex"})
    two.put((name,), "allergy", {"to": "ibuprofen"})
    monkeypatch.setattr(sessions, "_commit", late_commit)
    one.put((name,), "allergy", {"to": "dust"})
    assert allergies(reader, name) == ["dust", "ibuprofen", "latex"]
