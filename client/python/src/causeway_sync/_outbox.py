"""Takes messages whether or not a node can be reached, and has threads or tasks send them."""

import asyncio
import atexit
import os
import threading
import time
from collections.abc import Callable, Mapping
from contextlib import closing, suppress
from typing import Self
from weakref import WeakSet

from ._async_client import AsyncClient
from ._async_session import AsyncSession
from ._blocking_session import Session
from ._client import Client
from ._core import LONGEST_PAUSE, Core, log
from ._delivery import FAILURES, POLL, Delivery, Sent, new_id
from ._errors import CausewayError
from ._refusals import Refusal
from ._session import SessionCalls
from ._spool import Spool
from ._types import NewMessage

LAST_TRIES = 5.0  # seconds in which a close still sends what waits
TICK = 0.25  # seconds between looks at the schedule

_outboxes: WeakSet[_Base] = WeakSet()


def told(sent: Sent) -> None:
    if sent.error:
        log.error("message %s of session %s was refused: %s", sent.message, sent.session, sent.error)


class _Base:
    """The methods that both outboxes share."""

    def __init__(self, core: Core, directory: str | os.PathLike[str] | None, on_sent: Callable[[Sent], None]) -> None:
        self._delivery = Delivery(core, Spool(directory), on_sent, LONGEST_PAUSE)
        self._reset()
        _outboxes.add(self)

    def __len__(self) -> int:
        """How many writes no node has yet, including those of other processes. It lists the directory."""
        return len(self._delivery.spool)

    @property
    def blocked(self) -> dict[tuple[str, str], BaseException]:
        """Why messages wait, by space and session."""
        return dict(self._delivery.blocked.copy().values())

    def refused(self) -> list[Refusal]:
        """The last messages that nodes have refused, oldest first."""
        return self._delivery.refusals.all()

    def discard(self, refusal: Refusal) -> None:
        """Deletes the copy of a refused message."""
        self._delivery.refusals.discard(refusal)

    def _reset(self) -> None:
        """Sets up the state that belongs to one process."""
        raise NotImplementedError

    def _add(self, calls: SessionCalls, message: NewMessage, labels: Mapping[str, str] | None, clears: bool) -> str:
        if self._delivery.closed and not self._delivery.spool.directory:
            raise CausewayError("the outbox is closed, and no directory would keep the message")
        id = new_id()
        named = {"id": id, **message}
        named["id"] = named["id"] or id  # without an id, a second sending would be a second message
        labels = {**calls.labels, **(labels or {})}
        self._delivery.add(calls.space, calls.id, calls.headers, named, labels=labels, clears=clears)
        return str(named["id"])

    def _busy(self) -> bool:
        return bool(len(self) or self._delivery.schedule.sending)

    def _leave(self, failed: bool) -> None:
        """Says what becomes of messages that were not sent."""
        count, directory = len(self), self._delivery.spool.directory
        why = next(iter(self.blocked.values()), "no node answers")
        if count and directory:
            log.warning("%d messages wait in %s: the next outbox there sends them", count, directory)
        elif count and failed:
            log.error("%d messages were not sent: %s", count, why)
        elif count:
            raise CausewayError(f"{count} messages were not sent, and no directory keeps them: {why}")


class Outbox(_Base):
    """Takes messages whether or not a node can be reached, and sends those of each session in order, in threads.

    With a directory a message is on disk when `append` returns, and stays there until a node has it: neither the end of
    the program nor a power cut loses it, and it is in the session once. Processes may share the directory. ``on_sent``
    is told of each message, one at a time, in the process that sent it; without it refusals are logged.

    The outbox sends until its client is closed or its ``with`` ends. The end of a ``with`` waits some seconds until
    all is sent; without a directory it fails if something is left.
    """

    def __init__(
        self,
        client: Client,
        directory: str | os.PathLike[str] | None = None,
        on_sent: Callable[[Sent], None] = told,
    ) -> None:
        self._client = client
        super().__init__(client._core, directory, on_sent)
        self._wake()

    def append(self, session: Session, message: NewMessage, *, labels: Mapping[str, str] | None = None) -> str:
        """Takes a message for a session, which is opened if there is none, and gives its id.

        The session gets the labels that it has never had: the given ones, and those of the object's last ``open``.
        """
        try:
            return self._add(session._calls, message, labels, clears=False)
        finally:
            self._wake()

    def clear(self, session: Session) -> str:
        """Queues a clear behind the session's messages, and gives the id by which ``on_sent`` reports it."""
        try:
            return self._add(session._calls, {}, None, clears=True)
        finally:
            self._wake()

    def __enter__(self) -> Self:
        self._wake()
        return self

    def __exit__(self, failure: type[BaseException] | None, *more: object) -> None:
        end = time.monotonic() + LAST_TRIES
        while not failure and not self._delivery.closed and self._busy() and time.monotonic() < end:
            time.sleep(POLL)
        self._delivery.closed = True
        self._more.set()
        _outboxes.discard(self)
        self._leave(bool(failure))

    def _reset(self) -> None:
        self._more, self._running = threading.Event(), threading.Lock()

    def _wake(self) -> None:
        self._more.set()
        if self._running.acquire(blocking=False) and not _start_thread(self._run):
            self._running.release()

    def _run(self) -> None:
        delivery = self._delivery
        while not delivery.closed and not self._client._http.is_closed:
            self._more.clear()
            if time.monotonic() >= delivery.next_scan:
                delivery.scan()
            while queue := delivery.schedule.take(time.monotonic()):
                if not _start_thread(self._send, queue):
                    delivery.schedule.release(queue, time.monotonic(), failed=True)
            self._more.wait(TICK)
        delivery.closed = True

    def _send(self, queue: str) -> None:
        with closing(self._delivery.send(queue)) as steps, suppress(StopIteration):
            step = next(steps)
            while not self._delivery.closed:
                try:
                    got = self._client._do(step, own_thread=True)
                except FAILURES as error:
                    step = steps.throw(_NotAsked(error))
                else:
                    step = steps.send(got)
        self._more.set()


