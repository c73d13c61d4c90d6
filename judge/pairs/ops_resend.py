"""The turns of a program that resends its history to a named session."""

from itertools import takewhile
from urllib.parse import quote

from judge.api import Json
from judge.pairs.branches import on_replaced_branches
from judge.pairs.copies import copiers
from judge.pairs.excuses import Excuse
from judge.pairs.markers import marks
from judge.pairs.model import reported
from judge.pairs.program import COMPLETIONS, RESPONSES, answer_of, body_for, question, resent
from judge.pairs.reads import state
from judge.pairs.script import LONG
from judge.pairs.step import Step, op


@op("resend", 6)
def resend(t: Step) -> None:
    take_turn(t, stored=False)


@op("resend", 6)
def resend_stored(t: Step) -> None:
    take_turn(t, stored=True)


def take_turn(t: Step, stored: bool) -> None:
    # A site that has never seen a question of this chat stores the whole past, so it gets no turns of other sites.
    turns = [e for e in t.script.done if e.turn]
    seen = [e for e in turns if t.saw(e)]
    history = t.history = resent(t, turns, 0.4) if seen else []
    new = [*before_question(t, history), question(t)]
    instructions = [{"role": "system", "content": "Be brief."}] * t.rng.randrange(2)
    headers = {"Causeway-Session": quote(t.name), "Causeway-User": quote(t.name)}
    if stored:
        headers["Causeway-History"] = "stored"
    path = t.rng.choice([RESPONSES, COMPLETIONS])
    t.sent_ids = t.rng.random() < 0.5 and path == RESPONSES
    t.http("POST", path, body_for(path, instructions + history + new, t.sent_ids), headers)
    # A retry may go to any site, and may follow a removal. It must store the same messages there.
    t.keyed = t.keyed and len(new) == 1 and any(e.round < t.round for e in seen)
    if t.status != 200:
        if t.status != 409 and not t.script.is_away(t.answer):  # 409: a takeover, or an ended session
            t.script.fail("a turn is refused", str(t.answer))
        return
    t.turn = [*new, answer_of(t)]
    added = judge_added(t, new)
    got = reported(t.turn[-1]["content"])
    t.script.judged["the model gets the stored history" if stored else "the model gets the request's history"] += 1
    if stored:
        judge_stored_history(t, got, added)
    elif got != marks(history + new):
        t.script.fail("the model does not get the request's history", f"{t.mark()} came with {got}")


def judge_added(t: Step, new: list[Json]) -> list[str]:
    """Judges what the node has stored before the question. Returns the markers that the model must get as new."""
    if not t.history and len(new) == 1:
        return marks(new)
    shown = marks(state(t.script, t.node))
    certain = has_every_answer(t) and not follows_removal(t)
    if certain and (lost := [mark for mark in unsynced(t) if mark not in shown]):
        t.script.fail("an unsynced turn is not stored", f"{t.mark()} came with {lost}")
    # The node cannot always tell the program's own words from a removed message, or its own turn from a reworded one.
    if follows_removal(t) or (t.history and len(new) > 2 and not certain):
        for mark in marks(new[:-1]):
            if mark not in shown:
                t.script.excuse(Excuse.OWN_WORDS, mark)
                del t.wrote[mark]
    copied = [mark for mark in marks(t.history) if shown.count(mark) > marks(t.before).count(mark)]
    return copied + [mark for mark in marks(new) if mark in t.wrote]


def unsynced(t: Step) -> list[str]:
    """The markers at the end of the step's resent history that its session has never had at its site."""
    seen = [e for e in t.script.ran if (e in t.script.done or e.copied) and t.saw(e)]
    known = {mark for e in seen for mark in marks(e.original.turn) + e.copied}
    return list(takewhile(lambda mark: mark not in known, reversed(marks(t.original.history))))[::-1]


def has_every_answer(t: Step) -> bool:
    """Whether the history has each answer of the model that the site knows, word for word, in a single branch."""
    seen = [e.original for e in t.script.done if t.saw(e)]
    if t.history_away or any(e.op == "branch" for e in seen):
        return False
    return all(e.turn and e.turn[-1] in t.history for e in seen if e.asks_model)


def follows_removal(t: Step) -> bool:
    """Whether messages were removed, and the history lacks the last two turns, or those came before the removal."""
    seen = [e for e in t.script.done if t.saw(e)]
    removals = [e for e in seen if any(slot[:1] in ((), ("message",)) for _, slot in e.original.removed)]
    if t.script.style & LONG:  # the first messages have no markers
        removals += [e for e in seen if e.op in ("redis_pop", "compact")]
    turns = [e for e in seen if e.original.asks_model]
    last_two = turns[-2:]
    is_whole = all(e is e.original and e.turn and all(item in t.history for item in e.turn) for e in last_two)
    in_order = len(turns) > 1 and turns[-1].saw(turns[-2]) and all(turns[-2].saw(e) for e in removals + turns[:-2])
    return bool(removals) and not (is_whole and in_order)


def before_question(t: Step, history: list[Json]) -> list[Json]:
    """Now and then a chat arrives with a past, or the program adds words or a whole turn of its own."""
    if t.rng.random() < 0.6:
        return []
    if history and t.rng.random() < 0.5:
        return [{"role": "assistant", "content": t.writes("message", part="c")}]
    if not history and (t.script.style & LONG or any(t.saw(e) for e in t.script.ran)):
        return []  # only a first request is stored whole
    return [
        {"role": "user", "content": t.writes("message", part="c")},
        {"role": "assistant", "content": t.writes("message", part="d")},
    ]


def judge_stored_history(t: Step, got: list[str], new: list[str]) -> None:
    s, messages = t.script, t.before["messages"].get("messages", [])
    shown = marks(messages) + new
    # The messages only refer to files and to the results of claims.
    indirect = {mark for mark, (kind, _) in s.slots.items() if kind in ("file", "result")}
    extra = [m for m in got if got.count(m) > shown.count(m) and m not in indirect]
    if t.history_away:  # the model then gets the latest turns, which the tester could not read
        redacted = {slot[1] for e in s.done if t.saw(e) for how, slot in e.removed if how == "redact"}
        again = {mark for e in s.ran if e.first for mark in e.first.wrote}
        extra = [m for m in extra if m in redacted - again and not copiers(s, m)]
    if extra:
        s.fail("the model gets more than the stored history", f"{t.mark()} came with {extra}")
    said = marks([m.get("content") for m in messages if m["role"] in ("user", "assistant")])
    lacking = {m for m in said + new if m not in got}
    replaced = on_replaced_branches(s, messages)
    s.excuse(Excuse.REPLACED_BRANCH, *lacking & replaced)
    if lacking - replaced:
        s.fail("the model lacks stored history", f"{t.mark()} came without {sorted(lacking - replaced)}")
