"""Finds and opens the session in which an adapter keeps a conversation, as steps; see `_core`."""

import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ._core import DOUBTED, Core, Steps
from ._errors import Problem
from ._names import names_of
from ._session import SessionCalls, decoded, sessions_call

MISSING = ("session_not_found", "session_erased", "session_expired")
ID = "id_json"  # in the context of a session with a hashed name: the id behind the prefix, as JSON text


@dataclass(frozen=True)
class Homes:
    """The sessions of one adapter: how they are named and opened."""

    core: Core
    space: str
    labels: Mapping[str, str]
    ttl: str | None
    prefix: str = ""
    """Of the names. An adapter with a prefix can list its ids."""
    doubted: int = DOUBTED

    def ids(self) -> Steps[list[str]]:
        """The ids of all sessions that have the adapter's label "kind"."""
        ids: list[str] = []
        after = None
        while True:
            call = sessions_call(self.space, after, None, "kind=" + self.labels["kind"], by_name=True)
            page = decoded((yield from self.core.call(call)))
            for one in page["sessions"]:
                if ID in one["context"]:
                    ids.append(json.loads(one["context"][ID]))
                elif one["id"].startswith(self.prefix):
                    ids.append(one["id"].removeprefix(self.prefix))
            if not (after := page.get("next")):
                return ids


class Home:
    """The session of one id."""

    def __init__(self, homes: Homes, id: str) -> None:
        self.homes, self.id = homes, id
        names = names_of(homes.prefix + id)
        self.sessions = [SessionCalls(homes.core, homes.space, name, "", "", homes.doubted) for name in names]

    def locate(self) -> Steps[SessionCalls]:
        """The session that holds the conversation, or will. A node is asked only if the id has two names."""
        first, last = self.sessions[0], self.sessions[-1]
        if first is last or not (lack := (yield from lack_of(first))):
            return first
        unused = lack == "session_not_found" and (yield from lack_of(last)) == "session_not_found"
        return first if unused else last

    def opening(self, calls: SessionCalls) -> dict[str, Any]:
        """The body that opens one of the sessions."""
        homes = self.homes
        body: dict[str, Any] = {"labels": dict(homes.labels)}
        if homes.ttl is not None:
            body["ttl"] = homes.ttl
        if homes.prefix and calls.id != homes.prefix + self.id:
            body["context"] = {ID: json.dumps(self.id)}
        return body

    def open(self) -> Steps[SessionCalls]:
        calls = yield from self.locate()
        yield from calls.open(self.opening(calls))
        return calls


def lack_of(calls: SessionCalls) -> Steps[str]:
    """The code that says why a session is not there, or "" if it is there."""
    try:
        yield from calls.document()
    except Problem as problem:
        if problem.code not in MISSING:
            raise
        return problem.code
    return ""
