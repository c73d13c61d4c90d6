"""Notices that a user's message has changed since a checkpoint, which has only the message's id. It does no IO."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Mapping
from typing import Any

from .conversation import Conversation
from .messages import from_stored
from .values import as_message


def edits_in(state: Iterable[tuple[str | None, Any]], conversation: Conversation) -> dict[str, str]:
    """A hash of what a run has read, for each user's message that was edited before. ``state`` has ids and messages."""
    found = {}
    for name, value in state:
        line = conversation.lines.get(name or "")
        edited = line and line.stored["role"] == "user" and (line.earlier or "edited_at" in line.stored)
        if name and edited and (message := as_message(value)):
            found[name] = _digest(message.content)
    return found


def has_changed(name: str, edits: Mapping[str, str], conversation: Conversation) -> bool:
    """Whether this is a user's message that was edited or redacted after `edits_in` gave ``edits``."""
    line = conversation.lines.get(name)
    if not line or line.stored["role"] != "user":
        return False
    if line.stored.get("redacted"):
        return True
    return "edited_at" in line.stored and edits.get(name) != _digest(from_stored(line.at()).content)


def _digest(content: object) -> str:
    return hashlib.sha256(json.dumps(content, sort_keys=True, default=str).encode()).hexdigest()[:32]
