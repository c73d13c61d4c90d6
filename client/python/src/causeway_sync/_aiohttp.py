"""Makes the calls of an `AsyncClient` with aiohttp, which needs less processor time than httpx2."""

from __future__ import annotations

import ssl
import time
from collections.abc import AsyncGenerator, Sequence
from urllib.parse import quote, urlsplit
from urllib.request import getproxies, proxy_bypass

import aiohttp
from yarl import URL

from . import _http
from ._core import Ask, Outcome, Reply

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
        self._life = _session_of_loop(verify)
        self._session: aiohttp.ClientSession | None = None

    def takes(self, node: str, content: bytes | None) -> bool:
        """Whether aiohttp makes a request as httpx2 would."""
        return node in self._nodes and len(content or b"") <= MOST_BODY

    async def send(self, step: Ask, content: bytes | None, token: str | None) -> Outcome:
        self._session = self._session or await anext(self._life)
        headers = step.headers()
        if token:
            headers["Authorization"] = "Bearer " + token
        method, url = step.call.method, URL(step.node + quote(step.call.path, safe=IN_URLS), encoded=True)
        try:
            async with self._session.request(method, url, data=content, headers=headers, allow_redirects=False) as got:
                return Reply(got.status, got.headers, await got.read(), _http.retry_after(got.headers, time.time()))
        except (aiohttp.ClientError, OSError, ValueError) as error:  # the last is for a token that no header can hold
            return _http.failure(step.node, error)

    async def aclose(self) -> None:
        await self._life.aclose()


async def _session_of_loop(verify: ssl.SSLContext | bool) -> AsyncGenerator[aiohttp.ClientSession, None]:
    """A generator, because an event loop closes its generators before it ends."""
    async with aiohttp.ClientSession(
        connector=aiohttp.TCPConnector(ssl=verify, limit=0, keepalive_timeout=_http.IDLE),
        timeout=aiohttp.ClientTimeout(total=None, connect=_http.TIMEOUT.connect, sock_read=_http.TIMEOUT.read),
        cookie_jar=aiohttp.CookieJar(unsafe=True, quote_cookie=False),  # "unsafe": also those of an IP address
        skip_auto_headers=["Content-Type"],
        max_field_size=MOST_HEADER,
    ) as session:
        yield session
