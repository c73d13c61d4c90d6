"""Checks of a session's context in the end: counters, the set, and values."""

from collections import Counter, defaultdict

from judge.checks.facts import Facts
from judge.checks.verdict import Verdict
from judge.history import Event


def check(facts: Facts, verdict: Verdict, final: Event) -> None:
    where = f"{final.session} at {final.node}"
    check_counters(facts, verdict, final, where)
    check_set(facts, verdict, final, where)
    check_values(facts, verdict, final, where)


def check_counters(facts: Facts, verdict: Verdict, final: Event, where: str) -> None:
    """An addition that counts twice carries into another bit, so its own bit is missing."""
    counters = {key: number for key, number in final.info["context"].items() if key.startswith("n")}
    unexplained = dict(counters)
    for value, addition in facts.writes("add", final.session).items():
        counter, bit = addition.info["counter"], addition.info["by"]
        there = bool(counters.get(counter, 0) & bit) and facts.possible(value)
        verdict.require(value, there, f"addition of {bit} to {counter} in {where}")
        if there:
            unexplained[counter] -= bit
    if rest := {counter: number for counter, number in unexplained.items() if number}:
        verdict.fail("phantom", f"counters in {where} have more than was added: {rest}")


def check_set(facts: Facts, verdict: Verdict, final: Event, where: str) -> None:
    elements = Counter(final.info["context"].get("set", []))
    for element in sorted({*elements, *facts.writes("insert", final.session)}):
        what = f"element {element} in {where}"
        if elements[element] > facts.possible(element):
            verdict.fail("phantom", what)
        else:
            check_removable(facts, verdict, element, element in elements, what)


def check_removable(facts: Facts, verdict: Verdict, word: str, there: bool, what: str) -> None:
    """An element or a word is there unless it was removed, and is gone if its removal had seen it."""
    removal = "-" + word
    if not facts.possible(removal):
        verdict.require(word, there, what)
    elif there and (first := facts.tries(removal)[0]).ok and not first.behind:
        verdict.survives(word, removal, "retry-undoes-removal", "undead", what)


def check_values(facts: Facts, verdict: Verdict, final: Event, where: str) -> None:
    """A value is shown or listed as a conflict unless it was replaced, and is neither if it was."""
    puts = facts.writes("put", final.session)
    shown = {value for values in final.info["values"].values() for value in values}
    successors: dict[str, list[str]] = defaultdict(list)
    for value, put in puts.items():
        if facts.possible(value):
            for replaced in put.info["over"]:
                successors[replaced].append(value)
    for value in sorted(shown | set(puts)):
        what = f"value {value} in {where}"
        if value in shown and not facts.possible(value):
            verdict.fail("phantom", what)
        elif not successors[value]:
            verdict.require(value, value in shown, what)
        elif value in shown:
            for successor in successors[value]:
                if has_seen(puts[successor]):
                    verdict.survives(value, successor, "retry-undead", "undead", what)


def has_seen(put: Event) -> bool:
    """If-Match, or the answer, proves that the node had the values that the write was to replace."""
    return "match" in put.info or put.fresh
