"""Sends the queues of an outbox, as steps that either outbox carries out; see `_core`."""

import asyncio
import math
import secrets
import threading
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from ._age import Age, age_of
from ._core import Call, Core, Pause, Reply, Steps, blames_write, log
from ._errors import CausewayError, Problem, Unreachable
from ._handover import Handover
from ._missing import MARK
from ._refusals import FOLDER, Refusals
from ._schedule import Schedule
from ._session import SessionCalls, keyed, refuses_labels
from ._spool import Letter, Spool, queue_of

ROUNDS = 2  # of all nodes, after which a session makes room for others
SCAN_PAUSE = 1.0  # seconds between looks for what other processes have left
SCAN_SHARE = 0.02  # of the time that those looks may take
POLL = 0.05  # seconds between looks at a write that somebody waits for
CHECK_PAUSE = 3600.0  # seconds between questions whether an erasure covers the copies of refused messages
CHECK_AGAIN = 60.0  # if no node has told
NO_VERSION = '""'  # no session is at the empty version
FAILURES = (Exception, SystemExit, asyncio.CancelledError)  # of the program's functions


@dataclass(frozen=True, slots=True)
class Sent:
    """What became of a message. ``error`` is None if a node has it; else a node refused it for good."""

    space: str
    session: str
    message: str
    error: CausewayError | None


