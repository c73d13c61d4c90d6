"""Builds LangGraph's checkpoints from a thread. It does no IO."""

import hashlib
from collections.abc import Collection, Sequence
from typing import Any, cast

from langchain_core.messages import BaseMessage
from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import CheckpointTuple

from .archive import INTERRUPT, Entry, Lacking, Place, place_of, text_of
from .calls import open_caller, paired, unredacted, with_rivals
from .deltas import lineage
from .merge import CONTROL, Merge, Rules
from .messages import from_stored
from .publishing import START
from .run import SEEN
from .thread import Thread, Visit
from .values import Values, is_snapshot

BEGINNING = "00000000-0000-6000-8000-"  # of the id of a state that has messages and no checkpoint yet
# Begins a key of channel_versions that says what the reader has merged into a state. LangGraph hands the key on to the
# next checkpoint, so the writer learns what this very run has seen, whatever has arrived since.
NOTE = "__causeway__"
READ = NOTE + "read"  # begins another such key, which says what revisions of the messages were read; see `edits`
UNIQUE = 16  # characters of an id that no other text has by chance
FIRST_VERSION = f"{0:032}.0"


def config_of(thread: str, ns: str, id: str) -> RunnableConfig:
    return {"configurable": {"thread_id": thread, "checkpoint_ns": ns, "checkpoint_id": id}}


