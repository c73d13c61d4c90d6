"""The state of a paused run of the Agents SDK, in the form in which its session keeps it. It does no IO.

The state names the session's items and has no copies of them, so a redaction leaves none behind.
"""

import json
from collections.abc import Mapping, Sequence
from typing import Any

REFERENCE = "causeway_item"


class ItemGone(Exception):
    """An item of the state was redacted or compacted."""


def with_references(state: Any, items: Sequence[tuple[str, Any]]) -> Any:
    """Replaces each of a session's items, which come with the ids of their messages."""
    names = {_text(item): name for name, item in _by_name(items).items()}

    def replaced(value: Any) -> Any:
        if isinstance(value, list):
            return [replaced(one) for one in value]
        if not isinstance(value, dict):
            return value
        if ("role" in value or "type" in value) and (name := names.get(_text(value))):
            return {REFERENCE: name}
        is_result = value.get("type") == "tool_call_output_item"  # has the output beside the item too
        return {key: "" if is_result and key == "output" else replaced(one) for key, one in value.items()}

    return replaced(state)


def restored(state: Any, items: Sequence[tuple[str, Any]], changes: Mapping[tuple[str, str], Any]) -> Any:
    """The SDK's state with changed arguments. The key of a change is the id of a call and the name of its tool."""
    named, changed = _by_name(items), {call for call, _ in changes}

    def replaced(value: Any) -> Any:
        if isinstance(value, list):
            return [replaced(one) for one in value]
        if not isinstance(value, dict):
            return value
        if REFERENCE in value:
            if value[REFERENCE] not in named:
                raise ItemGone
            value = named[value[REFERENCE]]
        found = {key: replaced(one) for key, one in value.items()}
        if found.get("type") == "tool_call_output_item":
            found["output"] = found["raw_item"].get("output", "")
        if isinstance(found.get("tool_invocations"), dict):  # the SDK's fingerprints of the arguments
            found["tool_invocations"] = {id: one for id, one in found["tool_invocations"].items() if id not in changed}
        return found

    def change(value: Any) -> None:
        is_call = isinstance(value, dict) and value.get("type") == "function_call"
        if is_call and (key := (value.get("call_id"), value.get("name"))) in changes:
            value["arguments"] = json.dumps(changes[key], ensure_ascii=False)
        for one in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
            change(one)

    whole = replaced(state)
    change([part for name, part in whole.items() if name != "original_input"])  # earlier turns may have the same ids
    return whole


def _by_name(items: Sequence[tuple[str, Any]]) -> dict[str, Any]:
    named: dict[str, Any] = {}
    for message, item in items:
        while message in named:  # a message with tool calls is several items
            message += "+"
        named[message] = item
    return named


def _text(item: Any) -> str:
    return json.dumps(item, sort_keys=True, default=str)


def find_call(items: Sequence[tuple[str, Any]], call: str, message: str | None = None) -> tuple[str | None, Any]:
    """The message of a call, by default the latest with that id, and the call's output. None for what is missing."""
    found, output = None, None
    for id, item in items:
        if item.get("call_id") != call:
            continue
        if "output" in item:
            output = item["output"] if found and output is None else output
        elif message in (None, id):
            found, output = id, None
        elif found:
            break
    return found, output


def is_answered(items: Sequence[tuple[str, Any]], holder: str) -> bool:
    """Whether the message that holds a paused run makes a call, and all calls of its turn up to it have outputs."""
    calls: list[tuple[str, str]] = []
    for id, item in items:
        if item.get("role") == "user":
            calls = []
        elif "call_id" in item and "output" not in item:
            calls.append((item["call_id"], id))
            if id == holder:
                return all(find_call(items, *call)[1] is not None for call in calls)
    return False
