"""Ways to spoil a history, each with the check that must notice it.

A spoiler takes the first fitting event. That is one of the rehearsal before the faults, which no fault excuses.
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import partial

from judge.api import Answer, Json, flaw
from judge.content import padded, unpadded
from judge.history import Event, History
from judge.world import ROAMING, STEADY, TEXTS, TOOLS

ROOM = STEADY[0]
SPACE = "default"
JSON = {"content-type": "application/json"}

Spoil = Callable[[History], None]


class NothingToSpoilError(Exception):
    """The history lacks an event of this kind."""


@dataclass
class Spoiler:
    check: str
    what: str
    spoil: Spoil


def first(history: History, kind: str, fits: Callable[[Event], object] = lambda event: event.ok) -> Event:
    for event in history:
        if event.kind == kind and fits(event):
            return event
    raise NothingToSpoilError(kind)


def write(history: History, kind: str, session: str = "") -> Event:
    return first(history, kind, lambda event: event.fresh and session in ("", event.session))


def finals(history: History, session: str) -> list[Json]:
    """What all nodes show in the end. A spoiler changes all, so that comparing the nodes does not find it."""
    return [event.info for event in history if event.kind == "final" and event.session == session]


def follower_of(history: History, topic: str) -> str:
    return first(history, "follow", lambda stay: stay.session == topic).who


def delivery(history: History, topic: str, value: str) -> Event:
    follower = follower_of(history, topic)
    return first(history, "got", lambda event: event.who == follower and event.value == value)


def retry(history: History, value: str) -> None:
    """Has another node take a write as new too."""
    tried = next(event for event in history if event.value == value and event.ok)
    history.append(replace(tried, node="edge-9", start=tried.end, end=tried.end + 0.001, replayed=False))


def try_once(history: History, value: str) -> None:
    """Takes away the retries of a write."""
    tried = next(event for event in history if event.value == value and event.fresh)
    history[:] = [event for event in history if event is tried or (event.kind, event.value) != (tried.kind, value)]


def set_retried(history: History, value: str, retried: bool) -> None:
    if retried:
        retry(history, value)
    else:
        try_once(history, value)


def drop_message(history: History, level: str = "", restored: bool = False) -> None:
    event = write(history, "append", ROOM)
    event.level = level or event.level
    for final in finals(history, ROOM):
        final["messages"] = [message for message in final["messages"] if message["word"] not in event.info["words"]]
    if level in ("core", "remote"):  # nothing but the level shows that the write had left its node
        history[:] = [other for other in history if other.kind not in ("got", "read", "own", "status")]
    if restored:
        history.append(Event("loss", node=event.node, value="restore", start=0, end=event.end + 0.001))


def ask_remote(history: History, level: str) -> None:
    """Has a write get this level, without a fallback, while the regions are apart."""
    event = write(history, "append", ROOM)
    event.level, event.info["short_of_remote"] = level, ""
    history.append(Event("fault", value="split-regions", start=0, end=event.end + 1, info={"healing": event.end + 1}))


def double_message(history: History, session: str, retried: bool) -> None:
    event = write(history, "append", session)
    set_retried(history, event.value, retried)
    for final in finals(history, session):
        final["messages"] += [message for message in final["messages"] if message["word"] == event.value]


def double_retried_message(history: History) -> None:
    event = first(history, "append", lambda event: event.fresh and event.session in ROAMING)
    double_message(history, event.session, retried=True)


def tear_batch(history: History) -> None:
    write(history, "append", ROOM).info["words"].append("missing")


def answering(history: History) -> Event:
    return first(history, "append", lambda event: event.fresh and event.session == ROOM and event.info["after"])


def reorder(history: History) -> None:
    value = answering(history).value
    for final in finals(history, ROOM):
        final["messages"].sort(key=lambda message: message["word"] != value)


def invent_message(history: History) -> None:
    for final in finals(history, ROOM):
        final["messages"].append({"word": "invented", "id": "invented", "parent": None})


def reverse_at_one_node(history: History) -> None:
    finals(history, ROOM)[0]["messages"].reverse()


def add_again(history: History, times: int) -> None:
    addition = write(history, "add", ROOM).info
    for final in finals(history, ROOM):
        final["context"][addition["counter"]] += times * addition["by"]


def empty_set(history: History) -> None:
    for final in finals(history, ROOM):
        final["context"]["set"] = []


def unremove(history: History, retried: bool) -> None:
    removal = write(history, "remove")
    element = removal.value.removeprefix("-")
    try_once(history, removal.value)
    set_retried(history, element, retried)
    for final in finals(history, removal.session):
        final["context"].setdefault("set", []).append(element)


def drop_values(history: History) -> None:
    put = first(history, "put", lambda event: event.fresh and event.info["over"])
    for final in finals(history, put.session):
        final["values"] = {}


def unreplace(history: History, retried: bool) -> None:
    put = first(history, "put", lambda event: event.fresh and event.info["over"])
    replaced = put.info["over"][0]
    set_retried(history, replaced, retried)
    for final in finals(history, put.session):
        final["values"][put.info["key"]].append(replaced)


def retype(history: History, replacement: str, retried: bool = False) -> None:
    """Puts a replacement in the place of a typed word; {} stands for the word."""
    deleted = {event.value for event in history if event.kind == "delete"}
    typed = first(history, "type", lambda event: event.fresh and "-" + event.value not in deleted)
    name = typed.info["text"]
    set_retried(history, typed.value, retried)
    history[:] = [event for event in history if event.kind != "loss"]  # a loss may excuse a missing word
    for final in finals(history, TEXTS):
        final["texts"][name] = final["texts"][name].replace(typed.value, replacement.replace("{}", typed.value))


def list_conflict(history: History) -> None:
    """Each text lists a conflict, although no edit was lost."""
    history[:] = [event for event in history if event.kind != "loss"]
    for final in finals(history, TEXTS):
        final["text_conflicts"] = {name: [{"edits": [{"pos": 0, "del": 1}]}] for name in final["texts"]}


def undelete(history: History) -> None:
    deletion = write(history, "delete")
    word = deletion.value.removeprefix("-")
    retry(history, word)
    for final in finals(history, TEXTS):
        final["texts"][deletion.info["text"]] += f"{word} "


def undo_move(history: History, retried: bool) -> None:
    """Shows a session as paused or ended that was made active again."""
    away: dict[str, Event] = {}
    for event in history:
        if event.kind == "move" and event.fresh and event.info["state"] != "active":
            away.setdefault(event.session, event)
    back = first(
        history,
        "move",
        lambda e: e.fresh and e.info["state"] == "active" and e.session in away and e.start > away[e.session].start,
    )
    set_retried(history, away[back.session].value, retried)
    for final in finals(history, back.session):
        final["state"] = away[back.session].info["state"]


def match_twice(history: History) -> None:
    put = first(history, "put", lambda event: event.fresh and "match" in event.info)
    history.append(replace(put, value="twin"))


def grant_twice(history: History, node: str = "") -> None:
    claim = first(history, "claim", lambda event: event.info.get("granted"))
    claim.info["decided"] = "core"
    history[:] = [event for event in history if event.kind != "fault"]
    history.append(replace(claim, value="twin", node=node or claim.node))


def drop_claim(history: History) -> None:
    claim = first(history, "claim", lambda event: event.info.get("granted"))
    for final in finals(history, TOOLS):
        final["tools"][claim.info["call"]] = {}


def miss_own(history: History) -> None:
    own = first(history, "own", lambda event: event.fresh)
    own.status, own.code = 404, "message_not_found"


def deliver_twice(history: History, kind: str, retried: bool, of_space: bool = True) -> None:
    event = write(history, kind, "" if of_space else ROOM)
    set_retried(history, event.value, retried)
    got = delivery(history, event.session.split("/")[0] if of_space else ROOM, event.value)
    history.append(replace(got, info=got.info | {"op": "edge-9~again.1"}))


def deliver_twice_elsewhere(history: History, behind: bool, keyed: bool) -> None:
    """Another node tells a retried message again. Only a node that is behind may, and only with the key."""
    value = write(history, "append", ROOM).value
    retry(history, value)
    got = delivery(history, ROOM, value)
    info = got.info | {"op": "edge-9~again.1", "streamed": False, "key": value if keyed else None}
    history.append(replace(got, node="edge-9", behind=behind, info=info))


def withhold(history: History, kind: str) -> None:
    history.remove(delivery(history, ROOM, write(history, kind, ROOM).value))


def deliver_answer_first(history: History, topic: str) -> None:
    delivery(history, topic, answering(history).value).end = 0


def mark_early_without_reason(history: History) -> None:
    got = delivery(history, SPACE, answering(history).value)
    got.end, got.node, got.info["early"] = 0, "edge-9", True


def deliver_removal_first(history: History) -> None:
    delivery(history, SPACE, write(history, "remove", ROOM).value).end = 0


def deny(history: History, node: str, after: float, versioned: bool = False, wiped: bool = False) -> None:
    """Has a node deny a session, some seconds after the core had the session."""
    opened = write(history, "open")
    opened.level = "core"
    at = opened.end + after
    if wiped:
        history.append(Event("loss", node=node, value="wipe", start=0, end=at - 0.01))
    denial = Event("read", "c0", node, opened.session, start=at, end=at, status=404, code="session_not_found")
    denial.info["versioned"] = versioned
    history.append(denial)


def deny_during_fault(history: History) -> None:
    """Has a node deny a session that it has served. A fault excuses only a node that never had the session."""
    opened = write(history, "open")
    history[:] = [event for event in history if event.kind != "loss"]
    history.append(Event("fault", value="cut-edge", start=opened.end, end=opened.end + 20, info={"nodes": []}))
    deny(history, opened.node, 10)


def answer_with(history: History, method: str, url: str, answer: Answer) -> None:
    history.append(Event(flaw(method, url, answer), node="edge-1", value=f"{method} {url}", status=answer.status))


def fail_inside(history: History) -> None:
    event = first(history, "read")
    event.status, event.code = 500, "internal"


def unerase(history: History) -> None:
    session = first(history, "erase").session
    first(history, "final", lambda final: final.session == session).status = 404


def keep_in_backup(history: History) -> None:
    first(history, "backup").info["sessions"].append(first(history, "erase").session)


def change_file(history: History) -> None:
    first(history, "final-file").info["sha"] = "0"


def lose_file(history: History, wipes: int, everywhere: bool = True) -> None:
    stored = write(history, "file", ROOM)
    history[:] = [event for event in history if event.kind != "loss"]
    for number in range(1, wipes + 1):
        history.append(Event("loss", node=f"core-{number}", value="wipe", start=0, end=stored.end + number))
    reads = [event for event in history if event.kind == "final-file" and event.value == stored.value]
    for read in reads if everywhere else reads[:1]:
        read.status = 503


def refuse_offline(history: History) -> None:
    history.append(Event("offline", "", "edge-9", ROOM, "/messages", status=503, code="file_away"))


def mark_offline(history: History) -> None:
    history.append(Event("offline", "", "edge-9", ROOM, "/messages", info={"marked": True, "announced": False}))


def reading_of(history: History, session: str) -> Event:
    return first(history, "readable", lambda reading: reading.session == session)


def hide_at_core(history: History) -> None:
    event = write(history, "append", ROOM)
    event.level = "core"
    reading = reading_of(history, ROOM)
    reading.info["words"] = [word for word in reading.info["words"] if word != event.value]


def large_value(history: History) -> Event:
    event = first(history, "put", lambda event: event.ok and event.info.get("large"))
    event.level = "core"
    return event


def show_nothing_after(history: History, event: Event) -> None:
    """Has a core node show a session without any content, after a write to it got level core."""
    for other in history:
        other.level = "core" if other is event else ""  # no other write may raise the violation
    history.append(Event("readable", "", "core-9", event.session, start=event.end + 1, info={"words": []}))


def retire_too_early(history: History) -> None:
    history.append(Event("retired", "", "edge-9", ROOM, info={"words": ["carried"]}))


def lose_content(history: History) -> None:
    event = large_value(history)
    history.append(Event("loss", node=event.node, value="restore", start=0, end=event.end + 0.001))
    history.append(Event("final-missing", "", "core-1", event.session, event.value))


def cut_content_short(history: History) -> None:
    said = write(history, "append", ROOM).value
    first(history, "read").info["words"] = [unpadded(padded(said)[:-2])]


def drop_label(history: History) -> None:
    history.append(replace(write(history, "append", ROOM), kind="label", value="twin", info={"labels": {"user": "a"}}))


def invent_label(history: History) -> None:
    for final in finals(history, ROOM):
        final["labels"] = {"user": "invented"}


def spare_labelled(history: History) -> None:
    labelled = first(history, "erase-label").info["labelled"]
    first(history, "final", lambda final: final.session in labelled).status = 404


def erase_other_customer(history: History) -> None:
    written = {event.session for event in history if event.kind == "put"}  # customers who stay
    session = first(history, "open", lambda event: "labels" in event.info and event.session in written).session
    first(history, "final", lambda final: final.session == session).status = 410


def raise_alarm(history: History) -> None:
    first(history, "status").info["modes"].append("op_lost")


def crash(history: History) -> None:
    history.append(Event("trouble", node="edge-1", value="ended by itself with code 2"))


def answered(method: str, url: str, answer: Answer) -> Spoil:
    return partial(answer_with, method=method, url=url, answer=answer)


SPOILERS = [
    Spoiler("lost", "drop a message", drop_message),
    Spoiler("lost", "drop a message of level core at a restored edge", lambda h: drop_message(h, "core", True)),
    Spoiler("lost", "drop a message that others had seen at a restored edge", lambda h: drop_message(h, "local", True)),
    Spoiler("doubled", "double a message", lambda h: double_message(h, ROOM, retried=False)),
    Spoiler("retry-doubled", "double a retried message", double_retried_message),
    Spoiler("torn", "keep a part of a batch", tear_batch),
    Spoiler("order", "reorder two messages", reorder),
    Spoiler("phantom", "invent a message", invent_message),
    Spoiler("diverged", "reverse a session at one node", reverse_at_one_node),
    Spoiler("lost", "drop an addition", lambda h: add_again(h, -1)),
    Spoiler("lost", "double an addition", lambda h: add_again(h, 1)),
    Spoiler("lost", "empty a set", empty_set),
    Spoiler("undead", "bring a removed element back", lambda h: unremove(h, retried=False)),
    Spoiler("retry-undoes-removal", "bring a retried element back", lambda h: unremove(h, retried=True)),
    Spoiler("lost", "drop the values", drop_values),
    Spoiler("undead", "bring a replaced value back", lambda h: unreplace(h, retried=False)),
    Spoiler("retry-undead", "bring a retried value back", lambda h: unreplace(h, retried=True)),
    Spoiler("lost", "drop a word of a text", lambda h: retype(h, "")),
    Spoiler("lost", "list an edit as a conflict without a loss", list_conflict),
    Spoiler("torn", "leave a piece of a word", lambda h: retype(h, "piece")),
    Spoiler("doubled", "double a word", lambda h: retype(h, "{} {}")),
    Spoiler("retry-doubled", "double a retried word", lambda h: retype(h, "{} {}", retried=True)),
    Spoiler("retry-undoes-removal", "bring a retried word back", undelete),
    Spoiler("lost", "drop a move of the state", lambda h: undo_move(h, retried=False)),
    Spoiler("retry-undoes-state", "bring a retried state back", lambda h: undo_move(h, retried=True)),
    Spoiler("if-match", "take two writes on one version", match_twice),
    Spoiler("claims", "grant a tool call twice at one node", grant_twice),
    Spoiler("claims", "grant a tool call twice by the core", lambda h: grant_twice(h, "edge-9")),
    Spoiler("lost", "drop a claim", drop_claim),
    Spoiler("read-your-writes", "miss an own message", miss_own),
    Spoiler("follower-twice", "deliver a message twice", lambda h: deliver_twice(h, "append", False, of_space=False)),
    Spoiler(
        "retry-delivered-twice",
        "deliver a retried message twice to a follower of its session",
        lambda h: deliver_twice(h, "append", True, of_space=False),
    ),
    *(
        Spoiler(
            "retry-delivered-twice",
            f"deliver a retried {kind} twice to a follower of its space",
            partial(deliver_twice, kind=kind, retried=True),
        )
        for kind in ("append", "add", "insert", "put", "type", "move")
    ),
    Spoiler(
        "retry-delivered-twice",
        "deliver a retried message again at a node that is not behind",
        partial(deliver_twice_elsewhere, behind=False, keyed=True),
    ),
    Spoiler(
        "retry-delivered-twice",
        "deliver a retried message again without its key",
        partial(deliver_twice_elsewhere, behind=True, keyed=False),
    ),
    Spoiler("follower-missed", "do not deliver a message", lambda h: withhold(h, "append")),
    Spoiler("follower-missed", "do not deliver an addition", lambda h: withhold(h, "add")),
    Spoiler("follower-order", "deliver an answer first", lambda h: deliver_answer_first(h, ROOM)),
    Spoiler("space-follower-order", "deliver an answer first in a space", lambda h: deliver_answer_first(h, SPACE)),
    Spoiler("space-follower-order", "mark a change early without a reason", mark_early_without_reason),
    Spoiler("space-follower-order", "deliver a removal before its insertion", deliver_removal_first),
    Spoiler("denied", "deny a session at an edge against a version", lambda h: deny(h, "edge-1", 1, versioned=True)),
    Spoiler("denied", "deny a session at a core node likewise", lambda h: deny(h, "core-1", 1, versioned=True)),
    Spoiler("denied", "deny a session at a node that is being filled", lambda h: deny(h, "core-1", 1, wiped=True)),
    Spoiler("denied-without-version", "deny a session that is not new", lambda h: deny(h, "edge-9", 10**9)),
    Spoiler("denied-without-version", "deny a session that the node has, during a fault", deny_during_fault),
    Spoiler("empty-200", "answer a read with nothing", answered("GET", "/v1/status", Answer(200))),
    Spoiler("empty-200", "answer with half a body", answered("GET", "/v1/status", Answer(200, JSON, b'{"node":'))),
    Spoiler(
        "empty-200", "answer a write without a version", answered("POST", "/messages", Answer(201, JSON, b'{"a":1}'))
    ),
    Spoiler("empty-200", "answer a follower with no stream", answered("GET", "/events?since=", Answer(200))),
    Spoiler("no-retry-after", "answer 503 without Retry-After", answered("POST", "/messages", Answer(503))),
    Spoiler("lost", "drop a message of level remote at a restored edge", lambda h: drop_message(h, "remote", True)),
    Spoiler("remote", "answer remote while the regions are apart", lambda h: ask_remote(h, "remote")),
    Spoiler("remote", "fall short of remote without a reason", lambda h: ask_remote(h, "core")),
    Spoiler("answer", "answer 500", fail_inside),
    Spoiler("erased", "bring an erased session back", unerase),
    Spoiler("erased", "keep its words in a backup", keep_in_backup),
    Spoiler("file", "change a file", change_file),
    Spoiler("lost", "lose a file after one wipe", lambda h: lose_file(h, 1)),
    Spoiler("lost", "lose a file at one node after two wipes", lambda h: lose_file(h, 2, everywhere=False)),
    Spoiler("file-lost-after-wipes", "lose a file after two wipes", lambda h: lose_file(h, 2)),
    Spoiler("offline-read", "refuse a read at a cut-off edge", refuse_offline),
    Spoiler("offline-read", "leave content out at a cut-off edge", mark_offline),
    Spoiler("core-readable", "hide a message of level core", hide_at_core),
    Spoiler("core-readable", "hide a large value of level core", lambda h: show_nothing_after(h, large_value(h))),
    Spoiler("core-readable", "hide an erasure of level core", lambda h: show_nothing_after(h, first(h, "erase"))),
    Spoiler("retired", "retire an edge before it has sent all", retire_too_early),
    Spoiler("lost", "lose a large value of level core at a restored edge", lose_content),
    Spoiler("phantom", "cut a large message short", cut_content_short),
    Spoiler("lost", "drop a change of labels", drop_label),
    Spoiler("phantom", "invent a label", invent_label),
    Spoiler("erased", "spare a session with an erased label", spare_labelled),
    Spoiler("lost", "erase a session with another label", erase_other_customer),
    Spoiler("alarm", "raise op_lost", raise_alarm),
    Spoiler("recovery", "have a node end by itself", crash),
]
