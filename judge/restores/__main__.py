"""Checks that a restored core gets back what its edges know. Exit status: 0 passed, 1 violations, 2 no verdict."""

import argparse
import contextlib
import shutil
import signal
import sys
import tempfile
import traceback
from pathlib import Path
from typing import NamedTuple

from judge.pairs.cluster import Cluster
from judge.pairs.network import PORTS
from judge.panics import exit_after
from judge.planting import build_mistaken
from judge.restores.course import Course, ViolationError
from judge.system import PATIENCE, NoVerdictError

MISTAKEN_PATIENCE = 30  # seconds; such a run is meant to fail


class Mistake(NamedTuple):
    what: str
    file: str
    right: str
    wrong: str
    check: str  # that must catch it


MISTAKES = [
    Mistake(
        "edges do not return requests to erase in all spaces",
        "edge/news.go",
        "err = n.sendBack(ctx, &n.erasures)",
        "",
        "erased",
    ),
    Mistake(
        "the core refuses its own writes from an edge that may only read them",
        "internal/cluster/relay/relay.go",
        "out, err = r.passReturned(who, asked, err)",
        "",
        "read-only",
    ),
]


def arguments() -> argparse.Namespace:
    p = argparse.ArgumentParser(prog="python3 -m judge.restores", description=__doc__)
    p.add_argument("binary", type=Path)
    p.add_argument("--mistakes", action="store_true", help="also build nodes with mistakes, which must fail")
    p.add_argument("--first-port", type=int, default=16400, help=f"the first of {PORTS} ports on loopback")
    return p.parse_args()


def passes(binary: str, first_port: int, mistake: Mistake | None = None) -> bool:
    """Runs the course. It passes if it has no violation, or that of the mistake."""
    folder, found = tempfile.mkdtemp(prefix="restores-"), None
    print(f"{mistake.what if mistake else 'no mistake'}, in {folder}", flush=True)
    if mistake:
        binary = build_mistaken(Path(folder), Path(mistake.file), mistake.right, mistake.wrong)
    with contextlib.closing(Cluster(binary, folder, first_port)) as cluster:
        try:
            Course(cluster, MISTAKEN_PATIENCE if mistake else PATIENCE).run()
        except ViolationError as violation:
            print(" ", violation)
            found = violation.check
    if found != (mistake.check if mistake else None):
        print(f"  NOT CAUGHT by the check {mistake.check}" if mistake else "  FAILED")
        return False
    print("  caught" if mistake else "  passed")
    shutil.rmtree(folder)
    return True


def main() -> int:
    args = arguments()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))
    runs = [None, *MISTAKES] if args.mistakes else [None]
    try:
        return 0 if all(passes(str(args.binary.resolve()), args.first_port, mistake) for mistake in runs) else 1
    except Exception as error:  # Python's own status would be that of a violation
        print("no verdict:", error if isinstance(error, NoVerdictError) else traceback.format_exc())
        return 2


if __name__ == "__main__":
    exit_after(main)
