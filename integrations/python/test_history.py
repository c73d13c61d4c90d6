"""The histories that a client keeps are what a fresh read gives, and make a turn cost the same at any length."""

import os
import time
from collections.abc import Callable
from contextlib import nullcontext
from random import Random
from typing import Any

import pytest
from causeway_sync import AsyncClient, Client, Problem
from causeway_sync._core import Ask, Outcome, Pause, Reply
from causeway_sync._homes import MISSING
from causeway_sync._items import to_item
from causeway_sync.openai_agents import CausewaySession

from conftest import EDGES, cut

SESSIONS = "/v1/spaces/default/sessions"


class Counting(Client):
    calls = bytes = 0

    def _do(self, step: Ask | Pause) -> Outcome:
        got = super()._do(step)
        if isinstance(step, Ask) and isinstance(got, Reply):
            self.calls += 1
            self.bytes += len(step.call.path) + len(step.call.content() or b"") + len(got.content)
        return got


def or_nothing(read: Callable[[], Any]) -> Any:
    try:
        return read()
    except Problem as problem:
        if problem.code not in MISSING:
            raise
        return []


def fresh(client: Client, name: str, view: str = "") -> Any:
    listed = or_nothing(lambda: client.call("GET", f"{SESSIONS}/{name}/messages?limit=1000{view}")["messages"])
    return [{key: value for key, value in message.items() if key != "durability"} for message in listed]


def write_at_random(random: Random, client: Client, name: str, order: str) -> None:
    """The node may refuse a write that does not fit."""
    ids = [message["id"] for message in fresh(client, name)[-6:]]
    some, text = random.choice(ids or ["none"]), f"t{random.getrandbits(32)}"
    said = {"role": random.choice(["user", "assistant"]), "content": [{"type": "input_text", "text": text}]}
    calls = [{"id": f"{text}-{n}", "name": "look"} for n in range(2)]
    writes: list[tuple[int, str, str, Any]] = [
        (25, "POST", "/messages", said),
        (8, "POST", "/messages", {**said, "parent": some}),
        (6, "POST", "/messages", {**said, "id": f"both-{random.randrange(4)}"}),
        (15, "POST", "/messages", {"id": text, "role": "assistant", "tool_calls": calls}),
        (25, "POST", "/messages", {"role": "tool", "content": text, "tool_call_id": f"{some}-{random.randrange(2)}"}),
        (4, "PATCH", f"/messages/{some}", {"content": text}),
        (4, "DELETE", f"/messages/{some}", None),
        (4, "PATCH", "/context", {"last": text}),
        (1, "POST", "/clear", None),
        (1, "POST", "/expiry", {"in": "1ms"}),
        (1, "DELETE", "", None),
    ]
    [(_, method, rest, body)] = random.choices(writes, [write[0] for write in writes])
    try:
        if not ids:
            client.call("POST", SESSIONS, {"id": name, "order": order})
    except Problem as problem:
        assert problem.code == "session_exists"
    try:
        client.call(method, f"{SESSIONS}/{name}{rest}", body)
    except Problem as problem:
        assert problem.status in (404, 409, 410, 422), problem


def spoil(value: Any) -> None:
    if isinstance(value, dict | list):
        for part in value.values() if isinstance(value, dict) else value:
            spoil(part)
        value.clear()


async def compare(client: Client, other: AsyncClient, name: str, last: int | None) -> None:
    """A difference counts if no write of the other site has arrived meanwhile."""

    def wanted() -> list[Any]:
        items = [item for message in fresh(client, name, "&view=tree") for item in to_item(message)]
        return [whole[-(last or 0) :] for whole in (fresh(client, name), items)]

    while True:
        before = wanted()
        got = [
            or_nothing(lambda: client.session(name).history(last)),
            await CausewaySession(name, other).get_items(last),
        ]
        if got == before or wanted() == before:
            assert got == before
            return spoil(got)


