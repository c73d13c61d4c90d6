"""Merges the channels of branches that were written at the same time. It does no IO."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from copy import deepcopy
from dataclasses import dataclass
from typing import Any

from .archive import Entry, Place, before, place_of
from .values import Values

CONTROL = ("__", "branch:", "join:", "start:")  # begin the channels by which LangGraph decides what runs next
INTERRUPT = "__interrupt__"
ABSENT: Any = object()


@dataclass(frozen=True)
class Conflict:
    """Two branches of a thread changed one channel, and its reducer cannot combine the changes."""

    thread_id: str
    channel: str
    base: Any
    """The value before the branches parted, or None."""
    earlier: Any
    later: Any
    """The value of the branch with the later checkpoint."""


@dataclass(frozen=True)
class Rules:
    """What the application has said about its channels."""

    messages: str | None
    channels: Mapping[str, Any]
    on_conflict: Callable[[Conflict], Any] | None


class Merge:
    """A three-way merge. Every site that has the same checkpoints gets the same result."""

    def __init__(self, thread_id: str, values: Values, rules: Rules) -> None:
        self.thread_id, self.values, self.rules, self.archive = thread_id, values, rules, values.archive
        self.conflicts: set[str] = set()

    def of(self, heads: Sequence[Entry]) -> dict[str, Any]:
        """The values of the application's channels, except for the conversation."""
        heads = sorted(heads, key=lambda one: one["id"])
        merged = self._decoded(heads[0]) if heads else {}
        for at, head in enumerate(heads[1:], 1):
            ours, theirs = self.archive.ancestry(heads[:at]), self.archive.ancestry([head])
            common = ours & theirs
            last = common - {place for one in common for place in before(self.archive.checkpoints[one])}
            bases = [self.archive.checkpoints[one] for one in last]
            base = Merge(self.thread_id, self.values, self.rules).of(bases)
            for channel, later in self._decoded(head).items():
                sides = base.get(channel, ABSENT), merged.get(channel, ABSENT), later
                merged[channel] = self._channel(channel, sides, ours - common, theirs - common)
            self._note_losses(heads[at - 1], bases)
        return merged

    def _deltas(self, entry: Entry) -> set[str]:
        """The DeltaChannels, which LangGraph builds from the writes of one branch."""
        counted = self.values.decode(entry["metadata"]).get("counters_since_delta_snapshot", ())
        return {*counted, *(name for name, one in self.rules.channels.items() if type(one).__name__ == "DeltaChannel")}

    def _decoded(self, entry: Entry) -> dict[str, Any]:
        found = {}
        for channel, encoded in entry["values"].items():
            woven = channel == self.rules.messages and self.values.is_conversation(encoded)
            if not woven and not channel.startswith(CONTROL):
                found[channel] = self.values.decode(encoded)
        snapshots = {channel for channel, value in found.items() if type(value).__name__ == "_DeltaSnapshot"}
        self.conflicts |= snapshots
        return {channel: value for channel, value in found.items() if channel not in snapshots}

    def _note_losses(self, head: Entry, bases: Sequence[Entry]) -> None:
        """Notes what only the latest branch can keep."""
        if any(channel == INTERRUPT for _, channel, _ in self.archive.writes(place_of(head))):
            self.conflicts.add(INTERRUPT)
        for channel in self._deltas(head):
            if head["versions"].get(channel) not in (None, *(base["versions"].get(channel) for base in bases)):
                self.conflicts.add(channel)

    def _channel(self, name: str, sides: tuple[Any, ...], ours: AbstractSet[Place], theirs: AbstractSet[Place]) -> Any:
        base, earlier, later = sides
        if earlier is ABSENT or self._same(earlier, base):
            return later
        if self._same(later, base):
            return earlier
        channel = self.rules.channels.get(name)
        if hasattr(channel, "operator"):
            first, second = self._updates(name, ours), self._updates(name, theirs)
            # The reducer is sound if no task counts twice, and each side is the result of its updates alone.
            if first.keys().isdisjoint(second) and all(
                self._same(_reduce(channel, base, updates), side)
                for updates, side in ((first, earlier), (second, later))
            ):
                return _reduce(channel, earlier, second)
        elif channel is not None and self._same(earlier, later):
            return later
        if self.rules.on_conflict:
            return self.rules.on_conflict(Conflict(self.thread_id, name, None if base is ABSENT else base, *sides[1:]))
        self.conflicts.add(name)
        return later

    def _updates(self, channel: str, branch: AbstractSet[Place]) -> dict[str, list[Any]]:
        """What the tasks of a branch wrote to a channel, in their order."""
        found: dict[str, list[Any]] = {}
        for place in sorted(branch):
            entry = self.archive.checkpoints[place]
            if self.values.decode(entry["metadata"]).get("source") not in ("input", "fork"):
                for task, name, value in self.archive.writes((entry["ns"], entry["parent"])):
                    if name == channel:
                        found.setdefault(f"{entry['parent']} {task}", []).append(self.values.decode(value))
        return found

    def _same(self, one: Any, other: Any) -> bool:
        if one is ABSENT or other is ABSENT:
            return False
        try:
            return bool(one == other)
        except ValueError:  # arrays
            return self.values.dump(one) == self.values.dump(other)


def _reduce(channel: Any, value: Any, updates: Mapping[str, Sequence[Any]]) -> Any:
    """Applies updates as the graph does. The result is ABSENT if one of them goes around the reducer."""
    state = (
        type(channel)(channel.typ, channel.operator) if value is ABSENT else channel.from_checkpoint(deepcopy(value))
    )
    for update in (one for some in updates.values() for one in some):
        if type(update).__name__ == "Overwrite" or (isinstance(update, dict) and "__overwrite__" in update):
            return ABSENT
        state.update([deepcopy(update)])
    return state.get() if state.is_available() else ABSENT
