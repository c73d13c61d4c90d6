"""Finds the approvals that a thread's interrupts ask for, and the tool calls that they are about. It does no IO.

The name of each approval is stored beside the interrupt, in an entry of the kind "writes" that has no writes.
"""

import hashlib
import json
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from typing import Any, Literal

from .._approvals import Approval, arguments_to_run, verdict_of
from .archive import RESUME, Entry, place_of
from .messages import WORD, name_of
from .pauses import Pause, as_list, last_asking, pause_of, paused
from .reader import Reader

GATE = "causeway.approval"  # the type of the interrupt by which `ToolClaims` asks

type Form = Literal["gate", "batch", "call", "plain"]  # the gate's, the two of HumanInTheLoopMiddleware, or any other
type Ended = Collection[tuple[str, str]]  # message and id of the calls that have left the gate without an interrupt


@dataclass(frozen=True)
class Ask:
    """One approval of an interrupt. It holds no content, because a redaction does not reach the entries."""

    key: str  # the same whenever the task asks this question again
    checkpoint: str
    task: str
    interrupt: str
    round: int  # how many interrupts the task had passed; at the gate, how many approvals the call had
    form: Form
    index: int  # in a batch
    tool_call: str  # empty if the interrupt is not tied to one call
    message: str  # empty if the session lacks the calling message
    name: str = ""  # the approval's call
    caller: str = ""  # the id of the calling message in the graph's state
    alone: bool = False  # no other call of the task can take the answer

    def names(self, approval: Approval) -> bool:
        return approval["call"] == self.name and self.message in ("", approval.get("message"))

    def is_about(self, caller: str, call: str) -> bool:
        return self.tool_call == call and (not self.caller or name_of(self.caller) == name_of(caller))

    def members(self) -> dict[str, Any]:
        """What an entry stores. Workers of 0.8.0 fail on an ask with further fields, so those lie beside it."""
        ask = asdict(self)
        further = {name: ask.pop(name) for name in ("caller", "alone")}
        return {"asks": [ask], "further": further}


@dataclass(frozen=True)
class Request:
    """An ask with what a person is shown."""

    ask: Ask
    tool: str | None
    arguments: Any
    question: Any
    pause: Pause
    schema: Any  # of the answer, if the interrupt has one
    within: float | None = None


def stored_asks(reader: Reader, checkpoints: Iterable[Entry]) -> list[Ask]:
    """The earliest first."""
    entries = (one for entry in checkpoints for one in reader.thread.archive.tasks.get(place_of(entry), {}).values())
    return [
        Ask(**ask, **one.get("further", {"caller": ask["message"]}))
        for one in sorted(entries, key=lambda one: one["at"])
        for ask in one.get("asks", ())
    ]


def with_approvals(asks: Iterable[Ask], approvals: Sequence[Approval]) -> dict[Ask, Approval]:
    return {ask: approval for ask in asks for approval in approvals if ask.names(approval)}


def changed_before(ask: Ask, earlier: Mapping[Ask, Approval]) -> Any:
    """The arguments that the decision on an earlier question has given to an ask's call, or None."""
    same = [earlier[one] for one in earlier if ask.tool_call and one.is_about(ask.caller, ask.tool_call)]
    return next((arguments_to_run(one) for one in reversed(same) if verdict_of(one) == "change"), None)


def given_values(reader: Reader, ask: Ask) -> list[Any]:
    """The stored values with which the ask's task was resumed."""
    writes = reader.thread.archive.writes(("", ask.checkpoint))
    lists = (reader.values.decode(one) for task, channel, one in writes if (task, channel) == (ask.task, RESUME))
    return list(next(lists, []))


