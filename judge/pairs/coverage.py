"""Checks that operations send what writes.txt says."""

import re
from pathlib import Path

from judge.pairs.clients import SPACE
from judge.pairs.step import Step

ENOUGH = 60  # steps, after which an operation has all but surely taken each of its doors


class Coverage:
    def __init__(self) -> None:
        table = Path(__file__).with_name("writes.txt").read_text()
        # For each write and its operation: how often that ran without sending it.
        self.unseen: dict[tuple[str, str], int] = dict.fromkeys(re.findall(r"(?m)^(\w+ \S+) +op (\w+)$", table), 0)

    def note(self, step: Step) -> None:
        for write, op in [line for line in self.unseen if line[1] == step.op]:
            pattern = write.replace("SESSION", "SPACE/sessions/{session}").replace("SPACE", SPACE)
            self.unseen[write, op] += 1
            if any(re.fullmatch(re.sub(r"\{\w+\}", "[^/]+", pattern), sent) for sent in step.sent):
                del self.unseen[write, op]

    def errors(self) -> list[str]:
        return [f"writes.txt: {op} does not send {write}" for (write, op), n in self.unseen.items() if n >= ENOUGH]
