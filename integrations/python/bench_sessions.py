"""Measures a turn through the sessions of the OpenAI Agents SDK: causeway, Redis and SQLite in one run.

A turn reads the whole history, adds a question and adds an answer. Each store gets the same conversations and the same
turns, so the histories grow alike: "messages" is their mean length. The first read of a conversation is timed apart.
The token is taken from CAUSEWAY_TOKEN. The result is JSON, with the medians of the rounds.
"""

import argparse
import asyncio
import json
import os
import secrets
import tempfile
import time
from collections import defaultdict
from collections.abc import Callable
from contextlib import AsyncExitStack, closing
from functools import partial
from importlib.metadata import version
from pathlib import Path
from statistics import median
from typing import Literal

from agents.extensions.memory.redis_session import RedisSession
from agents.items import TResponseInputItem
from agents.memory import Session, SQLiteSession
from causeway_sync import AsyncClient
from causeway_sync.openai_agents import CausewaySession
from redis.asyncio import Redis
from redis.utils import HIREDIS_AVAILABLE

MESSAGE_BYTES = 500
CONVERSATIONS = 64  # of each length in each store
READ_PER_ROUND = 400  # messages that a conversation reads in a round, so that long ones get fewer turns

Figures = dict[str, float]
Stores = dict[str, Callable[[str], Session]]


def item(role: Literal["user", "assistant"]) -> TResponseInputItem:
    return {"role": role, "content": secrets.token_hex(MESSAGE_BYTES // 2)}


async def read(session: Session, length: int) -> None:
    if (got := len(await session.get_items())) != length:
        raise RuntimeError(f"{type(session).__name__} gave {got} items, want {length}")


async def fill(sessions: list[Session], length: int) -> float:
    """Writes the histories and reads each once. Returns the milliseconds of such a first read."""
    items = [item("assistant" if at % 2 else "user") for at in range(length)]
    times = []
    for session in sessions:
        await session.add_items(items)
        began = time.perf_counter()
        await read(session, length)
        times.append(time.perf_counter() - began)
    return median(times) * 1000


async def run_round(sessions: list[Session], at_once: int, length: int, turns: int) -> Figures:
    waiting, times = iter(sessions), []

    async def talk() -> None:
        for session in waiting:
            for turn in range(turns):
                began = time.perf_counter()
                await read(session, length + 2 * turn)
                await session.add_items([item("user")])
                await session.add_items([item("assistant")])
                times.append(time.perf_counter() - began)

    wall, cpu = time.perf_counter(), time.process_time()
    await asyncio.gather(*(talk() for _ in range(at_once)))
    return {
        "turns_per_second": len(times) / (time.perf_counter() - wall),
        "client_cpu_ms": (time.process_time() - cpu) / len(times) * 1000,
        "p50_ms": median(times) * 1000,
        "p99_ms": sorted(times)[len(times) * 99 // 100] * 1000,
    }


async def measure(stores: Stores, messages: int, concurrency: list[int], rounds: int) -> list[dict[str, object]]:
    turns = max(1, min(messages // 10, READ_PER_ROUND // messages))
    length = messages + 1 - turns * rounds * len(concurrency)
    if length < 1:
        raise SystemExit(f"{rounds} rounds would outgrow a mean length of {messages} messages")
    ids = [f"bench-{secrets.token_hex(8)}" for _ in range(max(CONVERSATIONS, *concurrency))]
    sessions = {store: [make(id) for id in ids] for store, make in stores.items()}
    first = {store: await fill(sessions[store], length) for store in stores}
    results: dict[tuple[str, int], list[Figures]] = defaultdict(list)
    order = list(stores)
    for _ in range(rounds):
        for at_once in concurrency:
            for store in order:
                results[store, at_once].append(await run_round(sessions[store], at_once, length, turns))
            length += 2 * turns
        order.append(order.pop(0))
    rows: list[dict[str, object]] = []
    for (store, at_once), measured in results.items():
        figures = {name: median(one[name] for one in measured) for name in measured[0]}
        reference = median(one["turns_per_second"] for one in results["redis", at_once])
        figures |= {"of_redis": figures["turns_per_second"] / reference, "first_read_ms": first[store]}
        rounded = {name: round(value, 3) for name, value in figures.items()}
        rows.append({"store": store, "messages": messages, "sessions": at_once, **rounded})
    return rows


async def main(flags: argparse.Namespace) -> None:
    if not HIREDIS_AVAILABLE:
        raise SystemExit("install hiredis: without it the Redis client is slower than it can be")
    token = os.environ.get("CAUSEWAY_TOKEN")
    connect = partial(AsyncClient, flags.causeway, token=token, history_bytes=flags.history_mib << 20)
    async with AsyncExitStack() as stack:
        client = await stack.enter_async_context(connect())
        with_httpx2 = await stack.enter_async_context(connect(aiohttp=False))
        redis = await stack.enter_async_context(Redis.from_url(f"redis://{flags.redis}"))
        settings = await redis.config_get("append*")
        if (settings["appendonly"], settings["appendfsync"]) != ("yes", "always"):
            raise SystemExit("start Redis with --appendonly yes --appendfsync always")
        database = Path(stack.enter_context(tempfile.TemporaryDirectory(dir=flags.dir))) / "sessions.db"
        stores: Stores = {
            "causeway": lambda id: CausewaySession(id, client, space=flags.space),
            "causeway-httpx2": lambda id: CausewaySession(id + "-httpx2", with_httpx2, space=flags.space),
            "redis": lambda id: RedisSession(id, redis_client=redis),
            "sqlite": lambda id: stack.enter_context(closing(SQLiteSession(id, database))),
        }
        rows = [row for count in flags.messages for row in await measure(stores, count, flags.sessions, flags.rounds)]
    print(
        json.dumps(
            {
                "sdk": version("openai-agents"),
                "hiredis": version("hiredis"),
                "history_mib": flags.history_mib,
                "rows": rows,
            }
        )
    )


def positive(text: str) -> int:
    if int(text) < 1:
        raise ValueError(text)
    return int(text)


def numbers(text: str) -> list[int]:
    return [positive(part) for part in text.split(",")]


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--causeway", required=True, metavar="URL")
    parser.add_argument("--redis", required=True, metavar="HOST:PORT")
    parser.add_argument("--space", default="default")
    parser.add_argument("--dir", help="for SQLite's file, on the disk of the servers")
    parser.add_argument("--messages", type=numbers, default="20,200,2000", help="lengths of the histories")
    parser.add_argument("--sessions", type=numbers, default="1,64", help="conversations that talk at once")
    parser.add_argument("--rounds", type=positive, default=3)
    parser.add_argument("--history-mib", type=int, default=128, help="twice the client's default, to hold 64 of 2,000")
    asyncio.run(main(parser.parse_args()))
