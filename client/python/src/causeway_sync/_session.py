"""The calls of a session, as steps that either client carries out; see `_core`."""

import base64
import copy
import hashlib
import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any, cast
from urllib.parse import quote, urlencode

from ._age import Age
from ._core import DOUBTED, Call, Core, NotDurable, Reply, Steps, action, log
from ._errors import CausewayError, Problem, ViewFailed
from ._missing import MARK
from ._seen import Seen
from ._types import Document, FilePart, Message, ModelPage, NewMessage, Text, TextEdit, Tool

type Query = Mapping[str, str | int | None]  # None is left out
PAGE = 500  # what lists ask for at a time


def path_of(space: str, session: str = "", *rest: str) -> str:
    """The path of a space, or of what is below one of its sessions."""
    names = ["v1", "spaces", space, *(["sessions", session] if session else []), *rest]
    return "".join("/" + quote(name, safe="") for name in names)


def with_query(path: str, parts: Query) -> str:
    given = {name: value for name, value in parts.items() if value is not None}
    return f"{path}?{urlencode(given)}" if given else path


def view_query(api: str, tokens: int | None, step: int | None, in_place: bool) -> Query:
    return {"view": "model", "for": api, "tokens": tokens, "step": step, "system": "in_place" if in_place else None}


def decoded(reply: Reply) -> Any:
    return reply.value


def keyed(message: NewMessage) -> str:
    """The idempotency key of a message that has a name: trying it again is no new one, in whatever program."""
    if not isinstance(message, Mapping):
        raise TypeError(f'a message is a dictionary like {{"role": "user", "content": "…"}}, not {message!r}')
    return f"message:{message['id']}" if message.get("id") else ""


def refuses_labels(problem: Problem) -> bool:
    """Whether labels cannot be added, although the session may go on."""
    return action(problem) == "give_up" and problem.code != "session_erased"


