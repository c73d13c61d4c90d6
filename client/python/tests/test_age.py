"""A write says how long it has waited, and never says too much."""

import time

import pytest

from causeway_sync import _age, _core, _delivery, _spool

DATE = _age.EARLIEST_DATE + 10_000
PRESENT = _core.Reply(200, {}, b'{"node": "n", "age_header": true}')
OLDER = _core.Reply(200, {}, b'{"node": "n"}')
FIREWALL = _core.Reply(403, {}, b"<h1>403 Forbidden</h1>")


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
        write = next(steps)
        if write.call.path == "/v1/identity":
            write = steps.send(PRESENT)
        opening = steps.send(_core.Reply(404, {}, b'{"code": "session_not_found"}'))
        assert opening.call.path.endswith("/sessions")
        for ask in write, opening:
            assert ask.headers()["Causeway-Age"] == f"5000; tried={tried}"


@pytest.mark.parametrize(
    ("answers", "content_type", "remembered"),
    [
        ([PRESENT], "application/json", True),
        ([OLDER, OLDER], "application/json; age=5000; tried=5000", True),
        ([OLDER, FIREWALL], "application/json", True),
        ([FIREWALL], "application/json", False),
    ],
)
def test_only_an_older_node_gets_the_age_in_content_type(monkeypatch, answers, content_type, remembered):
    clock(monkeypatch, 105)
    now = 0
    core = _core.Core(["http://127.0.0.1:1"], 1, lambda: now)
    call = _core.Call("POST", "/v1/x", body={}, age=_age.Age(100, 100))
    steps = core.call(call)
    ask = next(steps)
    for answer, types in zip(answers, ({}, {"Content-Type": "application/json; age=0; tried=0"}), strict=False):
        assert (ask.call.path, ask.headers()) == ("/v1/identity", types)
        ask = steps.send(answer)
    assert (ask.headers()["Content-Type"], ask.headers()["Causeway-Age"]) == (content_type, "5000; tried=5000")
    assert (next(core.call(call)).call.path == "/v1/x") == remembered
    now += _age.FORM_LIFE
    assert next(core.call(call)).call.path == "/v1/identity"


def test_only_the_retry_of_a_plain_call_has_an_age(monkeypatch):
    steps = _core.Core(["http://127.0.0.1:1"], 3600, time.monotonic).call(_core.Call("POST", "/v1/x", body={}))
    assert next(steps).call.age is None
    first_attempt = time.monotonic()
    assert isinstance(steps.send(_core.Unreachable("cut")), _core.Pause)
    monkeypatch.setattr(_age, "LEAST", 0)
    next(steps)
    assert steps.send(PRESENT).call.age.made <= first_attempt
