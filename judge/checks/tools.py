"""Checks of tool calls in the end: claims and results are kept, and a call is granted once."""

from itertools import combinations

from judge.checks.excuses import Excuse
from judge.checks.facts import Facts
from judge.checks.verdict import Verdict
from judge.history import Event, group


def check(facts: Facts, verdict: Verdict, final: Event) -> None:
    if not final.info["tools"]:
        return
    grants = group((event for event in facts.of["claim"] if event.info.get("granted")), lambda e: e.info["call"])
    for call, results in final.info["tools"].items():
        granted = {event.value: event for event in grants[call]}
        for by, event in granted.items():
            verdict.require(by, by in results, f"claim {by} of {call} at {final.node}")
            verdict.require("=" + by, results.get(by) == "=" + by, f"result of {by} at {final.node}")
            if not event.info["fallback"] and event.info["decided"] != "core":
                verdict.fail("claims", f"{by} was decided without the core, against its will")
        if not all(facts.possible(by) for by in results):
            verdict.fail("phantom", f"a claim of {call} among {results}")
        for first, second in combinations(granted.values(), 2):
            check_pair(facts, verdict, first, second)


def check_pair(facts: Facts, verdict: Verdict, first: Event, second: Event) -> None:
    text = f"{first.value} at {first.node} and {second.value} at {second.node} both got {first.info['call']}"
    if first.node == second.node:
        verdict.fail_unless(facts.undone(first, second.end), Excuse.NODE_WENT_BACK, "claims", text)
    elif "local" in (first.info["decided"], second.info["decided"]):
        verdict.excuse(Excuse.CLAIM_DECIDED_ALONE)
    else:
        lost = any(loss.end < second.end for losses in facts.losses.values() for loss in losses)
        near = lost and facts.near_fault(first.start, second.end)
        verdict.fail_unless(near, Excuse.CLAIM_NEAR_FAULT, "claims", f"{text} from the core")
