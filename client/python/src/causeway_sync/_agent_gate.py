"""The gate in the tools of the Agents SDK, for the calls of a run that goes on after its approvals.

No run option reaches the tools behind hand-offs and in agents as tools. So each approved tool gets a last input
guardrail, which claims the call, and a first output guardrail, which sees it end. Outside `resume` both do nothing.
"""

import functools
import json
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from copy import deepcopy
from dataclasses import dataclass, field
from typing import Any, Literal

from agents import (
    FunctionTool,
    ModelBehaviorError,
    ToolGuardrailFunctionOutput,
    ToolInputGuardrail,
    ToolInputGuardrailData,
    ToolOutputGuardrail,
    ToolOutputGuardrailData,
    function_tool,
)
from agents.function_schema import function_schema
from agents.tool_context import ToolContext

from . import _gate
from ._approvals import BEGUN, ENDED, Approval, State, arguments_to_run, ending_text, refusal_text, verdict_of
from ._both import Both
from ._changes import misfit_text
from ._core import Steps
from ._gate import Ruling
from ._session import SessionCalls

NAME = "causeway"  # of the guardrails
INVALID = "This call was not run, because its arguments are invalid."
# The results of claims. A tool's own result is only in the history, where a redaction reaches it.
RAN = "This call has run. Its result was lost."
HANDED = "This call was handed to its tool. Its outcome is not known."


class Halted(Exception):
    """Ends a run before it stores a result, because one of its calls has to wait."""


@dataclass
class Passage:
    """The way of one decided call through the gate."""

    approval: Approval
    strict: bool  # it waits until no other site can run it
    tools: list[FunctionTool] = field(default_factory=list)  # that have the guardrails; none for a hosted tool
    ruling: Ruling | None = None
    stage: Literal["outside", "entered", "ended"] = "outside"

    @property
    def is_granted(self) -> bool:
        return self.ruling is not None and self.ruling.kind == "run"

    @property
    def refusal(self) -> str | None:
        """What the model gets in place of a run, or None if the call may still run."""
        if self.ruling and not self.is_granted:
            return str(self.ruling.result)
        if verdict_of(self.approval) == "refuse":
            return refusal_text(self.approval)
        if "outcome" in self.approval:
            is_unrun = self.approval["outcome"]["state"] in ("expired", "dropped")
            return ending_text(self.approval) if is_unrun else BEGUN
        return None

    @property
    def seen(self) -> State | None:
        """The outcome of a call that was begun, here or before."""
        if self.stage == "ended":
            return "ran" if self.tools else "handed"
        if self.ruling and self.ruling.kind == "done":
            return "handed" if self.ruling.result == HANDED else "ran"
        return "unknown" if self.stage == "entered" or (self.ruling and self.ruling.kind == "begun") else None


class Gate:
    """The passages of one attempt at a run, by the ids of their calls."""

    def __init__(self, both: Both, calls: SessionCalls, passages: dict[str, Passage], patience: float) -> None:
        self.both, self.calls, self.passages, self.patience = both, calls, passages, patience
        self.halt: Ruling | None = None  # why the run cannot go on now
        self.error: Exception | None = None  # of a request in a guardrail, which an agent as a tool would hide

    @contextmanager
    def open(self) -> Iterator[None]:
        """Lets the guardrails act. A tool without them counts as entered from now on."""
        for passage in self.passages.values():
            if passage.is_granted and not passage.tools:
                passage.stage = "entered"
        token = _current.set(self)
        try:
            yield
        finally:
            _current.reset(token)
        self.check()

    def check(self) -> None:
        if self.error or self.halt:
            raise self.error or Halted

    def ask(self, passage: Passage) -> Steps[None]:
        """Claims a call, unless that is done."""
        if passage.ruling or self.halt:
            return
        approval, fallback = passage.approval, None if passage.strict else True
        ruling = passage.ruling = yield from _gate.claim(
            self.calls, approval["call"], approval.get("message", ""), fallback=fallback, approval=approval
        )
        # Another site's decision can arrive with the claim. The next attempt starts with that decision.
        is_outdated = ruling.kind == "run" and ruling.tool.get("arguments") != arguments_to_run(approval)
        if is_outdated or ruling.kind in ("no_arbiter", "waits") or ruling.is_running(self.patience):
            self.halt = ruling

    async def enter(self, passage: Passage) -> str | None:
        """Returns None if the tool may be entered, and otherwise what the model gets."""
        try:
            await self.both.run_async(self.ask(passage))
        except Exception as error:
            self.error = error
        if self.error or self.halt:  # the other calls run to their end, and then `check` stops the run
            return ENDED
        if not passage.refusal:
            passage.stage = "entered"
        return passage.refusal

    def leave(self, passage: Passage) -> Steps[None]:
        if passage.ruling and passage.stage == "entered":
            yield from self.calls.complete(passage.ruling.tool, RAN if passage.tools else HANDED, False)
            passage.stage = "ended"

    def release(self, tools_ended: bool) -> Steps[None]:
        """Completes the claims that are left at the end of the attempt."""
        for passage in self.passages.values():
            if not passage.ruling or not passage.is_granted:
                continue
            if passage.stage == "outside":
                yield from _gate.give_back(self.calls, passage.ruling)
            elif tools_ended:
                yield from self.leave(passage)
            elif passage.stage == "entered":
                yield from _gate.interrupt(self.calls, passage.ruling, passage.approval)

    def find(self, context: ToolContext[Any], tool: FunctionTool) -> Passage | None:
        passage = self.passages.get(context.tool_call_id)
        return passage if passage and any(one is tool for one in passage.tools) else None