class SessionCalls:
    """What can be asked about one session."""

    def __init__(self, core: Core, space: str, id: str, actor: str, durability: str, doubted: int = DOUBTED) -> None:
        if not isinstance(id, str):
            raise TypeError(f"the name of a session is a string, not {id!r}")
        if id in ("", ".", ".."):
            raise ValueError(f"a session cannot be called {id!r}")
        self.core, self.space, self.id, self.doubted = core, space, id, doubted
        self.seen = Seen(core.latest(space, id))
        self.sightings = self.seen.latest.sightings
        self.labels: dict[str, str] = {}  # that the program opened the session with, or tried to
        self.answering = ""  # in the session of a turn: the id of the answer, which a takeover does not stop
        self.queued = False  # an outbox makes the calls
        self._path = path_of(space, id)
        self.headers = {"Causeway-Actor": actor or core.actor, "Causeway-Durability": durability}

    def call(self, method: str, *rest: str, body: Any = None, key: str = "", query: Query | None = None) -> Call:
        path = with_query("/".join([self._path, *(quote(name, safe="") for name in rest)]), query or {})
        headers = {} if method == "GET" else self.headers
        return Call(method, path, body, headers, key, self.seen, self.doubted, self.sightings, queued=self.queued)

    def without_level(self) -> SessionCalls:
        """The calls for writes that accompany the caller's own write. They must not end a method halfway."""
        other = copy.copy(self)
        other.headers = {**self.headers, "Causeway-Durability": ""}
        return other

    def repeat(self, error: NotDurable) -> Steps[dict[str, Any]]:
        reply = yield from self.core.call(replace(error._call, seen=self.seen, sightings=self.sightings))
        return reply.value or {}

    def ask[T](self, method: str, *rest: str, body: Any = None, key: str = "", query: Query | None = None) -> Steps[T]:
        """Makes a call; who asks says what the answer is."""
        answer: T = decoded((yield from self.core.call(self.call(method, *rest, body=body, key=key, query=query))))
        return answer

    def opening(self, options: Mapping[str, Any]) -> Call:
        body = {"id": self.id, **{name: value for name, value in options.items() if value is not None}}
        return replace(self.call("POST", body=body), path=path_of(self.space, "", "sessions"))

    def open(self, options: Mapping[str, Any]) -> Steps[Document]:
        return (yield from self.open_new(options)) or (yield from self.marked_document())

    def open_new(self, options: Mapping[str, Any]) -> Steps[Document | None]:
        """Opens the session, or returns None if it exists."""
        self.seen.latest.opening = True
        try:
            return cast(Document, decoded((yield from self.core.call(self.opening(options)))))
        except Problem as problem:
            if problem.code != "session_exists":
                raise
        return None

    def open_labelled(self, options: Mapping[str, Any]) -> Steps[Document]:
        """`open`, which also adds the labels that an existing session has never had."""
        labels = self.labels = dict(options["labels"] or {})
        if not labels:
            return (yield from self.open(options))
        return (yield from self.open_new(options)) or (yield from self.add_labels(labels))

    def add_labels(
        self, labels: Mapping[str, str], age: Age | None = None, rounds: int | None = None, opens: bool = False
    ) -> Steps[Document]:
        """Adds the labels that the session has never had, and returns its document. A refusal is logged.

        Only the node can tell such a label from a removed one.
        """
        call = replace(self.call("POST", "labels", body=labels), age=age, opens=opens)
        try:
            return cast(Document, decoded((yield from self.core.call(call, rounds=rounds))))
        except Problem as problem:
            if not refuses_labels(problem) or (opens and problem.code == "session_not_found"):
                raise
            refusal = problem
        document: Document = decoded((yield from self.core.call(self.call("GET", query=MARK), rounds=rounds)))
        if not labels.keys() <= document.get("labels", {}).keys():
            self.warn_of_labels(refusal)
        return document

    def warn_of_labels(self, refusal: Problem) -> None:
        log.warning("labels were not added to session %s, so an erasure by label may miss it: %s", self.id, refusal)

    def clear(self) -> Steps[Document]:
        for outbox in list(self.core.outboxes):
            if key := (yield from outbox.clear_in_turn(self.space, self.id, self.headers)):
                if self.headers["Causeway-Durability"] not in ("", "local"):  # the outbox does not tell the level
                    return (yield from self.ask("POST", "clear", key=key))
                return (yield from self.marked_document())
        return (yield from self.ask("POST", "clear"))

    def erase(self) -> Steps[None]:
        for outbox in list(self.core.outboxes):  # first, because the session may never have reached a node
            outbox.forget_session(self.space, self.id)
        yield from self.ask("DELETE")

    def document(self) -> Steps[Document]:
        return (yield from self.ask("GET"))

    def marked_document(self) -> Steps[Document]:
        """The document, with placeholders for the large values that the node lacks."""
        return (yield from self.ask("GET", query=MARK))

    def append(self, message: NewMessage) -> Steps[Message]:
        return (yield from self.ask("POST", "messages", body=message, key=keyed(message)))

    def append_all(self, messages: Sequence[NewMessage]) -> Steps[list[Message]]:
        answer: dict[str, Any] = yield from self.ask("POST", "messages", body={"messages": list(messages)})
        return answer["messages"]  # type: ignore[no-any-return]

    def append_briefly(self, body: Mapping[str, Any], key: str = "", opens: bool = False) -> Steps[None]:
        """Appends a message, or ``{"messages": […]}``, without the echo."""
        path = self._path + "/messages?brief=true"
        call = Call(
            "POST", path, body, self.headers, key, self.seen, self.doubted, self.sightings, opens=opens, brief=True
        )
        yield from self.core.call(call)

    def compact(self, replaces: Sequence[str], messages: Sequence[NewMessage]) -> Steps[list[str]]:
        body = {"replaces": list(replaces), "messages": list(messages)}
        answer: dict[str, list[str]] = yield from self.ask("POST", "compact", body=body)
        return answer["messages"]

    def edit_message(self, id: str, content: Any, metadata: Any) -> Steps[Message]:
        body = {"content": content, **({} if metadata is None else {"metadata": metadata})}
        return (yield from self.ask("PATCH", "messages", id, body=body))

    def messages(self, query: Query) -> Steps[tuple[list[Message], str | None]]:
        """A page of messages, and where the next one begins."""
        page: dict[str, Any] = yield from self.ask("GET", "messages", query={"limit": PAGE, **MARK, **query})
        return page["messages"], page.get("next")

    def changes(self, since: str) -> Steps[dict[str, Any]]:
        """A page of changes behind a version: ``{"changes": […], "next", "behind"?}``."""
        return (yield from self.ask("GET", "changes", query={"since": since, "limit": PAGE}))

    def for_model(self, api: str, tokens: int | None, step: int | None, in_place: bool) -> Steps[ModelPage]:
        return (yield from self.ask("GET", "messages", query=view_query(api, tokens, step, in_place)))

    def append_for_model(self, messages: NewMessage | Sequence[NewMessage], query: Query) -> Steps[ModelPage]:
        body: Mapping[str, Any]
        if isinstance(messages, Sequence):
            body, key = {"messages": list(messages)}, ""
        else:
            body, key = messages, keyed(messages)
        call = self.call("POST", "messages", body=body, key=key, query={"brief": "true", **query})
        reply = yield from self.core.call(replace(call, brief=True))
        with suppress(ValueError):
            answer = json.loads(reply.content)
            if "view" in answer:
                return cast(ModelPage, answer["view"])
        try:
            return (yield from self.ask("GET", "messages", query=query))
        except CausewayError as error:
            raise ViewFailed(f"the messages are stored, but the conversation could not be read: {error}") from error

    def put_file(self, content: bytes, name: str) -> Steps[FilePart]:
        sum = hashlib.sha256(content).digest()
        call = self.call("POST", "files", body=content)
        headers = {**call.headers, "Repr-Digest": f"sha-256=:{base64.b64encode(sum).decode()}:"}
        stored: dict[str, Any] = decoded((yield from self.core.call(replace(call, headers=headers))))
        file = {"filename": name, "media_type": stored["media_type"], "size": stored["size"]}
        return {"type": "file", "file": {"file_id": stored["id"], **file}}

    def file(self, id: str) -> Steps[bytes]:
        return (yield from self.core.call(replace(self.call("GET", "files", id), file=True))).content

    def text(self, name: str) -> Steps[Text]:
        try:
            found: dict[str, Any] = yield from self.ask("GET", "texts", name)
        except Problem as problem:
            if problem.code != "text_not_found" or problem.unheard:
                raise
            found = {"text": "", "version": ""}  # all nodes say that nobody has written it
        return {"name": name, "text": found["text"], "version": found["version"]}

    def edit_text(self, text: Text, edits: Sequence[TextEdit]) -> Steps[Text]:
        body: dict[str, Any] = {"edits": list(edits)}
        if text["version"]:
            body["base"] = text["version"]
        done: dict[str, Any] = yield from self.ask("POST", "texts", text["name"], "edits", body=body)
        if not text["version"]:  # somebody else may have begun it meanwhile
            return (yield from self.text(text["name"]))
        ours = apply_edits(apply_edits(text["text"], edits), done["edits"])
        return {"name": text["name"], "text": ours, "version": done["version"]}

    def claim(self, call: str, body: Mapping[str, Any], final: str = "") -> Steps[Tool]:
        given = {name: value for name, value in body.items() if value is not None}
        reply = yield from self.core.call(replace(self.call("POST", "tools", call, "claim", body=given), final=final))
        tool = cast(Tool, decoded(reply))
        if reply.headers.get("causeway-replayed") == "true" and tool["status"] == "claimed":
            tool["again"] = True
        return tool

    def complete(self, tool: Tool, result: Any, failed: bool) -> Steps[Tool]:
        body = {"claim": tool.get("claim", {}).get("id", ""), "result": result, **({"failed": True} if failed else {})}
        return (yield from self.ask("POST", "tools", tool["key"], "complete", body=body))


def erase_by_label(core: Core, space: str | None, label: str) -> Steps[Any]:
    """Erases the sessions with a label in one space or in all, and the outboxes' copies of their messages."""
    path = "/v1/erasures" if space is None else path_of(space, "", "erasures")
    reply = yield from core.call(Call("POST", path, {"label": label}))
    for outbox in list(core.outboxes):
        yield from outbox.forget_label(space, label)
    return decoded(reply)


def sessions_call(
    space: str, after: str | None, state: str | None, label: str | None, by_name: bool, missing: str = "mark"
) -> Call:
    """A page of the sessions of a space."""
    parts = {"state": state, "label": label, "after": after, "sort": "name" if by_name else None, "limit": PAGE}
    return Call("GET", with_query(path_of(space, "", "sessions"), {**parts, "missing": missing}))


def apply_edits(text: str, edits: Sequence[TextEdit]) -> str:
    """Makes edits, each on what the one before it left."""
    for edit in edits:
        at, gone = edit["pos"], edit.get("del", 0)
        text = text[:at] + edit.get("ins", "") + text[at + gone :]
    return text
