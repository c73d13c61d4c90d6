"""Keeps the paused runs of the Agents SDK in their session, and resumes them: see docs/integrate/openai-agents.md."""

import hashlib
import json
from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from agents import (
    Agent,
    FunctionTool,
    RunConfig,
    Runner,
    RunResult,
    RunResultStreaming,
    RunState,
    ToolApprovalItem,
    ToolInputGuardrailTripwireTriggered,
    UserError,
)
from agents.memory import Session

from . import _approvals, _gate
from ._agent_gate import Gate, Halted, Passage, install
from ._agent_state import ItemGone, find_call, is_answered, restored, with_references
from ._approvals import Approval, ClaimAwaited, State, arguments_to_run, verdict_of
from ._both import Both
from ._core import Steps
from ._errors import CausewayError, Problem
from ._gate import Ruling
from ._homes import MISSING, Home
from ._session import SessionCalls
from ._takeover import taken_over
from ._turn import is_serving

HAD_CONTEXT = "causeway_had_context"  # in a stored state
KEY = "paused_run"  # in the metadata of the last calling message, which a customer's token cannot edit
OUTDATED = "This call was not run, because messages were removed from the conversation while it waited."

# The reasons of failures. Customers can read them.
NO_TOOL = "The agent lacks this tool. Give resume the agent that has paused."
SAME_ID = "Two calls of the run have this id, so the decision cannot be tied to one. Drop the approval."
NOT_APPLICABLE = "The SDK cannot run this call with the decided arguments. Drop the approval."
RUN_FAILED = "The run failed before it reached the tool. Mend the error that resume has raised."

Items = list[tuple[str, Any]]  # with the ids of their messages


class _Silenced(Exception):
    """Ends a run before the model, during a takeover."""


@dataclass(frozen=True)
class Paused:
    """A run whose approvals are all decided or closed."""

    name: str
    holder: str  # the message that has the state
    state: Any  # None if messages of the run were removed, or its calls have outputs
    approvals: dict[str, Approval]  # by the id of the call
    answered: bool  # an earlier attempt, or the program itself, has stored outputs
    is_partial: bool  # `pause` has not asked for all approvals, and its program may have died
    within: float | None  # of `pause`


async def _state_of(agent: Agent[Any], paused: Paused, options: dict[str, Any]) -> RunState[Any, Any]:
    """Refuses to go on without the context of the run, because its tools would get an empty one."""
    state = dict(paused.state or {})
    if state.pop(HAD_CONTEXT, False) and options.get("context") is None:
        raise UserError("the run had a context, which is not stored: give it to resume as context")
    return await RunState.from_json(agent, state, context_override=options.get("context"))


