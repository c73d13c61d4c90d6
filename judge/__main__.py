"""Runs a real causeway cluster under faults, and judges it by its manual. Exit code 1: a violation; 2: no verdict."""

import argparse
import os
import random
import shutil
import signal
import sys
import tempfile
import traceback
from collections.abc import Callable, Iterable
from pathlib import Path

from judge import history, network, selftest
from judge.checks import examine
from judge.checks.verdict import CHECKS
from judge.cluster import OPTIONS, Cluster
from judge.faults import AT_CORES, AT_EDGES, BETWEEN_REGIONS, OF_A_REGION
from judge.panics import exit_after
from judge.play import Plan, Play
from judge.summary import summary
from judge.system import NoVerdictError

PASSED, FAILED, NO_VERDICT = 0, 1, 2
STOPS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


def some_of(choices: Iterable[str]) -> Callable[[str], list[str]]:
    """The type of a flag that takes names with commas between them."""
    allowed = list(choices)

    def parse(text: str) -> list[str]:
        names = [] if text == "none" else text.split(",")
        if unknown := [name for name in names if name not in allowed]:
            raise argparse.ArgumentTypeError(f"unknown: {', '.join(unknown)}; there are none, {', '.join(allowed)}")
        return names

    return parse


def positive(text: str) -> float:
    if float(text) <= 0:
        raise argparse.ArgumentTypeError("must be more than 0")
    return float(text)


def arguments() -> argparse.Namespace:
    regional = BETWEEN_REGIONS + OF_A_REGION
    faults = AT_EDGES + AT_CORES + regional
    parser = argparse.ArgumentParser(prog="python3 -m judge", description=__doc__)
    add = parser.add_argument
    add("binary", type=Path, help="causeway; or a history.jsonl that is to be judged again")
    add("--seed", type=int, default=random.randrange(10**9), help="a fresh one if absent")
    add("--seconds", type=positive, default=30, help="of load and faults (30)")
    add("--faults", type=some_of(faults), help=f"none, or some of {', '.join(faults)} (all)")
    add("--regions", type=int, choices=(1, 2), default=1, help="of three core nodes each (1)")
    add("--old", type=Path, help="binary of the last release: all nodes begin with it, and are upgraded")
    add("--keep", type=Path, help="a new directory for history, logs and data, also if all is well")
    add("--options", type=some_of(OPTIONS), default=[], help=f"some of {', '.join(OPTIONS)}")
    add("--known", type=some_of(CHECKS), default=[], help="checks that may fail")
    add("--serial", action="store_true", help="one fault at a time, to measure outages")
    add("--hold", type=positive, default=10, help="seconds that a fault lasts at most (10)")
    add("--clients", type=int, choices=range(1, 101), metavar="1..100", default=12, help="how many write (12)")
    add("--rate", type=positive, default=80, help="steps a second of all clients, at most (80)")
    add("--self-test", action="store_true", help="then spoil the history in many ways: each must be noticed")
    args = parser.parse_args()
    if args.faults is None:
        args.faults = faults if args.regions > 1 else AT_EDGES + AT_CORES
    if args.regions == 1 and (needy := [name for name in args.faults if name in regional]):
        parser.error(f"{', '.join(needy)}: only with --regions 2")
    if args.regions > 1 and (args.old or args.serial or "plain" in args.options):
        parser.error("--old, --serial and --options plain are for one region")
    return args


def judge(events: history.History, args: argparse.Namespace) -> int:
    verdict = examine(events)
    print(*summary(events, verdict, args.known), sep="\n")
    good = set(verdict.violations) <= set(args.known)
    if args.self_test and not selftest.passes(events):
        good = False
    print("passed" if good else "FAILED")
    return PASSED if good else FAILED


def play(args: argparse.Namespace, home: Path) -> history.History:
    events: history.History = []
    plan = Plan(args.seed, args.seconds, args.faults, args.serial, args.hold, args.clients, args.rate)
    cluster = Cluster(args.binary.resolve(), args.old and args.old.resolve(), home, args.options, events, args.regions)
    try:
        Play(cluster, plan).run()
    finally:
        for number in STOPS:  # a second signal must not cut the clean-up short
            signal.signal(number, signal.SIG_IGN)
        cluster.close()
        history.save(events, home / "history.jsonl")
        for number in STOPS:
            signal.signal(number, signal.default_int_handler)
    return events


def run(args: argparse.Namespace) -> int:
    if args.binary.suffix == ".jsonl":
        return judge(history.load(args.binary), args)
    network.check_machine()
    for binary in filter(None, [args.binary, args.old]):
        if not (binary.is_file() and os.access(binary, os.X_OK)):
            raise NoVerdictError(f"{binary} is no program")
    if args.keep:
        args.keep.mkdir(parents=True)
    home = Path(args.keep or tempfile.mkdtemp(prefix="judge-")).resolve()
    print(f"seed {args.seed}; history and logs: {home}", flush=True)
    code = judge(play(args, home), args)
    if code == PASSED and not args.keep:
        shutil.rmtree(home)
    return code


def exit_code(work: Callable[[argparse.Namespace], int], args: argparse.Namespace) -> int:
    for number in STOPS:
        signal.signal(number, signal.default_int_handler)
    try:
        return work(args)
    except KeyboardInterrupt:
        print("no verdict: interrupted", file=sys.stderr)
    except (NoVerdictError, OSError) as error:
        print(f"no verdict: {error}", file=sys.stderr)
    except Exception:  # a mistake of the judge must not have the exit code of a violation
        print(f"no verdict: {traceback.format_exc()}", file=sys.stderr)
    return NO_VERDICT


if __name__ == "__main__":
    exit_after(lambda: exit_code(run, arguments()))
