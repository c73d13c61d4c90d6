"""Items of the Responses API as messages, and back."""

import json
import re
from collections.abc import Iterable, Mapping
from enum import Enum
from typing import Any, cast

from agents.items import TResponseInputItem

from ._core import Steps
from ._file_parts import parts_for, stored_file
from ._questions import is_closing
from ._session import SessionCalls
from ._types import Message

NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._:-]{0,127}")  # of a message; nodes give names with ~
OWN = frozenset(
    [
        "tool_calls",
        "tool_call_id",
        "parent",
        "metadata",
        "at",
        "actor",
        "origin",
        "version",
        "durability",
        "degraded",
        "fallback",
        "edited_at",
        "redacted",
        "overtaken",
        "depth",
        "children",
        "explain",
        "synthetic",
        "others",
        "open",
    ]
)  # members that have a meaning for nodes
KNOWN = re.compile(r"message|reasoning|(function|custom_tool)_call(_output)?")  # that all nodes read as they are
PARTS = re.compile("(input|output)_")  # types of the parts of a content
TEXTS = ("text", "input_text", "output_text")  # types of the parts that are words
FILES = ("file", "image", "image_url", "input_image", "input_file")  # types of the parts that are pictures or files
FILE_VALUES = ("url", "image_url", "file_data", "base64", "data", "image", "file")  # members with a URL or base64
MEDIA_TYPES = ("mediaType", "mime_type", "mimeType", "media_type")


class Form(Enum):
    """How items are stored, the best form first. The value has the refusals after which the next one is tried."""

    NAMED = ("message_exists", "idempotency_key_reused", "tool_call_unknown", "tool_call_answered")
    """The id of the item is that of the message."""
    UNNAMED = ("tool_call_unknown", "tool_call_answered")
    """It is in the metadata: the item is there already, as when a history is added again."""
    WHOLE = ()
    """All is in the metadata: a result whose call is not in the history."""


def is_further(item: Mapping[str, Any]) -> bool:
    """Whether an item has a type beyond `KNOWN`, such as a compaction or an MCP call, and a node can store it as it is.

    A reference to an item could stand for any role, so a token with `say` may not write one.
    """
    kind = item.get("type", "message")
    dropped = any(name in item and not item[name] for name in ("name", "content"))  # by the node
    return isinstance(kind, str) and not KNOWN.fullmatch(kind) and kind != "item_reference" and not dropped


def is_question(item: Mapping[str, Any]) -> bool:
    """Whether an item is the input of a run, and not what a model or a tool gave."""
    return item.get("role") in ("user", "system", "developer")


def to_message(item: Mapping[str, Any], how: Form, further: bool = False) -> dict[str, Any]:
    """The message that holds an item; `to_item` gives an equal one.

    Without `further`, an item for which `is_further` holds goes into the metadata, which no model is shown.
    """
    plain = {name: value for name, value in item.items() if name not in OWN and name != "id"}
    kind = item.get("type", "message")
    if "id" in item:
        if how is Form.NAMED and isinstance(item["id"], str) and NAME.fullmatch(item["id"]):
            plain["id"] = item["id"]
        else:
            plain["metadata"] = {"item_id": item["id"]}
    readable = KNOWN.fullmatch(str(kind)) and (kind != "message" or {"role", "content"} <= item.keys())
    if (how is Form.WHOLE and kind != "message") or not (readable or (further and is_further(item))):
        plain = {"role": "assistant", "content": ""}
    if own_item({"id": "given~1", "role": "assistant", **plain}) != item:
        plain["metadata"] = {"item": dict(item)}
    return plain


def own_item(message: Mapping[str, Any]) -> dict[str, Any]:
    """The item that a message in the form of the Responses API is."""
    found = {name: value for name, value in message.items() if name not in OWN}
    metadata = message.get("metadata") or {}
    if "item_id" in metadata:
        found["id"] = metadata["item_id"]
    elif "given_id" in metadata:  # where a node keeps an id that cannot name a message
        found["id"] = metadata["given_id"]
    elif "~" in found["id"]:
        del found["id"]
    if found.get("type", "message") != "message":
        del found["role"]
        if "edited_at" in message and found.get("content") is None:  # an edit of the metadata must give a content
            found.pop("content", None)
    return found


