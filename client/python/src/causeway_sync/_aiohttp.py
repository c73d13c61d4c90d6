"""Makes the calls of an `AsyncClient` with aiohttp, which needs less processor time than httpx2."""

from __future__ import annotations

import ssl
import time
from urllib.parse import quote

import aiohttp
from yarl import URL

from . import _http
from ._core import Ask, Outcome, Reply

LONGEST = 600  # seconds of a call; aiohttp has no timeout for sending alone
MOST_HEADER = 100 << 10  # bytes, as in httpx2: a version can be long
IN_URLS = "%/?&=:+,;@!$'()*"


class Connections:
    """Those of one event loop. They go straight to the nodes, without proxies and cookies."""

    def __init__(self, verify: ssl.SSLContext | bool) -> None:
        self._session = aiohttp.ClientSession(
            connector=aiohttp.TCPConnector(ssl=verify, limit=0, keepalive_timeout=_http.IDLE),
            timeout=aiohttp.ClientTimeout(total=LONGEST, connect=_http.TIMEOUT.connect, sock_read=_http.TIMEOUT.read),
            cookie_jar=aiohttp.DummyCookieJar(),
            skip_auto_headers=["Content-Type"],
            max_field_size=MOST_HEADER,
        )

    async def send(self, step: Ask, content: bytes | None, token: str | None) -> Outcome:
        headers = step.headers()
        if token:
            headers["Authorization"] = "Bearer " + token
        method, url = step.call.method, URL(step.node + quote(step.call.path, safe=IN_URLS), encoded=True)
        try:
            async with self._session.request(method, url, data=content, headers=headers, allow_redirects=False) as got:
                return Reply(got.status, got.headers, await got.read(), _http.retry_after(got.headers, time.time()))
        except (aiohttp.ClientError, TimeoutError) as error:
            return _http.failure(step.node, error)

    async def aclose(self) -> None:
        await self._session.close()
