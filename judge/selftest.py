"""Shows that the checks can fail: spoils a history in many ways, and expects the right violation of each."""

import pickle

from judge.checks import examine
from judge.checks.excuses import Excuse, unfounded
from judge.checks.verdict import CHECKS
from judge.history import History
from judge.near_misses import NEAR_MISSES
from judge.spoilers import SPOILERS, NothingToSpoilError

ALL = [*SPOILERS, *NEAR_MISSES.values()]


def passes(history: History) -> bool:
    """Prints what is wrong with the judge, and says whether nothing is."""
    problems = [f"{excuse.page} does not say: {excuse.value.words}" for excuse in unfounded()]
    problems += [f"no spoiler for {check}" for check in CHECKS if all(check != s.check for s in SPOILERS)]
    problems += [f"no near miss for {excuse.name}" for excuse in Excuse if excuse not in NEAR_MISSES]
    missed = unnoticed(history)
    for problem in dict.fromkeys(problems + missed):
        print(f"self-test: {problem}")
    print(f"self-test: {len(ALL) - len(missed)} of {len(ALL)} spoiled histories noticed")
    return not problems and not missed


def unnoticed(history: History) -> list[str]:
    history = sorted(history, key=lambda event: event.end)
    before = examine(history).violations
    original = pickle.dumps(history)
    missed = []
    for spoiler in ALL:
        spoiled: History = pickle.loads(original)
        try:
            spoiler.spoil(spoiled)
        except NothingToSpoilError as error:
            missed.append(f"CANNOT {spoiler.what}: the history has no fitting {error}")
            continue
        found = examine(spoiled).violations.get(spoiler.check, [])
        if not set(found) - set(before.get(spoiler.check, [])):
            missed.append(f"NOT NOTICED by {spoiler.check}: {spoiler.what}")
    return missed
