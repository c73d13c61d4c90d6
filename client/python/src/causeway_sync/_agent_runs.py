"""Keeps the paused runs of the Agents SDK in their session, and resumes them: see docs/integrate/openai-agents.md."""

import hashlib
import json
import secrets
import time
from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from agents import Agent, RunConfig, Runner, RunResult, RunResultStreaming, RunState, ToolApprovalItem
from agents.memory import Session

from . import _approvals
from ._agent_state import ItemGone, restored, with_references
from ._approvals import BEGUN, CALL_CLAIM, UNSUPPORTED, Approval, ClaimAwaited, State, refusal_text, verdict_of
from ._both import Both
from ._core import Steps
from ._errors import CausewayError, Problem
from ._homes import MISSING, Home
from ._session import SessionCalls
from ._takeover import moment, taken_over
from ._turn import is_serving
from ._types import Tool

KEY = "paused_run"  # in the metadata of the last calling message, which a customer's token cannot edit
OUTDATED = "This call was not run, because messages were removed from the conversation while it waited."
UNUSED = "unused"  # the result of a claim under which nothing has run

Items = list[tuple[str, Any]]  # with the ids of their messages


class _Silenced(Exception):
    """Ends a run before the model, during a takeover."""


@dataclass(frozen=True)
class Paused:
    """A run whose approvals are all decided."""

    state: Any  # None if its message was removed
    approvals: dict[str, Approval]  # by the id of the call
    silenced: bool