def converge(here: Client, there: Client, name: str) -> None:
    end = time.monotonic() + 60
    while fresh(here, name) != fresh(there, name):
        assert time.monotonic() < end
        time.sleep(0.05)


@pytest.mark.parametrize("order", ["turns", "chat"])
async def test_a_kept_history_equals_a_fresh_read(name: str, order: str) -> None:
    random = Random(os.environ.get("RAPID_SEED", "1") + order)
    with Client(EDGES[0]) as here, Client(EDGES[1]) as there:
        async with AsyncClient(EDGES[0], aiohttp=order == "chat") as other:
            for phase in range(9):
                with cut("links/edge-2") if phase % 2 else nullcontext():
                    for _ in range(30):
                        write_at_random(random, random.choice([here, here, here, there]), name, order)
                        if random.random() < 0.75:
                            await compare(here, other, name, random.choice([None, None, 1, 5]))
                converge(here, there, name)
                await compare(here, other, name, None)


def test_another_node_shows_its_own_history(name: str) -> None:
    with Client(*EDGES) as both, Client(EDGES[1]) as there:
        both.session(name).open()
        first = both.session(name).append({"role": "user", "content": "one"})
        converge(both, there, name)
        with cut("links/edge-2"):
            both.session(name).edit_message(first["id"], "two")
            assert both.session(name).history()[0]["content"] == "two"
            with cut("doors/edge-1"):
                assert both.session(name).history()[0]["content"] == "one"


def test_a_page_of_changes_may_end_early(name: str) -> None:
    with Client(EDGES[0]) as client:
        session = client.session(name)
        session.open()
        session.append({"role": "user", "content": "one"})
        session.history()
        for _ in range(24):  # a page has 4 MiB
            session.append({"role": "user", "content": os.urandom(120_000).hex()})
        assert len(session.history()) == 25


async def turn(client: Counting, name: str, length: int) -> tuple[int, int]:
    """The calls and bytes of a turn through a new session object."""
    client.calls = client.bytes = 0
    session = CausewaySession(name, client)
    assert len(await session.get_items()) == length
    await session.add_items([{"role": "user", "content": "q" * 500}])
    await session.add_items([{"role": "assistant", "content": "a" * 500}])
    return client.calls, client.bytes


async def begin(client: Counting, name: str, length: int) -> None:
    await CausewaySession(name, client).add_items([{"role": "user", "content": "x" * 500} for _ in range(length - 2)])
    await turn(client, name, length - 2)


async def test_a_turn_costs_the_same_at_any_length(name: str) -> None:
    with Counting(EDGES[0]) as client:
        await begin(client, name + "a", 20)
        await begin(client, name + "b", 2000)
        short, long = await turn(client, name + "a", 20), await turn(client, name + "b", 2000)
    print(f"calls and bytes: {short} at 20, {long} at 2,000")
    assert long[1] < short[1] + 100
    assert short[0] == long[0] == 3


async def test_a_kept_history_hides_no_takeover(name: str) -> None:
    with Counting(EDGES[0]) as client:
        await begin(client, name, 20)
        await turn(client, name, 20)
        client.session(name).take_over("Kim")
        for length in (22, 23):
            with pytest.raises(Problem, match="taken_over"):
                await turn(client, name, length)


async def test_the_least_recently_read_history_is_dropped(name: str) -> None:
    with Counting(EDGES[0], history_bytes=25_000) as client:
        await begin(client, name + "a", 20)
        await begin(client, name + "b", 20)
        assert (await turn(client, name + "b", 20))[1] < 20 * 500 < (await turn(client, name + "a", 20))[1]


async def test_a_popped_item_is_not_kept(name: str) -> None:
    with Client(EDGES[0]) as client:
        session = CausewaySession(name, client)
        await session.add_items([{"role": "user", "content": "secret"}])
        assert await session.get_items() == [await session.pop_item()]
        assert not client._core.histories._kept
