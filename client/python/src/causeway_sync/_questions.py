"""Decides which messages wait for an answer. It does no IO; client/testdata/serving.json has the cases."""

import hashlib
import re
from collections.abc import Callable, Collection, Mapping, Sequence
from itertools import pairwise
from typing import Any, Literal

from ._takeover import by_human, moment
from ._types import Message

PREFIX = "answer-to-"
MOST_ID = 128
CLOSING = re.compile("(resp|run)_cw[a-z0-9]{16}")


def answer_id(question: str) -> str:
    """The id that every agent gives to the answer to a question."""
    fits = len(PREFIX + question) <= MOST_ID
    return PREFIX + (question if fits else hashlib.sha256(question.encode()).hexdigest()[:32])


def open_questions(messages: Sequence[Message], unsynced: Collection[str] = ()) -> list[Message]:
    """The questions without an answer, in the order of the messages. ``unsynced`` is from `unsynced_at_reply`."""
    ids = {message["id"] for message in messages}
    # A reply whose id names no question answers all its ancestors.
    answered = _ancestors(messages, lambda m: _is_reply(m) and not by_human(m) and not m["id"].startswith(PREFIX))
    return [
        m
        for m in unseen_by_staff(messages, unsynced)
        if _is_question(m) and answer_id(m["id"]) not in ids and m["id"] not in answered
    ]


def unseen_by_staff(messages: Sequence[Message], unsynced: Collection[str]) -> list[Message]:
    """The messages that no person has replied to. The last reply covers the earlier ones that it has not missed."""
    last = last_human_reply(messages)
    if not last:
        return list(messages)
    covered = _ancestors(messages, lambda m: m is last)
    covered |= {m["id"] for m in messages if moment(m["at"]) < moment(last["at"])}
    covered -= missed_by_reply(messages, unsynced)
    covered |= _ancestors(messages, lambda m: m is not last and _is_human_reply(m))
    return [m for m in messages if m["id"] not in covered]


def missed_by_reply(messages: Sequence[Message], unsynced: Collection[str]) -> set[str]:
    """The ids of the earlier messages that the last reply of a person had not seen.

    Its node lacked them, or they are behind the message that the reply names as the last one on the person's page.
    """
    last, ids = last_human_reply(messages), [m["id"] for m in messages]
    if not last:
        return set()
    saw = last["metadata"].get("saw")
    missed = {*unsynced, *(ids[ids.index(saw) + 1 : ids.index(last["id"])] if saw in ids else ())}
    return {m["id"] for m in messages if m["id"] in missed and moment(m["at"]) <= moment(last["at"])}


def last_human_reply(messages: Sequence[Message]) -> Message | None:
    """The latest reply of a person."""
    return max(filter(_is_human_reply, reversed(messages)), key=lambda m: moment(m["at"]), default=None)


def has_branches(messages: Sequence[Message]) -> bool:
    """Whether some message does not reply to the one before it. Only then can two messages be concurrent."""
    return any(later.get("parent") != earlier["id"] for earlier, later in pairwise(messages))


def _ancestors(messages: Sequence[Message], matches: Callable[[Message], bool]) -> set[str]:
    """The ids of the messages above those that match."""
    above: set[str] = set()
    for message in reversed(messages):
        if message["id"] in above or matches(message):
            above.add(message.get("parent", ""))
    return above


def _is_human_reply(message: Message) -> bool:
    return by_human(message) and _is_reply(message)


def parent_for(question: str, messages: Sequence[Message]) -> str:
    """The last message that descends from the question. Behind that message, an answer replaces no tool call."""
    family, last = {question}, question
    for message in messages:
        if message.get("parent") in family:
            family.add(last := message["id"])
    return last


def effect(change: Mapping[str, Any]) -> Literal["opens", "closes", ""]:
    """Whether a change may give an agent work, or may end the work that an agent has."""
    match change:
        case {"type": "message", "message": {"role": "user"}} | {"type": "transition"}:
            return "opens"
        case {"type": "context", "context": {"takeovers": _} | {"causeway_unanswered": _}}:
            return "opens"
        case {"type": "labels", "labels": {"waiting.failed": _} | {"waiting.handoff": _} | {"waiting.approval": _}}:
            return "opens"
        case {"type": "message", "message": {"role": "assistant"}} | {
            "type": "complete" | "redact" | "clear" | "erase" | "expire"
        }:
            return "closes"
    return ""


def is_closing(message: Mapping[str, Any]) -> bool:
    """Whether this is an empty message in which the OpenAI endpoint keeps the status of a response."""
    return bool(CLOSING.fullmatch(message.get("id", "")))


def _is_question(message: Message) -> bool:
    match message.get("metadata"):
        case {"via": "openai"} if message["id"].startswith("msg_cw"):  # the OpenAI endpoint asks a model itself
            return False
    asks = message["role"] == "user" and not message.get("redacted")
    return asks and not _has_tool_part(message) and not by_saver(message)


def by_saver(message: Mapping[str, Any]) -> bool:
    """Whether a LangGraph saver appended a message. The saver sets "foreign" when it edits another program's."""
    match message:
        case {"metadata": {"langchain": dict(extras)}}:
            return extras.get("foreign") is not True
    return False


def _is_reply(message: Message) -> bool:
    said = message.get("redacted") or message.get("content") not in (None, "", [])
    return message["role"] == "assistant" and said and not message.get("tool_calls") and not _has_tool_part(message)


def _has_tool_part(message: Message) -> bool:
    """Anthropic's form has tool calls and their results inside the content."""
    parts = content if isinstance(content := message.get("content"), list) else []
    return any(isinstance(part, dict) and part.get("type") in ("tool_use", "tool_result") for part in parts)
