"""Findings, and the search for their smallest scripts."""

import random
from typing import Self

from judge.api import Json
from judge.pairs.draw import LIFE, OPS, families
from judge.pairs.markers import MARK
from judge.pairs.script import Script


class Finding:
    """A script that breaks a law. Smaller variants of it ride along with the following batches."""

    def __init__(self, law: str, script: Script, ops: int) -> None:
        self.law, self.ops, self.small = law, ops, False
        self.spare = 0  # batches in a row in which no variant failed
        self.tried: list[Script] = []
        self.take(script)

    def take(self, s: Script) -> None:
        self.script, self.detail, self.log = Script(s.box, s.style, s.steps), s.failures[self.law], s.log

    def explains(self, law: str, s: Script) -> bool:
        mine, its = families(self.script) - {"say"}, families(s)
        return law == self.law and (mine <= its if self.small else bool(mine & LIFE) <= bool(its & LIFE))

    def variants(self, rng: random.Random) -> list[Script]:
        s, n = self.script, len(self.script.steps)
        drops = [{i} for i in range(n)] if n <= 8 else []
        drops += (
            [
                {i for i in range(n) if s.steps[i].round in rounds}
                for rounds in ((2, 3, 4), (0, 1, 2), (1, 2, 4), (0, 2, 4))
            ]
            if n > 8
            else []
        )
        if n > 3:  # keep the step that the failure names, and drop others by chance
            named = {int(m[6:8]) for m in MARK.findall(self.detail)[:1]}
            drops += [
                {
                    i
                    for i in range(n)
                    if i not in named and rng.random() < p * (0.5 if OPS[s.steps[i].op].family in LIFE else 1)
                }
                for p in ((0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9) if n > 8 else (0.4, 0.6, 0.8))
            ]
        self.tried = [
            Script(s.box, s.style, [x for i, x in enumerate(s.steps) if i not in d])
            for d in {frozenset(d) for d in drops if d}
        ]
        return self.tried

    def shrink(self) -> None:
        failing = [s for s in self.tried if self.law in s.failures]
        self.spare = 0 if failing else self.spare + 1
        if failing:
            self.take(min(failing, key=lambda s: len(s.steps)))
        self.small = self.spare >= (1 if len(self.script.steps) <= 8 else 2)

    def record(self) -> Json:
        s = self.script
        return {
            "law": self.law,
            "after_ops": self.ops,
            "shrunk": self.small,
            "detail": self.detail,
            "log": self.log,
            "script": [s.box, s.style, s.steps],
        }

    @classmethod
    def load(cls, record: Json) -> Self:
        script = Script(*record["script"])
        script.failures, script.log = {record["law"]: record["detail"]}, record["log"]
        finding = cls(record["law"], script, record["after_ops"])
        finding.small = record["shrunk"]
        return finding
