"""Keeps the conversations of the OpenAI Agents SDK in causeway."""

from collections.abc import Callable, Collection, Mapping
from dataclasses import replace
from itertools import dropwhile
from typing import Any

from agents import Agent, ModelSettings, RunConfig, RunResult, RunResultStreaming
from agents.items import TResponseInputItem
from agents.memory.session_settings import SessionSettings, coerce_session_settings, resolve_session_limit

from ._agent_gate import to_store
from ._agent_runs import Runs
from ._approvals import Approval, check_within
from ._async_client import AsyncClient
from ._both import Both
from ._client import Client
from ._compaction import Known, Stored, kept
from ._core import Steps
from ._errors import Problem
from ._history import View, forget, read, read_takeover
from ._homes import MISSING, Home, Homes
from ._items import Form, is_further, is_question, to_item, to_message, with_files
from ._model_headers import model_headers
from ._replace import MOST_MESSAGES, append_messages, replace_messages
from ._takeover import refuse_answer
from ._turn import is_serving

LABELS = {"kind": "openai-agents"}
ITEMS_WITH_IDS = View(True, lambda message: [(message["id"], item) for item in to_item(message)])
MESSAGES = View(True, lambda message: [(message["id"], to_item(message), bool(message.get("redacted")))])
# Refusals of an item of a further type: for a member that has another meaning in a message, for a role that the token
# lacks, or for an output whose call the node does not know.
NOT_AS_IT_IS = ("invalid_body", "unknown_field", "role_not_allowed", "tool_call_unknown", "tool_call_answered")

Write = Callable[[list[dict[str, Any]]], Steps[Any]]


