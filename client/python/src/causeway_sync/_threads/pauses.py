"""Finds the tool calls that are open where an interrupt was raised, in the root graph or a subgraph. It does no IO."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from langchain_core.messages import AIMessage, BaseMessage, ToolMessage

from .archive import INTERRUPT, RESUME, Entry, place_of
from .messages import from_stored
from .reader import Reader

SENDS = "__pregel_tasks"


@dataclass(frozen=True)
class Pause:
    """The task that an interrupt has stopped, in the innermost graph that has open calls."""

    entry: Entry
    nodes: tuple[str, ...]  # the names of the nodes, from the root graph down to the task
    messages: list[Any]
    caller: str  # the id of the model's last message
    calls: list[Any]  # the open calls of that message, or those that a Send gave to the task


def paused(reader: Reader) -> list[Entry]:
    """The checkpoints from which a run may go on."""
    return [*reader.thread.heads("")[:1], *reader.waiting()]


def has_list(reader: Reader, entry: Entry) -> bool:
    """Whether a checkpoint has its messages, which that of a DeltaChannel does not."""
    return isinstance(reader.values.resolve(entry["values"].get(reader.rules.messages, {})), list)


def messages_of(reader: Reader, entry: Entry) -> list[Any]:
    if entry["ns"]:  # a subgraph may keep its messages in a channel of another name
        names = sorted(entry["values"], key=lambda name: name != reader.rules.messages)
        lists = (reader.values.decode(entry["values"][name]) for name in names)
        return next((one for one in lists if isinstance(one, list) and open_calls(one)[1]), [])
    if has_list(reader, entry):
        return list(reader.values.decode(entry["values"][reader.rules.messages]))
    return [from_stored(line.at()) for line in reader.thread.conversation.lines.values() if line.shown]


def written_results(reader: Reader, entry: Entry) -> dict[str, ToolMessage]:
    """The results that the finished tasks of a checkpoint have written, by call."""
    updates = map(reader.values.decode, reader.thread.archive.written(entry, reader.rules.messages or ""))
    written = (one for some in updates for one in as_list(some))
    return {one.tool_call_id: one for one in written if isinstance(one, ToolMessage)}


def open_calls(messages: Sequence[Any]) -> tuple[str, list[Any]]:
    """The id of the model's last message, and its calls that have no result."""
    answered = set()
    for message in reversed(messages):
        if isinstance(message, ToolMessage):
            answered.add(message.tool_call_id)
        elif isinstance(message, AIMessage):
            return message.id or "", [call for call in message.tool_calls if call["id"] and call["id"] not in answered]
    return "", []


def calls_in(given: Any) -> list[Any]:
    """The tool calls in the argument of a Send."""
    items = given if isinstance(given, list) else [given.get("tool_call", given) if isinstance(given, dict) else given]
    return [one for one in items if isinstance(one, dict) and {"id", "name", "args"} <= one.keys()]


def messages_in(values: Sequence[Any]) -> list[BaseMessage]:
    """The messages in the values of a state's channels."""
    return [one for value in values if isinstance(value, list) for one in value if isinstance(one, BaseMessage)]


def as_list(value: Any) -> list[Any]:
    return list(value) if isinstance(value, list | tuple) else [value]


def last_asking(reader: Reader, entry: Entry, task: str) -> Entry:
    """The latest writes of a task that have an interrupt."""
    own = (one for one in reader.thread.archive.tasks[place_of(entry)].values() if one["task"] == task)
    return max((one for one in own if any(w[1] == INTERRUPT for w in one["writes"])), key=lambda one: one["at"])


def _subgraphs(reader: Reader) -> list[Entry]:
    """Their live checkpoints, the innermost first."""
    live = (reader.thread.archive.entries[name] for name in reader.thread.live)
    found = (one for one in live if one["kind"] == "checkpoint" and one["ns"])
    return sorted(found, key=lambda one: len(one["ns"]), reverse=True)


def _askers(reader: Reader, entry: Entry, interrupt: str) -> list[str]:
    """The unfinished tasks of a checkpoint that have stopped at an interrupt."""
    raised = ((task, as_list(reader.values.decode(one))) for task, _, one in reader.thread.archive.interrupts(entry))
    return [task for task, some in raised if any(getattr(one, "id", "") == interrupt for one in some)]


def is_answered_inside(reader: Reader, root: Entry, task: str, interrupt: str) -> bool:
    """Whether a subgraph has taken an interrupt's answer since the root graph stored that interrupt.

    An agent can die before the root graph has stored the next question. LangGraph would then take a repeated answer for
    the answer to that next question.
    """
    asked_at = last_asking(reader, root, task)["at"]
    for entry in (one for one in _subgraphs(reader) if task in one["ns"]):
        later = [one for one in reader.thread.archive.tasks.get(place_of(entry), {}).values() if one["at"] > asked_at]
        resumed = {one["task"] for one in later if any(write[1] == RESUME for write in one["writes"])}
        if (askers := set(_askers(reader, entry, interrupt))) or resumed:
            return askers <= resumed
    return False


def pause_of(reader: Reader, root: Entry, task: str, interrupt: str) -> Pause:
    """Each graph stores an interrupt that it passes on, so the subgraphs are found by the interrupt's id."""
    for entry in _subgraphs(reader):
        for inner in _askers(reader, entry, interrupt):
            if (pause := _pause_in(reader, entry, inner)).calls:
                return pause
    return _pause_in(reader, root, task)


def _pause_in(reader: Reader, entry: Entry, task: str) -> Pause:
    messages, node = messages_of(reader, entry), ""
    caller, calls = open_calls(messages)
    match last_asking(reader, entry, task)["path"].split(", "):
        case ["~__pregel_pull", name, *_]:
            node = name
        case ["~__pregel_push", index, *_] if index.isdigit() and SENDS in entry["values"]:
            for send in reader.values.decode(entry["values"][SENDS])[int(index) : int(index) + 1]:
                ids = [call["id"] for call in calls_in(send.arg)]
                node, calls = send.node, [call for call in calls if call["id"] in ids] or calls
    outer = (part.partition(":")[0] for part in entry["ns"].split("|") if part and not part.isdigit())
    return Pause(entry, (*outer, node), messages, caller, calls)
