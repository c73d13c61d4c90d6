"""The client for programs with an event loop. What the methods do is said once, at those of `_client`."""

import asyncio
import os
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from typing import Any, Literal, Self, Unpack

from . import _http, _people
from ._async_session import AsyncSession
from ._async_transport import AsyncTransport
from ._core import Call
from ._follow import Follower
from ._kept import HISTORY_BYTES
from ._people import Memory
from ._search import SearchOptions, SearchPage, search_body
from ._serve import Agent
from ._serve_spaces import serve_until
from ._session import SessionCalls, decoded, erase_by_label, path_of, sessions_call, with_query
from ._turn import AsyncTurn, ServeOptions, Settings
from ._types import Change, Document, ErasedEverywhere, LabelErased
from ._waiting import WaitingPage

Handler = Callable[[AsyncTurn], Awaitable[str | None]]
Stop = asyncio.Event


class AsyncClient(AsyncTransport):
    """Calls the nodes of a cluster: one of them, and the next when that fails. Tasks may share it.

    ``nodes`` are addresses such as ``http://127.0.0.1:7101``, the nearest first. A call that got no answer is made
    again under the same idempotency key, so a write has one effect; after ``timeout`` seconds its last error stands
    (None: it is tried for as long as it takes). ``token`` shows the nodes who asks: a text, or a function that is
    called for each try. ``trust`` is a file of certificates in PEM, such as the root of a cluster, that count beside
    those of the machine. ``history_bytes`` bounds the memory of the histories that the client keeps; 0 keeps none.

    ``token_file`` takes the place of ``token``, and is read for each try. ``space`` is the space of all calls and
    adapters that name none, and ``actor`` is who writes in the sessions that name none.

    Calls are made with aiohttp, which is faster than httpx2, unless the program mocks or instruments httpx2.
    ``aiohttp=True`` uses aiohttp even then, and ``aiohttp=False`` never does.
    """

    def __init__(
        self,
        *nodes: str,
        token: str | Callable[[], str | Awaitable[str]] | None = None,
        token_file: str | os.PathLike[str] | None = None,
        space: str = "default",
        actor: str = "",
        timeout: float | None = 30.0,
        trust: str | os.PathLike[str] | None = None,
        history_bytes: int = HISTORY_BYTES,
        aiohttp: bool | None = None,
    ) -> None:
        super().__init__(_http.setup(nodes, token, timeout, trust, history_bytes, token_file, space, actor), aiohttp)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *error: object) -> None:
        await self.aclose()

    async def aclose(self) -> None:
        """Closes the connections, also those that adapters made with this client."""
        with self._lock:
            pools, twin, self._pools, self._twin = self._pools, self._twin, {}, None
            self._closes += 1
        if twin:
            twin._http.close()
        for loop, pool in pools.items():
            if loop is asyncio.get_running_loop():
                await pool.aclose()
            elif loop.is_running():  # in another thread; the connections of a loop that has ended go with their pool
                asyncio.run_coroutine_threadsafe(pool.aclose(), loop)

    @property
    def node(self) -> str:
        """The address of the node in use."""
        return self._core.nodes[self._core.at]

    def session(
        self,
        id: str,
        *,
        space: str | None = None,
        actor: str = "",
        durability: Literal["", "local", "core", "remote"] = "",
    ) -> AsyncSession:
        """Names a session; it need not exist yet. ``actor`` is who writes, and the executor of tool calls."""
        return AsyncSession(self, SessionCalls(self._core, self._core.space_or(space), id, actor, durability))

    async def sessions(
        self, space: str | None = None, *, state: str | None = None, label: str | None = None, by_name: bool = False
    ) -> AsyncIterator[Document]:
        """All sessions, newest activity first. One that is written to meanwhile may come twice, but not by name."""
        after = None
        while True:
            page = await self.call("GET", sessions_call(self._core.space_or(space), after, state, label, by_name).path)
            for session in page["sessions"]:
                yield session
            if not (after := page.get("next")):
                return

    async def search(self, query: str, space: str | None = None, **options: Unpack[SearchOptions]) -> SearchPage:
        """Finds text in the messages that the node holds. For the following page, pass ``next`` as ``after``."""
        space = self._core.space_or(space)
        page: SearchPage = await self.call("POST", path_of(space, "", "search"), search_body(query, options))
        return page

    async def erase_label(self, label: str, space: str | None = None) -> LabelErased:
        """Erases one space's sessions with a label, such as ``user=ann``, also those that arrive later."""
        space = self._core.space_or(space)
        done: LabelErased = await self._run(erase_by_label(self._core, space, label))
        return done

    async def erase_label_everywhere(self, label: str) -> ErasedEverywhere:
        """`erase_label` in all spaces and regions. Ask a core node: an edge covers only its own spaces."""
        done: ErasedEverywhere = await self._run(erase_by_label(self._core, None, label))
        return done

    async def memories(self, user: str | None = None, space: str | None = None) -> list[Memory]:
        """The memories of a person in a space, oldest first. The default person is the subject of the token."""
        return await self._run(_people.memories(self._core, self._core.space_or(space), user))

    async def forget(self, memory: str, user: str | None = None, space: str | None = None) -> None:
        """Removes the memory with this id. Its message stays."""
        await self._run(_people.forget(self._core, self._core.space_or(space), user, memory))

    async def end_visit(self, space: str, *, wait: float = 0) -> bool:
        """Has the edge delete its copy of a space as soon as the core has all of it.

        It returns whether the copy was deleted within ``wait`` seconds. If not, the edge deletes it later.
        """
        return await self._run(_people.end_visit(self._core, space, wait))

    async def waiting_sessions(self, *, limit: int | None = None) -> WaitingPage:
        """The sessions that wait for a person, oldest first, in all spaces that the token may read."""
        page: WaitingPage = await self.call("GET", with_query("/v1/waiting", {"limit": limit}))
        return page

    def follow(self, space: str | None = None, since: str = "") -> AsyncIterator[Change]:
        """`Session.follow` of all sessions of a space, those included that begin later."""
        return self._follow(Follower(self._core, path_of(self._core.space_or(space)), since).run())

    async def serve(
        self,
        handler: Handler,
        *,
        stop: Stop | None = None,
        **options: Unpack[ServeOptions],
    ) -> None:
        """`Client.serve` with tasks for threads. A handler whose answer is no longer wanted is cancelled."""
        options.setdefault("space", self._core.space)
        options.setdefault("resumes", hasattr(type(handler), "_resumes"))
        await serve_until(Agent(self, handler, Settings(**options)), stop or asyncio.Event())

    async def call(
        self, method: str, path: str, body: Any = None, *, key: str = "", headers: Mapping[str, str] | None = None
    ) -> Any:
        """Makes any call of the API and gives its answer."""
        return decoded(await self._run(self._core.call(Call(method, path, body, headers or {}, key))))