def requests_of(reader: Reader, entry: Entry, approvals: Sequence[Approval] = (), ended: Ended = ()) -> list[Request]:
    """What the unfinished tasks of a checkpoint ask. A decision never answers a second question about one call."""
    known = {ask.key: ask for ask in stored_asks(reader, [entry])}
    found: list[Request] = []
    for request in _unnamed_requests(reader, entry, known, ended):
        ask = request.ask
        wanted = ask.tool_call if ask.message else ask.interrupt
        named = replace(ask, name=wanted)
        taken = any(map(named.names, approvals)) or any(one.ask.name == wanted for one in found)
        if taken or not WORD.fullmatch(wanted):
            named = replace(ask, name=ask.key)
        found.append(replace(request, ask=known.get(ask.key, named)))
    return found


def pending_requests(reader: Reader, approvals: Sequence[Approval] = (), ended: Ended = ()) -> list[Request]:
    return [one for entry in paused(reader) for one in requests_of(reader, entry, approvals, ended)]


def _unnamed_requests(reader: Reader, entry: Entry, known: Mapping[str, Ask], ended: Ended) -> Iterator[Request]:
    decode = reader.values.decode
    for task, _, encoded in reader.thread.archive.interrupts(entry):
        writes = last_asking(reader, entry, task)["writes"]
        passed = sum(len(decode(value)) for _, channel, value in writes if channel == RESUME)
        for interrupt in as_list(decode(encoded)):
            id, value = getattr(interrupt, "id", ""), as_json(getattr(interrupt, "value", interrupt))
            pause, schema = pause_of(reader, entry, task, id), getattr(interrupt, "response_schema", None)
            unended = [call for call in pause.calls if (pause.caller, call["id"]) not in ended] or pause.calls
            for index, (form, call, question) in enumerate(_subjects(value, unended)):
                caller, round = (call["of"], call["round"]) if form == "gate" else (pause.caller, passed)
                identity = [caller, call["id"], round] if form == "gate" else [task, id, round, index, value]
                key = hashlib.sha256(json.dumps(identity).encode()).hexdigest()[:32]
                if form == "plain" and key in known:  # only the process that paused the run knows `ended`
                    call = next((one for one in pause.calls if one["id"] == known[key].tool_call), {})
                own = call.get("id", "")
                message = _stored_name(reader, caller) if own else ""
                ask = Ask(key, entry["id"], task, id, round, form, index, own, message, "", caller, len(unended) == 1)
                arguments = as_json(call.get("args"))
                yield Request(ask, call.get("name"), arguments, question, pause, schema, call.get("within"))


def _stored_name(reader: Reader, message: str) -> str:
    """The name of a message in the session, or "" if the session lacks it."""
    line = reader.thread.conversation.lines.get(name_of(message)) if message else None
    return name_of(message) if line and line.shown and "held" not in line.stored else ""


def _subjects(value: Any, calls: list[Any]) -> Iterator[tuple[Form, Any, Any]]:
    """The form, the call and the question of each approval of an interrupt."""
    match value:
        case {"type": kind, "calls": list(asked)} if kind == GATE:
            yield from (("gate", call, None) for call in asked)
        case {"action_requests": list(actions), "review_configs": list(configs)} if len(actions) == len(configs):
            left = list(calls)
            for action, config in zip(actions, configs, strict=True):
                call = {"name": action.get("name"), "args": action.get("args", action.get("arguments"))}
                if own := next((one for one in left if (one["name"], one["args"]) == tuple(call.values())), None):
                    left.remove(own)
                allowed = config.get("allowed_decisions")
                yield "batch", own or call, {"description": action.get("description"), "allowed_decisions": allowed}
        case {"type": "tool_approval", "tool_call_id": id, "name": name, "args": args}:
            own = {"id": id} if any((one["id"], one["name"]) == (id, name) for one in calls) else {}
            yield "call", {**own, "name": name, "args": args}, {"description": value.get("description")}
        case _:
            text = json.dumps(value)
            named = [one for one in calls if len(calls) == 1 or value == one["args"] or json.dumps(one["id"]) in text]
            yield "plain", named[0] if len(named) == 1 else {}, value


def as_json(value: Any) -> Any:
    def plain(one: Any) -> Any:
        return one.model_dump(mode="json") if hasattr(one, "model_dump") else str(one)

    return json.loads(json.dumps(value, default=plain, skipkeys=True), parse_constant=str)
