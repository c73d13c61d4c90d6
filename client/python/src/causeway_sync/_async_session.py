"""The calls on one session, to be awaited. `Session` documents the methods."""

from collections.abc import AsyncIterator, Mapping, Sequence
from typing import Any, Literal

from . import _approvals, _history, _people, _takeover, _waiting
from ._answer import AsyncAnswer
from ._approvals import Approval, State, Verdict
from ._async_transport import AsyncTransport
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


class AsyncSession:
    """One session at whatever node."""

    def __init__(self, client: AsyncTransport, calls: SessionCalls) -> None:
        self._client, self._calls = client, calls
        self.space = calls.space

    @property
    def id(self) -> str:
        return self._calls.id

    async def open(
        self,
        *,
        order: Literal["turns", "chat"] | None = None,
        ttl: str | None = None,
        labels: Mapping[str, str] | None = None,
        context: Mapping[str, Any] | None = None,
    ) -> Document:
        return await self._run(
            self._calls.open_labelled({"order": order, "ttl": ttl, "labels": labels, "context": context})
        )

    async def document(self) -> Document:
        return await self._run(self._calls.document())

    async def append(self, message: NewMessage) -> Message:
        return await self._run(self._calls.append(message))

    async def repeat(self, error: NotDurable) -> dict[str, Any]:
        return await self._run(self._calls.repeat(error))

    async def append_all(self, messages: Sequence[NewMessage]) -> list[Message]:
        return await self._run(self._calls.append_all(messages))

    async def messages(self) -> AsyncIterator[Message]:
        after = None
        while True:
            page, after = await self._run(self._calls.messages({"after": after}))
            for message in page:
                yield message
            if not after:
                return

    async def history(self, last: int | None = None) -> list[Message]:
        return await self._run(_history.read(self._calls, _history.MESSAGES, last))

    async def tail(self, count: int) -> list[Message]:
        return (await self._run(self._calls.messages({"tail": "true", "limit": count})))[0]

    async def for_model(
        self, api: Api, tokens: int | None = None, *, step: int | None = None, system_in_place: bool = False
    ) -> ModelPage:
        return await self._run(self._calls.for_model(api, tokens, step, system_in_place))

    async def append_for_model(
        self,
        messages: NewMessage | Sequence[NewMessage],
        api: Api,
        tokens: int | None = None,
        *,
        step: int | None = None,
        system_in_place: bool = False,
    ) -> ModelPage:
        return await self._run(self._calls.append_for_model(messages, view_query(api, tokens, step, system_in_place)))

    async def message(self, id: str) -> Message:
        return await self._run(self._calls.ask("GET", "messages", id))

    async def edit_message(self, id: str, content: Any, *, metadata: Any = None) -> Message:
        return await self._run(self._calls.edit_message(id, content, metadata))

    async def pin(self, message: str, pinned: bool = True) -> Message:
        return await self._run(self._calls.ask("PATCH", "messages", message, body={"pinned": pinned}))

    async def remember(self, message: str) -> Memory:
        return await self._run(self._calls.ask("POST", "memories", body={"message": message}))

    async def sites(self, version: str | None = None, *, site: str | None = None, wait: float = 0) -> list[SiteCopy]:
        return await self._run(_people.sites(self._calls, version, site, wait))

    async def clear(self) -> Document:
        return await self._run(self._calls.clear())

    async def compact(self, replaces: Sequence[str], messages: Sequence[NewMessage]) -> list[str]:
        return await self._run(self._calls.compact(replaces, messages))

    async def redact(self, message: str) -> Message:
        return await self._run(self._calls.ask("DELETE", "messages", message))

    async def move(self, to: Literal["active", "paused", "ended", "reopened"]) -> Document:
        return await self._run(self._calls.ask("POST", "transitions", body={"to": to}))

    async def patch(self, context: Mapping[str, Any]) -> Document:
        return await self._run(self._calls.ask("PATCH", "context", body=context))

    async def adjust(self, *ops: Mapping[str, Any]) -> Document:
        return await self._run(self._calls.ask("POST", "context", "ops", body={"ops": ops}))

    async def label(self, labels: Mapping[str, str | None]) -> Document:
        return await self._run(self._calls.ask("PATCH", "labels", body=dict(labels)))

    async def erase(self) -> None:
        await self._run(self._calls.erase())

    async def put_file(self, content: bytes, name: str = "") -> FilePart:
        return await self._run(self._calls.put_file(content, name))

    async def file(self, id: str) -> bytes:
        return await self._run(self._calls.file(id))

    async def text(self, name: str) -> Text:
        return await self._run(self._calls.text(name))

    async def edit_text(self, text: Text, *edits: TextEdit) -> Text:
        return await self._run(self._calls.edit_text(text, edits))

    async def claim(
        self,
        call: str,
        *,
        by: str | None = None,
        fallback: bool | None = None,
        tool: str | None = None,
        arguments: Any = None,
    ) -> Tool:
        body = {"by": by, "fallback": fallback, "tool": tool, "arguments": arguments}
        return await self._run(self._calls.claim(call, body))

    async def complete(self, tool: Tool, result: Any, *, failed: bool = False) -> Tool:
        return await self._run(self._calls.complete(tool, result, failed))

    async def approvals(self, *, open: bool = False) -> list[Approval]:
        return await self._run(_approvals.read(self._calls, open))

    async def decide(
        self,
        call: str,
        verdict: Verdict,
        arguments: Any = None,
        reason: str | None = None,
        *,
        message: str | None = None,
    ) -> Approval:
        fields = {"arguments": arguments, "reason": reason, "message": message}
        return await self._run(_approvals.decide(self._calls, call, verdict, **fields))

    async def ask_approval(
        self,
        call: str,
        *,
        tool: str | None = None,
        arguments: Any = None,
        message: str | None = None,
        question: Any = None,
        within: float | None = None,
    ) -> Approval:
        fields = {"tool": tool, "arguments": arguments, "message": message, "question": question}
        return await self._run(_approvals.ask(self._calls, call, within, **fields))

    async def fail_approval(self, call: str, reason: str, *, message: str | None = None) -> Approval:
        return await self._run(_approvals.fail(self._calls, call, reason, message))

    async def close_approval(
        self, call: str, state: State, arguments: Any = None, *, message: str | None = None
    ) -> Approval:
        return await self._run(_approvals.close(self._calls, call, state, arguments=arguments, message=message))

    async def signal(self, signal: Mapping[str, Any]) -> None:
        await self._run(self._calls.ask("POST", "signals", body=signal))

    def answer(self, **fields: Any) -> AsyncAnswer:
        return AsyncAnswer(self, fields)

    def listen(self, since: str = "") -> AsyncIterator[Heard]:
        return self._client._listen(Follower.of_session(self._calls, since, signals=True).run())

    async def take_over(self, by: str | None = None) -> Document:
        return await self._run(_takeover.take_over(self._calls, by))

    async def hand_back(self, by: str | None = None) -> Document:
        return await self._run(_takeover.hand_back(self._calls, by))

    async def reply(self, text: str) -> Message:
        return await self._run(_waiting.reply(self._calls, text))

    async def ask_again(self, *questions: str) -> Document:
        return await self._run(_waiting.ask_again(self._calls, questions))

    async def set_waiting(self, reason: _waiting.Reason, waits: bool) -> Document:
        return await self._run(_waiting.set_waiting(self._calls, reason, waits))

    def follow(self, since: str = "") -> AsyncIterator[Change]:
        return self._client._follow(Follower.of_session(self._calls, since).run())

    async def _run[T](self, steps: Steps[T]) -> T:
        return await self._client._run(steps)