class Runs:
    def __init__(self, session: Session, both: Both, home: Home, read: Callable[[], Steps[tuple[Items, str]]]) -> None:
        self.session, self.both, self.home, self.read = session, both, home, read
        self.changes: dict[str, Any] = {}  # the arguments of the changed calls that are running

    def with_note(self, item: dict[str, Any]) -> dict[str, Any]:
        """The result of a changed call tells later runs its arguments. The stored call keeps the model's."""
        if item.get("type") != "function_call_output" or item["call_id"] not in self.changes:
            return item
        arguments, output = json.dumps(self.changes.pop(item["call_id"]), ensure_ascii=False), item["output"]
        note = f"A reviewer changed this call. It ran with the arguments {arguments}.\n"
        return {
            **item,
            "output": note + output if isinstance(output, str) else [{"type": "input_text", "text": note}, *output],
        }

    def pause(self, result: RunResult | RunResultStreaming) -> Steps[list[Approval]]:
        if not result.interruptions:
            return []
        calls, (items, _) = (yield from self.home.locate()), (yield from self.read())
        whole = result.to_state().to_json(context_serializer=lambda _: {})
        whole["context"]["context"] = {}  # the program's own context may hold secrets
        ids = [_call_of(item) for item in result.interruptions]
        run = json.dumps({"calls": ids, "state": with_references(whole, items)})
        name = _name_of(run)
        callers = [id for id, item in items if item.get("type", "").endswith(("_call", "_approval_request"))]
        if not callers:
            raise ValueError("the session lacks the call that needs an approval: give this session to the run")
        holder = _find(items, ids[-1])[0] or callers[-1]  # the call of an agent that runs as a tool is not stored
        # The state comes first, so that whoever gets a decision can resume.
        stored: dict[str, Any] = yield from calls.ask("GET", "messages", holder)
        yield from calls.edit_message(holder, stored.get("content"), {**(stored.get("metadata") or {}), KEY: run})
        question = {"run": name, "message": holder}
        approvals = []
        for call, item in zip(ids, result.interruptions, strict=True):
            message, _ = _find(items, call)
            fields = {"tool": item.name, "arguments": _arguments_of(item), "message": message}
            named = call if message else f"{call}.{name}"
            approvals.append((yield from _approvals.ask(calls, named, question=question, **fields)))
        return approvals

    async def resume(
        self, agent: Agent[Any], claim: Collection[str], patience: float, options: dict[str, Any]
    ) -> RunResult | None:
        run = self.both.run_async
        if not (paused := await run(self._decided())):
            return None
        state = await self._state_of(agent, paused, options.get("context"))
        try:
            tool, begun = await run(self._claim(paused, claim, patience))
        except ClaimAwaited:
            if is_serving():
                raise
            return None
        if not tool:
            return None
        try:
            latest = await run(self._read_again(paused))
            if latest != paused:
                paused, state = latest, await self._state_of(agent, latest, options.get("context"))
            if begun or not state:
                await self._answer_calls(paused, BEGUN if begun else OUTDATED)
            result = await self._run(agent, paused, None if begun else state, options)
            if result:
                await run(self.pause(result))
        except BaseException:
            with suppress(CausewayError):  # the claim then lapses after `patience`
                await run(self._complete(tool, "failed"))
            raise
        await run(self._close(paused, outdated=not state and not begun))
        return result

    def _decided(self) -> Steps[Paused | None]:
        """The first run that can go on."""
        calls = yield from self.home.locate()
        try:
            document = yield from calls.document()
        except Problem as problem:
            if problem.code in MISSING:
                return None
            raise
        pending = yield from _approvals.read(calls, open=True)
        decided = [one["question"] for one in pending if "decision" in one and _is_of_run(one)]
        known = (yield from _approvals.read(calls, open=False)) if decided else []
        for question in decided:
            name = question["run"]
            own = {one["call"].removesuffix(f".{name}"): one for one in known if one.get("question") == question}
            if any(one["status"] == "waiting" for one in own.values()):
                continue
            text = (yield from _metadata_of(calls, question["message"])).get(KEY, "")
            run: Any = json.loads(text) if _name_of(text) == name else {"calls": own, "state": None}
            if own.keys() == set(run["calls"]):
                return Paused(run["state"], own, bool(taken_over(document)))
        return None

    def _read_again(self, paused: Paused) -> Steps[Paused]:
        calls, approvals = (yield from self.home.locate()), {}
        for call, approval in paused.approvals.items():
            approvals[call] = yield from _approvals.read_again(calls, approval)
        return replace(paused, approvals=approvals)

    async def _state_of(self, agent: Agent[Any], paused: Paused, context: Any) -> RunState[Any, Any] | None:
        """The SDK's state with the decisions, or None if the conversation of the run is gone."""
        items, _ = await self.both.run_async(self.read())
        if not paused.state or any(one["status"] == "closed" for one in paused.approvals.values()):
            return None
        try:
            stored = restored(paused.state, items, _changes(paused))
        except ItemGone:
            return None
        state = await RunState.from_json(agent, stored, context_override=context)
        for item in state.get_interruptions():
            approval = paused.approvals[_call_of(item)]
            if verdict_of(approval) == "refuse":
                state.reject(item, rejection_message=refusal_text(approval))
            elif (item.name, _arguments_of(item)) == (approval.get("tool"), _approvals.arguments_to_run(approval)):
                state.approve(item)
            else:
                state.reject(item, rejection_message=UNSUPPORTED)
        return state

    def _claim(self, paused: Paused, tools: Collection[str], patience: float) -> Steps[tuple[Tool | None, bool]]:
        """The claim of a run, or None while another program has it, and whether the run was begun before."""
        calls, first = (yield from self.home.locate()), paused.approvals[min(paused.approvals)]
        strict = any(one.get("tool") in tools and verdict_of(one) != "refuse" for one in paused.approvals.values())
        arguments, by = {"call": first["call"], "of": first.get("message", "")}, "agent-" + secrets.token_hex(8)
        body = {"tool": CALL_CLAIM, "arguments": arguments, "by": by, "fallback": None if strict else True}

        def claim(over: str | None) -> Steps[Tool]:
            try:
                return (yield from calls.claim("-", {**body, "over": over}, final="no_arbiter"))
            except Problem as problem:
                if problem.code == "no_arbiter":
                    raise ClaimAwaited(problem, lambda: self._is_claimable(paused, tools, patience)) from None
                if problem.code != "tool_claimed":
                    raise
                held: Tool = problem.body["tool"]
                return held

        tool, begun = (yield from claim(None)), False
        held = tool.get("claim", {})
        lapsed = tool.get("failed") or 0 < moment(held.get("at")) < time.time() - patience
        if held.get("by") != by and lapsed:
            tool, begun = (yield from claim(held["id"])), tool.get("result") != UNUSED
        return tool if tool.get("claim", {}).get("by") == by else None, begun

    def _is_claimable(self, paused: Paused, tools: Collection[str], patience: float) -> Steps[bool]:
        try:
            tool, begun = yield from self._claim(paused, tools, patience)
        except ClaimAwaited:
            return False
        if tool:
            yield from self._complete(tool, "failed" if begun else UNUSED)
        return True

    def _complete(self, tool: Tool, result: str) -> Steps[None]:
        """Gives a claim up, so that the next resume can take it over."""
        yield from (yield from self.home.locate()).complete(tool, result, True)

    async def _answer_calls(self, paused: Paused, text: str) -> None:
        """Gives a result to each stored call that has none, and runs nothing."""
        items, _ = await self.both.run_async(self.read())
        outputs: list[Any] = []
        for call, approval in paused.approvals.items():
            message, output = _find(items, call, approval.get("message"))
            if message and output is None:
                said = refusal_text(approval) if verdict_of(approval) == "refuse" else text
                outputs.append({"type": "function_call_output", "call_id": call, "output": said})
        await self.session.add_items(outputs)

    async def _run(
        self, agent: Agent[Any], paused: Paused, state: RunState[Any, Any] | None, options: dict[str, Any]
    ) -> RunResult | None:
        def silence(_: object) -> Any:
            raise _Silenced

        if paused.silenced:
            if not state:
                return None
            config = replace(options.get("run_config") or RunConfig(), call_model_input_filter=silence)
            options = {**options, "run_config": config}
        self.changes = _changes(paused) if state else {}
        try:
            return await Runner.run(agent, state or [], session=self.session, **options)
        except _Silenced:
            return None
        finally:
            self.changes = {}

    def _close(self, paused: Paused, outdated: bool) -> Steps[None]:
        calls, (items, _) = (yield from self.home.locate()), (yield from self.read())
        for call, approval in paused.approvals.items():
            output = str(_find(items, call, approval.get("message"))[1])
            not_run = outdated or approval["status"] == "closed" or output.endswith((BEGUN, OUTDATED, UNSUPPORTED))
            state: State = "refused" if verdict_of(approval) == "refuse" else "dropped" if not_run else "ran"
            arguments = _approvals.arguments_to_run(approval) if state == "ran" else None
            yield from _approvals.close(
                calls, approval["call"], state, arguments=arguments, message=approval.get("message")
            )


