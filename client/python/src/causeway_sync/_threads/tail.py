"""Finds the newest checkpoints of a thread in the last changes of its session. It does no IO.

The order of the changes is not the order of a list: branches arrive late, and a copy, a failover and pruning store
earlier checkpoints again. So a tail follows the references from each checkpoint to those before it, and raises
`Lacking` where it cannot tell what comes next.
"""

from collections.abc import Iterator, Mapping

from .archive import Entry, Lacking, Place, before, place_of
from .thread import Thread


class Tail(Thread):
    """The latest state of a thread, and the entries in its last ``count`` changes."""

    def __init__(self, thread: Thread, count: int) -> None:
        super().__init__(thread.archive.secret)
        self.version, self.conversation, self.count = thread.version, thread.conversation, count
        self._complete: set[Place] = set()  # the checkpoints of which the tail has all writes
        self._passed: set[Place] = set()  # the checkpoints that the patches so far have continued
        for name in thread.live:
            for piece in thread.archive.pieces(name):
                self.archive.take(piece)

    def note_entries(self, names: Mapping[str, str]) -> None:
        """Takes the names of a patch's entries by key, in the order of the changes.

        The writes of a checkpoint follow the patch that makes it the latest one, unless that patch is a late duplicate.
        """
        for key, name in names.items():
            entry = self.archive.entries.get(name)
            if entry and entry["kind"] == "checkpoint" and "-" not in key:
                if place_of(entry) not in self._passed:
                    self._complete.add(place_of(entry))
                self._passed.update(before(entry))

    def newest_first(self) -> Iterator[Entry]:
        """Never ends without `Lacking`, because the session has earlier changes."""
        replaced_at = self.conversation.last_replacement()
        for entry in super().newest_first():
            if place_of(entry) not in self._complete or entry["id"] < replaced_at:
                break
            yield entry
            if not self._complete.issuperset(before(entry)):
                break
        raise Lacking("the earlier checkpoints are not read")
