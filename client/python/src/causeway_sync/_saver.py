"""What `langgraph.CausewaySaver` does with one thread, as steps that both kinds of client carry out; see `_core`."""

import secrets
from collections.abc import Callable, Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from copy import deepcopy
from dataclasses import replace
from itertools import islice
from typing import Any, NamedTuple, cast

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import (
    ChannelVersions,
    Checkpoint,
    CheckpointMetadata,
    CheckpointTuple,
    DeltaChannelHistory,
    get_checkpoint_id,
    get_checkpoint_metadata,
)
from langgraph.checkpoint.serde.base import SerializerProtocol

from ._agenda import AFTER_APPROVALS
from ._approvals import Approval
from ._core import Pause, Steps
from ._errors import AmbiguousResume, CausewayError, Problem, StaleResume, UnmergedChannels
from ._homes import MISSING
from ._session import SessionCalls
from ._threads import approvals, deltas, edits
from ._threads.archive import INTERRUPT, RESUME, Entry, Foreign, Place, place_of, text_of
from ._threads.asks import Ask
from ._threads.attachments import insert_files, without_files
from ._threads.gated import Call
from ._threads.link import Link, log
from ._threads.merge import Rules
from ._threads.messages import name_of
from ._threads.pins import mark_pins, without_pin_marks
from ._threads.publishing import at_rest
from ._threads.reader import BEGINNING, READ, Reader, config_of
from ._threads.recorder import Recorder
from ._threads.resumes import Policy, Step
from ._threads.run import ASK_AGAIN, DECIDED, SEEN, run_of
from ._threads.start import CHANNELS, Start, View
from ._threads.takeover import refuse_run
from ._threads.thread import Draft, Thread
from ._threads.values import Values
from ._threads.writer import Task, Writer, note_in

NO_TASK = "00000000-0000-0000-0000-000000000000"  # LangGraph's id for the writes of a Command


class Standing(NamedTuple):
    """What a question finds in its thread."""

    waits: bool  # for an approval
    read: bool  # a finished run has had the question in its state
    dropped: bool = False  # the unfinished run has lost its approvals, and must not go on