class Runs:
    def __init__(self, session: Session, both: Both, home: Home, read: Callable[[], Steps[tuple[Items, str]]]) -> None:
        self.session, self.both, self.home, self.read = session, both, home, read

    def pause(self, result: RunResult | RunResultStreaming, within: float | None) -> Steps[list[Approval]]:
        if not result.interruptions:
            return []
        calls, (items, _) = (yield from self.home.locate()), (yield from self.read())
        whole = result.to_state().to_json(context_serializer=lambda _: {})
        whole["context"]["context"] = {}  # the program's own context may hold secrets
        whole[HAD_CONTEXT] = result.context_wrapper.context not in (None, {})  # a resumed run without one has {}
        ids = [_call_of(item) for item in result.interruptions]
        run = json.dumps({"calls": ids, "within": within, "state": with_references(whole, items)})
        # The session may have the calls of other paused runs, whose messages hold those runs.
        own = {getattr(item.raw_item, "call_id", None) for item in result.new_items}
        made = [(id, item) for id, item in items if item.get("type", "").endswith(("_call", "_approval_request"))]
        callers = [id for id, item in made if item.get("call_id", "") in own] or [id for id, _ in made]
        if not callers:
            raise ValueError("the session lacks the call that needs an approval: give this session to the run")
        holder = _message_of(result.interruptions[-1], items) or callers[-1]
        # The state comes first, so that whoever gets a decision can resume.
        stored: dict[str, Any] = yield from calls.ask("GET", "messages", holder)
        yield from calls.edit_message(holder, stored.get("content"), {**(stored.get("metadata") or {}), KEY: run})
        return (yield from _ask(calls, result.interruptions, items, _name_of(run), holder, within))

    def record_own_decisions(self, result: RunResult | RunResultStreaming) -> Steps[None]:
        """Closes the approvals that the program has answered with `RunState.approve` or `RunState.reject`."""
        if all(item.type != "tool_call_output_item" for item in result.new_items):
            return
        calls = yield from self.home.locate()
        for approval in (yield from _approvals_of_runs(calls, open=True)):
            call, message = approval["call"], approval.get("message")
            approved = result.context_wrapper.is_tool_approved(approval.get("tool", ""), call)
            if approved is None or "granted" in approval:
                continue
            if find_call((yield from self.read())[0], call, message)[1] is None:
                continue
            try:
                yield from _approvals.decide(calls, call, "approve" if approved else "refuse", message=message)
            except Problem as problem:
                if problem.code not in ("already_decided", "approval_ended", "session_ended"):
                    raise
            yield from _gate.close(calls, approval, "handed" if approved else "refused")

    async def resume(
        self, agent: Agent[Any], claim: Collection[str], patience: float, within: float | None, options: dict[str, Any]
    ) -> RunResult | None:
        calls = await self.both.run_async(self.home.locate())
        for paused in await self.both.run_async(self._decided(calls)):
            if paused.is_partial:
                await self._ask_for_rest(calls, agent, paused, options)
                continue
            passages = {call: Passage(one, one.get("tool") in claim) for call, one in paused.approvals.items()}
            gate = Gate(self.both, calls, passages, patience)
            if result := await self._attempt(agent, paused, gate, within, options):
                return result
            # `serve` gives the handler no second turn for the same decisions, unless it knows of the wait.
            if gate.halt and gate.halt.problem and is_serving():
                raise ClaimAwaited(gate.halt.problem, partial(_is_claimable, paused, gate))
        return None

    async def _ask_for_rest(
        self, calls: SessionCalls, agent: Agent[Any], paused: Paused, options: dict[str, Any]
    ) -> None:
        state = await _state_of(agent, paused, options)
        rest = [item for item in state.get_interruptions() if _call_of(item) not in paused.approvals]
        items, _ = await self.both.run_async(self.read())
        await self.both.run_async(_ask(calls, rest, items, paused.name, paused.holder, paused.within))

    def _decided(self, calls: SessionCalls) -> Steps[list[Paused]]:
        """The runs that can go on, the oldest first."""
        runs: dict[tuple[str, str], dict[str, Approval]] = {}
        for one in (yield from _approvals_of_runs(calls, open=False)):
            name = one["question"]["run"]
            runs.setdefault((name, one["question"]["message"]), {})[one["call"].removesuffix(f".{name}")] = one
        found = []
        for (name, holder), own in runs.items():
            is_open = any("outcome" not in one for one in own.values())
            if any(one["status"] == "waiting" for one in own.values()) or not (is_open or _is_cut_short(own)):
                continue
            items, _ = yield from self.read()
            outputs = (find_call(items, one["call"], one.get("message"))[1] for one in own.values())
            answered = is_answered(items, holder) or any(output is not None for output in outputs)
            text = "" if answered else (yield from _metadata_of(calls, holder)).get(KEY, "")
            state, run = None, json.loads(text) if _name_of(text) == name else {}
            if run:
                with suppress(ItemGone):
                    state = restored(run["state"], items, _changes(own))
            if is_open or state:
                is_partial = bool(state) and own.keys() != set(run["calls"])
                found.append(Paused(name, holder, state, own, answered, is_partial, run.get("within")))
        return found

    async def _attempt(
        self, agent: Agent[Any], paused: Paused, gate: Gate, within: float | None, options: dict[str, Any]
    ) -> RunResult | None:
        run, held, state = self.both.run_async, None, None
        try:
            if paused.state:
                state = await _state_of(agent, paused, options)
                if not await run(_prepare(state, gate)):
                    return None
            held = await run(_hold(paused, gate))
            # If no attempt came before this one, outputs are from a program that has resumed the run itself.
            is_foreign = paused.answered and "over" not in held.tool["claim"]
            result = None if is_foreign else await self._run(agent, state, gate, options)
        except Halted:
            await run(self._abandon(paused, gate, held, None))
            return None
        except BaseException as error:
            with suppress(CausewayError):  # the claims then lapse after `patience`
                await run(self._abandon(paused, gate, held, error))
            raise
        await run(gate.release(tools_ended=True))
        if result:
            await run(self.pause(result, within))
        await run(self._close(gate, is_foreign))
        await run(gate.calls.complete(held.tool, "handled", False))
        return result

    async def _run(
        self, agent: Agent[Any], state: RunState[Any, Any] | None, gate: Gate, options: dict[str, Any]
    ) -> RunResult | None:
        def silence(_: object) -> Any:
            raise _Silenced

        for passage in gate.passages.values():
            # A call that may have run must get its outcome from the ledger, whatever the guardrails say today.
            if "granted" in passage.approval or (state and not passage.tools and not passage.refusal):
                await self.both.run_async(gate.ask(passage))
        gate.check()
        if silenced := taken_over(await self.both.run_async(gate.calls.document())):
            config = replace(options.get("run_config") or RunConfig(), call_model_input_filter=silence)
            options = {**options, "run_config": config}
        if not state:
            await self._answer_calls(gate)
            return None if silenced else await Runner.run(agent, [], session=self.session, **options)
        for item in state.get_interruptions():
            if refusal := gate.passages[_call_of(item)].refusal:
                state.reject(item, rejection_message=refusal)
            else:
                state.approve(item)
        with gate.open(), suppress(_Silenced):
            return await Runner.run(agent, state, session=self.session, **options)
        return None

    async def _answer_calls(self, gate: Gate) -> None:
        """Gives a result to each stored call that has none, and runs nothing."""
        items, _ = await self.both.run_async(self.read())
        outputs: list[Any] = []
        for call, passage in gate.passages.items():
            message, output = find_call(items, call, passage.approval.get("message"))
            if message and output is None:
                outputs.append({"type": "function_call_output", "call_id": call, "output": passage.refusal or OUTDATED})
        await self.session.add_items(outputs)

    def _abandon(self, paused: Paused, gate: Gate, held: Ruling | None, error: BaseException | None) -> Steps[None]:
        """Leaves the run to the next attempt. The approvals stay open, so that `serve` makes one."""
        answered = is_answered((yield from self.read())[0], paused.holder)
        yield from gate.release(tools_ended=answered)
        if isinstance(error, Exception) and not isinstance(error, CausewayError) and not answered:
            tripped = error.guardrail if isinstance(error, ToolInputGuardrailTripwireTriggered) else None
            for passage in gate.passages.values():
                if passage.stage != "outside" or passage.refusal:
                    continue
                yield from _fail(gate, passage, RUN_FAILED)  # by which `serve` knows a dropped call's run as unfinished
                if any(tripped in (tool.tool_input_guardrails or ()) for tool in passage.tools):
                    yield from _gate.close(gate.calls, passage.approval, "dropped")
        if held:
            yield from _gate.give_back(gate.calls, held)

    def _close(self, gate: Gate, is_foreign: bool) -> Steps[None]:
        items, _ = yield from self.read()
        for call, passage in gate.passages.items():
            approval, ruling = passage.approval, passage.ruling
            is_refused = verdict_of(approval) == "refuse" or (ruling and ruling.kind == "refused")
            is_kept_out = not is_foreign or find_call(items, call, approval.get("message"))[1] == (
                passage.refusal or ""
            )
            state: State = passage.seen or ("handed" if not is_kept_out else "refused" if is_refused else "dropped")
            yield from _gate.close(gate.calls, approval, state, arguments_to_run(approval) if state == "ran" else None)


