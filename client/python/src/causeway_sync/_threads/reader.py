"""Builds LangGraph's checkpoints from a thread. It does no IO."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from typing import Any

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import CheckpointTuple, DeltaChannelHistory

from .archive import Entry, Lacking, place_of, text_of
from .merge import Merge, Rules
from .messages import from_stored
from .thread import Thread, Visit
from .values import Values

START = "__start__"
BEGINNING = "00000000-0000-6000-8000-"  # of the id of a state that has messages and no checkpoint yet
# Begins a key of channel_versions that says what the reader has merged into a state. LangGraph hands the key on to the
# next checkpoint, so the writer learns what this very run has seen, whatever has arrived since.
NOTE = "__causeway__"
FIRST_VERSION = f"{0:032}.0"


def config_of(thread: str, ns: str, id: str) -> RunnableConfig:
    return {"configurable": {"thread_id": thread, "checkpoint_ns": ns, "checkpoint_id": id}}


class Reader:
    def __init__(self, id: str, thread: Thread, values: Values, rules: Rules) -> None:
        self.id, self.thread, self.values, self.rules = id, thread, values, rules

    def stored(self, entry: Entry, latest: bool = False) -> CheckpointTuple:
        """A checkpoint as it was written. For the ``latest`` state the conversation is left to the caller."""
        decode, (ns, id) = self.values.decode, place_of(entry)
        at, skipped = (None, self.rules.messages) if latest else (id, None)
        checkpoint = decode(entry["checkpoint"])
        checkpoint["channel_versions"] = dict(entry["versions"])
        checkpoint["channel_values"] = {key: decode(one, at) for key, one in entry["values"].items() if key != skipped}
        return CheckpointTuple(
            config_of(self.id, ns, id),
            checkpoint,
            decode(entry["metadata"]),
            config_of(self.id, ns, entry["parent"]) if entry["parent"] else None,
            [(task, channel, decode(one, at)) for task, channel, one in self.thread.archive.writes((ns, id))],
        )

    def heads(self) -> list[Entry]:
        """The heads of the root graph. A conversation without checkpoints has an empty one."""
        heads = self.thread.heads("")
        first = next((line.stored for line in self.thread.conversation.lines.values() if line.shown), None)
        if heads or not first or not self.rules.messages:
            return heads
        id = BEGINNING + hashlib.sha256(f"{first['id']} {first.get('at')}".encode()).hexdigest()[:12]
        checkpoint = {"v": 4, "id": id, "ts": first.get("at", ""), "versions_seen": {}, "updated_channels": None}
        empty: Entry = {"ns": "", "id": id, "parent": None, "versions": {}, "values": {}}
        return [{**empty, "checkpoint": {"json": checkpoint}, "metadata": {"json": {"step": -2, "parents": {}}}}]

    def visit(self) -> Visit:
        return [head["id"] for head in self.thread.heads("")], self.values.encode_names(self.thread.conversation.lines)

    def unseen(self) -> list[str]:
        """The messages that the latest checkpoint lacks, and that no branch has dropped."""
        if not self.rules.messages or not (heads := self.heads()):
            return []
        stored, names = heads[0]["values"], self.values.names
        seen = set(names([stored.get(self.rules.messages, []), *(head.get("left", []) for head in heads)]))
        new = [name for name, line in self.thread.conversation.lines.items() if name not in seen and line.shown]
        pending = [stored.get(START, []), *(one for _, _, one in self.thread.archive.writes(place_of(heads[0])))]
        return [] if set(new) <= set(names(pending)) else new  # LangGraph applies those itself when the run goes on

    def latest(self) -> CheckpointTuple | None:
        """The latest checkpoint, with what other sites and other programs have added to the thread."""
        if not (heads := self.heads()):
            return None
        found = self.stored(heads[0], latest=True)
        values, versions = found.checkpoint["channel_values"], found.checkpoint["channel_versions"]
        note: dict[str, Any] = {}
        if len(heads) > 1:
            merge = Merge(self.id, self.values, self.rules)
            for name, value in merge.of(heads).items():
                values[name] = value
                versions.setdefault(name, FIRST_VERSION)
            ids = [head["id"] for head in heads]
            note.update(of=ids[0], merged=ids[1:], conflicts=dict.fromkeys(sorted(merge.conflicts), ids))
            if merge.conflicts:
                metadata: Any = {**found.metadata, "conflicts": note["conflicts"]}
                found = found._replace(metadata=metadata)
        if (channel := self.rules.messages) and (seen := self._weave(channel, heads, values)):
            note["seen"] = self.values.encode_names(seen)
            versions.setdefault(channel, FIRST_VERSION)
        if note:
            versions[NOTE + text_of(note)] = ""
        return found

    def _weave(self, channel: str, heads: Sequence[Entry], values: dict[str, Any]) -> set[str]:
        """Puts the conversation into the values. Returns the messages that were added, or that other heads dropped."""
        head = heads[0]
        if channel not in head["values"] and channel in head["versions"]:
            return set()  # a DeltaChannel
        items = self.values.resolve(head["values"].get(channel, []))
        if isinstance(items, list) and channel not in values:
            state = [(name or self.values.name(one), one) for name, one in self.values.named(items)]
        else:
            if channel not in values:
                values[channel] = self.values.decode(items)
            if type(values[channel]) is not list:
                return set()
            state = [(self.values.name(one), one) for one in values[channel]]
        dropped = set(self.values.names([other.get("left", []) for other in heads[1:]]))
        state = [(name, one) for name, one in state if name not in dropped]
        names, messages = [name for name, _ in state], [one for _, one in state]
        conversation, present = self.thread.conversation, set(names)
        new = [name for name in self.unseen() if name not in present]
        placed = conversation.weave(names, new) if new else {}
        for at in sorted(placed, reverse=True):
            messages[at:at] = [from_stored(conversation.lines[name].stored) for name in placed[at]]
        if messages or channel in head["values"]:
            values[channel] = messages
        return dropped.union(*placed.values())

    def deltas(self, entry: Entry | None, channels: Sequence[str]) -> dict[str, DeltaChannelHistory]:
        """What a DeltaChannel is built of: its last stored value, and the writes since, the oldest first."""
        archive, missing = self.thread.archive, set(channels)
        found: dict[str, DeltaChannelHistory] = {channel: {"writes": []} for channel in channels}
        while missing and entry and entry["parent"]:
            place = entry["ns"], entry["parent"]
            if place not in archive.checkpoints:
                if missing & entry["versions"].keys() and not entry.get("legacy"):
                    raise Lacking("a DeltaChannel needs earlier checkpoints, which the session does not have")
                break
            entry = archive.checkpoints[place]
            for task, channel, value in reversed(archive.writes(place)):
                if channel in missing:
                    found[channel]["writes"].append((task, channel, self.values.decode(value)))
            for channel in missing & entry["values"].keys():
                found[channel]["seed"] = self.values.decode(entry["values"][channel])
            missing -= entry["values"].keys()
        for one in found.values():
            one["writes"].reverse()
        return found
