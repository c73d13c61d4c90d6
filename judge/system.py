"""Running commands, and waiting."""

import subprocess
import time
from collections.abc import Callable
from pathlib import Path

# Seconds. Nothing is judged by a shorter time, so a slow machine causes no violation.
PATIENCE = 120

# Put before a command: the kernel kills the command when the thread that started it ends, also by SIGKILL.
TIED = ("setpriv", "--pdeathsig", "KILL")


class NoVerdictError(Exception):
    """The judge cannot do its work. That says nothing about the guarantees."""


class CommandError(NoVerdictError):
    """A command failed."""


def run(*command: str | Path, stdin: str = "") -> str:
    """Runs a command to its end, and gives its output."""
    name = " ".join(map(str, command))
    try:
        done = subprocess.run([*TIED, *command], input=stdin, capture_output=True, text=True, timeout=PATIENCE)
    except subprocess.TimeoutExpired as error:
        raise CommandError(f"{name}: no end after {PATIENCE} s") from error
    if done.returncode:
        raise CommandError(f"{name}: {done.stderr.strip()}")
    return done.stdout.strip()


def until(condition: Callable[[], object], seconds: float = PATIENCE, pause: float = 0.25) -> bool:
    """Waits for a condition, and says whether it came true in time."""
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(pause)
    return True
