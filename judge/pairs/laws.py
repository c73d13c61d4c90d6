"""The laws: for each step, for the final reads, and for copies."""

import json
import time
from collections import Counter
from datetime import datetime

from judge.api import Json
from judge.pairs.cluster import Node
from judge.pairs.copies import copied_by, copiers
from judge.pairs.draw import OPS
from judge.pairs.excuses import Excuse
from judge.pairs.fate import STAYS, fate, is_late_copy, key_is_free, tries_of
from judge.pairs.laws_doors import judge_doors
from judge.pairs.markers import OF_CLUSTER, OF_NODE, as_absent, difference, marks, without
from judge.pairs.reads import read
from judge.pairs.script import Script
from judge.pairs.step import Step
from judge.system import until

CHANGES = {"changes", "space changes"}
INCIDENTAL = OF_NODE | {"updated_at", "missing_files"}


def judge_step(s: Script, t: Step, after: Json) -> None:
    old, new = without(t.before, INCIDENTAL), without(after, INCIDENTAL)
    if t.history_away:
        s.excuse(Excuse.HISTORY_AWAY, t.mark())
    if "history_away" in s.errors_in_cut:  # the cut-off edge evicts large values, and a retry brings such a value back
        if as_absent(old, new) != old or as_absent(new, old) != new:
            s.excuse(Excuse.HISTORY_AWAY, t.mark())
        old, new = as_absent(old, new), as_absent(new, old)
    changed = difference(old, new)
    if t.status // 100 != 2:
        judge_refusal(s, t, changed)
        return
    wrote = changed or t.before["session"].get("version") != after["session"].get("version")
    if t.first and wrote and key_is_free(t) and not is_late_copy(t):
        t.idle, t.renewed = False, True
        s.removed_files |= {f for f in s.files if f in str(t.request)}
        s.files = [f for f in s.files if f not in s.removed_files]
    s.judged["a retry or an idle call changes nothing"] += t.idle
    if t.idle and changed:
        s.fail("a retry has an effect" if t.first else f"{t.op} changes {changed[0]}", changed[1])
        s.unsure |= set(s.slots)
    s.slots |= t.wrote
    t.copied = copied_by(t)
    s.done.append(t)
    if s.box == "chat":
        judge_expiry(t, t.before["session"], after["session"])


def judge_refusal(s: Script, t: Step, changed: tuple[str, str] | None) -> None:
    s.judged["a refused call changes nothing"] += 1
    if t.status == 0:  # the script has failed already
        s.unsure |= set(t.original.wrote)
        s.slots |= t.wrote
    elif t.original.asks_model and "taken_over" in str(t.answer):
        judge_takeover(s, t)
    elif changed:
        s.fail("a refused call changes " + changed[0].split("/")[0], changed[1])
    s.refused |= {m for m, (kind, _) in t.wrote.items() if kind != "file" and m not in t.kept_question}


def judge_takeover(s: Script, t: Step) -> None:
    """The turn stores its question, and may store what the program has put before the question."""
    before, after = Counter(marks(t.before["messages"])), Counter(marks(t.after["messages"]))
    question, new = t.original.mark(), set(t.original.wrote) - {t.original.mark("b")}
    if before - after or set(after - before) - new - set(marks(t.original.history)):
        s.fail("a refused call changes messages", f"{list(before)} against {list(after)}")
    t.kept_question = set(after - before) & new
    if not t.first or (t.history_away and (not t.idle or key_is_free(t))):
        t.kept_question |= new if t.history_away else {question}
    if t.first and t.kept_question and t.idle:
        if not key_is_free(t):
            s.fail("a retry has an effect", f"{question} is stored again")
        t.idle, t.renewed = False, True
    t.copied = copied_by(t)
    s.slots |= {mark: t.original.wrote[mark] for mark in t.kept_question}
    s.excuse(Excuse.TAKEN_OVER, *t.kept_question)


