"""A write says how long it has waited, and never says too much."""

import time

import pytest

from causeway_sync import _age, _core, _delivery, _session, _spool

DATE = _age.EARLIEST_DATE + 10_000


@pytest.mark.parametrize(
    ("taken", "seconds"),
    [
        ({"date": DATE - 9000, "process": _age.PROCESS, "monotonic": 99}, 1),  # the clock has jumped ahead
        ({"date": DATE - 5, "process": "other", "monotonic": 1}, 5),
        ({"date": DATE + 5}, 0),
        ({"date": 5}, 0),  # the clock was not set
        ({}, 0),  # an earlier release
    ],
)
def test_age_of_letters(monkeypatch, taken, seconds):
    clock(monkeypatch, 100)
    assert _age.age_of(taken, behind_clear=False) == _age.Age(100 - seconds, 100 - seconds)


def clock(monkeypatch, now):
    monkeypatch.setattr(_age, "time", type("Clock", (), {"time": lambda: DATE, "monotonic": lambda: now}))


def test_outbox_dates_writes_and_openings(monkeypatch):
    spool = _spool.Spool(None)
    delivery = _delivery.Delivery(_core.Core(["http://127.0.0.1:1"], 1, time.monotonic), spool, print, 1)
    clock(monkeypatch, 100)
    for clears in (False, True, False, False):
        spool.add({"id": "m"}, space="x", session="s", actor="", durability="", clears=clears)
    clock(monkeypatch, 105)
    for (_, letter), tried in zip(spool.waiting(_spool.queue_of("x", "s")), (5000, 5000, 0, 0), strict=True):
        steps = delivery.deliver(letter)
        write, opening = next(steps), steps.send(_core.Reply(404, {}, b'{"code": "session_not_found"}'))
        assert opening.call.path.endswith("/sessions")
        for ask in write, opening:
            assert ask.headers()["Causeway-Age"] == f"5000; tried={tried}"


def test_a_write_fails_at_a_node_that_would_ignore_its_age(monkeypatch):
    clock(monkeypatch, 105)
    core = _core.Core(["http://127.0.0.1:1"], 1, time.monotonic)
    steps = core.call(_core.Call("POST", "/v1/x", body={}, age=_age.Age(100, 100)))
    headers = next(steps).headers()
    assert (headers["Causeway-Age"], headers["Content-Type"]) == ("5000; tried=5000", "application/json")
    assert headers["Accept"] == "application/vnd.causeway.aged+json"
    with pytest.raises(_core.Problem, match="not_acceptable"):
        steps.send(_core.Reply(406, {}, b'{"code": "not_acceptable"}'))


def test_a_young_write_states_no_age(monkeypatch):
    clock(monkeypatch, 100.01)
    assert not _age.Age(100, 100).headers()


def test_only_the_retry_of_a_plain_call_has_an_age():
    steps = _core.Core(["http://127.0.0.1:1"], 3600, time.monotonic).call(_core.Call("POST", "/v1/x", body={}))
    assert next(steps).call.age is None
    first_attempt = time.monotonic()
    assert isinstance(steps.send(_core.Unreachable("cut")), _core.Pause)
    assert next(steps).call.age.made <= first_attempt


def test_a_letter_names_the_session_that_it_was_made_for(monkeypatch):
    core, spool = _core.Core(["http://127.0.0.1:1"], 1, time.monotonic), _spool.Spool(None)
    delivery, calls = _delivery.Delivery(core, spool, print, 1), _session.SessionCalls(core, "x", "s", "", "")
    clock(monkeypatch, 100)
    for before in (
        lambda: None,
        lambda: calls.seen.note("node", {"causeway-version": "v1"}),
        lambda: next(calls.open_new({})),  # which gets no answer
        lambda: calls.seen.note("node", {"causeway-version": "v2"}),
    ):
        before()
        delivery.add("x", "s", calls.headers, {"id": "m"})
    clock(monkeypatch, 105)
    letters = [letter for _, letter in spool.waiting(_spool.queue_of("x", "s"))]
    stated = [next(delivery.deliver(letter)).headers()["Causeway-Age"] for letter in letters]
    assert [age.partition("; version=")[2] for age in stated] == ["", "v1", "", "v2"]
