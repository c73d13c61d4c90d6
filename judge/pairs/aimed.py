"""Scripts that are written down and not drawn, such as "chat 0: 0A append 7, 1B clear 7".

That is the box, the style, and then the round, site, operation and seed of each step.
"""

import random
import re
import tempfile

from judge.pairs.batch import run_batch
from judge.pairs.cluster import Cluster
from judge.pairs.draw import OPS
from judge.pairs.script import ROUNDS, Script
from judge.pairs.setups import named
from judge.system import NoVerdictError

USUAL_SEED = 3  # of a step that names none


def written(s: Script) -> str:
    return f"{s.box} {s.style}: " + ", ".join(f"{p.round}{p.site} {p.op} {p.seed}" for p in s.steps)


def parse(text: str) -> Script:
    head = re.fullmatch(r"(\w+) (\d+): (.+)", text)
    if not head:
        raise NoVerdictError(f"got the script {text!r}, want one such as 'chat 0: 0A append 7, 1B clear 7'")
    steps = []
    for words in head[3].split(", "):
        step = re.fullmatch(r"(\d)([ABC]) (\w+)(?: (\d+))?", words)
        if not step or int(step[1]) >= ROUNDS or step[3] not in OPS:
            raise NoVerdictError(f"got the step {words!r}, want a round, a site and an operation, as in '0A append 7'")
        steps.append((int(step[1]), step[2], step[3], int(step[4] or USUAL_SEED)))
    return Script(head[1], int(head[2]), steps)


def run_aimed(binary: str, setup: str, scripts: list[Script], first_port: int, old: str = "") -> None:
    """Runs the scripts as one batch. Afterwards each has its failures."""
    with tempfile.TemporaryDirectory(prefix="pairs-") as folder:
        cluster = Cluster(binary, folder, first_port, old)
        try:
            run_batch(cluster, named(setup), scripts, random.Random(1), [])
        finally:
            cluster.close()
    for s in scripts:
        if s.error:
            raise NoVerdictError("\n    ".join([f"{written(s)}: {s.error}", *s.log]))
