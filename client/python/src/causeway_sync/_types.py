"""What nodes take and give. docs/develop/sessions.md says what the members mean."""

from collections.abc import Mapping
from typing import Any, Literal, NotRequired, Required, TypedDict

Api = Literal["openai", "responses", "anthropic", "gemini", "interactions"]

type NewMessage = Mapping[str, Any]
"""A message to append: ``role`` and ``content``; or what a model's API gave, as it came.

With an ``id`` of your choice it is appended once, however often and wherever you try.
"""


class Message(TypedDict):
    """A stored message. Members that a model's API attached are there too."""

    id: str
    role: str
    at: str
    origin: str
    version: str
    content: NotRequired[Any]
    name: NotRequired[str]
    tool_calls: NotRequired[Any]
    tool_call_id: NotRequired[str]
    parent: NotRequired[str]
    metadata: NotRequired[Any]
    actor: NotRequired[str]
    durability: NotRequired[Literal["local", "core", "remote"]]
    edited_at: NotRequired[str]
    redacted: NotRequired[bool]
    overtaken: NotRequired[bool]
    missing_files: NotRequired[list[str]]
    depth: NotRequired[int]  # with view=tree: the number of branch points above the message
    children: NotRequired[list[str]]  # with view=tree: ids of the direct replies
    explain: NotRequired[dict[str, Any]]  # with explain=true: why the message follows the previous one
    synthetic: NotRequired[str]  # with repair=true: why the node made up this tool call or result
    others: NotRequired[list[str]]  # with repair=true: further results of the same tool call
    open: NotRequired[bool]  # with view=model: the message stands for the result of an unfinished tool call


class Document(TypedDict):
    """A session without its messages."""

    id: str
    space: str
    state: Literal["initialized", "active", "paused", "ended"]
    order: Literal["turns", "chat"]
    version: str
    context: dict[str, Any]
    conflicts: list[dict[str, Any]]
    message_count: int
    created_at: str
    updated_at: str
    expires_at: str | None
    labels: dict[str, str]
    texts: NotRequired[list[str]]
    owner: NotRequired[dict[str, Any]]
    missing_files: NotRequired[list[str]]
    missing_ops: NotRequired[list[str]]  # if earlier writes never arrived: the last missing op of each origin
    closing_count: NotRequired[int]  # with readable=true: how many messages only close a response


class Change(TypedDict):
    """One change of a session. Its version is where to resume, at any node."""

    type: str
    session: str
    op: str
    version: str
    at: str
    origin: str
    actor: NotRequired[str]
    subject: NotRequired[str]  # of the token that let the client write as the actor
    message: NotRequired[Message]
    state: NotRequired[str]  # for the type "transition"
    context: NotRequired[Any]  # for the types "open" and "context": a merge patch; for "adjust": a list of ops
    tool: NotRequired[dict[str, Any]]  # for the types "claim" and "complete"
    expires_at: NotRequired[str]  # for the type "expiry"; absent for never
    ops: NotRequired[int]  # for the type "forgotten": the number of ops
    text: NotRequired[dict[str, Any]]
    key: NotRequired[str]
    labels: NotRequired[dict[str, str | None]]  # for the types "labels" and "open"; None removes one
    cleared: NotRequired[bool]  # an "erase" that only announces a "clear"
    removed: NotRequired[list[str]]  # for the type "clear": ids of the messages that are gone
    through: NotRequired[dict[str, int]]  # for a "clear" of the whole session: the last op that it takes, by origin
    kept: NotRequired[list[str]]  # with through: ids of the messages that stay
    order: NotRequired[list[str]]  # for the type "order": ids of the messages with which the session now begins
    repeats: NotRequired[str]  # for the type "repeat": the op as which this write was told before
    early: NotRequired[bool]  # in the changes of a space: a cause of this change has not been told yet
    traceparent: NotRequired[str]
    missing_files: NotRequired[list[str]]


Signal = TypedDict(
    "Signal",
    {
        "kind": Required[str],
        "from": str,
        "actor": str,
        "data": Any,
        "ttl": str,
        "ended": bool,
        "stream": str,  # the id of the message that the words become
        "at": int,
        "delta": str,
        "text": str,  # the words so far, with the delta; empty when the stream has ended
    },
    total=False,
)


class HeardChange(TypedDict):
    type: Literal["change"]
    change: Change


class HeardSignal(TypedDict):
    type: Literal["signal"]
    signal: Signal


type Heard = HeardChange | HeardSignal


class LabelErased(TypedDict):
    """The answer to an erasure by label."""

    id: str  # names the request in its report
    space: str
    sessions: int  # how many had the label at the node that answered
    shared_sessions: NotRequired[int]  # how many of those other askers keep; they lose only the person's turns
    durability: str
    version: NotRequired[str]
    degraded: NotRequired[bool]  # the core did not decide, or a durability rule of the node fell back
    fallback: NotRequired[str]  # why it was not reached
    waits: NotRequired[str]  # what the node waits for before it erases
    other_spaces: NotRequired[list[str]]  # still have the label at that node; only those that the token may see


class ErasedEverywhere(TypedDict):
    """The answer to an erasure by label in all spaces."""

    id: str
    spaces: list[LabelErased]  # of the node that answered; other regions follow by themselves
    not_covered: list[str]  # what the request does not reach


type TextEdit = Mapping[str, Any]
"""``{"pos": 0, "del": 1, "ins": "a"}``. Places and lengths count code points, as Python does."""


class Text(TypedDict):
    """A shared text; its version is the base of the next edit."""

    name: str
    text: str
    version: str
    conflicts: NotRequired[list[dict[str, Any]]]


class FilePart(TypedDict):
    """A part of a message's content that names a file; views for models give it in the form of their API."""

    type: Literal["file"]
    file: dict[str, Any]
    """``{"file_id", "filename", "media_type", "size"}``"""


class Tool(TypedDict):
    """A tool call as the ledger has it."""

    key: str
    status: Literal["open", "claimed", "done"]
    claim: NotRequired[dict[str, Any]]
    others: NotRequired[list[dict[str, Any]]]
    result: NotRequired[Any]
    failed: NotRequired[bool]
    message: NotRequired[str]  # id of the message that has the result, if the call was not completed in the ledger
    arguments: NotRequired[Any]  # of a call with an approval: run it only with these
    again: NotRequired[bool]
    """You had claimed it before and not completed it: look whether the side effect took place."""


class ModelPage(TypedDict):
    """The end of a conversation in the form that a model's API takes."""

    messages: list[Any]
    system: NotRequired[Any]
    system_left_out: NotRequired[int]  # how many system messages the page lacks
    open: NotRequired[list[dict[str, Any]]]
    held: NotRequired[list[dict[str, Any]]]  # the calls that an approval keeps from running
    last_role: NotRequired[str]
    missing_files: NotRequired[list[str]]
    tokens: NotRequired[int]
    next: NotRequired[str]
