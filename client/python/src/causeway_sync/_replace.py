"""Replaces all messages of a session, or appends many, in one commit, as steps; see `_core`."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from ._core import Steps
from ._errors import Problem
from ._homes import MISSING, Home, lack_of
from ._session import SessionCalls, path_of
from ._types import NewMessage

MOST_MESSAGES = 10_000  # in one write of a batch


class Erased(Problem):
    """Refuses a write that would bring back what was erased."""


def replace_messages(home: Home, messages: Sequence[NewMessage], anew: bool) -> Steps[None]:
    """`anew` says that the messages may begin a conversation after an erasure."""
    calls = yield from home.locate()
    if calls is home.sessions[-1]:
        return (yield from _begin_anew(home, calls, messages, anew))
    # The name is too long for a node to clear the session. The hashed name gets the messages first, and is in use from
    # the moment when the present session is erased.
    yield from _begin_anew(home, home.sessions[-1], messages, anew)
    try:
        yield from calls.ask("DELETE")
    except Problem as problem:
        if problem.code not in MISSING:
            raise


def append_messages(home: Home, messages: Sequence[NewMessage], anew: bool) -> Steps[None]:
    """Appends messages, all or none, also if they are more than one write takes."""
    calls, body = (yield from home.locate()), {"messages": list(messages)}
    if len(messages) > MOST_MESSAGES:
        return (yield from _opening_batch(home, calls, _appends(messages), anew))
    try:
        return (yield from calls.append_briefly(body, opens=True))
    except Problem as problem:
        if problem.code not in MISSING:
            raise
        refusal = problem.code
    calls = yield from home.locate()
    yield from _reopen(home, calls, refusal, anew)
    yield from calls.append_briefly(body)


def _reopen(home: Home, calls: SessionCalls, refusal: str, anew: bool) -> Steps[None]:
    # The refusal may be that of a long name whose conversation goes on under its hashed name.
    if not anew and refusal == "session_erased" and (yield from lack_of(calls)) == refusal:
        title, detail = "the conversation was erased", "a new one begins with a question"
        raise Erased(410, {"code": refusal, "title": title, "detail": detail})
    yield from calls.open(home.opening(calls))


def _appends(messages: Sequence[NewMessage]) -> list[dict[str, Any]]:
    lots = [messages[at : at + MOST_MESSAGES] for at in range(0, len(messages), MOST_MESSAGES)]
    return [{"type": "append", "body": {"messages": lot}} for lot in lots]


def _begin_anew(home: Home, calls: SessionCalls, messages: Sequence[NewMessage], anew: bool) -> Steps[None]:
    yield from _opening_batch(home, calls, [{"type": "clear"}, *_appends(messages)], anew)


def _opening_batch(home: Home, calls: SessionCalls, writes: list[dict[str, Any]], anew: bool) -> Steps[None]:
    try:
        return (yield from _batch(calls, writes))
    except Problem as problem:
        if problem.code not in MISSING:
            raise
        refusal = problem.code
    yield from _reopen(home, calls, refusal, anew)
    yield from _batch(calls, writes)


def _batch(calls: SessionCalls, writes: list[dict[str, Any]]) -> Steps[None]:
    body = {"writes": [{"session": calls.id, **write} for write in writes]}
    call = replace(calls.call("POST", body=body), path=path_of(calls.space, "", "batch"), seen=None)
    reply = yield from calls.core.call(call)
    # The answer to a batch has the session's version in its body. Another node waits for that version.
    calls.seen.note(reply.node, {"causeway-version": reply.value["writes"][-1]["version"]})
