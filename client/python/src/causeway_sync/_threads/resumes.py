"""Decides how a paused run goes on after the decisions that its session has. It does no IO."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal

from langchain_core.messages import AIMessage, BaseMessage, ToolMessage
from langgraph.checkpoint.base import Checkpoint

from .._approvals import Approval, arguments_to_run, verdict_of
from .answers import REJECTED, Obstacle, stop_text, value_of
from .approvals import has_ended
from .archive import Entry, place_of
from .asks import Ask, Request, given_values, requests_of, stored_asks, with_approvals
from .calls import NO_RESULT
from .edits import edited_since
from .messages import name_of
from .pauses import (
    SENDS,
    Pause,
    calls_in,
    has_list,
    is_answered_inside,
    messages_in,
    messages_of,
    open_calls,
    paused,
    written_results,
)
from .reader import Reader

type Action = Literal["resume", "continue", "answer", "restart", "end", "fail"]
type Asked = Mapping[Ask, Approval]

# The reasons of failures. Customers can read them.
USE_GATE = "Let the tool claims ask instead, with their option approve."
SHARED = f"The node runs several calls, so another call could take the answer to this interrupt. {USE_GATE}"
UNCHANGEABLE = f"The changed arguments cannot be given to the call from this interrupt. {USE_GATE}"
MIXED = f"This call cannot run without another one that must not run. {USE_GATE}"


@dataclass(frozen=True)
class Policy:
    """What a turn of `serve` allows."""

    value_for: Callable[[Approval], Any] | None  # the user's own values for interrupts
    silenced: bool  # a person has taken over, so tools run and models do not
    gives_up: bool  # the last attempt tells the model of the failure
    breakpoints: bool  # the graph has some, so a run that has stopped between nodes may wait for a program
    turn: str  # the id for the answer of a run that has none
    runs_tools: Callable[[Sequence[str]], bool]  # whether the node at this path may run tools


@dataclass(frozen=True)
class Step:
    """One call of the graph."""

    action: Action
    checkpoint: str
    turn: str  # the id for the run's answer; empty if the session has such an answer
    named: bool  # several branches wait, so the config must name the checkpoint
    approvals: tuple[str, ...]  # the keys of the asks that are carried out
    has_failed: bool = field(compare=False)  # one of their approvals has a failure
    values: Mapping[str, Any] = field(default_factory=dict)  # of a resume, by interrupt
    results: Sequence[BaseMessage] = ()  # the input that answers the open calls
    failures: Mapping[Ask, str] = field(default_factory=dict)  # of a resume: to store if LangGraph rejects a value
    may_retry: bool = False  # of a failure: a run without answers stops at the same interrupts, unless they are gone


def next_step(reader: Reader, approvals: Sequence[Approval], policy: Policy) -> Step | None:
    """Returns None if no run can go on. ``approvals`` has the closed ones too."""
    archive, entries = reader.thread.archive, paused(reader)
    for entry in entries:
        earlier = (archive.checkpoints[place] for place in archive.ancestry([entry]))
        known = with_approvals(stored_asks(reader, earlier), approvals)
        raised = [one for one in requests_of(reader, entry) if not _is_answered(reader, one.ask)]
        requests = [one for one in raised if not _is_answered_inside(reader, entry, one.ask)]
        pending = {one.ask for one in requests}
        asks = {ask: one for ask, one in known.items() if one["status"] != "closed" or ask in pending}
        decided = all(one["status"] != "waiting" for one in asks.values()) and pending <= asks.keys()
        # A takeover stops the root graph between its nodes, but cannot stop a subgraph before its model.
        in_subgraph = len(requests) < len(raised) or any(one.pause.entry["ns"] for one in requests)
        needs_model = policy.silenced and (in_subgraph or not all(ask.tool_call for ask in asks))
        halted = policy.breakpoints and not archive.writes(place_of(entry))
        keys = tuple(ask.key for ask, one in asks.items() if one["status"] != "closed")
        has_work = keys or (asks and all(ask.form == "gate" for ask in asks))  # the gate tells of an ended approval
        if has_work and decided and not needs_model and not halted and not has_ended(reader, entry):
            action, fields = _action(reader, entry, known, requests, policy)
            turn = entry.get("turn") or policy.turn
            turn = "" if turn in reader.thread.conversation.lines else turn
            has_failed = any("failure" in one and one["status"] != "closed" for one in asks.values())
            return Step(action, entry["id"], turn, len(entries) > 1, keys, has_failed, **fields)
    return None


def _is_answered(reader: Reader, ask: Ask) -> bool:
    return ask.form != "gate" and len(given_values(reader, ask)) > ask.round


def _is_answered_inside(reader: Reader, entry: Entry, ask: Ask) -> bool:
    return ask.form != "gate" and is_answered_inside(reader, entry, ask.task, ask.interrupt)


def _action(
    reader: Reader, entry: Entry, asks: Asked, requests: Sequence[Request], policy: Policy
) -> tuple[Action, dict[str, Any]]:
    messages = messages_of(reader, entry)
    root = Pause(entry, (), messages, *open_calls(messages))
    if policy.silenced and not root.calls:
        return "end", {}
    if policy.gives_up or edited_since(reader, entry):
        return "restart", {}
    # A refusal from another site can arrive after the run has passed its interrupt. Any run would then start the call.
    passed = {ask: one for ask, one in asks.items() if all(ask != request.ask for request in requests)}
    is_late = bool(_stopped(reader, root, passed, ()))
    values, failures = {}, dict[Ask, str]()
    for interrupt in dict.fromkeys(one.ask.interrupt for one in requests if one.ask.form != "gate"):
        group = [one for one in requests if one.ask.interrupt == interrupt]
        found = {one.ask: _value(reader, one, asks, requests, policy) for one in group}
        failures |= {ask: one.reason for ask, one in found.items() if isinstance(one, Obstacle)}
        if not any(one is None for one in found.values()):
            given = list(found.values())
            values[interrupt] = {"decisions": given} if group[0].ask.form == "batch" else given[0]
    if failures:
        has_answers = any(ask.task == one.task for ask in passed for one in failures if failures[one] == SHARED)
        return "fail", {"failures": failures, "may_retry": not is_late and not has_answers}
    if not is_late and values:
        checked = (one.ask for one in requests if one.schema and one.ask.interrupt in values)
        return "resume", {"values": values, "failures": dict.fromkeys(checked, REJECTED)}
    if not is_late and (not requests or any(one.ask.form == "gate" for one in requests)):
        return "continue", {}
    pauses = [root, *(one.pause for one in requests)]
    stopped = {id: text for pause in pauses for id, text in _stopped(reader, pause, asks, requests).items()}
    allowed = [ask for ask, one in asks.items() if one["status"] == "decided" and ask.tool_call not in stopped]
    unrun = [(pause.caller, id) for pause in pauses for id in _unrun(reader, pause)]
    if left := [ask for ask in allowed if any(ask.is_about(*call) for call in unrun)]:
        return "fail", {"failures": dict.fromkeys(left, MIXED), "may_retry": not is_late}
    return "answer", {"results": _results(reader, root, pauses[-1], stopped)}


def _unrun(reader: Reader, pause: Pause) -> list[str]:
    results = written_results(reader, pause.entry)
    return [call["id"] for call in pause.calls if call["id"] not in results]


def _stopped(reader: Reader, pause: Pause, asks: Asked, requests: Sequence[Request]) -> dict[str, str]:
    """The open calls that must not run, each with its text for the model. The gate stops its own calls.

    A pending question that is tied to no call is about all calls of its task.
    """
    about_all = [one.ask for one in requests if not one.ask.tool_call and one.pause == pause]
    return {
        id: text
        for id in _unrun(reader, pause)
        for ask, approval in asks.items()
        if ask.form != "gate" and (ask in about_all or ask.is_about(pause.caller, id)) and (text := stop_text(approval))
    }


def _value(reader: Reader, request: Request, asks: Asked, requests: Sequence[Request], policy: Policy) -> Any:
    """What the interrupt is to return, an `Obstacle`, or None if its task must not go on."""
    ask, pause, approval = request.ask, request.pause, asks[request.ask]
    if ask.form != "plain":
        value = value_of(request, approval, None)
        return None if isinstance(value, Obstacle) and stop_text(approval) else value
    if approval["status"] == "closed":
        return None
    # LangGraph gives a task's answers out in the order in which its calls reach an interrupt.
    if len(pause.calls) > 1 and not ask.alone and policy.runs_tools(pause.nodes):
        return Obstacle(SHARED)
    if _stopped(reader, pause, asks, requests) or (ask.tool_call and stop_text(approval)):
        return None
    can_change = ask.tool_call and (pause.entry["ns"] or has_list(reader, pause.entry))
    if verdict_of(approval) == "change" and pause.calls and not can_change:
        return Obstacle(UNCHANGEABLE)
    return value_of(request, approval, policy.value_for)


def _results(reader: Reader, root: Pause, pause: Pause, stopped: Mapping[str, str]) -> list[BaseMessage]:
    """A result for each open call. New input discards what finished tasks wrote, so it has their results too.

    New input also ends a subgraph, so its messages go into the root graph. If the root graph waits for a tool that runs
    the subgraph, that tool's call is answered instead.
    """
    caller, calls, lacking = root.caller, root.calls, list[BaseMessage]()
    if not calls and pause.calls:
        (caller, calls), known = open_calls(pause.messages), {one.id for one in root.messages}
        is_shared = any(one.id in known for one in pause.messages)
        own = [AIMessage("", id=caller or None, tool_calls=calls)]  # the words of a separate state are not public
        lacking = [one for one in pause.messages if one.id not in known] if is_shared else list(own)
    results = written_results(reader, root.entry) | written_results(reader, pause.entry)
    outer = pause.entry["ns"] and caller != pause.caller and len(calls) - len(results) == 1
    for at, call in enumerate(calls):
        text = stopped.get(call["id"]) or (_inner_text(pause, stopped) if outer else NO_RESULT)
        stand_in = ToolMessage(text, id=f"not-run-{root.entry['id']}-{at}", tool_call_id=call["id"], status="error")
        results.setdefault(call["id"], stand_in)
    return [*lacking, *(results[call["id"]] for call in calls)]


def _inner_text(pause: Pause, stopped: Mapping[str, str]) -> str:
    texts = (f"Its call of {call['name']}: {stopped[call['id']]}" for call in pause.calls if call["id"] in stopped)
    return " ".join(["This tool was stopped.", *texts])


def apply_changes(checkpoint: Checkpoint, asks: Asked) -> None:
    """Gives the calls of a paused state the arguments that people have decided. The middleware does that itself."""
    values = checkpoint["channel_values"]
    callers = [one for one in messages_in(list(values.values())) if isinstance(one, AIMessage)]
    sent = [call for send in values.get(SENDS, ()) for call in calls_in(send.arg)]
    for ask, approval in asks.items():
        if ask.form in ("plain", "gate") and verdict_of(approval) == "change":
            own = [one for one in callers if not ask.caller or name_of(one.id or "") == name_of(ask.caller)][-1:]
            # A model may use the id again. The sent calls are those of the last message that has the id.
            last = [one for one in callers if any(call["id"] == ask.tool_call for call in one.tool_calls)][-1:]
            for call in (*own[0].tool_calls, *(sent if own == last else ())) if own else ():
                if call["id"] == ask.tool_call:
                    call["args"] = arguments_to_run(approval)