class Delivery:
    """What both outboxes have in common."""

    def __init__(self, core: Core, spool: Spool, on_sent: Callable[[Sent], None], pause: float) -> None:
        self.core, self.spool, self.on_sent, self.pause = core, spool, on_sent, pause
        self.refusals = Refusals(spool.store)
        self.closed = False
        self.reset()
        self.scan()
        core.outboxes.add(self)

    def reset(self) -> None:
        """Sets up the state that belongs to one process."""
        self.schedule = Schedule(self.pause)
        self.handover = Handover(self.core, self.spool.directory)
        self.blocked: dict[str, tuple[tuple[str, str], BaseException]] = {}  # by queue
        self.telling = threading.Lock()  # on_sent is called for one message at a time
        self.next_scan = self.next_check = 0.0

    def add(self, space: str, session: str, headers: Mapping[str, str], message: dict[str, Any], **more: Any) -> str:
        """Queues a write, and returns its name in the spool."""
        actor, durability = headers["Causeway-Actor"], headers["Causeway-Durability"]
        version = self.core.latest(space, session).made_for()
        more.update(space=space, session=session, actor=actor, durability=durability)
        name = self.spool.add(message, version, **more)
        self.schedule.add(queue_of(space, session))
        return name

    def scan(self) -> None:
        begun = self.core.clock()
        try:
            for queue in self.spool.scan():
                self.schedule.add(queue)
            if begun >= self.next_check:
                self.next_check = begun + CHECK_PAUSE
                if self.spool.store.names(FOLDER):
                    self.schedule.add(FOLDER)
        except OSError as error:
            log.error("the outbox cannot be read: %s", error)
        self.next_scan = begun + max(SCAN_PAUSE, (self.core.clock() - begun) / SCAN_SHARE)

    def send(self, queue: str) -> Steps[None]:
        """Sends a queue that the schedule has given out, up to the first write that has to wait."""
        if queue == FOLDER:
            yield from self.check_copies()
            return
        place, failed = ("", queue), False  # a damaged file does not tell its session
        try:
            with self.spool.store.claim(queue) as claimed:
                for name, letter in self.spool.waiting(queue) if claimed else ():
                    place = letter.space, letter.session
                    refusal = yield from self.settle(letter)
                    self.spool.drop(queue, name)
                    self.blocked.pop(queue, None)
                    self.schedule.succeeded()
                    self.tell(Sent(*place, letter.message["id"], refusal))
            if not self.spool.store.names(queue):
                self.blocked.pop(queue, None)
            elif claimed:  # another process has added to the queue
                self.schedule.add(queue)
        except FAILURES as error:
            failed = True
            if queue not in self.blocked or kind(self.blocked[queue][1]) != kind(error):
                log.warning("the messages of session %s wait: %r", place[1], error)
            self.blocked[queue] = place, error
        finally:
            self.schedule.release(queue, self.core.clock(), failed)

    def tell(self, sent: Sent) -> None:
        try:
            with self.telling:
                self.on_sent(sent)
        except FAILURES:
            log.exception("on_sent failed for message %s", sent.message)

    def settle(self, letter: Letter) -> Steps[Problem | None]:
        """Delivers a write or returns its refusal. It raises if the write has to wait."""
        self.handover.adopt(letter.space, letter.session)
        try:
            yield from self.deliver(letter)
        except Problem as problem:
            if not blames_write(problem):
                raise
            if problem.code == "session_erased":
                self.forget_session(letter.space, letter.session)
            else:
                self.refusals.keep(letter, problem)
            return problem
        self.handover.publish(letter.space, letter.session)
        return None

    def deliver(self, letter: Letter) -> Steps[None]:
        calls = SessionCalls(self.core, letter.space, letter.session, letter.actor, letter.durability)
        calls.queued = True
        age = age_of(letter.taken, letter.behind_clear)
        if letter.clears:
            write = calls.call("POST", "clear", key=letter.message["id"])
        else:
            write = calls.call("POST", "messages", body=letter.message, key=keyed(letter.message))
        try:
            yield from self.label(calls, letter.labels, age)
            yield from self.ask(replace(write, opens=True, age=age))
        except Problem as problem:
            if problem.code != "session_not_found":
                raise
            yield from self.open(calls, letter.labels, age)
            yield from self.label(calls, letter.labels, age)
            yield from self.ask(replace(write, age=age))

    def label(self, calls: SessionCalls, labels: Mapping[str, str], age: Age) -> Steps[None]:
        """Adds the labels before the message, so that no node has the message without its person."""
        try:
            if labels:
                yield from calls.without_level().add_labels(labels, age, ROUNDS, opens=True)
        except Problem as problem:  # the token may lack the right to read
            if not refuses_labels(problem) or problem.code == "session_not_found":
                raise
            calls.warn_of_labels(problem)

    def open(self, calls: SessionCalls, labels: Mapping[str, str], age: Age) -> Steps[None]:
        try:
            yield from self.ask(replace(calls.opening({"labels": labels or None}), age=age))
        except Problem as problem:
            if labels and problem.status == 403 and blames_write(problem):  # add_labels warns of the missing labels
                yield from self.open(calls, {}, age)
            elif problem.code != "session_exists":
                raise

    def ask(self, call: Call) -> Steps[Reply]:
        return self.core.call(call, rounds=ROUNDS)

    def clear_in_turn(self, space: str, session: str, headers: Mapping[str, str]) -> Steps[str]:
        """If writes of the session wait here, clears the session behind them and returns the clearing's key."""
        queue, id = queue_of(space, session), new_id()
        if self.closed or not self.spool.store.names(queue):
            return ""
        name = self.add(space, session, headers, {"id": id}, clears=True)
        end = math.inf if self.core.timeout is None else self.core.clock() + self.core.timeout
        while self.spool.store.size(queue, name):
            if self.closed or self.core.clock() > end:
                raise Unreachable(f"the clear of session {session} waits in the outbox, and is sent later")
            yield Pause(POLL)
        for refusal in self.refusals.all():
            if refusal.message["id"] == id:
                self.refusals.discard(refusal)
                raise refusal.error
        return id

    def check_copies(self) -> Steps[None]:
        """Drops the copies of refused messages that another program's erasure covers."""
        try:
            for letter in self.refusals.letters():
                try:
                    yield from self.ask_about(letter)
                except Problem as problem:
                    if problem.code == "session_erased":
                        self.forget_session(letter.space, letter.session)
                    elif not blames_write(problem):
                        self.next_check = self.core.clock() + CHECK_AGAIN
        except FAILURES as error:
            log.debug("refused messages are kept, although they may be erased: %r", error)
            self.next_check = self.core.clock() + CHECK_AGAIN
        finally:
            self.schedule.release(FOLDER, self.core.clock(), failed=False)

    def ask_about(self, letter: Letter) -> Steps[None]:
        """Has a node judge a refused message again, by its labels and age. The condition never holds."""
        calls = SessionCalls(self.core, letter.space, letter.session, letter.actor, "")
        call = calls.call("PATCH", "labels", body=letter.labels)
        age = age_of(letter.taken, letter.behind_clear)
        try:
            yield from self.ask(replace(call, headers={**call.headers, "If-Match": NO_VERSION}, age=age))
        except Problem as problem:
            if problem.status != 403:
                raise
            yield from self.ask(calls.call("GET", query=MARK))  # the token may not change labels

    def forget_session(self, space: str, session: str) -> None:
        for refusal in self.refusals.all():
            if (refusal.space, refusal.session) == (space, session):
                self.refusals.discard(refusal)

    def forget_label(self, space: str | None, label: str) -> Steps[None]:
        """Drops the copies that an erasure by label covers. A copy may lack labels that its session had."""
        name, _, value = label.partition("=")
        copies = [one for one in self.refusals.all() if space in (None, one.space)]
        labelled = {(one.space, one.session) for one in copies if one.labels.get(name) == value}
        for place in {(one.space, one.session) for one in copies}:
            if place in labelled or (yield from self.is_erased(*place, name, value)):
                self.forget_session(*place)

    def is_erased(self, space: str, session: str, name: str, value: str) -> Steps[bool]:
        """Whether a session is erased, or has the label by which it is about to be."""
        try:
            document = yield from SessionCalls(self.core, space, session, "", "").marked_document()
        except Problem as problem:
            if problem.status not in (404, 410):
                log.warning("refused messages of session %s are kept, although it may be erased: %s", session, problem)
            return problem.code == "session_erased"
        return document["labels"].get(name) == value


def new_id() -> str:
    return "m-" + secrets.token_hex(16)


def kind(error: BaseException) -> str:
    return error.code if isinstance(error, Problem) else type(error).__name__
