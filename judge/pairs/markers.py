"""Markers, the unique words that writes carry, and the comparison of answers."""

import json
import re
from typing import Any

MARK = re.compile(r"q\d{4}x\d\d[a-d]z")  # script, step, part
PAD = " " + "." * 270_000  # makes a value large
PLACEHOLDER = "[causeway: this content has not arrived yet]"
FILLER = " These words make a message long enough for an edge with history to leave it at the core."

# The members of an answer that may differ between nodes, and between clusters.
OF_NODE = {"version", "durability", "next", "at_core", "score", "detail", "instance", "hint", "caught_up"}
OF_CLUSTER = OF_NODE | {
    "origin",
    "owner",
    "id",
    "parent",
    "children",
    "key",
    "claim",
    "path",
    "message",
    "others",
    "call_id",
    "first_id",
    "last_id",
    "over",
}


def marks(value: object) -> list[str]:
    return MARK.findall(json.dumps(value))


def unpadded(data: bytes) -> str:
    return data.decode(errors="replace").replace(PAD, " PAD")


def without(value: Any, names: set[str]) -> Any:
    if isinstance(value, dict):
        return {k: without(v, names) for k, v in value.items() if k not in names}
    return [without(v, names) for v in value] if isinstance(value, list) else value


def as_absent(value: Any, other: Any) -> Any:
    """Replaces each large value for which the other view has the placeholder."""
    if isinstance(value, dict) and isinstance(other, dict):
        return {k: as_absent(v, other.get(k)) for k, v in value.items()}
    if isinstance(value, list) and isinstance(other, list) and len(value) == len(other):
        return [as_absent(v, o) for v, o in zip(value, other, strict=True)]
    return PLACEHOLDER if other == PLACEHOLDER and " PAD" in str(value) else value


def difference(a: object, b: object, at: str = "") -> tuple[str, str] | None:
    """The first place at which two values differ, and what they have there."""
    if a == b:
        return None
    if isinstance(a, dict) and isinstance(b, dict) and ("code" in a) == ("code" in b):
        return next(filter(None, (difference(a.get(k), b.get(k), f"{at}/{k}") for k in {**a, **b})), None)
    if isinstance(a, list) and isinstance(b, list) and len(a) == len(b):
        return next(filter(None, (difference(x, y, at) for x, y in zip(a, b, strict=True))), None)
    return "/".join(at.split("/")[1:4]), f"{json.dumps(a)[:300]} against {json.dumps(b)[:300]}"
