"""Claims a tool call of a graph before it runs, so that it runs once: see docs/integrate/langgraph.md."""

import secrets
from collections.abc import Awaitable, Callable, Collection
from typing import Any, Protocol

from langchain_core.messages import ToolMessage

from ._approvals import BEGUN, CALL_CLAIM, OFFLINE, Approval, ClaimAwaited, read_again, refusal_text, verdict_of
from ._both import Both
from ._core import Steps
from ._errors import Problem
from ._homes import Home, Homes, lack_of
from ._saver import SaverSteps
from ._threads.merge import Rules
from ._threads.messages import is_json
from ._types import Tool

# LangGraph stores the calling message in the background, and a claim must not overtake it, because its author may
# decide the claim. Each look waits for the writes under way. Some messages, such as those of a subgraph, do not come.
LOOKS, LOOK_PAUSE = 10, 0.01
PAUSED = "paused"  # the result of a call that has stopped at an interrupt, and may be claimed again
REFUSALS = {"tool_claimed": BEGUN, "no_arbiter": OFFLINE}


class Saver(Protocol):
    """What the claims need of `CausewaySaver`."""

    _both: Both
    _homes: Homes
    _rules: Rules

    def _run[T](self, thread: object, method: Callable[[SaverSteps], Steps[T]], /) -> T: ...
    async def _arun[T](self, thread: object, method: Callable[[SaverSteps], Steps[T]], /) -> T: ...


def _refusal(call: Any, approval: Approval) -> ToolMessage:
    return ToolMessage(refusal_text(approval), tool_call_id=call["id"], name=call["name"], status="error")


