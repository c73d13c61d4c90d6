"""The laws for a shop, whose script has several sessions and several tokens."""

from judge.pairs.clients import SPACE, Client
from judge.pairs.copies import is_known_copy
from judge.pairs.excuses import Excuse
from judge.pairs.markers import marks
from judge.pairs.model import reported
from judge.pairs.script import CUSTOMERS, Script
from judge.pairs.step import Step


def judge_shop(s: Script, node: Client) -> None:
    for name, shown in s.final["chats"].items():
        judge_chat(s, name, shown)
    for customer in CUSTOMERS:
        judge_customer(s, node, customer)


def judge_chat(s: Script, name: str, shown: list[str]) -> None:
    steps = [e for e in s.done if e.session == name]
    if len({e.speaker for e in steps if e.turn}) > 1:
        s.fail("the turns of two tokens share a session", name)
    removed = {mark: how for e in steps for how, some in e.removed for mark in some}
    s.judged["a shop's turn is stored once, until it is removed"] += len({*shown, *removed})
    for mark in shown:
        if mark in s.unsure:
            continue
        if shown.count(mark) > 1:
            s.fail("a turn is stored twice", f"{mark} in {name}")
        if mark in removed and only_copy_removed(steps, mark) and not has_known_copies(steps, mark, removed):
            s.excuse(Excuse.UNKNOWN_COPY, mark)
        elif mark in removed:
            s.fail(f"shown after {removed[mark]}: turn", f"{mark} is in {name}")
    for e in steps:
        erased = any(r.does("erase") and not e.saw(r) for r in steps)
        for mark in e.wrote:
            if mark not in shown and mark not in removed and not erased:
                s.fail("lost: turn", f"{mark} is not in {name}")


def only_copy_removed(steps: list[Step], mark: str) -> bool:
    """Whether each removal of a marker was made at a site that had only a copy."""
    writers = [e for e in steps if mark in e.wrote] or [e for e in steps if mark in e.copied][:1]
    return not any(r.saw(w) for r in steps for w in writers if any(mark in some for _, some in r.removed))


def has_known_copies(steps: list[Step], mark: str, removed: dict[str, str]) -> bool:
    """Whether a chat has the original of a marker, and an id or a text ties each copy to it."""
    copiers = [e for e in steps if mark in e.copied]
    return any(mark in e.wrote for e in steps) and all(is_known_copy(mark, e, removed.__contains__) for e in copiers)


def judge_customer(s: Script, node: Client, customer: str) -> None:
    """A customer gets her own words and no others, from the model and from each read."""
    login, steps = s.logins[customer], [e for e in s.ran if e.speaker == customer]
    found = {
        "answers": marks([e.answer for e in steps]),
        "the model's input": [m for e in steps if e.turn for m in reported(e.turn[-1]["content"])],
        "search": marks(node.http("POST", SPACE + "/search", {"query": f"q{s.number:04}x", "limit": 100}, login)),
    }
    for name, shown in s.final["chats"].items():
        found[name] = marks(node.http("GET", f"{SPACE}/sessions/{name}/messages?view=tree&limit=200", None, login))
        if name.startswith(s.subject(customer)) and found[name] != shown:
            s.fail("a customer cannot read her own chat", name)
    s.judged["a customer gets only her own words"] += len(found)
    own = {mark for e in steps for mark in e.wrote}
    for door, some in found.items():
        if foreign := sorted(set(some) - own):
            s.fail("a customer reads another's words", f"{customer} finds {foreign} in {door}")
