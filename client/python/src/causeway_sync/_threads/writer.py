"""Turns checkpoints and the writes of tasks into messages and entries. It does no IO."""

from __future__ import annotations

import json
import secrets
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from langchain_core.messages import BaseMessage, BaseMessageChunk
from langgraph.checkpoint.base import WRITES_IDX_MAP, ChannelVersions, Checkpoint

from .._questions import by_saver
from .archive import Entry, Place
from .messages import equal, from_stored, name_of, to_stored
from .reader import BEGINNING, NOTE, START
from .thread import Draft, Thread, Visit
from .values import Values, as_message


@dataclass(frozen=True)
class Task:
    """What a task wrote."""

    id: str
    path: str
    writes: Sequence[tuple[str, Any]]


class Writer:
    """Fills one draft. ``channel`` is the one that holds the conversation, if any does."""

    def __init__(self, thread: Thread, values: Values, channel: str | None, draft: Draft) -> None:
        self.thread, self.values, self.channel, self.draft = thread, values, channel, draft
        self.conversation = thread.conversation
        self.state: list[str] = []  # the messages that a new one follows
        self.left: set[str] = set()  # the messages that the state has dropped

    def checkpoint(
        self,
        after: tuple[str, str | None],
        checkpoint: Checkpoint,
        metadata: Mapping[str, Any],
        changed: ChannelVersions,
        fork: Visit | None,
    ) -> None:
        """Adds a checkpoint after a parent in a namespace."""
        (ns, parent_id), values = after, self.values
        parent = self.thread.archive.checkpoints.get((ns, parent_id or ""), {})
        note, versions, rest = _split(checkpoint)
        over = set(fork[0] if fork else ())
        if ns or not parent_id:
            over.update(head["id"] for head in self.thread.heads(ns))
        merges = "merged" in note and note["of"] == parent_id
        if merges and note["conflicts"]:
            metadata = {**metadata, "conflicts": note["conflicts"]}
        entry: Entry = {"kind": "checkpoint", "ns": ns, "id": checkpoint["id"], "at": self.thread.tick()}
        entry["parent"] = None if not parent_id or parent_id.startswith(BEGINNING) else parent_id
        entry.update(checkpoint=values.dump(rest), versions=versions, metadata=values.dump(metadata), values={})
        if merges:
            entry["merged"] = note["merged"]
        if over := over - {parent_id, checkpoint["id"]}:
            entry["over"] = sorted(over)
        if ":" in ns and (root := (metadata.get("parents") or {}).get("")):
            entry["root"] = root
        if self.channel and not ns:
            seen = [*note.get("seen", ()), *(fork[1] if fork else ())]
            self._conversation(entry, checkpoint["channel_values"], parent, seen)
        for channel, value in checkpoint["channel_values"].items():
            former = parent.get("values", {}).get(channel)
            if channel in entry["values"]:
                continue
            if former is not None and not (channel in changed or merges or parent.get("legacy")):
                entry["values"][channel] = former
            else:
                entry["values"][channel] = values.shorten(values.encode(value), former)
        self.draft.entries.append(self.thread.archive.pack(entry))

    def _conversation(self, entry: Entry, given: Mapping[Any, Any], parent: Entry, seen: list[Any]) -> None:
        """Stores the messages of the state, and notes which of the session's messages the state has dropped."""
        values, messages = self.values, given.get(self.channel)
        former = parent.get("values", {}).get(self.channel, [])
        if type(messages) is list:
            known = values.names([former, *(one for one in seen if one["span"][1] in self.conversation.lines)])
            names = self._names(messages, known)
            self.left = {*known, *values.names(parent.get("left", []))}
            if parent and START not in given:  # new input discards the writes of an unfinished step
                self.left.update(self._written(("", parent["id"])))
            self.left.difference_update(names)
            self.state = [name for name in names if name and name in self.conversation.lines]
            for value, name in zip(messages, names, strict=True):
                if name and name in self.conversation.lines:
                    self._replace(value, name, entry["id"])
                elif name and (message := as_message(value)):
                    self._append(message, name)
            names = [name if name in self.conversation.lines else None for name in names]
            entry["values"][self.channel] = values.shorten(values.encode_list(messages, names), former)
        else:
            self.left = set(values.names([parent.get("left", []), *seen]))
        if type(given.get(START)) is dict:
            self._publish(given[START].get(self.channel))
        if self.left:
            entry["left"] = values.shorten(values.encode_names(self.left), parent.get("left"))

    def _names(self, messages: Sequence[Any], known: Sequence[str]) -> list[str | None]:
        """The ids of a list's messages in the session. Reducers other than add_messages leave messages without one."""
        names: list[str | None] = []
        unused = {name: self.conversation.lines[name] for name in known if name.startswith("lc-")}
        for value in messages:
            if not (message := as_message(value)):
                names.append(None)
            elif message.id:
                names.append(name_of(message.id))
            else:
                said = to_stored(message, "")
                alike = (
                    name
                    for name, line in unused.items()
                    for one in (line.stored, *line.earlier)
                    if (one["role"], one.get("content")) == (said["role"], said["content"])
                )
                name = next(alike, "lc-" + secrets.token_hex(12))
                unused.pop(name, None)
                names.append(name)
        return names

    def _written(self, place: Place) -> list[str]:
        writes = self.thread.archive.writes(place)
        return self.values.names([value for _, channel, value in writes if channel == self.channel])

    def resume(self, checkpoint: Entry) -> None:
        """Has new messages follow those of a stored checkpoint and its finished tasks."""
        stored = checkpoint["values"]
        self.state = self.values.names([stored.get(self.channel, []), stored.get(START, [])])
        self.state += self._written((checkpoint["ns"], checkpoint["id"]))
        self.left = set(self.values.names(checkpoint.get("left", [])))

    def task(self, place: Place, task: Task, publish: bool) -> None:
        writes = []
        for at, (channel, value) in enumerate(task.writes):
            if publish and channel == self.channel and not place[0]:
                self._publish(value)
            writes.append([WRITES_IDX_MAP.get(channel, at), channel, self.values.shorten(self.values.encode(value))])
        entry = {"kind": "writes", "ns": place[0], "id": place[1], "at": self.thread.tick()}
        self.draft.entries.append(
            self.thread.archive.pack({**entry, "task": task.id, "path": task.path, "writes": writes})
        )

    def _publish(self, update: Any) -> None:
        """Appends the new messages of an update, up to the first one that the reducer has yet to complete."""
        for value in update if type(update) is list else [update]:
            if getattr(value, "type", None) == "remove":
                continue
            message = as_message(value)
            if not message or not message.id or isinstance(message, BaseMessageChunk):
                return
            if name_of(message.id) not in self.conversation.lines:
                self._append(message, name_of(message.id))

    def _append(self, message: BaseMessage, name: str) -> None:
        if self.draft.inline:
            return
        stored, cautious = to_stored(message, name), self.draft.cautious
        if call := stored.get("tool_call_id"):
            waits = any(calls.get(call) == [] for calls in self.conversation.results().values())
            if cautious or not waits:  # a node refuses a second result, as after time travel, and one without a call
                stored["metadata"]["langchain"]["tool_call_id"] = stored.pop("tool_call_id")
        after = self.state[-1] if self.state and not cautious else None
        if parent := self.conversation.parent_for(after, self.left):
            stored["parent"] = parent
        self.conversation.add(stored)
        self.draft.appended.append(name)
        self.state.append(name)

    def _replace(self, message: Any, name: str, checkpoint: str) -> None:
        """Edits a message that the state has replaced. What an edit cannot change stays in the checkpoint."""
        line, draft = self.conversation.lines[name], self.draft
        if type(message) is dict or line.stands_for(message):
            return
        if draft.cautious or not line.shown or name in draft.edited or name in draft.appended:
            return
        new, metadata = to_stored(message, name), line.stored.get("metadata")
        moved = {key: new[key] for key in ("name", "tool_call_id") if key in new and new[key] != line.stored.get(key)}
        extras = {**new["metadata"]["langchain"], **moved, "checkpoint": checkpoint}
        if not by_saver(line.stored):
            extras["foreign"] = True
        metadata = {**(metadata if isinstance(metadata, dict) else {}), "langchain": extras}
        edited = {**line.stored, "content": new["content"], "metadata": metadata}
        if new["content"] != line.stored.get("content") or equal(from_stored(edited), message):
            draft.edited[name] = line.stored
            line.revise(edited)


def _split(checkpoint: Checkpoint) -> tuple[dict[str, Any], ChannelVersions, dict[str, Any]]:
    """The reader's note, the versions of the channels, and the other fields except for the values."""

    def real(versions: ChannelVersions) -> ChannelVersions:
        return {key: version for key, version in versions.items() if not key.startswith(NOTE)}

    versions = checkpoint["channel_versions"]
    note: dict[str, Any] = next((json.loads(key[len(NOTE) :]) for key in versions if key.startswith(NOTE)), {})
    rest = {key: value for key, value in checkpoint.items() if key not in ("channel_values", "channel_versions")}
    rest["versions_seen"] = {node: real(seen) for node, seen in checkpoint["versions_seen"].items()}
    return note, real(versions), rest
