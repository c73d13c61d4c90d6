"""Which messages of a conversation a model does not get, because a later reply has replaced their branch."""

from judge.api import Json
from judge.pairs.markers import marks
from judge.pairs.script import Script


def on_replaced_branches(s: Script, tree: list[Json]) -> set[str]:
    """The markers of each message for whose parent and role a step has stored another reply, and of what follows it."""
    if s.style & 2:  # in the order "chat" nothing is replaced
        return set()
    forks = [e for e in s.done if e.original.fork and not e.idle]
    replaced: set[str] = set()
    for m in tree:
        own = [s.slots[mark][1][1] for mark in marks(m.get("content")) if mark in s.slots]
        writers = [e for e in s.ran if any(e.stored(mark) for mark in own)]
        rivals = [e for e in forks if e.original.fork == (m.get("parent", ""), m["role"])]
        if m.get("parent") in replaced or any(not writers or any(e.saw(w) for w in writers) for e in rivals):
            replaced.add(m["id"])
    return set(marks([m for m in tree if m["id"] in replaced]))