_current: ContextVar[Gate | None] = ContextVar("gate", default=None)


def install(tool: FunctionTool) -> None:
    """The guardrails stay, because runs of other sessions may be using the tool."""

    async def before(data: ToolInputGuardrailData) -> ToolGuardrailFunctionOutput:
        refusal, gate = None, _current.get()
        if gate and (passage := gate.find(data.context, tool)) and passage.stage == "outside":
            refusal = _misfit(tool, passage.approval) if await _is_valid(tool, data.context) else INVALID
            refusal = refusal or await gate.enter(passage)
        return ToolGuardrailFunctionOutput.reject_content(refusal) if refusal else ToolGuardrailFunctionOutput.allow()

    async def after(data: ToolOutputGuardrailData) -> ToolGuardrailFunctionOutput:
        if (gate := _current.get()) and (passage := gate.find(data.context, tool)):
            try:
                await gate.both.run_async(gate.leave(passage))
            except Exception as error:
                gate.error = error
        return ToolGuardrailFunctionOutput.allow()

    inputs = [one for one in tool.tool_input_guardrails or () if one.name != NAME]
    outputs = [one for one in tool.tool_output_guardrails or () if one.name != NAME]
    tool.tool_input_guardrails = [*inputs, ToolInputGuardrail(before, NAME)]
    tool.tool_output_guardrails = [ToolOutputGuardrail(after, NAME), *outputs]


async def _is_valid(tool: FunctionTool, context: ToolContext[Any]) -> bool:
    """Whether the SDK would call the tool's function.

    The SDK validates the arguments after the guardrails, and reports a refusal like an error of the function. So it
    gets them first for a function that has the same signature and does nothing.
    """
    if not hasattr(tool, "__wrapped__"):  # the tool has its own `on_invoke_tool`
        return True

    @functools.wraps(tool.__wrapped__)
    async def nothing(*_: Any, **__: Any) -> None: ...

    twin = function_tool(
        nothing, name_override=tool.name, strict_mode=tool.strict_json_schema, failure_error_function=None
    )
    trial = ToolContext(
        context.context, tool_name=tool.name, tool_call_id=context.tool_call_id, tool_arguments=context.tool_arguments
    )
    try:
        await twin.on_invoke_tool(trial, context.tool_arguments)
    except ModelBehaviorError:
        return False
    return True


def _misfit(tool: FunctionTool, approval: Approval) -> str | None:
    """What the model gets for a valid change that the tool's function would not get as it was decided."""
    if verdict_of(approval) != "change" or not hasattr(tool, "__wrapped__"):
        return None
    decided = arguments_to_run(approval)
    schema = function_schema(tool.__wrapped__, name_override=tool.name, strict_json_schema=False)
    return misfit_text(decided, approval.get("arguments"), schema.params_pydantic_model(**deepcopy(decided)))


def to_store(item: dict[str, Any]) -> dict[str, Any]:
    """An item of a run as its session stores it. It raises if the run has to wait.

    The result of a changed call tells later runs its arguments. The stored call keeps the model's.
    """
    if not (gate := _current.get()):
        return item
    gate.check()
    passage = gate.passages.get(item["call_id"]) if item.get("type") == "function_call_output" else None
    if not passage or not passage.seen or verdict_of(passage.approval) != "change":
        return item
    arguments, output = json.dumps(arguments_to_run(passage.approval), ensure_ascii=False), item["output"]
    note = f"A reviewer changed this call. It ran with the arguments {arguments}.\n"
    return {
        **item,
        "output": note + output if isinstance(output, str) else [{"type": "input_text", "text": note}, *output],
    }
