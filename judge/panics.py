"""A panic that a node survives fails the run, also if no check has seen a wrong answer."""

import os
import sys
import tempfile
from collections.abc import Callable
from typing import NoReturn

# A node appends each panic that it survives to the file that this variable names. Earlier releases ignore it.
PANIC_FILE = "CAUSEWAY_PANIC_FILE"


def exit_after(main: Callable[[], int | None]) -> NoReturn:
    """Exits with the status of main, or with that of a violation if a node has reported a panic meanwhile."""
    with tempfile.NamedTemporaryFile("r", prefix="judge-panics-", errors="replace") as file:
        os.environ[PANIC_FILE] = file.name
        try:
            status = main()
        finally:
            reports = file.read(8000)
            if reports:
                print(f"FAILED: a node has survived a panic:\n{reports}", flush=True)
    sys.exit(1 if reports else status)
