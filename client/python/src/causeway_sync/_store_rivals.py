"""Keeps the values that two sites gave one key of a LangGraph store. It does no IO.

store-rivals.js of the JavaScript client does the same. A node lists concurrent edits only until the next edit. So each
write of a key copies the conflicting values into its record's ``rivals``, where they stay until a delete or `resolve`.

Upkeep writes a record again under the same ``id``. ``replaces`` has the latest ids that a record follows. It tells a
value that was only refreshed at the other site from a value that was put there.
"""

from collections.abc import Iterable

from ._store_item import Record

REMEMBERED = 16  # ids in replaces; a refreshed value that is older than these counts as a rival


def id_of(record: Record) -> str:
    """Releases up to 0.7.0 wrote no ids, and leaves have none."""
    return record.get("id", record["updated_at"])


def with_rivals(record: Record, rivals: Iterable[Record]) -> Record:
    """The record with these rivals in place of its own. Each value is kept once, without its vectors."""
    kept: list[Record] = []
    for rival in rivals:
        if rival["value"] is not None and all(rival["value"] != one["value"] for one in kept):
            kept.append(rival.copy())
            kept[-1].pop("embedding", None)
            kept[-1].pop("rivals", None)
            kept[-1].pop("replaces", None)
    result = record.copy()
    result.pop("rivals", None)
    if kept:
        result["rivals"] = kept
    return result


def joined(winner: Record, concurrent: list[Record]) -> Record:
    """The winner of concurrent records. If their values differ, all of those are its rivals, also its own value."""
    if len(concurrent) < 2:
        return winner
    gone = {id for one in concurrent for id in {*one.get("replaces", ())} - {*map(id_of, one.get("rivals", ()))}}
    values = [one for one in concurrent if one["value"] is not None and id_of(one) not in gone]
    disputed = values if any(one["value"] != winner["value"] for one in values) else []
    earlier = [rival for one in concurrent for rival in one.get("rivals", ()) if id_of(rival) not in gone]
    return with_rivals(winner, [*earlier, *disputed])


def replaced_by(before: Record, rivals: list[Record]) -> list[str]:
    """What a record with these rivals replaces if it follows ``before``."""
    dropped = {*map(id_of, before.get("rivals", ()))} - {*map(id_of, rivals), id_of(before)}
    return [*before.get("replaces", ()), *sorted(dropped), id_of(before)][-REMEMBERED:]
