"""Shows items of the Responses API, as the OpenAI endpoint stores them, as Chat Completions. It does no IO."""

from collections.abc import Sequence
from typing import Any

from .messages import Stored, extras_of

CALLS = ("function_call", "custom_tool_call")
OUTPUTS = ("function_call_output", "custom_tool_call_output")
MEMBERS = ("type", "call_id", "namespace", "arguments", "input", "output", "status", "summary", "encrypted_content")


def is_call(stored: Stored) -> bool:
    """An edit turns a call into a text, as in a node's model views."""
    calls = stored.get("type") in CALLS and stored["role"] == "assistant" and not stored.get("edited_at")
    return calls and isinstance(stored.get("call_id"), str)


def is_output(stored: Stored) -> bool:
    return stored.get("type") in OUTPUTS and stored["role"] == "tool" and isinstance(stored.get("call_id"), str)


def is_opaque(stored: Stored) -> bool:
    """Whether this is reasoning, or a call of a tool that the API defines. Chat Completions has no form for those."""
    kind = str(stored.get("type"))
    built_in = kind.endswith("_call") and kind not in CALLS and "call_id" in stored and not stored.get("content")
    return (kind == "reasoning" or built_in) and stored["role"] == "assistant"


def is_side_question(stored: Stored) -> bool:
    """Whether the endpoint keeps this message from later turns, as it does with a job's request for a title."""
    metadata = stored.get("metadata")
    return isinstance(metadata, dict) and metadata.get("via") == "openai" and metadata.get("aside") is True


def item_members(stored: Stored) -> Stored:
    """What a copy of an item needs beside the fields of a message. Empty for other messages."""
    if is_call(stored) or is_output(stored) or stored.get("type") == "reasoning":
        members = {key: stored[key] for key in MEMBERS if key in stored}
        return {**members, "output": _output(stored)} if is_output(stored) else members
    return {"type": "message"} if stored.get("type") == "message" else {}


def as_chat(stored: Stored, calls: Sequence[Stored]) -> Stored:
    """An item as a message, with the ``calls`` of its answer. Other messages stay as they are."""
    if "type" not in stored or not item_members(stored):
        return stored
    chat, content = dict(stored), stored.get("content")
    if is_output(stored):
        chat["tool_call_id"] = stored["call_id"]
        content = _output(stored)
    if is_call(stored):
        chat.pop("name", None)  # of the tool
    if calls:
        chat["tool_calls"] = [{"id": c["call_id"], "name": c.get("name", ""), "arguments": _input(c)} for c in calls]
    if isinstance(content, list) and extras_of(stored) is None:
        content = [_part(part) for part in content]
    return {**chat, "content": "" if content is None else content}


def _output(stored: Stored) -> Any:
    return stored.get("output") if stored.get("content") is None else stored["content"]  # an edit sets the content


def _input(call: Stored) -> Any:
    return call.get("arguments") if call["type"] == "function_call" else {"input": call.get("input", "")}


def _part(part: Any) -> Any:
    def some(*keys: str) -> dict[str, Any]:
        return {key: part[key] for key in keys if part.get(key)}

    match part:
        case {"type": "input_text" | "output_text", "text": str(text)} | {"type": "refusal", "refusal": str(text)}:
            return {"type": "text", "text": text}
        case {"type": "input_image", "image_url": str(url)}:
            return {"type": "image_url", "image_url": {"url": url, **some("detail")}}
        case {"type": "input_file", "file_data": str()}:
            return {"type": "file", "file": some("file_data", "filename")}
    return part
