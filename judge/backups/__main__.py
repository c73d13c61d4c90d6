"""Checks that a restored node can read whatever it lists. Exit status: 0 passed, 1 violations, 2 no verdict."""

import argparse
import contextlib
import os
import random
import shutil
import signal
import sys
import tempfile
import time
import traceback
from itertools import groupby
from pathlib import Path

from judge.backups.course import Course
from judge.backups.hotkey import hot_key
from judge.backups.record import Record
from judge.backups.sites import Sites
from judge.pairs.network import PORTS
from judge.panics import exit_after
from judge.system import NoVerdictError

SHOWN = 5  # violations of each check


def arguments() -> argparse.Namespace:
    p = argparse.ArgumentParser(prog="python3 -m judge.backups", description=__doc__)
    p.add_argument("binary", type=Path)
    seed = os.environ.get("RAPID_SEED") or int(time.time())
    p.add_argument("--seed", type=int, default=seed, help="default: $RAPID_SEED, or a fresh one")
    p.add_argument("--rounds", type=int, default=3, help="each backs up and restores all three nodes")
    p.add_argument("--first-port", type=int, default=16200, help=f"the first of {PORTS} ports on loopback")
    p.add_argument("--hot-key", action="store_true", help="instead, measure the disks while one key is overwritten")
    p.add_argument("--writes", type=int, default=1000, help="of 1 MB each, with --hot-key")
    p.add_argument("--bound-mib", type=int, default=320, help="for the files of a node, with --hot-key")
    return p.parse_args()


def report(record: Record, folder: str) -> None:
    for group, names in groupby(sorted(record.counts), lambda name: name.partition(": ")[0]):
        print(f"{group}:", ", ".join(f"{name.partition(': ')[2]} {record.counts[name]}" for name in names))
    with open(folder + "/violations.log", "w") as log:
        for check, details in sorted(record.violations.items()):
            print(f"FAILED {check}: {len(details)}", *details[:SHOWN], sep="\n  ")
            log.writelines(f"{check}: {detail}\n" for detail in details)


def main() -> int:
    args, record, began = arguments(), Record(), time.monotonic()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))
    folder, rng, complete = tempfile.mkdtemp(prefix="backups-"), random.Random(args.seed), True
    print(f"seed {args.seed}, in {folder}", flush=True)
    try:
        with contextlib.closing(Sites(str(args.binary.resolve()), folder, args.first_port)) as sites:
            if args.hot_key:
                hot_key(sites, record, rng, args.writes, args.bound_mib)
            else:
                Course(sites, record, rng).run(args.rounds)
    except Exception as error:  # Python's own status would be that of a violation
        print("no verdict:", error if isinstance(error, NoVerdictError) else traceback.format_exc())
        complete = False
    report(record, folder)
    took = f"seed {args.seed}, {time.monotonic() - began:.0f} s"
    if record.violations or not complete:
        print(f"not passed: {took}; the steps, logs and backups are in {folder}")
        return 1 if record.violations else 2
    shutil.rmtree(folder)
    print("passed: " + took)
    return 0


if __name__ == "__main__":
    exit_after(main)
