"""Runs the fixed seeds of seeds.txt. Exit status: 0 each did what the list says, 1 some did not, 2 no verdict."""

import argparse
import re
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from judge.pairs.aimed import parse, run_aimed, written
from judge.pairs.network import PORTS
from judge.pairs.script import Script
from judge.pairs.setups import named
from judge.panics import exit_after
from judge.system import TIED, NoVerdictError

SCRIPTS = 80  # in the batch of a seed that names no number
SEED = re.compile(r"(\S+) (\d+)(?: (\d+))?")
KNOWN = re.compile(r"(\S+) known-issue ([a-z0-9-]+) \| ([^|]+) \| ([^|]+)")


class Seed(NamedTuple):
    setup: str
    seed: str
    scripts: int


class KnownIssue(NamedTuple):
    setup: str
    name: str
    laws: set[str]  # all that the script breaks
    script: Script


def arguments() -> argparse.Namespace:
    p = argparse.ArgumentParser(prog="python3 -m judge.pairs.gate", description=__doc__)
    p.add_argument("binary", type=Path)
    p.add_argument("--old", required=True, help="the binary of the last release")
    p.add_argument("--list", type=Path, default=Path(__file__).with_name("seeds.txt"), help="default: seeds.txt")
    p.add_argument("--jobs", type=int, default=3, help="batches that run side by side")
    p.add_argument("--first-port", type=int, default=16000, help=f"each batch takes {PORTS} ports on loopback")
    return p.parse_args()


def read_list(file: Path) -> tuple[list[Seed], list[KnownIssue]]:
    seeds, issues = [], []
    for number, line in enumerate(file.read_text().splitlines(), 1):
        if not line or line.startswith("#"):
            continue
        if seed := SEED.fullmatch(line):
            seeds.append(Seed(seed[1], seed[2], int(seed[3] or SCRIPTS)))
        elif known := KNOWN.fullmatch(line):
            issues.append(KnownIssue(known[1], known[2], set(known[3].split("; ")), parse(known[4])))
        else:
            raise NoVerdictError(f"{file}:{number}: want a set-up, and a seed or an expected failure; got {line!r}")
        named(line.split()[0])
    if not seeds and not issues:
        raise NoVerdictError(f"{file} lists nothing")
    return seeds, issues


def run_seed(args: argparse.Namespace, seed: Seed, port: int) -> int:
    command = [sys.executable, "-m", "judge.pairs", str(args.binary), f"--old={args.old}", f"--setup={seed.setup}"]
    command += [f"--seed={seed.seed}", "--batches=1", f"--scripts={seed.scripts}", f"--first-port={port}"]
    began = time.monotonic()
    done = subprocess.run([*TIED, *command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode:
        verdict = "FAILED" if done.returncode == 1 else "NO VERDICT"
        print(f"{seed.setup} {seed.seed}: {verdict}\n{' '.join(command)}\n{done.stdout}", flush=True)
        return 1 if done.returncode == 1 else 2
    print(f"{seed.setup} {seed.seed}: {done.stdout.splitlines()[-1]}, {time.monotonic() - began:.0f} s", flush=True)
    return 0


def run_issues(args: argparse.Namespace, issues: list[KnownIssue], port: int) -> int:
    """Runs the expected failures of one set-up."""
    try:
        run_aimed(str(args.binary.resolve()), issues[0].setup, [issue.script for issue in issues], port, args.old)
    except NoVerdictError as refusal:
        print(f"the expected failures of {issues[0].setup}: NO VERDICT\n{refusal}", flush=True)
        return 2
    for issue in issues:
        s = issue.script
        if set(s.failures) == issue.laws:
            print(f"{issue.setup} {issue.name}: fails as expected", flush=True)
        elif s.failures:
            verdict = f"{issue.setup} {issue.name}: FAILS DIFFERENTLY: got {s.failures}, want {sorted(issue.laws)}"
            print(verdict, written(s), *s.log, sep="\n    ", flush=True)
        else:
            print(f"{issue.setup} {issue.name}: PASSES; if it is mended, take it off both lists", flush=True)
    return int(any(set(issue.script.failures) != issue.laws for issue in issues))


def main() -> int:
    args = arguments()
    try:
        seeds, issues = read_list(args.list)
    except (NoVerdictError, OSError) as refusal:
        print(refusal, file=sys.stderr)
        return 2
    groups = [[issue for issue in issues if issue.setup == setup] for setup in sorted({i.setup for i in issues})]
    ports = iter(range(args.first_port, 1 << 16, PORTS))
    with ThreadPoolExecutor(args.jobs) as pool:
        runs = [pool.submit(run_issues, args, group, next(ports)) for group in groups]
        runs += [pool.submit(run_seed, args, seed, next(ports)) for seed in seeds]
        statuses = [run.result() for run in runs]
    print(f"{len(seeds)} seeds and {len(issues)} expected failures: {'FAILED' if any(statuses) else 'as listed'}")
    return 1 if 1 in statuses else 2 if any(statuses) else 0


if __name__ == "__main__":
    exit_after(main)
