"""Reads a history once, and then only its changes, as steps; see `_core`. docs/reference/clients.md has the rules."""

import marshal
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import Any, cast

from ._core import Steps
from ._errors import CausewayError
from ._kept import History, Place
from ._missing import incomplete
from ._seen import Latest, Seen
from ._session import PAGE, Query, SessionCalls
from ._takeover import taken_over
from ._types import Change, Document, Message

MOST_CHANGES = 500  # from which a history is read anew
OVERHEAD = 64  # bytes that Python needs beside those of a value or an id
BESIDE_MESSAGES = {"context", "adjust", "text", "labels", "claim", "complete", "transition", "expiry"}
UNKEPT = ("durability", "depth", "children")  # these change without a change of their message


@dataclass(frozen=True)
class View[T]:
    """How a reader wants a history: in which order, and which JSON values it makes of each message."""

    tree: bool
    values_of: Callable[[Message], Sequence[T]]
    missing: str = "fail"
    """What the node does about a large value that it lacks. Only values that keep the mark can use "mark"."""

    def query(self, limit: int, before: str | None = None) -> Query:
        end = {"before": before} if before else {"tail": "true"}
        return {"view": "tree" if self.tree else None, "limit": limit, **end, "missing": self.missing}


MESSAGES: View[Message] = View(False, lambda message: [message], "mark")


class Doubt(CausewayError):
    """Something else than an append may have happened."""


def read[T](calls: SessionCalls, view: View[T], last: int | None) -> Steps[list[T]]:
    """The last values of a session, or all. They are the caller's to change."""
    if last is not None and last < 1:
        raise ValueError(f"last is {last}, want 1 or more")
    kept, key = calls.core.histories, (calls.space, calls.id, view)
    old, history = kept.get(key), None
    if old and _suffices(old, last):
        try:
            history = yield from _updated(calls, view, old)
        except CausewayError:  # reading anew reports the error if it matters
            history = None
    if not history:
        kept.put(key, None)
        history = yield from _read_anew(calls, view, last)
    kept.put(key, history)
    return list(map(marshal.loads, history.values[-last:] if last else history.values))


def forget(calls: SessionCalls, *views: View[Any]) -> None:
    """Drops what is kept of a session."""
    for view in views:
        calls.core.histories.put((calls.space, calls.id, view), None)


def read_takeover(calls: SessionCalls, view: View[Any], just_read: bool) -> Steps[Document | None]:
    """The session's document during a takeover, or None. After a `read`, that usually takes no request."""
    kept, key = calls.core.histories, (calls.space, calls.id, view)
    history = kept.get(key)
    if just_read and history and history.lacks_takeover:
        return None
    document = yield from calls.marked_document()
    if taken_over(document):
        return document
    if history:  # it is older than the document, so its next changes have each later takeover
        kept.put(key, replace(history, lacks_takeover=True), instead_of=history)
    return None


def _suffices(history: History, last: int | None) -> bool:
    return history.whole or (last is not None and last <= len(history.values))


def _read_anew[T](calls: SessionCalls, view: View[T], last: int | None) -> Steps[History]:
    """Reads pages from the end on.

    The version is that of the last message: a node that shows a message has all that its author had seen.
    """
    history, before, limit = History(), None, min(last or PAGE, PAGE)
    while not _suffices(history, last):
        call = calls.call("GET", "messages", query=view.query(limit, before))
        if history.node:  # one address may stand for several nodes
            call = replace(call, seen=Seen(Latest(version=history.version), insists=True))
        reply = yield from calls.core.call(call)
        messages = reply.value["messages"]
        if messages and not before:
            history = History(reply.node, messages[-1]["version"], last=_place(messages[-1]))
        elif reply.node != history.node or reply.headers.get("causeway-behind"):
            history = replace(history, node="")
        if any(map(incomplete, messages)):  # the value arrives without a change, so this history is not kept
            history = replace(history, node="")
        before, limit = reply.value.get("next"), min(2 * limit, PAGE)
        ids, values, size = _packed(view, messages)
        history = replace(
            history, whole=not before, ids=ids + history.ids, values=values + history.values, size=size + history.size
        )
    return history


def _updated[T](calls: SessionCalls, view: View[T], old: History) -> Steps[History]:
    """A history with the messages that were appended since. It raises `Doubt` if that may not be all."""

    def ask(what: str, query: Query) -> Steps[Any]:
        reply = yield from calls.core.call(calls.call("GET", what, query=query), tries=len(calls.core.nodes))
        if reply.node != old.node or reply.value.get("behind"):
            raise Doubt
        return reply.value

    changes: list[Change] = []
    version, more = old.version, True
    while more:
        page = yield from ask("changes", {"since": version, "limit": MOST_CHANGES, "missing": "mark"})
        changes += page["changes"]
        if len(changes) >= MOST_CHANGES:
            raise Doubt
        version, more = page["next"], page["changes"] and not page.get("caught_up")
    added = _appended(old.ids, changes)
    assert old.last  # an empty history has no node, and is not kept
    end = [old.last, *map(_place, added)]
    if not _surely_last(end, view.tree):
        listed = (yield from ask("messages", view.query(len(end))))["messages"]
        if list(map(_place, listed)) != end:
            raise Doubt
        added = listed[1:]
    if any(map(incomplete, added)):
        raise Doubt
    ids, values, size = _packed(view, added)
    history = History(old.node, version, old.whole, end[-1], old.ids + ids, old.values + values, old.size + size)
    same_context = all(change["type"] != "context" for change in changes)
    return replace(history, lacks_takeover=old.lacks_takeover and same_context)


def _appended(known: Sequence[str], changes: list[Change]) -> list[Message]:
    """The new messages among changes. It raises `Doubt` if a change may have altered or moved a known message."""
    added: dict[str, Message] = {}
    for change in changes:
        if change["type"] in BESIDE_MESSAGES:
            continue
        # The two versions are equal if the author had seen all earlier changes.
        if change["type"] != "message" or change["message"]["version"] != change["version"]:
            raise Doubt
        id = change["message"]["id"]
        if id in known or id in added:
            raise Doubt
        added[id] = change["message"]
    return list(added.values())


def _surely_last(end: list[Place], tree: bool) -> bool:
    """Whether the last known message and the new ones must be the end of the session.

    Without a new message nothing is sure, because a node also lists no changes of a session that it has forgotten.
    """
    moves = not tree and any(one.role == "tool" for one in end)  # a result, to its call
    return len(end) > 1 and not moves and all(b.parent == a.id and a.at <= b.at for a, b in pairwise(end))


def _place(message: Message) -> Place:
    at = message["at"].removesuffix("Z")
    return Place(message["id"], message["version"], message.get("parent", ""), message["role"], at)


def _packed(view: View[Any], messages: list[Message]) -> tuple[tuple[str, ...], tuple[bytes, ...], int]:
    """The ids and the values of messages, and the bytes that they take."""
    for members in cast("list[dict[str, Any]]", messages):
        for name in UNKEPT:
            members.pop(name, None)
        if not incomplete(members):  # attachments arrive without a change too
            members.pop("missing_files", None)
    ids = tuple(message["id"] for message in messages)
    values = tuple(marshal.dumps(value) for message in messages for value in view.values_of(message))
    return ids, values, sum(map(len, ids)) + sum(map(len, values)) + OVERHEAD * (len(ids) + len(values))
