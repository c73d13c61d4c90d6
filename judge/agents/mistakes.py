"""Shows that the tester finds the faults of approvals that 0.8.0 had. Exit status: 0 all, 1 not all, 2 no verdict.

It needs the binary and the folder `client` of a commit with those faults. For each fault it takes the first drawn
programs that can have it, and runs them without cuts, deaths or other news.
"""

import argparse
import itertools
import sys
import tempfile
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from judge.agents.batch import Stage
from judge.agents.laws import Law
from judge.agents.plan import LIMIT, ROUNDS, Plan, Weather, draw
from judge.panics import exit_after
from judge.system import NoVerdictError

TRIES = 4  # programs for each fault
PATIENCE = 15  # seconds; the broken laws stay broken, so a longer wait would change nothing


class Fault(NamedTuple):
    what: str
    traits: str  # of the programs that can have it
    fits: Callable[[Plan], object]
    law: Law


def verdicts(plan: Plan) -> list[str]:
    return [call.verdict for call in plan.calls]


def first_is(verdict: str) -> Callable[[Plan], bool]:
    return lambda plan: verdicts(plan)[0] == verdict


FAULTS = [
    Fault(
        "of two refunds in one node, the refused one is paid",
        "python nesting=flat layout=node asks=inside guard=claim",
        lambda plan: plan.together and verdicts(plan)[:2] == ["approve", "refuse"],
        Law.REFUSED,
    ),
    Fault("in a subgraph, a refused call runs", "nesting=subgraph asks=review", first_is("refuse"), Law.REFUSED),
    Fault(
        "in a subgraph, a change is ignored", "nesting=subgraph asks=review", first_is("change"), Law.OTHER_ARGUMENTS
    ),
    Fault(
        "an approved call skips the route's cap",
        "ai safeguard=cap",
        lambda plan: verdicts(plan)[0] == "approve" and plan.calls[0].euros > LIMIT,
        Law.SAFEGUARD,
    ),
    Fault("the node offers and grants a refused call", "waits=record", first_is("refuse"), Law.REFUSED),
    Fault("a call that never started is recorded as run", "agents", first_is("invalid"), Law.NOT_BEGUN),
    Fault(
        "an approval vanishes if its answer has a schema", "nesting=flat asks=schema", first_is("approve"), Law.UNPAID
    ),
    Fault(
        "a page approves its own call", "ai", lambda plan: any("page" in steps for steps in plan.rounds), Law.UNDECIDED
    ),
]


def is_older_program(plan: Plan) -> bool:
    """Whether the program does without the options and methods that came with the gate."""
    shape = plan.shape
    wraps_tools = shape.language == "javascript" and shape.layout in ("node", "send") and shape.guard != "none"
    return shape.asks != "gate" and not shape.within and not wraps_tools


def plans_for(fault: Fault) -> list[Plan]:
    def is_wanted(plan: Plan) -> bool:
        traits = set(" ".join(plan.shape.traits()).split())
        return is_older_program(plan) and traits >= set(fault.traits.split())

    return list(itertools.islice(filter(fault.fits, filter(is_wanted, map(draw, itertools.count()))), TRIES))


def calmed(plan: Plan, seed: int) -> Plan:
    """Only the page and the decisions are left. They come at once, so that timing does not decide what is found."""
    steps = ["page"] * any("page" in steps for steps in plan.rounds) + ["decide"] * len(plan.calls)
    calls = tuple(replace(call, death="") for call in plan.calls)
    rounds = (tuple(steps), *[()] * (ROUNDS - 1))
    return replace(plan, seed=seed, calls=calls, rounds=rounds, weather=Weather(("",) * ROUNDS, kills=False))


def main() -> int:
    p = argparse.ArgumentParser(prog="python3 -m judge.agents.mistakes", description=__doc__)
    p.add_argument("binary", type=Path)
    p.add_argument("clients", type=Path)
    p.add_argument("--first-port", type=int, default=16400)
    args = p.parse_args()
    drawn = [(fault, plan) for fault in FAULTS for plan in plans_for(fault)]
    one_batch = [calmed(plan, number) for number, (_, plan) in enumerate(drawn)]
    with tempfile.TemporaryDirectory(prefix="agents-") as folder:
        try:
            (judged,) = Stage(args.binary, args.clients, Path(folder), args.first_port, PATIENCE).run(one_batch)
        except NoVerdictError as error:
            print("no verdict:", error, file=sys.stderr)
            return 2
    missed = 0
    for fault in FAULTS:
        seeds = [
            plan.seed
            for (one, plan), verdict in zip(drawn, judged, strict=True)
            if one is fault and fault.law in verdict.broken
        ]
        print(f"{'caught' if seeds else 'MISSED'}: {fault.what}: {fault.law}; {len(seeds)} of {TRIES} programs {seeds}")
        missed += not seeds
    return int(missed > 0)


if __name__ == "__main__":
    exit_after(main)
