"""Checks of a session's texts in the end: each word is there once and whole, unless it was deleted.

After the loss of an edit, another edit may be listed as a conflict instead.
"""

from collections import Counter

from judge.checks.context import check_removable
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
        if pieces:
            verdict.fail("torn", f"{where} has the pieces {pieces}")
            continue
        listed = [edit for c in final.info.get("text_conflicts", {}).get(name, []) for edit in c["edits"]]
        if listed and not restored:
            verdict.fail("lost", f"{where} has lost no edit, and lists the conflicts {listed}")
            continue
        inserted = {word for edit in listed for word in edit.get("ins", "").split()}
        deletions = sum("del" in edit for edit in listed)  # a listed deletion does not name its word
        for word in sorted(expected):
            if words[word] and not facts.possible(word):
                verdict.fail("phantom", f"{word} in {where}")
            elif words[word] > 1 and facts.sites(word) > 1:
                verdict.second_effect(word, "retry-doubled", f"a word is {words[word]} times in {where}")
            elif words[word] > 1:
                verdict.fail("doubled", f"{word} is {words[word]} times in {where}: {facts.story(word)}")
            elif deletions and word in words and facts.possible("-" + word):
                deletions -= 1
            elif word in words or word not in inserted:
                check_removable(facts, verdict, word, word in words, f"word {word} in {where}")
