"""Installs the package on machines with systemd, and runs the commands of the guides."""

import argparse
import shutil
import signal
import sys
import tempfile
import time
import traceback
from pathlib import Path

from judge.network import check_machine
from judge.system import NoVerdictError
from judge.systemd.fleet import Fleet, Release
from judge.systemd.machine import FaultError
from judge.systemd.steps import STEPS


def arguments() -> argparse.Namespace:
    p = argparse.ArgumentParser(prog="python3 -m judge.systemd", description=__doc__)
    p.add_argument("release", type=Release, help="a directory with the package and the image, such as dist")
    p.add_argument("--debian", type=Path, required=True, help="the root file system, which stays unchanged")
    p.add_argument("--old", type=Release, nargs="+", required=True, help="the releases from which to upgrade")
    p.add_argument("--steps", nargs="+", choices=STEPS, default=list(STEPS), help="most steps need earlier ones")
    return p.parse_args()


def main() -> int:
    args, began = arguments(), time.monotonic()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))
    # The disks cannot be on an overlay file system, which /tmp is in a container.
    work = Path(tempfile.mkdtemp(prefix="machines-", dir=args.debian.resolve().parent))
    try:
        check_machine()
        with Fleet(args.release, args.old, args.debian.resolve(), work) as fleet:
            for step in args.steps:
                print(f"--- {step}, after {time.monotonic() - began:.0f} s")
                STEPS[step](fleet)
    except FaultError as error:
        print(f"FAILED {step}: {error}\nThe machines' disks and journals are in {work}")
        return 1
    except Exception as error:  # Python's own status would be that of a fault
        print(f"no verdict in {work}:", error if isinstance(error, NoVerdictError) else traceback.format_exc())
        return 2
    shutil.rmtree(work)
    print(f"passed: {len(args.steps)} steps, {time.monotonic() - began:.0f} s")
    return 0


if __name__ == "__main__":
    sys.exit(main())
