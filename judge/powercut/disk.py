"""A disk whose power can be cut afterwards, at any moment of its past. A moment is a position in the disk's log."""

import os
import random
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import NamedTuple

from judge.powercut import recorder
from judge.powercut.recorder import BLOCK, RECORD
from judge.system import TIED, NoVerdictError, run

SIZE = 4 << 30


class Write(NamedTuple):
    offset: int  # on the disk
    position: int  # of the bytes in the log
    length: int


# Which of the blocks that were not flushed a cut leaves on the disk.
TEARS: dict[str, Callable[[list[Write], random.Random], list[Write]]] = {
    "none": lambda blocks, rng: [],
    "first": lambda blocks, rng: blocks[: rng.randint(0, len(blocks))],
    "random": lambda blocks, rng: [block for block in blocks if rng.random() < 0.8],
}


def blocks_of(writes: list[Write]) -> list[Write]:
    return [
        Write(offset + i, position + i, min(BLOCK, length - i))
        for offset, position, length in writes
        for i in range(0, length, BLOCK)
    ]


class Disk:
    def __init__(self, home: Path) -> None:
        self.home, self.empty, self.log = home, home / "empty.img", home / "writes"
        self.path = home / "mnt"  # of the file system, also after a cut

    def now(self) -> int:
        return self.log.stat().st_size

    @contextmanager
    def mounted(self, image: Path) -> Iterator[None]:
        run("mount", "-t", "ext4", "-o", "loop", image, self.path)
        try:
            yield
        finally:
            run("umount", self.path)

    @contextmanager
    def recording(self) -> Iterator[None]:
        """Mounts a new file system, and logs what it writes."""
        image, served = self.home / "live.img", self.home / "served.img"
        self.path.mkdir(parents=True)
        for file in (self.empty, self.log, served):
            file.touch()
        os.truncate(self.empty, SIZE)
        run("mkfs.ext4", "-q", "-b", str(BLOCK), "-E", "lazy_itable_init=0,lazy_journal_init=0", self.empty)
        run("cp", "--sparse=always", self.empty, image)
        command = [*TIED, sys.executable, "-m", recorder.__name__, str(image), str(self.log), str(served)]
        with subprocess.Popen(command, stdout=subprocess.PIPE, start_new_session=True) as server, ExitStack() as undo:
            undo.callback(image.unlink)
            undo.callback(server.kill)
            if not (server.stdout and server.stdout.readline()):
                raise NoVerdictError("the recorder cannot mount its file with FUSE")
            undo.callback(run, "umount", "--lazy", served)
            with self.mounted(served):
                yield

    def flushes(self) -> Iterator[tuple[int, list[Write]]]:
        """The last moment before each flush, and the writes since the flush before it."""
        writes: list[Write] = []
        with self.log.open("rb") as log:
            while record := log.read(RECORD.size):
                offset, length = RECORD.unpack(record)
                if length:
                    writes.append(Write(offset, log.tell(), length))
                    log.seek(length, os.SEEK_CUR)
                else:
                    yield log.tell() - RECORD.size, writes
                    writes = []

    def rebuild(self, image: Path, moment: int, tear: str, seed: int) -> None:
        """Makes an image of the disk as a cut at that moment leaves it."""
        kept: list[Write] = []
        for flush, writes in self.flushes():
            if flush >= moment:
                kept += TEARS[tear]([b for b in blocks_of(writes) if b.position < moment], random.Random(seed))
                break
            kept += writes
        run("cp", "--sparse=always", self.empty, image)
        with self.log.open("rb") as log, image.open("r+b") as out:
            for offset, position, length in kept:
                os.pwrite(out.fileno(), os.pread(log.fileno(), length, position), offset)
