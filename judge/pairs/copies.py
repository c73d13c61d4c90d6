"""The copies that a site stores of messages which it lacks. None may be left after the sync."""

from collections import Counter
from collections.abc import Callable

from judge.api import Json
from judge.pairs.markers import marks
from judge.pairs.script import Script
from judge.pairs.step import Step


def copied_by(t: Step) -> list[str]:
    """The markers of earlier steps that a resent history or a retried replacement has added to its site's session."""

    def messages_in(view: Json) -> object:
        return view["chats"].get(t.session) if "chats" in view else view["messages"]

    sent = marks(t.original.history)
    if t.first and t.first.op == "replace" and not t.idle:
        slots = t.script.slots
        sent = [m for m in marks(t.first.before["messages"]) if m in slots and slots[m][1] in t.first.kept]
    if not sent or "history_away" in str(messages_in(t.after)):  # the tester cannot read what the site has stored
        return sent
    added = Counter(marks(messages_in(t.after))) - Counter(marks(messages_in(t.before)))
    return [mark for mark in sent if mark in added]


def copiers(s: Script, mark: str) -> list[Step]:
    return [e for e in s.ran if mark in e.copied]


def other_half(mark: str) -> str:
    """The marker of the model's answer to a question, and the reverse. A program's own words have none."""
    return {"a": mark[:-2] + "bz", "b": mark[:-2] + "az"}.get(mark[-2], "")


def is_known_copy(mark: str, copier: Step, removed: Callable[[str], bool]) -> bool:
    """Whether the copy of a turn's message names its original by the answer's item id, or the other half shows it."""
    request, half = copier.original, other_half(mark)
    answer = mark if mark[-2] == "b" else half
    if request.sent_ids and any("id" in m and answer in marks(m) for m in request.history):
        return answer in copier.copied
    return bool(request.history) and half in copier.copied and not removed(half)
