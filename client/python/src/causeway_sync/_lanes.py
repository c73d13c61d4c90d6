"""The connections of one event loop."""

import time
from collections import deque
from collections.abc import AsyncIterator
from contextlib import aclosing
from typing import TYPE_CHECKING, Any

import httpx2

from ._core import Reply
from ._deadline import Deadline
from ._http import IDLE, reply

if TYPE_CHECKING:
    from ._aiohttp import Connections

CHUNK = 64 << 10  # bytes


class _Chunks(httpx2.ByteStream):
    """A body in parts, so that the timeout for writing applies to each part and a slow upload succeeds."""

    async def __aiter__(self) -> AsyncIterator[bytes]:
        for content in self:
            for start in range(0, len(content), CHUNK):
                yield content[start : start + CHUNK]


class Lanes:
    """Gives each request that is under way an httpx2 client of its own.

    An httpx2 client looks at all its connections before and after each request. With 64 connections that takes a
    third of the time of a call.
    """

    def __init__(self, options: dict[str, Any], aiohttp: Connections | None) -> None:
        self.aiohttp = aiohttp
        self.shared = httpx2.AsyncClient(**options)
        """Builds the requests, and carries the streams of events."""
        self._options = {**options, "cookies": self.shared.cookies.jar}
        self._all: set[httpx2.AsyncClient] = set()
        self._idle: deque[tuple[float, httpx2.AsyncClient]] = deque()  # each with the time of its last use

    async def send(self, request: httpx2.Request, deadline: Deadline) -> Reply:
        if len(request.content) > CHUNK:
            request.stream = _Chunks(request.content)
        while len(self._idle) > 1 and self._idle[0][0] < time.monotonic() - IDLE:
            _, unused = self._idle.popleft()
            await unused.aclose()
            self._all.discard(unused)
        lane = self._idle.pop()[1] if self._idle else httpx2.AsyncClient(**self._options)
        self._all.add(lane)
        try:
            async with aclosing(await lane.send(request, stream=True)) as response:
                return reply(response, b"".join([deadline.received(chunk) async for chunk in response.aiter_bytes()]))
        finally:
            self._idle.append((time.monotonic(), lane))

    async def aclose(self) -> None:
        if self.aiohttp:
            await self.aiohttp.aclose()
        for lane in [self.shared, *self._all]:
            await lane.aclose()
