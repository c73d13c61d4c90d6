"""An append gives the model view, as in the other languages."""

import json
from pathlib import Path
from typing import Any

import pytest
from fake import Handler, Request, serve

from causeway_sync import AsyncClient, Client, ViewFailed

CASES = json.loads((Path(__file__).parents[2] / "testdata" / "views.json").read_text())


@pytest.mark.parametrize("blocking", [False, True])
@pytest.mark.parametrize("want", CASES, ids=lambda case: case["name"])
async def test_append_for_model(want: dict[str, Any], blocking: bool) -> None:
    calls = []

    def take(handler: Handler, request: Request) -> None:
        calls.append(request.method if request.path.endswith("view=model&for=openai&tokens=9") else request.path)
        if request.method == "POST":
            handler.reply(201, want["append"].encode(), Causeway_Version="AA")
        else:
            handler.reply(want["read"], b'{"tokens": 2}' if want["read"] == 200 else b'{"code": "session_erased"}')

    async def append(url: str) -> object:
        if blocking:
            with Client(url) as client:
                return client.session("s").append_for_model({"role": "user", "content": "a"}, "openai", 9)
        async with AsyncClient(url) as other:
            return await other.session("s").append_for_model([{"role": "user", "content": "a"}], "openai", 9)

    with serve(take) as url:
        if want["tokens"]:
            assert await append(url) == {"tokens": want["tokens"]}
        else:
            with pytest.raises(ViewFailed, match="session_erased"):
                await append(url)
    assert calls == want["calls"]
