"""The client for programs with an event loop. What the methods do is said once, at those of `_client`."""

from __future__ import annotations

import asyncio
import inspect
import os
import threading
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable, Mapping, Sequence
from contextlib import aclosing
from importlib.util import find_spec
from typing import TYPE_CHECKING, Any, Literal, Self, Unpack

import httpx2

from . import _history, _http, _takeover
from ._answer import AsyncAnswer
from ._client import Client
from ._core import Ask, Call, Outcome, Pause, Steps, T
from ._errors import CausewayError
from ._follow import Event, Follower, Following, Found, Hear, Listen
from ._kept import HISTORY_BYTES
from ._lanes import Lanes
from ._search import SearchOptions, SearchPage, search_body
from ._serve import Agent
from ._session import SessionCalls, decoded, path_of, sessions_call, view_query
from ._turn import AsyncTurn, ServeOptions, Settings
from ._types import Change, Document, FilePart, Heard, LabelErased, Message, ModelPage, NewMessage, Text, TextEdit, Tool

if TYPE_CHECKING:
    from ._aiohttp import Connections

Api = Literal["openai", "responses", "anthropic", "gemini", "interactions"]
Handler = Callable[[AsyncTurn], Awaitable[str | None]]
Stop = asyncio.Event
LARGE = 2 << 20  # bytes of a body that every node reads


