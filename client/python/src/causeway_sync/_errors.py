"""Errors that calls raise."""

from collections.abc import Mapping
from typing import Any


class CausewayError(Exception):
    """Any error of this package."""

    def __reduce__(self) -> tuple[Any, ...]:
        """Unpickles without ``__init__``, whose parameters differ from ``args`` in subclasses."""
        return Exception.__new__, (type(self), *self.args), vars(self)


class Unreachable(CausewayError):
    """No node gave an answer. Whether a write was made is unknown; trying it again under its key is harmless."""


class ViewFailed(CausewayError):
    """An append is stored, but the read after it failed. Call ``for_model`` later, and do not append again."""


class OutboxFull(CausewayError):
    """A message was not taken: too much waits already."""


class Stopped(CausewayError):
    """An answer is no longer wanted, for example because a human has taken over. Let it end the handler."""


class AmbiguousResume(CausewayError):
    """A LangGraph thread waits for decisions in several branches, and a resume did not name one. Nothing has run."""

    def __init__(self, thread_id: str, checkpoint_ids: list[str]) -> None:
        self.thread_id, self.checkpoint_ids = thread_id, checkpoint_ids
        super().__init__(
            f"the thread {thread_id!r} went on at several sites, so the decision may be meant for another call. "
            f"These checkpoints wait for one: {', '.join(checkpoint_ids)}. "
            "Put one of them into the config as checkpoint_id, show its interrupt, and resume with that config"
        )


class StaleResume(CausewayError):
    """A LangGraph thread does not wait for the decision that a resume gave. Nothing has run."""

    def __init__(self, thread_id: str) -> None:
        self.thread_id = thread_id
        super().__init__(
            f"the thread {thread_id!r} does not wait for this decision: the interrupt was decided or cancelled, "
            "or has not reached this node. Read the state again. Continue a decided run with the input None. "
            "If a message was edited or redacted while the run waited, give new input to ask again"
        )


class UnmergedChannels(CausewayError):
    """Two branches of a LangGraph thread changed channels, and going on would drop one branch's updates."""

    def __init__(self, thread_id: str, channels: list[str]) -> None:
        self.thread_id, self.channels = thread_id, channels
        super().__init__(
            f"the thread {thread_id!r} went on at several sites, and a merge would drop one site's updates of: "
            f"{', '.join(channels)}. Give CausewaySaver channels=builder.channels to merge them by their reducers, "
            "and on_conflict for those that a reducer cannot merge. For this thread alone, or for a DeltaChannel, "
            "write these channels with update_state"
        )


class Problem(CausewayError):
    """An error answer of a node. Go by ``code``; docs/reference/errors.md lists them."""

    def __init__(self, status: int, body: Mapping[str, Any]) -> None:
        self.status = status
        self.body = body
        self.code: str = body.get("code", "")
        self.title: str = body.get("title", "")
        self.detail: str = body.get("detail", "")
        self.hint: str = body.get("hint", "")
        self.docs: str = body.get("docs", "")
        """The place in the manual that explains the code."""
        self.unheard: Unreachable | None = None
        """Set if some node could not be asked: it may know what the others do not."""
        text = f"{self.title} ({status} {self.code})"
        text += f": {self.detail}" if self.detail else ""
        text += f"; {self.hint}" if self.hint else ""
        super().__init__(text)
