"""Checks a session's labels in the end. One client writes them: at the opening, and at most once afterwards."""

from judge.checks.facts import Facts
from judge.checks.verdict import Verdict
from judge.history import Event


def check(facts: Facts, verdict: Verdict, final: Event) -> None:
    shown = final.info.get("labels", {})
    where = f"{final.session} at {final.node}"
    changes = facts.writes("label", final.session)
    written = [*facts.writes("open", final.session).values(), *changes.values()]
    if not any(facts.possible(write.value) and write.info.get("labels", {}) == shown for write in written):
        verdict.fail("phantom", f"labels {shown} of {where}")
    for value, change in changes.items():
        verdict.require(value, change.info["labels"] == shown, f"the change of the labels of {where}")
