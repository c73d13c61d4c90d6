"""Turns checkpoints and the writes of tasks into messages and entries. It does no IO."""

import json
import secrets
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from langchain_core.messages import BaseMessage, BaseMessageChunk
from langgraph.checkpoint.base import WRITES_IDX_MAP, ChannelVersions, Checkpoint

from .._errors import CausewayError, Stopped
from .._questions import by_saver
from .archive import INTERRUPT, Entry, Place, before, place_of
from .calls import is_stand_in, open_caller, with_stand_ins
from .deltas import history
from .edits import LOST, REDACTED, UNREAD, revision_of
from .items import as_chat, is_call
from .merge import CONTROL, Rules
from .messages import equal, from_stored, name_of, to_stored
from .publishing import START, at_rest, is_answer, upcoming
from .reader import BEGINNING, NOTE, READ
from .run import Run
from .thread import Draft, Thread, Visit
from .values import Values, as_message, is_snapshot, list_in_snapshot

NO_TOOL = "further result"  # the name of a result that is to close no call


@dataclass(frozen=True)
class Task:
    """What a task wrote."""

    id: str
    path: str
    writes: Sequence[tuple[str, Any]]


class Writer:
    """Fills one draft."""

    def __init__(self, thread: Thread, values: Values, rules: Rules, run: Run, draft: Draft) -> None:
        self.thread, self.values, self.rules, self.run, self.draft = thread, values, rules, run, draft
        self.channel = rules.messages
        self.conversation = thread.conversation
        self.state: list[str] = []  # the messages that a new one follows
        self.left: set[str] = set()  # the messages that the state has dropped
        self.aside: set[str] = set()  # the messages of the state that stay out of the session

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
        read = note if note.get("of") == parent_id else {}  # what the reader has added to the parent
        if read.get("deferred") and metadata.get("source") == "input":
            self._check_input(checkpoint["channel_values"].get(START))
        if "conflicts" in read:
            metadata = {**metadata, "conflicts": read["conflicts"]}
        entry: Entry = {"kind": "checkpoint", "ns": ns, "id": checkpoint["id"], "at": self.thread.tick()}
        entry["parent"] = None if not parent_id or parent_id.startswith(BEGINNING) else parent_id
        entry.update(checkpoint=values.dump(rest), versions=versions, metadata=values.dump(metadata), values={})
        if "merged" in read:
            entry["merged"] = read["merged"]
        if unresolved := self._unresolved({**parent, **read}.get("unresolved", {}), metadata, changed):
            entry["unresolved"] = unresolved
        if not ns:
            self._keep(entry, parent, metadata.get("source", ""), at_rest(checkpoint["channel_values"]))
        if self.run.turn:
            entry["turn"] = self.run.turn
        if over := over - {parent_id, checkpoint["id"]}:
            entry["over"] = sorted(over)
        if not ns and all(self.thread.archive.checkpoints.get(place, {}).get("ranked") for place in before(entry)):
            entry["ranked"] = True  # see `tail`
        if ":" in ns and (root := (metadata.get("parents") or {}).get("")):
            entry["root"] = root
        if self.channel and not ns:
            seen = [*note.get("seen", ()), *(fork[1] if fork else ())]
            added = self._conversation(entry, checkpoint["channel_values"], parent, seen)
            woven = [*read.get("woven", ()), *map(values.encode, added)]  # a merge replays these, and no snapshots
            if woven and self.channel not in entry["values"]:
                entry["woven"] = values.shorten(woven)
        for channel, value in checkpoint["channel_values"].items():
            former = parent.get("values", {}).get(channel)
            if type(value).__name__.startswith("_Transcript"):
                raise CausewayError(f"{channel!r} is a TranscriptChannel, which is not supported: use add_messages")
            if channel in entry["values"]:
                continue
            stays = channel not in changed and parent.get("versions", {}).get(channel) == versions.get(channel)
            if former is not None and stays and not ("merged" in read or parent.get("legacy")):
                entry["values"][channel] = former
            else:
                entry["values"][channel] = values.shorten(values.encode(value), former)
        if self.channel and not ns and not at_rest(checkpoint["channel_values"]):
            entry["revisions"] = self._revisions(entry, parent, _note(checkpoint, READ), metadata.get("source", ""))
        self.draft.entries.append(self.thread.archive.pack(entry))

    def _revisions(self, entry: Entry, parent: Entry, read: Mapping[str, Any], source: str) -> dict[str, str]:
        """The revisions of the messages that the run has read or written; see `edits`."""
        revisions: dict[str, str] = dict(read.get("revisions", {}))
        if not read or read["of"] != entry["parent"]:
            revisions.update(parent.get("revisions", {}))
        elif source in ("update", "fork"):  # an update does not approve the edits of others
            revisions.update({name: LOST if revisions.get(name) == REDACTED else UNREAD for name in read["edited"]})
        revisions.update({name: revision_of(self.conversation.lines[name].stored) for name in self.draft.edited})
        if not revisions or not isinstance(self.values.resolve(entry["values"].get(self.channel, {})), list):
            return revisions
        names = set(self.values.names([entry["values"][self.channel], entry["values"].get(START, [])]))
        return {name: revision for name, revision in revisions.items() if name in names or revision == LOST}

    def _check_input(self, given: Any) -> None:
        """Refuses a run that was taken for a resume, and so has no new message to answer."""
        if isinstance(given, dict) and not given.get(self.channel):
            raise CausewayError(
                "the checkpointer could not see that this run has new input, and left out the messages that came "
                'after the last run paused: put "new_input": True into configurable'
            )

    def _keep(self, entry: Entry, parent: Entry, source: str, ends: bool) -> None:
        """Hands on the marks of an unfinished run; see `approvals`."""
        served = (self.run.serving and not self.run.turn) or (parent.get("served") and source != "input")
        if served and not ends:
            entry["served"] = True
        if continues := parent.get("kept") and source != "input":
            self._adopt_turn(parent)
        if ends or not (continues or self.rules.keep_approvals):
            return
        entry["kept"] = True
        if parent and source in ("loop", "fork") and not self.run.has_input:
            passed = source == "loop" and self.thread.archive.written(parent, INTERRUPT)
            if passed or parent.get("decided"):
                entry["decided"] = True

    def _adopt_turn(self, entry: Entry) -> None:
        """Whoever resumes a kept run answers that run's question, and so leaves later questions open."""
        if entry.get("kept") and not self.run.turn and (turn := entry.get("turn", "")) not in self.conversation.lines:
            self.run = replace(self.run, turn=turn)

    def _unresolved(self, listed: Entry, metadata: Mapping[str, Any], changed: ChannelVersions) -> Entry:
        """New input ends all interrupts, as with other checkpointers. `update_state` settles the channels it writes."""
        settled = {"input": [INTERRUPT], "update": changed}.get(metadata.get("source", ""), ())
        return {name: sides for name, sides in listed.items() if name not in settled and name != self.run.resolved}

    def _conversation(self, entry: Entry, given: Mapping[Any, Any], parent: Entry, seen: list[Any]) -> list[Any]:
        """Stores the messages of the state, and notes which of the session's messages the state has dropped.

        Returns the messages that only the snapshot of a DeltaChannel has. LangGraph stores no writes beside the
        snapshot of `update_state`, of a run with the durability "exit", or of a `Command` in time travel.
        """
        values, messages, added = self.values, given.get(self.channel), []
        former, own = parent.get("values", {}).get(self.channel, []), self.thread.archive.own(parent)
        if type(messages) is list:
            closed = {*parent.get("closed", ()), *with_stand_ins(messages)}
            messages = [self._apart(message) for message in messages if not is_stand_in(message)]
            if at_rest(given) and messages and (answer := self._as_answer(messages[-1])):
                messages[-1] = answer
            known = values.names([former, *(one for one in seen if one["span"][1] in self.conversation.lines)])
            names = self._names(messages, known)
            self.left = {*known, *values.names(own.get("left", []))}
            if parent and START not in given:  # new input discards the writes of an unfinished step
                self.left.update(self._written(("", parent["id"])))
            self.left.difference_update(names)
            self.state = [name for name in names if name and name in self.conversation.lines]
            was_aside = set(values.asides(own.get("values", {}).get(self.channel, [])))
            aside = self.aside = self._store(messages, names, was_aside, upcoming(given), entry["id"])
            names = [name if name in self.conversation.lines or name in aside else None for name in names]
            entry["values"][self.channel] = values.shorten(values.encode_list(messages, names, aside), former)
            if closed := closed.union(self._cut_short(messages, given, parent)).intersection(names):
                entry["closed"] = sorted(closed)
        else:
            self.left = set(values.names([parent.get("left", []), *seen]))
            latest = self._latest_writes(parent)
            if is_snapshot(messages):
                added = self._added_in(list_in_snapshot(messages), entry)
                self._publish(added, upcoming(given), holds=True)
                self.left.update(filter(None, map(values.name, added)))
                # An ended run has published its answer, perhaps under another id.
                latest = reversed(added if self._has_ended(parent) else list_in_snapshot(messages))
            if self.channel in entry["versions"] and at_rest(given):
                self._release(latest)
        if type(given.get(START)) is dict:
            self._publish(given[START].get(self.channel), [], holds=False)
        if self.left:
            entry["left"] = values.shorten(values.encode_names(self.left), parent.get("left"))
        return added

    def _added_in(self, snapshot: Sequence[Any], entry: Entry) -> list[Any]:
        """The messages of a snapshot that neither the session nor the DeltaChannel had before."""
        past = history(self.values, entry, self.channel or "", self.channel)
        seed = past.get("seed")
        former = _flattened([list_in_snapshot(seed) or seed, *(value for _, _, value in past["writes"])])
        known = {message.id for message in map(as_message, former) if message}
        new = (one for one in snapshot if not self.values.name(one))
        return [one for one in new if (message := as_message(one)) and message.id not in known]

    def _store(
        self, messages: Sequence[Any], names: Sequence[str | None], was_aside: set[str], nodes: list[str], id: str
    ) -> set[str]:
        """Appends and edits messages, and returns those that stay out of the session.

        A message that was left out is asked about again until the next question.
        """
        aside, lines = set(), self.conversation.lines
        asked = (at for at in reversed(range(len(messages))) if getattr(messages[at], "type", "") == "human")
        question = next(asked, 0)
        for at, (value, name) in enumerate(zip(messages, names, strict=True)):
            if name and name in lines:
                self._replace(value, name, id)
            elif name and (message := as_message(value)):
                if (name in was_aside and at < question) or not self._shows(message, nodes, holds=at > question):
                    aside.add(name)
                else:
                    self._append(message, name)
        return aside

    def _shows(self, message: BaseMessage, nodes: Sequence[str], holds: bool) -> bool:
        """A run that answers a turn ``holds`` its answers back, and gives only the last one the turn's id."""
        held = holds and self.run.turn and is_answer(message) and message.id != self.run.turn
        return not held and self.rules.publish(message, nodes)

    def _apart(self, value: Any) -> Any:
        """Gives another id to what is not published and has taken the id of a message, as a summary may do."""
        name = self.values.name(value) if isinstance(value, BaseMessage) else None
        if not name or self.rules.publish(value, []) or self.conversation.lines[name].stands_for(value):
            return value
        return value.model_copy(update={"id": f"aside-{value.id}"})

    def _as_answer(self, value: Any) -> BaseMessage | None:
        """The last message of a run under the id of the run's turn, if it is a new answer."""
        message, turn = as_message(value), self.run.turn
        if not turn or turn in self.conversation.lines or not message or self.values.name(message):
            return None
        return message.model_copy(update={"id": turn}) if is_answer(message) else None

    def _release(self, latest: Iterable[Any]) -> None:
        """Publishes the answer that was held back in a DeltaChannel, whose checkpoints have no list of messages."""
        removed = set()
        for value in latest:
            if getattr(value, "type", None) == "remove":
                removed.add(value.id)
            elif (message := as_message(value)) and message.id not in removed:
                answer = self._as_answer(message) or message
                if answer.id and not self.values.name(answer) and self._shows(answer, [], holds=True):
                    self._append(answer, name_of(answer.id))
                    self.left.add(name_of(answer.id))  # the state has its own copy
                return

    def _latest_writes(self, parent: Entry) -> Iterator[Any]:
        """What the conversation got since the last input, the latest first. A snapshot has all before it."""
        archive, decode = self.thread.archive, self.values.decode
        entry: Entry | None = parent
        while entry and START not in entry["values"]:
            writes = [value for _, channel, value in archive.writes(place_of(entry)) if channel == self.channel]
            yield from reversed(_flattened(map(decode, writes)))
            stored = decode(entry["values"].get(self.channel, []))
            if is_snapshot(stored):
                yield from reversed(list_in_snapshot(stored))
                return
            entry = archive.checkpoints.get(("", entry["parent"]))

    def _cut_short(self, messages: Sequence[Any], given: Mapping[str, Any], parent: Entry) -> list[str]:
        """The message whose calls new input leaves without a result."""
        if START not in given or not parent or not (caller := open_caller(messages)):
            return []
        return [] if self._has_ended(parent) else [caller]

    def _has_ended(self, entry: Entry) -> bool:
        stored = entry.get("values", {})
        return at_rest({key: self.values.decode(one) for key, one in stored.items() if key.startswith(CONTROL)})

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
        self._adopt_turn(checkpoint)
        stored = checkpoint["values"]
        value = self.values.resolve(stored.get(self.channel, []))
        messages = value if isinstance(value, list) else []  # a snapshot may lack the last answer
        self.state = self.values.names([messages, stored.get(START, [])])
        self.state += self._written((checkpoint["ns"], checkpoint["id"]))
        self.left = set(self.values.names(checkpoint.get("left", [])))
        self.aside = set(self.values.asides(stored.get(self.channel, [])))

    def task(self, place: Place, task: Task, publish: bool) -> None:
        writes, nodes = [], upcoming(channel for channel, _ in task.writes)
        for at, (channel, value) in enumerate(task.writes):
            if publish and channel == self.channel and not place[0]:
                self._publish(value, nodes, holds=True)
            elif publish and channel == INTERRUPT and not place[0] and self.run.turn:
                self._show_before_interrupt(self.thread.archive.checkpoints.get(place))
            writes.append([WRITES_IDX_MAP.get(channel, at), channel, self.values.shorten(self.values.encode(value))])
        about = {"ns": place[0], "id": place[1], "task": task.id, "path": task.path}
        entry = {"kind": "writes", **about, "at": self.thread.tick(), "writes": writes}
        self.draft.entries.append(self.thread.archive.pack(entry))

    def _show_before_interrupt(self, checkpoint: Entry | None) -> None:
        """A run that stops to wait for a person holds back no longer what it has said last."""
        items = self.values.resolve(checkpoint["values"].get(self.channel, [])) if checkpoint else []
        if checkpoint and isinstance(items, list) and items and "aside" in items[-1]:
            self.aside.discard(items[-1]["aside"])
            self._publish(self.values.decode(items[-1]), upcoming(checkpoint["values"]), holds=False)

    def _publish(self, update: Any, nodes: Sequence[str], holds: bool) -> None:
        """Appends the new messages of an update, up to the first one that the reducer has yet to complete."""
        for value in update if type(update) is list else [update]:
            if getattr(value, "type", None) == "remove" or is_stand_in(value):
                continue
            message = as_message(value)
            if not message or not message.id or isinstance(message, BaseMessageChunk):
                return
            name = name_of(message.id)
            if name not in self.conversation.lines and name not in self.aside and self._shows(message, nodes, holds):
                self._append(message, name)

    def _append(self, message: BaseMessage, name: str) -> None:
        if self.run.stopped and is_answer(message):
            raise Stopped("the answer is no longer wanted")
        if self.draft.inline:
            return
        stored, cautious = to_stored(message, name), self.draft.cautious
        if call := stored.get("tool_call_id"):
            waits = any(calls.get(call) == [] for calls in self.conversation.results().values())
            if cautious or not waits:  # a node refuses a second result, as after time travel, and one without a call
                stored["metadata"]["langchain"]["tool_call_id"] = stored.pop("tool_call_id")
            if cautious:  # otherwise a node would look for the call by the tool's name
                stored["metadata"]["langchain"].setdefault("name", stored.get("name"))
                stored["name"] = NO_TOOL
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
        if draft.cautious or not line.shown or is_call(line.stored) or name in draft.edited or name in draft.appended:
            return
        new, metadata = to_stored(message, name), line.stored.get("metadata")
        moved = {key: new[key] for key in ("name", "tool_call_id") if key in new and new[key] != line.at().get(key)}
        extras = {**new["metadata"]["langchain"], **moved, "checkpoint": checkpoint, "salt": secrets.token_hex(16)}
        if not by_saver(line.stored):
            extras["foreign"] = True
        metadata = {**(metadata if isinstance(metadata, dict) else {}), "langchain": extras}
        edited = {**line.stored, "content": new["content"], "metadata": metadata}
        if new["content"] != line.at().get("content") or equal(from_stored(as_chat(edited, line.calls)), message):
            draft.edited[name] = line.stored
            line.revise(edited)


def _flattened(updates: Iterable[Any]) -> list[Any]:
    return [one for some in updates for one in (some if type(some) is list else [some])]


def _note(checkpoint: Checkpoint, prefix: str) -> dict[str, Any]:
    keys = (key for key in checkpoint["channel_versions"] if key.startswith(prefix + "{"))
    return next((json.loads(key.removeprefix(prefix)) for key in keys), {})


def note_in(checkpoint: Checkpoint) -> dict[str, Any]:
    """The reader's note on the state from which a checkpoint goes on."""
    return _split(checkpoint)[0]


def _split(checkpoint: Checkpoint) -> tuple[dict[str, Any], ChannelVersions, dict[str, Any]]:
    """The reader's note, the versions of the channels, and the other fields except for the values."""

    def real(versions: ChannelVersions) -> ChannelVersions:
        return {key: version for key, version in versions.items() if not key.startswith(NOTE)}

    versions = checkpoint["channel_versions"]
    rest = {key: value for key, value in checkpoint.items() if key not in ("channel_values", "channel_versions")}
    rest["versions_seen"] = {node: real(seen) for node, seen in checkpoint["versions_seen"].items()}
    return _note(checkpoint, NOTE), real(versions), rest
