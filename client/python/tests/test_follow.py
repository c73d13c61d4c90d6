import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from fake import Handler, Request, serve

from causeway_sync import AsyncClient, Change, Client, Problem, _http


def change(version: str) -> dict[str, str]:
    return {"type": "message", "session": "s", "op": version, "version": version}


def events(handler: Handler, *found: tuple[str, object]) -> None:
    text = "".join(f"event: {name}\ndata: {json.dumps(data, ensure_ascii=False)}\n\n" for name, data in found)
    handler.reply(200, text.encode(), "text/event-stream")


def versions(changes: Iterator[Change], count: int) -> list[str]:
    return [next(changes)["version"] for _ in range(count)]


def test_resumes_behind_the_last_change() -> None:
    asked: list[str] = []

    def take(handler: Handler, request: Request) -> None:
        asked.append(request.path)
        events(handler, ("caught_up", {}), ("change", change(f"v{len(asked)}\u2028")), ("signal", {}))

    with serve(take) as url, Client(url) as client:
        assert versions(client.session("s").follow("v0"), 3) == ["v1\u2028", "v2\u2028", "v3\u2028"]
    assert [path.partition("since=")[2] for path in asked] == ["v0", "v1%E2%80%A8", "v2%E2%80%A8"]


def test_tells_a_retried_write_once() -> None:
    """The clients in all languages are held to this file."""
    changes = json.loads((Path(__file__).parents[2] / "testdata" / "repeats.json").read_text())["changes"]

    def take(handler: Handler, request: Request) -> None:
        events(handler, *(("change", {**one, "version": one["op"], "at": "2026-05-01T17:37:11Z"}) for one in changes))

    with serve(take) as url, Client(url) as client:
        followed = client.follow()
        told = [next(followed) for _ in changes]
    assert [(c["type"], c.get("repeats"), c["version"]) for c in told] == [
        (c["told"], c.get("of"), c["op"]) for c in changes
    ]


async def test_ends_with_the_session() -> None:
    def take(handler: Handler, request: Request) -> None:
        erased = {"status": 410, "code": "session_erased", "title": "session was erased"}
        events(handler, ("change", change("v1")), ("problem", erased))

    with serve(take) as url:
        async with AsyncClient(url) as client:
            found = []
            with pytest.raises(Problem) as end:
                async for one in client.follow():
                    found.append(one["version"])
    assert (found, end.value.code) == (["v1"], "session_erased")


def test_polls_where_no_events_get_through(monkeypatch: pytest.MonkeyPatch) -> None:
    """A proxy that collects what is sent, or a node that hangs."""
    monkeypatch.setattr(_http, "STREAMING", 0.2)

    def take(handler: Handler, request: Request) -> None:
        if "/events" in request.path:
            handler.connection.recv(1)  # until the client gives up
            handler.close_connection = True
        else:
            handler.reply(200, json.dumps({"changes": [change("v1"), change("v2")]}).encode())

    with serve(take) as url, Client(url) as client:
        assert versions(client.session("s").follow(), 2) == ["v1", "v2"]


def test_a_long_version_goes_into_a_body() -> None:
    asked: list[Request] = []

    def take(handler: Handler, request: Request) -> None:
        asked.append(request)
        return events(handler, ("change", change("v1")))

    since = "A" * 9000
    with serve(take) as url, Client(url) as client:
        assert versions(client.session("s").follow(since), 1) == ["v1"]
    assert json.loads(asked[0].body) == {"since": since}
    assert [since in request.path for request in asked] == [False]


def test_refusals_on_the_way_are_told() -> None:
    for status, times in (("431", 1), ("403", 16)):
        asked: list[str] = []

        def take(handler: Handler, request: Request, asked: list[str] = asked, status: str = status) -> None:
            asked.append(request.path)
            handler.scripted(status)

        with serve(take) as url, Client(url) as client, pytest.raises(Problem) as end:
            next(client.session("s").follow())
        assert (str(end.value.status), len(asked)) == (status, times)