def to_item(message: Message) -> list[TResponseInputItem]:
    """The items of a message, of whatever client: none if it was deleted, several if it has tool calls."""
    if message.get("redacted") or is_closing(message):
        return []
    metadata = message.get("metadata")
    metadata = metadata if isinstance(metadata, dict) else {}
    calls, kept = message.get("tool_calls"), metadata.get("item")
    empty = message["role"] == "assistant" and message.get("content") == "" and not calls
    if isinstance(kept, dict) and (empty or "type" in message or "role" in kept):
        return items(kept)
    if empty and ("whole" in metadata or "operation" in metadata):  # the JavaScript adapter's, in its SDK's form
        return compaction_of(metadata.get("whole"))
    if message["role"] == "tool" and "type" not in message:
        call = message.get("tool_call_id", "")
        return items({"type": "function_call_output", "call_id": call, "output": text_of(message.get("content"))})
    content = message.get("content")
    parts = [part.get("type", "") for part in content if isinstance(part, dict)] if isinstance(content, list) else []
    by_javascript = isinstance(kept, dict) or "ui" in metadata  # of its adapters: only the text has the same form
    is_item = not by_javascript and ("type" in message or any(PARTS.match(part) for part in parts))
    needs_form = isinstance(content, list) and any(stored_file(one) if is_item else _file_of(one) for one in content)
    if message["role"] == "user" and isinstance(content, list) and needs_form:
        inputs = (_file_of(part) or _words_of(part) for part in content)
        return items({"role": "user", "content": [part for part in inputs if part]})
    if by_javascript:
        if isinstance(content, list):
            content = [part for part in content if isinstance(part, dict) and part.get("type") in TEXTS]
    elif not calls and (is_item or isinstance(content, str)):
        return items(own_item(message))
    said = text_of(content)
    spoken = [{"role": message["role"], "content": said}] if said or not calls else []
    return items(*spoken, *(call_item(message["id"], at, call) for at, call in enumerate(calls or ())))


def _file_of(part: Any) -> dict[str, Any] | None:
    """A picture or file of any client as a part of Responses. A stored file keeps its id; see `with_files`."""
    if file := stored_file(part):
        return {"type": "input_file", "file_id": file.id, "filename": file.name}
    if not isinstance(part, dict) or part.get("type") not in FILES:
        return None
    if part["type"].startswith("input_") and not part.keys() & {"image", "file"}:
        return part
    inner = next((one for key in ("image_url", "file", "source") if isinstance(one := part.get(key), dict)), part)
    value = next((one for key in FILE_VALUES if isinstance(one := inner.get(key), str)), "")
    media_type = next((one for key in MEDIA_TYPES if isinstance(one := inner.get(key), str)), "")
    url = f"data:{media_type};base64,{value}" if value and media_type and ":" not in value else value
    if url.startswith("data:image/"):
        return {"type": "input_image", "image_url": url, "detail": "auto"}
    if url.startswith("data:"):
        return {"type": "input_file", "file_data": url, "filename": str(inner.get("filename") or "file")}
    return {"type": "input_text", "text": f"[file {url}".strip() + "]"}  # a model's server would fetch a link


def _words_of(part: Any) -> dict[str, Any] | None:
    is_text = isinstance(part, dict) and part.get("type") in TEXTS and isinstance(part.get("text"), str)
    return {"type": "input_text", "text": part["text"]} if is_text else None


def with_files(calls: SessionCalls, found: Iterable[Any]) -> Steps[None]:
    """Puts the stored files into a user's items that were just read."""
    contents = (item.get("content") for item in found if item.get("role") == "user")
    places = [
        (content, at, file)
        for content in contents
        if isinstance(content, list)
        for at, part in enumerate(content)
        if (file := stored_file(part))
    ]
    parts = yield from parts_for(calls, "responses", [file for _, _, file in places])
    for (content, at, _), part in zip(places, parts, strict=True):
        content[at] = part


def items(*found: dict[str, Any]) -> list[TResponseInputItem]:
    return cast("list[TResponseInputItem]", list(found))


def compaction_of(item: Any) -> list[TResponseInputItem]:
    """The item if it is a compaction, which has the same form in the SDKs for Python and JavaScript."""
    if not isinstance(item, dict) or item.get("type") != "compaction":
        return []
    return items({name: item[name] for name in ("type", "id", "encrypted_content") if name in item})


def call_item(message: str, at: int, call: Mapping[str, Any]) -> dict[str, Any]:
    """A tool call in the form of chat completions, or the short one of causeway."""
    function = call.get("function", call)
    arguments = function.get("arguments", {})
    text = arguments if isinstance(arguments, str) else json.dumps(arguments, ensure_ascii=False)
    named = {"call_id": call.get("id") or f"{message}:{at}", "name": function.get("name", "")}
    return {"type": "function_call", **named, "arguments": text}


def text_of(content: Any) -> str:
    """The text of a content: of a list of parts that of each, anything else as JSON."""
    if content is None or isinstance(content, str):
        return content or ""
    if isinstance(content, list) and all(
        isinstance(part, dict) and isinstance(part.get("text"), str) for part in content
    ):
        return "".join(part["text"] for part in content)
    return json.dumps(content, ensure_ascii=False)
