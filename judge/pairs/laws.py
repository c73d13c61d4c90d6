"""The laws: for each step, for the final reads, and for copies."""

import json
import time
from collections import Counter
from datetime import datetime

from judge.api import Json
from judge.pairs.cluster import Node
from judge.pairs.doubling import doubled_by, doublers
from judge.pairs.draw import OPS
from judge.pairs.fate import EITHER, STAYS, fate, is_late_copy, key_is_free, most_shown
from judge.pairs.markers import OF_CLUSTER, OF_NODE, as_absent, difference, marks, without
from judge.pairs.reads import read
from judge.pairs.script import Script
from judge.pairs.step import Step
from judge.system import until

HISTORY = {"changes", "space changes", "copy", "export"}  # these may show overwritten values
INCIDENTAL = OF_NODE | {"updated_at", "missing_files"}


def judge_step(s: Script, t: Step, after: Json) -> None:
    old, new = without(t.before, INCIDENTAL), without(after, INCIDENTAL)
    if "history_away" in s.excused:  # the cut-off edge evicts large values, and a retry brings such a value back
        old, new = as_absent(old, new), as_absent(new, old)
    changed = difference(old, new)
    if t.status // 100 != 2:
        if t.asks_model or t.status == 0:  # during a takeover the question is stored
            s.unsure |= set(t.original.wrote)
            s.slots |= t.wrote
        elif changed and not (t.first and t.first.asks_model):
            s.fail("a refused call changes " + changed[0].split("/")[0], changed[1])
        s.refused |= {m for m, (kind, _) in t.wrote.items() if kind != "file"}
        return
    wrote = changed or t.before["session"].get("version") != after["session"].get("version")
    if t.first and wrote and key_is_free(t) and not is_late_copy(t):
        t.idle, t.renewed = False, True
        s.removed_files |= {f for f in s.files if f in str(t.request)}
        s.files = [f for f in s.files if f not in s.removed_files]
    if t.first and t.first.op == "replace" and not t.idle:
        # The request has texts and no ids. To a site that does not show such a message, the text is a new one.
        here = set(marks(t.before["messages"]))
        new = {s.slots[m][1] for m in marks(t.first.before["messages"]) if m not in here and m in s.slots}
        s.unsure |= {m for m, (_, slot) in s.slots.items() if slot in t.first.kept & new}
    if t.idle and changed:
        s.fail("a retry has an effect" if t.first else f"{t.op} changes {changed[0]}", changed[1])
        s.unsure |= set(s.slots)
    s.slots |= t.wrote
    t.doubled = doubled_by(t)
    s.done.append(t)
    if s.box == "chat":
        judge_expiry(t, t.before["session"], after["session"])


def judge_expiry(t: Step, old: Json, new: Json) -> None:
    """Only a deadline changes the expiry.

    A conversation that DEL emptied has one of a day, or that of a lock with its name, until the next write.
    """
    if "code" in old or "code" in new or OPS[t.original.op].family in ("deadline", "expire"):
        return
    if t.op in ("redis_clear", "redis_pop") or bool(old["expires_at"]) == bool(new["expires_at"]):
        return
    if not old["expires_at"]:
        t.script.fail("the expiry appears", t.op)
        return
    hours = (datetime.fromisoformat(old["expires_at"]).timestamp() - time.time()) / 3600
    seen = {e.op for e in t.script.done if t.saw(e)}
    of_lock = hours < 1 and "redis_lock" in seen
    if "redis_clear" not in seen or not (round(hours) == 24 or of_lock):
        t.script.fail("the expiry is lost", t.op)


def named_by_concurrent_removal(s: Script, mark: str) -> bool:
    kind, slot = s.slots[mark]
    clears = [e for e in s.done if e.does("clear")]
    return any(kind in ("member", "element") and ("overwrite", slot) in e.removed and e.beside(clears) for e in s.done)


