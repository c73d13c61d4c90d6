"""Marks the pinned messages of a state during a run, so that the node's OpenAI endpoint keeps them in a short history.

LangChain sends a message's name to the model's server, and the endpoint takes this name away.
"""

from typing import Any, cast

from langchain_core.messages import BaseMessage

from .attachments import map_messages
from .conversation import Conversation
from .messages import name_of

PINNED = "causeway-pinned"


def mark_pins(conversation: Conversation, value: Any) -> None:
    """Changes the messages in a value that was just decoded."""

    def mark(message: BaseMessage) -> BaseMessage:
        line = conversation.lines.get(name_of(message.id)) if message.id else None
        match line.stored if line else None:
            case {"metadata": {"pinned": True}}:
                message.additional_kwargs.setdefault("name", PINNED)
        return message

    map_messages(value, mark)


def without_pin_marks[T](value: T) -> T:
    """Undoes `mark_pins` in a copy. What has no mark is not copied."""

    def unmark(message: BaseMessage) -> BaseMessage:
        if message.additional_kwargs.get("name") != PINNED:
            return message
        others = {key: one for key, one in message.additional_kwargs.items() if key != "name"}
        return message.model_copy(update={"additional_kwargs": others})

    return cast(T, map_messages(value, unmark))
