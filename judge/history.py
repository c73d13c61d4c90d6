"""What happened in a run. Clients and the nemesis write the history; the checks read nothing else."""

import json
import time
from collections import defaultdict
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

# In place of an HTTP status.
UNSENT = -1
NO_ANSWER = 0

# The kinds of events that are requests of clients.
WRITES = (
    "open",
    "append",
    "add",
    "insert",
    "remove",
    "put",
    "type",
    "delete",
    "move",
    "claim",
    "complete",
    "file",
    "erase",
    "label",
    "erase-label",
)
READS = ("read", "own", "fetch", "unfollowed")

BEGIN = time.monotonic()


def now() -> float:
    """Seconds since the judge began. All events are timed by this one clock."""
    return round(time.monotonic() - BEGIN, 4)


@dataclass
class Event:
    """One request, delivery, fault or final reading. The kinds besides WRITES and READS are:

    got             a follower was told a change
    follow          a follower's stay at one node
    status          what a node said of itself
    fault           from its beginning until it was healed
    skipped         a fault that could not be made
    loss            a node no longer has what came to it between start and end
    trouble         a node ended by itself, or the cluster did not recover
    empty           a success without its body or version
    no-retry-after  a 503 without Retry-After
    settled         from the last fault until all nodes were well
    final           a session as a node shows it in the end; likewise final-file and backup
    final-missing   a large value that a node still marks as missing in the end
    offline         a read at an edge that had reported itself in sync, and is cut off
    readable        the words of a session that a core node shows with their content, while it reaches no edge
    retired         the words of a session that an edge had shown before it was retired
    """

    kind: str
    who: str = ""
    node: str = ""
    session: str = ""  # SPACE/NAME
    value: str = ""  # names a write: all tries of one write have the same value
    start: float = field(default_factory=now)
    end: float = field(default_factory=now)
    status: int = 200
    code: str = ""  # of a refusal
    level: str = ""  # the durability that the answer names
    behind: bool = False
    replayed: bool = False
    info: dict[str, Any] = field(default_factory=dict)

    @property
    def ok(self) -> bool:
        return 200 <= self.status < 300

    @property
    def unknown(self) -> bool:
        """The request may have had its effect, or not."""
        return self.status == NO_ANSWER or self.status >= 500

    @property
    def at_core(self) -> bool:
        return self.level in ("core", "remote")

    @property
    def fresh(self) -> bool:
        """The node made the write now, and had all that the client had seen."""
        return self.ok and not self.replayed and not self.behind


History = list[Event]


def group[Key](events: Iterable[Event], key: Callable[[Event], Key]) -> defaultdict[Key, list[Event]]:
    groups: defaultdict[Key, list[Event]] = defaultdict(list)
    for event in events:
        groups[key(event)].append(event)
    return groups


def save(history: History, path: Path) -> None:
    with path.open("w") as file:
        for event in history.copy():
            file.write(json.dumps(vars(event)) + "\n")


def load(path: Path) -> History:
    with path.open() as file:
        return [Event(**json.loads(line)) for line in file]
