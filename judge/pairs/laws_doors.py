"""The laws for a conversation's messages: all APIs and followers have them, and in causal order."""

from judge.api import Json
from judge.pairs.branches import on_replaced_branches
from judge.pairs.excuses import Excuse
from judge.pairs.fate import fate, tries_of
from judge.pairs.markers import marks
from judge.pairs.script import Script
from judge.pairs.step import Step

DOORS = ("linear", "search", "redis", "items", "copy", "export", "changes")
MODEL_DOORS = ("model", "anthropic", "gemini", "responses", "interactions", "mcp", "model server")


def judge_doors(s: Script, view: Json, found: dict[str, list[str]]) -> None:
    tree = view["messages"].get("messages", [])
    messages = [m for m in tree if not m.get("redacted")]
    said = {k for m in messages if m["role"] in ("user", "assistant") for k in marks(m.get("content"))}
    replaced = on_replaced_branches(s, tree)
    for door in DOORS + MODEL_DOORS:
        if door == "model server" and "output" not in view[door]:  # a takeover, or an ended session
            continue
        s.judged["an API shows a message"] += len(said)
        lacks = said - set(found[door])
        if door in MODEL_DOORS:
            s.excuse(Excuse.REPLACED_BRANCH, *lacks & replaced)
            lacks -= replaced
        if lacks:
            s.fail(f"{door} lacks a message", str(sorted(lacks)))
            break
    judge_order(s, found["linear"])
    judge_followers(s, view, {m["id"] for m in messages})
    listed = [entry["id"] for entry in view["list"].get("sessions", [])]
    s.judged["the list by label has the chat"] += 1
    if listed != [s.name] * ("user" in view["session"].get("labels", {})):
        s.fail("the list by label differs", str(listed))


def judge_followers(s: Script, view: Json, ids: set[str]) -> None:
    for who, follower in (("session", s.followed), ("space", s.mirror)):
        has = {i for i, live in follower.items() if live}
        if who == "space" and view["session"].get("code") == "session_expired":
            s.excuse(Excuse.EXPIRED, *has)
            continue
        s.judged["a follower ends with the chat's messages"] += 1
        if has != ids:
            s.fail(
                f"a follower of the {who} has too {'few' if ids - has else 'many'} messages",
                f"{len(has)} against {len(ids)}",
            )


def judge_order(s: Script, linear: list[str]) -> None:
    """Judges each pair of messages of which one had seen the other. Results of tools stand beside their calls."""
    slots = [s.slots[mark] for mark in linear if mark in s.slots and mark not in s.unsure]
    order = [slot[1] for kind, slot in slots if kind in ("message", "edit", "call")]
    tries = {mark: tries_of(s, mark) for mark in order}
    pairs = [(a, b) for a in tries for b in tries if a != b and follows(a, b, tries)]
    judged = 0
    for later, earlier in pairs:
        if excuse := excuse_for_order(s, later, earlier, tries):
            s.excuse(excuse, later)
            continue
        judged += 1
        if later not in order[order.index(earlier) :]:
            s.fail("a message stands before one that its author had seen", f"{later} before {earlier} in {order}")
    s.judged["order: pairs of messages"] += judged
    s.judged["order: pairs that are excused"] += len(pairs) - judged
    s.judged["order: chats that have such a pair"] += bool(pairs)
    s.judged["order: chats in which it was judged"] += bool(judged)


def follows(later: str, earlier: str, tries: dict[str, list[Step]]) -> bool:
    """Whether each attempt of one message had seen the other, or a single call has written its parts a and b."""
    if later[:-2] == earlier[:-2]:
        return (earlier[-2], later[-2]) == ("a", "b") and tries[later] == tries[earlier]
    return bool(tries[later]) and all(any(a.saw(b) for b in tries[earlier]) for a in tries[later])


def excuse_for_order(s: Script, later: str, earlier: str, tries: dict[str, list[Step]]) -> Excuse | None:
    if Excuse.UNKNOWN_COPY in (fate(s, later), fate(s, earlier)):  # what is shown may be the copy
        return Excuse.UNKNOWN_COPY
    if tries[later][0].original.op in ("compact", "replace"):
        return Excuse.SUMMARY_FIRST
    return None
