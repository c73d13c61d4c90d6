"""Sends the same scripts to a lone edge of a new build and of releases. Each difference in the answers needs a reason.

A new member of an answer needs none.
Exit status: 0 all differences have one, 1 some have none, 2 no verdict.
"""

import argparse
import json
import random
import re
import sys
import tempfile
import traceback
from collections import Counter
from pathlib import Path
from typing import Any, NamedTuple

from judge.api import Json
from judge.pairs.batch import play_round
from judge.pairs.cluster import Cluster, Node
from judge.pairs.comparison import Difference, breaks, differences, known_members
from judge.pairs.draw import OPS, draw, draw_visit
from judge.pairs.markers import without
from judge.pairs.network import PORTS
from judge.pairs.reads import REDIS_READ, read
from judge.pairs.reasons import Entry, intended
from judge.pairs.script import ROUNDS, Script
from judge.pairs.step import Step
from judge.panics import exit_after
from judge.system import NoVerdictError

BOXES = ["chat"] * 16 + ["chain"] * 3 + list(REDIS_READ)
BANNED = {"large"}  # the changes show a replaced large value until the node frees it in the background
# Times, the ids that a node makes up, and the digest of a request, which can resend such ids.
GENERATED = re.compile(
    r"\d{4}-\d\d-\d\dT[\d:.]+Z|\b(\d+h)?\d+m[\d.]+s|\b\d{10}\b|(?<=until\": \")\d+"
    r"|lone~\w+(\.\d+)?([-+]\w+)?|k~[\w-]+|[_-]cw[\w-]+|item_x[\w-]+|msg_[A-Z2-7]{26}|[0-9a-f]{16,}"
    r"|(?<=asker-)[A-Z2-7]{26}|(?<=request\": \")[a-z2-7]{16}"
)
PARTS = {"a": "question", "b": "answer", "c": "own words", "d": "own words"}  # of a turn, by a marker's letter
Found = tuple[str, str, str]  # a place, a change, and a detail


class Recording(NamedTuple):
    """What one build has answered."""

    scripts: list[Script]
    openapi: Json


def arguments() -> argparse.Namespace:
    p = argparse.ArgumentParser(prog="python3 -m judge.pairs.differential", description=__doc__)
    p.add_argument("new", help="the binary to judge")
    p.add_argument("reasons", type=Path, help="the file with the intended differences")
    p.add_argument("releases", nargs="+", type=release_of, metavar="VERSION=BINARY")
    p.add_argument("--seed", type=int, default=1)
    p.add_argument("--scripts", type=int, default=96)
    p.add_argument("--visits", type=int, default=40, help="further scripts, with own turns and several users")
    p.add_argument("--exact", action="store_true", help="also fail for a listed difference that does not occur")
    p.add_argument("--first-port", type=int, default=16000, help=f"the first of {PORTS} ports on loopback")
    return p.parse_args()


def release_of(argument: str) -> tuple[str, str]:
    if not (parts := re.fullmatch(r"(\d+\.\d+\.\d+)=(.+)", argument)):
        raise argparse.ArgumentTypeError(f"got {argument}, want a version and its binary, as in 0.8.0=bin/old")
    return parts[1], parts[2]


def record(binary: str, args: argparse.Namespace) -> Recording:
    rng = random.Random(args.seed)
    scripts = [draw(rng, BANNED, BOXES[number % len(BOXES)]) for number in range(args.scripts)]
    scripts += [draw_visit(rng) for _ in range(args.visits)]
    for number, s in enumerate(scripts):
        s.begin(number)
        s.steps = [p._replace(site="A") for p in s.steps]
    with tempfile.TemporaryDirectory(prefix="pairs-") as folder:
        cluster = Cluster(binary, folder, args.first_port)
        try:
            node = Node(cluster, "edge", "lone").start("--core", "")
            status, openapi = node.http("GET", "/openapi.json")
            if status != 200:
                raise NoVerdictError(f"{binary} answers GET /openapi.json with {status}")
            for s in scripts:  # in turn, so that no request waits for another one
                play_alone(s, node)
        finally:
            cluster.close()
    return Recording(scripts, openapi)


def play_alone(s: Script, node: Node) -> None:
    for round in range(ROUNDS):
        play_round(s, round, {"A": node})
    s.final = read(s, node, everything=True)
    # The notices of a clearing get their own place, so that a reason for them excuses no other change.
    page = s.final.get("changes", {})
    if "changes" in page:
        s.final["notices"] = [change["type"] for change in page["changes"] if change.get("cleared")]
        page["changes"] = [change for change in page["changes"] if not change.get("cleared")]


def comparable(value: object) -> Any:
    """The logical part of a time is absent when it is zero."""
    return json.loads(GENERATED.sub("0", json.dumps(without(value, {"logical"}))))


