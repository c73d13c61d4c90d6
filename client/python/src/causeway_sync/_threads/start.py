"""Finds out why a state is read: for a run with new input, for a resume, or for ``get_state``. Also finds the
channels of the graph that reads it.

LangGraph does not tell a checkpointer, so this module looks at the call stack. Approvals do not depend on that: a
caller that is not recognised gets the state at which the run paused.
"""

import inspect
import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from functools import wraps
from types import FrameType
from typing import Any

from langchain_core.runnables import RunnableConfig

from .internals import check_internals, unsupported

CALLER = "__causeway_caller"  # the key of "configurable" that carries the caller through a subclass
CHANNELS = "__causeway_channels"  # the key of "configurable" that has the channels of the calling graph
INTERRUPT_ID = re.compile("[0-9a-f]{32}")
DEPTH = 12  # frames between LangGraph's loop and the checkpointer, with room for wrappers and tracing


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


class View:
    """A call of ``get_state``, whose result no run continues."""


def caller_of(config: RunnableConfig) -> Start | View | None:
    """Who is reading the state with this config, or None if that is not known."""
    noted = config["configurable"].get(CALLER)
    return noted if isinstance(noted, Start | View) else _on_stack()


def with_channels(config: RunnableConfig) -> RunnableConfig:
    """Adds the channels of the graph that is reading a state to the config, if they can be found."""
    for frame in _frames_of_langgraph():
        reader = frame.f_locals.get("self")  # a run's loop, or a graph
        channels = getattr(reader, "specs", None) or getattr(reader, "channels", None)
        if isinstance(channels, Mapping):
            return {**config, "configurable": {CHANNELS: channels, **config.get("configurable", {})}}
    return config


def _frames_of_langgraph() -> Iterator[FrameType]:
    """Yields LangGraph's frames among the callers, the nearest first."""
    frame = inspect.currentframe()
    for _ in range(DEPTH + 1):
        if not frame or not (frame := frame.f_back):
            return
        if frame.f_globals.get("__name__", "").startswith("langgraph.pregel"):
            yield frame


def _on_stack() -> Start | View | None:
    for frame in _frames_of_langgraph():
        check_internals()
        if frame.f_code.co_name in ("get_state", "aget_state"):
            return View()
        if frame.f_code.co_name not in ("__enter__", "__aenter__"):
            break
        loop: Any = frame.f_locals.get("self")
        if not hasattr(loop, "input"):
            raise unsupported("the field input of its loop")
        return Start(loop.input)
    return None


def noting_caller(method: Callable[..., Any]) -> Callable[..., Any]:
    """Wraps a subclass's ``get_tuple`` or ``aget_tuple``, which may go on in another thread or task."""

    @wraps(method)
    def read(self: object, config: RunnableConfig, *args: Any, **kwargs: Any) -> Any:
        if caller := _on_stack():
            config = {**config, "configurable": {**config.get("configurable", {}), CALLER: caller}}
        return method(self, with_channels(config), *args, **kwargs)

    @wraps(method)
    async def read_async(*args: Any, **kwargs: Any) -> Any:
        return await read(*args, **kwargs)

    return read_async if inspect.iscoroutinefunction(method) else read