class Reader:
    def __init__(self, id: str, thread: Thread, values: Values, rules: Rules) -> None:
        self.id, self.thread, self.values, self.rules = id, thread, values, rules
        self._deferred: set[str] = set()  # messages that stay out of the latest state

    def stored(self, entry: Entry, latest: bool = False) -> CheckpointTuple:
        """A checkpoint as it was written. For the ``latest`` state the conversation is left to the caller."""
        decode, (ns, id) = self.values.decode, place_of(entry)
        at, skipped = (None, self.rules.messages) if latest else (id, None)
        checkpoint = decode(entry["checkpoint"])
        checkpoint["channel_versions"] = dict(entry["versions"])
        checkpoint["channel_values"] = {key: decode(one, at) for key, one in entry["values"].items() if key != skipped}
        if not ns and type(messages := checkpoint["channel_values"].get(channel := self.rules.messages)) is list:
            messages = unredacted(messages, self.thread.conversation, entry.get("turn"))
            checkpoint["channel_values"][channel] = paired(messages, self.thread.conversation, entry.get("closed", ()))
        metadata = decode(entry["metadata"])
        metadata.update({name: entry[name] for name in ("unresolved", "turn") if name in entry})
        return CheckpointTuple(
            config_of(self.id, ns, id),
            checkpoint,
            metadata,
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

    def unseen(self, kept: Collection[str] = ()) -> list[str]:
        """The messages that the latest checkpoint lacks, and that no branch has dropped."""
        if not self.rules.messages or not (heads := self.heads()):
            return []
        stored, names = heads[0]["values"], self.values.names
        seen = set(names([self.thread.archive.own(head).get("left", []) for head in heads])).difference(kept)
        seen.update(names(stored.get(self.rules.messages, [])))
        new = [name for name, line in self.thread.conversation.lines.items() if name not in seen and line.shown]
        pending = [stored.get(START, []), *(one for _, _, one in self.thread.archive.writes(place_of(heads[0])))]
        return [] if set(new) <= set(names(pending)) else new  # LangGraph applies those itself when the run goes on

    def waiting(self) -> list[Entry]:
        """The checkpoints of other branches that wait at an interrupt. The latest state does not have their tasks."""
        archive, heads = self.thread.archive, self.heads()
        listed = [id for head in heads for id in head.get("unresolved", {}).get(INTERRUPT, ())]
        if listed:
            self.need_history()
        others = [*heads[1:], *(archive.checkpoints[at] for id in listed if (at := ("", id)) in archive.checkpoints)]
        return list({one["id"]: one for one in others if archive.waits(one)}.values())

    def need_history(self) -> None:
        if self.thread.version and not self.thread.whole:
            raise Lacking("the earlier checkpoints are not read")

    def latest(self, named: bool, has_input: bool, paused: bool = False) -> CheckpointTuple | None:
        """The latest checkpoint, with what other sites and other programs have added to the thread.

        ``named`` says that the caller has asked for this very checkpoint, and not for the latest one. With ``paused``,
        the state is the one at which its run stopped: later messages and other branches are left to the next run.
        """
        if not (heads := self.heads()):
            return None
        found, merge = self.stored(heads[0], latest=True), Merge(self.id, self.values, self.rules)
        values, versions = found.checkpoint["channel_values"], found.checkpoint["channel_versions"]
        note: dict[str, Any] = {}
        if paused:
            heads, lines = heads[:1], self.thread.conversation.lines
            self._deferred = {name for name, line in lines.items() if line.stored["role"] != "tool"}
            if self.later():
                note["deferred"] = True
        if len(heads) > 1:
            values.update(merge.of(heads))
            for name in (*values, *(name for name in merge.deltas for head in heads if name in head["versions"])):
                versions.setdefault(name, FIRST_VERSION)
                if name in merge.deltas:
                    values.pop(name, None)  # LangGraph then asks for the writes of all branches
            note["merged"] = [head["id"] for head in heads[1:]]
            if merge.unmerged:
                note["unmerged"] = sorted(merge.unmerged)
        if channel := self.rules.messages:
            self._weave(channel, heads, values, merge, note, has_input)
            if "seen" in note:
                versions.setdefault(channel, FIRST_VERSION)
        waiting = self.waiting()
        if len(heads) > 1 or waiting or "unresolved" in heads[0]:
            self._list_conflicts(found, heads, merge.conflicts, waiting, note)
        if waiting and not named:
            self._guard(found, heads[0], waiting, note)
        if note:
            versions[NOTE + text_of({"of": heads[0]["id"], **note})] = ""
        if told := {key: note[key] for key in ("merged", "unmerged", "woven", "waiting") if key in note}:
            found.config["configurable"][SEEN] = text_of({"of": heads[0]["id"], **told})
        return found

    def later(self) -> list[str]:
        """The messages that a paused run resumes without. It does get the results of its tool calls."""
        heads, channel, unseen = self.heads()[:1], self.rules.messages, self.unseen()
        if unseen and channel and not isinstance(self.values.resolve(heads[0]["values"].get(channel, {})), list):
            known = self._in_delta(channel, heads)
            unseen = [name for name in unseen if name not in known]
        return [name for name in unseen if self.thread.conversation.role(name) != "tool"]

    def in_state(self, entry: Entry, names: Sequence[str]) -> list[str]:
        """Those of some messages that a run from a checkpoint reads."""
        channel, stored = self.rules.messages, entry["values"]
        if not names or not channel:
            return []
        if isinstance(self.values.resolve(stored.get(channel, {})), list):
            written = self.thread.archive.written(entry, channel)
            known = set(self.values.names([stored[channel], stored.get(START, []), written]))
        else:
            known = self._in_delta(channel, [entry])
        return [name for name in names if name in known]

    def _list_conflicts(
        self, found: CheckpointTuple, heads: list[Entry], names: set[str], waiting: list[Entry], note: dict[str, Any]
    ) -> None:
        ids, metadata = [head["id"] for head in heads], cast(dict[str, Any], found.metadata)
        if len(heads) > 1:
            names = names | self.thread.split_subgraphs() | ({INTERRUPT} if waiting else set())
            if names:
                metadata["conflicts"] = note["conflicts"] = dict.fromkeys(sorted(names), ids)
        unresolved: dict[str, list[str]] = {}
        for listed in (*(head.get("unresolved", {}) for head in heads), note.get("conflicts", {})):
            for name, sides in listed.items():
                unresolved[name] = sorted({*unresolved.get(name, ()), *sides}, reverse=True)
        unresolved[INTERRUPT] = [one["id"] for one in waiting]
        note["unresolved"] = {name: sides for name, sides in sorted(unresolved.items()) if sides}
        metadata.pop("unresolved", None)
        if note["unresolved"]:
            metadata["unresolved"] = dict(note["unresolved"])

    def _guard(self, found: CheckpointTuple, head: Entry, waiting: list[Entry], note: dict[str, Any]) -> None:
        """Keeps a decision that names no interrupt from reaching a task. It may be meant for another branch."""
        archive, values = self.thread.archive, found.checkpoint["channel_values"]
        note["waiting"] = [one["id"] for one in waiting]
        if archive.waits(head):
            note["waiting"].insert(0, head["id"])
        others = [(*write[:2], self.values.decode(write[2])) for one in waiting for write in archive.interrupts(one)]
        if others and archive.interrupts(head):  # LangGraph refuses such a decision if it knows of several interrupts
            cast(list[Any], found.pending_writes).extend(others)
        else:
            for channel in [channel for channel in values if channel.startswith(CONTROL)]:
                del values[channel]
        cast(dict[str, Any], found.metadata)["unresolved"][INTERRUPT] = note["waiting"]

    def _weave(
        self, channel: str, heads: list[Entry], values: dict[str, Any], merge: Merge, note: dict[str, Any], fresh: bool
    ) -> None:
        """Puts the conversation into the values. The note gets the messages that were added, or that others dropped."""
        head, conversation = heads[0], self.thread.conversation
        items = self.values.resolve(head["values"].get(channel, []))
        if channel not in values and channel not in merge.deltas and not isinstance(items, list):
            values[channel] = self.values.decode(items)
        replayed = channel in merge.deltas or (channel not in head["values"] and channel in head["versions"])
        if replayed or is_snapshot(values.get(channel)):
            return self._weave_delta(channel, heads, values, note, fresh)
        if channel not in values:
            state = [(name or self.values.name(one), one) for name, one in self.values.named(items)]
        elif type(values[channel]) is list:
            state = [(self.values.name(one), one) for one in values[channel]]
        else:
            return None
        dropped = set(self.values.names([other.get("left", []) for other in heads[1:]])) - merge.kept
        state = [(name, one) for name, one in state if name not in dropped]
        names, messages = [name for name, _ in state], [one for _, one in state]
        closed = {name for one in heads for name in one.get("closed", ())}
        if (caller := open_caller(messages)) and fresh:
            closed.add(caller)
        present = set(names)
        new = [name for name in self.unseen(merge.kept) if name not in present and name not in self._deferred]
        while len(heads) > 1 and head.get("legacy") and names and not names[-1]:
            names.pop()  # an old worker's turns are not in the session, and follow those of the earlier branch
        first = self._fixed(names, values, channel) if len(heads) > 1 else 0
        placed = conversation.weave(names, new, first, caller in closed) if new else {}
        for at in sorted(placed, reverse=True):
            messages[at:at] = [from_stored(conversation.lines[name].at()) for name in placed[at]]
        if placed and len(heads) > 1:
            messages = self._behind_named(messages, present, heads[1:], values, caller)
        if unplaced := set(new).difference(*placed.values()):
            merge.conflicts.update(f"call:{id}" for id in with_rivals(messages, conversation, unplaced))
        if not caller:
            messages += self._said_in_legacy(channel, heads[1:], messages)
        if messages or channel in head["values"]:
            values[channel] = paired(messages, conversation, closed)
        if seen := dropped.union(*placed.values()):
            note["seen"] = self.values.encode_names(seen)
            if channel not in head["values"]:  # the channel may turn out to be a DeltaChannel
                note["woven"] = note["seen"]
        return None

    def _fixed(self, names: Sequence[str | None], values: dict[str, Any], channel: str) -> int:
        """How many messages at the beginning take no others between them.

        These are a summary, and all up to a message that another channel names, such as the last summarized one.
        """
        others = repr([value for name, value in values.items() if name != channel and not name.startswith(CONTROL)])
        named = (at + 1 for at, name in enumerate(names) if name and len(name) >= UNIQUE and name in others)
        return max([next((at for at, name in enumerate(names) if name), len(names)), *named])

    def _behind_named(
        self, messages: list[Any], present: Collection[Any], others: list[Entry], values: Entry, caller: str | None
    ) -> list[Any]:
        """If a channel names a message of an earlier branch, moves the turns which that branch lacks behind it."""
        channel, names = self.rules.messages or "", [self.values.name(one) for one in messages]
        fixed = self._fixed(names, values, channel)
        branches = (set(self.values.names(other["values"].get(channel, []))) for other in others)
        known = next((one for one in branches if fixed and names[fixed - 1] in one), None)
        if not known or names[fixed - 1] in present:
            return messages
        asks = [bool(name) and self.thread.conversation.role(name) == "user" for name in names]
        end = next((at for at in range(fixed, len(names)) if asks[at] or (caller and names[at] == caller)), len(names))
        stay, moved, moves = list[Any](), list[Any](), False
        for at in range(end):
            moves = names[at] not in known and (asks[at] or moves)
            (moved if moves else stay).append(messages[at])
        return [*stay, *moved, *messages[end:]]

    def _said_in_legacy(self, channel: str, others: Sequence[Entry], state: Sequence[Any]) -> list[Any]:
        """The messages that workers of release 0.2.0 have added in other branches. The session does not have those."""
        known = {getattr(message, "id", None) for message in state}
        lists = (self.values.decode(one["values"].get(channel, [])) for one in others if one.get("legacy"))
        messages = (one for some in lists if type(some) is list for one in some if isinstance(one, BaseMessage))
        return [one for one in messages if one.id not in known and not self.values.name(one)]

    def _in_delta(self, channel: str, heads: list[Entry]) -> set[str]:
        """The messages that a DeltaChannel has had."""
        self.need_history()
        archive, visited = self.thread.archive, set[Place]()
        written = [[head.get("left", []), head["values"].get(START, [])] for head in heads]
        for entry in (one for head in heads for one in lineage(archive, head, visited)):
            written.append([value for _, name, value in archive.writes(place_of(entry)) if name == channel])
        return set(self.values.names(written))

    def _weave_delta(
        self, channel: str, heads: list[Entry], values: dict[str, Any], note: dict[str, Any], fresh: bool
    ) -> None:
        """Notes the messages that no task has written. They are added at the end; see `deltas.history`."""
        conversation, known = self.thread.conversation, self._in_delta(channel, heads) | self._deferred
        new = [name for name, line in conversation.lines.items() if name not in known and line.shown]
        last = next((name for name in reversed(conversation.lines) if name in known), None)
        open_calls = not all(conversation.results().get(conversation.caller(last) or "", {}).values())
        if new and (fresh or not open_calls) and (names := conversation.weave([], new, 0, True)[0]):
            note["seen"] = self.values.encode_names(names)
            note["woven"] = [{"span": [name, name]} for name in names]
            values.pop(channel, None)
