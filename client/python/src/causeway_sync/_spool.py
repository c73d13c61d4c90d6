"""Messages that no node has yet, in their order, and on disk if there is a directory for them."""

from __future__ import annotations

import json
import os
import threading
import time
import zlib
from collections import deque
from collections.abc import Callable
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from ._errors import CausewayError, OutboxFull

MOST_BYTES = 64 << 20
LEAST_SIZE = 4 << 10  # that a message counts
UNFINISHED = ".part"  # ends the name of a file that is being written
WINDOWS = os.name == "nt"
LONGEST_IN_USE = 5.0  # seconds


@dataclass(frozen=True, slots=True)
class Letter:
    """A message on its way."""

    number: int
    space: str
    session: str
    actor: str
    durability: str
    message: dict[str, Any]

    def size(self) -> int:
        return max(LEAST_SIZE, len(json.dumps(self.message)))


class Spool:
    """A queue with a file for each message: a checksum, then JSON. A file appears whole or not at all.

    Removals are not synced: a message that comes back after a power cut is sent again under its key.
    """

    def __init__(self, directory: str | os.PathLike[str] | None) -> None:
        self.directory = None if directory is None else Path(directory)
        self.letters: deque[Letter] = deque()
        self.lock = threading.Lock()  # guards the letters, their bytes and the files
        if self.directory:
            self.directory.mkdir(mode=0o700, parents=True, exist_ok=True)
            sync(self.directory.resolve().parent)
            self.letters.extend(sorted(self.read(self.directory), key=lambda letter: letter.number))
        self.bytes = sum(letter.size() for letter in self.letters)

    def read(self, directory: Path) -> list[Letter]:
        found = []
        for file in directory.iterdir():
            if file.name.endswith(UNFINISHED):
                remove(file)
                continue
            checksum, _, content = file.read_bytes().partition(b" ")
            if checksum != b"%08x" % zlib.crc32(content):
                raise CausewayError(f"{file} is damaged, or none of ours: move it away to go on without it")
            found.append(Letter(**json.loads(content)))
        return found

    def add(self, message: dict[str, Any], **to: str) -> None:
        """Takes a message. If there is a directory, it outlasts a power cut when this returns."""
        with self.lock:
            letter = Letter(self.letters[-1].number + 1 if self.letters else 1, message=message, **to)
            if self.bytes + letter.size() > MOST_BYTES:
                raise OutboxFull(f"{len(self.letters)} messages wait already")
            if self.directory:
                self.keep(self.directory, letter)
            self.letters.append(letter)
            self.bytes += letter.size()

    def keep(self, directory: Path, letter: Letter) -> None:
        content = json.dumps(asdict(letter), ensure_ascii=False).encode(errors="backslashreplace")
        whole = directory / f"{letter.number}.json"
        part = whole.with_suffix(UNFINISHED)
        try:
            with part.open("wb") as file:
                file.write(b"%08x " % zlib.crc32(content) + content)
                file.flush()
                os.fsync(file.fileno())
            retry_while_in_use(lambda: part.replace(whole))
            retry_while_in_use(lambda: sync_name(whole))
        except OSError:
            remove(part)
            remove(whole)
            raise

    def first(self) -> Letter | None:
        with self.lock:
            return self.letters[0] if self.letters else None

    def drop(self) -> None:
        """Lets go of the first message."""
        with self.lock:
            letter = self.letters.popleft()
            self.bytes -= letter.size()
            if self.directory:
                remove(self.directory / f"{letter.number}.json")

    def __len__(self) -> int:
        return len(self.letters)


def remove(file: Path) -> None:
    retry_while_in_use(lambda: file.unlink(missing_ok=True))


def retry_while_in_use(change: Callable[[], object]) -> None:
    """Repeats a change of a file that Windows refuses while another program, such as a virus scanner, has it open."""
    deadline = time.monotonic() + LONGEST_IN_USE
    while True:
        try:
            change()
            return
        except PermissionError:
            if not WINDOWS or time.monotonic() >= deadline:
                raise
        time.sleep(0.01)


def sync_name(file: Path) -> None:
    """Makes the new name of a file outlast a power cut. Windows writes the name when the file itself is flushed."""
    if WINDOWS:
        with file.open("r+b") as opened:
            os.fsync(opened.fileno())
    else:
        sync(file.parent)


def sync(directory: Path) -> None:
    """Makes names in a directory outlast a power cut, where the system can do that."""
    if os.name != "posix":
        return
    number = os.open(directory, os.O_RDONLY)
    try:
        os.fsync(number)
    finally:
        os.close(number)
