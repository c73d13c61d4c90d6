"""Which turns a node may store twice, because it cannot tell them from a program's own turns."""

from collections import Counter
from itertools import takewhile

from judge.api import Json
from judge.pairs.markers import marks
from judge.pairs.model import REPORT
from judge.pairs.program import WRAPPED
from judge.pairs.script import CUSTOMERS, Script
from judge.pairs.step import Step


def unsynced(t: Step) -> list[str]:
    """The markers at the end of the step's resent history that its session has never had at its site."""
    if t.speaker in CUSTOMERS:  # her token may not store answers
        return []
    seen = [e for e in t.script.ran if (e in t.script.done or e.doubled) and t.saw(e) and e.session == t.session]
    known = {mark for e in seen for mark in marks(e.original.turn) + e.doubled}
    return list(takewhile(lambda mark: mark not in known, reversed(marks(t.original.history))))[::-1]


def overtaken(t: Step) -> list[str]:
    """The markers that follow the session's last answer in the history, if the node can recognise no later answer.

    After a cut, a session can end with a turn that the program has before those of another site. The node recognises
    a later answer only together with its question.
    """
    if t.script.box != "chat":
        return []
    answers = {e.mark("b") for e in t.script.done if e.asks_model}
    last = [mark for mark in marks(t.before["messages"]) if mark in answers][-1:]
    known = answers - set(unsynced(t))
    history = t.original.history
    for at, message in reversed(list(enumerate(history))):
        if known.intersection(marks(message)) and not message["content"].startswith(WRAPPED):
            if marks(message) == last or t.history_away:
                return marks(history[at + 1 :])
            if at == 0 or history[at - 1]["content"].startswith(REPORT.split()[0]):
                return []
    return []


def may_double(t: Step) -> list[str]:
    """Both lists are ends of the history."""
    return max(unsynced(t), overtaken(t), key=len)


def doubled_by(t: Step) -> list[str]:
    """The markers of may_double that the step has added to its session."""

    def messages_in(view: Json) -> object:
        return view["chats"].get(t.session) if "chats" in view else view["messages"]

    if not t.original.history:
        return []
    if "history_away" in str(messages_in(t.after)):  # the tester cannot read what the site has stored
        return may_double(t)
    added = Counter(marks(messages_in(t.after))) - Counter(marks(messages_in(t.before)))
    return [mark for mark in may_double(t) if mark in added]


def copied_by_replacement(t: Step) -> list[str]:
    """The markers that a retried replacement stores as new: it has texts and no ids, and its site lacks those texts."""
    if not t.first or t.first.op != "replace" or t.idle:
        return []
    slots, here = t.script.slots, set(marks(t.before["messages"]))
    sent = [m for m in marks(t.first.before["messages"]) if m in slots and slots[m][1] in t.first.kept]
    lacking = {slots[m][1] for m in sent if m not in here}
    return sorted({mark for m in sent if slots[m][1] in lacking for mark in (m, slots[m][1][1])})


def doublers(s: Script, mark: str) -> list[Step]:
    return [e for e in s.ran if mark in e.doubled]
