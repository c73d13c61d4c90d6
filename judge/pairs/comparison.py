"""Splits what two builds show into single differences. None of them covers more than one message or one field."""

import json
import re
from collections import Counter
from collections.abc import Iterator
from difflib import SequenceMatcher
from typing import Any, NamedTuple

from judge.api import Json
from judge.pairs.markers import marks
from judge.pairs.model import reported

# Positions in a log that all scripts share, ranks, and words for people. Only their presence is compared.
OPAQUE = {"version", "next", "base", "instance", "score", "detail", "hint"}
NEW_FIELD = "adds the field"
# Places whose keys come from a client's data or from a model's API. A new key there is no new member of an answer.
DATA = re.compile(
    r"/(context|labels|metadata|content|value|result|arguments|tool_calls)(/|$)"
    r"|/(model|anthropic|gemini|responses|interactions)/(messages|system)(/|$)"
)


class Difference(NamedTuple):
    path: str
    change: str  # what the new build does, such as "lacks"
    mark: str = ""  # of the message or value to which it does that
    detail: str = ""
    member: str = ""  # the member of an answer that only the new build shows, if that causes the difference


def known_members(old: Json, new: Json) -> set[str]:
    """The members in a release's OpenAPI document, without the names that the new build has added to a schema."""
    was, now = (
        {name: set(schema.get("properties", {})) for name, schema in document["components"]["schemas"].items()}
        for document in (old, new)
    )
    added = {member for name in was.keys() & now.keys() for member in now[name] - was[name]}
    return {member for members in was.values() for member in members} - added


def breaks(old: Any, new: Any, known: set[str]) -> list[Difference]:
    """The differences without new members. A known member that appears, such as `redacted`, is a difference."""
    return [d for d in differences(old, new) if not d.member or d.member in known]


def differences(old: Any, new: Any, path: str = "") -> Iterator[Difference]:
    if old == new:
        return
    if isinstance(old, dict) and isinstance(new, dict) and ("code" in old) == ("code" in new):
        yield from of_fields(old, new, path)
    elif isinstance(old, list) and isinstance(new, list):
        yield from of_lists(old, new, path)
    else:
        yield from of_values(old, new, path)


def of_fields(old: Json, new: Json, path: str) -> Iterator[Difference]:
    for key in old | new:
        if key in old and key in new:
            if key not in OPAQUE:
                yield from differences(old[key], new[key], f"{path}/{key}")
            continue
        value = (old | new)[key]
        # A field with the words of a message needs a reason, because it could show what was erased.
        is_member = key in new and not DATA.search(path) and not has_messages(value)
        member = key if is_member else ""
        if value and (isinstance(value, dict) or has_messages(value)):
            empty = type(value)()
            for d in differences(old.get(key, empty), new.get(key, empty), f"{path}/{key}"):
                yield d._replace(member=member)
        else:
            change = NEW_FIELD if key in new else "lacks the field"
            yield Difference(path, f"{change} {key}", detail=shortened(value), member=member)


def of_lists(old: list[Any], new: list[Any], path: str) -> Iterator[Difference]:
    gone: list[Any] = []
    come: list[Any] = []
    for was, now in aligned(old, new):
        if len(was) == len(now):
            for a, b in zip(was, now, strict=True):
                yield from differences(a, b, path)
        else:
            gone += was
            come += now
    yield from of_marks(marks(gone), marks(come), marks(new), path)
    for change, items in (("lacks", gone), ("adds", come)):
        for item in items:
            if not marks(item):
                yield Difference(path, f"{change} the item {kind_of(item)}", detail=shortened(item))


def of_values(old: Any, new: Any, path: str) -> Iterator[Difference]:
    words = list(of_sequences(marks(old), marks(new), path))
    are_texts = isinstance(old, str) and isinstance(new, str)
    if are_texts:
        words += of_sequences(reported(old), reported(new), path + "/model input")
    yield from words
    if not (are_texts and words):
        yield Difference(path, change_of(old, new), detail=f"was {shortened(old)}, now {shortened(new)}")


def of_sequences(old: list[str], new: list[str], path: str) -> Iterator[Difference]:
    unequal = [(was, now) for was, now in aligned(old, new) if was != now]
    return of_marks([m for was, _ in unequal for m in was], [m for _, now in unequal for m in now], new, path)


def of_marks(gone: list[str], come: list[str], new: list[str], path: str) -> Iterator[Difference]:
    """Names the markers that have left a place, and those that have come to one. new has all that are shown."""
    for mark in Counter(gone) - Counter(come):
        yield Difference(path, "lacks a copy of" if mark in new else "lacks", mark)
    for mark in Counter(come) - Counter(gone):
        yield Difference(path, "repeats" if new.count(mark) > 1 else "adds", mark)
    for mark in Counter(gone) & Counter(come):
        yield Difference(path, "moves", mark)


def aligned(old: list[Any], new: list[Any]) -> Iterator[tuple[list[Any], list[Any]]]:
    """Cuts two lists into stretches that belong together."""
    was, now = ([(kind_of(item), *marks(item)) for item in items] for items in (old, new))
    for _, old_from, old_to, new_from, new_to in SequenceMatcher(None, was, now, autojunk=False).get_opcodes():
        yield old[old_from:old_to], new[new_from:new_to]


def kind_of(item: Any) -> str:
    if isinstance(item, dict):
        return json.dumps({key: item[key] for key in ("type", "role") if key in item})
    return shortened(item)


def has_messages(value: Any) -> bool:
    return bool(marks(value)) or '"role"' in json.dumps(value)


def change_of(old: Any, new: Any) -> str:
    if isinstance(new, dict) and "code" in new:
        return f"becomes the error {new['code']}"
    if isinstance(old, dict) and "code" in old:
        return f"replaces the error {old['code']}"
    if type(old) is int and type(new) is int:
        return "rises" if new > old else "falls"
    return "becomes null" if new is None else "changes"


def shortened(value: Any) -> str:
    return json.dumps(value)[:400]
