"""Carries the same steps out with and without an event loop, for adapters that offer both."""

from __future__ import annotations

from collections.abc import Iterable

from ._async_client import AsyncClient
from ._client import Client
from ._core import DOUBTED, Core, Steps
from ._errors import Problem
from ._session import SessionCalls
from ._types import Message, NewMessage

MISSING = ("session_not_found", "session_erased", "session_expired")


class Both:
    """A client of each kind for the nodes of one; connections are made when they are needed."""

    def __init__(self, client: Client | AsyncClient) -> None:
        self.core: Core = client._core
        self._sync, self._async = Client.__new__(Client), AsyncClient.__new__(AsyncClient)
        self._sync._begin(client._setup)
        self._async._begin(client._setup)
        self.run = self._sync._run
        self.run_async = self._async._run

    def session(self, id: str, space: str, doubted: int = DOUBTED) -> SessionCalls:
        return SessionCalls(self.core, space, id, "", "", doubted)


def append_opening(calls: SessionCalls, messages: Iterable[NewMessage], labels: dict[str, str]) -> Steps[list[Message]]:
    """Appends messages, all or none. Opens the session if there is none, or none any more, of its name."""
    given = list(messages)
    try:
        return (yield from calls.append_all(given, opens=True))
    except Problem as problem:
        if problem.code not in MISSING:
            raise
    yield from calls.open({"labels": labels})
    return (yield from calls.append_all(given))
