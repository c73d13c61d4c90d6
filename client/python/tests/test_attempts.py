"""Both clients do what client/testdata/attempts.json says, as those in Go and JavaScript do."""

import asyncio
import json
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from fake import Handler, Request, serve

from causeway_sync import AsyncClient, Client, Problem

CASES = json.loads((Path(__file__).parents[2] / "testdata" / "attempts.json").read_text())["cases"]
MESSAGE = {"id": "m-1", "role": "user", "content": "hello"}


def append(nodes: list[str], calls: int) -> None:
    with Client(*nodes) as client:
        for _ in range(calls):
            client.session("s").append(MESSAGE)


def append_async(nodes: list[str], calls: int, aiohttp: bool = False) -> None:
    async def main() -> None:
        async with AsyncClient(*nodes, aiohttp=aiohttp) as client:
            for _ in range(calls):
                await client.session("s").append(MESSAGE)

    asyncio.run(main())


@pytest.mark.parametrize("how", [append, append_async, partial(append_async, aiohttp=True)])
@pytest.mark.parametrize("case", CASES, ids=lambda case: case["name"])
def test_attempts(case: dict[str, Any], how: Any) -> None:
    asked: list[tuple[int, Request]] = []
    calls = case.get("calls", 1)
    with ExitStack() as stack:
        nodes = []
        for number, answers in enumerate(case["nodes"]):
            left = list(answers)

            def take(handler: Handler, request: Request, number: int = number, left: list[str] = left) -> None:
                asked.append((number, request))
                handler.scripted(left.pop(0) if len(left) > 1 else left[0])

            nodes.append(stack.enter_context(serve(take)))
        if "code" in case:
            with pytest.raises(Problem) as refused:
                how(nodes, calls)
            assert refused.value.code == case["code"]
        else:
            how(nodes, calls)
    assert [number for number, _ in asked] == case["asked"]
    assert {request.headers["idempotency-key"] for _, request in asked} == {"message:m-1"}
    assert all(json.loads(request.body) == MESSAGE for _, request in asked)