class CausewaySession:
    """A session for ``Runner.run(agent, text, session=CausewaySession("ann", client))``.

    It is the session of that name at the nodes: what people and programs write there by other ways is part of the
    history, and function calls are tool calls of the ledger. A new session gets the ``labels``, and expires after
    ``ttl``, such as "720h", without a write.
    """

    def __init__(
        self,
        session_id: str,
        client: Client | AsyncClient,
        *,
        space: str | None = None,
        session_settings: SessionSettings | dict[str, Any] | None = None,
        labels: Mapping[str, str] | None = None,
        ttl: str | None = None,
    ) -> None:
        if session_id is None:
            raise TypeError("None is no id: all conversations without an id would share one session")
        self.session_id = session_id
        self.session_settings: SessionSettings | None = coerce_session_settings(session_settings or SessionSettings())
        self._both = Both(client)
        space = self._both.core.space_or(space)
        homes = Homes(self._both.core, space, {**LABELS, **(labels or {})}, ttl, doubted=1)
        # str() of a member of a string enum is its name, not its value.
        self._home = Home(homes, str.__str__(session_id) if isinstance(session_id, str) else str(session_id))
        self._known: Known | None = None  # None until the first read
        self._known_before: Known | None = None  # before the last read
        self._known_at_write: Known | None = None  # at the last add_items, so all that the last turn can have seen
        # Until the next write: the last get_items found the session erased; this object erased it in order to clear it.
        self._found_erased = self._erased_here = False
        self._used = False  # this object has read or written, so a run may have begun before an erasure
        self._just_read = False  # get_items has run since the last look for a takeover
        self._runs = Runs(self, self._both, self._home, lambda: self._read(ITEMS_WITH_IDS, None))

    async def get_items(self, limit: int | None = None) -> list[TResponseInputItem]:
        """The history, or its latest items, in their order."""
        limit = resolve_session_limit(limit, self.session_settings)
        if limit is not None and limit <= 0:
            return []
        return await self._both.run_async(self._get(limit))

    async def add_items(self, items: list[TResponseInputItem]) -> None:
        """Adds items: all or none, unless they are larger than a request to a node may be.

        During a takeover it stores a user's question and raises ``taken_over``, which ends a run before the model.
        """
        if items:
            await self._both.run_async(self._add([to_store(dict(item)) for item in items]))
            if dict(items[-1]).get("role") == "user":
                await self._both.run_async(self._heed_takeover([]))

    async def check_takeover(
        self, history: list[TResponseInputItem], new_items: list[TResponseInputItem]
    ) -> list[TResponseInputItem]:
        """A ``session_input_callback`` that also ends a run without a question during a takeover."""
        await self._both.run_async(self._heed_takeover([dict(item) for item in new_items]))
        return history + new_items

    async def pause(self, result: RunResult | RunResultStreaming, *, within: float | None = None) -> list[Approval]:
        """Stores a run that waits for approvals, and puts its calls on the waiting list. Call it after each run.

        The calls expire after ``within`` seconds. It also records the decisions that the program has given to the run.
        """
        check_within(within)
        await self._both.run_async(self._runs.record_own_decisions(result))
        return await self._both.run_async(self._runs.pause(result, within))

    async def resume(
        self,
        agent: Agent[Any],
        *,
        claim: Collection[str] = (),
        patience: float = 600,
        within: float | None = None,
        **options: Any,
    ) -> RunResult | None:
        """Goes on with a paused run whose approvals are decided or have expired. ``options`` go to ``Runner.run``.

        It returns None if no run can go on. The tools named in ``claim`` wait until no other site can run them.
        During a takeover the tools run and the model does not, and the result is None too.
        A run that has failed, or was begun ``patience`` seconds ago, goes on without running a call again.
        ``within`` is for the approvals of a further pause.
        """
        check_within(within)
        return await self._runs.resume(agent, claim, patience, within, options)

    async def run_config(self, **options: Any) -> RunConfig:
        """A ``RunConfig`` with these options, for a model at a node. The model then gets this session's pins."""
        settings = options.pop("model_settings", None) or ModelSettings()
        headers = {**(settings.extra_headers or {}), **await self._both.run_async(model_headers(self._home))}
        return RunConfig(model_settings=replace(settings, extra_headers=headers), **options)

    async def replace_items(self, items: list[TResponseInputItem]) -> None:
        """Replaces the history in one commit. What others have added since this object read it stays."""
        await self._both.run_async(self._replace([dict(item) for item in items], self._known))

    async def _read_compaction_items(self, limit: int | None) -> tuple[list[TResponseInputItem], bool, None]:
        """The latest items, whether they are all, and no check for their expiry.

        With this method, the SDK's compaction uses no cached history.
        """
        limit = resolve_session_limit(limit, self.session_settings)
        if self._known is None:
            items = await self.get_items(limit)
        else:  # The read does not count as known, because the SDK may compact the last response instead.
            found, _ = await self._both.run_async(self._read(ITEMS_WITH_IDS, limit))
            items = [item for _, item in found]
        return items, limit is None or len(items) < limit, None

    async def _atomic_replace_items(self, items: list[TResponseInputItem]) -> bool:
        """What ``OpenAIResponsesCompactionSession`` calls in place of `clear_session` and `add_items`."""
        # The SDK has just read the history again, for a rollback. What only that read gave is not in the compaction.
        # Neither is what came after the last turn, if the SDK has compacted that turn's response.
        known = self._known_at_write or self._known_before or self._known
        self._known_at_write = None  # a retry after a refusal starts from a later read
        await self._both.run_async(self._replace([dict(item) for item in items], known))
        return True

    async def pop_item(self) -> TResponseInputItem | None:
        """Removes the latest item and gives it; its content is deleted at all nodes."""
        return await self._both.run_async(self._pop())

    async def clear_session(self) -> None:
        """Deletes the history. What is written at other sites at the same time stays."""
        await self._both.run_async(self._clear())

    def _heed_takeover(self, unstored: list[dict[str, Any]]) -> Steps[None]:
        """If a person has the conversation, it stores a run's input and raises. `serve` heeds takeovers itself."""
        if is_serving():
            return
        calls = yield from self._home.locate()
        just_read, self._just_read = self._just_read, False
        try:
            document = yield from read_takeover(calls, ITEMS_WITH_IDS, just_read)
        except Problem as problem:
            if problem.code in MISSING:
                return
            raise
        if document:
            if unstored:
                yield from self._add(unstored)
            yield from refuse_answer(calls, document)

    def _get(self, limit: int | None) -> Steps[list[TResponseInputItem]]:
        found, lack = yield from self._read(ITEMS_WITH_IDS, limit)
        earlier = (self._known or Known(partial=True)) if len(found) == limit else Known()
        known = Known(earlier.ids | {id for id, _ in found}, +earlier.added, earlier.partial)
        self._known_before, self._known = self._known, known
        self._found_erased, self._used = lack == "session_erased", True
        self._just_read = True
        return [item for _, item in found]

    def _read[Row: tuple[Any, ...]](self, view: View[Row], limit: int | None) -> Steps[tuple[list[Row], str]]:
        """The latest rows, or none and the code that says why there is no session.

        A row has the id of a message first, then its item or items.
        """
        calls = yield from self._home.locate()
        try:
            found = yield from read(calls, view, limit)
        except Problem as problem:
            if problem.code in MISSING:
                return [], problem.code
            raise
        held = (one[1] for one in found)  # an item, or those of a message
        yield from with_files(calls, (item for some in held for item in (some if isinstance(some, list) else [some])))
        return found, ""

    def _pop(self) -> Steps[TResponseInputItem | None]:
        while True:
            found, _ = yield from self._read(ITEMS_WITH_IDS, 1)
            if not found:
                return None
            message, item = found[-1]
            calls = yield from self._home.locate()
            forget(calls, ITEMS_WITH_IDS)
            for known in filter(None, (self._known, self._known_at_write)):
                known.ids.discard(message)
            try:
                yield from calls.ask("DELETE", "messages", message)
                return item
            except Problem as problem:
                if problem.code not in ("message_redacted", "message_not_found", *MISSING):  # somebody was first
                    raise

    def _clear(self) -> Steps[None]:
        self._known = self._known_before = self._known_at_write = None
        calls = yield from self._home.locate()
        for call in (("POST", "clear"), ("DELETE",)):
            try:
                yield from calls.ask(*call)
                self._erased_here = call == ("DELETE",)
                return
            except Problem as problem:
                if problem.code in MISSING:
                    return
                # No node clears a session whose name is too long.
                if call == ("DELETE",) or problem.code != "too_large":
                    raise

    def _add(self, items: list[dict[str, Any]]) -> Steps[None]:
        """Adds items in one commit, or in halves if they are more than the node takes at once."""
        anew = self._begins_anew(items)
        try:
            yield from _in_best_form(items, lambda messages: append_messages(self._home, messages, anew))
            if self._known:
                self._known.add(items)
            self._known_at_write = self._known
            self._found_erased, self._erased_here, self._used = False, False, True
            return
        except Problem as problem:
            if len(items) == 1 or problem.status != 413 or problem.code == "message_too_large":
                raise
        yield from self._add(items[: len(items) // 2])
        yield from self._add(items[len(items) // 2 :])

    def _begins_anew(self, items: list[dict[str, Any]]) -> bool:
        """Whether items may open an erased session. Others end a run that began before the erasure, or are a copy."""
        compacted = any(item.get("type") == "compaction" for item in items)
        one_turn = is_question(items[0]) and not any(map(is_question, dropwhile(is_question, items)))
        is_new = self._found_erased or (one_turn and not self._used)
        return self._erased_here or all(map(is_question, items)) or (is_new and not compacted)

    def _compact(self, items: list[dict[str, Any]], known: Known | None) -> Steps[bool]:
        """Replaces the known messages. It returns False if the session must be cleared instead."""
        found, lack = yield from self._read(MESSAGES, None)
        stored = [Stored(*one) for one in found]
        known = known or Known({message.id for message in stored if not message.redacted})
        if any(message.redacted and message.id in known.ids for message in stored):  # the items may hold its words
            title = "a message was redacted since the history was read"
            raise Problem(409, {"code": "message_redacted", "title": title})
        if lack or len(items) > MOST_MESSAGES:
            return False
        replaced = known.replaced(stored)
        ids, keeps = sorted(known.ids | {message.id for message in replaced}), kept(items, replaced)
        calls = yield from self._home.locate()

        def write(messages: list[dict[str, Any]]) -> Steps[None]:
            history = [{"keep": id} if id else message for id, message in zip(keeps, messages, strict=True)]
            written = yield from calls.compact(ids, history)
            self._known = Known({*written, *filter(None, keeps)})
            self._known_before = self._known_at_write = None

        try:
            yield from _in_best_form(items, write)
        except Problem as problem:
            if problem.code in ("batch_too_large", *MISSING):  # the history is then cleared and appended
                return False
            raise
        self._found_erased, self._erased_here, self._used = False, False, True
        return True

    def _replace(self, items: list[dict[str, Any]], known: Known | None) -> Steps[None]:
        if (yield from self._compact(items, known)):
            return
        if not items:
            return (yield from self._clear())
        anew = self._erased_here or all(map(is_question, items))
        yield from _in_best_form(items, lambda messages: replace_messages(self._home, messages, anew))
        self._known = self._known_before = self._known_at_write = None
        self._found_erased, self._erased_here, self._used = False, False, True


def _in_best_form(items: list[dict[str, Any]], write: Write) -> Steps[None]:
    """Writes items as messages, in the first form that the node takes."""
    if any(is_further(item) for item in items):
        try:
            return (yield from _in_forms([Form.NAMED, Form.UNNAMED], items, write, further=True))
        except Problem as problem:
            if problem.code not in (*NOT_AS_IT_IS, *Form.NAMED.value):
                raise
    yield from _in_forms(list(Form), items, write, further=False)


def _in_forms(forms: list[Form], items: list[dict[str, Any]], write: Write, *, further: bool) -> Steps[None]:
    for how in forms:
        try:
            yield from write([to_message(item, how, further) for item in items])
            return
        except Problem as problem:
            if how is forms[-1] or problem.code not in how.value:
                raise
