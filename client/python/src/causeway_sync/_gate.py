"""The gate at which an adapter asks the node before a tool is entered: see docs/reference/approvals.md."""

import secrets
import time
from dataclasses import dataclass, replace
from typing import Any, Literal

from . import _approvals
from ._approvals import BEGUN, CALL_CLAIM, OFFLINE, WAITS, Approval, State, arguments_to_run, ending_text, refusal_text
from ._core import Steps
from ._errors import Problem
from ._session import SessionCalls
from ._takeover import moment
from ._types import Tool

type Kind = Literal["run", "done", "begun", "refused", "waits", "ended", "no_arbiter"]

RUN_CLAIM = "causeway.resume"  # the tool of a claim for the right to go on with a paused run

KINDS: dict[str, Kind] = {
    "tool_claimed": "begun",
    "approval_refused": "refused",
    "approval_waits": "waits",
    "approval_ended": "ended",
    "no_arbiter": "no_arbiter",
}
TEXTS: dict[Kind, str] = {"begun": BEGUN, "waits": WAITS, "no_arbiter": OFFLINE}
STATES: dict[Kind, State] = {"done": "ran", "begun": "unknown", "refused": "refused", "ended": "dropped"}

# The results of failed claims. Sessions of 0.8.0 also have the second of each.
GIVEN_BACK = ("paused", "unused")  # the call may be claimed again
INTERRUPTED = (BEGUN, "failed")


@dataclass(frozen=True)
class Ruling:
    """The node's answer at the gate. Only the kind ``run`` lets the tool be entered."""

    kind: Kind
    tool: Tool  # the ledger's entry; with ``run``, its ``arguments`` are the decided ones if the call has an approval
    problem: Problem | None = None  # the node's refusal
    approval: Approval | None = None  # that keeps the call from running

    @property
    def result(self) -> Any:
        """What the model gets in place of a run."""
        if self.kind == "refused" and self.approval:
            return refusal_text(self.approval)
        if self.kind == "ended" and self.approval:
            return ending_text(self.approval)
        return TEXTS.get(self.kind, self.tool.get("result"))

    @property
    def failed(self) -> bool:
        """Whether `result` is an error."""
        return self.kind != "done" or self.tool.get("failed", False)

    def is_running(self, patience: float) -> bool:
        """Whether another program has the claim, and has had it for less than ``patience`` seconds."""
        lapsed = 0 < moment(self.tool.get("claim", {}).get("at")) < time.time() - patience
        return self.kind == "begun" and self.tool["status"] != "done" and not lapsed


def claim(
    calls: SessionCalls,
    call: str,
    of: Any,
    *,
    fallback: bool | None,
    approval: Approval | None = None,
    decides: bool = False,
) -> Steps[Ruling]:
    """Claims the call of the message ``of``. ``approval`` is needed if its name is not that of the call."""
    body = {
        "tool": CALL_CLAIM,
        "arguments": {"call": call, "of": of},
        "fallback": fallback,
        "approval": approval and {"call": approval["call"], "message": approval.get("message", "")},
        "decides": decides or None,
    }
    ruling = yield from _claim(calls, body)
    # A read shows an expiry at once. A claim gets approval_waits until a node has stored that outcome.
    if ruling.kind == "waits" and approval and "outcome" in approval:
        return replace(ruling, kind="ended", approval=approval)
    return ruling


def read_state(calls: SessionCalls, call: str, of: Any, approval: Approval) -> Steps[State]:
    """What has become of a call whose approval was granted. The call has a claim, so this one is not granted."""
    named = {"call": approval["call"], "message": approval.get("message", "")}
    body = {"tool": CALL_CLAIM, "arguments": {"call": call, "of": of}, "approval": named, "fallback": True}
    ruling = yield from _claim(calls, body, takes_back=False)
    if _failed_with(ruling.tool, GIVEN_BACK):
        return "dropped"
    return "ran" if ruling.kind == "done" else "unknown"


def claim_run(calls: SessionCalls, name: Any, *, fallback: bool | None, patience: float) -> Steps[Ruling]:
    """Claims the right to go on with a paused run. A claim that is older than ``patience`` seconds is taken over."""
    body = {"tool": RUN_CLAIM, "arguments": {"run": name}, "fallback": fallback}
    ruling = yield from _claim(calls, body)
    if ruling.kind != "begun" or ruling.is_running(patience):
        return ruling
    if held := ruling.tool["claim"].get("id"):
        return (yield from _claim(calls, {**body, "over": held}))
    # The core has granted a claim that never arrived, so there is nothing to replace. All programs claim its successor.
    return (yield from claim_run(calls, [name, ruling.tool["claim"]["by"]], fallback=fallback, patience=patience))


def _claim(calls: SessionCalls, body: dict[str, Any], takes_back: bool = True) -> Steps[Ruling]:
    body = {**body, "by": "agent-gate-" + secrets.token_hex(8)}
    try:
        tool = yield from calls.claim("-", body, final="no_arbiter")
        if takes_back and _failed_with(tool, GIVEN_BACK):
            tool = yield from calls.claim("-", {**body, "over": tool["claim"]["id"]}, final="no_arbiter")
    except Problem as problem:
        if problem.code not in KINDS:
            raise
        tool = problem.body.get("tool", Tool(key="", status="open"))
        return Ruling(KINDS[problem.code], tool, problem, problem.body.get("approval"))
    if tool["status"] != "done":
        return Ruling("run", tool)
    return Ruling("begun" if _failed_with(tool, INTERRUPTED) else "done", tool)


def finish(calls: SessionCalls, ruling: Ruling, result: Any, failed: bool, approval: Approval | None) -> Steps[None]:
    """Stores that the tool was entered and has ended.

    The result comes first. After a crash between the two writes, the next claim finds the call done.
    """
    yield from calls.complete(ruling.tool, result, failed)
    if approval:
        yield from close(calls, approval, "ran", ruling.tool.get("arguments"))


def interrupt(calls: SessionCalls, ruling: Ruling, approval: Approval | None) -> Steps[None]:
    """Stores that the tool was entered, and that nobody has seen it end."""
    yield from calls.complete(ruling.tool, INTERRUPTED[0], True)
    if approval:
        yield from close(calls, approval, "unknown")


def give_back(calls: SessionCalls, ruling: Ruling) -> Steps[None]:
    """Lets the call be claimed again. Its approval stays open."""
    yield from calls.complete(ruling.tool, GIVEN_BACK[0], True)


def settle(calls: SessionCalls, ruling: Ruling, approval: Approval | None) -> Steps[None]:
    """Closes the approval of a call that the gate has kept out. One that waits, or lacks an arbiter, stays open."""
    if approval and ruling.kind in STATES:
        arguments = arguments_to_run(approval) if ruling.kind == "done" else None
        yield from close(calls, approval, STATES[ruling.kind], arguments)


def close(calls: SessionCalls, approval: Approval, state: State, arguments: Any = None) -> Steps[None]:
    yield from _approvals.close(calls, approval["call"], state, arguments=arguments, message=approval.get("message"))


def _failed_with(tool: Tool, results: tuple[str, ...]) -> bool:
    return tool.get("failed", False) and tool.get("result") in results
