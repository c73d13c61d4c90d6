"""The options ``token_file`` and ``space`` of the clients."""

import asyncio
from pathlib import Path

import pytest
from fake import Handler, Request, serve

from causeway_sync import AsyncClient, Client, Problem, Unreachable


@pytest.mark.parametrize("blocking", [True, False])
def test_follow_reads_the_token_file_again(tmp_path: Path, blocking: bool) -> None:
    file, got = tmp_path / "token", []
    file.write_text("a\n", "utf-16")

    def take(handler: Handler, request: Request) -> None:
        token = request.headers["authorization"].removeprefix("Bearer ")
        if len(token) > 3 or not request.path.endswith("since=" + token[1:]):
            handler.scripted("401 token_expired")
            return
        file.write_text(token + "a")
        events = f'event: change\ndata: {{"type": "state", "session": "s", "op": "e:1", "version": "{token}"}}\n\n'
        events += 'event: problem\ndata: {"status": 401, "code": "token_expired"}\n\n'
        handler.reply(200, events.encode(), "text/event-stream")

    async def follow(node: str) -> None:
        if blocking:
            with Client(node, token_file=file) as client:
                got.extend(change["version"] for change in client.follow())
        async with AsyncClient(node, token_file=file) as other:
            async for change in other.follow():
                got.append(change["version"])

    with serve(take) as node, pytest.raises(Problem, match="token_expired"):
        asyncio.run(follow(node))
    assert got == ["a", "aa", "aaa"]


def test_wrong_token_file(tmp_path: Path) -> None:
    with serve(lambda handler, _: handler.scripted("ok")) as node:
        with pytest.raises(TypeError, match="not both"):
            Client(node, token="a", token_file="b")
        with Client(node, token_file=tmp_path / "none") as client, pytest.raises(Unreachable, match="token_file"):
            client.call("GET", "/v1/status")


def test_space_of_the_client() -> None:
    spaces = []

    def take(handler: Handler, request: Request) -> None:
        spaces.append(request.path.split("/")[3])
        handler.reply(200, b'{"sessions": []}')

    async def search(node: str) -> None:
        async with AsyncClient(node, space="shop") as client:
            await client.search("a")

    with serve(take) as node, Client(node, space="shop") as client:
        list(client.sessions())
        client.erase_label("user=ann")
        client.session("a").document()
        asyncio.run(search(node))
        client.search("a", "default")
    assert spaces == ["shop"] * 4 + ["default"]
