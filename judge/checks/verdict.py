"""What the checks have found: violations by check, and excuses by reason."""

from collections import Counter

from judge.checks.excuses import Excuse
from judge.checks.facts import Facts

# judge/README.md says what each means.
CHECKS = (
    "lost",
    "file-lost-after-wipes",
    "phantom",
    "doubled",
    "torn",
    "order",
    "undead",
    "diverged",
    "retry-doubled",
    "retry-delivered-twice",
    "retry-undoes-removal",
    "retry-undead",
    "retry-undoes-state",
    "follower-twice",
    "follower-missed",
    "follower-order",
    "space-follower-order",
    "read-your-writes",
    "if-match",
    "claims",
    "remote",
    "offline-read",
    "core-readable",
    "retired",
    "erased",
    "file",
    "denied",
    "denied-without-version",
    "empty-200",
    "no-retry-after",
    "answer",
    "alarm",
    "recovery",
)


class Verdict:
    def __init__(self, facts: Facts) -> None:
        self.facts = facts
        self.violations: dict[str, list[str]] = {}
        self.excuses: Counter[Excuse] = Counter()
        self.checked: Counter[str] = Counter()

    def fail(self, check: str, text: str) -> None:
        if check not in CHECKS:
            raise ValueError(f"no such check: {check}")
        self.violations.setdefault(check, []).append(text)

    def excuse(self, excuse: Excuse) -> None:
        self.excuses[excuse] += 1

    def fail_unless(self, excused: object, excuse: Excuse, check: str, text: str) -> None:
        if excused:
            self.excuse(excuse)
        else:
            self.fail(check, text)

    def require(self, word: str, there: bool, what: str, check: str = "lost") -> None:
        """An acknowledged write must have its effect, unless nothing shows that it left a node which lost it."""
        if there:
            return
        if self.facts.safe(word):
            self.fail(check, f"{what} is missing: {self.facts.story(word)}")
        elif first := self.facts.acknowledged(word):
            self.excuse(Excuse.CORE_NODE_LOST_IT if first.node.startswith("core") else Excuse.EDGE_LOST_IT)

    def second_effect(self, word: str, check: str, text: str) -> None:
        """A write that went to two nodes under one key has had two effects."""
        self.fail(check, f"{text}. Tries of {word}: {self.facts.story(word)}")

    def survives(self, word: str, later: str, retry_check: str, check: str, text: str) -> None:
        """The effect of a write is there although the acknowledged write `later` had seen it and took it away."""
        facts = self.facts
        if not facts.safe(later):
            self.require(later, False, text)
        elif facts.sites(word) > 1:
            self.second_effect(word, retry_check, f"{text}, in spite of {later} ({facts.story(later)})")
        else:
            self.fail(check, f"{text} ({facts.story(word)}), in spite of {later} ({facts.story(later)})")
