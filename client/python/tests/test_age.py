"""A write says how long it has waited, and never says too much."""

import time

import pytest

from causeway_sync import _age, _core, _delivery, _spool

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


def form_of(ask):
    headers = ask.headers()
    return headers.get("Causeway-Age"), headers["Content-Type"]


@pytest.mark.parametrize("refusals", [0, 1, 2])
def test_a_refused_form_of_the_age_gives_way_to_the_next(monkeypatch, refusals):
    plain = "application/json"
    forms = [("5000; tried=5000", plain), (None, plain + "; age=5000; tried=5000"), (None, plain)]
    older, firewall = _core.Reply(406, {}, b'{"code": "not_acceptable"}'), _core.Reply(403, {}, b"<h1>Forbidden</h1>")
    clock(monkeypatch, 105)
    now = 0
    core = _core.Core(["http://127.0.0.1:1"], 1, lambda: now)
    call = _core.Call("POST", "/v1/x", body={}, age=_age.Age(100, 100))
    steps = core.call(call)
    asked = [next(steps), *(steps.send(refusal) for refusal in [older, firewall][:refusals])]
    assert [form_of(ask) for ask in asked] == forms[: refusals + 1]
    with pytest.raises(StopIteration):
        steps.send(_core.Reply(200, {"content-type": plain}, b"{}"))
    assert form_of(next(core.call(call))) == forms[refusals]
    now += _age.FORM_LIFE
    assert form_of(next(core.call(call))) == forms[0]


def test_only_the_retry_of_a_plain_call_has_an_age():
    steps = _core.Core(["http://127.0.0.1:1"], 3600, time.monotonic).call(_core.Call("POST", "/v1/x", body={}))
    assert next(steps).call.age is None
    first_attempt = time.monotonic()
    assert isinstance(steps.send(_core.Unreachable("cut")), _core.Pause)
    assert next(steps).call.age.made <= first_attempt
