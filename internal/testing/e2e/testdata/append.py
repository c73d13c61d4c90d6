"""Appends one message. Arguments: sync or async, the session, the nodes. TestClientsLeaveAStoppingNode runs it."""

import asyncio
import sys

from causeway_sync import AsyncClient, Client


def append(session: str, nodes: list[str]) -> None:
    with Client(*nodes, timeout=None) as client:
        client.session(session).append({"role": "user", "content": "pay 100"})


async def append_async(session: str, nodes: list[str]) -> None:
    async with AsyncClient(*nodes, timeout=None) as client:
        await client.session(session).append({"role": "user", "content": "pay 100"})


if sys.argv[1] == "async":
    asyncio.run(append_async(sys.argv[2], sys.argv[3:]))
else:
    append(sys.argv[2], sys.argv[3:])
