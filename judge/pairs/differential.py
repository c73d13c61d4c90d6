"""Sends the same scripts to a lone edge of two builds. Each difference in the answers needs a reason.

Exit status: 0 all differences have one, 1 some have none, 2 no verdict.
"""

import argparse
import json
import random
import re
import sys
import tempfile
import traceback
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from judge.pairs.batch import play_round
from judge.pairs.cluster import Cluster, Node
from judge.pairs.draw import draw
from judge.pairs.markers import without
from judge.pairs.network import PORTS
from judge.pairs.reads import REDIS_READ, read
from judge.pairs.script import ROUNDS, Script
from judge.system import NoVerdictError

BOXES = ["chat"] * 16 + ["chain"] * 3 + list(REDIS_READ)
BANNED = {"large"}  # the changes show a replaced large value until the node frees it in the background
# Positions in a log that all scripts share, ranks, and words for people. Only their presence is compared.
OPAQUE = {"version", "next", "base", "instance", "score", "detail", "hint"}
# Times, and the ids that a node makes up.
GENERATED = re.compile(
    r"\d{4}-\d\d-\d\dT[\d:.]+Z|\b(\d+h)?\d+m[\d.]+s|\b\d{10}\b|(?<=until\": \")\d+"
    r"|lone~\w+(\.\d+)?([-+]\w+)?|k~[\w-]+|[_-]cw[\w-]+|item_x[\w-]+|msg_[A-Z2-7]{26}|[0-9a-f]{16,}"
    r"|(?<=asker-)[A-Z2-7]{26}"
)
Difference = tuple[str, str]  # a place, and what the two builds have there


def arguments() -> argparse.Namespace:
    p = argparse.ArgumentParser(prog="python3 -m judge.pairs.differential", description=__doc__)
    p.add_argument("old", help="the binary of the last release")
    p.add_argument("new")
    p.add_argument("reasons", type=Path, help="the file with the intended differences")
    p.add_argument("--seed", type=int, default=1)
    p.add_argument("--scripts", type=int, default=96)
    p.add_argument("--exact", action="store_true", help="also fail for a listed difference that does not occur")
    p.add_argument("--first-port", type=int, default=16000, help=f"the first of {PORTS} ports on loopback")
    return p.parse_args()


def intended_places(file: Path) -> list[str]:
    """Reads paragraphs that each have a reason in comment lines, and then patterns of places."""
    patterns = []
    for paragraph in file.read_text().split("\n\n"):
        lines = paragraph.strip().splitlines()
        if lines and not lines[0].startswith("#"):
            raise NoVerdictError(f"{file}: {lines[0]} has no reason")
        patterns += [line for line in lines if not line.startswith("#")]
    return patterns


def record(binary: str, args: argparse.Namespace) -> list[Script]:
    rng = random.Random(args.seed)
    scripts = [draw(rng, BANNED, BOXES[number % len(BOXES)]) for number in range(args.scripts)]
    for number, s in enumerate(scripts):
        s.begin(number)
        s.steps = [p._replace(site="A") for p in s.steps]
    with tempfile.TemporaryDirectory(prefix="pairs-") as folder:
        cluster = Cluster(binary, folder, args.first_port)
        try:
            node = Node(cluster, "edge", "lone").start("--core", "")
            for s in scripts:  # in turn, so that no request waits for another one
                play_alone(s, node)
        finally:
            cluster.close()
    return scripts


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


def differences(old: object, new: object, place: str) -> Iterator[Difference]:
    if isinstance(old, dict) and isinstance(new, dict) and ("code" in old) == ("code" in new):
        for key in old | new:
            if not (key in OPAQUE and key in old and key in new):
                yield from differences(old.get(key, "(absent)"), new.get(key, "(absent)"), f"{place}/{key}")
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for a, b in zip(old, new, strict=True):
            yield from differences(a, b, place)
    elif old != new:
        yield place, f"was {json.dumps(old)[:400]}\n    now {json.dumps(new)[:400]}"


def compare_runs(old: Script, new: Script) -> tuple[int, list[Difference]]:
    """Returns the number of compared steps, and the differences. Stops when the two sessions have parted."""
    found: list[Difference] = []
    for count, (a, b) in enumerate(zip(old.ran, new.ran, strict=False), 1):
        name = f"retry of {a.first.op}" if a.first else a.op
        if (a.n, a.status) != (b.n, b.status):
            return count, [
                *found,
                (f"{name}: status {a.status} to {b.status}", f"step {a.n}: was {a.answer}, now {b.answer}"),
            ]
        found += differences(comparable(a.answer), comparable(b.answer), f"{name}: answer")
        if parted := list(differences(comparable(a.after), comparable(b.after), f"{name}: state")):
            return count, found + parted
    found += differences(len(old.ran), len(new.ran), f"{old.box}: steps")
    found += differences(comparable(old.final), comparable(new.final), f"{old.box}: end")
    return len(new.ran), found


def judge(args: argparse.Namespace) -> bool:
    patterns = intended_places(args.reasons)
    examples: dict[str, str] = {}
    compared = 0
    runs = zip(record(args.old, args), record(args.new, args), strict=True)
    for old, new in sorted(runs, key=lambda pair: len(pair[1].log)):
        count, found = compare_runs(old, new)
        compared += count
        for place, how in found:
            examples.setdefault(
                place, "\n        ".join([how, *(line for line in new.log if not line.startswith(" "))])
            )
    unexplained = [place for place in sorted(examples) if not any(fnmatchcase(place, p) for p in patterns)]
    unused = [p for p in patterns if args.exact and not any(fnmatchcase(place, p) for place in examples)]
    for place in unexplained:
        print(f"{place}\n    {examples[place]}")
    for pattern in unused:
        print(f"{pattern} is listed, and does not differ")
    print(f"{compared} operations compared, {len(examples)} places differ, {len(unexplained)} without a reason")
    return not unexplained and not unused


def main() -> int:
    try:
        return 0 if judge(arguments()) else 1
    except Exception:  # Python's own status would be that of a difference
        traceback.print_exc()
        return 2


if __name__ == "__main__":
    sys.exit(main())