def _ask(
    calls: SessionCalls, asked: list[ToolApprovalItem], items: Items, run: str, holder: str, within: float | None
) -> Steps[list[Approval]]:
    question, approvals = {"run": run, "message": holder}, []
    for item in asked:
        call, message = _call_of(item), _message_of(item, items)
        fields = {"tool": item.name, "arguments": _arguments_of(item), "message": message}
        named = call if message else f"{call}.{run}"
        approvals.append((yield from _approvals.ask(calls, named, within, question=question, **fields)))
    return approvals


def _prepare(state: RunState[Any, Any], gate: Gate) -> Steps[bool]:
    """Puts the gate into the approved tools. It returns False, and stores why, if a decision cannot be applied."""
    ready, interruptions = True, state.get_interruptions()
    for item in interruptions:
        passage, agent = gate.passages[_call_of(item)], item.agent
        if passage.refusal:
            continue
        reason = None
        if sum(one.call_id == item.call_id for one in interruptions) > 1:
            reason = SAME_ID
        elif (item.name, _arguments_of(item)) != (passage.approval.get("tool"), arguments_to_run(passage.approval)):
            reason = NOT_APPLICABLE
        elif item.tool_lookup_key and type(agent).get_all_tools is Agent.get_all_tools:  # a function in `agent.tools`
            passage.tools = [one for one in agent.tools if isinstance(one, FunctionTool) and one.name == item.name]
            reason = None if passage.tools or agent.mcp_servers else NO_TOOL
        for tool in passage.tools:
            install(tool)
        if reason:
            ready = False
            yield from _fail(gate, passage, reason)
    return ready


