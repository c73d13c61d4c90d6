"""Runs the random tester in each set-up, and prints a table. Exit status: 0 the laws held, 1 findings, 2 no verdict."""

import argparse
import json
import subprocess
import sys
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from judge.pairs.excuses import laws_and_excuses
from judge.pairs.network import PORTS
from judge.pairs.setups import COMBINATIONS, SETUPS
from judge.panics import exit_after
from judge.system import TIED

ROW = "{:<32} {:>14} {:>10} {:>8} {:>8}  {}"
SEEDS = 1001  # between the first seeds of two set-ups, which so begin with different kinds of copy


def arguments() -> argparse.Namespace:
    p = argparse.ArgumentParser(prog="python3 -m judge.pairs.survey", description=__doc__)
    p.add_argument("binary")
    p.add_argument("--old", required=True, help="the binary of the last release")
    p.add_argument("--operations", type=int, default=5000, help="in each set-up, at least")
    p.add_argument("--scripts", type=int, default=150, help="new scripts in each batch")
    p.add_argument("--seed", type=int, default=int(time.time()) * 1000, help="default: a fresh one")
    p.add_argument("--setups", nargs="+", default=[*SETUPS, *COMBINATIONS], help="default: all")
    p.add_argument("--jobs", type=int, default=2, help="set-ups that run side by side")
    p.add_argument("--first-port", type=int, default=16000, help=f"each set-up takes {PORTS} ports on loopback")
    return p.parse_args()


def run_setup(args: argparse.Namespace, folder: Path, number: int) -> int:
    """Prints the row of one set-up, and returns the tester's exit status."""
    name, seed, began = args.setups[number], args.seed + number * SEEDS, time.monotonic()
    out = folder / f"{name}.json"
    command = [*TIED, sys.executable, "-m", "judge.pairs", args.binary, f"--old={args.old}", f"--setup={name}"]
    command += [f"--operations={args.operations}", f"--scripts={args.scripts}", f"--seed={seed}", f"--out={out}"]
    command += [f"--first-port={args.first_port + number * PORTS}"]
    with (folder / f"{name}.log").open("w") as log:
        status = subprocess.run(command, stdout=log, stderr=log).returncode
    result = json.loads(out.read_text()) if out.exists() else {"count": {}, "findings": []}
    operations, seconds = result["count"].get("judged ops", 0), round(time.monotonic() - began)
    verdict = {0: "held", 1: "FAILED"}.get(status, "NO VERDICT")
    print(ROW.format(name, seed, operations, len(result["findings"]), seconds, verdict), flush=True)
    return status


def main() -> int:
    args, folder = arguments(), Path(tempfile.mkdtemp(prefix="pairs-survey-"))
    print(f"The logs and the files for --replay are in {folder}")
    print(ROW.format("set-up", "first seed", "operations", "findings", "seconds", "verdict"), flush=True)
    with ThreadPoolExecutor(args.jobs) as pool:
        statuses = list(pool.map(partial(run_setup, args, folder), range(len(args.setups))))
    total: Counter[str] = Counter()
    for out in folder.glob("*.json"):
        total.update(json.loads(out.read_text())["count"])
    print(*laws_and_excuses(total), sep="\n")
    for name, status in zip(args.setups, statuses, strict=True):
        if status:
            print(f"\n=== {name}\n{(folder / f'{name}.log').read_text()}")
    return 1 if 1 in statuses else 2 if any(statuses) else 0


if __name__ == "__main__":
    exit_after(main)
