"""The client for programs without an event loop."""

from __future__ import annotations

import asyncio
import os
import threading
import time
from collections.abc import Callable, Generator, Iterator, Mapping, Sequence
from contextlib import closing
from typing import Any, Literal, Self, Unpack

import httpx2

from . import _history, _http, _takeover
from ._answer import Answer
from ._core import Ask, Call, Outcome, Pause, Steps, T
from ._errors import CausewayError
from ._follow import Event, Follower, Following, Found, Hear, Listen
from ._kept import HISTORY_BYTES
from ._search import SearchOptions, SearchPage, search_body
from ._serve import serve_threads
from ._session import SessionCalls, decoded, path_of, sessions_call, view_query
from ._turn import ServeOptions, Settings, Turn
from ._types import Change, Document, FilePart, Heard, LabelErased, Message, ModelPage, NewMessage, Text, TextEdit, Tool

Api = Literal["openai", "responses", "anthropic", "gemini", "interactions"]
Handler = Callable[[Turn], str | None]
Stop = threading.Event


class Client:
    """Calls the nodes of a cluster: one of them, and the next when that fails. Threads may share it.

    ``nodes`` are addresses such as ``http://127.0.0.1:7101``, the nearest first. A call that got no answer is made
    again under the same idempotency key, so a write has one effect; after ``timeout`` seconds its last error stands
    (None: it is tried for as long as it takes). ``token`` shows the nodes who asks: a text, or a function that is
    called for each try. ``trust`` is a file of certificates in PEM, such as the root of a cluster, that count beside
    those of the machine. ``history_bytes`` bounds the memory of the histories that the client keeps; 0 keeps none.
    """

    def __init__(
        self,
        *nodes: str,
        token: str | Callable[[], str] | None = None,
        timeout: float | None = 30.0,
        trust: str | os.PathLike[str] | None = None,
        history_bytes: int = HISTORY_BYTES,
    ) -> None:
        self._begin(_http.setup(nodes, token, timeout, trust, history_bytes))

    def _begin(self, setup: _http.Setup) -> None:
        self._setup, self._core = setup, setup.core
        self._pool, self._process = httpx2.Client(**setup.options), os.getpid()

    @property
    def _http(self) -> httpx2.Client:
        """The connections of this process. After a fork, a child must not read the answers to its parent."""
        if self._process != os.getpid() and not self._pool.is_closed:
            self._begin(self._setup)
        return self._pool

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def close(self) -> None:
        """Closes the connections, also those that adapters made with this client."""
        self._http.close()

    @property
    def node(self) -> str:
        """The address of the node in use."""
        return self._core.nodes[self._core.at]

    def session(
        self,
        id: str,
        *,
        space: str = "default",
        actor: str = "",
        durability: Literal["", "local", "core", "remote"] = "",
    ) -> Session:
        """Names a session; it need not exist yet. ``actor`` is who writes, and the executor of tool calls."""
        return Session(self, SessionCalls(self._core, space, id, actor, durability))

    def sessions(
        self, space: str = "default", *, state: str | None = None, label: str | None = None, by_name: bool = False
    ) -> Iterator[Document]:
        """All sessions, newest activity first. One that is written to meanwhile may come twice, but not by name."""
        after = None
        while True:
            page = self.call("GET", sessions_call(space, after, state, label, by_name).path)
            yield from page["sessions"]
            if not (after := page.get("next")):
                return

    def search(self, query: str, space: str = "default", **options: Unpack[SearchOptions]) -> SearchPage:
        """Finds text in the messages that the node holds. For the following page, pass ``next`` as ``after``."""
        page: SearchPage = self.call("POST", path_of(space, "", "search"), search_body(query, options))
        return page

    def erase_label(self, label: str, space: str = "default") -> LabelErased:
        """Erases all sessions with a label, such as ``user=ann``, also those that a cut-off site sends later."""
        done: LabelErased = self.call("POST", path_of(space, "", "erasures"), {"label": label})
        return done

    def follow(self, space: str = "default", since: str = "") -> Iterator[Change]:
        """`Session.follow` of all sessions of a space, those included that begin later."""
        return self._follow(Follower(self._core, path_of(space), since).run())

    def serve(
        self,
        handler: Handler,
        *,
        stop: Stop | None = None,
        **options: Unpack[ServeOptions],
    ) -> None:
        """Calls the handler, in a thread, for each question in a space that no other agent answers.

        The answer is the string that the handler returns, or else what it gave to ``turn.write``. The call returns
        when ``stop`` is set. docs/develop/serving.md has the rules and the options.
        """
        from ._async_client import AsyncClient  # that module imports this one

        twin = AsyncClient.__new__(AsyncClient)
        twin._begin(self._setup)
        asyncio.run(serve_threads(self, twin, handler, stop or threading.Event(), Settings(**options)))

    def call(
        self, method: str, path: str, body: Any = None, *, key: str = "", headers: Mapping[str, str] | None = None
    ) -> Any:
        """Makes any call of the API and gives its answer."""
        return decoded(self._run(self._core.call(Call(method, path, body, headers or {}, key))))

    def _run(self, steps: Steps[T]) -> T:
        got: Outcome = None
        while True:
            try:
                step = steps.send(got)
            except StopIteration as done:
                result: T = done.value
                return result
            got = self._do(step)

    def _do(self, step: Ask | Pause) -> Outcome:
        if isinstance(step, Pause):
            time.sleep(step.seconds)
            return None
        try:
            response = self._http.send(self._request(step))
            return _http.reply(response, response.content)
        except httpx2.HTTPError as error:
            return _http.failure(step.node, error)

    def _request(self, step: Ask | Listen) -> httpx2.Request:
        token = self._setup.token() if callable(self._setup.token) else self._setup.token
        if token is not None and not isinstance(token, str):
            raise TypeError("the function that gives tokens is to be awaited: use AsyncClient")
        return self._http.build_request(**_http.request(step, token), content=step.call.content())

    def _follow(self, steps: Following) -> Iterator[Change]:
        with closing(self._listen(steps)) as events:
            for event in events:
                if event["type"] == "change":
                    yield event["change"]

    def _listen(self, steps: Following) -> Generator[Heard, None, None]:
        got: Outcome | Event = None
        stream = _Stream(self)
        try:
            while True:
                step = steps.send(got)
                got = None
                if isinstance(step, Found):
                    yield step.heard
                elif isinstance(step, Listen):
                    got = stream.open(step)
                elif isinstance(step, Hear):
                    got = stream.next()
                else:
                    stream.close()
                    got = self._do(step)
        finally:
            stream.close()


