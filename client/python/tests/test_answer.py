"""The pace of an answer's signals."""

import asyncio
import json
from collections.abc import Iterator
from queue import Queue
from typing import Any

import pytest
from fake import Handler, Request, serve

from causeway_sync import AsyncClient, Client, _answer

Node = tuple[str, Queue[Any]]


@pytest.fixture
def node() -> Iterator[Node]:
    """The address of a node, and the bodies of its requests."""
    bodies: Queue[Any] = Queue()

    def take(handler: Handler, request: Request) -> None:
        bodies.put(json.loads(request.body))
        handler.scripted("ok")

    with serve(take) as address:
        yield address, bodies


def test_first_words_and_end_do_not_wait(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_answer, "WORDS_PAUSE", 3600)
    address, bodies = node
    with Client(address) as client, client.session("s").answer() as answer:
        answer.write("a")
        assert bodies.get(timeout=60)["delta"] == "a"
        answer.write("b")
    assert bodies.get_nowait()["content"] == "ab"
    assert not client._core.streaming


def test_answers_share_the_signal_rate(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    address, bodies = node
    pauses: asyncio.Queue[float] = asyncio.Queue()
    sleep = asyncio.sleep

    async def endless(seconds: float) -> None:
        if seconds:
            pauses.put_nowait(seconds)
        await sleep(3600 if seconds else 0)

    async def last_pause(client: AsyncClient, count: int) -> float:
        answers = [client.session(f"s{i}").answer() for i in range(count)]
        for answer in answers:
            answer.write("a")
            pause = await pauses.get()
            assert bodies.get_nowait()["delta"] == "a"
            answer.write("b")
        for answer in answers:
            await answer.done()
            assert bodies.get_nowait()["content"] == "ab"
        return pause

    async def run() -> None:
        async with AsyncClient(address) as client, asyncio.timeout(60):
            assert await last_pause(client, 4) == 0.2
            assert await last_pause(client, 1) == 0.1

    monkeypatch.setattr(asyncio, "sleep", endless)
    monkeypatch.setattr(_answer, "SIGNAL_RATE", 20)
    monkeypatch.setattr(_answer, "DEAF_PAUSE", 3600)
    asyncio.run(run())
