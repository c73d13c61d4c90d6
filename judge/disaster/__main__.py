"""Loses one of two regions under load, and counts what is lost. Exit code 1: a violation; 2: no verdict."""

import argparse
import shutil
import tempfile
from pathlib import Path

from judge import network
from judge.__main__ import FAILED, PASSED, exit_code, positive, some_of
from judge.cluster import Cluster
from judge.disaster.course import Disaster, StuckError
from judge.panics import exit_after


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python3 -m judge.disaster", description=__doc__)
    add = parser.add_argument
    add("binary", type=Path, help="causeway")
    add("--round-trip", type=positive, default=200, help="milliseconds between the regions (200)")
    add("--options", type=some_of(["neighbours", "pack"]), default=[], help="some of neighbours, pack")
    add("--keep", type=Path, help="a new directory for logs and data, also if all is well")
    return parser.parse_args()


def run(args: argparse.Namespace) -> int:
    network.check_machine()
    if args.keep:
        args.keep.mkdir(parents=True)
    home = Path(args.keep or tempfile.mkdtemp(prefix="judge-")).resolve()
    print(f"logs and data: {home}", flush=True)
    cluster = Cluster(args.binary.resolve(), None, home, args.options, [], regions=2)
    disaster = Disaster(cluster)
    try:
        disaster.run(args.round_trip / 2000)
    except StuckError as error:
        disaster.violations.append(str(error))
    finally:
        cluster.close()
        for violation in dict.fromkeys(disaster.violations):
            print(f"VIOLATION {violation}")
    if disaster.violations:
        print("FAILED")
        return FAILED
    print("passed")
    if not args.keep:
        shutil.rmtree(home)
    return PASSED


if __name__ == "__main__":
    exit_after(lambda: exit_code(run, arguments()))
