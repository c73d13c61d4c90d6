"""Decides what to record about the approvals that a run has left behind. It does no IO.

Only the gate's claim shows that a call ran. A checkpoint shows no more than that the program got the decision.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from langchain_core.messages import AIMessage, ToolMessage

from .._approvals import Approval, State, arguments_to_run, verdict_of
from .answers import Given, decision_in
from .approvals import has_ended
from .archive import Entry
from .asks import Ask, given_values, pending_requests
from .pauses import as_list, has_list, messages_of
from .reader import Reader


class Closing(NamedTuple):
    """What an approval's record lacks."""

    approval: Approval
    decision: Given | None
    state: State | None
    arguments: Any = None


def closings(
    reader: Reader, asks: Mapping[Ask, Approval], values: Mapping[str, Any], claimed: Mapping[Ask, State]
) -> Iterator[Closing]:
    """``asks`` are those of the latest checkpoint and its ancestors. ``claimed`` has what their claims show.

    ``values`` has the values of resumes by the keys of their asks. LangGraph may store those after the run's end.
    """
    archive, head = reader.thread.archive, reader.thread.heads("")[0]
    pending = {one.ask.key for one in pending_requests(reader)}
    earlier = sorted((archive.checkpoints[place] for place in archive.ancestry([head])), key=lambda one: one["id"])
    for ask, approval in asks.items():
        if ask.key in pending or approval["status"] == "closed":
            continue
        later = _run_after(reader, ask, earlier)
        said = [values[ask.key]] if ask.key in values else given_values(reader, ask)[ask.round : ask.round + 1]
        answered = next(filter(None, (_answered(reader, ask, entry) for entry in later)), None)
        given = None if "decision" in approval else _given(ask, approval, said, answered or {})
        passed = said or _has_passed(reader, ask, later)
        state = claimed.get(ask) or ("handed" if passed and ask.form != "gate" else "dropped")
        if given and given.verdict == "refuse":  # only the middleware is known to heed the program's own refusal
            state = "handed" if ask.form == "plain" and ask.tool_call else "refused"
        elif verdict_of(approval) == "refuse" and state not in ("ran", "unknown"):
            state = "refused"
        goes_on = head["id"] in (ask.checkpoint, *(one["id"] for one in later)) and not has_ended(reader, head)
        if goes_on and ask.tool_call and answered is None and state != "ran":  # the call may still run
            yield Closing(approval, given or (Given("approve") if said and "decision" not in approval else None), None)
            continue
        last = [asks[one] for one in asks if one == ask or (one.tool_call and one.is_about(ask.caller, ask.tool_call))]
        arguments = given.arguments if given and given.verdict == "change" else arguments_to_run(last[-1])
        yield Closing(approval, given, state, arguments if state in ("ran", "handed") else None)


def _run_after(reader: Reader, ask: Ask, checkpoints: Sequence[Entry]) -> list[Entry]:
    """The checkpoints that continue an ask's, up to the next input."""
    found, ids = [], {ask.checkpoint}
    for entry in checkpoints:
        if entry["parent"] in ids and reader.values.decode(entry["metadata"]).get("source") != "input":
            found.append(entry)
            ids.add(entry["id"])
    return found


def _has_passed(reader: Reader, ask: Ask, later: Sequence[Entry]) -> bool:
    """Whether the run has gone past an interrupt. A subgraph can do so without a new checkpoint of the root graph."""
    archive, decode = reader.thread.archive, reader.values.decode
    raised = (as_list(decode(one)) for _, _, one in archive.interrupts(archive.checkpoints["", ask.checkpoint]))
    is_left = all(getattr(one, "id", "") != ask.interrupt for some in raised for one in some)
    return is_left or any(decode(one["metadata"]).get("source") == "loop" for one in later[:1])


def _given(ask: Ask, approval: Approval, said: list[Any], answered: Mapping[str, Any]) -> Given | None:
    """The decision of a program that has resumed the run itself."""
    given, proposed = decision_in(said[0], ask) if said else None, approval.get("arguments")
    if given and given.verdict != "approve":
        return given._replace(reason=None) if given.reason == f"The tool is {approval.get('tool')}." else given
    if ask.form == "plain" and answered.get("args", proposed) != proposed:
        return Given("change", answered["args"])
    return Given("approve") if ask.form == "plain" and said == [proposed] else given


def _answered(reader: Reader, ask: Ask, entry: Entry) -> dict[str, Any] | None:
    """An ask's call, if a state has its result. The arguments are left out unless the checkpoint has them."""
    call: Any = None
    for message in messages_of(reader, entry) if ask.tool_call else ():
        if isinstance(message, AIMessage):
            call = next((one for one in message.tool_calls if ask.is_about(message.id or "", one["id"] or "")), call)
        elif call and isinstance(message, ToolMessage) and message.tool_call_id == ask.tool_call:
            return dict(call) if has_list(reader, entry) else {"id": call["id"]}
    return None