class AsyncOutbox(_Base):
    """`Outbox` for programs with an event loop: it sends in tasks.

    One that is made outside an event loop begins to send at its first use.
    """

    def __init__(
        self,
        client: AsyncClient,
        directory: str | os.PathLike[str] | None = None,
        on_sent: Callable[[Sent], None] = told,
    ) -> None:
        self._client = client
        super().__init__(client._core, directory, on_sent)
        with suppress(RuntimeError):  # no event loop runs yet
            self._wake()

    async def append(
        self, session: AsyncSession, message: NewMessage, *, labels: Mapping[str, str] | None = None
    ) -> str:
        try:
            return await asyncio.to_thread(self._add, session._calls, message, labels, clears=False)
        finally:
            self._wake()

    async def clear(self, session: AsyncSession) -> str:
        try:
            return await asyncio.to_thread(self._add, session._calls, {}, None, clears=True)
        finally:
            self._wake()

    async def __aenter__(self) -> Self:
        self._delivery.closed = False
        self._wake()
        return self

    async def __aexit__(self, failure: type[BaseException] | None, *more: object) -> None:
        task, end = self._wake(), time.monotonic() + LAST_TRIES
        try:
            while not failure and time.monotonic() < end and await asyncio.to_thread(self._busy):
                await asyncio.wait([task], timeout=POLL)
        finally:
            self._delivery.closed = True
            task.cancel()
        await asyncio.wait([task])
        _outboxes.discard(self)
        self._leave(bool(failure))

    def _reset(self) -> None:
        self._task: asyncio.Task[None] | None = None

    def _wake(self) -> asyncio.Task[None]:
        loop = asyncio.get_running_loop()
        if not self._task or self._task.done() or self._task.get_loop().is_closed():
            self._delivery.reset()  # the tasks of an earlier event loop send no more
            self._more = asyncio.Event()
            self._task = loop.create_task(self._run())
        self._task.get_loop().call_soon_threadsafe(self._more.set)
        return self._task

    async def _run(self) -> None:
        delivery = self._delivery
        async with asyncio.TaskGroup() as tasks:
            while not delivery.closed:
                self._more.clear()
                if time.monotonic() >= delivery.next_scan:
                    await asyncio.to_thread(delivery.scan)
                while queue := delivery.schedule.take(time.monotonic()):
                    tasks.create_task(self._send(queue))
                with suppress(TimeoutError):
                    async with asyncio.timeout(TICK):
                        await self._more.wait()

    async def _send(self, queue: str) -> None:
        with closing(self._delivery.send(queue)) as steps, suppress(StopIteration):
            step = next(steps)
            while True:
                try:
                    got = await self._client._do(step)
                except Exception as error:
                    step = steps.throw(_NotAsked(error))
                else:
                    step = steps.send(got)
        self._more.set()


class _NotAsked(Exception):
    """No request was made, usually for want of a token. Even a `Problem` of the token function refuses no message."""


def _start_thread(work: Callable[..., None], *args: str) -> bool:
    try:
        threading.Thread(target=work, args=args, name="causeway outbox", daemon=True).start()
    except RuntimeError as error:
        log.warning("messages wait: %s", error)
        return False
    return True


def _after_fork() -> None:
    for outbox in _outboxes:
        outbox._delivery.spool.store.forked()
        outbox._delivery.reset()
        outbox._reset()


@atexit.register
def _report_unsent() -> None:
    for outbox in list(_outboxes):
        outbox._leave(failed=True)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
