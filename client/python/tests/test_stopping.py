"""What the clients do when a node stops, of this version or an earlier one."""

import json

import pytest
from fake import Handler, Request, serve

from causeway_sync import AsyncClient, Client, Unreachable
from causeway_sync._core import Call, Core, Outcome, Pause, Reply

STOPS = Reply(503, {}, json.dumps({"code": "unavailable"}).encode(), after=3)
LIMITS = Reply(429, {}, json.dumps({"code": "rate_limited"}).encode(), after=3)
DEAD = Unreachable("dead")


@pytest.mark.parametrize(
    ("nodes", "answers", "long"),
    [
        (2, [STOPS], [False]),
        (1, [STOPS], [True]),
        (2, [STOPS, DEAD], [False, True]),
        (2, [DEAD, LIMITS], [False, True]),
    ],
)
def test_retry_after_holds_for_one_node(nodes: int, answers: list[Outcome], long: list[bool]) -> None:
    steps = Core([f"http://node-{n}" for n in range(nodes)], None, lambda: 0.0).call(Call("POST", "/"))
    pauses = []
    for answer in answers:
        next(steps)
        pause = steps.send(answer)
        assert isinstance(pause, Pause)
        pauses.append(pause.seconds)
    assert [seconds >= 3 for seconds in pauses] == long


@pytest.mark.parametrize("answer", ["empty", "login"])
async def test_an_empty_answer_or_a_page_is_no_file(answer: str) -> None:
    def other(handler: Handler, request: Request) -> None:
        handler.scripted(answer)

    def node(handler: Handler, request: Request) -> None:
        handler.reply(200, b"parcel", "text/plain")

    with serve(other) as first, serve(node) as second:
        with Client(first, second) as client:
            assert client.session("s").file("sha256-00") == b"parcel"
        async with AsyncClient(first, second) as later:
            assert await later.session("s").file("sha256-00") == b"parcel"


def test_a_follower_leaves_a_node_with_an_empty_answer() -> None:
    def old(handler: Handler, request: Request) -> None:
        handler.scripted("empty")

    def node(handler: Handler, request: Request) -> None:
        change = b'{"type": "open", "session": "s", "version": "AA"}'
        handler.reply(200, b"event: change\ndata: " + change + b"\n\n", "text/event-stream")

    with serve(old) as first, serve(node) as second, Client(first, second) as client:
        assert next(client.session("s").follow())["version"] == "AA"
