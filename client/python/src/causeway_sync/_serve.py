"""Finds the conversations of a space that may need an answer, and gives each a task. See docs/develop/serving.md."""

import asyncio
import copy
import math
import time
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import replace
from typing import Any, Protocol

from ._agenda import WINDOW
from ._answer import log
from ._async_session import AsyncSession
from ._conversation import Conversation, gone
from ._core import Call, Core, Steps
from ._errors import CausewayError
from ._questions import effect, open_questions
from ._session import path_of, sessions_call
from ._takeover import moment
from ._turn import AsyncTurn, Settings, handling
from ._types import Change, Document
from ._unsynced import unsynced_at_reply

MOST_CONVERSATIONS = 1024  # in memory; further changes wait at the node
LOOK_BACK = 7 * 24 * 3600  # seconds beyond max_age, for questions that were asked while no agent ran
DUE_POLL = 1.0  # seconds


class AgentClient(Protocol):
    """What an agent needs of `AsyncClient`."""

    _core: Core

    @property
    def node(self) -> str: ...
    def session(self, id: str, *, space: str, actor: str) -> AsyncSession: ...
    def follow(self, space: str, since: str) -> AsyncIterator[Change]: ...
    async def call(self, method: str, path: str) -> Any: ...
    async def _run[T](self, steps: Steps[T]) -> T: ...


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
        self.listed: dict[str, float] = {}  # sessions that wait for a person, and when a question becomes overdue
        self.names: dict[str, str] = {}  # of nodes, by address
        self.rounds: int | None = None  # for which a read asks the nodes; None: an agent may start before its node

    def for_space(self, space: str) -> Agent:
        """An agent for one space of a prefix. It shares the workers, and no read of it waits for a node."""
        other = copy.copy(self)
        other.settings, other.active, other.listed, other.rounds = replace(self.settings, space=space), {}, {}, 1
        return other

    async def run(self) -> None:
        async with self.tasks:
            since = await self.visit_recent()
            self.tasks.create_task(self.visit_older())
            self.tasks.create_task(self.watch_due())
            async for change in self.client.follow(self.settings.space, since):
                await self.take(change)

    async def take(self, change: Change) -> None:
        does = effect(change)
        if does == "opens" or (does and self.attends(change["session"])):
            await self.visit(change["session"])

    async def read(self, call: Call) -> Any:
        steps = self.client._core.call(call, forever=not self.rounds, rounds=self.rounds)
        return (await self.client._run(steps)).value

    async def sessions(self, label: str | None, within: float = math.inf) -> AsyncIterator[Document]:
        """The sessions that were written to within so many seconds."""
        after, oldest = None, time.time() - within
        while True:
            page = await self.read(sessions_call(self.settings.space, after, None, label, False))
            for document in page["sessions"]:
                if moment(document["updated_at"]) < oldest:
                    return
                yield document
            if not (after := page.get("next")):
                return

    async def visit_recent(self) -> str:
        """Visits the sessions that may have an open question, and returns the version to follow from."""
        space = self.settings.space
        await self.read(Call("GET", path_of(space, "", "sessions") + "?limit=1&missing=mark"))  # fetches the space
        # The version is read before the list, so that no question falls between the list and the changes.
        since: str = (await self.read(Call("GET", path_of(space, "", "digest") + "?limit=1")))["version"]
        async for document in self.sessions(self.settings.label, self.settings.max_age):
            await self.visit(document["id"])
        return since

    async def visit_older(self) -> None:
        """Reads one session at a time, so that new questions do not wait."""
        try:
            decided = ["waiting.approval=yes"] if self.settings.resumes else []
            for label in (*decided, "waiting.failed=yes", "waiting.handoff=yes"):
                async for document in self.sessions(label):
                    await self.visit(document["id"])
            async for document in self.sessions(self.settings.label, self.settings.max_age + LOOK_BACK):
                old = moment(document["updated_at"]) < time.time() - self.settings.max_age
                if old and document["state"] != "ended" and await self.has_questions(document["id"]):
                    await self.visit(document["id"])
        except CausewayError as error:
            log.warning("older questions were not looked for: %s", error)

    async def has_questions(self, id: str) -> bool:
        try:
            session = self.session(id)
            messages = await session.history(WINDOW)
            return bool(open_questions(messages, await session._run(unsynced_at_reply(session._calls, messages))))
        except CausewayError as error:
            return not gone(error)  # the visit tries again, and reports the error

    async def watch_due(self) -> None:
        while True:
            await asyncio.sleep(DUE_POLL)
            await self.visit_due()

    async def visit_due(self) -> None:
        for id in [id for id, due in self.listed.items() if due < time.time()]:
            await self.visit(id)

    def session(self, id: str) -> AsyncSession:
        return self.client.session(id, space=self.settings.space, actor=self.settings.name)

    def attends(self, id: str) -> bool:
        return id in self.active or id in self.listed

    async def visit(self, id: str) -> None:
        if id not in self.active:
            await self.room.acquire()
            if id in self.active:  # another task was faster
                self.room.release()
            else:
                self.active[id] = Conversation(self, self.session(id))
                self.tasks.create_task(self.attend(id))
        self.active[id].changed.set()

    async def attend(self, id: str) -> None:
        await self.active[id].run()
        del self.active[id]
        self.room.release()

    async def is_here(self, origin: str) -> bool:
        if self.client.node not in self.names:
            self.names[self.client.node] = (await self.client.call("GET", "/v1/identity"))["node"]
        return origin.partition("~")[0] == self.names[self.client.node]

    async def handle(self, turn: AsyncTurn) -> str | None:
        with handling(turn):
            result = await self.handler(turn)
        if result is not None and not isinstance(result, str):
            raise TypeError(f"a handler returns a string or None, not {type(result).__name__}")
        return result
