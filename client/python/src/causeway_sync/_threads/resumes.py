"""Decides how a paused run goes on after the decisions that its session has. It does no IO."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal

from langchain_core.messages import AIMessage, ToolMessage
from langgraph.checkpoint.base import Checkpoint

from .._approvals import UNSUPPORTED, Approval, arguments_to_run, refusal_text, verdict_of
from .approvals import has_ended
from .archive import Entry, place_of
from .asks import (
    SENDS,
    Ask,
    Request,
    calls_in,
    given_values,
    has_list,
    messages_of,
    open_calls,
    paused,
    requests_of,
    stored_asks,
    with_approvals,
    written_results,
)
from .calls import NO_RESULT
from .edits import edited_since
from .messages import name_of
from .outcomes import decision_in
from .reader import Reader

MIDDLEWARE = {"approve": "approve", "change": "edit", "refuse": "reject"}  # HumanInTheLoopMiddleware's verdicts


@dataclass(frozen=True)
class Policy:
    """What a turn of `serve` allows."""

    value_for: Callable[[Approval], Any] | None  # the user's own values for interrupts
    silenced: bool  # a person has taken over, so tools run and models do not
    gives_up: bool  # the last attempt tells the model of the failure
    breakpoints: bool  # the graph has some, so a run that has stopped between nodes may wait for a program
    turn: str  # the id for the answer of a run that has none


@dataclass(frozen=True)
class Step:
    """One call of the graph."""

    action: Literal["resume", "continue", "answer", "restart", "end"]
    checkpoint: str
    turn: str  # the id for the run's answer; empty if the session has such an answer
    named: bool  # several branches wait, so the config must name the checkpoint
    values: Mapping[str, Any] = field(default_factory=dict)  # of a resume, by interrupt
    results: Sequence[ToolMessage] = ()  # the input that answers the open calls


def next_step(reader: Reader, approvals: Sequence[Approval], policy: Policy) -> Step | None:
    """Returns None if no run can go on with these open approvals."""
    archive, entries = reader.thread.archive, paused(reader)
    for entry in entries:
        earlier = (archive.checkpoints[place] for place in archive.ancestry([entry]))
        asks = with_approvals(stored_asks(reader, earlier), approvals)
        requests = [
            one for one in requests_of(reader, entry, ()) if len(given_values(reader, one.ask)) <= one.ask.round
        ]
        decided = all("decision" in one for one in asks.values()) and all(one.ask in asks for one in requests)
        needs_model = policy.silenced and not all(ask.tool_call for ask in asks)
        halted = policy.breakpoints and not reader.thread.archive.writes(place_of(entry))
        if asks and decided and not needs_model and not halted and not has_ended(reader, entry):
            action, fields = _action(reader, entry, asks, requests, policy)
            turn = entry.get("turn") or policy.turn
            turn = "" if turn in reader.thread.conversation.lines else turn
            return Step(action, entry["id"], turn, len(entries) > 1, **fields)
    return None


def _action(
    reader: Reader, entry: Entry, asks: Mapping[Ask, Approval], requests: Sequence[Request], policy: Policy
) -> tuple[Literal["resume", "continue", "answer", "restart", "end"], dict[str, Any]]:
    caller, calls = open_calls(messages_of(reader, entry))
    if policy.silenced and not calls:
        return "end", {}
    if policy.gives_up or edited_since(reader, entry):
        return "restart", {}
    waiting = {ask: one for ask, one in asks.items() if ask.message in ("", caller)}
    # A refusal from another site can arrive after the run has passed its interrupt.
    stopped = {ask.tool_call: refusal_text(one) for ask, one in waiting.items() if verdict_of(one) == "refuse"}
    values = {}
    for interrupt in dict.fromkeys(one.ask.interrupt for one in requests):
        group = [(one, asks[one.ask]) for one in requests if one.ask.interrupt == interrupt]
        found = [_value(reader, entry, request, approval, policy) for request, approval in group]
        if None not in found:
            values[interrupt] = {"decisions": found} if group[0][0].ask.form == "batch" else found[0]
        else:
            stopped = {**{request.ask.tool_call: UNSUPPORTED for request, _ in group}, **stopped}
    if values:
        return "resume", {"values": values}
    if requests or any(call["id"] in stopped for call in calls):
        return "answer", {"results": _results(reader, entry, calls, stopped)}
    return "continue", {}


def _value(reader: Reader, entry: Entry, request: Request, approval: Approval, policy: Policy) -> Any:
    """What the interrupt is to return, or None if its task must not go on."""
    decision, arguments = approval["decision"], arguments_to_run(approval)
    verdict = decision["verdict"]
    if request.ask.form != "plain":
        if MIDDLEWARE[verdict] not in (request.question.get("allowed_decisions") or MIDDLEWARE.values()):
            return None
        if verdict == "change":
            return {"type": "edit", "edited_action": {"name": request.tool, "args": arguments}}
        reason = {"message": decision["reason"]} if verdict == "refuse" and decision.get("reason") else {}
        return {"type": MIDDLEWARE[verdict], **reason}
    if policy.value_for:
        return policy.value_for(approval)
    if not request.ask.tool_call:
        return {"approve": "approve", "change": arguments, "refuse": False}[verdict]
    if verdict == "refuse":
        return None
    if request.question == request.arguments:
        return arguments
    return "approve" if verdict == "approve" or _can_change(reader, entry, request.ask) else None


def _can_change(reader: Reader, entry: Entry, ask: Ask) -> bool:
    """Whether `apply_changes` reaches the arguments. A subgraph has its own copy."""
    in_subgraph = any(ns.endswith(":" + ask.task) for ns, _ in reader.thread.archive.checkpoints)
    return has_list(reader, entry) and not in_subgraph


def _results(reader: Reader, entry: Entry, calls: Sequence[Any], stopped: Mapping[str, str]) -> list[ToolMessage]:
    """A result for each open call. New input discards what finished tasks wrote, so it has their results too."""
    results = written_results(reader, entry)
    for at, call in enumerate(calls):
        text, id = stopped.get(call["id"], NO_RESULT), f"not-run-{entry['id']}-{at}"
        results.setdefault(call["id"], ToolMessage(text, id=id, tool_call_id=call["id"], status="error"))
    return [results[call["id"]] for call in calls]


def apply_changes(checkpoint: Checkpoint, channel: str, asks: Mapping[Ask, Approval]) -> None:
    """Gives the calls of a paused state the arguments that people have decided. The middleware does that itself."""
    values = checkpoint["channel_values"]
    changes = {ask: one for ask, one in asks.items() if ask.form == "plain" and verdict_of(one) == "change"}
    messages = values[channel] if isinstance(values.get(channel), list) else []
    for ask, approval in changes.items():
        callers = [m for m in messages if isinstance(m, AIMessage) and ask.message in ("", name_of(m.id or ""))]
        sent = [call for send in values.get(SENDS, ()) for call in calls_in(send.arg)]
        for call in (*(call for caller in callers[-1:] for call in caller.tool_calls), *sent):
            if call["id"] == ask.tool_call:
                call["args"] = arguments_to_run(approval)


def contradicts(value: Any, ask: Ask, approval: Approval) -> bool:
    """Whether a program's own resume would run what a person has refused or changed."""
    given = decision_in(value, ask)
    if approval["status"] != "decided" or (given and given.verdict == "refuse"):
        return False
    if verdict_of(approval) == "change" and ask.form != "plain":
        return not given or given.arguments != arguments_to_run(approval)
    return verdict_of(approval) == "refuse"
