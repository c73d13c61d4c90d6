"""What closing a blocking client does to the threads that follow with it."""

import os
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from fake import Handler, Request, serve

from causeway_sync import Client, _follow

PATIENCE = 10  # seconds; less than any wait of a follower in these tests
CHANGE = b'event: change\ndata: {"type": "open", "session": "s", "version": "AA"}\n\n'


def begin_events(handler: Handler) -> None:
    handler.send_response(200)
    handler.send_header("Content-Type", "text/event-stream")
    handler.end_headers()
    handler.close_connection = True


@pytest.mark.parametrize("reused", [False, True])
@pytest.mark.parametrize("waits_for", ["events", "headers", "poll", "retry"])
def test_close_ends_a_follower(waits_for: str, reused: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    asked, over = threading.Event(), threading.Event()
    if waits_for == "poll":
        monkeypatch.setattr(_follow.Follower, "events", _follow.Follower.poll)

    def node(handler: Handler, request: Request) -> None:
        if request.path == "/v1/status":
            handler.reply(200, b"{}")
            return
        if waits_for == "events":
            begin_events(handler)
        elif waits_for == "retry":
            handler.reply(429, b'{"code": "rate_limited"}', "application/problem+json", Retry_After="30")
        asked.set()
        over.wait()

    with serve(node) as address, ThreadPoolExecutor() as threads:
        client = Client(address)
        try:
            if reused:
                client.call("GET", "/v1/status")
            following = threads.submit(next, client.session("s").follow())
            assert asked.wait(PATIENCE)
            client.close()
            with pytest.raises(RuntimeError, match="closed"):
                following.result(PATIENCE)
        finally:
            over.set()


@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_a_follower_outlives_the_close_of_another_client_and_of_a_child() -> None:
    go_on = threading.Event()
    requests: list[Request] = []

    def node(handler: Handler, request: Request) -> None:
        requests.append(request)
        begin_events(handler)
        handler.wfile.write(CHANGE)
        go_on.wait(PATIENCE)
        handler.wfile.write(CHANGE.replace(b"AA", b"AB"))

    with serve(node) as address, Client(address) as client:
        changes = client.session("s").follow()
        assert next(changes)["version"] == "AA"
        Client(address).close()
        if (child := os.fork()) == 0:
            try:
                client.close()
            finally:
                os._exit(0)
        os.waitpid(child, 0)
        go_on.set()
        assert next(changes)["version"] == "AB"
        assert len(requests) == 1
