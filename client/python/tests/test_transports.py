"""An `AsyncClient` behaves the same with httpx2 and with aiohttp."""

import asyncio
import os
import socket
import ssl
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import httpx2
import pytest
from fake import Handler, Request, serve

from causeway_sync import AsyncClient, AsyncOutbox, Client, Outbox, Sent, Unreachable, _http, _outbox

pytestmark = pytest.mark.parametrize("aiohttp", [False, True, None])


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


async def test_a_proxy_is_used(
    aiohttp: bool | None, url: str, asked: list[Request], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("http_proxy", url)
    monkeypatch.setenv("no_proxy", "")
    far = url.replace("127.0.0.1", "127.1")  # the same server, by a name that does not count as local
    for node in (far, url):
        async with AsyncClient(node, aiohttp=aiohttp, timeout=0) as client:
            await client.call("GET", "/a")
    assert [request.path for request in asked] == [far + "/a", "/a"]


async def test_a_password_in_the_address_is_sent(aiohttp: bool | None, url: str, asked: list[Request]) -> None:
    async with AsyncClient(url.replace("//", "//a:b@"), token="t", aiohttp=aiohttp, timeout=0) as client:
        await client.call("GET", "/a")
    assert asked[0].headers["authorization"] == "Basic YTpi"


async def test_the_cookie_of_a_balancer_is_sent_back(aiohttp: bool | None, url: str, asked: list[Request]) -> None:
    async with AsyncClient(url, aiohttp=aiohttp) as client:
        for _ in range(2):
            await client.call("GET", "/a")
        await client.call("POST", "/a", bytes(64 << 10))  # always with httpx2
    assert [request.headers["cookie"] for request in asked[1:]] == ["node=a/b="] * 2


@pytest.mark.parametrize(("path", "token"), [("/moved", "t"), ("/a", "t\n")])
async def test_redirects_and_unsendable_tokens_fail(aiohttp: bool | None, url: str, path: str, token: str) -> None:
    async with AsyncClient(url, token=token, aiohttp=aiohttp, timeout=0) as client:
        with pytest.raises(Unreachable):
            await client.call("GET", path)


async def test_blanks_around_a_token_are_stripped(aiohttp: bool | None, url: str, asked: list[Request]) -> None:
    for token in ("t ", lambda: "\ufefft\t"):
        async with AsyncClient(url, token=token, aiohttp=aiohttp, timeout=0) as client:
            await client.call("GET", "/a")
        with Client(url, token=token, timeout=0) as blocking:
            blocking.call("GET", "/a")
    assert [request.headers["authorization"] for request in asked] == ["Bearer t"] * 4


@pytest.mark.parametrize("token", ["secret\n", "secret\0", "secret\u2026"])
async def test_a_malformed_token_is_refused_and_not_shown(aiohttp: bool | None, url: str, token: str) -> None:
    message = r"^the token has a line break or is not printable ASCII; if it is from a file, use \.strip\(\)$"
    with Client(url, token=token) as blocking, pytest.raises(Unreachable, match=message):
        blocking.call("GET", "/a")
    async with AsyncClient(url, token=lambda: token, aiohttp=aiohttp) as client:
        with pytest.raises(Unreachable, match=message):
            await client.call("GET", "/a")
        with pytest.raises(Unreachable, match=message):
            await anext(client.follow())


async def test_an_outbox_outlasts_a_malformed_token(aiohttp: bool | None, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_outbox, "LONGEST_PAUSE", 0.001)
    tokens = iter(["a\nb", "t"] * 2)
    sent: list[Sent] = []
    with serve(lambda handler, _: handler.scripted("ok")) as url:
        with Client(url, token=lambda: next(tokens)) as blocking, Outbox(blocking, on_sent=sent.append) as outbox:
            outbox.append(blocking.session("s"), {"role": "user", "content": "hello"})
        client = AsyncClient(url, token=lambda: next(tokens), aiohttp=aiohttp)
        async with client, AsyncOutbox(client, on_sent=sent.append) as async_outbox:
            await async_outbox.append(client.session("s"), {"role": "user", "content": "hello"})
    assert [one.error for one in sent] == [None, None]


async def test_a_token_is_fetched_again_after_an_error_of_httpx2(aiohttp: bool | None, url: str) -> None:
    errors = [httpx2.ConnectError("the issuer is away")]

    def token() -> str:
        if errors:
            raise errors.pop()
        return "t"

    async with AsyncClient(url, token=token, aiohttp=aiohttp) as client:
        assert await client.call("GET", "/a") == {}


async def test_a_call_outlasts_a_close(aiohttp: bool | None, url: str) -> None:
    async def token() -> str:
        await client.aclose()
        return "t"

    async with AsyncClient(url, token=token, aiohttp=aiohttp) as client:
        assert await client.call("GET", "/a") == {}


@pytest.mark.parametrize("size", [48 << 10, 1 << 20])
async def test_a_node_that_does_not_read_is_left(
    aiohttp: bool | None, size: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_http, "TIMEOUT", httpx2.Timeout(0.1, connect=5))
    with socket.create_server(("127.0.0.1", 0)) as deaf:
        deaf.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1024)
        deaf.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 512)  # keeps the sender's buffer small too
        async with AsyncClient(f"http://127.0.0.1:{deaf.getsockname()[1]}", aiohttp=aiohttp, timeout=0) as client:
            with pytest.raises(Unreachable):
                await asyncio.wait_for(client.call("POST", "/a", bytes(size)), 20)