class _Stream:
    """The events of one request at a time."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.response: httpx2.Response | None = None
        self.events: Iterator[httpx2.ServerSentEvent] = iter(())

    def open(self, step: Listen) -> Outcome:
        self.close()
        try:
            self.response = self.client._http.send(self.client._request(step), stream=True)
            good = self.response.status_code == 200
            self.events = iter(httpx2.EventSource(self.response, _http.MOST_EVENT))
            return _http.reply(self.response, b"" if good else self.response.read())
        except httpx2.HTTPError as error:
            return _http.silence(error)

    def next(self) -> Event | CausewayError:
        try:
            return _http.event(next(self.events, None))
        except httpx2.HTTPError as error:
            return _http.silence(error)

    def close(self) -> None:
        if self.response:
            self.response.close()
            self.response = None


class Session:
    """One session at whatever node."""

    def __init__(self, client: Client, calls: SessionCalls) -> None:
        self._client, self._calls = client, calls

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
        """Opens the session, or reads it if there is one. After ``ttl``, such as "30m", without a write it expires."""
        return self._run(self._calls.open({"order": order, "ttl": ttl, "labels": labels, "context": context}))

    def document(self) -> Document:
        """Reads the session without its messages."""
        return self._run(self._calls.document())

    def append(self, message: NewMessage) -> Message:
        """Appends a message. When this returns, it is on a node's disk, once."""
        return self._run(self._calls.append(message))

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

        If the node is older than 0.4.0 or its read fails, a second request reads the page. If that fails too, the
        error is `ViewFailed`.
        """
        return self._run(self._calls.append_for_model(messages, view_query(api, tokens, step, system_in_place)))

    def message(self, id: str) -> Message:
        """Reads one message."""
        return self._run(self._calls.ask("GET", "messages", id))

    def edit_message(self, id: str, content: Any, *, metadata: Any = None) -> Message:
        """Replaces the content of a message, and its metadata if that is given."""
        return self._run(self._calls.edit_message(id, content, metadata))

    def clear(self) -> Document:
        """Removes the messages, context and texts that the node has. What other sites write meanwhile stays."""
        return self._run(self._calls.ask("POST", "clear"))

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
        self._run(self._calls.ask("DELETE"))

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

    def claim(self, call: str, *, by: str | None = None, fallback: bool | None = None) -> Tool:
        """Claims a tool call before its side effect; `Problem` tool_claimed if another executor has it.

        If its status is "done", ``result`` has what came of it. Else it is yours: carry it out, and `complete` it.
        """
        return self._run(self._calls.claim(call, {"by": by, "fallback": fallback}))

    def complete(self, tool: Tool, result: Any, *, failed: bool = False) -> Tool:
        """Stores what came of a claimed call."""
        return self._run(self._calls.complete(tool, result, failed))

    def signal(self, signal: Mapping[str, Any]) -> None:
        """Says something to who follows the session at this moment: ``{"kind": "typing", "ttl": "10s"}``."""
        self._run(self._calls.ask("POST", "signals", body=signal))

    def answer(self, **fields: Any) -> Answer:
        """Begins a streamed message with fields such as ``id`` and ``metadata``. The default role is assistant."""
        return Answer(self, fields)

    def listen(self, since: str = "") -> Iterator[Heard]:
        """`follow` with the signals. A stream that is under way comes with its text so far."""
        calls = self._calls
        return self._client._listen(Follower(calls.core, path_of(calls.space, calls.id), since, signals=True).run())

    def take_over(self, by: str | None = None) -> Document:
        """Stops the agents in this conversation. Reply with role assistant and the metadata ``{"human": True}``."""
        return self._run(_takeover.take_over(self._calls, by))

    def hand_back(self, by: str | None = None) -> Document:
        """Ends all takeovers that the node knows, so that agents answer again."""
        return self._run(_takeover.hand_back(self._calls, by))

    def follow(self, since: str = "") -> Iterator[Change]:
        """Every change behind ``since``, once, each after all that it depends on; then it waits for more.

        ``since`` is the version of a change or a document, "" the beginning. Where a node fails, the next one goes on;
        so does another process that kept the last version. A session that does not exist yet is waited for.
        """
        calls = self._calls
        return self._client._follow(Follower(calls.core, path_of(calls.space, calls.id), since).run())

    def _run(self, steps: Steps[T]) -> T:
        return self._client._run(steps)
