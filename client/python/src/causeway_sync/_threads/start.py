"""Finds out how a run begins: with new input, or with a decision."""

from __future__ import annotations

import inspect
import re
from dataclasses import dataclass
from typing import Any

from langchain_core.runnables import RunnableConfig

INTERRUPT_ID = re.compile("[0-9a-f]{32}")
DEPTH = 12  # frames between LangGraph's loop and the checkpointer, with room for subclasses and tracing


@dataclass(frozen=True)
class Start:
    """The first argument of ``invoke``."""

    input: Any

    @property
    def resumes(self) -> bool:
        return self.input is None or type(self.input).__name__ == "Command"

    @property
    def decisions(self) -> dict[str, Any]:
        """By the id of the interrupt, or by "" if the resume names none."""
        resume = getattr(self.input, "resume", None) if self.resumes else None
        if isinstance(resume, dict) and all(INTERRUPT_ID.fullmatch(str(key)) for key in resume):
            return resume
        return {} if resume is None else {"": resume}

    def abandons_calls(self, channel: str) -> bool:
        """Whether this is new input that neither answers nor removes tool calls."""
        update = self.input.get(channel) if isinstance(self.input, dict) else getattr(self.input, channel, None)
        kinds = (
            one.get("role", one.get("type")) if isinstance(one, dict) else getattr(one, "type", "")
            for one in (update if isinstance(update, list) else [update])
        )
        return not self.resumes and not any(kind in ("tool", "remove") for kind in kinds)


def start_of(config: RunnableConfig) -> Start | None:
    """The start of the run that is loading its state with this config. It is None for other reads.

    HAZARD: this reads the calling loop's private fields. LangGraph passes no input to a checkpointer, and a resume by
    id that matches nothing makes no further call. If the fields change, the result is None and test_approvals.py fails.
    """
    frame = inspect.currentframe()
    for _ in range(DEPTH):
        if not frame or not (frame := frame.f_back):
            break
        if frame.f_code.co_name in ("__enter__", "__aenter__"):
            loop: Any = frame.f_locals.get("self")
            if getattr(loop, "checkpoint_config", None) is config and hasattr(loop, "input"):
                return Start(loop.input)
    return None
