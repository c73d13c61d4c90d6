"""Judges a history by the manual. The verdict is a pure function of the history."""

from judge.checks import (
    answers,
    apart,
    context,
    erasures,
    files,
    followers,
    labels,
    messages,
    remote,
    states,
    texts,
    tools,
)
from judge.checks.facts import Facts
from judge.checks.verdict import Verdict
from judge.history import Event, History, group


def examine(history: History) -> Verdict:
    facts = Facts(history)
    verdict = Verdict(facts)
    answers.check(facts, verdict)
    apart.check(facts, verdict)
    erasures.check(facts, verdict)
    remote.check(facts, verdict)
    files.check(facts, verdict)
    for finals in group(facts.of["final"], lambda event: event.session).values():
        for final in distinct(finals, verdict):
            if final.ok:
                for part in (messages, context, labels, texts, states, tools):
                    part.check(facts, verdict, final)
            elif not facts.may_be_erased(final.session):
                verdict.require(final.session, False, f"session {final.session} at {final.node}")
    followers.check(facts, verdict)
    return verdict


def distinct(finals: list[Event], verdict: Verdict) -> list[Event]:
    """Gives one of each different reading of a session. There should be only one."""
    first = finals[0]
    readings = [first]
    for other in finals[1:]:
        if (other.status, other.info) != (first.status, first.info):
            parts = [key for key in first.info | other.info if first.info.get(key) != other.info.get(key)]
            verdict.fail("diverged", f"{first.session}: {first.node} and {other.node} differ in {parts or 'status'}")
        if all((other.status, other.info) != (reading.status, reading.info) for reading in readings):
            readings.append(other)
    return readings