class ToolClaims:
    """Wraps tool calls: ``ToolNode(tools, wrap_tool_call=claims.wrap, awrap_tool_call=claims.awrap)``.

    A call that was begun before, at any site, does not run again. The model gets its result, or learns that there is
    none. ``tools`` names the tools to claim; by default all.

    While the core is away, a site runs the calls that it has stored since the cut, and all calls of a space that no
    other edge writes. With ``offline=True`` it runs any call, which may then run at two sites. With ``offline=False``
    it runs none. An approved call that may not run raises the node's `Problem`, and can be resumed later, as `serve`
    does. For a program's own resume, that needs the saver's ``keep_approvals``.
    """

    def __init__(self, saver: Saver, tools: Collection[str] | None = None, *, offline: bool | None = None) -> None:
        self._both, self._homes, self._tools, self._offline = saver._both, saver._homes, tools, offline
        self._saver, self._channel = saver, saver._rules.messages

    def wrap(self, request: Any, run: Callable[[Any], Any]) -> Any:
        if not self._covers(request):
            return run(request)
        thread, caller = self._home(request).id, self._caller(request)
        for _ in range(0 if self._offline else LOOKS):
            if not caller or self._saver._run(thread, lambda saver: saver.has_stored(caller, LOOK_PAUSE)):
                break
        decided = self._saver._run(thread, lambda saver: saver.decided(request.tool_call["id"], caller))
        approved = not self._offline and self._saver._run(thread, SaverSteps.has_approval)
        if isinstance(claim := self._both.run(self._claim(request, approved, decided)), ToolMessage):
            return claim
        try:
            result = run(request)
        except Exception as error:
            self._both.run(self._complete(request, claim, error))
            raise
        self._both.run(self._complete(request, claim, result))
        return result

    async def awrap(self, request: Any, run: Callable[[Any], Awaitable[Any]]) -> Any:
        if not self._covers(request):
            return await run(request)
        thread, caller = self._home(request).id, self._caller(request)
        for _ in range(0 if self._offline else LOOKS):
            if not caller or await self._saver._arun(thread, lambda saver: saver.has_stored(caller, LOOK_PAUSE)):
                break
        decided = await self._saver._arun(thread, lambda saver: saver.decided(request.tool_call["id"], caller))
        approved = not self._offline and await self._saver._arun(thread, SaverSteps.has_approval)
        if isinstance(claim := await self._both.run_async(self._claim(request, approved, decided)), ToolMessage):
            return claim
        try:
            result = await run(request)
        except Exception as error:
            await self._both.run_async(self._complete(request, claim, error))
            raise
        await self._both.run_async(self._complete(request, claim, result))
        return result

    def _covers(self, request: Any) -> bool:
        return self._tools is None or request.tool_call["name"] in self._tools

    def _home(self, request: Any) -> Home:
        return Home(self._homes, str(request.runtime.config["configurable"]["thread_id"]))

    def _caller(self, request: Any, default: Any = None) -> Any:
        """The id of the message that makes the call, or ``default`` if the state has no such message."""
        state, channel, call = request.state, self._channel or "messages", request.tool_call
        messages = state.get(channel, ()) if isinstance(state, dict) else getattr(state, channel, ())
        callers = (m.id for m in reversed(messages) for one in getattr(m, "tool_calls", ()) if one["id"] == call["id"])
        return next(callers, default)

    def _claim(self, request: Any, approved: bool, decided: Approval | None) -> Steps[Tool | ToolMessage]:
        """The claim, or the message that takes the place of the call's run."""
        call = request.tool_call
        if decided and verdict_of(decided) == "refuse":
            return _refusal(call, decided)
        try:
            tool = yield from self._acquire(request)
        except Problem as problem:
            if problem.code == "no_arbiter" and (approved or decided):
                raise ClaimAwaited(problem, lambda: self._is_claimable(request)) from None
            if problem.code not in REFUSALS:
                raise
            tool = {"key": "", "status": "done", "failed": True, "result": REFUSALS[problem.code]}
        if decided and tool["status"] != "done":
            calls = yield from self._home(request).locate()
            decided = yield from read_again(calls, decided)
            if verdict_of(decided) == "refuse":
                yield from calls.complete(tool, refusal_text(decided), True)
                return _refusal(call, decided)
        if tool["status"] != "done":
            return tool
        status = "error" if tool.get("failed") else "success"
        return ToolMessage(tool["result"], tool_call_id=call["id"], name=call["name"], status=status)

    def _acquire(self, request: Any) -> Steps[Tool]:
        call, home = request.tool_call, self._home(request)
        calls = yield from home.locate()
        if (yield from lack_of(calls)) == "session_not_found":  # LangGraph stores its checkpoints in the background
            calls = yield from home.open()
        # A person may edit the arguments, and a model may use an id again. So the call's message names it.
        arguments = {"call": call["id"], "of": self._caller(request, call["args"])}
        by = "agent-" + secrets.token_hex(8)
        body = {"tool": CALL_CLAIM, "arguments": arguments, "by": by, "fallback": self._offline}
        tool = yield from calls.claim("-", body, final="no_arbiter")
        if tool.get("failed") and tool.get("result") == PAUSED:
            tool = yield from calls.claim("-", {**body, "over": tool["claim"]["id"]}, final="no_arbiter")
        return tool

    def _is_claimable(self, request: Any) -> Steps[bool]:
        """Whether the claim can be decided. A claim that is granted is given back for the next run."""
        try:
            tool = yield from self._acquire(request)
        except Problem as problem:
            if problem.code not in REFUSALS:
                raise
            return problem.code != "no_arbiter"
        if tool["status"] != "done":
            yield from (yield from self._home(request).locate()).complete(tool, PAUSED, True)
        return True

    def _complete(self, request: Any, claim: Tool, outcome: Any) -> Steps[None]:
        result: Any = "This call has run."
        if any(kind.__name__ == "GraphBubbleUp" for kind in type(outcome).__mro__):
            result = PAUSED
        elif isinstance(outcome, Exception):
            result = f"This call failed with {type(outcome).__name__}. It may have taken effect."
        elif isinstance(outcome, ToolMessage) and is_json(outcome.content):
            result = outcome.content
        failed = isinstance(outcome, Exception) or getattr(outcome, "status", "") == "error"
        yield from (yield from self._home(request).locate()).complete(claim, result, failed)
