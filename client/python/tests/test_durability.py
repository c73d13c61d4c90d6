"""A level of durability that the caller named and did not get is an error."""

import pickle
from collections.abc import Iterator
from pathlib import Path
from queue import Queue

import pytest
from fake import Handler, Request, serve

from causeway_sync import AsyncClient, Client, NewMessage, NotDurable, Outbox, Sent

PAID: NewMessage = {"role": "user", "content": "Paid."}
STORED = b"""{"id": "m1", "labels": {}, "context": {}, "updated_at": "2026-03-01T09:30:00Z",
    "durability": "local", "degraded": true, "fallback": "core_timeout"}"""

Node = tuple[str, list[str]]


@pytest.fixture
def cut_off() -> Iterator[Node]:
    """A node that stores every write and reaches no core: its address, and the keys of the writes."""
    keys: list[str] = []

    def take(handler: Handler, request: Request) -> None:
        if request.method == "GET":
            return handler.reply(200, STORED)
        if request.path.endswith("/signals"):
            return handler.reply(202, b"{}")
        keys.append(request.headers["idempotency-key"])
        return handler.reply(202, b"" if "brief=true" in request.path else STORED, Causeway_Version="AA")

    with serve(take) as url:
        yield url, keys


def test_error_has_the_write_and_repeats_it(cut_off: Node) -> None:
    url, keys = cut_off
    with Client(url) as client:
        session = client.session("s", durability="core")
        with pytest.raises(NotDurable, match="core_timeout") as raised:
            session.append(PAID)
        error = pickle.loads(pickle.dumps(raised.value))
        with pytest.raises(NotDurable):
            session.repeat(error)
        assert (error.answer["id"], keys) == ("m1", [error.key, error.key])
        with pytest.raises(NotDurable):
            session.append_for_model(PAID, "openai", 9)
        session.signal({"kind": "typing"})


async def test_async_client(cut_off: Node) -> None:
    url, keys = cut_off
    async with AsyncClient(url) as client:
        session = client.session("s", durability="remote")
        with pytest.raises(NotDurable) as raised:
            await session.append(PAID)
        with pytest.raises(NotDurable):
            await session.repeat(raised.value)
    assert keys == [raised.value.key] * 2


def test_takeover_is_whole(cut_off: Node) -> None:
    url, keys = cut_off
    with Client(url) as client, pytest.raises(NotDurable):
        client.session("s", durability="core").take_over("ann")
    assert len(keys) == 3


def test_rules_of_the_node_fall_back_quietly(cut_off: Node) -> None:
    with Client(cut_off[0]) as client:
        assert client.session("s").append(PAID)["id"] == "m1"


def test_outbox_counts_a_stored_write_as_delivered(cut_off: Node, tmp_path: Path) -> None:
    sent: Queue[Sent] = Queue()
    with Client(cut_off[0]) as client, Outbox(client, tmp_path, on_sent=sent.put) as outbox:
        outbox.append(client.session("s", durability="core"), PAID, labels={"user": "ann"})
        assert sent.get(timeout=60).error is None
