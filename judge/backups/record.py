"""What was written, what was examined, and what was wrong."""

import base64
import hashlib
import random
import re
import threading
from collections import Counter, defaultdict

FILE_ID = re.compile(r"sha256-[0-9a-f]{64}")
SESSIONS = ("ann", "bob", "cai", "dev", "eve", "fay")
REMOVABLE = SESSIONS[-2:]  # only these are cleared or compacted
KEY = "notes"  # every session has a large value here from the start

File = tuple[str, str]  # session and id


def noise(rng: random.Random, size: int) -> str:
    """Text without repetitions."""
    return base64.b64encode(rng.randbytes(size * 3 // 4)).decode()


def digest(content: object) -> str:
    """For the content of a file, this is the file's id."""
    return "sha256-" + hashlib.sha256(str(content).encode()).hexdigest()


class Record:
    def __init__(self) -> None:
        self.values: defaultdict[tuple[str, str], set[str]] = defaultdict(set)  # digests by session and key
        self.uploads: set[File] = set()
        self.cleared: set[str] = set()  # or compacted
        self.lost: set[File] = set()  # rightly, with the disk of the core
        self.counts: Counter[str] = Counter()
        self.violations: defaultdict[str, list[str]] = defaultdict(list)  # by check
        self.lock = threading.Lock()

    def count(self, what: str, times: int = 1) -> None:
        with self.lock:
            self.counts[what] += times

    def fail(self, check: str, detail: str) -> None:
        with self.lock:
            self.violations[check].append(detail)
