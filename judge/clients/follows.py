"""Situations of a client that follows a session."""

from collections.abc import Callable, Iterator
from functools import partial

from judge.clients.proxy import Answer, Fault, problem
from judge.clients.trial import Situation, Trial, eventually, expect


def survives(disturb: Callable[[Trial], None], t: Trial) -> None:
    t.open_session()
    t.say("one")
    program = t.client()
    follow = program.begin("follow")
    eventually("the first message", lambda: program.do("heard"))
    disturb(t)
    t.say("two")
    eventually("the second message", lambda: "two" in program.do("heard") or follow.done())
    expect("followed messages", program.do("heard"), ["one", "two"])


def close_ends_follow(t: Trial) -> None:
    t.open_session()
    t.say("one")
    program = t.client()
    follow = program.begin("follow")
    eventually("the message", lambda: program.do("heard"))
    program.do("close")
    eventually("the end of follow after close", follow.done)


def cut(fault: Fault, t: Trial) -> None:
    t.first.fail(fault, times=2)
    t.first.cut()


def renew_late(t: Trial) -> None:
    t.expire_token()
    t.first.cut()
    eventually("three attempts with the expired token", lambda: t.expired_requests() >= 3)
    t.renew_token()


def situations() -> Iterator[Situation]:
    yield Situation("follow: a half-open connection", partial(survives, lambda t: t.first.freeze()), short=False)
    yield Situation("follow: close ends it", close_ends_follow, short=False)
    yield Situation("follow: the token is renewed late", partial(survives, renew_late))
    for fault in (Answer(200), Answer(502), problem(429, "rate_limited")):
        yield Situation(f"follow: a cut, then {fault}", partial(survives, partial(cut, fault)))
