"""Reads from a thread's checkpoints what was decided and what was run. It does no IO."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from langchain_core.messages import AIMessage, ToolMessage

from .._approvals import BEGUN, OFFLINE, REFUSED, Approval, State, Verdict, arguments_to_run, verdict_of
from .approvals import has_ended
from .archive import Entry
from .asks import (
    Ask,
    changed_before,
    given_values,
    has_list,
    messages_of,
    pending_requests,
    stored_asks,
    with_approvals,
    written_results,
)
from .messages import name_of
from .reader import Reader

YES = ("approve", "approved", "accept", "accepted", "allow", "confirm", "continue", "ok", "y", "yes")
NO = ("refuse", "refused", "reject", "rejected", "decline", "declined", "deny", "denied", "cancel", "n", "no")
ANSWERS = ("respond", "response", "feedback", "ignore")  # a person answers in place of the tool


class Given(NamedTuple):
    """The decision in the value of a resume."""

    verdict: Verdict
    arguments: Any = None
    reason: str | None = None


class Closing(NamedTuple):
    """What an approval's record lacks."""

    approval: Approval
    decision: Given | None
    state: State | None
    arguments: Any = None


def decision_in(value: Any, ask: Ask) -> Given | None:
    """Returns None for a value that only the program understands."""
    match value:
        case {"decisions": list(decisions)} if ask.form == "batch" and ask.index < len(decisions):
            return decision_in(decisions[ask.index], ask)
        case {"type": "edit", "edited_action": {"args": dict(arguments), "name": name}}:
            return Given("change", arguments, f"The tool is {name}.")
        case {"type": word} | {"action": word} | {"decision": word} | {"approved": word}:
            given, reason = decision_in(word, ask), value.get("message", value.get("reason"))
            return given and given._replace(reason=reason if isinstance(reason, str) else None)
        case bool():
            return Given("approve" if value else "refuse")
        case str() if value.lower() in (*YES, *NO, *ANSWERS):
            return Given("approve" if value.lower() in YES else "refuse")
    return None


def closings(reader: Reader, approvals: Sequence[Approval], values: Mapping[str, Any]) -> Iterator[Closing]:
    """What to record about the open approvals that the latest run has left behind.

    ``values`` has the values of resumes by the keys of their asks. LangGraph may store those after the run's end.
    """
    archive, head = reader.thread.archive, reader.thread.heads("")[0]
    pending = {one.ask.key for one in pending_requests(reader, ())}
    earlier = sorted((archive.checkpoints[place] for place in archive.ancestry([head])), key=lambda one: one["id"])
    asks = with_approvals(stored_asks(reader, earlier), approvals)
    for ask, approval in asks.items():
        if ask.key in pending:
            continue
        later = _run_after(reader, ask, earlier)
        said = [values[ask.key]] if ask.key in values else given_values(reader, ask)[ask.round : ask.round + 1]
        goes_on = head["id"] in (ask.checkpoint, *(one["id"] for one in later)) and not has_ended(reader, head)
        closing = _closing(reader, ask, approval, said, later, goes_on, changed_before(ask, asks))
        yield closing._replace(decision=None) if "decision" in approval else closing


def _run_after(reader: Reader, ask: Ask, checkpoints: Sequence[Entry]) -> list[Entry]:
    """The checkpoints that continue an ask's, up to the next input."""
    found, ids = [], {ask.checkpoint}
    for entry in checkpoints:
        if entry["parent"] in ids and reader.values.decode(entry["metadata"]).get("source") != "input":
            found.append(entry)
            ids.add(entry["id"])
    return found


def _closing(
    reader: Reader, ask: Ask, approval: Approval, said: list[Any], later: list[Entry], goes_on: bool, changed: Any
) -> Closing:
    given = decision_in(said[0], ask) if said else None
    if given and given.verdict == "change" and given.reason == f"The tool is {approval.get('tool')}.":
        given = given._replace(reason=None)
    if given and given.verdict == "refuse":
        return Closing(approval, given, "refused")
    unused: State = "refused" if verdict_of(approval) == "refuse" else "dropped"
    if not ask.tool_call:
        passed = said or any(reader.values.decode(one["metadata"]).get("source") == "loop" for one in later[:1])
        if not passed or (unused == "refused" and not given):
            return Closing(approval, None, unused)
        return Closing(approval, given, "ran", (given and given.arguments) or arguments_to_run(approval))
    found = next(filter(None, (_result(reader, ask, entry) for entry in later)), None)
    if not found:  # the tool may have finished beside another one that ended the step
        last = later[-1] if later else reader.thread.archive.checkpoints["", ask.checkpoint]
        result = written_results(reader, last).get(ask.tool_call)
        found = (None, result) if result else None
    if not found:
        if said and goes_on:  # the call waits at a further interrupt
            return Closing(approval, given or Given("approve"), None)
        return Closing(approval, given, unused)
    arguments, result = found
    if changed is not None and verdict_of(approval) != "change":  # the middleware's edits are not in the state's call
        arguments = changed
    if result.text.startswith(REFUSED) or result.text.endswith((OFFLINE, BEGUN)):
        return Closing(approval, given, unused)
    if given and given.verdict == "change":
        return Closing(approval, given, "ran", given.arguments)
    if arguments is None:  # the checkpoints do not show the call
        return Closing(approval, given, "ran", arguments_to_run(approval) if "decision" in approval else None)
    if arguments != approval.get("arguments"):
        given = Given("change", arguments)
    elif said == [arguments]:
        given = Given("approve")
    return Closing(approval, given, "ran", arguments)


def _result(reader: Reader, ask: Ask, entry: Entry) -> tuple[Any, ToolMessage] | None:
    """The arguments that an ask's call has in a state, and its result."""
    call = None
    for message in messages_of(reader, entry):
        if isinstance(message, AIMessage) and ask.message in ("", name_of(message.id or "")):
            call = next((one for one in message.tool_calls if one["id"] == ask.tool_call), None)
        elif call and isinstance(message, ToolMessage) and message.tool_call_id == ask.tool_call:
            return call["args"] if has_list(reader, entry) else None, message
    return None
