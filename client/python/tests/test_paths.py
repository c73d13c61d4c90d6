"""No name leads a call to another path."""

import inspect
from collections.abc import AsyncIterator, Callable, Iterator
from typing import Any
from urllib.parse import quote

import pytest
from fake import Handler, Request, serve

from causeway_sync import AsyncClient, Client, Problem

CALLS: list[Callable[[Any, str], Any]] = [
    lambda client, name: client.session("s").redact(name),
    lambda client, name: client.session("s").message(name),
    lambda client, name: client.session("s").edit_message(name, "a"),
    lambda client, name: client.session("s").pin(name),
    lambda client, name: client.session("s").file(name),
    lambda client, name: client.session("s").text(name),
    lambda client, name: client.session("s").claim(name),
    lambda client, name: client.session("s", space=name).erase(),
    lambda client, name: client.session("s", space=name).history(),
    lambda client, name: client.session("s", space=name).listen(),
    lambda client, name: client.follow(name),
    lambda client, name: client.sessions(name),
    lambda client, name: client.erase_label("a=b", name),
    lambda client, name: client.call("DELETE", f"/v1/spaces/a/sessions/s/messages/{name.replace('.', '%2E')}?a=b"),
]


async def finish(begun: Any) -> None:
    if inspect.isawaitable(begun):
        await begun
    elif isinstance(begun, AsyncIterator):
        await anext(begun)
    elif isinstance(begun, Iterator):
        next(begun)


@pytest.mark.parametrize("kind", ["blocking", "httpx2", "aiohttp"])
async def test_names_stay_in_their_segment(kind: str) -> None:
    asked: list[str] = []

    def take(handler: Handler, request: Request) -> None:
        asked.append(request.path)
        handler.scripted("403 scope_missing")

    with serve(take) as url, Client(url) as blocking:
        async with AsyncClient(url, aiohttp=kind == "aiohttp") as other:
            client = blocking if kind == "blocking" else other
            for name in ("..", ".", ""):
                for call in CALLS:
                    with pytest.raises(Problem, match="bad_name"):
                        await finish(call(client, name))
            assert not asked
            for name in ("...", "../..", "%2e"):
                with pytest.raises(Problem, match="scope_missing"):
                    await finish(client.session("s").redact(name))
                assert asked.pop() == "/v1/spaces/default/sessions/s/messages/" + quote(name, safe="")
