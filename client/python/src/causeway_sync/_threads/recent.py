"""Finds out which part of a thread's history the last changes of its session hold completely. It does no IO."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .archive import highest_id, lacks_top
from .thread import Thread


def take_recent(thread: Thread, patches: Sequence[Mapping[str, Any]]) -> list[str]:
    """Reads the last patches of the key langgraph, and names the checkpoints that were written after the last gap.

    A gap is a patch that removes an unread entry, or that passes entries into the history, which come in any order.
    So each checkpoint that the context held at the last gap is known.
    """
    start = max((n + 1 for n, patch in enumerate(patches) if any("-" in key for key in patch)), default=0)
    written: set[str] = set()
    names: list[str] = []
    has_gap = False
    for patch in patches[start:]:
        names += [thread.archive.take(piece) for piece in patch.values() if piece]
        written.update(key for key, piece in patch.items() if piece)
        if not written.issuperset(patch):
            names, has_gap = [], True
    return [name for name in names if has_gap and thread.archive.entries.get(name, {}).get("kind") == "checkpoint"]


def floor_of(thread: Thread, recent: Sequence[str]) -> str | None:
    """The id above which all checkpoints are among the ``recent`` ones, or None if that is not known."""
    entries = thread.archive.entries
    if not thread.knows_top() or any(map(lacks_top, entries.values())):
        return None
    floor = highest_id(entries[name] for name in entries.keys() - recent)
    ids: set[str] = set()
    for name in recent:  # it may be an earlier checkpoint that was written again, so its top counts too
        if entries[name]["top"] not in ids:
            floor = max(floor, entries[name]["top"])
        ids.add(entries[name]["id"])
    return max(floor, thread.conversation.last_editor())
