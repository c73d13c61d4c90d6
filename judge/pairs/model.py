"""The model that the tester's nodes call."""

import json

from judge.model import Model
from judge.pairs.markers import MARK


class Echo(Model):
    def answer(self, request: str) -> str:
        """Answers "echo" with all markers that it was sent, and a question with that question's second marker."""
        last = json.dumps(json.loads(request)["messages"][-1])
        if "echo" in last:
            return "seen " + " ".join(MARK.findall(request))
        return "".join(m[:-2] + "bz" for m in MARK.findall(last)[-1:]) or "ok"
