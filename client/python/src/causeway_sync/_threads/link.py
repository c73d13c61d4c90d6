"""Reads and writes the session of one thread, as steps; see `_core`. One call at a time may use a `Link`."""

import logging
import time
from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import cache
from typing import Any, cast

from .._core import Pause, Steps, backoff
from .._errors import CausewayError, Problem
from .._file_parts import FILE_ID
from .._homes import MISSING, Home
from .._session import SessionCalls, path_of
from .._takeover import taken_over
from .._types import Document
from .._waiting import set_waiting
from . import legacy
from .archive import KEY, Lacking, Place, text_of
from .conversation import Line
from .messages import Stored, as_first_named
from .tail import Tail
from .thread import Draft, Thread, Write, lots
from .writer import Task

PAGE: dict[str, str | int] = {"limit": 1000, "brief": "true", "missing": "fail"}  # a state is whole, or an error
CHANGES_PER_CHECKPOINT = 4  # a guess: the checkpoint, the writes of its tasks, and their messages
LONGEST_TAIL = 10_000  # changes; beyond that the whole history is read, which a saver then keeps up to date
BATCH = 64, 1 << 20  # writes and characters
MOVED = ("version_moved", "session_away", *MISSING)
REFUSED = ("tool_call_unknown", "tool_call_answered", "scope_missing", "role_not_allowed")
LABEL = "waiting.approval"
CONTESTED = 60.0  # seconds for which a write is tried while others keep writing

log = logging.getLogger("causeway_sync")


@cache
def _warn_once() -> None:
    log.warning(
        "the token lacks the role of a message, so new messages of such threads stay inside their checkpoints. "
        "Give the token the roles checkpoint, user, assistant, tool and system"
    )


