"""Ways to spoil the answers that a script gets, as a node with a mistake would give them."""

import json
from collections.abc import Callable
from typing import Any

from judge.pairs.clients import Reply
from judge.pairs.script import Script

Spoil = Callable[[Script, str, Any], Any]  # gets a door and its content, and returns the spoiled content


class Spoiled(Script):
    """A script whose reads are spoiled from its last step on."""

    def __init__(self, plan: Script, spoil: Spoil) -> None:
        super().__init__(plan.box, plan.style, plan.steps)
        self.spoil = spoil

    def get(self, door: str, answer: Reply) -> Any:
        content = super().get(door, answer)
        return self.spoil(self, door, content) if len(self.ran) == len(self.steps) else content


def show(step: int, at: str, part: str = "a") -> Spoil:
    """A door shows the marker of a step once more."""

    def spoil(s: Script, door: str, content: Any) -> Any:
        if door != at:
            return content
        mark = s.ran[step].mark(part)
        return [*content, mark] if isinstance(content, list) else content | {"spoiled": mark}

    return spoil


def hide(step: int, at: str = "") -> Spoil:
    """A door, or each door, lacks the marker of a step."""

    def spoil(s: Script, door: str, content: Any) -> Any:
        return json.loads(json.dumps(content).replace(s.ran[step].mark(), "")) if at in ("", door) else content

    return spoil


def swap(first: int, second: int) -> Spoil:
    """The list of messages has the markers of two steps in each other's places."""

    def spoil(s: Script, door: str, content: Any) -> Any:
        a, b = s.ran[first].mark(), s.ran[second].mark()
        swapped = a.join(part.replace(a, b) for part in json.dumps(content).split(b))
        return json.loads(swapped) if door == "linear" else content

    return spoil


def add_expiry(_: Script, door: str, content: Any) -> Any:
    return content | {"expires_at": "2999-01-01T00:00:00Z"} if door == "session" else content