def _is_of_run(approval: Approval) -> bool:
    question = approval.get("question")
    return isinstance(question, dict) and question.keys() == {"run", "message"}


def _metadata_of(calls: SessionCalls, message: str) -> Steps[dict[str, Any]]:
    """It is empty if the message was removed."""
    try:
        stored: dict[str, Any] = yield from calls.ask("GET", "messages", message)
    except Problem as problem:
        if problem.code != "message_not_found":
            raise
        return {}
    return stored.get("metadata") or {}


def _name_of(run: str) -> str:
    return hashlib.sha256(run.encode()).hexdigest()[:32]


def _changes(paused: Paused) -> dict[str, Any]:
    changed = (call for call, one in paused.approvals.items() if verdict_of(one) == "change")
    return {call: _approvals.arguments_to_run(paused.approvals[call]) for call in changed}


def _call_of(item: ToolApprovalItem) -> str:
    if not item.call_id:
        raise ValueError(f"the call of {item.name} has no id, so nobody can decide it")
    return item.call_id


def _arguments_of(item: ToolApprovalItem) -> Any:
    """The arguments as an object, also of a tool whose input is a text."""
    with suppress(ValueError):
        if isinstance(value := json.loads(item.arguments or "{}"), dict):
            return value
    return {"input": item.arguments}


def _find(items: Items, call: str, message: str | None = None) -> tuple[str | None, Any]:
    """The message of a call, by default the latest with that id, and the call's output. None for what is missing."""
    found, output = None, None
    for id, item in items:
        if item.get("call_id") != call:
            continue
        if "output" in item:
            output = item["output"] if found and output is None else output
        elif message in (None, id):
            found, output = id, None
        elif found:
            break
    return found, output
