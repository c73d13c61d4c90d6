"""Cuts the power of nodes and commands. The exit status is 0 if all held, 1 with harm, and 2 without a verdict."""

import argparse
import multiprocessing
import os
import random
import signal
import sys
import time
import traceback
from collections import Counter
from collections.abc import Callable
from concurrent.futures import FIRST_COMPLETED, Executor, Future, ProcessPoolExecutor, wait
from pathlib import Path
from typing import Any

from judge.panics import exit_after
from judge.powercut.life import Life
from judge.powercut.namespaces import check_prerequisites, isolate_worker, scratch
from judge.powercut.scenarios import PHASES, SCENARIOS, share
from judge.powercut.trial import Cut, Trial
from judge.system import NoVerdictError


def some_of(known: list[str]) -> Callable[[str], list[str]]:
    def parse(text: str) -> list[str]:
        if unknown := set(text.split(",")) - set(known):
            raise argparse.ArgumentTypeError(f"{min(unknown)} is none of {', '.join(known)}")
        return [name for name in known if name in text.split(",")]

    return parse


def absolute(text: str) -> Path:
    return Path(text).resolve()


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python3 -m judge.powercut", description=__doc__)
    add = parser.add_argument
    add("binary", type=absolute)
    add("--old", type=absolute, metavar="BINARY", help="the release from which the upgrades start")
    add("--seed", type=int, default=os.getenv("RAPID_SEED") or int(time.time()), help="default: RAPID_SEED, or fresh")
    add("--cuts", type=int, default=100, help="in all (default: %(default)s)")
    for flag, known in (("--scenario", list(SCENARIOS)), ("--phase", PHASES)):
        add(flag, type=some_of(known), default=known, metavar="NAME,...", help="only these of " + ", ".join(known))
    add("--keep", type=absolute, metavar="DIR", help="save the disk, logs and store keys of each harmful cut")
    add("--jobs", type=int, default=6, help="recordings and cuts at a time (default: %(default)s)")
    args = parser.parse_args()
    if min(args.cuts, args.jobs) < 1:
        parser.error("--cuts and --jobs must be at least 1")
    return args


class Run:
    def __init__(self, trial: Trial, shares: dict[str, Counter[str]]) -> None:
        self.trial, self.shares, self.began = trial, shares, time.monotonic()
        self.total = sum(counts.total() for counts in shares.values())
        self.harm: dict[Cut, list[str]] = {}  # of each cut that was judged
        self.errors: list[str] = []

    def say(self, line: str, *details: str) -> None:
        print(f"{time.monotonic() - self.began:4.0f} s  {line}", *details, sep="\n          ", flush=True)

    def work(self, pool: Executor) -> None:
        self.say(f"seed {self.trial.seed}, {self.total} cuts; recording {', '.join(self.shares)}")
        jobs: dict[Future[Any], str | Cut] = {
            pool.submit(self.trial.record, name, counts): name for name, counts in self.shares.items()
        }
        while jobs:
            done = wait(jobs, return_when=FIRST_COMPLETED).done.pop()
            job = jobs.pop(done)
            if error := done.exception():
                self.errors.append(f"NO VERDICT {job}: {error!r}")
                self.say(self.errors[-1])
            elif isinstance(job, Cut):
                harm = self.harm[job] = done.result()
                self.say(f"{len(self.harm)}/{self.total} {job} {'HARM' if harm else 'holds'}", *harm)
            else:
                ledger = done.result()
                self.say(f"recorded {job}, with {len(ledger.facts)} messages and files")
                for cut in self.trial.choose(job, self.shares[job], ledger):
                    jobs[pool.submit(self.trial.judge, cut, ledger)] = cut

    def summarize(self) -> int:
        harmful = [cut for cut, harm in self.harm.items() if harm]
        held = Counter(cut.scenario for cut in self.harm if cut not in harmful)
        print()
        for cut in harmful:
            print(f"HARM {cut}", *self.harm[cut], sep="\n    ")
        for error in self.errors:
            print(error)
        for name, counts in self.shares.items():
            print(f"{name:13} {held[name]:3} of {counts.total():3} cuts held")
        print(
            f"seed {self.trial.seed}: {held.total()} cuts held, {len(harmful)} did harm, "
            f"{self.total - len(self.harm)} have no verdict, in {time.monotonic() - self.began:.0f} s"
        )
        return 1 if harmful else 2 if self.errors else 0


def cut_power(args: argparse.Namespace) -> int:
    shares = share(args.cuts, args.scenario, args.phase, random.Random(args.seed))
    if not shares:
        raise NoVerdictError("none of these scenarios has such a phase")
    if not args.old and any(SCENARIOS[name].prepare is Life.old_release for name in shares):
        raise NoVerdictError("the upgrades need --old BINARY; `make powercuts` builds one")
    check_prerequisites(*filter(None, (args.binary, args.old)))
    with scratch() as home, ProcessPoolExecutor(args.jobs, multiprocessing.get_context("fork"), isolate_worker) as pool:
        run = Run(Trial(args.binary, args.old, args.seed, home, args.keep), shares)
        try:
            run.work(pool)
        except BaseException:
            for worker in multiprocessing.active_children():
                worker.kill()  # its nodes and mounts end with it
            raise
    return run.summarize()


def main() -> int:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))
    try:
        return cut_power(arguments())
    except NoVerdictError as error:
        print(f"no verdict: {error}", file=sys.stderr)
    except Exception:  # Python's own status would be that of harm
        traceback.print_exc()
    return 2


if __name__ == "__main__":
    exit_after(main)
