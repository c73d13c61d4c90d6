"""Answers that a kept history must not outlive. integrations/python compares histories at real nodes."""

import json
from typing import Any

import pytest
from fake import Handler, Request, serve

from causeway_sync import Client, Problem, incomplete
from causeway_sync._missing import PLACEHOLDER


def message(n: int) -> dict[str, Any]:
    return {"id": f"m{n}", "parent": f"m{n - 1}", "role": "user", "at": "2027-01-01T00:00:00Z", "version": f"v{n}"}


def change(n: int, **more: bool) -> dict[str, Any]:
    return {"changes": [{"type": "message", "version": f"v{n}", "message": message(n)}], "next": f"v{n}", **more}


def second_read(*answers: dict[str, Any] | str) -> list[str]:
    """Reads a history of one message, and reads again with these answers, which must all be asked for."""
    script = [{"messages": [message(1)]}, *answers]

    def take(handler: Handler, request: Request) -> None:
        answer = script.pop(0)
        if isinstance(answer, str):
            handler.scripted(answer)
        else:
            handler.reply(200, json.dumps(answer).encode())

    with serve(take) as url, Client(url, timeout=0) as client:
        client.session("s").history()[0].clear()  # type: ignore[attr-defined]
        ids = [one["id"] for one in client.session("s").history()]
    assert not script
    return ids


def test_changes_are_read_until_the_node_has_no_more() -> None:
    assert second_read(change(2), change(3, caught_up=True)) == ["m1", "m2", "m3"]
    assert second_read(change(2), {"changes": [], "next": "v2"}) == ["m1", "m2"]


@pytest.mark.parametrize("answer", ["503 file_away", "503 version_away", change(2, behind=True, caught_up=True)])
def test_changes_that_cannot_be_had_lead_to_a_fresh_read(answer: dict[str, Any] | str) -> None:
    assert second_read(answer, {"messages": [message(7)]}) == ["m7"]


def test_a_token_that_may_not_read_gets_nothing() -> None:
    with pytest.raises(Problem, match="scope_missing"):
        second_read("403 scope_missing", "403 scope_missing")


def test_a_forgotten_session_is_not_shown() -> None:
    with pytest.raises(Problem, match="session_not_found"):
        second_read({"changes": [], "next": "v1"}, "404 session_not_found", "404 session_not_found")


def test_a_history_with_a_missing_value_has_the_mark_and_is_read_again() -> None:
    marked = {**message(2), "content": [{"text": PLACEHOLDER}], "missing_files": ["sha256-1"]}
    script = [
        {"messages": [message(1)]},
        {"changes": [{"type": "message", "version": "v2", "message": marked}], "next": "v2", "caught_up": True},
        {"messages": [message(1), marked]},
        {"messages": [message(1), {**message(2), "content": "here"}]},
    ]

    def take(handler: Handler, request: Request) -> None:
        handler.reply(200, json.dumps(script.pop(0)).encode())

    with serve(take) as url, Client(url, timeout=0) as client:
        last = [client.session("s").history()[-1] for _ in range(3)]
    assert list(map(incomplete, last)) == [False, True, False]
    assert last[2]["content"] == "here"
