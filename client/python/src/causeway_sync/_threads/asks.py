"""Finds the approvals that a thread's interrupts ask for, and the tool calls that they are about. It does no IO.

The name of each approval is stored beside the interrupt, in an entry of the kind "writes" that has no writes.
"""

import hashlib
import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Literal

from langchain_core.messages import AIMessage, ToolMessage

from .._approvals import Approval, arguments_to_run, verdict_of
from .archive import INTERRUPT, RESUME, Entry, place_of
from .messages import WORD, from_stored, name_of
from .reader import Reader

SENDS = "__pregel_tasks"


@dataclass(frozen=True)
class Ask:
    """One approval of an interrupt. It holds no content, because a redaction does not reach the entries."""

    key: str  # the same whenever the task asks this question again
    checkpoint: str
    task: str
    interrupt: str
    round: int  # how many interrupts the task had passed
    form: Literal["batch", "call", "plain"]  # HumanInTheLoopMiddleware's two modes, or any other interrupt
    index: int  # in a batch
    tool_call: str  # empty if the root graph's state has no such call
    message: str  # empty if the session lacks the calling message
    name: str = ""  # the approval's call

    @property
    def order(self) -> tuple[str, int]:
        return self.checkpoint, self.round

    def names(self, approval: Approval) -> bool:
        return approval["call"] == self.name and self.message in ("", approval.get("message"))


@dataclass(frozen=True)
class Request:
    """An ask with what a person is shown."""

    ask: Ask
    tool: str | None
    arguments: Any
    question: Any


def stored_asks(reader: Reader, checkpoints: Iterable[Entry]) -> list[Ask]:
    entries = (one for entry in checkpoints for one in reader.thread.archive.tasks.get(place_of(entry), {}).values())
    return [Ask(**ask) for one in entries for ask in one.get("asks", ())]


def with_approvals(asks: Iterable[Ask], approvals: Sequence[Approval]) -> dict[Ask, Approval]:
    return {ask: approval for ask in asks for approval in approvals if ask.names(approval)}


def changed_before(ask: Ask, asks: Mapping[Ask, Approval]) -> Any:
    """The arguments that the decision on an earlier question has given to an ask's call, or None."""
    same = [one for one in asks if ask.tool_call and (one.tool_call, one.message) == (ask.tool_call, ask.message)]
    changes = [one for one in same if one.order < ask.order and verdict_of(asks[one]) == "change"]
    return arguments_to_run(asks[max(changes, key=lambda one: one.order)]) if changes else None


def paused(reader: Reader) -> list[Entry]:
    """The checkpoints from which a run may go on."""
    return [*reader.thread.heads("")[:1], *reader.waiting()]


def has_list(reader: Reader, entry: Entry) -> bool:
    """Whether a checkpoint has its messages, which that of a DeltaChannel does not."""
    return isinstance(reader.values.resolve(entry["values"].get(reader.rules.messages, {})), list)


def messages_of(reader: Reader, entry: Entry) -> list[Any]:
    if has_list(reader, entry):
        return list(reader.values.decode(entry["values"][reader.rules.messages]))
    return [from_stored(line.at()) for line in reader.thread.conversation.lines.values() if line.shown]


def written_results(reader: Reader, entry: Entry) -> dict[str, ToolMessage]:
    """The results that the finished tasks of a checkpoint have written, by call."""
    updates = map(reader.values.decode, reader.thread.archive.written(entry, reader.rules.messages or ""))
    written = (one for some in updates for one in (some if isinstance(some, list) else [some]))
    return {one.tool_call_id: one for one in written if isinstance(one, ToolMessage)}


def open_calls(messages: Sequence[Any]) -> tuple[str, list[Any]]:
    """The name of the model's last message, and its calls that have no result."""
    answered = set()
    for message in reversed(messages):
        if isinstance(message, ToolMessage):
            answered.add(message.tool_call_id)
        elif isinstance(message, AIMessage):
            calls = [call for call in message.tool_calls if call["id"] and call["id"] not in answered]
            return name_of(message.id) if message.id else "", calls
    return "", []


def given_values(reader: Reader, ask: Ask) -> list[Any]:
    """The stored values with which the ask's task was resumed."""
    writes = reader.thread.archive.writes(("", ask.checkpoint))
    lists = (reader.values.decode(one) for task, channel, one in writes if (task, channel) == (ask.task, RESUME))
    return list(next(lists, []))