def writer_of(mark: str, steps: list[Step]) -> Step | None:
    """The tester forgets own words that a node may leave out, so the steps' lists of markers would not do."""
    return next((e for e in steps if e.mark()[:-2] == mark[:-2]), None)


def asker_is_erased(mark: str, steps: list[Step]) -> bool:
    writer = writer_of(mark, steps)
    return bool(writer and writer.speaker and any(e.does("erase") and e.speaker == writer.speaker for e in steps))


def name_of(mark: str, steps: list[Step]) -> str:
    """Says what a marker stands for, as the last of the steps sees it."""
    writer = writer_of(mark, steps)
    if not writer:
        return "a marker of another script"
    whose = "this step's" if writer is steps[-1] else "an earlier step's"
    if asker_is_erased(mark, steps):
        whose = "an erased asker's"
    if OPS[writer.op].family in ("resend", "respond"):
        return f"{whose} {PARTS[mark[-2]]}"
    return f"{whose} {writer.op}"


class Comparison:
    """Compares two runs of a script. A difference of the sessions counts for the step that has caused it."""

    def __init__(self, old: Script, new: Script, known: set[str]) -> None:
        self.known = known  # the members that the release has
        self.found: list[Found] = []
        self.steps: list[Step] = []  # the compared steps of the new build
        # The differences after the last step. An erasure of the asker makes a new one of each.
        self.standing: Counter[tuple[Difference, bool]] = Counter()
        if all(self.step(a, b) for a, b in zip(old.ran, new.ran, strict=False)):
            self.note(f"{old.box}: steps", list(differences(len(old.ran), len(new.ran))))
            self.note(f"{old.box}: end", self.arisen(old.final, new.final))

    def step(self, old: Step, new: Step) -> bool:
        """Compares a step, and says whether the next ones can be compared."""
        self.steps.append(new)
        name = f"retry of {old.first.op}" if old.first else old.op
        if (old.n, old.status) != (new.n, new.status):
            detail = f"step {old.n}: was {old.answer}, now {new.answer}"
            self.found.append((f"{name}: status", f"changes from {old.status} to {new.status}", detail))
            return False
        self.note(f"{name}: answer", breaks(comparable(old.answer), comparable(new.answer), self.known))
        arisen = self.arisen(old.after, new.after)
        self.note(f"{name}: state", arisen)
        # Other scripts choose the targets of their steps from what the session shows.
        return new.script.box == "visit" or not any(d.mark for d in arisen)

    def arisen(self, old: object, new: object) -> list[Difference]:
        before = self.standing
        found = breaks(comparable(old), comparable(new), self.known)
        self.standing = Counter((d, asker_is_erased(d.mark, self.steps)) for d in found)
        return [d for d, _ in self.standing - before]

    def note(self, where: str, found: list[Difference]) -> None:
        for d in found:
            change = f"{d.change} {name_of(d.mark, self.steps)}" if d.mark else d.change
            self.found.append((where + d.path, change, d.mark or d.detail))


def compare(release: str, old_runs: Recording, new_runs: Recording) -> dict[Entry, str]:
    """Returns the differences from a release, each with the shortest script that shows it."""
    examples: dict[Entry, str] = {}
    compared = 0
    known = known_members(old_runs.openapi, new_runs.openapi)
    for old in sorted(old_runs.scripts, key=lambda s: len(s.log)):
        new = new_runs.scripts[old.number]
        comparison = Comparison(old, new, known)
        compared += len(comparison.steps)
        story = [line for line in new.log if not line.startswith(" ")]
        for place, change, detail in comparison.found:
            examples.setdefault(Entry(release, place, change), "\n        ".join([detail, *story]))
    print(f"{release}: {compared} of {sum(len(s.ran) for s in old_runs.scripts)} operations compared")
    return examples


def judge(args: argparse.Namespace) -> bool:
    entries = intended(args.reasons)
    new_runs = record(args.new, args)
    examples: dict[Entry, str] = {}
    for release, binary in args.releases:
        examples |= compare(release, record(binary, args), new_runs)
    unexplained = [found for found in sorted(examples) if not any(e.excuses(found) for e in entries)]
    unused = [e for e in entries if args.exact and not any(e.excuses(found) for found in examples)]
    for found in unexplained:
        print(f"{found}\n    {examples[found]}")
    for entry in unused:
        print(f"listed, and does not occur: {entry}")
    print(f"{len(examples)} differences, {len(unexplained)} without a reason")
    return not unexplained and not unused


def main() -> int:
    try:
        return 0 if judge(arguments()) else 1
    except NoVerdictError as refusal:
        print(refusal, file=sys.stderr)
        return 2
    except Exception:  # Python's own status would be that of a difference
        traceback.print_exc()
        return 2


if __name__ == "__main__":
    exit_after(main)
