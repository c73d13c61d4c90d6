"""Gives a run the files that its messages name, and takes them out again before a checkpoint is stored.

A message with such files lists the stored parts in ``additional_kwargs``, by a digest of what took their place. So the
way back needs no memory, and also works for a copy of the message.
"""

import hashlib
import json
from collections.abc import Callable
from copy import copy
from typing import Any, cast

from langchain_core.messages import BaseMessage

from .._core import Steps
from .._file_parts import note_for, parts_for, stored_file
from .._homes import Home
from .messages import role_of
from .values import is_send

STORED = "causeway_files"  # the key of additional_kwargs
DEEPEST = 7  # levels at which messages are looked for


def insert_files(home: Home, value: Any) -> Steps[None]:
    """Changes the messages in a value that was just decoded. Only a user's files are shown, as in the model view."""
    found: list[BaseMessage] = []

    def collect(message: BaseMessage) -> BaseMessage:
        found.append(message)
        return message

    map_messages(value, collect)
    places = [
        (message, at, file)
        for message in found
        if isinstance(message.content, list)
        for at, part in enumerate(message.content)
        if (file := stored_file(part))
    ]
    if not places:
        return
    asked = [file for message, _, file in places if role_of(message) == "user"]
    parts = iter((yield from parts_for((yield from home.locate()), "openai", asked)))
    for message, _, _ in places:
        message.additional_kwargs[STORED] = []
    for message, at, file in places:
        content = cast(list[Any], message.content)
        shown = next(parts) if role_of(message) == "user" else note_for("openai", file, f"id {file.id}")
        message.additional_kwargs[STORED].append({"shown": _digest(shown), "part": content[at]})
        content[at] = shown


def without_files[T](value: T) -> T:
    """Undoes `insert_files` in a copy. What has no such files is not copied."""
    return cast(T, map_messages(value, _as_stored))


def _as_stored(message: BaseMessage) -> BaseMessage:
    listed = message.additional_kwargs.get(STORED)
    if not isinstance(listed, list):
        return message
    unused = [one for one in listed if isinstance(one, dict) and stored_file(one.get("part"))]

    def stored(part: Any) -> Any:
        digest = _digest(part)
        at = next((at for at, one in enumerate(unused) if one.get("shown") == digest), None)
        return part if at is None else unused.pop(at)["part"]

    content = [stored(part) for part in message.content] if isinstance(message.content, list) else message.content
    others = {key: one for key, one in message.additional_kwargs.items() if key != STORED}
    return message.model_copy(update={"content": content, "additional_kwargs": others})


def _digest(part: Any) -> str:
    return hashlib.sha256(json.dumps(part, sort_keys=True, default=repr).encode()).hexdigest()[:32]


def map_messages(value: Any, change: Callable[[BaseMessage], BaseMessage], depth: int = 0) -> Any:
    """The value with each message changed, or the very same value if no message has changed."""
    if value is None or type(value) in (str, int, float, bool) or depth > DEEPEST:
        return value
    if isinstance(value, BaseMessage):
        return change(value)
    if is_send(value):
        send = copy(value)
        send.arg = map_messages(value.arg, change, depth + 1)
        return value if send.arg is value.arg else send
    if type(value) not in (dict, list) and not isinstance(value, tuple):
        return value
    old = list(value.values() if type(value) is dict else value)
    new = [map_messages(one, change, depth + 1) for one in old]
    if all(a is b for a, b in zip(old, new, strict=True)):
        return value
    if type(value) is dict:
        return dict(zip(value, new, strict=True))
    return value._make(new) if hasattr(value, "_make") else type(value)(new)
