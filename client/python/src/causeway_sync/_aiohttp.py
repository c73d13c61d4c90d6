"""Makes the calls of an `AsyncClient` with aiohttp, which needs less processor time than httpx2."""

import asyncio
import socket
import ssl
import sys
import time
import weakref
from collections.abc import AsyncGenerator, Awaitable, Sequence
from urllib.parse import quote, urlsplit
from urllib.request import getproxies, proxy_bypass

import aiohttp
import httpx2
from yarl import URL

from . import _http
from ._core import Ask, Outcome, Reply
from ._deadline import Deadline

# aiohttp has no timeout for sending. A body of so many bytes fits its buffer, so the timeout for reading covers it.
MOST_BODY = 48 << 10
MOST_HEADER = 100 << 10  # bytes, as in httpx2: a version can be long
IN_URLS = "%/?&=:+,;@!$'()*"


def is_plain(node: str) -> bool:
    """Whether a node is reached without a proxy, and its address has no password and nothing to be escaped."""
    parts = urlsplit(node)
    if "@" in parts.netloc or quote(node, safe="%/:[]") != node:
        return False
    proxied = {parts.scheme, "all"} & getproxies().keys()
    return parts.hostname in ("localhost", "127.0.0.1", "::1") or not proxied or bool(proxy_bypass(parts.netloc))


class Connections:
    """Those of one event loop. They close with the client, or when ``asyncio.run`` ends the loop."""

    def __init__(self, nodes: Sequence[str], verify: ssl.SSLContext | bool) -> None:
        self._nodes = set(filter(is_plain, nodes))
        self._verify = verify
        self._life: AsyncGenerator[aiohttp.ClientSession] | None = None
        self._session: aiohttp.ClientSession | None = None

    def takes(self, node: str, content: bytes | None) -> bool:
        """Whether aiohttp makes a request as httpx2 would."""
        return node in self._nodes and len(content or b"") <= MOST_BODY

    async def send(
        self, step: Ask, content: bytes | None, token: str | None, cookies: httpx2.Cookies, deadline: Deadline
    ) -> Outcome:
        """Makes a request with the cookies of httpx2, so that a balancer takes both libraries for one client."""
        if not self._session or self._session.closed:
            self._life = _session_of_loop(self._verify)
            self._session = await _start_generator(self._life)
            weakref.finalize(self, self._session.detach)  # or aiohttp logs an error for a client that was not closed
        headers = step.headers()
        if token:
            headers["Authorization"] = "Bearer " + token
        method, url = step.call.method, URL(step.node + quote(step.call.path, safe=IN_URLS), encoded=True)
        if cookies and (cookie := httpx2.Request(method, str(url), cookies=cookies).headers.get("cookie")):
            headers["Cookie"] = cookie
        limits = _http.timeouts(deadline)
        timeout = aiohttp.ClientTimeout(total=None, connect=limits.connect, sock_read=limits.read)
        try:
            async with self._session.request(
                method, url, data=content, headers=headers, allow_redirects=False, timeout=timeout
            ) as got:
                if "set-cookie" in got.headers:
                    request = httpx2.Request(method, str(url))
                    cookies.extract_cookies(httpx2.Response(got.status, headers=got.raw_headers, request=request))
                body = b"".join([deadline.received(chunk) async for chunk in got.content.iter_any()])
                return Reply(got.status, got.headers, body, _http.retry_after(got.headers, time.time()))
        except (aiohttp.ClientError, OSError, ValueError) as error:  # the last is for a value that no header can hold
            return _http.failure(step.node, error)

    async def aclose(self) -> None:
        if self._life:
            await self._life.aclose()


class _Connector(aiohttp.TCPConnector):
    def __del__(self, _warnings: object = None) -> None:
        """Logs no error: a program need not close its client, and the sockets close when they are collected."""


def _socket(address: aiohttp.AddrInfoType) -> socket.socket:
    connection = socket.socket(*address[:3])
    _http.keep_alive(connection)
    return connection


def _start_generator[T](generator: AsyncGenerator[T]) -> Awaitable[T]:
    """Like ``anext``, but a generator that is collected causes no warning if its event loop never runs again.

    asyncio's own finalizer calls ``aclose`` at once, and Python warns if nobody awaits the result.
    """
    loop = asyncio.get_running_loop()

    def close_in_loop(collected: AsyncGenerator[T]) -> None:
        if not loop.is_closed():
            loop.call_soon_threadsafe(lambda: loop.create_task(collected.aclose()))

    hooks = sys.get_asyncgen_hooks()
    sys.set_asyncgen_hooks(finalizer=close_in_loop)
    try:
        return anext(generator)  # the generator keeps the finalizer of its first step
    finally:
        sys.set_asyncgen_hooks(*hooks)


async def _session_of_loop(verify: ssl.SSLContext | bool) -> AsyncGenerator[aiohttp.ClientSession]:
    """A generator, because an event loop closes its generators before it ends."""
    async with _Connector(ssl=verify, limit=0, keepalive_timeout=_http.IDLE, socket_factory=_socket) as connector:
        yield aiohttp.ClientSession(
            connector=connector,
            cookie_jar=aiohttp.DummyCookieJar(),
            skip_auto_headers=["Content-Type"],
            max_field_size=MOST_HEADER,
        )
