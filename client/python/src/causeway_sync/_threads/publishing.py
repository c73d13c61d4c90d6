"""Decides which messages of a graph people see, and when. It does no IO; client/testdata/threads.json has the cases."""

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from langchain_core.messages import BaseMessage

from .archive import TRIGGER
from .messages import role_of

START = "__start__"
CHECK = re.compile(r"\.after_(model|agent)$|^post_model_hook$")  # the nodes that may take an answer back


def is_answer(message: BaseMessage) -> bool:
    return role_of(message) == "assistant" and not getattr(message, "tool_calls", None)


def published(message: BaseMessage, upcoming: Sequence[str]) -> bool:
    """The default of the option ``publish``: no summaries, and an answer only after the nodes that check it."""
    if message.additional_kwargs.get("lc_source") == "summarization":
        return False
    return not (is_answer(message) and any(CHECK.search(node) for node in upcoming))


def upcoming(channels: Iterable[str]) -> list[str]:
    """The nodes that some channels start."""
    return [channel.removeprefix(TRIGGER) for channel in channels if channel.startswith(TRIGGER)]


def at_rest(values: Mapping[str, Any]) -> bool:
    """Whether a run ends with the checkpoint that has these values."""
    waiting = (value for channel, value in values.items() if channel.startswith(("join:", "__pregel_tasks")))
    return START not in values and not upcoming(values) and not any(any(value or ()) for value in waiting)