class Link:
    """Keeps a `Thread` and its session alike."""

    def __init__(self, home: Home, secret: bytes) -> None:
        self.home, self.secret = home, secret
        self.thread = Thread(secret)
        self.tail: Tail | None = None  # of the last list
        self.early: dict[Place, list[Task]] = {}  # writes that came before their checkpoint
        self.handed: set[str] = set()  # the checkpoints from which runs may be going on
        self.erased: set[str] = set()  # those of them that belong to an erased session
        self.resumed: dict[str, Any] = {}  # the values of resumes, by the keys of their asks
        self.ended: set[tuple[str, str]] = set()  # see `asks.Ended`; of the run that is under way
        self.inline = False  # see `Draft`

    @property
    def size(self) -> int:
        """The characters that the link remembers, about."""
        tail = self.tail  # a call in another thread may drop the tail
        return self.thread.archive.size + self.thread.conversation.size + (tail.archive.size if tail else 0)

    def forget(self) -> None:
        """The session is gone. Runs that are under way must not bring it back."""
        self.erased |= self.handed
        self.tail = None
        self.thread, self.early, self.handed, self.resumed = Thread(self.secret), {}, set(), {}

    def refresh(self) -> Steps[None]:
        """Reads the latest state, or what is new in it."""
        calls = yield from self.home.locate()
        try:
            if not self.thread.version:
                yield from self._load(calls, behind=True)
            else:
                yield from self._follow(calls)
        except Problem as problem:
            if problem.code not in MISSING:
                raise
            if problem.code == "session_not_found" and (problem.unheard or not self.thread.version):
                self.thread.move()
            else:
                self.forget()
        if self.thread.legacy or len(self.thread.heads("")) > 1:
            yield from self.read_history()

    def _follow(self, calls: SessionCalls) -> Steps[None]:
        thread = self.thread
        while True:
            try:
                page: dict[str, Any] = yield from calls.ask("GET", "changes", query={"since": thread.version, **PAGE})
            except Problem as problem:
                if problem.code != "version_away":
                    raise
                page = {"behind": True, "changes": []}
            if page.get("behind") or any(change["type"] in ("open", "clear", "order") for change in page["changes"]):
                thread.move()
                return (yield from self._load(calls, behind=bool(page.get("behind"))))
            if not page["changes"]:
                return
            # Only the node knows what stands after concurrent changes, so such parts are read anew.
            patched = revised = False
            for change in page["changes"]:
                patched |= KEY in (change.get("context") or {}) or LABEL in (change.get("labels") or {})
                patched |= "takeovers" in (change.get("context") or {})
                self._take(change.get("context"))
                if message := as_first_named(change.get("message") or {}):
                    known = message["id"] in thread.conversation.lines or message["role"] in legacy.ROLES
                    revised |= known or change["type"] != "message"
                    if not revised:
                        thread.conversation.add(message)
            if patched:
                self._take_document((yield from calls.document()))
            if revised:
                yield from self.relist()
            thread.version = page["next"]

    def _load(self, calls: SessionCalls, behind: bool) -> Steps[None]:
        """Reads the session anew. What is known from another node stays, if it is of the same session."""
        known = self.thread
        carries = bool(known.unsent_entries or known.unsent_messages)
        document = (yield from calls.core.call(replace(calls.call("GET"), opens=carries))).value
        messages = yield from self._list(calls)
        if carries:
            names = self._take_history((yield from self._read_changes(calls))["changes"], Thread(self.secret))
            ids = {one["id"] for one in messages}
            shared = any(known.archive.entries[name]["kind"] != "value" for name in names & known.unsent_entries)
            if shared or ids & {*known.unsent_messages, *known.legacy_messages}:
                known.unsent_entries -= names
            elif behind:
                self.thread = Thread(self.secret)
            else:
                self.forget()
        self._take_document(document)
        self._take_messages(messages)
        self.thread.version, self.thread.whole = document["version"], False

    def _take(self, context: Mapping[str, Any] | None, thread: Thread | None = None) -> dict[str, str]:
        """Reads the entries in a context or a patch, and returns their names by key."""
        slots = (context or {}).get(KEY) or {}
        if not isinstance(slots, dict):
            raise CausewayError(f"the context's key {KEY!r} is reserved for checkpoints")
        (thread or self.thread).note_patch(slots)
        return {key: (thread or self.thread).archive.take(piece) for key, piece in slots.items() if piece}

    def _take_document(self, document: Mapping[str, Any]) -> None:
        thread = self.thread
        names = {name for key, name in self._take(document["context"]).items() if "-" not in key}
        thread.labelled = document["labels"].get(LABEL) == "yes"
        thread.taken_over = bool(taken_over(cast(Document, document)))
        thread.slots = dict(document["context"].get(KEY) or {})
        for conflict in document["conflicts"]:  # one site has used a key again while another site removed the key
            if conflict["kind"] == "context" and conflict["path"].startswith(f"/{KEY}/"):
                key = conflict["path"].removeprefix(f"/{KEY}/")
                thread.slots[key] = ""
                if "-" not in key:
                    names.update(thread.archive.take(one["value"]) for one in conflict["others"] if one.get("value"))
        thread.live = (names & thread.archive.entries.keys()) | (thread.live & thread.unsent_entries)

    def _list(self, calls: SessionCalls) -> Steps[list[Stored]]:
        messages: list[Any] = []
        after = None
        while True:
            page, after = yield from calls.messages({**PAGE, "after": after})
            messages += [as_first_named(dict(one)) for one in page]
            if not after:
                return messages

    def relist(self) -> Steps[None]:
        self._take_messages((yield from self._list((yield from self.home.locate()))))

    def _take_messages(self, messages: list[Stored]) -> None:
        thread = self.thread
        old = [one for one in messages if one["role"] in legacy.ROLES and not one.get("redacted")]
        if old and self.secret:
            raise CausewayError("the thread has unsigned checkpoints of release 0.2.0, which a secret forbids")
        thread.unsent_messages = thread.conversation.relist(one for one in messages if one["role"] not in legacy.ROLES)
        thread.legacy, thread.legacy_messages = legacy.entries(old), [one["id"] for one in old]
        thread.conversation.size += sum(len(str(one["content"])) for one in old)
        for name, entry in thread.legacy.items():
            thread.archive.index(name, entry)

    def read_history(self) -> Steps[None]:
        """Reads the earlier checkpoints, once. From then on `refresh` sees each new one."""
        if not self.thread.whole and self.thread.version:
            yield from self._read_earlier(None)

    def _read_earlier(self, count: int | None) -> Steps[None]:
        """Reads the last ``count`` changes as the tail, or as the history if the session has no others."""
        found = yield from self._read_changes((yield from self.home.locate()), count)
        if count and found.get("earlier"):
            tail = Tail(self.thread, count)
            for change in found["changes"]:
                tail.note_entries(self._take(change.get("context"), tail))
                tail.note_keys((change.get("context") or {}).get(KEY) or {})
            self.tail = tail
        else:
            self._take_history(found["changes"], self.thread)
            self.thread.whole, self.tail = True, None
        yield from self.refresh()  # the changes may have gone beyond the state

    def _read_changes(self, calls: SessionCalls, last: int | None = None) -> Steps[dict[str, Any]]:
        """Returns the first page, with the changes of all further pages added."""
        first: dict[str, Any] = yield from calls.ask("GET", "changes", query={"last": last, **PAGE})
        page = first
        while page["changes"] and not page.get("caught_up"):
            page = yield from calls.ask("GET", "changes", query={"since": page["next"], **PAGE})
            first["changes"] += page["changes"]
        return first

    def _take_history(self, changes: list[dict[str, Any]], thread: Thread) -> set[str]:
        names: set[str] = set()
        lines: dict[str, Line] = {}
        for change in changes:
            names.update(self._take(change.get("context"), thread).values())
            message = as_first_named(change.get("message", {}))
            if change["type"] == "message":
                lines.setdefault(message["id"], Line(message))
            elif change["type"] == "edit" and (line := lines.get(message["id"])):
                line.revise({**line.stored, **message, "role": line.stored["role"], "edited_at": change["at"]})
        for name, line in lines.items():
            if known := thread.conversation.lines.get(name):
                line.revise(known.stored)
                known.earlier = line.earlier
        return names

    def reading[T](self, read: Callable[[], T]) -> Steps[T]:
        """Calls ``read``, and again with the history if another site has taken a value out of the context."""
        try:
            return read()
        except Lacking:
            yield from self.read_history()
        return read()

    def reading_newest[T](self, limit: int | None, read: Callable[[Thread], T]) -> Steps[T]:
        """Calls ``read`` with ever longer tails until one has ``limit`` checkpoints, and at last with the history."""
        yield from self.refresh()
        if self.tail and self.tail.version != self.thread.version:
            self.tail = None
        count = LONGEST_TAIL + 1 if limit is None else CHANGES_PER_CHECKPOINT * (limit + 1)
        while count <= LONGEST_TAIL and self.thread.may_use_tail():
            if not self.tail or self.tail.count < count:
                yield from self._read_earlier(count)
            if self.tail and self.thread.may_use_tail():
                try:
                    return read(self.tail)
                except Lacking:
                    count = 4 * self.tail.count
        yield from self.read_history()
        return read(self.thread)

    def commit(
        self, plan: Callable[[Draft], None], continues: str | None = None, with_label: bool = False
    ) -> Steps[None]:
        """Stores what ``plan`` drafts. If the session has changed, it is read, and ``plan`` is called again.

        ``with_label`` puts the session on the waiting list in the same batch. A label that a dead program had stored
        without its interrupt would count as a breakpoint.
        """
        if not self.thread.version:
            yield from self.refresh()
        cautious, inline, bulk, tries, end = False, self.inline, False, 0, time.monotonic() + CONTESTED
        while True:
            if continues in self.erased:
                raise Problem(410, {"code": "session_erased", "title": "the thread was erased during the run"})
            if not self.thread.version:
                yield from self._open()
                continue
            try:
                return (yield from self._try(plan, Draft(cautious, inline, bulk), with_label))
            except Lacking:
                if self.thread.whole:
                    raise
                yield from self.read_history()
            except Problem as problem:
                if with_label and problem.status < 500 and problem.code not in MOVED:
                    with_label = False  # a refused label must not fail the run; `label` reports the refusal later
                elif problem.code in REFUSED and not cautious:
                    cautious = True
                elif problem.code == "role_not_allowed" and not inline:
                    inline = True
                elif problem.code == "too_large" and not bulk:
                    bulk = True
                elif problem.code not in MOVED or time.monotonic() > end:
                    raise
                if (tries := tries + 1) > 3:
                    yield Pause(backoff(0))
                yield from self.refresh()

    def label(self, waits: bool) -> Steps[None]:
        """Puts the session on the waiting list, or takes it off."""
        if self.thread.version and self.thread.labelled != waits:
            yield from set_waiting((yield from self.home.locate()), "approval", waits)
            yield from self.refresh()

    def copy_files(self, origin: SessionCalls, source: Thread) -> Steps[None]:
        """Stores the files of another thread. Its messages may name files that the node has not fetched yet."""
        listed: dict[str, Any] = yield from origin.ask("GET", "files")
        named = FILE_ID.findall(text_of([line.stored for line in source.conversation.lines.values()]))
        for id in sorted({*named, *(file["id"] for file in listed["files"])}):
            try:
                content = yield from origin.file(id)
            except Problem as problem:
                if problem.code != "file_not_found":  # the other thread lacks it too
                    raise
                continue
            if not self.thread.version:
                yield from self._open()
            yield from (yield from self.home.locate()).put_file(content, "")

    def _open(self) -> Steps[None]:
        calls = yield from self.home.locate()
        document = yield from calls.open(self.home.opening(calls))
        if document["message_count"] or KEY in document["context"]:
            yield from self._load(calls, behind=True)
        else:
            self.thread.version, self.thread.whole = document["version"], True

    def _try(self, plan: Callable[[Draft], None], draft: Draft, with_label: bool) -> Steps[None]:
        thread = self.thread
        labels: list[Write] = [{"type": "labels", "body": {LABEL: "yes"}}] if with_label and not thread.labelled else []
        try:
            plan(draft)
            live = thread.live_after(draft.entries)
            added = [*thread.unsent_entries, *thread.archive.with_values(draft.entries)]
            if draft.pruned is None:
                patches, slots = thread.context_writes(live, dict.fromkeys(added), draft.bulk)
            else:
                patches, slots = thread.pruning_writes(live, dict.fromkeys(added), draft)
            version = thread.version
            for lot in lots([*thread.message_writes(draft), *patches, *labels], *BATCH):
                version = yield from self._batch(lot, version)
        except BaseException:
            thread.undo(draft)  # the next read finds what the node has taken
            raise
        thread.version, thread.slots, thread.live = version, slots, set(live)
        thread.unsent_entries, thread.unsent_messages = set(), set()
        thread.labelled |= with_label
        for name in draft.entries:
            thread.archive.index(name, thread.archive.entries[name])
        if draft.inline:
            self.inline = True
            _warn_once()

    def _batch(self, writes: list[Write], version: str) -> Steps[str]:
        calls = yield from self.home.locate()
        body = {"writes": [{"session": calls.id, **write} for write in writes]}
        body["writes"][0]["if_match"] = version
        call = replace(calls.call("POST", body=body), path=path_of(calls.space, "", "batch"), seen=None)
        reply = yield from calls.core.call(call)
        version = str(reply.value["writes"][-1]["version"])
        # A repeated call may be answered with a later version, which has changes that were not read.
        if reply.headers.get("causeway-replayed") == "true":
            raise Problem(412, {"code": "version_moved", "title": "the write was repeated"})
        calls.seen.note(reply.node, {"causeway-version": version})
        return version