class SaverSteps:
    """The methods of a checkpoint saver."""

    def __init__(self, link: Link, serde: SerializerProtocol, rules: Rules) -> None:
        self.link, self.serde, self.rules = link, serde, rules

    @property
    def thread(self) -> Thread:
        return self.link.thread  # each read may replace it

    @property
    def values(self) -> Values:
        return Values(self.thread.archive, self.thread.conversation, self.serde)

    @property
    def reader(self) -> Reader:
        return Reader(self.link.home.id, self.thread, self.values, self.rules)

    @property
    def recorder(self) -> Recorder:
        return Recorder(self.link, lambda: self.reader)

    def _read_all(self) -> Steps[None]:
        yield from self.link.refresh()
        yield from self.link.read_history()

    def get(self, config: RunnableConfig, caller: Start | View | None) -> Steps[CheckpointTuple | None]:
        (ns, id), travels = _place(config), False
        self.rules = replace(self.rules, channels={**config["configurable"].get(CHANNELS, {}), **self.rules.channels})
        yield from self.link.refresh()
        asks = isinstance(caller, Start) and not caller.resumes and not ns and self.rules.messages
        if asks and self.thread.taken_over and not run_of(config).serving:  # `serve` heeds takeovers itself
            yield from refuse_run(self.link, self.rules, cast(Start, caller).input)
        if not ns and (not id or id in [head["id"] for head in self.reader.heads()[:1]]):
            found = yield from self._latest(config, caller)
            self.thread.visited.pop(found.checkpoint["id"] if found else "", None)
        elif entry := (yield from self._find(config)):
            found = yield from self.link.reading(lambda: self.reader.stored(entry))
            if not ns and entry not in (*self.thread.heads(""), *(yield from self.link.reading(self._waiting))):
                self.thread.visited[entry["id"]] = self.reader.visit()  # what continues it is a fork by time travel
                travels = True
        else:
            found = None
        if found:
            if SEEN in config["configurable"]:  # LangGraph would otherwise hand the caller's old note on
                found.config["configurable"].setdefault(SEEN, "{}")
            self.link.handed.add(found.checkpoint["id"])
            self.link.erased.discard(found.checkpoint["id"])
            if not ns and self.rules.messages:
                yield from self.link.reading(lambda: self._check_edits(found, caller, travels))
        if isinstance(caller, Start) and (decisions := caller.decisions) and not ns:
            origin = self.thread.archive.checkpoints.get(("", found.checkpoint["id"])) if found else None
            run = run_of({"configurable": config["configurable"] | (found.config["configurable"] if found else {})})
            yield from self.link.reading(lambda: approvals.check_resume(self.reader, origin, decisions, run))
        if found and isinstance(caller, Start):
            self._check_merge(run_of(found.config).note, {run_of(config).resolved})
        if found and not travels:
            values = caller.decisions if isinstance(caller, Start) else {}
            yield from self.recorder.prepare(found, values, trusted=DECIDED in config["configurable"])
        if found and not isinstance(caller, View):
            yield from insert_files(self.link.home, [found.checkpoint["channel_values"], found.pending_writes])
            mark_pins(self.thread.conversation, found.checkpoint["channel_values"])
        return found

    def _check_merge(self, note: Mapping[str, Any], settled: AbstractSet[str]) -> None:
        """Refuses to go on from a merge that drops a reducer's updates, unless the caller has settled that channel."""
        if unmerged := [name for name in note.get("unmerged", ()) if name not in settled]:
            raise UnmergedChannels(self.link.home.id, unmerged)

    def _check_edits(self, found: CheckpointTuple, caller: Start | View | None, travels: bool) -> None:
        """Refuses to resume a run whose messages have changed, and tells the writer which revisions were read."""
        id, start = found.checkpoint["id"], caller if isinstance(caller, Start) else None
        entry, replays = self.thread.archive.checkpoints.get(("", id)), travels and not (start and start.decisions)
        edited = edits.edited_since(self.reader, entry) if entry and not replays else []
        if edited and start and start.resumes:
            raise StaleResume(self.link.home.id)
        if edited:
            cast(dict[str, Any], found.metadata)["edited"] = edited
        if revisions := edits.revisions_in(self.thread.conversation):
            note = text_of({"of": id, "revisions": revisions, "edited": edited})
            found.checkpoint["channel_versions"][READ + note] = ""

    def _waiting(self) -> list[Entry]:
        return self.reader.waiting()

    def _latest(self, config: RunnableConfig, caller: Start | View | None) -> Steps[CheckpointTuple | None]:
        stale = self.thread.version and not self.thread.conversation.ordered
        if stale and (yield from self.link.reading(lambda: self.reader.unseen())):
            yield from self.link.relist()
        run = run_of(config)
        named = bool(get_checkpoint_id(config)) and "waiting" not in run.note
        abandons = isinstance(caller, Start) and run.serving and caller.abandons_calls(self.rules.messages or "")

        def read() -> CheckpointTuple | None:
            reader = self.reader
            closes = abandons and any(not approvals.has_ended(reader, head) for head in reader.heads()[:1])
            paused = approvals.may_resume(reader, caller, run, (config.get("metadata") or {}).get("run_id"))
            paused |= DECIDED in config["configurable"] and not run.has_input  # such input only answers calls
            found = reader.latest(named, run.has_input or closes, paused)
            if found and paused:
                found.config["configurable"].update(approvals.leaving_open(reader, run))
            return found

        return (yield from self.link.reading(read))

    def _find(self, config: RunnableConfig) -> Steps[Entry | None]:
        ns, id = _place(config)
        if not id and (heads := self.thread.heads(ns)):
            return heads[0]
        root = (config["configurable"].get("checkpoint_map") or {}).get("", "")
        if id or not any(root >= head["id"] for head in self.thread.heads("")):  # else a new call of a subgraph
            yield from self.link.read_history()
        archive = self.thread.archive
        if id:
            return None if (ns, id) in archive.deleted else archive.checkpoints.get((ns, id))
        return next((one for one in archive.history() if one["ns"] == ns), None)

    def history(self, config: RunnableConfig, channels: Sequence[str]) -> Steps[dict[str, DeltaChannelHistory]]:
        yield from self._read_all()
        entry, note = (yield from self._find(config)), run_of(config).note
        if not entry:
            return {channel: {"writes": []} for channel in channels}
        if note:  # the state is that of a checkpoint which the next run will store
            entry = {**entry, **note, "id": "", "parent": entry["id"], "reading": True}
            entry.update(merged=note.get("merged", []), woven=note.get("woven", []))
        found = {channel: deltas.history(self.values, entry, channel, self.rules.messages) for channel in channels}
        yield from insert_files(self.link.home, found)
        mark_pins(self.thread.conversation, found)
        return found

    def branches(self, config: RunnableConfig) -> Steps[list[CheckpointTuple]]:
        yield from self._read_all()
        own = [one for one in self.thread.archive.history() if one["ns"] == _place(config)[0]]
        continued = {id for one in own for id in (one["parent"], *one.get("merged", ()))}
        return [self.reader.stored(one) for one in own if one["id"] not in continued]

    def search(
        self, config: RunnableConfig | None, filter: Mapping[str, Any], before: RunnableConfig | None, limit: int | None
    ) -> Steps[list[CheckpointTuple]]:
        given = config["configurable"] if config else {}
        last = get_checkpoint_id(before) if before else None

        def read(thread: Thread) -> list[CheckpointTuple]:
            values = Values(thread.archive, thread.conversation, self.serde)
            reader, found = Reader(self.link.home.id, thread, values, self.rules), list[CheckpointTuple]()
            for entry in thread.older_than(last) if last else thread.newest_first():
                ns, id = place_of(entry)
                wanted = given.get("checkpoint_ns", ns), given.get("checkpoint_id") or id
                if (ns, id) != wanted or (ns, id) in thread.archive.deleted:
                    continue
                metadata = values.decode(entry["metadata"])
                if all(metadata.get(name) == value for name, value in filter.items()):
                    found.append(reader.stored(entry))
                if len(found) == limit:
                    break
            return found

        try:
            return (yield from self.link.reading_newest(limit, read))
        except Foreign:
            if "thread_id" in given:
                raise
            return []  # none of this saver's threads

    def put(
        self, config: RunnableConfig, checkpoint: Checkpoint, metadata: CheckpointMetadata, changed: ChannelVersions
    ) -> Steps[RunnableConfig]:
        (ns, parent), id, link = _place(config), checkpoint["id"], self.link
        if (note := note_in(checkpoint)).get("of") == parent:  # `get` refuses only the runs that it recognises
            self._check_merge(note, {run_of(config).resolved, *(changed if metadata.get("source") == "update" else ())})
        checkpoint = {**checkpoint, "channel_values": without_pin_marks(without_files(checkpoint["channel_values"]))}
        fork = self.thread.visited.pop(parent or "", None)
        if not fork and not ns and metadata.get("source") == "fork" and (ns, parent) in self.thread.archive.continued:
            fork = self.reader.visit()
        tasks = link.early.pop((ns, id), [])

        def plan(draft: Draft) -> None:
            writer = Writer(self.thread, self.values, self.rules, run_of(config), draft)
            writer.checkpoint((ns, parent), checkpoint, get_checkpoint_metadata(config, metadata), changed, fork)
            for task in tasks:
                writer.task((ns, id), task, publish=True)

        continues = parent or (metadata.get("parents") or {}).get("")
        if parent and not parent.startswith(BEGINNING):
            yield from self._look_for((ns, parent))
        try:
            yield from self._commit(config, plan, continues, tasks)
        finally:
            link.erased.discard(id)
            (link.erased if continues in link.erased else link.handed).add(id)
        if (questions := config["configurable"].get(ASK_AGAIN)) and not ns and at_rest(checkpoint["channel_values"]):
            yield from self._logging(self._ask_again(questions))
        cancels = metadata.get("source") == "input" and DECIDED not in config["configurable"]
        if not ns and (cancels or at_rest(checkpoint["channel_values"])):
            link.ended.clear()
            yield from self._logging(self.recorder.close())
        if self.thread.labelled and not ns:
            yield from self._logging(self._relabel())
        return config_of(link.home.id, ns, id)

    def _look_for(self, place: Place) -> Steps[Entry | None]:
        if place not in self.thread.archive.checkpoints:
            yield from self.link.refresh()
        heads = (one for ns in {"", place[0]} for one in self.thread.heads(ns))
        if place not in self.thread.archive.checkpoints and any(place[1] < one["id"] for one in heads):
            yield from self.link.read_history()
        return self.thread.archive.checkpoints.get(place)

    def put_writes(self, config: RunnableConfig, task: Task) -> Steps[None]:
        ns, id = _place(config)
        if not id:
            raise ValueError("config has no checkpoint_id")
        task = replace(task, writes=without_pin_marks(without_files(task.writes)))
        waiting, written = run_of(config).note.get("waiting"), {channel for channel, _ in task.writes}
        if waiting and (written == {INTERRUPT} or (RESUME in written and task.id == NO_TASK)):
            raise AmbiguousResume(self.link.home.id, waiting)
        self._check_merge(run_of(config).note, {run_of(config).resolved, *written})  # an update stores its writes first
        entry = yield from self._look_for((ns, id))
        if not entry and id not in self.link.erased:
            # LangGraph stores in the background, so writes can overtake their checkpoint. Nothing can read them without
            # it, and their messages belong after its messages: `put` stores both. The beginning is never stored.
            if not id.startswith(BEGINNING):
                self.link.early.setdefault((ns, id), []).append(task)
            return

        def plan(draft: Draft) -> None:
            writer = Writer(self.thread, self.values, self.rules, run_of(config), draft)
            if entry:
                writer.resume(entry)
            current = any(head["id"] == id and not head.get("legacy") for head in self.thread.heads(ns))
            writer.task((ns, id), task, publish=current)

        yield from self._commit(config, plan, id, [task])

    def _commit(
        self, config: RunnableConfig, plan: Callable[[Draft], None], continues: str | None, tasks: Sequence[Task]
    ) -> Steps[None]:
        """Stores a step of a run, and lists the session as waiting if a task asks for a decision."""
        asks = not _place(config)[0] and any(channel == INTERRUPT for task in tasks for channel, _ in task.writes)
        listed = asks and bool(self.rules.keep_approvals or run_of(config).turn or DECIDED in config["configurable"])
        yield from self.link.commit(plan, continues, with_label=listed)
        if asks:
            yield from self._logging(self.recorder.ask(without_call=listed))
        if listed:
            yield from self._logging(self._relabel())

    def _logging(self, steps: Steps[object]) -> Steps[None]:
        """A label or an approval that cannot be written must not fail the run."""
        try:
            yield from steps
        except CausewayError as error:
            log.warning("the waiting list was not updated for thread %s: %s", self.link.home.id, error)

    def _relabel(self, stopped: bool = False) -> Steps[bool]:
        """Returns whether the thread waits. It looks again after a write, because another run may have gone on."""
        written = None
        while written != (waits := bool((yield from self._awaited(stopped)))):
            written = waits
            if waits or not (yield from self.recorder.open_approvals()):  # the last outcome removes the label
                yield from self.link.label(waits)
        return waits

    def _awaited(self, stopped: bool = False) -> Steps[list[Entry]]:
        return self.link.reading(lambda: approvals.awaited(self.reader, stopped))

    def asked_about(self, call: Call) -> Steps[tuple[dict[Ask, Approval], bool]]:
        """The approvals of a call, and whether its run has ``keep_approvals`` and has asked a person."""
        if self.rules.keep_approvals and call.is_claimed and not self.thread.version:
            yield from self.link.refresh()
        is_kept = any(self.rules.keep_approvals or one.get("kept") for one in (yield from self._awaited()))
        return (yield from self.recorder.asked_about(call.caller or call.task, call.id)), is_kept

    def note_ended(self, call: Call) -> Steps[None]:
        """Tells that a later interrupt of the call's task is not about this call."""
        self.link.ended.add((call.caller, call.id))
        yield from ()

    def next_step(self, policy: Policy) -> Steps[Step | None]:
        return self.recorder.next_step(policy)

    def fail(self, step: Step) -> Steps[None]:
        return self.recorder.fail(step)

    def has_stored(self, message: str, pause: float) -> Steps[bool]:
        """Whether the session has a message. If not, it pauses, so that LangGraph can hand over its next write."""
        if name_of(message) in self.thread.conversation.lines:
            return True
        yield Pause(pause)
        return False

    def attend(self, question: str, at_breakpoint: bool) -> Steps[Standing]:
        """Repairs the waiting list. If an approval is kept, `serve` is told to ask again when the wait is over."""
        yield from self.link.refresh()
        if any(map(self.thread.archive.interrupts, self.thread.heads(""))):
            yield from self._logging(self.recorder.ask(without_call=True))
        known = yield from self.recorder.read_if_asked()
        has_open = any(one["status"] != "closed" for one in known)
        if (yield from self.recorder.is_dropped(known)):
            if not has_open:  # during the next run, a label that is left would count as a breakpoint
                yield from self.link.label(False)
            return Standing(waits=False, read=False, dropped=True)
        waits = yield from self._relabel(at_breakpoint)
        if waits and self.rules.keep_approvals and self.thread.labelled:
            yield from self._ask_again([question], AFTER_APPROVALS if has_open else "")
        return Standing(waits, (yield from self.link.reading(lambda: approvals.was_read(self.reader, question))))

    def _ask_again(self, questions: Sequence[str], prefix: str = "") -> Steps[None]:
        calls = yield from self.link.home.locate()
        marks = {question: {"retry": prefix + secrets.token_hex(16)} for question in questions}
        yield from calls.ask("PATCH", "context", body={"causeway_unanswered": marks})

    def delete(self) -> Steps[None]:
        calls = yield from self.link.home.locate()
        try:
            yield from calls.ask("DELETE")
        except Problem as problem:
            if problem.code not in MISSING:
                raise
        self.link.forget()

    def export(self) -> Steps[tuple[Thread, SessionCalls]]:
        yield from self._read_all()
        return deepcopy(self.thread), (yield from self.link.home.locate())

    def copy(self, source: Thread, origin: SessionCalls) -> Steps[None]:
        heads = {place_of(head) for ns in {ns for ns, _ in source.archive.checkpoints} for head in source.heads(ns)}
        old = {source.archive.pack(entry): place_of(entry) for entry in source.legacy.values()}

        def plan(draft: Draft) -> None:
            thread = self.thread
            for name, line in source.conversation.lines.items():
                if name not in thread.conversation.lines:
                    thread.conversation.add(line.stored)
                    thread.unsent_messages.add(name)
            for name in source.archive.entries:
                thread.unsent_entries.update(thread.archive.take(piece) for piece in source.archive.pieces(name))
            draft.entries += [*source.live, *(name for name, place in old.items() if place in heads)]

        if source.archive.checkpoints or source.conversation.lines:
            yield from self.link.copy_files(origin, source)
            yield from self.link.commit(plan)

    def delete_runs(self, run_ids: Sequence[str]) -> Steps[None]:
        yield from self._read_all()
        runs, history = {str(run) for run in run_ids}, self.thread.archive.history()
        gone = (one for one in history if str(self.values.decode(one["metadata"]).get("run_id")) in runs)
        yield from self._drop({place_of(one) for one in gone})

    def prune(self, strategy: str) -> Steps[None]:
        if strategy not in ("keep_latest", "delete"):
            raise ValueError(f"strategy is {strategy!r}, want keep_latest or delete")
        if strategy == "delete":
            return (yield from self.delete())
        yield from self._read_all()
        history = self.thread.archive.history()
        latest = {one["ns"]: one for one in reversed(history)}
        kept = {place for last in (*latest.values(), *self.thread.heads("")) for place in self._needed(last)}
        yield from self._drop({place_of(one) for one in history} - kept)
        yield from self._free()

    def _free(self) -> Steps[None]:
        """Lets the nodes free the deleted checkpoints, unless a merge may need them."""

        def plan(draft: Draft) -> None:
            thread, archive = self.thread, self.thread.archive
            kept, gone = archive.history(), archive.deleted & archive.checkpoints.keys()
            merges = any(one.get("merged") and self._deltas(one) - one["values"].keys() for one in kept)
            if gone and thread.whole and len(thread.heads("")) < 2 and not merges and not thread.legacy:
                draft.pruned = sorted(thread.used)
                draft.entries.append(archive.pack({"kind": "deleted", "places": sorted(gone)}))
                for one in kept:
                    draft.entries += map(archive.pack, [one, *archive.tasks.get(place_of(one), {}).values()])

        yield from self._read_all()
        if self.thread.archive.deleted - self.thread.pruned:
            try:
                yield from self.link.commit(plan)
            finally:
                self.link.thread = Thread(self.link.secret)  # without the deleted entries

    def _deltas(self, entry: Entry) -> set[str]:
        """The channels of a checkpoint that are built from the writes of earlier ones."""
        return set(self.values.decode(entry["metadata"]).get("counters_since_delta_snapshot", ()))

    def _needed(self, last: Entry) -> Iterator[Place]:
        """A checkpoint and those before it of which a DeltaChannel is built: back to where its value is stored."""
        missing = self._deltas(last)
        entry: Entry | None = last
        while entry:
            yield place_of(entry)
            missing -= entry["values"].keys()
            entry = self.thread.archive.checkpoints.get((entry["ns"], entry["parent"])) if missing else None

    def _drop(self, gone: AbstractSet[Place]) -> Steps[None]:
        """Takes checkpoints out of the history. If the latest one goes, the state goes back to the one before."""

        def plan(draft: Draft) -> None:
            thread, archive, values = self.thread, self.thread.archive, self.values
            name = archive.pack({"kind": "deleted", "places": sorted(gone)})
            archive.index(name, archive.entries[name])
            draft.entries.append(name)
            if all(place_of(one) in archive.deleted for one in thread.legacy.values() if one["kind"] == "checkpoint"):
                # Newest first: a message needs earlier ones, and the call may be interrupted between two batches.
                draft.redacted += reversed(thread.legacy_messages)
            for ns, last in {one["ns"]: one for one in reversed(archive.history())}.items():
                if ":" not in ns and not thread.heads(ns):
                    left = thread.conversation.lines.keys() - values.names(list(last["values"].values()))
                    again = {**last, "at": thread.tick(), "left": values.shorten(values.encode_names(left))}
                    draft.entries += map(archive.pack, [again, *archive.tasks.get(place_of(last), {}).values()])
            if any(place_of(one) in gone for one in islice(thread.newest_first(), 1)):
                # The context must still have the newest checkpoint; see `tail`.
                ranked = (head for head in thread.heads("")[:1] if head.get("ranked"))
                draft.entries += (archive.pack({**head, "at": thread.tick()}) for head in ranked)

        if gone:
            try:
                yield from self.link.commit(plan)
            finally:
                self.link.thread = Thread(self.link.secret)  # the plan has changed it, whether the node agreed or not


def _place(config: RunnableConfig) -> tuple[str, str | None]:
    """Namespace and checkpoint."""
    return config["configurable"].get("checkpoint_ns", ""), get_checkpoint_id(config)
