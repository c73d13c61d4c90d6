"""Decides how long one attempt may take. It does no IO."""

import re
import time
from collections.abc import Mapping

USUAL_TIMEOUT = 30.0  # seconds that the attempts share if the call has no timeout
SHORTEST = 1.0  # seconds
MOST_SHARES = 3  # into which a timeout is divided
CATCHING_UP = 5.0  # seconds that a node waits for a version
REPLICATING = {"core": 2.0, "remote": 5.0}  # seconds that are allowed for a level of durability
SLOWEST = 2 << 10  # bytes per second that count as progress
UNITS = {"ms": 0.001, "s": 1, "m": 60, "h": 3600}


def share(timeout: float | None, nodes: int) -> float:
    """The seconds of one attempt. They leave time for the next node."""
    return (timeout or USUAL_TIMEOUT) / min(nodes, MOST_SHARES)


def requested_wait(path: str, headers: Mapping[str, str]) -> float:
    """The seconds for which a request asks the node to hold back its answer."""
    seconds = REPLICATING.get(headers.get("Causeway-Durability", ""), 0.0)
    if "Causeway-Version" in headers:
        seconds += CATCHING_UP
    if wait := re.search(r"[?&]wait=([^&]+)", path):
        seconds += sum(float(count) * UNITS[unit] for count, unit in re.findall(r"(\d*\.?\d+)(ms|s|m|h)", wait[1]))
    return seconds


class Deadline:
    """The end of one attempt. Each byte of a body postpones it, so a slow transfer succeeds and a trickle does not."""

    def __init__(self, seconds: float) -> None:
        self._end = time.monotonic() + max(seconds, SHORTEST)

    def left(self) -> float:
        return max(self._end - time.monotonic(), SHORTEST)

    def allow(self, content: bytes | None) -> None:
        self._end += len(content or b"") / SLOWEST

    def received(self, chunk: bytes) -> bytes:
        """Returns a part of an answer, or raises `TimeoutError` if it has come too late."""
        self.allow(chunk)
        if time.monotonic() > self._end + SHORTEST:
            raise TimeoutError("the answer comes too slowly")
        return chunk
