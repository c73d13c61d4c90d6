"""The model that the tester's nodes call."""

import json

from judge.model import Model
from judge.pairs.markers import MARK

GREETING = "Welcome to the shop! How can I help you on this fine day?"
GREET = "Greet me."
REPORT = "Report what you got."


class Echo(Model):
    def answer(self, request: str) -> str:
        """Answers a question with that question's second marker, and "echo" with all markers that it was sent."""
        last = json.dumps(json.loads(request)["messages"][-1])
        got = " ".join(MARK.findall(request))
        if "echo" in last:
            return "seen " + got
        if GREET in last:
            return GREETING
        answer = "".join(m[:-2] + "bz" for m in MARK.findall(last)[-1:]) or "ok"
        if REPORT in last:  # backwards, so that the stored answer has no marker but its own
            return f"{answer} {got[::-1]}"
        return answer


def reported(answer: str) -> list[str]:
    """The markers that the model got, according to its answer to REPORT."""
    return MARK.findall(answer[::-1])
