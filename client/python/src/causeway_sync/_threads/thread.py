"""What is known of a thread, and which writes bring its session up to date. It does no IO."""

import itertools
import secrets
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from .archive import KEPT, KEY, PIECE, Archive, Entry, Place, before, place_of
from .conversation import Conversation
from .items import item_members
from .messages import Stored, id_of_copy

type Write = dict[str, Any]  # of a batch
type Visit = tuple[list[str], list[Any]]  # the heads and the encoded messages that a fork would replace

PRUNE = "prune-"  # begins the key that lets nodes free the patches of all writers but the one that follows it
MOST_ITEMS = 256  # messages or values in one write
BULK = 32 << 20  # characters of a patch that is meant to go into a file
FIELDS = ("id", "role", "content", "name", "tool_calls", "tool_call_id", "parent", "metadata")


@dataclass
class Draft:
    """What one call adds to a thread. The messages are in the conversation already; `Thread.undo` takes them out."""

    cautious: bool = False
    """A node has refused the messages: write them so that they close no call, and replace or edit nothing."""
    inline: bool = False
    """The token may not append the messages: keep new ones inside the entries."""
    bulk: bool = False
    """The context is full: write the whole state in large patches, which a node keeps in files."""
    pruned: list[str] | None = None
    """The keys of earlier patches, if nodes are to free those. `entries` then has all that the history still needs."""
    entries: list[str] = field(default_factory=list)
    appended: list[str] = field(default_factory=list)
    edited: dict[str, Stored] = field(default_factory=dict)  # as they were before
    redacted: list[str] = field(default_factory=list)


def rank_of(entry: Entry) -> tuple[int, str]:
    """A list gives the checkpoint of the highest rank first."""
    return entry["at"], entry["id"]


def _new_writer() -> str:
    """Begins the keys that one copy of a thread writes, so no other site overwrites them."""
    return KEPT + secrets.token_hex(4)


