"""Checks of single answers, and of what nodes say of themselves."""

from itertools import pairwise

from judge.checks.excuses import Excuse
from judge.checks.facts import Facts
from judge.checks.verdict import Verdict
from judge.history import Event, group

# The refusals that the workloads give reason for.
REFUSALS = {
    "base_unknown",
    "file_not_found",
    "illegal_transition",
    "message_exists",
    "message_not_found",
    "session_erased",
    "session_not_found",
    "text_not_found",
    "tool_call_answered",
    "tool_call_unknown",
    "tool_claim_unknown",
    "tool_claimed",
    "version_moved",
}
# The degraded modes that no fault of the judge gives reason for.
DAMAGE = {
    "high_water_unusable",
    "history_needed",
    "messages_doubled",
    "name_shared",
    "op_lost",
    "ops_not_reissued",
    "record_damaged",
    "store_failed",
    "store_lost_commits",
}
MOMENT = 5  # seconds for which a session counts as opened "a moment ago"


def check(facts: Facts, verdict: Verdict) -> None:
    for event in facts.of["trouble"]:
        verdict.fail("recovery", f"{event.node} {event.value} at {event.end:.1f}")
    alarms = {(event.node, mode) for event in facts.of["status"] for mode in event.info["modes"] if mode in DAMAGE}
    for node, mode in sorted(alarms):
        verdict.fail("alarm", f"{node} says {mode}")
    for event in facts.of["empty"]:
        text = f"{event.node} answered {event.value} with {event.status}, without body or version, at {event.end:.2f}"
        verdict.fail("empty-200", text)
    for event in facts.of["no-retry-after"]:
        text = f"{event.node} answered {event.value} with 503, without Retry-After, at {event.end:.2f}"
        verdict.fail("no-retry-after", text)
    for event in facts.requests:
        check_request(facts, verdict, event)
    check_if_match(facts, verdict)


def check_request(facts: Facts, verdict: Verdict, event: Event) -> None:
    where = f"at {event.node}, {event.start:.2f}"
    if event.status == 500 or (400 <= event.status < 500 and event.code not in REFUSALS):
        verdict.fail("answer", f"{event.kind} {event.value} {where}: {event.status} {event.code} {event.info}")
    if event.code == "session_not_found":
        check_denial(facts, verdict, event)
    elif event.kind == "own" and event.status == 404 and not event.behind:
        text = f"{event.value} is not found {where}, and the node does not say that it is behind"
        verdict.fail("read-your-writes", text)
    if event.kind == "read":
        for word in event.info.get("words", []):
            if not facts.possible(word):
                verdict.fail("phantom", f"{word} was shown {where}")


def check_denial(facts: Facts, verdict: Verdict, event: Event) -> None:
    """A node said that a session does not exist. Clients ask only for sessions that were opened."""
    session = event.session
    at_core = min((opened.end for opened in facts.tries(session) if opened.at_core), default=float("inf"))
    refilled = any(loss.value == "wipe" and at_core < loss.end < event.end for loss in facts.losses[event.node])
    text = f"{event.node} denies {session} at {event.start:.2f}, opened by {facts.story(session)}"
    if event.info.get("versioned"):
        verdict.fail("denied", f"{text}; the client sent its version")
    elif refilled:
        verdict.fail("denied", f"{text}; the node was wiped after that")
    elif event.start < at_core + MOMENT:
        verdict.excuse(Excuse.OPENED_A_MOMENT_AGO)
    else:
        cut_off = facts.near_fault(event.start, event.end) and not has_shown(facts, event)
        excuse = Excuse.EDGE_CUT_OFF if event.node.startswith("edge") else Excuse.CORE_NODE_CUT_OFF
        verdict.fail_unless(cut_off, excuse, "denied-without-version", text)


def has_shown(facts: Facts, denial: Event) -> bool:
    """The node had served the session before it denied the session, and has not lost it since."""
    return any(
        event.ok and event.end < denial.start and not facts.undone(event, denial.end)
        for event in facts.requests
        if (event.node, event.session) == (denial.node, denial.session)
    )


def check_if_match(facts: Facts, verdict: Verdict) -> None:
    """A node takes one write on a version."""
    taken = [event for event in facts.of["put"] if event.ok and not event.replayed and "match" in event.info]
    for puts in group(taken, lambda event: (event.node, event.session, event.info["match"])).values():
        for first, second in pairwise(puts):
            if first.value != second.value:
                text = f"{first.node} took {first.value} and {second.value} on one version"
                verdict.fail_unless(facts.undone(first, second.end), Excuse.NODE_WENT_BACK, "if-match", text)
