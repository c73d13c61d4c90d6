"""Messages that no node has yet, in one queue for each session, and on disk if there is a directory for them."""

import errno
import hashlib
import json
import os
import re
import secrets
import sys
import threading
import time
import zlib
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ._age import postmark
from ._errors import CausewayError, OutboxFull

if sys.platform != "win32":
    import fcntl

MOST_BYTES = 64 << 20
LEAST_SIZE = 4 << 10  # that a message counts
WINDOWS = os.name == "nt"
LONGEST_IN_USE = 5.0  # seconds
ABANDONED = 600.0  # seconds after which an unfinished file is removed

QUEUE = re.compile(r"session-[0-9a-f]{32}")
WHOLE = re.compile(r"[0-9]{20}-[0-9a-f]{16}\.json")
UNFINISHED = re.compile(r"[0-9]{20}-[0-9a-f]{16}\.part")
EARLIER = re.compile(r"[0-9]{1,18}\.(json|part)")  # up to 0.5.0, all files were in the directory itself


@dataclass(frozen=True, slots=True)
class Letter:
    """A write on its way. The message of a clear has only an id."""

    number: int
    space: str
    session: str
    actor: str
    durability: str
    message: dict[str, Any]
    labels: dict[str, str] = field(default_factory=dict)
    clears: bool = False
    taken: dict[str, Any] = field(default_factory=dict)
    """The `postmark`. Letters of earlier releases have none."""
    behind_clear: bool = False
    """The letter was queued behind a clear. It is older than that clear, but is no retry."""


def queue_of(space: str, session: str) -> str:
    return "session-" + hashlib.sha256(json.dumps([space, session]).encode()).hexdigest()[:32]


def next_number(names: list[str]) -> int:
    """A number behind those of the sorted names, even if the clock has stepped back."""
    return max(time.time_ns(), int(names[-1].partition("-")[0]) + 1 if names else 0)


def unique_name(number: int) -> str:
    return f"{number:020}-{secrets.token_hex(8)}.json"


def encode(record: dict[str, Any]) -> bytes:
    content = json.dumps(record, ensure_ascii=False).encode(errors="backslashreplace")
    return b"%08x " % zlib.crc32(content) + content


def decode(saved: bytes, file: object) -> Any:
    checksum, _, content = saved.partition(b" ")
    if checksum != b"%08x" % zlib.crc32(content):
        raise CausewayError(f"{file} is damaged: move it away to go on without it")
    return json.loads(content)


class Spool:
    """The queues of an outbox, and their bound. The messages of other processes count from the next `scan` on."""

    def __init__(self, directory: str | os.PathLike[str] | None) -> None:
        self.directory = None if directory is None else Path(directory).absolute()
        self.store = Disk(self.directory) if self.directory else Memory()
        self.bytes = 0

    def scan(self) -> list[str]:
        """Lists the queues, and counts their bytes anew."""
        store, queues = self.store, self.store.queues()
        self.bytes = sum(max(LEAST_SIZE, store.size(queue, name)) for queue in queues for name in store.names(queue))
        return queues

    def add(self, message: dict[str, Any], version: str = "", **to: Any) -> str:
        """Takes a message and returns its name. If there is a directory, it outlasts a power cut when this returns."""
        queue = queue_of(to["space"], to["session"])
        names = self.store.names(queue)
        number = next_number(names)
        to.update(behind_clear=bool(names) and self.follows_clear(queue, names[-1]), taken=postmark(version))
        name, saved = unique_name(number), encode({"number": number, "message": message, **to})
        size = max(LEAST_SIZE, len(saved))
        if self.bytes + size > MOST_BYTES:
            raise OutboxFull(f"messages of {self.bytes} bytes wait already")
        self.store.write(queue, name, saved)
        self.bytes += size
        return name

    def follows_clear(self, queue: str, last: str) -> bool:
        """Whether a letter behind the named one may be behind a clear."""
        try:
            record = self.store.read(queue, last) or {}
        except CausewayError, OSError:  # the sender reports an unreadable file
            return True
        return bool(record.get("clears") or record.get("behind_clear"))

    def waiting(self, queue: str) -> Iterator[tuple[str, Letter]]:
        """The letters that are in a queue now, with their names."""
        # A listing may miss a file that appears meanwhile, and yet show a later one. A second listing has no such gap
        # up to the end of the first.
        last = max(self.store.names(queue), default="")
        for name in self.store.names(queue):
            if name <= last and (record := self.store.read(queue, name)):
                yield name, Letter(**record)

    def drop(self, queue: str, name: str) -> None:
        size = max(LEAST_SIZE, self.store.size(queue, name))
        self.store.remove(queue, name)
        self.bytes = max(0, self.bytes - size)

    def __len__(self) -> int:
        return sum(len(self.store.names(queue)) for queue in self.store.queues())