def judge(s: Script, view: Json) -> None:
    found = {door: marks(value) for door, value in view.items()}
    main = "messages" if s.box == "chat" else "redis"
    home = {m for door in ("session", main, "text", "counter", "files", "tools") for m in found.get(door, [])}
    for mark, (kind, _) in s.slots.items():
        due, doors = fate(s, mark), [d for d in found if mark in found[d]]
        if due == STAYS and mark not in home:
            s.fail(f"lost: {kind}", f"{mark} is only in {doors}")
        if (
            due == STAYS
            and s.box != "chat"
            and mark in home
            and mark not in found[main] + found["counter"] + marks(view["session"].get("conflicts"))
        ):
            s.fail(f"hidden from Redis: {kind}", mark)
        if due == "clear" and any(how == "expire" for e in s.done for how, _ in e.removed):
            # Expired data stays until retention.
            doors = [d for d in doors if d != "space changes"]
        if due == "clear" and named_by_concurrent_removal(s, mark):
            doors = [d for d in doors if d not in ("changes", "space changes")]
        if due in ("overwrite", "last wins", "expire"):
            doors = [d for d in doors if d not in HISTORY and (due != "expire" or s.box == "chat" or d == main)]
        if due not in (EITHER, STAYS) and doors:
            s.fail(f"shown after {due}: {kind} in {doors[0]}", f"{mark} is in {doors}")
    for mark in s.refused - s.unsure & {m for some in found.values() for m in some}:
        s.fail("a refused write is shown", mark)
    for door in (main, "text", "counter"):
        for mark, count in Counter(found.get(door, [])).items():
            if count > 1 and mark not in s.unsure and count > most_shown(s, mark):
                s.fail(f"twice in {door}", mark)
    for door in (d for d in found if any(not m.startswith(f"q{s.number:04}") for m in found[d])):
        s.fail(f"another session's marker in {door}", "")
    if s.box == "chat":
        judge_doors(s, view, found)


def judge_doors(s: Script, view: Json, found: dict[str, list[str]]) -> None:
    messages = [m for m in view["messages"].get("messages", []) if not m.get("redacted")]
    said = {k for m in messages if m["role"] in ("user", "assistant") for k in marks(m.get("content"))}
    branched = any(e.op == "branch" for e in s.done)
    models = ["model", "anthropic", "gemini", "responses", "interactions", "mcp"] + ["model server"] * (
        "output" in view["model server"]
    )
    for door in ["linear", "search", "redis", "items", "copy", "export", "changes"] + models * (not branched):
        if (lacks := said - set(found[door])) and "PAD" not in json.dumps(messages):
            s.fail(f"{door} lacks a message", str(lacks))
            break
    single = [mark for mark in found["linear"] if not doublers(s, mark)]
    order = [e for k in single for e in s.done if k in e.wrote and e.wrote[k][0] == "message"]
    order = [e for e in order if e.op != "compact"]  # a summary stands before the messages that stay
    if (
        not branched
        and not any((e.kept and e.op == "replace") or e.first for e in s.done)
        and any(a.saw(b) for i, a in enumerate(order) for b in order[i + 1 :])
    ):
        s.fail("a message stands before one that its author had seen", str(found["linear"]))
    ids = {m["id"] for m in messages}
    # An expiry may be taken back, so followers are not judged after one.
    for who, follower in (("session", s.followed), ("space", s.mirror)):
        has = {i for i, live in follower.items() if live}
        if has != ids and not any(e.op == "expire" for e in s.done):
            s.fail(
                f"a follower of the {who} has too {'few' if ids - has else 'many'} messages",
                f"{len(has)} against {len(ids)}",
            )
    listed = [entry["id"] for entry in view["list"].get("sessions", [])]
    if listed != [s.name] * ("user" in view["session"].get("labels", {})):
        s.fail("the list by label differs", str(listed))


def compare(s: Script, node: Node, what: str) -> None:
    if what == "import" and "code" in s.final["session"]:
        return
    ignore = OF_CLUSTER if what == "import" else OF_NODE
    view: Json = {}

    def has_arrived() -> bool:
        nonlocal view
        view = read(s, node)
        return not away(view) or away({d: s.final[d] for d in view})

    # Files and history may be on their way. Judge the complete read, because an edge may evict a file right after it.
    until(has_arrived, 40)
    if node.drops_history and "search" in view:
        del view["search"]
    for door in view:
        if differs := difference(without({door: s.final[door]}, ignore), without({door: view[door]}, ignore)):
            s.fail(f"{what} differs: {differs[0]}", f"{node.name}: {differs[1]}")
            if door in ("session", "messages"):  # the other doors follow from these
                break


def away(view: Json) -> bool:
    return any(word in json.dumps(view) for word in ("missing_files", "_away"))
