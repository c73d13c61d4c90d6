"""Recognizes what a node has sent without one of its large values. See docs/develop/files.md."""

from collections.abc import Mapping
from typing import Any

PLACEHOLDER = "[causeway: this content has not arrived yet]"
MARK = {"missing": "mark"}  # the query that asks for placeholders instead of the error file_away


def incomplete(item: Mapping[str, Any]) -> bool:
    """Whether a message, a document or a change has a placeholder for a large value that its node lacked."""
    return bool(item.get("missing_files")) and _has_placeholder(item)


def _has_placeholder(value: object) -> bool:
    if isinstance(value, Mapping):
        return any(map(_has_placeholder, value.values()))
    if isinstance(value, list):
        return any(map(_has_placeholder, value))
    return value == PLACEHOLDER
