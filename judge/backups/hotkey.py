"""Measures the disks while one large value is overwritten and an edge is off."""

import contextlib
import os
import random
import signal
import time
from pathlib import Path

from judge.backups.record import KEY, Record, noise
from judge.backups.sites import Sites, listed, must, path
from judge.pairs.clients import SPACE
from judge.pairs.cluster import Node
from judge.system import NoVerdictError, until

MIB = 1 << 20
VALUE = 1_000_000  # bytes
FREED_WITHIN = 180  # seconds
SESSION = "hot"


def size(folder: Path) -> int:
    total = 0
    for parent, _, names in os.walk(folder):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                total += Path(parent, name).stat().st_size
    return total


class Gauge:
    def __init__(self, node: Node) -> None:
        self.node = node
        self.folder = Path(node.data, "store/files" if node.role == "core" else "files")
        self.files = self.data = self.peak_files = self.peak_data = 0

    def measure(self) -> None:
        self.files, self.data = size(self.folder), size(Path(self.node.data))
        self.peak_files, self.peak_data = max(self.peak_files, self.files), max(self.peak_data, self.data)

    def __str__(self) -> str:
        return (
            f"{self.node.name}: files {self.files:,} bytes (peak {self.peak_files:,}), "
            f"data directory {self.data:,} bytes (peak {self.peak_data:,})"
        )


def hot_key(sites: Sites, record: Record, rng: random.Random, writes: int, bound_mib: int) -> None:
    sites.found()
    writer, absent = sites.sites["A"], sites.sites["B"]
    must(writer, "POST", SPACE + "/sessions", {"id": SESSION})
    sites.settle(quiet=0.5)
    absent.stop(signal.SIGTERM)
    gauges = [Gauge(sites.core), Gauge(writer)]

    def measure() -> None:
        for gauge in gauges:
            gauge.measure()

    def sent() -> bool:
        measure()
        return not writer.status()["files"]["waiting"]

    def freed() -> bool:
        measure()
        return all(g.files < 2 * VALUE for g in gauges) and len(listed(absent, SESSION)) <= 1

    value = ""
    for _ in range(writes):
        must(writer, "PATCH", path(SESSION) + "/context", {KEY: (value := noise(rng, VALUE))})
        record.count("steps: overwrite")
        measure()
    if not until(sent):
        raise NoVerdictError("the files do not reach the core")
    print(f"after {writes} writes, while {absent.name} is off", *gauges, sep="\n  ", flush=True)

    absent.start(*absent.flags)
    began = time.monotonic()
    if not until(freed, FREED_WITHIN):
        record.fail("not-freed", f"replaced values are still stored {FREED_WITHIN} s after {absent.name} returned")
    print(f"{time.monotonic() - began:.0f} s after {absent.name} returned", *gauges, sep="\n  ")
    for gauge in gauges:
        if gauge.peak_files > bound_mib * MIB:
            record.fail("unbounded", f"more than {bound_mib} MiB of files at {gauge}")
        if gauge.peak_files < VALUE // 2:
            record.fail("nothing-examined", f"no value was found at {gauge}")
    sites.settle(quiet=0.5)
    for node in sites.sites.values():
        status, state = node.http("GET", path(SESSION))
        if status != 200 or state["context"].get(KEY) != value:
            record.fail("unreadable", f"{node.name} answers {status} without the last value")
