"""Remembers the versions of sessions, so that a client reads its own writes at another node. It does no IO."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from ._sightings import Sightings

MOST_SESSIONS = 4096  # whose versions a client keeps


@dataclass(slots=True)
class Latest:
    """The last version of a session that a client saw, and at which node."""

    node: str = ""
    version: str = ""
    opening: bool = False
    """The program has asked to open the session, and no node has answered since."""
    behind: set[str] = field(default_factory=set)
    """The nodes that have waited for the version in vain."""
    sightings: Sightings = field(default_factory=Sightings)

    def made_for(self) -> str:
        """The version by which a new write names its session. After an opening, that may be the name's next session."""
        return "" if self.opening else self.version


@dataclass(slots=True)
class Seen:
    """Decides which version the calls of one session object ask a node to wait for.

    An object that has had an answer insists on the version. A new object does without it at a node that has waited in
    vain, so that a program can go on while the node with the version is away.
    """

    latest: Latest
    insists: bool = False

    def version_for(self, node: str) -> str:
        excused = node in self.latest.behind and not self.insists
        return "" if excused or node == self.latest.node else self.latest.version

    def note(self, node: str, headers: Mapping[str, str]) -> None:
        self.latest.opening = False
        if version := headers.get("causeway-version") or self.latest.version:
            self.latest.node, self.latest.version, self.latest.behind = node, version, set()
            self.insists = True
