"""Checks what edges can show without the core, and what the core can show without edges."""

from collections.abc import Iterator

from judge.checks.facts import Facts
from judge.checks.verdict import Verdict
from judge.history import Event


def check(facts: Facts, verdict: Verdict) -> None:
    for read in facts.of["offline"]:
        verdict.checked["reads at a cut-off edge"] += 1
        what = f"{read.node} was in sync and is cut off: {read.session}{read.value}"
        if not read.ok:
            verdict.fail("offline-read", f"{what} answers {read.status} {read.code}")
        elif read.info["marked"] and not read.info["announced"]:
            verdict.fail("offline-read", f"{what} lacks content")
    for reading in facts.of["readable"]:
        verdict.checked["sessions at a core node without edges"] += 1
        for name, word in lacking(facts, reading):
            where = f"{reading.session} at {reading.node} ({reading.status})"
            verdict.fail(name, f"without edges, {where} does not show {word}: {facts.story(word)[-200:]}")


def lacking(facts: Facts, reading: Event) -> Iterator[tuple[str, str]]:
    """The writes that a core node must show of a session and does not, each after the name of its check."""
    session, shown = reading.session, set(reading.info["words"])
    if reading.status == 410 and facts.may_be_erased(session):
        return
    for kind in ("open", "append", "put", "erase"):
        for write in facts.by_session[kind, session]:
            if write.at_core and write.end < reading.start and not is_shown(write, reading, shown):
                yield "core-readable", write.value
    for retired in facts.of["retired"]:
        if retired.session == session:
            yield from (("retired", word) for word in retired.info["words"] if word not in shown)


def is_shown(write: Event, reading: Event, shown: set[str]) -> bool:
    match write.kind:
        case "open":
            return reading.ok
        case "append":
            return shown.issuperset(write.info["words"])
        case "put":  # small values replace each other
            return write.value in shown or not write.info.get("large")
    return reading.status == 410
