"""Finds the conversations of a space that may need an answer, and gives each a task. See docs/develop/serving.md."""

from __future__ import annotations

import asyncio
import threading
import time
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any, Protocol

from ._async_session import AsyncSession
from ._conversation import Conversation
from ._core import Call, Core, Steps, T
from ._questions import effect
from ._session import path_of, sessions_call
from ._takeover import moment
from ._turn import AsyncTurn, Settings
from ._types import Change, Message

MOST_CONVERSATIONS = 1024  # in memory; further changes wait at the node
STOP_POLL = 0.1  # seconds between looks at the event that stops the agent, which may be a thread's


class AgentClient(Protocol):
    """What an agent needs of `AsyncClient`."""

    _core: Core

    @property
    def node(self) -> str: ...
    def session(self, id: str, *, space: str, actor: str) -> AsyncSession: ...
    def follow(self, space: str, since: str) -> AsyncIterator[Change]: ...
    async def call(self, method: str, path: str) -> Any: ...
    async def _run(self, steps: Steps[T]) -> T: ...


def check_space(handler: object, space: str) -> None:
    """Lets a handler that is bound to one space, such as `GraphHandler`, refuse another before serving begins."""
    if check := getattr(type(handler), "_check_space", None):
        check(handler, space)


class Agent:
    def __init__(
        self, client: AgentClient, handler: Callable[[AsyncTurn], Awaitable[str | None]], settings: Settings
    ) -> None:
        if not callable(handler):
            raise TypeError(f"the handler is a function, not {handler!r}")
        check_space(handler, settings.space)
        self.client, self.handler, self.settings = client, handler, settings
        self.workers = asyncio.Semaphore(settings.concurrency)
        self.room = asyncio.Semaphore(MOST_CONVERSATIONS)
        self.tasks = asyncio.TaskGroup()
        self.active: dict[str, Conversation] = {}
        self.names: dict[str, str] = {}  # of nodes, by address

    async def run_until(self, stop: threading.Event | asyncio.Event) -> None:
        serving = asyncio.create_task(self.run())
        try:
            while not serving.done() and not stop.is_set():
                await asyncio.wait([serving], timeout=STOP_POLL)
        finally:
            serving.cancel()
            await asyncio.wait([serving])
        if not serving.cancelled():
            serving.result()

    async def run(self) -> None:
        space = self.settings.space
        # The version is read before the list, so that no question falls between the list and the changes.
        since = (await self.read(Call("GET", path_of(space, "", "digest") + "?limit=1")))["version"]
        try:
            async with self.tasks:
                await self.visit_recent()
                async for change in self.client.follow(space, since):
                    if (does := effect(change)) == "opens" or (does and change["session"] in self.active):
                        await self.visit(change["session"])
        except ExceptionGroup as group:
            raise group.exceptions[0] from None

    async def read(self, call: Call) -> Any:
        """Waits for a node however long it takes: an agent may start before its node."""
        return (await self.client._run(self.client._core.call(call, forever=True))).value

    async def visit_recent(self) -> None:
        after, oldest = None, time.time() - self.settings.max_age
        while True:
            page = await self.read(sessions_call(self.settings.space, after, None, self.settings.label, False))
            for document in page["sessions"]:
                if moment(document["updated_at"]) < oldest:
                    return
                await self.visit(document["id"])
            if not (after := page.get("next")):
                return

    async def visit(self, id: str) -> None:
        if id not in self.active:
            await self.room.acquire()
            session = self.client.session(id, space=self.settings.space, actor=self.settings.name)
            self.active[id] = Conversation(self, session)
            self.tasks.create_task(self.attend(id))
        self.active[id].changed.set()

    async def attend(self, id: str) -> None:
        await self.active[id].run()
        del self.active[id]
        self.room.release()

    async def asked_here(self, question: Message) -> bool:
        if self.client.node not in self.names:
            self.names[self.client.node] = (await self.client.call("GET", "/v1/identity"))["node"]
        return question["origin"].partition("~")[0] == self.names[self.client.node]

    async def handle(self, turn: AsyncTurn) -> str | None:
        result = await self.handler(turn)
        if result is not None and not isinstance(result, str):
            raise TypeError(f"a handler returns a string or None, not {type(result).__name__}")
        return result
