"""Moments that a random choice rarely hits. An aim gives those of a phase, the most promising first."""

import os
import re
from collections import Counter

from judge.powercut.disk import Disk, blocks_of
from judge.powercut.ledger import marker
from judge.stored import readable

# The beginning of a message that is too large for the tables.
TEXT = re.compile(marker(r"s\d+").encode() + rb"[0-9a-f]{2000}")
# The head of a stream's record of a frame that is not the first of its batch.
LATER_FRAME = re.compile(rb".{22}cw\.op\..{,1000}?Nats-Batch-Sequence: (?!1\r)", re.DOTALL)


def last_flushes(disk: Disk, began: int, ended: int) -> list[int]:
    """A command puts its result in place at its end."""
    return [moment for moment, _ in disk.flushes() if began <= moment < ended][::-1]


def moves(disk: Disk, began: int, ended: int) -> list[int]:
    """The flushes that write the most large messages from before the phase once more, as a compaction does."""
    old: set[bytes] = set()
    moved = Counter[int]()
    with disk.log.open("rb") as log:
        for moment, writes in disk.flushes():
            if moment >= ended:
                break
            written = (readable(os.pread(log.fileno(), w.length, w.position)) for w in writes)
            texts = {text for content in written for text in TEXT.findall(content)}
            if moment < began:
                old |= texts
            elif again := texts & old:
                moved[moment] = len(again)
    return [moment for moment, _ in moved.most_common()]


def split_batches(disk: Disk, began: int, ended: int) -> list[int]:
    """The flushes around those in which a stream begins a new file in the middle of a batch, the nearest first."""
    flushes = [(moment, writes) for moment, writes in disk.flushes() if began <= moment < ended]
    with disk.log.open("rb") as log:
        splits = [
            index
            for index, (_, writes) in enumerate(flushes)
            if any(LATER_FRAME.match(os.pread(log.fileno(), b.length, b.position)) for b in blocks_of(writes))
        ]
    distances = {moment: min(abs(i - split) for split in splits) for i, (moment, _) in enumerate(flushes) if splits}
    return sorted(distances, key=distances.__getitem__)
