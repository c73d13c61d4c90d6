"""Checks that erased sessions stay erased, and that their words leave the nodes."""

from judge.checks.excuses import Excuse
from judge.checks.facts import Facts
from judge.checks.verdict import Verdict
from judge.history import Event


def check(facts: Facts, verdict: Verdict) -> None:
    gone = {event.session: event.value for event in facts.of["erase"] if facts.safe(event.value)}
    for request in facts.of["erase-label"]:
        if facts.safe(request.value):
            gone |= {session: request.value for session, write in request.info["labelled"].items() if facts.safe(write)}
    acknowledged = {event.session: event.value for event in facts.of["erase"] if event.ok} | gone
    shown = {final.session: final for final in facts.of["final"] if final.status != 410}
    for session, erasure in acknowledged.items():
        if final := shown.get(session):
            verdict.require(erasure, False, f"the erasure of {session} at {final.node} ({final.status})", "erased")
    for backup in facts.of["backup"]:
        if kept := sorted(set(backup.info["sessions"]) & set(gone)):
            verdict.fail("erased", f"a backup of {backup.node} has words of {kept}")
    check_answers(facts, verdict)


def check_answers(facts: Facts, verdict: Verdict) -> None:
    """A node that has said that a session is erased serves it no more."""
    told: dict[tuple[str, str], Event] = {}
    for event in facts.requests:
        erased = told.get((event.node, event.session))
        if event.status == 410 or (event.kind == "erase" and event.ok):
            told[event.node, event.session] = event
        elif event.ok and erased and erased.end < event.start:
            text = f"{event.node} took {event.kind} in {event.session} at {event.start:.2f}, erased at {erased.end:.2f}"
            verdict.fail_unless(facts.undone(erased, event.end), Excuse.NODE_WENT_BACK, "erased", text)
