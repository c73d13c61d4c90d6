"""Deadlines, tokens and versions when a client changes its node."""

import asyncio
import pickle
import threading
from contextlib import suppress

import pytest
from fake import serve

from causeway_sync import AsyncClient, Client, Problem, _core, _deadline
from causeway_sync._errors import StaleResume


def healthy(handler, request):
    handler.scripted("ok")


@pytest.mark.parametrize("kind", ["blocking", "httpx2", "aiohttp"])
@pytest.mark.parametrize("trickles", [False, True])
async def test_a_stalled_node_is_left(kind, trickles, monkeypatch):
    monkeypatch.setattr(_deadline, "SHORTEST", 0.05)
    shares, over = iter([0.05]), threading.Event()
    monkeypatch.setattr(_core, "share", lambda *_: next(shares, 30))

    def stall(handler, request):
        with suppress(OSError):
            handler.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 999999\r\n\r\n")
            while not over.wait(0.01):
                handler.wfile.write(b" " if trickles else b"")
        handler.close_connection = True

    with serve(stall) as first, serve(healthy) as second, Client(first, second) as blocking:
        async with AsyncClient(first, second, aiohttp=kind == "aiohttp") as client:
            got = blocking.call("GET", "/a") if kind == "blocking" else await client.call("GET", "/a")
        over.set()
    assert got["id"] == "m-1"


def test_an_attempt_leaves_time_and_allows_for_waiting():
    assert next(Client("http://127.0.0.1:1", "http://127.0.0.1:2")._core.call(_core.Call("GET", "/a"))).seconds == 15
    assert _deadline.requested_wait("/a?wait=1m500ms", {"Causeway-Version": "A", "Causeway-Durability": "core"}) == 67.5


async def test_a_hanging_token_function_is_asked_again(monkeypatch):
    shares, pauses = iter([0]), iter([3600])
    monkeypatch.setattr(_deadline, "SHORTEST", 0.01)
    monkeypatch.setattr(_core, "share", lambda *_: next(shares, 30))
    with serve(healthy) as url:
        async with AsyncClient(url, token=lambda: asyncio.sleep(next(pauses, 0), "t")) as client:
            assert (await client.call("GET", "/a"))["id"] == "m-1"


@pytest.mark.parametrize("spare", ["ok", "401 token_invalid"])
def test_the_client_returns_to_its_first_node(spare):
    answers = iter(["lost"] * 10)
    with (
        serve(lambda handler, _: handler.scripted(next(answers, "ok"))) as first,
        serve(lambda handler, _: handler.scripted(spare)) as second,
        Client(first, second) as client,
    ):
        client._core.clock = lambda: 0
        client.call("GET", "/a")
        assert client.node == (second if spare == "ok" else first)
        client._core.clock = lambda: _core.RETURN_AFTER
        assert client.node == first


def test_a_new_session_object_sends_the_version_but_is_not_locked_out():
    versions = []

    def first(handler, request):
        if request.method == "GET":
            return handler.scripted("lost")
        handler.reply(201, b"{}", Causeway_Version="AA")

    def behind(handler, request):
        versions.append(request.headers.get("causeway-version"))
        if not versions[-1]:
            return handler.scripted("404 session_not_found")
        handler.reply(503, b'{"code": "session_away"}', Causeway_Behind="true")

    with serve(first) as one, serve(behind) as two, Client(one, two) as client:
        client.session("s").append({"role": "user", "content": "hello"})
        with pytest.raises(Problem, match="session_not_found"):
            client.session("s").document()
    assert versions[:2] == ["AA", None]


def test_each_write_names_what_was_seen_at_the_other_nodes():
    sent = []

    def node(*versions):
        left = list(versions)

        def answer(handler, request):
            if not left:
                return handler.scripted("lost")
            sent.append(request.headers.get("causeway-after"))
            handler.reply(200, b"{}", Causeway_After=left.pop(0))

        return serve(answer)

    with node("a1", "a2") as a, node("b1", "b2", "b3") as b, node("c1") as c, Client(a, b, c) as client:
        client.session("s").append({"role": "user", "content": "one"})
        client.session("s").document()
        client.session("s").document()
        for content in ("two", "three", "four"):
            client.session("s").append({"role": "user", "content": content})
    assert sent == [None, None, None, "a2", "a2", "a2, b3"]


@pytest.mark.parametrize("error", [Problem(409, {"code": "session_ended"}), StaleResume("thread")])
def test_errors_cross_processes(error):
    copy = pickle.loads(pickle.dumps(error))
    assert (type(copy), str(copy), vars(copy)) == (type(error), str(error), vars(error))
