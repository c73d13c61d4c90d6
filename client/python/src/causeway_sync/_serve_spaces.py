"""Runs an agent for one space, or for the spaces of a prefix as they come and go. See docs/develop/serving.md."""

import asyncio
import threading
from dataclasses import dataclass

from ._answer import log
from ._core import Call, passive_path
from ._errors import CausewayError, Problem
from ._missing import MARK
from ._serve import DUE_POLL, Agent
from ._session import PAGE, path_of, with_query

STOP_POLL = 0.1  # seconds between looks at the event that stops the agent, which may be a thread's


async def serve_until(agent: Agent, stop: threading.Event | asyncio.Event) -> None:
    serving = asyncio.create_task(Prefix(agent).run() if agent.settings.space.endswith("*") else agent.run())
    try:
        while not serving.done() and not stop.is_set():
            await asyncio.wait([serving], timeout=STOP_POLL)
    finally:
        serving.cancel()
        await asyncio.wait([serving])
    if not serving.cancelled() and (error := serving.exception()):
        raise error.exceptions[0] if isinstance(error, ExceptionGroup) else error


@dataclass
class Space:
    agent: Agent
    since: str | None = None  # None: the sessions are yet to be listed
    is_reading: bool = False
    has_changed: bool = False  # since the last read began


class Prefix:
    """One request waits for all spaces, and the changes of a space are read when the node names it."""

    def __init__(self, agent: Agent) -> None:
        self.agent = agent
        self.spaces: dict[str, Space] = {}
        self.failed: set[str] = set()  # spaces to read again

    async def run(self) -> None:
        query = {"matching": self.agent.settings.space, "changed": "all", "wait": "20s"}
        async with self.agent.tasks as tasks:
            tasks.create_task(self.watch_due())
            while True:
                page = await self.agent.read(Call("GET", with_query("/v1/spaces", query)))
                query["changed"] = page["next"]
                tasks.create_task(self.read_spaces(page["spaces"]))  # the first list is long, and later ones pass it

    async def watch_due(self) -> None:
        while True:
            await asyncio.sleep(DUE_POLL)
            await self.read_spaces(list(self.failed))
            for name in [name for name, space in self.spaces.items() if space.agent.listed]:
                passive_path.set(path_of(name))
                if space := self.spaces.get(name):
                    await space.agent.visit_due()

    async def read_spaces(self, names: list[str]) -> None:
        for name in names:
            if name not in self.spaces:
                self.spaces[name] = Space(self.agent.for_space(name))
            passive_path.set(path_of(name))  # the tasks of the conversations inherit it
            try:
                await self.read_space(self.spaces[name])
                self.failed.discard(name)
            except CausewayError as error:
                self.note_failure(name, error)

    def note_failure(self, name: str, error: CausewayError) -> None:
        if isinstance(error, Problem) and error.status == 403:
            raise error
        space = self.spaces[name]
        if isinstance(error, Problem) and error.status < 500:
            space.since = None  # the copy that knew this version may have been deleted
        if isinstance(error, Problem) and error.code == "space_not_found":  # the visit has ended
            self.failed.discard(name)
            if not space.agent.active:
                del self.spaces[name]
        elif name not in self.failed:
            log.warning("space %s cannot be served now: %s", name, error)
            self.failed.add(name)

    async def read_space(self, space: Space) -> None:
        space.has_changed = True
        if space.is_reading:
            return
        space.is_reading, agent, is_new = True, space.agent, space.since is None
        try:
            if is_new:
                space.has_changed = False
                space.since = await agent.visit_recent()
            while space.has_changed:
                space.has_changed = False
                query = {"since": space.since, "limit": PAGE, **MARK}
                page = await agent.read(Call("GET", with_query(path_of(agent.settings.space, "", "changes"), query)))
                for change in page["changes"]:
                    await agent.take(change)
                space.since = page["next"]
                space.has_changed |= bool(page["changes"]) and not page.get("caught_up")
        finally:
            space.is_reading = False
        if is_new:
            await agent.visit_older()