def judge_expiry(t: Step, old: Json, new: Json) -> None:
    """Only a deadline changes the expiry.

    A conversation that DEL emptied has one of a day, or that of a lock with its name, until the next write.
    """
    s = t.script
    if "code" in old or "code" in new or OPS[t.original.op].family in ("deadline", "expire"):
        return
    s.judged["only a deadline changes the expiry"] += 1
    if bool(old["expires_at"]) == bool(new["expires_at"]):
        return
    if t.op in ("redis_clear", "redis_pop") and not marks(t.after["messages"]):
        s.excuse(Excuse.EMPTIED, t.mark())
        return
    if not old["expires_at"]:
        s.fail("the expiry appears", t.op)
        return
    hours = (datetime.fromisoformat(old["expires_at"]).timestamp() - time.time()) / 3600
    seen = {e.op for e in s.done if t.saw(e)}
    of_lock = hours < 1 and "redis_lock" in seen
    if "redis_clear" in seen and (round(hours) == 24 or of_lock):
        s.excuse(Excuse.EMPTIED, t.mark())
    else:
        s.fail("the expiry is lost", t.op)


def judge(s: Script, view: Json) -> None:
    found = {door: marks(value) for door, value in view.items()}
    main = "messages" if s.box == "chat" else "redis"
    home = {m for door in ("session", main, "text", "counter", "files", "tools") for m in found.get(door, [])}
    for mark in found.get("copy", []):  # a call that is written again is a new one, and its id leads to no old result
        kind, slot = s.slots.get(mark, ("", ()))
        calls = tries_of(s, slot[1]) if kind == "result" else []
        if any(call.renewed and not w.saw(call) for call in calls for w in tries_of(s, mark)):
            home.add(mark)
    for mark in (mark for mark in s.slots if mark not in s.unsure):
        kind, _ = s.slots[mark]
        due, doors = fate(s, mark), [d for d in found if mark in found[d]]
        if isinstance(due, Excuse):
            s.excuse(due, mark)
            if due is Excuse.DEADLINE_HOLDS and "code" in view["session"] and not copiers(s, mark):
                judge_removed(s, mark, "expire", doors)
        elif due != STAYS:
            judge_removed(s, mark, due, doors)
        elif mark not in home:
            s.fail(f"lost: {kind}", f"{mark} is only in {doors}")
        elif s.box != "chat" and mark not in found[main] + found["counter"] + marks(view["session"].get("conflicts")):
            s.fail(f"hidden from Redis: {kind}", mark)
        s.judged["a marker stays"] += due == STAYS
    s.judged["a refused write is in no read"] += len(s.refused - s.unsure)
    for mark in s.refused - s.unsure & {m for some in found.values() for m in some}:
        s.fail("a refused write is shown", mark)
    for door in (main, "text", "counter"):
        for mark, count in Counter(found.get(door, [])).items():
            s.judged["a marker is shown once"] += 1
            if count > 1 and mark not in s.unsure:
                s.fail(f"twice in {door}", mark)
    for door in (d for d in found if any(not m.startswith(f"q{s.number:04}") for m in found[d])):
        s.fail(f"another session's marker in {door}", "")
    if s.box == "chat":
        judge_doors(s, view, found)


def judge_removed(s: Script, mark: str, how: str, doors: list[str]) -> None:
    s.judged["a removed marker is in no read"] += 1
    if how == "overwrite" and CHANGES.intersection(doors):
        s.excuse(Excuse.OVERWRITTEN, mark)
        doors = [door for door in doors if door not in CHANGES]
    if doors:
        s.fail(f"shown after {how}: {s.slots[mark][0]} in {doors[0]}", f"{mark} is in {doors}")


def compare(s: Script, node: Node, what: str) -> None:
    s.judged[f"{what} gives the same answers"] += 1
    if what == "import" and "code" in s.final["session"]:  # an export leaves the session out
        if shown := marks(read(s, node)):
            s.fail("import differs: it has an erased or expired session", str(shown))
        return
    ignore = OF_CLUSTER if what == "import" else OF_NODE
    if node.drops_history:  # its search says that it has left messages at the core, but must give the same hits
        ignore = ignore | {"complete", "omitted"}
    view: Json = {}

    def differences() -> dict[str, tuple[str, str]]:
        found = {d: difference(without({d: s.final[d]}, ignore), without({d: view[d]}, ignore)) for d in view}
        return {door: differs for door, differs in found.items() if differs}

    def has_arrived() -> bool:
        nonlocal view
        view = read(s, node)
        return not differences() or not away(view)

    # Files and history may be on their way. Judge the complete read, because an edge may evict a file right after it.
    until(has_arrived, 40)
    for door, (place, detail) in differences().items():
        s.fail(f"{what} differs: {place}", f"{node.name}: {detail}")
        if door in ("session", "messages"):  # the other doors follow from these
            break


def away(view: Json) -> bool:
    return any(word in json.dumps(view) for word in ("missing_files", "_away"))