class AsyncClient:
    """Calls the nodes of a cluster: one of them, and the next when that fails. Tasks may share it.

    ``nodes`` are addresses such as ``http://127.0.0.1:7101``, the nearest first. A call that got no answer is made
    again under the same idempotency key, so a write has one effect; after ``timeout`` seconds its last error stands
    (None: it is tried for as long as it takes). ``token`` shows the nodes who asks: a text, or a function that is
    called for each try. ``trust`` is a file of certificates in PEM, such as the root of a cluster, that count beside
    those of the machine. ``history_bytes`` bounds the memory of the histories that the client keeps; 0 keeps none.

    Calls are made with aiohttp, which is faster than httpx2, unless the program mocks or instruments httpx2.
    ``aiohttp=True`` uses aiohttp even then, and ``aiohttp=False`` never does.
    """

    def __init__(
        self,
        *nodes: str,
        token: str | Callable[[], str | Awaitable[str]] | None = None,
        timeout: float | None = 30.0,
        trust: str | os.PathLike[str] | None = None,
        history_bytes: int = HISTORY_BYTES,
        aiohttp: bool | None = None,
    ) -> None:
        self._begin(_http.setup(nodes, token, timeout, trust, history_bytes), aiohttp)

    def _begin(self, setup: _http.Setup, aiohttp: bool | None = None) -> None:
        self._setup, self._core = setup, setup.core
        self._pools: dict[asyncio.AbstractEventLoop, Lanes] = {}  # a connection belongs to one event loop
        self._aiohttp: type[Connections] | None = None
        self._always_aiohttp = bool(aiohttp)
        if aiohttp or (aiohttp is None and find_spec("aiohttp")):  # a copy of the sources works with httpx2 alone
            from . import _aiohttp  # takes long, and `Client` does not need it

            self._aiohttp = _aiohttp.Connections
        self._twin: Client | None = None
        self._lock = threading.Lock()  # guards the pools and the twin

    @property
    def _http(self) -> Lanes:
        loop = asyncio.get_running_loop()
        with self._lock:
            if loop not in self._pools:
                self._pools = {other: pool for other, pool in self._pools.items() if not other.is_closed()}
                options = self._setup.options
                aiohttp = self._aiohttp(self._core.nodes, options["verify"]) if self._aiohttp else None
                self._pools[loop] = Lanes(options, aiohttp)
            return self._pools[loop]

    def _blocking(self) -> Client:
        """A `Client` for large bodies and for adapters' calls without an event loop. It closes with this client."""
        with self._lock:
            if not self._twin:
                self._twin = Client.__new__(Client)
                self._twin._begin(self._setup)
            return self._twin

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *error: object) -> None:
        await self.aclose()

    async def aclose(self) -> None:
        """Closes the connections, also those that adapters made with this client."""
        with self._lock:
            pools, twin, self._pools, self._twin = self._pools, self._twin, {}, None
        if twin:
            twin.close()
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
        space: str = "default",
        actor: str = "",
        durability: Literal["", "local", "core", "remote"] = "",
    ) -> AsyncSession:
        """Names a session; it need not exist yet. ``actor`` is who writes, and the executor of tool calls."""
        return AsyncSession(self, SessionCalls(self._core, space, id, actor, durability))

    async def sessions(
        self, space: str = "default", *, state: str | None = None, label: str | None = None, by_name: bool = False
    ) -> AsyncIterator[Document]:
        """All sessions, newest activity first. One that is written to meanwhile may come twice, but not by name."""
        after = None
        while True:
            page = await self.call("GET", sessions_call(space, after, state, label, by_name).path)
            for session in page["sessions"]:
                yield session
            if not (after := page.get("next")):
                return

    async def search(self, query: str, space: str = "default", **options: Unpack[SearchOptions]) -> SearchPage:
        """Finds text in the messages that the node holds. For the following page, pass ``next`` as ``after``."""
        page: SearchPage = await self.call("POST", path_of(space, "", "search"), search_body(query, options))
        return page

    async def erase_label(self, label: str, space: str = "default") -> LabelErased:
        """Erases all sessions with a label, such as ``user=ann``, also those that a cut-off site sends later."""
        done: LabelErased = await self.call("POST", path_of(space, "", "erasures"), {"label": label})
        return done

    def follow(self, space: str = "default", since: str = "") -> AsyncIterator[Change]:
        """`Session.follow` of all sessions of a space, those included that begin later."""
        return self._follow(Follower(self._core, path_of(space), since).run())

    async def serve(
        self,
        handler: Handler,
        *,
        stop: Stop | None = None,
        **options: Unpack[ServeOptions],
    ) -> None:
        """`Client.serve` with tasks for threads. A handler whose answer is no longer wanted is cancelled."""
        await Agent(self, handler, Settings(**options)).run_until(stop or asyncio.Event())

    async def call(
        self, method: str, path: str, body: Any = None, *, key: str = "", headers: Mapping[str, str] | None = None
    ) -> Any:
        """Makes any call of the API and gives its answer."""
        return decoded(await self._run(self._core.call(Call(method, path, body, headers or {}, key))))

    async def _run(self, steps: Steps[T]) -> T:
        got: Outcome = None
        while True:
            try:
                step = steps.send(got)
            except StopIteration as done:
                result: T = done.value
                return result
            got = await self._do(step)

    async def _do(self, step: Ask | Pause) -> Outcome:
        if isinstance(step, Pause):
            await asyncio.sleep(step.seconds)
            return None
        try:
            token, content = await self._token(), step.call.content()
            lanes = self._http  # after the wait for the token, during which the client may have been closed
            if (
                lanes.aiohttp
                and lanes.aiohttp.takes(step.node, content)
                and (self._always_aiohttp or not _http.is_patched())
            ):
                return await lanes.aiohttp.send(step, content, token, lanes.shared.cookies)
            request = lanes.shared.build_request(**_http.request(step, token), content=content)
            if len(request.content) > LARGE:
                # A node that refuses a body closes the connection while the body is being sent. asyncio then drops
                # the answer, and the refusal would look like a node that is away. A blocking socket reads the answer.
                response = await asyncio.to_thread(self._blocking()._http.send, request)
            else:
                response = await lanes.send(request)
            return _http.reply(response, response.content)
        except httpx2.HTTPError as error:
            return _http.failure(step.node, error)

    async def _token(self) -> str | None:
        token = self._setup.token() if callable(self._setup.token) else self._setup.token
        return await token if inspect.isawaitable(token) else token

    async def _request(self, step: Listen) -> httpx2.Request:
        return self._http.shared.build_request(**_http.request(step, await self._token()), content=step.call.content())

    async def _follow(self, steps: Following) -> AsyncIterator[Change]:
        async with aclosing(self._listen(steps)) as events:
            async for event in events:
                if event["type"] == "change":
                    yield event["change"]

    async def _listen(self, steps: Following) -> AsyncGenerator[Heard, None]:
        got: Outcome | Event = None
        stream = _Stream(self)
        try:
            while True:
                step = steps.send(got)
                got = None
                if isinstance(step, Found):
                    yield step.heard
                elif isinstance(step, Listen):
                    got = await stream.open(step)
                elif isinstance(step, Hear):
                    got = await stream.next()
                else:
                    await stream.close()
                    got = await self._do(step)
        finally:
            await stream.close()


class _Stream:
    """The events of one request at a time."""

    def __init__(self, client: AsyncClient) -> None:
        self.client = client
        self.response: httpx2.Response | None = None
        self.events: AsyncIterator[httpx2.ServerSentEvent]

    async def open(self, step: Listen) -> Outcome:
        await self.close()
        try:
            self.response = await self.client._http.shared.send(await self.client._request(step), stream=True)
            good = self.response.status_code == 200
            self.events = aiter(httpx2.EventSource(self.response, _http.MOST_EVENT))
            return _http.reply(self.response, b"" if good else await self.response.aread())
        except httpx2.HTTPError as error:
            return _http.silence(error)

    async def next(self) -> Event | CausewayError:
        try:
            return _http.event(await anext(self.events, None))
        except httpx2.HTTPError as error:
            return _http.silence(error)

    async def close(self) -> None:
        if self.response:
            await self.response.aclose()
            self.response = None


