"""Translates between LangChain's messages and those of a session. It does no IO.

HAZARD: anybody who may write to the session can write the metadata of a message. So the class of a message follows from
its role alone, and nothing of a message goes through the serializer.
"""

import hashlib
import json
import math
import re
from copy import deepcopy
from typing import Any

from langchain_core.messages import AIMessage, BaseMessage, ChatMessage, HumanMessage, SystemMessage, ToolMessage

type Stored = dict[str, Any]  # a message as a node gives it

NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._~:-]{0,127}")
WORD = re.compile(r"[ -~]{1,128}")  # fits the fields name and tool_call_id
SURROGATE = re.compile(r"[\ud800-\udfff]")
DEEPEST = 48  # levels of JSON; a request has at most 64
CLASSES: dict[str, type[BaseMessage]] = {
    "user": HumanMessage, "assistant": AIMessage, "tool": ToolMessage, "system": SystemMessage,
    "developer": SystemMessage,
}  # fmt: skip
ROLES = {kind: role for role, kind in reversed(CLASSES.items())}
STATISTICS = ("response_metadata", "usage_metadata")
SEVERAL = "This call was answered at several sites, which did not know of each other. All these results happened:"
GIVEN = re.compile(r"k~.*|.*~.*\.\d+")  # the ids that only a node may give
COPIED = re.compile(f"was:({GIVEN.pattern}):")  # such an id in a copy, as an import writes it too
EXTRAS = ("id", "name", "tool_call_id", "additional_kwargs", "invalid_tool_calls", "artifact", "status", *STATISTICS)


def name_of(id: str) -> str:
    """The id that a message has in the session."""
    return id if NAME.fullmatch(id) else "lc-" + hashlib.sha256(id.encode(errors="surrogatepass")).hexdigest()[:32]


def id_of_copy(name: str) -> str:
    """The id under which a node takes a message that it lacks."""
    return f"was:{name}:" if GIVEN.fullmatch(name) else name


def as_first_named(stored: Stored) -> Stored:
    """Gives a copy and its parent the ids that checkpoints know. ``held`` is the id of a copy in the session."""
    for key in ("id", "parent"):
        if stored.get(key, "").startswith("was:") and (copied := COPIED.fullmatch(stored[key])):
            stored = {**stored, key: copied[1], **({"held": stored[key]} if key == "id" else {})}
    return stored


def role_of(message: BaseMessage) -> str | None:
    """None for what is no part of a conversation, such as a RemoveMessage."""
    if type(message) in ROLES:  # isinstance is slow for these classes
        return ROLES[type(message)]
    if isinstance(message, ChatMessage):
        return message.role if message.role in CLASSES else None
    return next((role for role, kind in CLASSES.items() if isinstance(message, kind)), None)


def is_json(value: Any, depth: int = 0) -> bool:
    """Whether a value comes back from a node as it is."""
    if type(value) is str:
        return value.isascii() or not SURROGATE.search(value)
    if type(value) is list:
        return depth < DEEPEST and all(is_json(one, depth + 1) for one in value)
    if type(value) is dict:
        return all(type(key) is str for key in value) and is_json([*value, *value.values()], depth)
    return value is None or type(value) in (bool, int) or (type(value) is float and math.isfinite(value))


def to_stored(message: BaseMessage, name: str) -> Stored:
    """A message in the form of Chat Completions. Fields that are not JSON are left out."""
    content = deepcopy(message.content) if is_json(message.content) else SURROGATE.sub("\ufffd", message.text)
    stored: Stored = {"id": name, "role": role_of(message), "content": content}
    given = {key: getattr(message, key, None) for key in EXTRAS if key != "id"}
    extras = {key: deepcopy(value) for key, value in given.items() if is_json(value) and value not in (None, {}, [])}
    if message.id != name and is_json(message.id):
        extras["id"] = message.id
    if extras.get("status") == "success":
        del extras["status"]
    for key in ("name", "tool_call_id"):
        if WORD.fullmatch(extras.get(key, "")):
            stored[key] = extras.pop(key)
    if isinstance(message, AIMessage) and message.tool_calls and is_json(message.tool_calls):
        stored["tool_calls"] = [
            {
                **({"id": call["id"]} if call["id"] else {}),
                "type": "function",
                "function": {"name": call["name"], "arguments": json.dumps(call["args"], ensure_ascii=False)},
            }
            for call in message.tool_calls
        ]
    return {**stored, "metadata": {"langchain": extras}}


def extras_of(stored: Stored) -> dict[str, Any] | None:
    """What the checkpointer keeps beside the content. None if another program wrote the message."""
    metadata = stored.get("metadata")
    extras = metadata.get("langchain") if isinstance(metadata, dict) else None
    return extras if isinstance(extras, dict) else None


def calls_of(stored: Stored) -> list[dict[str, Any]]:
    """The tool calls of a message, in LangChain's form."""
    calls = stored.get("tool_calls")
    if stored["role"] != "assistant" or not isinstance(calls, list):
        return []
    found = []
    for at, call in enumerate(calls):
        if isinstance(call, dict):
            function = call["function"] if isinstance(call.get("function"), dict) else call
            id, args = str(call.get("id") or f"{stored['id']}:{at}"), _arguments(function.get("arguments") or {})
            found.append({"name": str(function.get("name", "")), "args": args, "id": id, "type": "tool_call"})
    return found


def _arguments(given: Any) -> dict[str, Any]:
    try:
        value = json.loads(given) if isinstance(given, str) else deepcopy(given)
    except ValueError:
        value = given
    return value if isinstance(value, dict) else {"input": value}


def from_stored(stored: Stored) -> BaseMessage:
    """A new object, which shares nothing with the stored message."""
    content = stored.get("content")
    if isinstance(content, list) and all(isinstance(part, str | dict) for part in content):
        content = deepcopy(content)
    elif not isinstance(content, str):
        content = "" if content is None else json.dumps(content, ensure_ascii=False)
    kind = CLASSES[stored["role"]]
    fields = {"content": content, "id": stored["id"], "name": stored.get("name")}
    if kind is ToolMessage:
        fields["tool_call_id"] = stored.get("tool_call_id", "")
    if calls := calls_of(stored):
        fields["tool_calls"] = calls
    extras = {key: deepcopy(value) for key, value in (extras_of(stored) or {}).items() if key in EXTRAS}
    if extras.get("id") and name_of(str(extras["id"])) != stored["id"]:
        del extras["id"]  # the reducer would let this message replace another one
    try:
        return kind(**{**fields, **extras})
    except ValueError, TypeError, AttributeError:  # metadata of another program must not make the thread unreadable
        return kind(**fields)


def equal(one: BaseMessage, other: BaseMessage) -> bool:
    try:
        return type(one) is type(other) and vars(one) == vars(other) and one.model_extra == other.model_extra
    except ValueError:  # an artifact such as an array, whose comparison has no truth value
        return False
