"""Errors that calls raise."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


class CausewayError(Exception):
    """Any error of this package."""


class Unreachable(CausewayError):
    """No node gave an answer. Whether a write was made is unknown; trying it again under its key is harmless."""


class OutboxFull(CausewayError):
    """A message was not taken: too much waits already."""


class Stopped(CausewayError):
    """An answer is no longer wanted, for example because a human has taken over. Let it end the handler."""


class Problem(CausewayError):
    """An error answer of a node. Go by ``code``; docs/API.md lists them."""

    def __init__(self, status: int, body: Mapping[str, Any]) -> None:
        self.status = status
        self.body = body
        self.code: str = body.get("code", "")
        self.title: str = body.get("title", "")
        self.detail: str = body.get("detail", "")
        self.hint: str = body.get("hint", "")
        self.unheard: Unreachable | None = None
        """Set if some node could not be asked: it may know what the others do not."""
        text = f"{self.title} ({status} {self.code})"
        text += f": {self.detail}" if self.detail else ""
        text += f"; {self.hint}" if self.hint else ""
        super().__init__(text)
