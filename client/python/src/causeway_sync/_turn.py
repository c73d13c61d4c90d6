"""What the handler of ``serve`` is given, and the options of ``serve``."""

import secrets
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import TypedDict

from ._approvals import Approval
from ._async_session import AsyncSession
from ._blocking_session import Session
from ._errors import Stopped
from ._types import Document, Message

THREADS = 16  # the default concurrency of handlers that block


class ServeOptions(TypedDict, total=False):
    """docs/reference/clients.md describes the options. Times are in seconds."""

    space: str
    name: str
    label: str | None
    concurrency: int
    max_age: float
    grace: float
    patience: float
    resumes: bool


@dataclass(frozen=True)
class Settings:
    space: str = "default"
    name: str = field(default_factory=lambda: "agent-" + secrets.token_hex(6))
    label: str | None = None
    concurrency: int = 256
    max_age: float = 600
    grace: float = 2
    patience: float = 15
    resumes: bool = False

    def __post_init__(self) -> None:
        for option in ("concurrency", "max_age", "grace", "patience"):
            if not getattr(self, option) > 0:
                raise ValueError(f"{option} is {getattr(self, option)!r}, want more than 0")
        if not self.name:
            raise ValueError("name is empty")
        if self.label is not None and "=" not in self.label:
            raise ValueError(f"label is {self.label!r}, want KEY=VALUE")


@dataclass
class _Turn:
    question: Message
    document: Document
    id: str
    """The id of the answer, the same at every agent."""
    attempt: int
    """Counts from 1 in this process."""
    _write: Callable[[str], object]
    approvals: list[Approval] = field(default_factory=list, kw_only=True)
    """With the option ``resumes``: the decided approvals that the handler is to carry out and close.

    If the last ones have ended without an answer, as at a deadline, the handler gets those, with the status "closed".
    """
    stopped: bool = field(default=False, init=False)
    """The answer is no longer wanted."""

    def write(self, words: str) -> None:
        """Streams words of the answer without waiting. It raises `Stopped` if the answer is no longer wanted."""
        if self.stopped:
            raise Stopped(f"the answer {self.id} is no longer wanted")
        if not isinstance(words, str):
            raise TypeError(f"words are a string, not {type(words).__name__}")
        self._write(words)


@dataclass
class Turn(_Turn):
    """A question that this agent is to answer."""

    session: Session


@dataclass
class AsyncTurn(_Turn):
    """A question that this agent is to answer."""

    session: AsyncSession


_running: ContextVar[list[_Turn]] = ContextVar("turn")  # emptied when the handler ends


@contextmanager
def handling(turn: _Turn) -> Iterator[None]:
    """Lets the adapters in a handler ask `is_serving` and `is_stopped`."""
    _running.set(turns := [turn])
    try:
        yield
    finally:
        turns.clear()


def run_handler(handler: Callable[[Turn], str | None], turn: Turn) -> str | None:
    """Calls a handler in a thread."""
    with handling(turn):
        return handler(turn)


def is_serving() -> bool:
    """Whether the caller works for a handler."""
    return bool(_running.get([]))


def is_stopped() -> bool:
    """Whether the caller works for a handler that cannot be cancelled, and whose answer is no longer wanted."""
    return any(isinstance(turn, Turn) and turn.stopped for turn in _running.get([]))
