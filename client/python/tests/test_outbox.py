import asyncio
import json
import queue
from pathlib import Path

import pytest
from fake import Handler, Request, serve

from causeway_sync import AsyncClient, AsyncOutbox, CausewayError, Client, Outbox, OutboxFull, Sent, _outbox, _spool


class Node:
    """A node that keeps messages by their keys, refuses some, and loses the answer to each first try."""

    def __init__(self) -> None:
        self.opened = False
        self.messages: dict[str, dict[str, str]] = {}

    def take(self, handler: Handler, request: Request) -> None:
        body, key = json.loads(request.body), request.headers["idempotency-key"]
        if request.path.endswith("/sessions"):
            self.opened = True
            return handler.scripted("ok")
        if not self.opened:
            return handler.scripted("404 session_not_found")
        if body["content"] == "bad":
            return handler.scripted("422 invalid_body")
        first = key not in self.messages
        self.messages[key] = {**body, "actor": request.headers["causeway-actor"]}
        return handler.scripted("lost" if first else "ok")


def letters(*contents: str) -> list[dict[str, str]]:
    return [{"role": "user", "content": content} for content in contents]


def test_messages_outlast_the_program(tmp_path: Path) -> None:
    """They are taken while no node answers, by one program after the other, and sent once, in their order."""
    away = Client("http://127.0.0.1:1")
    for message in letters("1", "2", "bad", "3"):  # each in a program of its own
        Outbox(away, tmp_path / "out").append(away.session("new", actor="till 4"), message)
    away.close()
    (tmp_path / "out" / "5.part").write_bytes(b"half")
    node, sent = Node(), queue.Queue[Sent]()
    with serve(node.take) as url, Outbox(Client(url), tmp_path / "out", sent.put) as outbox:
        found = [sent.get(timeout=30) for _ in range(4)]
        assert len(outbox) == 0
    assert [one.error and one.error.code for one in found] == [None, None, "invalid_body", None]  # type: ignore[attr-defined]
    assert [(one["content"], one["actor"]) for one in node.messages.values()] == [(n, "till 4") for n in "123"]
    assert [file.name for file in (tmp_path / "out").iterdir()] == ["refused"]
    assert [one.message["content"] for one in outbox.refused()] == ["bad"]


async def test_async_outbox(tmp_path: Path) -> None:
    node, sent = Node(), asyncio.Queue[Sent]()
    with serve(node.take) as url:
        async with AsyncClient(url) as client, AsyncOutbox(client, tmp_path, sent.put_nowait) as outbox:
            for message in letters("1", "2"):
                await outbox.append(client.session("new", actor="Änn"), message)
            async with asyncio.timeout(30):
                assert [(await sent.get()).error for _ in range(2)] == [None, None]
    assert [one["content"] for one in node.messages.values()] == ["1", "2"]


def test_damage_is_told(tmp_path: Path) -> None:
    (tmp_path / "9.json").write_bytes(b"")
    with pytest.raises(CausewayError, match=r"9\.json is damaged"):
        Outbox(Client("http://127.0.0.1:1"), tmp_path)


def test_outbox_is_bounded(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_spool, "MOST_BYTES", 2 * _spool.LEAST_SIZE)
    client = Client("http://127.0.0.1:1")
    outbox = Outbox(client)
    for message in letters("1", "2"):
        outbox.append(client.session("s"), message)
    with pytest.raises(OutboxFull), outbox:
        outbox.append(client.session("s"), message)


def test_the_end_sends_what_waits() -> None:
    node = Node()
    with serve(node.take) as url, Outbox(Client(url)) as outbox:
        for message in letters("1", "2"):
            outbox.append(outbox._client.session("new", actor="Ann"), message)
    assert [one["content"] for one in node.messages.values()] == ["1", "2"]


def test_the_end_tells_of_what_is_lost(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_outbox, "LAST_TRIES", 0.1)
    client = Client("http://127.0.0.1:1")
    with pytest.raises(CausewayError, match="1 messages were not sent"), Outbox(client) as outbox:
        outbox.append(client.session("s"), letters("1")[0])


async def test_the_end_of_an_async_outbox() -> None:
    node = Node()
    with serve(node.take) as url:
        async with AsyncClient(url) as client, AsyncOutbox(client) as outbox:
            await outbox.append(client.session("new", actor="Ann"), letters("1")[0])
    assert [one["content"] for one in node.messages.values()] == ["1"]


def test_a_session_whose_node_is_gone_is_opened_again(tmp_path: Path) -> None:
    """The second node has waited in vain for what the first one took: the outbox does not wait for ever."""
    asked: list[str] = []
    sent = queue.Queue[Sent]()

    def first(handler: Handler, request: Request) -> None:
        if json.loads(request.body).get("content") != "1":
            return handler.scripted("lost")
        return handler.reply(201, b'{"id": "m-1", "role": "user"}', Causeway_Version="AA")

    def second(handler: Handler, request: Request) -> None:
        asked.append(request.path.rpartition("/")[2])
        if "sessions" in asked:
            return handler.scripted("ok")
        assert request.headers["causeway-version"] == "AA"
        return handler.reply(503, b'{"code": "session_away"}', "application/problem+json", Causeway_Behind="true")

    with serve(first) as one, serve(second) as two:
        client = Client(one, two)
        with Outbox(client, tmp_path, sent.put) as outbox:
            for message in letters("1", "2"):
                outbox.append(client.session("old"), message)
            assert [sent.get(timeout=60).error for _ in range(2)] == [None, None]
    assert asked[-3:] == ["messages", "sessions", "messages"]


def test_what_can_never_be_sent_blocks_nothing(tmp_path: Path) -> None:
    """A message that is too large for a proxy, or whose id no header takes, is refused, and later ones are sent."""

    def take(handler: Handler, request: Request) -> None:
        answers = {"large": "413", "\ud800": "400 invalid_utf8"}
        handler.scripted(answers.get(json.loads(request.body)["content"], "ok"))

    told: queue.Queue[Sent] = queue.Queue()
    messages = [*letters("large", "\ud800"), {"id": "a\nb", "role": "user", "content": "id"}, *letters("good")]
    with serve(take) as node, Client(node) as client, Outbox(client, tmp_path, told.put) as outbox:
        for message in messages:
            outbox.append(client.session("s"), message)
        errors = [told.get(timeout=60).error for _ in messages]
    assert [error and error.code for error in errors] == ["not_causeway", "invalid_utf8", "bad_header", None]
