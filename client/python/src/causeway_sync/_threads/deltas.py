"""Collects what a DeltaChannel is built of, also across merges. It does no IO."""

from collections.abc import Iterator

from langgraph.checkpoint.base import DeltaChannelHistory

from .archive import Archive, Entry, Lacking, Place, place_of
from .calls import unredacted
from .values import Values

WOVEN = "00000000-0000-0000-0000-000000000000"  # stands for the task that wrote other programs' messages


def lineage(archive: Archive, last: Entry, known: set[Place] | None = None) -> Iterator[Entry]:
    """A checkpoint and those that it continues or has merged, the oldest first and an earlier branch before a later."""
    known, todo = set() if known is None else known, [(last, False)]
    while todo:
        entry, ready = todo.pop()
        if ready:
            yield entry
        elif entry is last or place_of(entry) not in known:
            known.add(place_of(entry))
            places = ((entry["ns"], id) for id in (entry["parent"], *entry.get("merged", ())))
            todo += [(entry, True), *((archive.checkpoints[at], False) for at in places if at in archive.checkpoints)]


def history(values: Values, last: Entry, channel: str, messages: str | None) -> DeltaChannelHistory:
    """The last stored value of a channel before a checkpoint, and the writes since."""
    archive, seed, line = values.archive, last, set()
    while seed is last or channel not in seed["values"]:
        line.add(seed["id"])
        if not (parent := archive.checkpoints.get((seed["ns"], seed["parent"]))):
            if seed["parent"] and channel in seed["versions"] and not seed.get("legacy"):
                raise Lacking("a DeltaChannel needs earlier checkpoints, which the session does not have")
            break
        seed = parent
    found: DeltaChannelHistory = {"writes": []}
    known: set[Place] = set()
    if seed["id"] not in line:
        found["seed"] = values.decode(seed["values"][channel])
        merges = any(archive.checkpoints.get((last["ns"], id), last).get("merged") for id in line)
        known = archive.ancestry([seed]) if merges else {place_of(seed)}
    applied: set[str] = set()
    for entry in lineage(archive, last, known):
        if channel == messages and entry.get("woven"):
            found["writes"].append((WOVEN, channel, values.decode(entry["woven"])))
        discards = entry["id"] not in line and values.decode(entry["metadata"]).get("source") in ("input", "fork")
        if entry["parent"] not in applied and not discards and not entry.get("reading"):
            applied.add(entry["parent"])
            for task, name, encoded in archive.writes((entry["ns"], entry["parent"])):
                if name == channel:
                    value = values.decode(encoded)
                    value = unredacted(value, values.conversation, entry.get("turn")) if name == messages else value
                    found["writes"].append((task, name, value))
    return found
