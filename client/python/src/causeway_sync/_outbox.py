"""Takes messages whether or not a node can be reached, and sends them in their order."""

from __future__ import annotations

import asyncio
import logging
import os
import secrets
import threading
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Self

from ._async_client import AsyncClient
from ._async_session import AsyncSession
from ._blocking_session import Session
from ._client import Client
from ._core import LONGEST_PAUSE, Ask, Core, Outcome, Pause, Steps, elsewhere, passes
from ._errors import CausewayError, Problem
from ._http import MalformedToken
from ._session import SessionCalls, keyed
from ._spool import Letter, Spool
from ._types import NewMessage

log = logging.getLogger("causeway_sync")
LAST_TRIES = 5.0  # seconds in which the end of a ``with`` still sends what waits


@dataclass(frozen=True, slots=True)
class Sent:
    """What became of a message. ``error`` is None if a node has it; else all nodes refused it for good."""

    space: str
    session: str
    message: str
    error: CausewayError | None


def told(sent: Sent) -> None:
    if sent.error:
        log.error("message %s of session %s was refused: %s", sent.message, sent.session, sent.error)


class _Queue:
    """What both outboxes have in common."""

    def __init__(self, core: Core, directory: str | os.PathLike[str] | None, on_sent: Callable[[Sent], None]) -> None:
        self.core, self.spool, self.on_sent = core, Spool(directory), on_sent
        self.calls: dict[tuple[str, str], SessionCalls] = {}

    def add(self, calls: SessionCalls, message: NewMessage) -> str:
        named = {"id": "m-" + secrets.token_hex(16), **message}
        actor, durability = calls.headers.values()
        self.spool.add(named, space=calls.space, session=calls.id, actor=actor, durability=durability)
        return str(named["id"])

    def send(self) -> Steps[None]:
        """Sends what waits, one after the other, however long it takes."""
        held = None
        while letter := self.spool.first():
            error = None
            try:
                yield from self.deliver(letter)
            except CausewayError as refused:
                if elsewhere(refused) and letter != held:
                    held = letter
                    log.warning("message %s waits, and all behind it: %s", letter.message["id"], refused)
                if passes(refused) or elsewhere(refused):  # there is time: a node has a fault of its own, say
                    yield Pause(LONGEST_PAUSE)
                    continue
                error = refused
            self.spool.drop()
            self.on_sent(Sent(letter.space, letter.session, letter.message["id"], error))

    def deliver(self, letter: Letter) -> Steps[None]:
        place = letter.space, letter.session
        if place not in self.calls:
            if len(self.calls) > 4096:
                self.calls.clear()
            self.calls[place] = SessionCalls(self.core, *place, letter.actor, letter.durability)
        calls = self.calls[place]
        calls.headers = {"Causeway-Actor": letter.actor, "Causeway-Durability": letter.durability}
        append = calls.call("POST", "messages", body=letter.message, key=keyed(letter.message))
        try:
            yield from self.core.call(replace(append, opens=True), forever=True)
            return
        except Problem as problem:
            if problem.code != "session_not_found":
                raise
        try:
            yield from self.core.call(calls.opening({}), forever=True)
        except Problem as problem:
            if problem.code != "session_exists":
                raise
        yield from self.core.call(append, forever=True)


def leave(queue: _Queue, failed: bool) -> None:
    """Says what becomes of messages that were not sent."""
    count, directory = len(queue.spool), queue.spool.directory
    if count and directory:
        log.warning("%d messages wait in %s: the next outbox there sends them", count, directory)
    elif count and failed:
        log.error("%d messages were not sent: no node answers", count)
    elif count:
        raise CausewayError(f"{count} messages were not sent: no node answers, and no directory keeps them")


class Outbox:
    """Takes messages whether or not a node can be reached, and sends them in their order, in a thread of its own.

    With a directory a message is on disk when `append` returns, and stays there until a node has it: neither the end of
    the program nor a power cut loses it, and it is in the session once. ``on_sent`` is told of each message, in that
    thread; without it refusals are logged. A directory belongs to one program at a time. Use it in a ``with``: its
    end waits some seconds until all is sent; without a directory it fails if something is left.
    """

    def __init__(
        self,
        client: Client,
        directory: str | os.PathLike[str] | None = None,
        on_sent: Callable[[Sent], None] = told,
    ) -> None:
        self._client, self._queue = client, _Queue(client._core, directory, on_sent)
        self._more, self._stop, self._last = threading.Event(), threading.Event(), threading.Event()
        self._thread = threading.Thread(target=self._run, name="causeway outbox", daemon=True)

    def append(self, session: Session, message: NewMessage) -> str:
        """Takes a message for a session, which is opened if there is none, and gives its id."""
        id = self._queue.add(session._calls, message)
        self._more.set()
        return id

    def __len__(self) -> int:
        """How many messages no node has yet."""
        return len(self._queue.spool)

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def __exit__(self, failure: type[BaseException] | None, *more: object) -> None:
        self._last.set()
        self._more.set()
        if not failure:
            self._thread.join(LAST_TRIES)
        self._stop.set()
        self._more.set()
        self._thread.join()
        leave(self._queue, bool(failure))

    def _run(self) -> None:
        while not self._stop.is_set():
            self._more.clear()
            steps, got = self._queue.send(), None
            while not self._stop.is_set():
                try:
                    step = steps.send(got)
                except StopIteration:
                    break
                got = self._wait(step) if isinstance(step, Pause) else self._ask(step)
            if self._last.is_set():
                return
            self._more.wait()

    def _ask(self, step: Ask) -> Outcome:
        try:
            return self._client._do(step)
        except MalformedToken as error:  # the token function may return a valid one later
            log.warning("messages wait: %s", error)
            return error

    def _wait(self, pause: Pause) -> Outcome:
        self._stop.wait(pause.seconds)
        return None


class AsyncOutbox:
    """`Outbox` for programs with an event loop: it sends in a task. Use it in an ``async with``."""

    def __init__(
        self,
        client: AsyncClient,
        directory: str | os.PathLike[str] | None = None,
        on_sent: Callable[[Sent], None] = told,
    ) -> None:
        self._client, self._queue = client, _Queue(client._core, directory, on_sent)
        self._more, self._last = asyncio.Event(), False

    async def append(self, session: AsyncSession, message: NewMessage) -> str:
        id = await asyncio.to_thread(self._queue.add, session._calls, message)
        self._more.set()
        return id

    def __len__(self) -> int:
        return len(self._queue.spool)

    async def __aenter__(self) -> Self:
        self._task = asyncio.create_task(self._run())
        return self

    async def __aexit__(self, failure: type[BaseException] | None, *more: object) -> None:
        self._last = True
        self._more.set()
        if not failure:
            await asyncio.wait([self._task], timeout=LAST_TRIES)
        self._task.cancel()
        await asyncio.gather(self._task, return_exceptions=True)
        leave(self._queue, bool(failure))

    async def _run(self) -> None:
        while True:
            self._more.clear()
            try:
                await self._client._run(self._queue.send())
            except MalformedToken as error:  # the token function may return a valid one later
                log.warning("messages wait: %s", error)
                await asyncio.sleep(LONGEST_PAUSE)
                continue
            if self._last:
                return
            await self._more.wait()
