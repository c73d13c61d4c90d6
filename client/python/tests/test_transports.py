"""An `AsyncClient` behaves the same with httpx2 and with aiohttp."""

from __future__ import annotations

import asyncio
import os
import socket
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import httpx2
import pytest
from fake import Handler, Request, serve

from causeway_sync import AsyncClient, Unreachable, _http

pytestmark = pytest.mark.parametrize("aiohttp", [False, True])


@pytest.fixture
def asked() -> list[Request]:
    return []


@pytest.fixture
def url(asked: list[Request]) -> Iterator[str]:
    def take(handler: Handler, request: Request) -> None:
        asked.append(request)
        handler.reply(307 if request.path == "/moved" else 200, b"{}", Location="/a", Set_Cookie="node=a/b=; Path=/")

    with serve(take) as address:
        yield address


async def test_a_proxy_is_used(aiohttp: bool, url: str, asked: list[Request], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("http_proxy", url)
    monkeypatch.setenv("no_proxy", "")
    far = url.replace("127.0.0.1", "127.1")  # the same server, by a name that does not count as local
    for node in (far, url):
        async with AsyncClient(node, aiohttp=aiohttp, timeout=0) as client:
            await client.call("GET", "/a")
    assert [request.path for request in asked] == [far + "/a", "/a"]


async def test_a_password_in_the_address_is_sent(aiohttp: bool, url: str, asked: list[Request]) -> None:
    async with AsyncClient(url.replace("//", "//a:b@"), token="t", aiohttp=aiohttp, timeout=0) as client:
        await client.call("GET", "/a")
    assert asked[0].headers["authorization"] == "Basic YTpi"


async def test_the_cookie_of_a_balancer_is_sent_back(aiohttp: bool, url: str, asked: list[Request]) -> None:
    async with AsyncClient(url, aiohttp=aiohttp) as client:
        for _ in range(2):
            await client.call("GET", "/a")
    assert asked[1].headers["cookie"] == "node=a/b="


@pytest.mark.parametrize(("path", "token"), [("/moved", "t"), ("/a", "t\n")])
async def test_redirects_and_unsendable_tokens_fail(aiohttp: bool, url: str, path: str, token: str) -> None:
    async with AsyncClient(url, token=token, aiohttp=aiohttp, timeout=0) as client:
        with pytest.raises(Unreachable):
            await client.call("GET", path)


async def test_a_token_is_fetched_again_after_an_error_of_httpx2(aiohttp: bool, url: str) -> None:
    errors = [httpx2.ConnectError("the issuer is away")]

    def token() -> str:
        if errors:
            raise errors.pop()
        return "t"

    async with AsyncClient(url, token=token, aiohttp=aiohttp) as client:
        assert await client.call("GET", "/a") == {}


async def test_a_call_outlasts_a_close(aiohttp: bool, url: str) -> None:
    async def token() -> str:
        await client.aclose()
        return "t"

    async with AsyncClient(url, token=token, aiohttp=aiohttp) as client:
        assert await client.call("GET", "/a") == {}


@pytest.mark.parametrize("size", [48 << 10, 1 << 20])
async def test_a_node_that_does_not_read_is_left(aiohttp: bool, size: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_http, "TIMEOUT", httpx2.Timeout(0.1, connect=5))
    with socket.create_server(("127.0.0.1", 0)) as deaf:
        deaf.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1024)
        deaf.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 512)  # keeps the sender's buffer small too
        async with AsyncClient(f"http://127.0.0.1:{deaf.getsockname()[1]}", aiohttp=aiohttp, timeout=0) as client:
            with pytest.raises(Unreachable):
                await asyncio.wait_for(client.call("POST", "/a", bytes(size)), 20)


def test_a_program_need_not_close_its_client(aiohttp: bool, url: str) -> None:
    program = f"""
import asyncio, sys
from causeway_sync import AsyncClient
client = AsyncClient({url!r}, aiohttp={aiohttp})
for _ in range(2):
    asyncio.run(client.call("GET", "/a"))
assert ("aiohttp" in sys.modules) == {aiohttp}
"""
    env = {**os.environ, "PYTHONPATH": str(Path(__file__).parents[1] / "src")}
    done = subprocess.run([sys.executable, "-c", program], env=env, capture_output=True, text=True, timeout=120)
    assert (done.returncode, done.stderr) == (0, "")
