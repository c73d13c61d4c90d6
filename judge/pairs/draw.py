"""Draws scripts from all operations."""

import random

from judge.pairs import ops_chain, ops_chat, ops_life, ops_redis, ops_resend, ops_shop, ops_visit
from judge.pairs.reads import REDIS_READ
from judge.pairs.script import CHAINED, CUT, ROUNDS, VISITORS, Planned, Script
from judge.pairs.step import Op

OPS = {
    name: op
    for module in (ops_chain, ops_chat, ops_life, ops_redis, ops_resend, ops_shop, ops_visit)
    for name, op in vars(module).items()
    if isinstance(op, Op)
}
LIFE = {"clear", "replace", "compact", "erase", "erase-label", "expire", "DEL", "lapse"}


def families(script: Script) -> set[str]:
    return {OPS[step.op].family for step in script.steps}


def draw(rng: random.Random, banned: set[str], box: str = "") -> Script:
    """Each script uses a few families of operations, so that they meet often.

    Some have no life cycle, whose faults would hide others.
    """
    box = box or rng.choice(["chat"] * 15 + ["shop"] * 3 + list(REDIS_READ))
    banned = banned | (LIFE if rng.random() < 0.25 else set())
    ops = [name for name, f in OPS.items() if f.box in (box, "key" * (box in REDIS_READ)) and f.family not in banned]
    if box == "chat":
        offered = sorted({OPS[name].family for name in ops})
        some = set(
            rng.sample(offered, rng.randint(2, 7))
            + rng.sample(sorted(LIFE & set(offered)) or ["say"], 1)
            + ["retry"] * rng.randrange(2)
        )
        if rng.random() < 0.25:
            some |= {"resend", "redact"}
        some |= {"call"} if some & {"claim", "result"} else {"insert"} if "remove" in some else set()
        ops = [
            name
            for name in ops
            if name == "append"
            or OPS[name].family in some - {"say"}
            or (OPS[name].family == "say" and rng.random() < 0.2)
        ]
    steps = []
    for round in range(ROUNDS):
        sites = "AABBC" if round in CUT else rng.choice("AABBC")
        for name in rng.choices(
            ops, [OPS[name].weight for name in ops], k=rng.randint(2, 8) if round in CUT else rng.randint(0, 3)
        ):
            steps.append(Planned(round, rng.choice(sites), name, rng.randrange(1000)))
    life = [name for name in ops if OPS[name].family in LIFE]
    if life and rng.random() < 0.75:  # a later removal would hide what an earlier one has lost
        steps = [s for s in steps if s.op not in life and s.round != CUT[0]]
        for name in rng.choices(life, k=rng.choice([1, 1, 2])):
            at = rng.randint(sum(s.round < CUT[1] for s in steps), sum(s.round <= CUT[1] for s in steps))
            steps.insert(at, Planned(CUT[1], rng.choice("ABC"), name, rng.randrange(1000)))
    return Script(box, rng.choice([0, 0, 0, 1, 2]), steps)


def draw_visit(rng: random.Random) -> Script:
    """A visit has a few turns, and ends with an erasure by each name."""
    turns = draw(rng, set(), "visit").steps[: rng.randint(2, 7)]
    erasures = [Planned(ROUNDS - 1, "A", "visit_erase", rng.randrange(1000)) for _ in VISITORS]
    return Script("visit", rng.choice([0, 0, 1, CHAINED, CHAINED | 1]), turns + erasures)


def with_late_retry(s: Script, rng: random.Random) -> Script:
    """Ends a conversation that has a removal with a retry. By chance, few retries would come that late."""
    if s.box != "chat" or not families(s) & LIFE:
        return s
    site = s.steps[-1].site  # a round without a cut has a single site
    return Script(s.box, s.style, [*s.steps, Planned(ROUNDS - 1, site, "late_retry", rng.randrange(1000))])
