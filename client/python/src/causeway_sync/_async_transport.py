"""Carries out requests, pauses and event streams in an event loop."""

import asyncio
import inspect
import threading
from collections.abc import AsyncGenerator, AsyncIterator
from contextlib import aclosing
from importlib.util import find_spec
from typing import TYPE_CHECKING

import httpx2

from . import _http
from ._blocking_transport import BlockingTransport
from ._core import Ask, Outcome, Pause, Steps, log
from ._errors import CausewayError
from ._follow import SILENCE, Event, Following, Found, Hear, Listen
from ._http import Setup
from ._lanes import Lanes
from ._types import Change, Heard

if TYPE_CHECKING:
    from ._aiohttp import Connections

LARGE = 2 << 20  # bytes of a body that every node reads


class AsyncTransport:
    """The connections of `AsyncClient`."""

    def __init__(self, setup: Setup, aiohttp: bool | None = None) -> None:
        self._setup, self._core = setup, setup.core
        self._pools: dict[asyncio.AbstractEventLoop, Lanes] = {}  # a connection belongs to one event loop
        self._aiohttp: type[Connections] | None = None
        self._always_aiohttp = bool(aiohttp)
        if aiohttp or (aiohttp is None and find_spec("aiohttp")):  # a copy of the sources works with httpx2 alone
            from . import _aiohttp  # takes long, and `Client` does not need it

            self._aiohttp = _aiohttp.Connections
        self._twin: BlockingTransport | None = None
        self._closes = 0  # a close ends the subscriptions, but the client can be used again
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

    def _blocking(self) -> BlockingTransport:
        """A transport for large bodies and for adapters' calls without an event loop. It closes with this one."""
        with self._lock:
            if not self._twin:
                self._twin = BlockingTransport(self._setup)
            return self._twin

    async def _run[T](self, steps: Steps[T]) -> T:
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
            deadline, content = step.deadline(), step.call.content()
            token = await self._token(deadline.left())
            deadline.allow(content)
            lanes = self._http  # after the wait for the token, during which the client may have been closed
            if (
                lanes.aiohttp
                and lanes.aiohttp.takes(step.node, content)
                and (self._always_aiohttp or not _http.is_patched())
            ):
                return await lanes.aiohttp.send(step, content, token, lanes.shared.cookies, deadline)
            request = lanes.shared.build_request(**_http.request(step, token, deadline), content=content)
            if len(request.content) > LARGE:
                # A node that refuses a body closes the connection while the body is being sent. asyncio then drops
                # the answer, and the refusal would look like a node that is away. A blocking socket reads the answer.
                return await asyncio.to_thread(self._blocking()._send, request, deadline)
            return await lanes.send(request, deadline)
        except (httpx2.HTTPError, TimeoutError) as error:
            return _http.failure(step.node, error)

    async def _token(self, seconds: float = SILENCE) -> str | None:
        token = self._setup.token() if callable(self._setup.token) else self._setup.token
        if inspect.isawaitable(token):
            async with asyncio.timeout(seconds):
                return _http.clean_token(await token)
        return _http.clean_token(token)

    async def _request(self, step: Listen) -> httpx2.Request:
        return self._http.shared.build_request(**_http.request(step, await self._token()), content=step.call.content())

    async def _follow(self, steps: Following) -> AsyncIterator[Change]:
        async with aclosing(self._listen(steps)) as events:
            async for event in events:
                if event["type"] == "change":
                    yield event["change"]

    async def _listen(self, steps: Following) -> AsyncGenerator[Heard]:
        got: Outcome | Event = None
        stream, closes = _Stream(self), self._closes
        try:
            while True:
                if self._closes != closes:
                    raise CausewayError("the client was closed")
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

    def __init__(self, client: AsyncTransport) -> None:
        self.client = client
        self.opened = False  # the source of tokens has worked, so it may work again
        self.response: httpx2.Response | None = None
        self.events: AsyncIterator[httpx2.ServerSentEvent]

    async def open(self, step: Listen) -> Outcome:
        await self.close()
        try:
            self.response = await self.client._http.shared.send(await self.client._request(step), stream=True)
            self.opened = True
            good = self.response.status_code == 200
            self.events = aiter(httpx2.EventSource(self.response, _http.MOST_EVENT))
            return _http.reply(self.response, b"" if good else await self.response.aread())
        except _http.MalformedToken as error:
            if not self.opened:
                raise
            log.warning("waiting for a new token: %s", error)
            return error
        except (httpx2.HTTPError, TimeoutError) as error:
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
