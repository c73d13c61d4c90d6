"""Finds the conversations of a space that may need an answer, and gives each a task. See docs/develop/serving.md."""

from __future__ import annotations

import asyncio
import inspect
import threading
import time
from collections.abc import Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor
from typing import TYPE_CHECKING, Any

from ._conversation import Conversation
from ._core import Call
from ._questions import effect
from ._session import path_of, sessions_call
from ._takeover import moment
from ._turn import AsyncTurn, Settings, Turn, run_handler
from ._types import Message

if TYPE_CHECKING:
    from ._async_client import AsyncClient
    from ._client import Client

MOST_CONVERSATIONS = 1024  # in memory; further changes wait at the node
STOP_POLL = 0.1  # seconds between looks at the event that stops the agent, which may be a thread's


class Agent:
    def __init__(
        self, client: AsyncClient, handler: Callable[[AsyncTurn], Awaitable[str | None]], settings: Settings
    ) -> None:
        if not callable(handler):
            raise TypeError(f"the handler is a function, not {handler!r}")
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
            self.active[id] = Conversation(self, id)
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


async def serve_threads(
    client: Client, twin: AsyncClient, handler: Callable[[Turn], str | None], stop: threading.Event, settings: Settings
) -> None:
    """Serves with a handler that blocks. The twin has the nodes and the token of the client."""
    if not callable(handler) or inspect.iscoroutinefunction(handler):
        raise TypeError("the handler must be a plain function; an async one needs AsyncClient")
    loop = asyncio.get_running_loop()

    async def in_thread(given: AsyncTurn) -> str | None:
        session = client.session(given.session.id, space=settings.space, actor=settings.name)
        session._calls.answering = given.id

        def write(words: str) -> None:
            loop.call_soon_threadsafe(given._write, words)

        turn = Turn(given.question, given.document, given.id, given.attempt, write, session)
        running = loop.run_in_executor(threads, run_handler, handler, turn)
        try:
            await asyncio.wait([running])
        finally:
            turn.stopped = True
            await asyncio.gather(running, return_exceptions=True)  # a thread cannot be cancelled
        return running.result()

    with ThreadPoolExecutor(settings.concurrency) as threads:
        async with twin:
            await Agent(twin, in_thread, settings).run_until(stop)