class Memory:
    """`Disk` for an outbox without a directory."""

    def __init__(self) -> None:
        self.forked()

    def forked(self) -> None:
        """Starts empty: the parent sends what it took."""
        self.saved: dict[str, dict[str, bytes]] = {}
        self.lock = threading.Lock()

    def queues(self) -> list[str]:
        with self.lock:
            return list(filter(QUEUE.fullmatch, self.saved))

    def names(self, queue: str) -> list[str]:
        with self.lock:
            return sorted(self.saved.get(queue, ()))

    def size(self, queue: str, name: str) -> int:
        return len(self.saved.get(queue, {}).get(name, b""))

    def read(self, queue: str, name: str) -> Any:
        saved = self.saved.get(queue, {}).get(name)
        return decode(saved, name) if saved else None

    def write(self, queue: str, name: str, saved: bytes) -> None:
        with self.lock:
            self.saved.setdefault(queue, {})[name] = saved

    def remove(self, queue: str, name: str) -> None:
        with self.lock:
            if self.saved.get(queue, {}).pop(name, None) and not self.saved[queue]:
                del self.saved[queue]

    @contextmanager
    def claim(self, queue: str) -> Iterator[bool]:
        yield True


class Disk:
    """A folder for each queue, and a file for each record. Processes may share it, so any file may vanish at any time.

    A file appears whole or not at all. Removals are not synced: a message that comes back after a power cut is sent
    again under its key.
    """

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.claims: set[int] = set()  # file descriptors
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        sync(directory.resolve().parent)
        for name in sorted(listing(directory, EARLIER), key=lambda name: int(Path(name).stem)):
            self.adopt(directory / name)

    def adopt(self, file: Path) -> None:
        """Moves a file of an earlier release into its queue, where its small number puts it first."""
        if file.suffix == ".part":
            remove(file)
        while record := self.read("", file.name):
            folder = self.directory / queue_of(record["space"], record["session"])
            with suppress(FileNotFoundError):  # another process has moved the file, or removed the empty folder
                make(folder)
                file.replace(folder / unique_name(record["number"]))
                sync(folder)

    def forked(self) -> None:
        """Closes the copies of the parent's claims, which would otherwise outlive the parent."""
        while self.claims:
            os.close(self.claims.pop())

    def queues(self) -> list[str]:
        return listing(self.directory, QUEUE)

    def names(self, queue: str) -> list[str]:
        return listing(self.directory / queue, WHOLE)

    def size(self, queue: str, name: str) -> int:
        """The bytes of a record, or 0 if it is gone."""
        try:
            return (self.directory / queue / name).stat().st_size
        except FileNotFoundError:
            return 0

    def read(self, queue: str, name: str) -> Any:
        """A record, or None if it is gone."""
        file = self.directory / queue / name
        try:
            return decode(file.read_bytes(), file)
        except FileNotFoundError:
            return None

    def write(self, queue: str, name: str, saved: bytes) -> None:
        whole = self.directory / queue / name
        part = whole.with_suffix(".part")
        try:
            while not part.exists():
                make(part.parent)
                with suppress(FileNotFoundError):  # a sender has removed the empty folder
                    part.touch()
            with part.open("wb") as file:
                file.write(saved)
                file.flush()
                os.fsync(file.fileno())
            retry_while_in_use(lambda: part.replace(whole))
            with suppress(FileNotFoundError):  # the message is sent already
                retry_while_in_use(lambda: sync_name(whole))
            sync(self.directory)
        except OSError:
            remove(part)
            remove(whole)
            with self.claim(queue):  # whose end removes an empty folder
                raise

    def remove(self, queue: str, name: str) -> None:
        remove(self.directory / queue / name)

    @contextmanager
    def claim(self, queue: str) -> Iterator[bool]:
        """Tries to become the only sender of a queue. The system ends the claim of a process that dies.

        Windows cannot lock a folder. There several processes may send a queue, each in order and with the same keys.
        """
        folder = self.directory / queue
        descriptor, claimed = None, True
        try:
            if sys.platform != "win32":
                try:
                    descriptor = os.open(folder, os.O_RDONLY)
                    self.claims.add(descriptor)
                    fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
                    claimed = os.path.samestat(os.fstat(descriptor), folder.stat())
                except FileNotFoundError, BlockingIOError:
                    claimed = False
            try:
                yield claimed
            finally:
                if claimed:
                    tidy(folder)
        finally:
            if descriptor is not None and descriptor in self.claims:
                self.claims.remove(descriptor)
                os.close(descriptor)


def listing(folder: Path, wanted: re.Pattern[str]) -> list[str]:
    try:
        return sorted(filter(wanted.fullmatch, os.listdir(folder)))
    except FileNotFoundError:
        return []


def make(folder: Path) -> None:
    with suppress(FileExistsError):  # exist_ok fails if another process removes the folder at that moment
        folder.mkdir(mode=0o700)


def tidy(folder: Path) -> None:
    """Removes the files that dead processes left unfinished, and the folder if it is empty."""
    try:
        for name in listing(folder, UNFINISHED):
            if (folder / name).stat().st_mtime < time.time() - ABANDONED:
                remove(folder / name)
        folder.rmdir()
    except OSError as error:
        if error.errno not in (errno.ENOENT, errno.ENOTEMPTY, errno.EEXIST):
            raise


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