def _hold(paused: Paused, gate: Gate) -> Steps[Ruling]:
    """Claims the run, or halts. While a call has to wait for an arbiter, it writes nothing."""
    strict = [one for one in gate.passages.values() if one.strict and not one.refusal and paused.state]
    held = yield from _claim_run(paused, gate, strict=bool(strict))
    if held.kind == "no_arbiter":  # a site still decides the calls that it has stored during the cut
        for passage in strict:
            yield from gate.ask(passage)
        gate.check()
        held = yield from _claim_run(paused, gate, strict=False)
    if held.kind != "run":
        gate.halt = held
    gate.check()
    return held


def _is_claimable(paused: Paused, gate: Gate) -> Steps[bool]:
    """Whether the arbiter is back, or the other program has ended or lapsed."""
    held = yield from _claim_run(paused, gate, strict=bool(gate.halt and gate.halt.kind == "no_arbiter"))
    if held.kind == "run":
        yield from _gate.give_back(gate.calls, held)
    return held.kind in ("run", "done")


def _claim_run(paused: Paused, gate: Gate, strict: bool) -> Steps[Ruling]:
    return _gate.claim_run(gate.calls, paused.name, fallback=None if strict else True, patience=gate.patience)


def _fail(gate: Gate, passage: Passage, reason: str) -> Steps[Approval]:
    return _approvals.fail(gate.calls, passage.approval["call"], reason, passage.approval.get("message"))


def _approvals_of_runs(calls: SessionCalls, open: bool) -> Steps[list[Approval]]:
    try:
        found = yield from _approvals.read(calls, open)
    except Problem as problem:
        if problem.code in MISSING:
            return []
        raise
    return [
        one for one in found if isinstance(asked := one.get("question"), dict) and asked.keys() == {"run", "message"}
    ]


def _is_cut_short(approvals: dict[str, Approval]) -> bool:
    """Whether the closed approvals of a run may have ended without the run going on."""
    return all(one["outcome"]["state"] in ("expired", "dropped", "unknown") for one in approvals.values())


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


def _changes(approvals: dict[str, Approval]) -> dict[tuple[str, str], Any]:
    changed = {call: one for call, one in approvals.items() if verdict_of(one) == "change"}
    return {(call, one.get("tool", "")): arguments_to_run(one) for call, one in changed.items()}


def _message_of(asked: ToolApprovalItem, items: Items) -> str | None:
    """The message that makes a call. A call of an agent as a tool has none, but may have the id of a stored call."""
    message, output = find_call(items, _call_of(asked))
    names = (
        item.get("name", asked.name) for id, item in items if (id, item.get("call_id")) == (message, asked.call_id)
    )
    return message if output is None and asked.name in names else None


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
