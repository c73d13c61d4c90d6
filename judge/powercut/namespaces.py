"""Mounts and networks that only one process and its children see, and that end with them."""

import ctypes
import os
import shutil
import signal
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from judge.system import NoVerdictError, run

LIBC = ctypes.CDLL(None, use_errno=True)
CLONE_NEWNS, CLONE_NEWNET, PR_SET_PDEATHSIG = 0x20000, 0x40000000, 1


def system_call(name: str, *args: int | bytes) -> None:
    if getattr(LIBC, name)(*args):
        raise NoVerdictError(f"{name}: {os.strerror(ctypes.get_errno())}")


def check_prerequisites(*binaries: Path) -> None:
    programs = ["cp", "ip", "mkfs.ext4", "mount", "setpriv", "umount", *map(str, binaries)]
    missing = ["root"] if os.geteuid() else []
    missing += [device for device in ("/dev/fuse", "/dev/loop-control") if not os.path.exists(device)]
    missing += [program for program in programs if not shutil.which(program)]
    if missing:
        raise NoVerdictError("power cuts need " + ", ".join(missing))


def own_mounts() -> None:
    system_call("unshare", CLONE_NEWNS)
    run("mount", "--make-rprivate", "/")


@contextmanager
def scratch() -> Iterator[Path]:
    """A directory in memory."""
    own_mounts()
    with tempfile.TemporaryDirectory(prefix="causeway-powercut-") as top:
        run("mount", "-t", "tmpfs", "tmpfs", top)
        try:
            yield Path(top)
        finally:
            run("umount", "--lazy", top)


def isolate_worker() -> None:
    """Lets each worker use the same paths and ports, as a machine that starts again would."""
    system_call("prctl", PR_SET_PDEATHSIG, signal.SIGKILL)
    own_mounts()
    system_call("unshare", CLONE_NEWNET)
    run("ip", "link", "set", "lo", "up")
