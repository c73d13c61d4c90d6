"""Connections outlast a model's answer."""

import asyncio
import gc
import os
import socket
import time
from collections.abc import Iterator
from contextlib import closing
from unittest.mock import Mock

import pytest
from fake import serve

from causeway_sync import AsyncClient, Client, _http


@pytest.fixture
def url() -> Iterator[str]:
    """A node that answers with the port of its client."""
    with serve(lambda handler, _: handler.reply(200, b"%d" % handler.client_address[1])) as address:
        yield address


@pytest.mark.parametrize("kind", ["blocking", "httpx2", "aiohttp"])
async def test_a_connection_is_kept_and_probed(kind: str, url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    now, passed, probed, ports = time.monotonic, 0, Mock(wraps=_http.keep_alive), []
    for clock in ("aiohttp.connector.monotonic", "time.monotonic"):
        monkeypatch.setattr(clock, lambda: now() + passed)
    monkeypatch.setattr(_http, "keep_alive", probed)
    with Client(url) as blocking:
        async with AsyncClient(url, aiohttp=kind == "aiohttp") as client:
            for pause in (0, 90, 119):
                passed += pause
                ports.append(blocking.call("GET", "/a") if kind == "blocking" else await client.call("GET", "/a"))
            assert probed.call_args.args[0].getsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE)
            assert probed.call_args.args[0].getsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPINTVL) == 2
    assert ports[0] == ports[1] != ports[2]


def test_a_forked_process_has_its_own_connections(url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    with Client(url) as client:
        parent, child = client.call("GET", "/a"), os.getpid() + 1
        monkeypatch.setattr(os, "getpid", lambda: child)
        assert parent != client.call("GET", "/a") == client.call("GET", "/a")


async def test_a_collected_client_closes_its_connection(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_http, "IDLE", 3600)
    closed = asyncio.Event()

    async def answer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.readuntil(b"\r\n\r\n")
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}")
        await reader.read()
        writer.close()
        closed.set()

    node = await asyncio.start_server(answer, "127.0.0.1", 0)
    with closing(node):
        await AsyncClient(f"http://127.0.0.1:{node.sockets[0].getsockname()[1]}", aiohttp=True).call("GET", "/a")
        gc.collect()
        await asyncio.wait_for(closed.wait(), 20)
