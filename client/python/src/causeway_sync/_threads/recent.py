"""Finds out which part of a thread's history the last changes of its session hold completely. It does no IO."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .archive import Place, place_of
from .thread import Thread


def take_recent(thread: Thread, patches: Sequence[Mapping[str, Any]]) -> set[Place]:
    """Reads the last patches of the key langgraph, and returns the checkpoints that were written after the last gap.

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
    entries = (thread.archive.entries.get(name, {}) for name in names if has_gap)
    return {place_of(one) for one in entries if one.get("kind") == "checkpoint"}


def floor_of(thread: Thread, recent: set[Place]) -> str | None:
    """The id above which all checkpoints are among the ``recent`` ones. None if a checkpoint lacks ``top``."""
    earlier = [one for place, one in thread.archive.checkpoints.items() if place not in recent]
    if not all("top" in one for one in earlier):
        return None
    return max([thread.conversation.last_editor(), *(max(one["id"], one["top"]) for one in earlier)])
