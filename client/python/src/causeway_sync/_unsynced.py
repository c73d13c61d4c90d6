"""Asks the node which messages a person could not have seen when she replied."""

from collections.abc import Sequence
from typing import Any

from ._core import Steps
from ._questions import has_branches, last_human_reply
from ._session import SessionCalls
from ._types import Message


def unsynced_at_reply(calls: SessionCalls, messages: Sequence[Message]) -> Steps[list[str]]:
    """The ids of the messages that a node lacked when it stored the last reply of a person.

    Such a message can be older than the reply, if it was written at a cut-off site.
    """
    last = last_human_reply(messages)
    since = last["version"] if last and has_branches(messages) else ""
    ids: list[str] = []
    while since:
        page: dict[str, Any] = yield from calls.ask("GET", "changes", query={"since": since, "missing": "mark"})
        ids += [one["message"]["id"] for one in page["changes"] if one["type"] == "message" and "message" in one]
        since = page["next"] if page["changes"] and not page.get("caught_up") else ""
    return ids
