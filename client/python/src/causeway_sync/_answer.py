"""Streams an answer while it is written, and then stores it as a message."""

import asyncio
import logging
import secrets
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any, Protocol, Self

from ._core import Refused, Steps
from ._errors import CausewayError, Problem, Unreachable
from ._session import SessionCalls
from ._types import Message

WORDS_PAUSE = 0.1  # seconds; what is written meanwhile goes together
SIGNAL_RATE = 300  # signals a second that the answers of one client share
DEAF_PAUSE = 1.0  # after words that were not taken
MOST_WORDS = 4096  # code points in one signal

log = logging.getLogger("causeway_sync")


class _Session(Protocol):
    _calls: SessionCalls

    def _run[T](self, steps: Steps[T]) -> T: ...


class _AsyncSession(Protocol):
    _calls: SessionCalls

    async def _run[T](self, steps: Steps[T]) -> T: ...


def say(calls: SessionCalls, signal: Mapping[str, Any]) -> Steps[CausewayError | None]:
    """Tries once to send a signal, and returns the error. Signals may get lost: the message has the whole text."""
    node = calls.core.at
    try:
        yield from calls.core.once(node, calls.call("POST", "signals", body=signal))
        return None
    except Refused as refused:
        error: CausewayError = refused.reply.problem()
    except Unreachable as away:
        calls.core.leave(node)
        error = away
    log.debug("a signal in session %s was not sent: %s", calls.id, error)
    return error


class _Words:
    """The text of an answer, and how much of it the node has."""

    def __init__(self, calls: SessionCalls, fields: Mapping[str, Any]) -> None:
        self.id: str = fields.get("id") or "m-" + secrets.token_hex(16)
        self.text = ""
        self._calls, self._fields = calls, {"role": "assistant", **fields, "id": self.id}
        self._told = 0
        self._over = False

    def _add(self, words: str) -> None:
        if self._over:
            raise ValueError(f"the answer {self.id} is finished")
        self.text += words

    def _untold(self) -> bool:
        return not self._over and self._told < len(self.text)

    @contextmanager
    def _streaming(self) -> Iterator[None]:
        """Counts this answer among those that share the client's rate of signals."""
        self._calls.core.streaming.add(self)
        try:
            yield
        finally:
            self._calls.core.streaming.discard(self)

    def _tell(self) -> Steps[float]:
        """Sends the next words, and returns the seconds to pause before further words."""
        delta = self.text[self._told : self._told + MOST_WORDS]
        error = yield from say(self._calls, {"stream": self.id, "at": self._told, "delta": delta})
        moved = isinstance(error, Problem) and error.code == "stream_moved"
        if moved:
            self._told = 0  # another node lacks the beginning
        elif not error:
            self._told += len(delta)
        least = DEAF_PAUSE if error and not moved else WORDS_PAUSE
        return max(least, len(self._calls.core.streaming) / SIGNAL_RATE)

    def _store(self) -> Steps[Message]:
        return self._calls.append({**self._fields, "content": self.text})

    def _end(self) -> Steps[CausewayError | None]:
        return say(self._calls, {"stream": self.id, "ended": True})


class Answer(_Words):
    """A message in the making. A ``with`` block stores the message at its end, or abandons it after an exception."""

    def __init__(self, session: _Session, fields: Mapping[str, Any]) -> None:
        super().__init__(session._calls, fields)
        self._session = session
        self._lock = threading.Lock()  # guards the text and the thread
        self._thread: threading.Thread | None = None
        self._hushed = threading.Event()  # ends a pause

    def write(self, words: str) -> None:
        """Adds words. It does not wait for a node."""
        with self._lock:
            self._add(words)
            if not self._thread:
                self._thread = threading.Thread(target=self._talk, daemon=True)
                self._thread.start()

    def done(self) -> Message:
        """Appends the message with all that was written."""
        self._hush()
        return self._session._run(self._store())

    def abandon(self) -> None:
        """Stores nothing, and tells the listeners to drop the words."""
        self._hush()
        self._session._run(self._end())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, failed: object, *details: object) -> None:
        if not self._over:
            (self.abandon if failed else self.done)()

    def _talk(self) -> None:
        while True:
            with self._lock:
                if not self._untold():
                    self._thread = None
                    return
            with self._streaming():
                self._hushed.wait(self._session._run(self._tell()))

    def _hush(self) -> None:
        self._over = True
        self._hushed.set()
        if thread := self._thread:
            thread.join()


class AsyncAnswer(_Words):
    """`Answer` for ``async with``. Only ``write`` is not awaited."""

    def __init__(self, session: _AsyncSession, fields: Mapping[str, Any]) -> None:
        super().__init__(session._calls, fields)
        self._session = session
        self._task: asyncio.Task[None] | None = None
        self._sending = False

    def write(self, words: str) -> None:
        self._add(words)
        if not self._task or self._task.done():
            self._task = asyncio.create_task(self._talk())

    async def done(self) -> Message:
        await self._hush()
        return await self._session._run(self._store())

    async def abandon(self) -> None:
        await self._hush()
        await self._session._run(self._end())

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, failed: object, *details: object) -> None:
        if not self._over:
            await (self.abandon() if failed else self.done())

    async def _talk(self) -> None:
        with self._streaming():
            while self._untold():
                self._sending = True
                pause = await self._session._run(self._tell())
                self._sending = False
                if not self._over:
                    await asyncio.sleep(pause)

    async def _hush(self) -> None:
        self._over = True
        if self._task:
            if self._sending:  # words under way must not arrive behind the end
                await asyncio.wait([self._task], timeout=DEAF_PAUSE)
            self._task.cancel()
