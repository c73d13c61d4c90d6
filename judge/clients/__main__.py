"""Tests the four client libraries at real nodes that require tokens."""

import argparse
import os
import shutil
import tempfile
import time
from contextlib import closing
from pathlib import Path

from judge.clients import firewall, table, workers
from judge.clients.nodes import Cluster
from judge.clients.program import KINDS, Drivers, ViolationError
from judge.panics import exit_after
from judge.system import NoVerdictError


def arguments() -> argparse.Namespace:
    common = argparse.ArgumentParser(add_help=False)
    common.add_argument("--client", action="append", choices=KINDS, help="test only this client; may be repeated")
    common.add_argument("--source", type=Path, default=Path(), help="the source tree whose clients are tested")
    common.add_argument("--first-port", type=int, default=14600, help="the first of 100 ports that nodes may use")
    parser = argparse.ArgumentParser(prog="python -m judge.clients", description=__doc__)
    parser.add_argument("binary", type=Path)
    tests = parser.add_subparsers(dest="test", required=True)
    situations = tests.add_parser("table", parents=[common], help="the same situations for each client")
    situations.add_argument("--short", action="store_true", help="only the situations that run at each landing")
    situations.add_argument("--only", default="", metavar="TEXT", help="only situations with this text in their name")
    tests.add_parser("firewall", parents=[common], help="outboxes behind nginx with ModSecurity")
    seeded = tests.add_parser("workers", parents=[common], help="the seeded run of workers that share an outbox")
    seeded.add_argument("--seed", type=int, default=os.environ.get("RAPID_SEED") or int(time.time()))
    return parser.parse_args()


def holds(args: argparse.Namespace, directory: Path) -> bool:
    with closing(Cluster(args.binary.resolve(), directory, args.first_port, https=args.test == "workers")) as cluster:
        drivers = Drivers(args.source.resolve(), cluster, args.client or list(KINDS))
        cluster.start()
        if args.test == "workers":
            return workers.holds(cluster, drivers, args.seed)
        if args.test == "table":
            return table.holds(cluster, drivers, table.chosen(args.short, args.only))
        with firewall.before_edge(cluster) as access_log:
            held = table.holds(cluster, drivers, firewall.situations())
        if refused := firewall.refused_calls(access_log):
            raise ViolationError(f"the firewall has refused {len(refused)} calls, first {refused[0]}")
        return held


def main() -> int:
    args = arguments()
    directory = Path(tempfile.mkdtemp(prefix="causeway-clients-"))
    status = 1
    try:
        if holds(args, directory):
            shutil.rmtree(directory)
            return 0
    except ViolationError as error:
        print(f"FAILED: {error}")
    except NoVerdictError as error:
        print(f"No verdict: {error}")
        status = 2
    print(f"The logs and outboxes are in {directory}")
    return status


if __name__ == "__main__":
    exit_after(main)
