"""The client for programs without an event loop."""

import asyncio
import inspect
import os
import threading
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextvars import copy_context
from typing import Any, Literal, Self, Unpack

from . import _http, _people
from ._async_client import AsyncClient
from ._async_transport import AsyncTransport
from ._blocking_session import Session
from ._blocking_transport import BlockingTransport
from ._core import Call
from ._follow import Follower
from ._kept import HISTORY_BYTES
from ._people import Memory
from ._search import SearchOptions, SearchPage, search_body
from ._serve import Agent, check_space
from ._serve_spaces import serve_until
from ._session import SessionCalls, decoded, erase_by_label, path_of, sessions_call, with_query
from ._turn import THREADS, AsyncTurn, ServeOptions, Settings, Turn, run_handler
from ._types import Change, Document, ErasedEverywhere, LabelErased
from ._waiting import WaitingPage

Handler = Callable[[Turn], str | None]
Stop = threading.Event


class Client(BlockingTransport):
    """Calls the nodes of a cluster: one of them, and the next when that fails. Threads may share it.

    ``nodes`` are addresses such as ``http://127.0.0.1:7101``, the nearest first. A call that got no answer is made
    again under the same idempotency key, so a write has one effect; after ``timeout`` seconds its last error stands
    (None: it is tried for as long as it takes). ``token`` shows the nodes who asks: a text, or a function that is
    called for each try. ``trust`` is a file of certificates in PEM, such as the root of a cluster, that count beside
    those of the machine. ``history_bytes`` bounds the memory of the histories that the client keeps; 0 keeps none.

    ``token_file`` takes the place of ``token``, and is read for each try. ``space`` is the space of all calls and
    adapters that name none, and ``actor`` is who writes in the sessions that name none.
    """

    def __init__(
        self,
        *nodes: str,
        token: str | Callable[[], str] | None = None,
        token_file: str | os.PathLike[str] | None = None,
        space: str = "default",
        actor: str = "",
        timeout: float | None = 30.0,
        trust: str | os.PathLike[str] | None = None,
        history_bytes: int = HISTORY_BYTES,
    ) -> None:
        super().__init__(_http.setup(nodes, token, timeout, trust, history_bytes, token_file, space, actor))

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def close(self) -> None:
        """Closes the connections, also those that adapters made with this client.

        A `follow` in another thread ends at once, with a `RuntimeError`.
        """
        self._close()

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
    ) -> Session:
        """Names a session; it need not exist yet. ``actor`` is who writes, and the executor of tool calls."""
        return Session(self, SessionCalls(self._core, self._core.space_or(space), id, actor, durability))

    def sessions(
        self, space: str | None = None, *, state: str | None = None, label: str | None = None, by_name: bool = False
    ) -> Iterator[Document]:
        """All sessions, newest activity first. One that is written to meanwhile may come twice, but not by name."""
        after = None
        while True:
            page = self.call("GET", sessions_call(self._core.space_or(space), after, state, label, by_name).path)
            yield from page["sessions"]
            if not (after := page.get("next")):
                return

    def search(self, query: str, space: str | None = None, **options: Unpack[SearchOptions]) -> SearchPage:
        """Finds text in the messages that the node holds. For the following page, pass ``next`` as ``after``."""
        space = self._core.space_or(space)
        page: SearchPage = self.call("POST", path_of(space, "", "search"), search_body(query, options))
        return page

    def erase_label(self, label: str, space: str | None = None) -> LabelErased:
        """Erases one space's sessions with a label, such as ``user=ann``, also those that arrive later."""
        space = self._core.space_or(space)
        done: LabelErased = self._run(erase_by_label(self._core, space, label))
        return done

    def erase_label_everywhere(self, label: str) -> ErasedEverywhere:
        """`erase_label` in all spaces and regions. Ask a core node: an edge covers only its own spaces."""
        done: ErasedEverywhere = self._run(erase_by_label(self._core, None, label))
        return done

    def memories(self, user: str | None = None, space: str | None = None) -> list[Memory]:
        """The memories of a person in a space, oldest first. The default person is the subject of the token."""
        return self._run(_people.memories(self._core, self._core.space_or(space), user))

    def forget(self, memory: str, user: str | None = None, space: str | None = None) -> None:
        """Removes the memory with this id. Its message stays."""
        self._run(_people.forget(self._core, self._core.space_or(space), user, memory))

    def end_visit(self, space: str, *, wait: float = 0) -> bool:
        """Has the edge delete its copy of a space as soon as the core has all of it.

        It returns whether the copy was deleted within ``wait`` seconds. If not, the edge deletes it later.
        """
        return self._run(_people.end_visit(self._core, space, wait))

    def waiting_sessions(self, *, limit: int | None = None) -> WaitingPage:
        """The sessions that wait for a person, oldest first, in all spaces that the token may read."""
        page: WaitingPage = self.call("GET", with_query("/v1/waiting", {"limit": limit}))
        return page

    def follow(self, space: str | None = None, since: str = "") -> Iterator[Change]:
        """`Session.follow` of all sessions of a space, those included that begin later."""
        return self._follow(Follower(self._core, path_of(self._core.space_or(space)), since).run())

    def serve(
        self,
        handler: Handler,
        *,
        stop: Stop | None = None,
        **options: Unpack[ServeOptions],
    ) -> None:
        """Calls the handler, in a thread, for each question in a space that no other agent answers.

        The answer is the string that the handler returns, or else what it gave to ``turn.write``. The call returns
        when ``stop`` is set. ``space`` may be a prefix, such as "driver-*". docs/reference/clients.md has the rules
        and the options.
        """
        twin = AsyncClient.__new__(AsyncClient)
        AsyncTransport.__init__(twin, self._setup)
        options.setdefault("space", self._core.space)
        options.setdefault("resumes", hasattr(type(handler), "_resumes"))
        options.setdefault("concurrency", THREADS)
        asyncio.run(serve_threads(self, twin, handler, stop or threading.Event(), Settings(**options)))

    def call(
        self, method: str, path: str, body: Any = None, *, key: str = "", headers: Mapping[str, str] | None = None
    ) -> Any:
        """Makes any call of the API and gives its answer."""
        return decoded(self._run(self._core.call(Call(method, path, body, headers or {}, key))))


async def serve_threads(
    client: Client, twin: AsyncClient, handler: Callable[[Turn], str | None], stop: threading.Event, settings: Settings
) -> None:
    """Serves with a handler that blocks. The twin has the nodes and the token of the client."""
    if not callable(handler) or inspect.iscoroutinefunction(handler):
        raise TypeError("the handler must be a plain function; an async one needs AsyncClient")
    check_space(handler, settings.space)
    loop = asyncio.get_running_loop()

    async def in_thread(given: AsyncTurn) -> str | None:
        session = client.session(given.session.id, space=given.session.space, actor=settings.name)
        session._calls.answering = given.id

        def write(words: str) -> None:
            loop.call_soon_threadsafe(given._write, words)

        turn = Turn(given.question, given.document, given.id, given.attempt, write, session, approvals=given.approvals)
        running = loop.run_in_executor(threads, copy_context().run, run_handler, handler, turn)
        try:
            await asyncio.wait([running])
        finally:
            turn.stopped = True
            await asyncio.gather(running, return_exceptions=True)  # a thread cannot be cancelled
        return running.result()

    with ThreadPoolExecutor(settings.concurrency) as threads:
        async with twin:
            await serve_until(Agent(twin, in_thread, settings), stop)
