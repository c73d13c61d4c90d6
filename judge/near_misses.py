"""For each excuse, a spoiler that sets up what the excuse is about, with a mistake that it must not hide."""

from functools import partial

from judge.checks.excuses import Excuse
from judge.history import Event, History
from judge.spoilers import (
    ROOM,
    SPACE,
    Spoil,
    Spoiler,
    answering,
    change_file,
    deliver_twice,
    deliver_twice_elsewhere,
    delivery,
    deny,
    drop_message,
    first,
    grant_twice,
    match_twice,
    retry,
    try_once,
    write,
)


def lose(history: History, node: str, start: float, end: float) -> None:
    history.append(Event("loss", node=node, value="restore", start=start, end=end))


def drop_after_loss(history: History, node: str) -> None:
    """The node lost its directory, but had answered with level core."""
    write(history, "append", ROOM).node = node
    drop_message(history, "core", restored=True)


def drop_cause_of_retried(history: History) -> None:
    """The message was retried, but its first node has lost nothing."""
    event = answering(history)
    retry(history, event.value)
    event.info["after"].append("missing")
    history[:] = [other for other in history if other.kind != "loss"]


def match_twice_after_loss(history: History) -> None:
    """The node was put back before it took the first write."""
    history[:] = [event for event in history if event.kind != "loss"]
    match_twice(history)
    lose(history, history[-1].node, -2, -1)


def grant_twice_alone(history: History) -> None:
    """One node grants a call twice, and says that it decided alone."""
    history[:] = [event for event in history if event.kind != "loss"]
    grant_twice(history)
    history[-1].info["decided"] = "local"


def grant_twice_after_fault(history: History) -> None:
    grant_twice(history, "edge-9")
    history.append(Event("fault", value="cut-edge", start=-100, end=-50, info={"nodes": []}))


def deny_what_was_shown(history: History, node: str) -> None:
    """The node is cut off, but has served the session."""
    opened = write(history, "open")
    history.append(Event("read", "c0", node, opened.session, start=opened.end, end=opened.end))
    history.append(Event("fault", value="cut-edge", start=opened.end, end=opened.end + 20, info={"nodes": []}))
    deny(history, node, 10)


def change_late_file(history: History) -> None:
    first(history, "final-file").info["waited"] = True
    change_file(history)


def deliver_twice_after_loss(history: History) -> None:
    """The follower's node lost the write, but the client did not retry."""
    deliver_twice(history, "append", retried=False, of_space=False)
    got = history[-1]
    lose(history, got.node, 0, got.end + 0.001)


def mark_early(history: History, node: str, made_there: bool) -> None:
    """The change is marked early at once, and not by an edge that has made it."""
    event = answering(history)
    try_once(history, event.value)
    got = delivery(history, SPACE, event.value)
    got.end, got.node, got.info["early"] = 0, node, True
    if made_there:
        event.node = node


SPOILS: dict[Excuse, tuple[str, Spoil]] = {
    Excuse.EDGE_LOST_IT: ("lost", partial(drop_after_loss, node="edge-9")),
    Excuse.CORE_NODE_LOST_IT: ("lost", partial(drop_after_loss, node="core-9")),
    Excuse.RETRY_OUTLIVED_CAUSE: ("order", drop_cause_of_retried),
    Excuse.NODE_WENT_BACK: ("if-match", match_twice_after_loss),
    Excuse.CLAIM_DECIDED_ALONE: ("claims", grant_twice_alone),
    Excuse.CLAIM_NEAR_FAULT: ("claims", grant_twice_after_fault),
    Excuse.OPENED_A_MOMENT_AGO: ("denied", partial(deny, node="edge-9", after=1, versioned=True)),
    Excuse.EDGE_CUT_OFF: ("denied-without-version", partial(deny_what_was_shown, node="edge-9")),
    Excuse.CORE_NODE_CUT_OFF: ("denied-without-version", partial(deny_what_was_shown, node="core-9")),
    Excuse.FILE_CAME_LATE: ("file", change_late_file),
    Excuse.RETRY_OF_LOST: ("follower-twice", deliver_twice_after_loss),
    Excuse.MOVED_TO_NODE_BEHIND: ("retry-delivered-twice", partial(deliver_twice_elsewhere, behind=True, keyed=False)),
    Excuse.AHEAD_OF_SPACE: ("space-follower-order", partial(mark_early, node="core-9", made_there=True)),
    Excuse.CAUSE_OVERDUE: ("space-follower-order", partial(mark_early, node="edge-9", made_there=False)),
}
NEAR_MISSES = {
    excuse: Spoiler(check, f"make a mistake beside the excuse {excuse.name}", spoil)
    for excuse, (check, spoil) in SPOILS.items()
}