def requests_of(reader: Reader, entry: Entry, approvals: Sequence[Approval]) -> list[Request]:
    """What the unfinished tasks of a checkpoint ask. A decision never answers a second question about one call."""
    known = {ask.key: ask for ask in stored_asks(reader, [entry])}
    found: list[Request] = []
    for request in _unnamed_requests(reader, entry):
        ask = request.ask
        wanted = ask.tool_call if ask.message else ask.interrupt
        named = replace(ask, name=wanted)
        taken = any(map(named.names, approvals)) or any(one.ask.name == wanted for one in found)
        if taken or not WORD.fullmatch(wanted):
            named = replace(ask, name=ask.key)
        found.append(replace(request, ask=known.get(ask.key, named)))
    return found


def pending_requests(reader: Reader, approvals: Sequence[Approval]) -> list[Request]:
    return [one for entry in paused(reader) for one in requests_of(reader, entry, approvals)]


def _unnamed_requests(reader: Reader, entry: Entry) -> Iterator[Request]:
    archive, decode = reader.thread.archive, reader.values.decode
    interrupts = archive.interrupts(entry)
    if not interrupts:
        return
    caller, calls = open_calls(messages_of(reader, entry))
    line = reader.thread.conversation.lines.get(caller)
    message = caller if line and line.shown and "held" not in line.stored else ""
    for task, _, encoded in interrupts:
        entries = archive.tasks[place_of(entry)].values()
        asking = (one for one in entries if one["task"] == task and any(w[1] == INTERRUPT for w in one["writes"]))
        last = max(asking, key=lambda one: one["at"])
        round = sum(len(decode(value)) for _, channel, value in last["writes"] if channel == RESUME)
        raised, sent = decode(encoded), _sent_calls(reader, entry, last["path"], calls)
        for interrupt in raised if isinstance(raised, list | tuple) else [raised]:
            id, value = getattr(interrupt, "id", ""), _as_json(getattr(interrupt, "value", interrupt))
            for index, (form, call, question) in enumerate(_subjects(value, sent or calls)):
                key = hashlib.sha256(json.dumps([task, id, round, index, value]).encode()).hexdigest()[:32]
                own = call.get("id", "")
                ask = Ask(key, entry["id"], task, id, round, form, index, own, message if own else "")
                yield Request(ask, call.get("name"), _as_json(call.get("args")), question)


def _sent_calls(reader: Reader, entry: Entry, path: str, calls: list[Any]) -> list[Any]:
    """The calls that a Send gave to a task. The path of such a task is like "~__pregel_push, 0000000001, …"."""
    match path.split(", "):
        case ["~__pregel_push", index, *_] if index.isdigit() and SENDS in entry["values"]:
            sends = reader.values.decode(entry["values"][SENDS])[int(index) : int(index) + 1]
            ids = [call["id"] for send in sends for call in calls_in(send.arg)]
            return [call for call in calls if call["id"] in ids]
    return []


def calls_in(given: Any) -> list[Any]:
    """The tool calls in the argument of a Send."""
    items = given if isinstance(given, list) else [given.get("tool_call", given) if isinstance(given, dict) else given]
    return [one for one in items if isinstance(one, dict) and {"id", "name", "args"} <= one.keys()]


def _subjects(value: Any, calls: list[Any]) -> Iterator[tuple[Literal["batch", "call", "plain"], Any, Any]]:
    """The form, the call and the question of each approval of an interrupt. A subgraph's call has no id here."""
    match value:
        case {"action_requests": list(actions), "review_configs": list(configs)} if len(actions) == len(configs):
            left = list(calls)
            for action, config in zip(actions, configs, strict=True):
                call = {"name": action.get("name"), "args": action.get("args", action.get("arguments"))}
                if own := next((one for one in left if (one["name"], one["args"]) == tuple(call.values())), None):
                    left.remove(own)
                allowed = config.get("allowed_decisions")
                yield "batch", own or call, {"description": action.get("description"), "allowed_decisions": allowed}
        case {"type": "tool_approval", "tool_call_id": id, "name": name, "args": args}:
            own = next((one for one in calls if (one["id"], one["name"]) == (id, name)), None)
            yield "call", own or {"name": name, "args": args}, {"description": value.get("description")}
        case _:
            text = json.dumps(value)
            named = [one for one in calls if len(calls) == 1 or value == one["args"] or json.dumps(one["id"]) in text]
            yield "plain", named[0] if len(named) == 1 else {}, value


def _as_json(value: Any) -> Any:
    def plain(one: Any) -> Any:
        return one.model_dump(mode="json") if hasattr(one, "model_dump") else str(one)

    return json.loads(json.dumps(value, default=plain, skipkeys=True), parse_constant=str)
