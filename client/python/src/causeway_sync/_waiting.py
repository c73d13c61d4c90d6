"""The labels of a session that waits for a person, and the marks of its unanswered questions."""

import secrets
from collections.abc import Sequence
from typing import Literal, NotRequired, TypedDict, get_args

from ._answer import log
from ._approvals import Approval
from ._core import NotDurable, Steps
from ._errors import CausewayError, Problem
from ._session import SessionCalls
from ._types import Document, Message

type Reason = Literal["handoff", "approval", "failed"]


class WaitingSession(TypedDict):
    """A session that waits for a person."""

    space: str
    id: str
    reasons: list[Reason]
    since: str
    labels: dict[str, str]
    approvals: NotRequired[list[Approval]]  # those without an outcome
    more_approvals: NotRequired[bool]  # the page had no room for all
    waits_for: NotRequired[str]  # an edge that is away, and without which a call cannot be claimed


class WaitingPage(TypedDict):
    """The sessions that have waited longest."""

    waiting: list[WaitingSession]
    count: int  # includes those beyond the limit
    incomplete: NotRequired[bool]  # the node may lack sessions


class Unanswered(TypedDict):
    """A question that the agents have given up."""

    question: str  # the id of its message
    reason: str  # "failed", "expired" or "takeover"
    retrying: bool


def marks(document: Document) -> dict[str, dict[str, str]]:
    """The marks in the context, by question. Any client can write there, so malformed ones are left out."""
    entries = document["context"].get("causeway_unanswered")
    found = {
        id: {name: one[name] for name in ("reason", "retry", "tried") if one.get(name) and isinstance(one[name], str)}
        for id, one in (entries.items() if isinstance(entries, dict) else ())
        if isinstance(one, dict)
    }
    return {id: mark for id, mark in found.items() if mark}


def pending_retry(mark: dict[str, str]) -> str:
    """The id of the retry that no agent has finished yet, or an empty string."""
    return "" if mark.get("retry") == mark.get("tried") else mark.get("retry", "")


def unanswered(document: Document) -> list[Unanswered]:
    """The questions that the agents have given up, sorted by id."""
    return [
        {"question": id, "reason": mark["reason"], "retrying": bool(pending_retry(mark))}
        for id, mark in sorted(marks(document).items())
        if "reason" in mark
    ]


def set_waiting(
    calls: SessionCalls, reason: Reason, waits: bool, document: Document | None = None, seen: str = ""
) -> Steps[Document]:
    """The node keeps the label if the customer has written since ``seen``, or else since the document."""
    if reason not in get_args(Reason.__value__):
        raise ValueError(f"reason is {reason!r}, want handoff, approval or failed")
    document, label = document or (yield from calls.marked_document()), "waiting." + reason
    if not waits and document["labels"].get(label) != "yes":
        return document
    query = None if waits else {"seen": seen or document["version"]}
    try:
        return (yield from calls.ask("PATCH", "labels", body={label: "yes" if waits else None}, query=query))
    except Problem as problem:
        if problem.status not in (403, 404, 405, 413) or problem.code.startswith("session_"):
            raise
        if problem.code not in calls.core.warned:
            calls.core.warned.add(problem.code)
            log.warning("the node refuses the label %s, so the waiting list is not kept: %s", label, problem)
        return document


def list_handoff(calls: SessionCalls, waits: bool, document: Document) -> Steps[Document]:
    """Follows a takeover or a hand-back. That is stored, so a failure is only logged: `serve` repairs the label."""
    try:
        return (yield from set_waiting(calls.without_level(), "handoff", waits, document))
    except CausewayError as error:
        log.warning("the waiting list was not updated for session %s: %s", calls.id, error)
        return document


def ask_again(calls: SessionCalls, questions: Sequence[str]) -> Steps[Document]:
    document = yield from calls.marked_document()
    for id in questions:
        yield from calls.ask("GET", "messages", id, query={"missing": "mark"})  # raises for a wrong id
    known = marks(document)
    ids = questions or [one["question"] for one in unanswered(document)]
    retries = {id: {"retry": secrets.token_hex(16)} for id in ids if not pending_retry(known.get(id, {}))}
    return (yield from calls.ask("PATCH", "context", body={"causeway_unanswered": retries})) if retries else document


def reply(calls: SessionCalls, text: str) -> Steps[Message]:
    if not text:
        raise ValueError("the reply is empty")
    try:
        message = yield from calls.append({"role": "assistant", "content": text, "metadata": {"human": True}})
    except NotDurable:
        yield from list_reply(calls.without_level(), "")
        raise
    yield from list_reply(calls.without_level(), message["version"])
    return message


def list_reply(calls: SessionCalls, version: str) -> Steps[None]:
    """Follows a person's reply, which ends the wait for one. A question behind the reply's version goes on waiting."""
    try:
        document = yield from calls.marked_document()
        if answered := dict.fromkeys(marks(document)):
            document = yield from calls.ask("PATCH", "context", body={"causeway_unanswered": answered})
        yield from set_waiting(calls, "failed", False, document, version)
        yield from set_waiting(calls, "handoff", False, document, version)
    except CausewayError as error:  # the caller must not send the reply again
        log.warning("the waiting list was not updated for session %s: %s", calls.id, error)
