"""Checks of a session's messages in the end: each is there once, whole, and behind what its author had seen."""

from collections import Counter
from itertools import pairwise

from judge.checks.excuses import Excuse
from judge.checks.facts import Facts
from judge.checks.verdict import Verdict
from judge.history import Event


def check(facts: Facts, verdict: Verdict, final: Event) -> None:
    where = f"{final.session} at {final.node}"
    words = Counter(message["word"] for message in final.info["messages"])
    for word, times in words.items():
        if not facts.possible(word):
            verdict.fail("phantom", f"{word} in {where}: {facts.story(word)}")
        elif times > 1 and facts.sites(word) > 1:
            verdict.second_effect(word, "retry-doubled", f"a message is {times} times in {where}")
        elif times > 1:
            verdict.fail("doubled", f"{word} is {times} times in {where}: {facts.story(word)}")
    for value, first in facts.writes("append", final.session).items():
        there = [word in words for word in first.info["words"]]
        verdict.require(value, all(there), f"message {value} in {where}")
        if any(there) and not all(there):
            verdict.fail("torn", f"a part of {value} is in {where}")
    check_order(facts, verdict, final)


def check_order(facts: Facts, verdict: Verdict, final: Event) -> None:
    where = f"{final.session} at {final.node}"
    place = {message["word"]: number for number, message in enumerate(final.info["messages"])}
    for value, first in facts.writes("append", final.session).items():
        seen = first.info.get("after", []) if first.ok else []
        for before, word in [*((cause, value) for cause in seen), *pairwise(first.info["words"])]:
            if word not in place:
                continue
            verdict.checked["pairs of messages in causal order"] += 1
            if before in place:
                if place[before] > place[word]:
                    verdict.fail("order", f"{word} stands before {before} in {where}")
            elif not first.behind or before in first.info["words"]:  # a node that is behind may never get the cause
                retried = facts.sites(value) > 1 and facts.undone(first)
                verdict.fail_unless(retried, Excuse.RETRY_OUTLIVED_CAUSE, "order", f"{word} lacks {before} in {where}")
