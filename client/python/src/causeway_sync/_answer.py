"""Streams an answer while it is written, and then stores it as a message."""

from __future__ import annotations

import asyncio
import logging
import secrets
import threading
from collections.abc import Mapping
from typing import Any, Protocol, Self

from ._core import Pause, Refused, Steps, T
from ._errors import CausewayError, Problem, Unreachable
from ._session import SessionCalls
from ._types import Message

WORDS_PAUSE = 0.025  # seconds; what is written meanwhile goes together
DEAF_PAUSE = 1.0  # after words that were not taken
MOST_WORDS = 4096  # code points in one signal

log = logging.getLogger("causeway_sync")


class _Session(Protocol):
    _calls: SessionCalls

    def _run(self, steps: Steps[T]) -> T: ...


class _AsyncSession(Protocol):
    _calls: SessionCalls

    async def _run(self, steps: Steps[T]) -> T: ...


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

    def _tell(self) -> Steps[None]:
        delta = self.text[self._told : self._told + MOST_WORDS]
        error = yield from say(self._calls, {"stream": self.id, "at": self._told, "delta": delta})
        moved = isinstance(error, Problem) and error.code == "stream_moved"
        if moved:
            self._told = 0  # another node lacks the beginning
        elif not error:
            self._told += len(delta)
        yield Pause(DEAF_PAUSE if error and not moved else WORDS_PAUSE)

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
            self._session._run(self._tell())

    def _hush(self) -> None:
        self._over = True
        if thread := self._thread:
            thread.join()


class AsyncAnswer(_Words):
    """`Answer` for ``async with``. Only ``write`` is not awaited."""

    def __init__(self, session: _AsyncSession, fields: Mapping[str, Any]) -> None:
        super().__init__(session._calls, fields)
        self._session = session
        self._task: asyncio.Task[None] | None = None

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
        while self._untold():
            await self._session._run(self._tell())

    async def _hush(self) -> None:
        self._over = True
        if self._task:
            await asyncio.wait([self._task], timeout=DEAF_PAUSE)  # words under way must not arrive behind the end
            self._task.cancel()