def test_a_program_need_not_close_its_client(aiohttp: bool | None, url: str) -> None:
    program = f"""
import asyncio, sys
from causeway_sync import AsyncClient
client = AsyncClient({url!r}, aiohttp={aiohttp})
for _ in range(2):
    asyncio.run(client.call("GET", "/a"))
assert ("aiohttp" in sys.modules) == {aiohttp is not False}
asyncio.run(AsyncClient({url!r}, aiohttp={aiohttp}).call("GET", "/a"))
asyncio.new_event_loop().run_until_complete(client.call("GET", "/a"))
"""
    env = {**os.environ, "PYTHONPATH": str(Path(__file__).parents[1] / "src")}
    done = subprocess.run([sys.executable, "-c", program], env=env, capture_output=True, text=True, timeout=120)
    assert (done.returncode, done.stderr) == (0, "")


async def test_aiohttp_is_the_default(aiohttp: bool | None, url: str, asked: list[Request]) -> None:
    async with AsyncClient(url, aiohttp=aiohttp) as client:
        await client.call("GET", "/a")
    assert ("aiohttp" in asked[0].headers["user-agent"]) == (aiohttp is not False)


async def test_a_transport_of_the_program_is_used(
    aiohttp: bool | None, url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    mock = httpx2.MockTransport(lambda _: httpx2.Response(200, json="mocked"))
    async with AsyncClient(url, aiohttp=aiohttp) as client:
        monkeypatch.setattr(httpx2.AsyncHTTPTransport, "handle_async_request", mock.handle_async_request)
        assert await client.call("GET", "/a") == ({} if aiohttp else "mocked")


async def test_a_cancelled_call_closes_its_connection(aiohttp: bool | None) -> None:
    accepted: asyncio.Queue[tuple[asyncio.StreamReader, asyncio.StreamWriter]] = asyncio.Queue()
    node = await asyncio.start_server(lambda *ends: accepted.put_nowait(ends), "127.0.0.1", 0)
    url = f"http://127.0.0.1:{node.sockets[0].getsockname()[1]}"
    async with asyncio.timeout(20), node, AsyncClient(url, aiohttp=aiohttp) as client:
        call = asyncio.create_task(client.call("GET", "/a"))
        reader, writer = await accepted.get()
        await reader.readuntil(b"\r\n\r\n")
        call.cancel()
        with pytest.raises(asyncio.CancelledError):
            await call
        assert await reader.read() == b""
        writer.close()


@pytest.fixture
def certificate(tmp_path: Path) -> Path:
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout node.key -out node.pem"
    names = ["-subj", "/CN=node", "-addext", "subjectAltName=IP:127.0.0.1"]
    subprocess.run([*command.split(), *names], cwd=tmp_path, check=True, capture_output=True)
    return tmp_path / "node.pem"


async def test_only_a_trusted_node_is_asked(aiohttp: bool | None, certificate: Path) -> None:
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, certificate.with_suffix(".key"))

    async def answer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.readuntil(b"\r\n\r\n")
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}")
        writer.close()

    async with await asyncio.start_server(answer, "127.0.0.1", 0, ssl=tls) as node:
        url = f"https://127.0.0.1:{node.sockets[0].getsockname()[1]}"
        async with AsyncClient(url, aiohttp=aiohttp, timeout=0, trust=certificate) as client:
            assert await client.call("GET", "/a") == {}
        async with AsyncClient(url, aiohttp=aiohttp, timeout=0) as client:
            with pytest.raises(Unreachable, match="CERTIFICATE_VERIFY_FAILED"):
                await client.call("GET", "/a")
