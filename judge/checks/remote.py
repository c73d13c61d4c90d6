"""Checks the answers to writes that asked for level remote."""

from judge.checks.facts import Facts
from judge.checks.verdict import Verdict

# The faults during which no write can cross and be confirmed.
APART = ("split-regions", "mute-region", "kill-region", "cut-region")


def check(facts: Facts, verdict: Verdict) -> None:
    apart = [fault for fault in facts.of["fault"] if fault.value in APART]
    for event in facts.requests:
        if not event.ok or not event.level or "short_of_remote" not in event.info:
            continue
        if event.kind == "claim" and event.status == 200 and not event.replayed:
            continue  # tells of an earlier claim, and writes nothing
        where, fallback = (
            f"{event.kind} {event.value} at {event.node}, {event.start:.2f}",
            event.info["short_of_remote"],
        )
        if event.level != "remote":
            verdict.checked["writes that fell short of level remote"] += 1
            if fallback in ("", "one_region"):  # every space is placed in two
                verdict.fail("remote", f"{where} reached level {event.level}, and the reason given is {fallback!r}")
            continue
        verdict.checked["writes at level remote"] += 1
        began = min(tried.start for tried in facts.tries(event.value))
        for fault in apart:
            if fault.start < began and event.end < fault.info["healing"]:
                verdict.fail("remote", f"{where} reached level remote during {fault.value}")