class Thread:
    """One session, as of ``version``."""

    def __init__(self, secret: bytes) -> None:
        self.archive = Archive(secret)
        self.conversation = Conversation()
        self.version = ""  # empty if the node has no such session
        self.slots: dict[str, str] = {}  # what the context holds; "" for a key with a conflict
        self.used: set[str] = set()  # the keys whose last patch has entries
        self.pruned: set[Place] = set()  # the deleted checkpoints that nodes were told to free
        self.live: set[str] = set()  # the entries of the latest state
        self.labelled = False  # the session has the label waiting.approval
        self.taken_over = False  # by a person
        self.whole = False  # the history was read
        self.legacy: dict[str, Entry] = {}
        self.legacy_messages: list[str] = []
        self.unsent_messages: set[str] = set()  # known from another node
        self.unsent_entries: set[str] = set()
        self.visited: dict[str, Visit] = {}  # by the id of an earlier checkpoint that was asked for
        self.writer = _new_writer()
        self._clock = 0

    def note_patch(self, slots: Mapping[str, Any]) -> None:
        """Keeps `used` and `pruned` up to date. Patches come in the order of the changes."""
        if any(slots.values()):
            self.used.update(slots)
        else:
            self.used.difference_update(slots)
        if any(key.startswith(PRUNE) for key in slots):
            self.pruned = set(self.archive.deleted)

    def tick(self) -> int:
        """Orders an entry after those of the latest state, also if the clock of an earlier writer was ahead."""
        known = (self.archive.entries[name].get("at", 0) for name in self.live)
        self._clock = max(time.time_ns() // 1_000_000, self._clock + 1, max(known, default=0) + 1)
        return self._clock

    def heads(self, ns: str) -> list[Entry]:
        """The checkpoints that nothing continues or replaces, the latest first."""
        archive = self.archive
        live = (archive.entries[name] for name in self.live)
        places = {place_of(one) for one in live if one["kind"] == "checkpoint" and one["ns"] == ns}
        old = {place_of(one) for one in self.legacy.values() if one["kind"] == "checkpoint" and one["ns"] == ns}
        if old := old - archive.deleted:  # earlier releases did not tell a cut from time travel: the latest counts
            places.add(max(old | places))
        return [archive.checkpoints[one] for one in sorted(places - archive.continued - archive.deleted, reverse=True)]

    def newest_first(self) -> Iterator[Entry]:
        """All checkpoints, also deleted ones. `tick` puts a child before its parent, whatever their ids are."""
        return iter(sorted(self.archive.checkpoints.values(), key=rank_of, reverse=True))

    def older_than(self, id: str) -> Iterator[Entry]:
        """What `newest_first` gives after a checkpoint. An id that the thread lacks is compared with the others."""
        entries = self.newest_first()
        for entry in entries:
            if entry["id"] == id:
                return entries
        return (entry for entry in self.newest_first() if entry["id"] < id)

    def may_use_tail(self) -> bool:
        """Whether there is history to read, the node has all that is known of it, and the thread is ranked."""
        ranked = any(head.get("ranked") for head in self.heads(""))
        return bool(self.version) and not self.whole and not self.unsent_entries and ranked

    def split_subgraphs(self) -> set[str]:
        """The subgraphs with a memory of their own that have several branches. Those are not merged."""
        spaces = {self.archive.entries[name].get("ns", "") for name in self.live}
        return {ns for ns in spaces if ns and ":" not in ns and len(self.heads(ns)) > 1}

    def move(self) -> None:
        """Prepares for a node that lacks some of what is known."""
        self.writer, self.version, self.slots = _new_writer(), "", {}
        self.unsent_messages = set(self.conversation.lines)
        self.unsent_entries = set(self.archive.entries)

    def undo(self, draft: Draft) -> None:
        for name, stored in draft.edited.items():
            line = self.conversation.lines[name]
            line.revise(stored)
            del line.earlier[-2:]
        for name in draft.appended:
            del self.conversation.lines[name]
        for name in set(draft.entries) - self.live - self.unsent_entries:
            self.archive.discard(name)

    def live_after(self, added: Sequence[str]) -> list[str]:
        """The entries that the context must hold: the heads, the writes of their tasks, and the values of both."""
        entries = {name: self.archive.entries[name] for name in (*added, *self.live)}
        ended: set[Place] = set()
        heads: dict[Place, str] = {}
        for name, one in entries.items():
            if one["kind"] == "checkpoint" and place_of(one) not in self.archive.deleted:
                ended.update(before(one))
                heads.setdefault(place_of(one), name)

        def over(place: Place) -> bool:
            return place in ended or place in self.archive.continued or place in self.archive.deleted

        # One call of a subgraph is over with the step of the root graph that made the call. The newest checkpoint stays
        # all the same, because `tick` and `tail` rely on finding that checkpoint in the context.
        older = sorted(heads, key=lambda place: rank_of(entries[heads[place]]))[:-1]
        ended.update([place for place in older if over(("", entries[heads[place]].get("root", "")))])
        tasks = [name for name, one in entries.items() if one["kind"] == "writes"]
        old = {place_of(one) for one in self.legacy.values()}
        kept = [name for name in tasks if (place := place_of(entries[name])) in heads or place in old]
        return self.archive.with_values(one for one in (*kept, *heads.values()) if not over(place_of(entries[one])))

    def message_writes(self, draft: Draft) -> Iterator[Write]:
        lines = self.conversation.lines
        names: dict[str, None] = {}
        for name in (one for one in lines if one in self.unsent_messages):  # each one after its parent
            chain = [name]
            while (up := self.conversation.parent(chain[-1])) and up in self.unsent_messages and up not in names:
                chain.append(up)
            names.update(dict.fromkeys(reversed(chain)))

        def held(name: str) -> str:
            return str(lines[name].stored.get("held", name))

        bodies = []
        for name in (*names, *draft.appended):
            stored = lines[name].stored
            body = item_members(stored) or {"content": ""}
            body.update({key: stored[key] for key in FIELDS if key in stored}, id=id_of_copy(name))
            if body["id"] != name:  # the mark keeps a copy from being a new question
                stored["held"], body["metadata"] = body["id"], body.get("metadata") or {"langchain": {}}
            parent = body.pop("parent", None)
            bodies.append({**body, "parent": held(parent)} if parent in lines else body)
        for lot in lots(bodies, MOST_ITEMS, 4 * PIECE):
            yield {"type": "append", "body": {"messages": lot}}
        for name in draft.edited:
            body = {key: lines[name].stored[key] for key in ("content", "metadata")}
            yield {"type": "edit", "message": held(name), "body": body}
        for name in (*(held(one) for one in names if lines[one].stored.get("redacted")), *draft.redacted):
            yield {"type": "redact", "message": name}

    def context_writes(
        self, live: Sequence[str], added: Iterable[str], bulk: bool
    ) -> tuple[list[Write], dict[str, str]]:
        """The patches that store some entries and leave the ``live`` ones, and the context after these patches.

        Other nodes may see the patches one by one. So values come before checkpoints, and removals last. Keys are used
        again, because a node keeps a record of each key that was removed. An entry that is only for the history passes
        through a key with "-".
        """
        pieces, held = self.archive.pieces, set(self.slots.values())
        wanted = dict.fromkeys(piece for name in live for piece in pieces(name))
        passing = [piece for name in added for piece in pieces(name) if piece not in wanted and piece not in held]
        free = (key for n in itertools.count() if (key := f"{self.writer}{n}") not in self.slots)
        new = {next(free): piece for piece in wanted if piece not in held}
        patches: list[dict[str, str | None]] = [
            {f"{self.writer}-{n}": piece for n, piece in enumerate(lot)} for lot in lots(passing, 16, PIECE)
        ]
        gone = {key: None for patch in patches for key in patch}
        gone.update({key: None for key, piece in self.slots.items() if piece not in wanted})
        # To remove a key that is not shown does nothing, so a conflict is first settled by a write.
        settled = {key: "" for key, piece in self.slots.items() if not piece}
        written = ({key: piece for key, piece in self.slots.items() if piece in wanted} if bulk else {}) | new
        stages: list[Mapping[str, str | None]] = [written | settled, gone] if settled else [written | gone]
        patches += [dict(lot) for stage in stages for lot in lots(stage.items(), MOST_ITEMS, BULK if bulk else PIECE)]
        slots = {key: piece for key, piece in self.slots.items() if key not in gone}
        return [{"type": "patch", "body": {KEY: patch}} for patch in patches], {**slots, **new}

    def pruning_writes(
        self, live: Sequence[str], added: Iterable[str], draft: Draft
    ) -> tuple[list[Write], dict[str, str]]:
        """Like `context_writes`, but writes all entries again under new keys, and then lets nodes free earlier patches.

        A node frees a patch only if each of its keys was written again, so the keys that were removed are removed anew.
        """
        self.writer, before = _new_writer(), self.slots
        try:
            self.slots = dict.fromkeys(before, "pruned")
            writes, slots = self.context_writes(live, added, draft.bulk)
        finally:
            self.slots = before
        removed = [key for key in draft.pruned or () if not before.get(key)]
        for keys in (*lots(removed, MOST_ITEMS, PIECE), [PRUNE + self.writer]):
            writes += ({"type": "patch", "body": {KEY: dict.fromkeys(keys, value)}} for value in ("", None))
        return writes, slots


def lots(items: Iterable[Any], count: int, size: int) -> Iterator[list[Any]]:
    """Splits items into lots of at most ``count``, and about ``size`` characters. A larger item comes alone."""
    lot: list[Any] = []
    used = 0
    for item in items:
        needs = len(ascii(item))
        if lot and (len(lot) == count or used + needs > size):
            yield lot
            lot, used = [], 0
        lot.append(item)
        used += needs
    if lot:
        yield lot