class AsyncSession:
    """One session at whatever node."""

    def __init__(self, client: AsyncClient, calls: SessionCalls) -> None:
        self._client, self._calls = client, calls

    @property
    def id(self) -> str:
        return self._calls.id

    async def open(
        self,
        *,
        order: Literal["turns", "chat"] | None = None,
        ttl: str | None = None,
        labels: Mapping[str, str] | None = None,
        context: Mapping[str, Any] | None = None,
    ) -> Document:
        return await self._run(self._calls.open({"order": order, "ttl": ttl, "labels": labels, "context": context}))

    async def document(self) -> Document:
        return await self._run(self._calls.document())

    async def append(self, message: NewMessage) -> Message:
        return await self._run(self._calls.append(message))

    async def append_all(self, messages: Sequence[NewMessage]) -> list[Message]:
        return await self._run(self._calls.append_all(messages))

    async def messages(self) -> AsyncIterator[Message]:
        after = None
        while True:
            page, after = await self._run(self._calls.messages({"after": after}))
            for message in page:
                yield message
            if not after:
                return

    async def history(self, last: int | None = None) -> list[Message]:
        return await self._run(_history.read(self._calls, _history.MESSAGES, last))

    async def tail(self, count: int) -> list[Message]:
        return (await self._run(self._calls.messages({"tail": "true", "limit": count})))[0]

    async def for_model(
        self, api: Api, tokens: int | None = None, *, step: int | None = None, system_in_place: bool = False
    ) -> ModelPage:
        return await self._run(self._calls.for_model(api, tokens, step, system_in_place))

    async def append_for_model(
        self,
        messages: NewMessage | Sequence[NewMessage],
        api: Api,
        tokens: int | None = None,
        *,
        step: int | None = None,
        system_in_place: bool = False,
    ) -> ModelPage:
        return await self._run(self._calls.append_for_model(messages, view_query(api, tokens, step, system_in_place)))

    async def message(self, id: str) -> Message:
        return await self._run(self._calls.ask("GET", "messages", id))

    async def edit_message(self, id: str, content: Any, *, metadata: Any = None) -> Message:
        return await self._run(self._calls.edit_message(id, content, metadata))

    async def clear(self) -> Document:
        return await self._run(self._calls.ask("POST", "clear"))

    async def redact(self, message: str) -> Message:
        return await self._run(self._calls.ask("DELETE", "messages", message))

    async def move(self, to: Literal["active", "paused", "ended", "reopened"]) -> Document:
        return await self._run(self._calls.ask("POST", "transitions", body={"to": to}))

    async def patch(self, context: Mapping[str, Any]) -> Document:
        return await self._run(self._calls.ask("PATCH", "context", body=context))

    async def adjust(self, *ops: Mapping[str, Any]) -> Document:
        return await self._run(self._calls.ask("POST", "context", "ops", body={"ops": ops}))

    async def label(self, labels: Mapping[str, str | None]) -> Document:
        return await self._run(self._calls.ask("PATCH", "labels", body=dict(labels)))

    async def erase(self) -> None:
        await self._run(self._calls.ask("DELETE"))

    async def put_file(self, content: bytes, name: str = "") -> FilePart:
        return await self._run(self._calls.put_file(content, name))

    async def file(self, id: str) -> bytes:
        return await self._run(self._calls.file(id))

    async def text(self, name: str) -> Text:
        return await self._run(self._calls.text(name))

    async def edit_text(self, text: Text, *edits: TextEdit) -> Text:
        return await self._run(self._calls.edit_text(text, edits))

    async def claim(self, call: str, *, by: str | None = None, fallback: bool | None = None) -> Tool:
        return await self._run(self._calls.claim(call, {"by": by, "fallback": fallback}))

    async def complete(self, tool: Tool, result: Any, *, failed: bool = False) -> Tool:
        return await self._run(self._calls.complete(tool, result, failed))

    async def signal(self, signal: Mapping[str, Any]) -> None:
        await self._run(self._calls.ask("POST", "signals", body=signal))

    def answer(self, **fields: Any) -> AsyncAnswer:
        return AsyncAnswer(self, fields)

    def listen(self, since: str = "") -> AsyncIterator[Heard]:
        calls = self._calls
        return self._client._listen(Follower(calls.core, path_of(calls.space, calls.id), since, signals=True).run())

    async def take_over(self, by: str | None = None) -> Document:
        return await self._run(_takeover.take_over(self._calls, by))

    async def hand_back(self, by: str | None = None) -> Document:
        return await self._run(_takeover.hand_back(self._calls, by))

    def follow(self, since: str = "") -> AsyncIterator[Change]:
        calls = self._calls
        return self._client._follow(Follower(calls.core, path_of(calls.space, calls.id), since).run())

    async def _run(self, steps: Steps[T]) -> T:
        return await self._client._run(steps)
