"""Checks of a session's texts in the end: each word is there once and whole, unless it was deleted."""

from collections import Counter

from judge.checks.context import check_removable
from judge.checks.excuses import Excuse
from judge.checks.facts import Facts
from judge.checks.verdict import Verdict
from judge.history import Event, group


def check(facts: Facts, verdict: Verdict, final: Event) -> None:
    texts: dict[str, str] = final.info.get("texts", {})
    typed = group(facts.writes("type", final.session).values(), lambda event: event.info["text"])
    for name in sorted({*texts, *typed}):
        where = f"text {name} of {final.session} at {final.node}"
        words = Counter(texts.get(name, "").split())
        expected = {event.value for event in typed[name]}
        pieces = [word for word in words if word not in expected]
        restored = any(facts.restored_at(value) or facts.restored_at("-" + value) for value in expected)
        if pieces and not restored:
            verdict.fail("torn", f"{where} has the pieces {pieces}")
            continue
        for _ in pieces:
            verdict.excuse(Excuse.EDIT_ELSEWHERE)
        for word in sorted(expected):
            if words[word] and not facts.possible(word):
                verdict.fail("phantom", f"{word} in {where}")
            elif words[word] > 1 and facts.sites(word) > 1:
                verdict.second_effect(word, "retry-doubled", f"a word is {words[word]} times in {where}")
            elif words[word] > 1:
                verdict.fail("doubled", f"{word} is {words[word]} times in {where}: {facts.story(word)}")
            elif pieces and (word in words) == facts.possible("-" + word):
                verdict.excuse(Excuse.EDIT_ELSEWHERE)  # a misplaced edit may have broken the word, or missed it
            else:
                check_removable(facts, verdict, word, word in words, f"word {word} in {where}")
