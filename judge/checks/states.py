"""Checks a session's state in the end. One client makes all moves of a session, each after the one before."""

from judge.checks.facts import Facts
from judge.checks.verdict import Verdict
from judge.history import Event


def check(facts: Facts, verdict: Verdict, final: Event) -> None:
    moves = [move for move in facts.writes("move", final.session).values() if facts.possible(move.value)]
    if not moves:
        return
    state = final.info["state"]
    what = f"state {state} of {final.session} at {final.node}"
    leading = [number for number, move in enumerate(moves) if move.info["state"] == state]
    if not leading and state != "initialized":
        verdict.fail("phantom", what)
        return
    # The state is that of the last move that leads to it. No later move may have been acknowledged.
    last = max(leading, default=-1)
    for later in moves[last + 1 :]:
        if not facts.acknowledged(later.value):
            continue
        if last >= 0 and facts.sites(moves[last].value) > 1:
            verdict.survives(moves[last].value, later.value, "retry-undoes-state", "lost", what)
        else:
            verdict.require(later.value, False, f"the move to {later.info['state']}, in the {what},")
