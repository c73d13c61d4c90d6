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


def restored(state: Any, items: Sequence[tuple[str, Any]], changes: Mapping[str, Any]) -> Any:
    """The SDK's state, in which the calls with the ids of ``changes`` have those arguments."""
    named = _by_name(items)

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
            found["tool_invocations"] = {id: one for id, one in found["tool_invocations"].items() if id not in changes}
        return found

    def change(value: Any) -> None:
        if isinstance(value, dict) and value.get("type") == "function_call" and value.get("call_id") in changes:
            value["arguments"] = json.dumps(changes[value["call_id"]], ensure_ascii=False)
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
