"""How long a write has waited, so that a node can tell whether the write was made before a removal.

Too high an age could lose a new write, so each doubt gives a lower age.
"""

import secrets
import time
from dataclasses import dataclass, field
from typing import Any

LEAST = 0.02  # seconds; a younger write states no age
EARLIEST_DATE = 1_767_225_600  # 2026; a clock that shows an earlier date was never set
LONGEST_VERSION = 2000  # characters of a version that a write names; proxies bound the size of headers
PROCESS = secrets.token_hex(8)  # forks share it, as they share the monotonic clock


@dataclass(frozen=True, slots=True)
class Age:
    """When a write was made, and since when an attempt may have reached a node, by the monotonic clock."""

    made: float = field(default_factory=time.monotonic)
    tried: float = field(default_factory=time.monotonic)
    version: str = ""
    """The version of the session when the write was made, if one was known."""

    def headers(self) -> dict[str, str]:
        """States the age, unless the write is too young. A node that would ignore the age refuses this Accept."""
        now = time.monotonic()
        if now - self.made < LEAST:
            return {}
        stated = f"{int((now - self.made) * 1000)}; tried={int((now - self.tried) * 1000)}"
        if 0 < len(self.version) <= LONGEST_VERSION:
            stated += f"; version={self.version}"
        return {"Causeway-Age": stated, "Accept": "application/vnd.causeway.aged+json"}


def postmark(version: str) -> dict[str, Any]:
    """The present time and the session's version, to be stored with a queued write."""
    return {"date": time.time(), "process": PROCESS, "monotonic": time.monotonic(), "version": version}


def age_of(taken: dict[str, Any], behind_clear: bool) -> Age:
    """Dates a queued write. The wall clock can jump, so it serves only for the writes of other processes."""
    date = time.time()
    made = now = time.monotonic()
    if taken.get("process") == PROCESS:
        made = min(now, taken["monotonic"])
    elif EARLIEST_DATE <= taken.get("date", 0) <= date:
        made -= date - taken["date"]
    return Age(made, now if behind_clear else made, taken.get("version", ""))
