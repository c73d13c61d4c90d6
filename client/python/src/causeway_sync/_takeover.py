"""Takeovers by a human, as the context of a session records them. client/testdata/serving.json has the cases."""

import re
import secrets
from collections.abc import Mapping
from datetime import datetime
from typing import Any

from ._core import NotDurable, Steps
from ._errors import Problem
from ._session import SessionCalls
from ._types import Document, Message
from ._waiting import list_handoff


def moment(text: object) -> float:
    """A time of the API in seconds since 1970, or 0 for anything else."""
    if not isinstance(text, str) or not re.fullmatch(r"\d{4}-.+T.+Z", text):
        return 0
    try:
        return datetime.fromisoformat(text).timestamp()
    except ValueError:
        return 0


def takeovers(document: Document) -> list[dict[str, str]]:
    """The takeovers, oldest first. Any client can write to the context, so malformed entries are left out."""
    entries = document["context"].get("takeovers")
    found = [
        {**one, "id": id}
        for id, one in (entries.items() if isinstance(entries, dict) else ())
        if isinstance(one, dict) and isinstance(one.get("by"), str)
        if moment(one.get("from")) and ("until" not in one or moment(one["until"]))
    ]
    return sorted(found, key=lambda one: moment(one["from"]))


def taken_over(document: Document) -> Mapping[str, str] | None:
    """Who has taken the conversation over (``by``) and since when (``from``), or None while agents answer."""
    return next((one for one in reversed(takeovers(document)) if "until" not in one), None)


def refuse_answer(calls: SessionCalls, document: Document) -> Steps[None]:
    """Raises ``taken_over``, and lists the session as waiting. An adapter calls it when the question is stored."""
    yield from list_handoff(calls, bool(taken_over(document)), document)
    title = "a person has taken over the conversation, so no model answers"
    raise Problem(409, {"code": "taken_over", "title": title})


def stops(document: Document, began: Document, answer: str, resumes: bool = False) -> bool:
    """Whether a takeover stops the answer with this id. One that the answer's own handler made does not.

    ``began`` is the document at the start of the answer. A takeover since then counts even if it has ended. A handler
    that ``resumes`` a decided run does so during a takeover too.
    """
    earlier = {one["id"] for one in takeovers(began) if resumes or "until" in one}
    return any(one["id"] not in earlier and one.get("answer") != answer for one in takeovers(document))


def by_human(message: Message) -> bool:
    metadata = message.get("metadata")
    return isinstance(metadata, dict) and metadata.get("human") is True


def missed_takeover(message: Message, document: Document) -> bool:
    """Whether an agent wrote the message while a human had the conversation. It stays true after the hand-back."""
    if message["role"] != "assistant" or message.get("redacted") or by_human(message):
        return False
    at = moment(message["at"])
    unknown = [t for t in takeovers(document) if "answer" not in t or t["answer"] != message["id"]]
    return any(moment(t["from"]) < at and ("until" not in t or at < moment(t["until"])) for t in unknown)


def take_over(calls: SessionCalls, by: str | None) -> Steps[Document]:
    own = {"answer": calls.answering} if calls.answering else {}
    return (yield from _record(calls, [secrets.token_hex(16)], {"by": _who(calls, by), **own}, "from"))


def hand_back(calls: SessionCalls, by: str | None) -> Steps[Document]:
    document = yield from calls.marked_document()
    if ids := [one["id"] for one in takeovers(document) if "until" not in one]:
        return (yield from _record(calls, ids, {"back_by": _who(calls, by)}, "until"))
    return (yield from list_handoff(calls, False, document))


def _who(calls: SessionCalls, by: str | None) -> str:
    return str(by or calls.headers["Causeway-Actor"])


def _record(calls: SessionCalls, ids: list[str], who: dict[str, str], when: str) -> Steps[Document]:
    """Writes twice, and then updates the waiting list.

    The first write gives the time by the node's clock, which also dates the answers.
    """

    def patch(through: SessionCalls, fields: dict[str, Any]) -> Steps[Document]:
        return through.ask("PATCH", "context", body={"takeovers": dict.fromkeys(ids, fields)})

    first = yield from patch(calls.without_level(), who)
    try:
        document = yield from patch(calls, {when: first["updated_at"]})
    except NotDurable:
        yield from list_handoff(calls, when == "from", first)
        raise
    return (yield from list_handoff(calls, when == "from", document))
