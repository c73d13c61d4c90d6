"""What the client does at nodes of a region that lacks the space."""

import json
from collections.abc import Iterator

import pytest
from fake import Handler, Request, serve

from causeway_sync import Client, Outbox, Problem, Sent, _outbox


@pytest.fixture
def wrong() -> Iterator[str]:
    """A node that names another server, which no client is to ask."""
    strayed: list[Request] = []

    def stranger(handler: Handler, request: Request) -> None:
        strayed.append(request)
        handler.scripted("ok")

    def node(handler: Handler, request: Request) -> None:
        body = {"code": "space_elsewhere", "regions": [{"region": "us", "urls": [named]}]}
        handler.reply(421, json.dumps(body).encode())

    with serve(stranger) as named, serve(node) as address:
        yield address
    assert not strayed


@pytest.mark.parametrize(
    ("other", "code"), [("space_not_found", "space_elsewhere"), ("session_not_found", "session_not_found")]
)
def test_the_refusal_that_tells_most_stands(wrong: str, other: str, code: str) -> None:
    with serve(lambda handler, _: handler.scripted(f"404 {other}")) as second:
        for nodes in (wrong, second), (second, wrong):
            with Client(*nodes) as client, pytest.raises(Problem) as refused:
                client.session("s").append({"role": "user", "content": "hello"})
            assert refused.value.code == code


def test_an_outbox_waits_for_the_space(
    wrong: str, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    monkeypatch.setattr(_outbox, "LONGEST_PAUSE", 0.01)
    answers = ["421 space_elsewhere"] * 3 + ["ok"]
    sent: list[Sent] = []
    with (
        serve(lambda handler, _: handler.scripted(answers.pop(0))) as second,
        Client(wrong, second) as client,
        Outbox(client, on_sent=sent.append) as outbox,
    ):
        outbox.append(client.session("s", durability="remote"), {"role": "user", "content": "hello"})
    assert [one.error for one in sent] == [None]
    assert caplog.text.count("space_elsewhere") == 1
