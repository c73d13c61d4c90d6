"""Finds what a tool's schema would drop or convert in the arguments that a person has changed. It does no IO."""

import json
from collections.abc import Collection, Iterator, Mapping
from dataclasses import is_dataclass
from decimal import Decimal
from enum import Enum
from typing import Any

from pydantic import BaseModel, PydanticUserError, RootModel, TypeAdapter, ValidationError

ABSENT = object()


def misfit_text(decided: Any, proposed: Any, parsed: BaseModel) -> str | None:
    """What the model gets in place of a run, or None if ``parsed`` has each changed member as it was decided."""
    member = next(_misfits(decided, proposed, parsed, ()), None)
    if member is None:
        return None
    return f'This call was not run. A reviewer changed it, and the tool would ignore or alter "{".".join(member)}".'


def _misfits(given: Any, proposed: Any, parsed: Any, path: tuple[str, ...]) -> Iterator[tuple[str, ...]]:
    if proposed is not ABSENT and json.dumps(given, sort_keys=True) == json.dumps(proposed, sort_keys=True):
        return  # the model's own value; == would take True for 1
    parsed = parsed.root if isinstance(parsed, RootModel) else parsed.value if isinstance(parsed, Enum) else parsed
    if isinstance(given, dict) and (members := _members(parsed)) is not None:
        before = proposed if isinstance(proposed, dict) else {}
        for name, value in given.items():
            yield from _misfits(value, before.get(name, ABSENT), members.get(name, ABSENT), (*path, name))
    elif isinstance(given, list) and isinstance(parsed, set | frozenset):
        if not all(any(not any(_misfits(item, ABSENT, one, path)) for one in parsed) for item in given):
            yield path
    elif isinstance(given, list) and isinstance(parsed, Collection) and not isinstance(parsed, str | Mapping):
        if len(given) != len(parsed):
            yield path
        earlier = dict(enumerate(proposed)) if isinstance(proposed, list) else {}
        for at, (item, one) in enumerate(zip(given, parsed, strict=False)):
            yield from _misfits(item, earlier.get(at, ABSENT), one, (*path, str(at)))
    elif not _is_same(given, parsed):
        yield path


def _members(parsed: Any) -> Mapping[str, Any] | None:
    """The members of an object that were given, by their names in JSON."""
    if isinstance(parsed, BaseModel):
        found = dict(parsed.model_extra or {})
        for name, field in type(parsed).model_fields.items():
            if name in parsed.model_fields_set:
                aliases = getattr(field.validation_alias, "choices", [field.validation_alias])
                by_name = parsed.model_config.get("validate_by_name") or not field.validation_alias
                names = [one for one in aliases if isinstance(one, str)] + ([name] if by_name else [])
                found |= dict.fromkeys(names, getattr(parsed, name))
        return found
    if is_dataclass(parsed):
        return {name: getattr(parsed, name) for name in parsed.__dataclass_fields__}
    if isinstance(parsed, Mapping):
        return {str(key.value if isinstance(key, Enum) else key): value for key, value in parsed.items()}
    return None


def _is_same(given: Any, parsed: Any) -> bool:
    if given is None or isinstance(given, bool) or isinstance(parsed, bool):
        return given is parsed
    if isinstance(given, int | float):
        return bool(parsed == (Decimal(str(given)) if isinstance(parsed, Decimal) else given))
    if not isinstance(given, str) or parsed is ABSENT or isinstance(parsed, str | int | float):
        return bool(given == parsed)
    try:  # JSON has only a string for a date, a UUID and the like
        return bool(TypeAdapter(type(parsed)).validate_python(given) == parsed)
    except ValidationError, PydanticUserError:
        return given == str(parsed)
