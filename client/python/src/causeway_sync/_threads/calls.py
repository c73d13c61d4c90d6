"""Gives each tool call of a state one true result. It does no IO; client/testdata/threads.json has the cases.

What this module adds is never stored. Each read derives it anew, so a result that arrives later takes its place.
"""

from collections.abc import Collection, Iterator, Sequence
from typing import Any

from langchain_core.messages import AIMessage, BaseMessage, ToolMessage

from .conversation import Conversation
from .items import is_output
from .messages import SEVERAL, from_stored, name_of
from .publishing import is_answer

STAND_IN = "no-result-"  # begins the id of a message that stands in for a result
NO_RESULT = "This call has no result: it was interrupted, or its result was removed. It may have taken effect."


def is_stand_in(value: Any) -> bool:
    return type(value) is ToolMessage and (value.id or "").startswith(STAND_IN)


def unredacted(value: Any, conversation: Conversation, turn: str | None) -> Any:
    """Takes a checkpoint's own copies of redacted messages out of a list.

    The answer to the checkpoint's ``turn`` has another id there. If that is redacted, all unpublished answers go.
    """

    def redacted(name: str | None) -> bool:
        return name in conversation.lines and bool(conversation.lines[name].stored.get("redacted"))

    def stays(one: Any) -> bool:
        name = name_of(one.id) if isinstance(one, BaseMessage) and one.id else None
        return not name or not redacted(turn if name not in conversation.lines and is_answer(one) else name)

    return [one for one in value if stays(one)] if type(value) is list else value if stays(value) else []


def with_stand_ins(messages: Sequence[Any]) -> Iterator[str]:
    """The messages of a list that have a stand-in among the results of their calls."""
    caller = None
    for message in messages:
        if not isinstance(message, ToolMessage):
            caller = getattr(message, "id", None)
        elif caller and is_stand_in(message):
            yield name_of(caller)


def open_caller(messages: Sequence[Any]) -> str | None:
    """The message at the end of a list whose tool calls do not all have a result yet."""
    answered = set()
    for message in reversed(messages):
        if not isinstance(message, ToolMessage):
            waits = isinstance(message, AIMessage) and any(call["id"] not in answered for call in message.tool_calls)
            return name_of(message.id) if waits and message.id else None
        answered.add(message.tool_call_id)
    return None


def paired(messages: Sequence[Any], conversation: Conversation, closed: Collection[str]) -> list[Any]:
    """Leaves out the results of redacted calls. Stand-ins replace redacted results, and those that the calls of the
    ``closed`` messages lack. Calls in items count as closed, because no run of the graph waits for them."""
    closed = {*closed, *(name for name, line in conversation.lines.items() if line.calls)}
    redacted = [name for name, line in conversation.lines.items() if line.stored.get("redacted")]
    outputs = {name for name, line in conversation.lines.items() if is_output(line.stored)}
    if not redacted and not closed and not outputs:
        return list(messages)
    messages = unredacted(list(messages), conversation, None)
    closed = {*closed, *(conversation.caller(name) or "" for name in redacted if conversation.role(name) == "tool")}
    found: list[Any] = []
    asked: list[str] = []  # the last calls
    waiting: list[str] = []  # those that get a stand-in, while they lack a result
    for message in (*messages, None):
        if isinstance(message, ToolMessage):
            if message.tool_call_id in waiting:
                waiting.remove(message.tool_call_id)
            elif message.id in outputs:  # its parent need not be its call
                if message.tool_call_id not in asked:
                    continue
            elif conversation.caller(name_of(message.id or "")) in redacted:
                continue
        else:
            found += [ToolMessage(NO_RESULT, id=STAND_IN + id, tool_call_id=id, status="error") for id in waiting]
            asked = [call["id"] for call in message.tool_calls if call["id"]] if isinstance(message, AIMessage) else []
            waiting = list(asked) if asked and message and name_of(message.id or "") in closed else []
        found.append(message)
    return found[:-1]


def with_rivals(messages: list[Any], conversation: Conversation, unplaced: Collection[str]) -> list[str]:
    """Puts all results into the message of a call that several sites have answered. Returns the ids of such calls."""
    rivals = {
        name: (call, [one for one in names if one == name or one in unplaced])
        for calls in conversation.results().values()
        for call, names in calls.items()
        if any(one in unplaced for one in names)
        for name in names
    }
    found = []
    for at, message in enumerate(messages):
        if isinstance(message, ToolMessage) and (rival := rivals.get(name_of(message.id or ""))):
            texts = (from_stored(conversation.lines[name].at()).text for name in rival[1])
            content = "\n".join([SEVERAL, *(f"{n}. {text}" for n, text in enumerate(texts, 1))])
            messages[at] = message.model_copy(update={"content": content, "status": "success"})
            found.append(rival[0])
    return found
