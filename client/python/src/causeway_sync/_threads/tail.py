"""Finds the newest checkpoints of a thread in the last changes of its session. It does no IO.

The order of the changes is not the order of a list: branches arrive late, and a copy, a failover and pruning store
earlier checkpoints again. So a tail follows the references from each checkpoint to those before it, and raises
`Lacking` where it cannot tell what comes next.

No reference leads to a subgraph's checkpoints, or to those before a deleted one. But the context always has an entry
whose rank no checkpoint exceeds, and whoever removes that entry has stored a newer one. So a tail lists only
checkpoints that outrank all that the context held where the tail begins. Release 0.7.0 did not keep that rule: the
field "ranked" of a root checkpoint says that the writers of the whole thread have kept it.
"""

from collections.abc import Iterator, Mapping

from .archive import Entry, Lacking, Place, before, place_of
from .thread import Thread, rank_of


class Tail(Thread):
    """The latest state of a thread, and the entries in its last ``count`` changes."""

    def __init__(self, thread: Thread, count: int) -> None:
        super().__init__(thread.archive.secret)
        self.version, self.conversation, self.count = thread.version, thread.conversation, count
        self._complete: set[Place] = set()  # the checkpoints of which the tail has all writes
        self._passed: set[Place] = set()  # the checkpoints that the patches so far have continued
        self._set_keys: set[str] = set()  # the keys that the patches so far have given a value
        self._newest = self._floor = 0, ""  # the highest rank so far, and a rank that no unread checkpoint exceeds
        self._live_ranks: dict[str, tuple[int, str]] = {}  # of the latest state's entries, by key
        keys = {piece: key for key, piece in thread.slots.items()}
        for name in thread.live:
            for piece in thread.archive.pieces(name):
                self.archive.take(piece)
                if "at" in (entry := thread.archive.entries[name]):
                    self._live_ranks[keys.get(piece, piece)] = rank_of(entry)  # no key shows the loser of a conflict

    def note_entries(self, names: Mapping[str, str]) -> None:
        """Takes the names of a patch's entries by key, in the order of the changes.

        The writes of a checkpoint follow the patch that makes it the latest one, unless that patch is a late duplicate.
        """
        for key, name in names.items():
            entry = self.archive.entries.get(name)
            if entry and "at" in entry:
                self._newest = max(self._newest, rank_of(entry))
            if entry and entry["kind"] == "checkpoint" and "-" not in key:
                if place_of(entry) not in self._passed:
                    self._complete.add(place_of(entry))
                self._passed.update(before(entry))

    def note_keys(self, slots: Mapping[str, str | None]) -> None:
        """Takes a patch after its entries. If the patch removes an unread entry, that one may be the next newest."""
        if any(not piece and key not in self._set_keys for key, piece in slots.items()):
            self._floor = self._newest
        self._set_keys.update(key for key, piece in slots.items() if piece)

    def newest_first(self) -> Iterator[Entry]:
        """Never ends without `Lacking`, because the session has earlier changes."""
        replaced_at = self.conversation.last_replacement()
        floor = max([self._floor, *(rank for key, rank in self._live_ranks.items() if key not in self._set_keys)])
        for entry in super().newest_first():
            if rank_of(entry) < floor or place_of(entry) not in self._complete or entry["id"] < replaced_at:
                break
            yield entry
            if not self._complete.issuperset(before(entry)):
                break
        raise Lacking("the earlier checkpoints are not read")
