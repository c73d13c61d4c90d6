"""Remembers what a client has seen of a session at each node, so that its messages are listed after that. No IO.

An answer has a version in `Causeway-After`. A write lists the versions of the other nodes in the same header, and the
node does not wait for them.
"""

import threading
from collections.abc import Callable, Iterable
from typing import Literal, NamedTuple

MOST_OF_NODE = 8  # versions that are kept of one node; only answers that overlap in time add up


class Sighting(NamedTuple):
    node: str
    version: str
    source: Literal["answer", "follower", "worker"]


class Sightings:
    def __init__(self) -> None:
        self.all: tuple[Sighting, ...] = ()  # oldest first
        self._lock = threading.Lock()

    def header(self, node: str) -> str:
        """Returns the value of `Causeway-After` for a write at a node."""
        return ", ".join(dict.fromkeys(one.version for one in self.all if one.node != node))

    def note_answer(self, node: str, version: str, before: tuple[Sighting, ...]) -> None:
        """Adds the version of an answer. That version covers what the node had shown before the request."""
        self._replace(lambda old: old.node == node and old in before, [Sighting(node, version, "answer")])

    def note_change(self, node: str, version: str) -> None:
        """Adds the position of a follower."""
        self._replace(lambda old: old.node == node and old.source == "follower", [Sighting(node, version, "follower")])

    def adopt(self, passed: Iterable[tuple[str, str]]) -> None:
        """Adds what another worker has seen, in place of what the workers had passed on before."""
        self._replace(lambda old: old.source == "worker", [Sighting(node, seen, "worker") for node, seen in passed])

    def _replace(self, covered: Callable[[Sighting], bool], added: list[Sighting]) -> None:
        with self._lock:
            kept = [old for old in self.all if not covered(old)]
            for one in added:
                of_node = [old for old in kept if old.node == one.node]
                if any(old.version == one.version for old in of_node):
                    continue
                if len(of_node) == MOST_OF_NODE:
                    kept.remove(of_node[0])
                kept.append(one)
            self.all = tuple(kept)
