"""The calls on one session, for programs without an event loop."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Literal

from . import _approvals, _history, _people, _takeover, _waiting
from ._answer import Answer
from ._approvals import Approval, State, Verdict
from ._blocking_transport import BlockingTransport
from ._core import NotDurable, Steps
from ._follow import Follower
from ._people import Memory, SiteCopy
from ._session import SessionCalls, view_query
from ._types import (
    Api,
    Change,
    Document,
    FilePart,
    Heard,
    Message,
    ModelPage,
    NewMessage,
    Text,
    TextEdit,
    Tool,
)


class Session:
    """One session at whatever node."""

    def __init__(self, client: BlockingTransport, calls: SessionCalls) -> None:
        self._client, self._calls = client, calls
        self.space = calls.space

    @property
    def id(self) -> str:
        return self._calls.id

    def open(
        self,
        *,
        order: Literal["turns", "chat"] | None = None,
        ttl: str | None = None,
        labels: Mapping[str, str] | None = None,
        context: Mapping[str, Any] | None = None,
    ) -> Document:
        """Opens the session, or reads it and adds the labels that it has never had.

        After ``ttl``, such as "30m", without a write the session expires.
        """
        return self._run(self._calls.open_labelled({"order": order, "ttl": ttl, "labels": labels, "context": context}))

    def document(self) -> Document:
        """Reads the session without its messages."""
        return self._run(self._calls.document())

    def append(self, message: NewMessage) -> Message:
        """Appends a message. When this returns, it is on a node's disk, once."""
        return self._run(self._calls.append(message))

    def repeat(self, error: NotDurable) -> dict[str, Any]:
        """Waits again for a write's level of durability, and returns the node's answer. Nothing is written twice."""
        return self._run(self._calls.repeat(error))

    def append_all(self, messages: Sequence[NewMessage]) -> list[Message]:
        """Appends messages, all or none."""
        return self._run(self._calls.append_all(messages))

    def messages(self) -> Iterator[Message]:
        """All messages in the session's order."""
        after = None
        while True:
            page, after = self._run(self._calls.messages({"after": after}))
            yield from page
            if not after:
                return

    def history(self, last: int | None = None) -> list[Message]:
        """All messages in the session's order, or the last ones, without ``durability``.

        The client keeps what it has read, and the next call asks only for the changes since.
        """
        return self._run(_history.read(self._calls, _history.MESSAGES, last))

    def tail(self, count: int) -> list[Message]:
        """The last messages, at most 1,000."""
        return self._run(self._calls.messages({"tail": "true", "limit": count}))[0]

    def for_model(
        self, api: Api, tokens: int | None = None, *, step: int | None = None, system_in_place: bool = False
    ) -> ModelPage:
        """The conversation as the API of a model takes it, at most about so many tokens.

        With ``step`` a full page may be so many tokens shorter, and keeps its beginning for many turns, as prompt
        caches need. ``system_in_place`` keeps later system messages in the conversation, for models that take that.
        """
        return self._run(self._calls.for_model(api, tokens, step, system_in_place))

    def append_for_model(
        self,
        messages: NewMessage | Sequence[NewMessage],
        api: Api,
        tokens: int | None = None,
        *,
        step: int | None = None,
        system_in_place: bool = False,
    ) -> ModelPage:
        """Appends a message, or a list of them, and returns `for_model`, in one request.

        If the node's read fails, a second request reads the page. If that fails too, the error is `ViewFailed`.
        """
        return self._run(self._calls.append_for_model(messages, view_query(api, tokens, step, system_in_place)))

    def message(self, id: str) -> Message:
        """Reads one message."""
        return self._run(self._calls.ask("GET", "messages", id))

    def edit_message(self, id: str, content: Any, *, metadata: Any = None) -> Message:
        """Replaces the content of a message, and its metadata if that is given."""
        return self._run(self._calls.edit_message(id, content, metadata))

    def pin(self, message: str, pinned: bool = True) -> Message:
        """Keeps a message in the history that a model gets, or takes that pin away. It needs the role "system"."""
        return self._run(self._calls.ask("PATCH", "messages", message, body={"pinned": pinned}))

    def remember(self, message: str) -> Memory:
        """Pins the message with this id for its person: the model gets it in her other conversations in the space."""
        return self._run(self._calls.ask("POST", "memories", body={"message": message}))

    def sites(self, version: str | None = None, *, site: str | None = None, wait: float = 0) -> list[SiteCopy]:
        """Asks a core node which edges have a version, such as that of a message. Default: all writes so far.

        It waits up to ``wait`` seconds until each edge has it, or the edge with the name ``site``.
        """
        return self._run(_people.sites(self._calls, version, site, wait))

    def clear(self) -> Document:
        """Removes the messages, context and texts that the node has. What other sites write meanwhile stays."""
        return self._run(self._calls.clear())

    def compact(self, replaces: Sequence[str], messages: Sequence[NewMessage]) -> list[str]:
        """Replaces the messages with the given ids in one commit, and returns the ids of the new ones.

        ``{"keep": id}`` among ``messages`` keeps a stored message at that place. Answers that the replaced ones had
        regenerated go too. Everything else in the session stays.
        """
        return self._run(self._calls.compact(replaces, messages))

    def redact(self, message: str) -> Message:
        """Deletes the content of a message, everywhere."""
        return self._run(self._calls.ask("DELETE", "messages", message))

    def move(self, to: Literal["active", "paused", "ended", "reopened"]) -> Document:
        return self._run(self._calls.ask("POST", "transitions", body={"to": to}))

    def patch(self, context: Mapping[str, Any]) -> Document:
        """Makes a merge patch (RFC 7396) of the context."""
        return self._run(self._calls.ask("PATCH", "context", body=context))

    def adjust(self, *ops: Mapping[str, Any]) -> Document:
        """Changes counters and sets of the context: ``{"op": "add", "path": "/visits", "by": 1}``."""
        return self._run(self._calls.ask("POST", "context", "ops", body={"ops": ops}))

    def label(self, labels: Mapping[str, str | None]) -> Document:
        """Sets labels, and removes those whose value is None. Other labels stay."""
        return self._run(self._calls.ask("PATCH", "labels", body=dict(labels)))

    def erase(self) -> None:
        """Erases the session. A later `open` begins a new one under its name."""
        self._run(self._calls.erase())

    def put_file(self, content: bytes, name: str = "") -> FilePart:
        """Stores a file, once, and gives the part of a message's content that names it."""
        return self._run(self._calls.put_file(content, name))

    def file(self, id: str) -> bytes:
        """Reads a file by its ``file_id``. One that has not come from another site yet is waited for."""
        return self._run(self._calls.file(id))

    def text(self, name: str) -> Text:
        """Reads a shared text. One that nobody has written yet is empty."""
        return self._run(self._calls.text(name))

    def edit_text(self, text: Text, *edits: TextEdit) -> Text:
        """Makes edits on the text that you have, and gives it as it is now, with what others did meanwhile.

        Each edit is made on what the one before it left. After base_unknown and base_too_old, read the text again.
        """
        return self._run(self._calls.edit_text(text, edits))

    def claim(
        self,
        call: str,
        *,
        by: str | None = None,
        fallback: bool | None = None,
        tool: str | None = None,
        arguments: Any = None,
    ) -> Tool:
        """Claims a tool call before its side effect; `Problem` tool_claimed if another executor has it.

        If its status is "done", ``result`` has what came of it. Else it is yours: carry it out, and `complete` it.
        If it has ``again``, it was claimed under your name before: first find out whether the side effect took place.

        A node that cannot rule out a second executor refuses with no_arbiter. With ``fallback=True`` it grants the
        claim instead. With ``fallback=False`` only the core decides.

        With ``tool`` and ``arguments``, the claim covers each such call of the session, and ``call`` may be "-".
        """
        return self._run(
            self._calls.claim(call, {"by": by, "fallback": fallback, "tool": tool, "arguments": arguments})
        )

    def complete(self, tool: Tool, result: Any, *, failed: bool = False) -> Tool:
        """Stores what came of a claimed call."""
        return self._run(self._calls.complete(tool, result, failed))

    def approvals(self, *, open: bool = False) -> list[Approval]:
        """All approvals, or with ``open`` those that have no outcome."""
        return self._run(_approvals.read(self._calls, open))

    def decide(
        self,
        call: str,
        verdict: Verdict,
        arguments: Any = None,
        reason: str | None = None,
        *,
        message: str | None = None,
    ) -> Approval:
        """Stores a decision; "change" takes the ``arguments`` to run. Another decision gives already_decided.

        Models reuse the ids of calls. The approval's ``message`` makes sure that no later call is decided.
        """
        fields = {"arguments": arguments, "reason": reason, "message": message}
        return self._run(_approvals.decide(self._calls, call, verdict, **fields))

    def ask_approval(
        self,
        call: str,
        *,
        tool: str | None = None,
        arguments: Any = None,
        message: str | None = None,
        question: Any = None,
        within: float | None = None,
    ) -> Approval:
        """Puts a call on the waiting list, as the adapters do. Asking again changes nothing.

        After ``within`` seconds the call is neither decided nor granted.
        """
        fields = {"tool": tool, "arguments": arguments, "message": message, "question": question}
        return self._run(_approvals.ask(self._calls, call, within, **fields))

    def fail_approval(self, call: str, reason: str, *, message: str | None = None) -> Approval:
        """Says why a decision cannot be carried out. The approval stays open, and the session is listed as failed."""
        return self._run(_approvals.fail(self._calls, call, reason, message))

    def close_approval(self, call: str, state: State, arguments: Any = None, *, message: str | None = None) -> Approval:
        """Stores what came of an approval, and takes it off the waiting list."""
        return self._run(_approvals.close(self._calls, call, state, arguments=arguments, message=message))

    def signal(self, signal: Mapping[str, Any]) -> None:
        """Says something to who follows the session at this moment: ``{"kind": "typing", "ttl": "10s"}``."""
        self._run(self._calls.ask("POST", "signals", body=signal))

    def answer(self, **fields: Any) -> Answer:
        """Begins a streamed message with fields such as ``id`` and ``metadata``. The default role is assistant."""
        return Answer(self, fields)

    def listen(self, since: str = "") -> Iterator[Heard]:
        """`follow` with the signals. A stream that is under way comes with its text so far."""
        return self._client._listen(Follower.of_session(self._calls, since, signals=True).run())

    def take_over(self, by: str | None = None) -> Document:
        """Stops the agents in this conversation, and lists it as waiting for a `reply`."""
        return self._run(_takeover.take_over(self._calls, by))

    def hand_back(self, by: str | None = None) -> Document:
        """Ends all takeovers that the node knows, so that agents answer again."""
        return self._run(_takeover.hand_back(self._calls, by))

    def reply(self, text: str) -> Message:
        """Appends a person's reply, which answers all questions that the node has, and ends a wait for one."""
        return self._run(_waiting.reply(self._calls, text))

    def ask_again(self, *questions: str) -> Document:
        """Has an agent try the questions with these ids again, however old they are. Default: all `unanswered` ones."""
        return self._run(_waiting.ask_again(self._calls, questions))

    def set_waiting(self, reason: _waiting.Reason, waits: bool) -> Document:
        """Puts the session on the waiting list, or takes it off. If the node refuses the label, that is logged once."""
        return self._run(_waiting.set_waiting(self._calls, reason, waits))

    def follow(self, since: str = "") -> Iterator[Change]:
        """Every change behind ``since``, once, each after all that it depends on; then it waits for more.

        ``since`` is the version of a change or a document, "" the beginning. Where a node fails, the next one goes on;
        so does another process that kept the last version. A session that does not exist yet is waited for.
        """
        return self._client._follow(Follower.of_session(self._calls, since).run())

    def _run[T](self, steps: Steps[T]) -> T:
        return self._client._run(steps)
