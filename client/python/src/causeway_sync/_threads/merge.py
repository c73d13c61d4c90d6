"""Merges the channels of branches that were written at the same time. It does no IO."""

from collections.abc import Callable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from copy import deepcopy
from dataclasses import dataclass
from functools import partial
from typing import Any

from langchain_core.messages import BaseMessage

from .archive import Entry, Place, before
from .values import Values, as_message, is_snapshot

CONTROL = ("__", "branch:", "join:", "start:")  # begin the channels by which LangGraph decides what runs next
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
    publish: Callable[[BaseMessage, Sequence[str]], bool]
    keep_approvals: bool = False


class Merge:
    """A three-way merge. Every site that has the same checkpoints gets the same result."""

    def __init__(self, thread_id: str, values: Values, rules: Rules) -> None:
        self.thread_id, self.values, self.rules, self.archive = thread_id, values, rules, values.archive
        self.conflicts: set[str] = set()
        self.unmerged: set[str] = set()  # the conflicts in which a reducer's updates may have been dropped
        self.deltas: set[str] = set()  # the DeltaChannels, which `deltas.history` merges
        self._removed: dict[bool, set[str]] = {True: set(), False: set()}  # by whether the removal counts

    @property
    def kept(self) -> set[str]:
        """The messages that a branch has removed in vain."""
        return self._removed[False] - self._removed[True]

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
            branches = ours - common, theirs - common
            lost: tuple[set[str], set[str]] = set(), set()
            for channel, later in self._decoded(head).items():
                sides = base.get(channel, ABSENT), merged.get(channel, ABSENT), later
                merged[channel], chosen = self._channel(channel, sides, *branches)
                for side, channels in zip(sides[1:], lost, strict=True):
                    if chosen and not self._same(side, merged[channel]):
                        channels.add(channel)
            self._note_removals(branches[0], lost[0], asides_stay=False)
            self._note_removals(branches[1], lost[1], asides_stay=True)
            self._check_deltas(*branches)
        return merged

    def _decoded(self, entry: Entry) -> dict[str, Any]:
        found = {}
        self.deltas.update(self.values.decode(entry["metadata"]).get("counters_since_delta_snapshot", ()))
        for channel, encoded in entry["values"].items():
            talks = channel == self.rules.messages
            if channel.startswith(CONTROL) or (talks and self.values.is_conversation(encoded)):
                continue
            value = self.values.decode(encoded)
            if is_snapshot(value):
                self.deltas.add(channel)
            elif not (talks and entry.get("legacy") and type(value) is list and all(map(as_message, value))):
                found[channel] = value
        return found

    def _note_removals(self, branch: AbstractSet[Place], lost: AbstractSet[str], asides_stay: bool) -> None:
        """A removal does not count if its step wrote something which the merge drops, such as a summary."""
        names, asides, channel = self.values.names, self.values.asides, self.rules.messages
        for entry in (self.archive.checkpoints[place] for place in branch):
            parent = self.archive.checkpoints.get((entry["ns"], entry["parent"]))
            if not parent or entry.get("left") == parent.get("left"):
                continue
            had = asides(parent["values"].get(channel, []))
            added = any(had.get(name) != one for name, one in asides(entry["values"].get(channel, [])).items())
            counts = all(entry["versions"].get(one) == parent["versions"].get(one) for one in lost)
            removed = set(names(entry.get("left", []))) - set(names(parent.get("left", [])))
            self._removed[counts and (asides_stay or not added)].update(removed)

    def _check_deltas(self, ours: AbstractSet[Place], theirs: AbstractSet[Place]) -> None:
        """The writes of both branches are applied in turn. That loses some if one replaces all, or a task ran twice.

        An update of the earlier branch is lost too, except for its new messages: `update_state` stores a snapshot and
        no writes.
        """
        earlier = (self.archive.checkpoints[place] for place in ours)
        updates = [one for one in earlier if self.values.decode(one["metadata"]).get("source") == "update"]
        self.conflicts.update(self.deltas.intersection(channel for one in updates for channel in one["values"]))
        for channel in self.deltas:
            first, second = self._updates(channel, ours), self._updates(channel, theirs)
            if (first and any(_overwrites(one) for some in second.values() for one in some)) or first.keys() & second:
                self.conflicts.add(channel)
        self.unmerged.update(self.conflicts & self.deltas - {self.rules.messages})  # the session has all messages

    def _channel(
        self, name: str, sides: tuple[Any, ...], ours: AbstractSet[Place], theirs: AbstractSet[Place]
    ) -> tuple[Any, bool]:
        """The merged value, and whether it was chosen in a conflict."""
        base, earlier, later = sides
        if earlier is ABSENT or self._same(earlier, base):
            return later, False
        if self._same(later, base):
            return earlier, False
        channel = self.rules.channels.get(name)
        reduce: Callable[[Any, Mapping[str, Sequence[Any]]], Any] | None
        reduce = partial(_reduce, channel) if hasattr(channel, "operator") else None
        # A worker of 0.2.0 makes a branch without any cut, and its program names no channels. Most reducers add.
        old = any(self.archive.checkpoints[place].get("legacy") for place in (*ours, *theirs))
        if old and channel is None and type(base) in (list, int, float) and base:
            reduce = _add
        if reduce:
            first, second = self._updates(name, ours), self._updates(name, theirs)
            # The reducer is sound if no task counts twice, and each side is the result of its updates alone.
            if first.keys().isdisjoint(second) and all(
                self._same(reduce(base, updates), side) for updates, side in ((first, earlier), (second, later))
            ):
                return reduce(earlier, second), False
        elif (channel is not None or self._same(later, {})) and self._same(earlier, later):
            return later, False
        if self.rules.on_conflict:
            conflict = Conflict(self.thread_id, name, None if base is ABSENT else base, earlier, later)
            return self.rules.on_conflict(conflict), True
        self.conflicts.add(name)
        if not old and (reduce or not self.rules.channels):  # without the channels, any of them may have a reducer
            self.unmerged.add(name)
        return later, True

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


def _overwrites(update: Any) -> bool:
    """Whether an update replaces the whole value."""
    if type(update) is list:
        return any(isinstance(one, BaseMessage) and one.id == "__remove_all__" for one in update)
    return type(update).__name__ == "Overwrite" or (isinstance(update, dict) and "__overwrite__" in update)


def _add(value: Any, updates: Mapping[str, Sequence[Any]]) -> Any:
    """Applies updates as `operator.add` does. The result is ABSENT if one of them has another type."""
    for update in (one for some in updates.values() for one in some):
        if type(update) is not type(value):
            return ABSENT
        value = value + update
    return value


def _reduce(channel: Any, value: Any, updates: Mapping[str, Sequence[Any]]) -> Any:
    """Applies updates as the graph does. The result is ABSENT if one of them goes around the reducer."""
    state = (
        type(channel)(channel.typ, channel.operator) if value is ABSENT else channel.from_checkpoint(deepcopy(value))
    )
    for update in (one for some in updates.values() for one in some):
        if _overwrites(update):
            return ABSENT
        state.update([deepcopy(update)])
    return state.get() if state.is_available() else ABSENT
