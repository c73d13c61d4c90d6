"""Decides which messages wait for an answer. It does no IO; client/testdata/serving.json has the cases."""

import hashlib
import re
from collections.abc import Mapping, Sequence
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


def open_questions(messages: Sequence[Message]) -> list[Message]:
    """The questions without an answer, in the order of the messages."""
    ids = {message["id"] for message in messages}
    replies = [message for message in messages if _is_reply(message)]
    human = last_human_reply(replies)
    # A reply whose id names no question answers all its ancestors.
    answered = {reply["id"] for reply in replies if not reply["id"].startswith(PREFIX)}
    for message in reversed(messages):
        if message["id"] in answered:
            answered.add(message.get("parent", ""))
    return [
        m
        for m in messages
        if _is_question(m) and answer_id(m["id"]) not in ids and m["id"] not in answered and moment(m["at"]) >= human
    ]


def last_human_reply(messages: Sequence[Message]) -> float:
    """When a person last replied, or 0."""
    return max((moment(m["at"]) for m in messages if by_human(m) and _is_reply(m)), default=0)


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
