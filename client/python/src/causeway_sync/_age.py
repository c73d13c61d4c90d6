"""How long a write has waited, so that a node can tell whether the write was made before a removal.

Too high an age could lose a new write, so each doubt gives a lower age.
"""

from __future__ import annotations

import secrets
import time
from dataclasses import dataclass, field
from enum import IntEnum
from typing import Any

LEAST = 0.02  # seconds; a younger write states no age
FORM_LIFE = 60.0  # seconds after which a node gets the first form again, since it may have been upgraded
EARLIEST_DATE = 1_767_225_600  # 2026; a clock that shows an earlier date was never set
PROCESS = secrets.token_hex(8)  # forks share it, as they share the monotonic clock


class Form(IntEnum):
    """A way to state an age. A write goes on to the next form when one is refused."""

    HEADER = 0
    """Causeway-Age. An older node would ignore that and store a late copy, so Accept makes such a node answer 406."""
    TYPE = 1
    """Parameters of Content-Type. Nodes of 0.6.0 read only those, and web application firewalls refuse them."""
    NOWHERE = 2


@dataclass(frozen=True, slots=True)
class Age:
    """When a write was made, and since when an attempt may have reached a node, by the monotonic clock."""

    made: float = field(default_factory=time.monotonic)
    tried: float = field(default_factory=time.monotonic)

    def due(self) -> bool:
        """Whether the write is old enough to state its age."""
        return time.monotonic() - self.made >= LEAST

    def headers(self, form: Form) -> dict[str, str]:
        if form == Form.NOWHERE:
            return {}
        now = time.monotonic()
        stated = f"{int((now - self.made) * 1000)}; tried={int((now - self.tried) * 1000)}"
        if form == Form.TYPE:
            return {"Content-Type": f"application/json; age={stated}"}
        return {"Causeway-Age": stated, "Accept": "application/vnd.causeway.aged+json"}


def postmark() -> dict[str, Any]:
    """The present time, to be stored with a queued write."""
    return {"date": time.time(), "process": PROCESS, "monotonic": time.monotonic()}


def age_of(taken: dict[str, Any], behind_clear: bool) -> Age:
    """Dates a queued write. The wall clock can jump, so it serves only for the writes of other processes."""
    date = time.time()
    made = now = time.monotonic()
    if taken.get("process") == PROCESS:
        made = min(now, taken["monotonic"])
    elif EARLIEST_DATE <= taken.get("date", 0) <= date:
        made -= date - taken["date"]
    return Age(made, now if behind_clear else made)
