"""The gate of a graph's tools: a call runs once, and only as staff have decided. See docs/integrate/langgraph.md."""

import asyncio
from collections.abc import Awaitable, Callable, Collection, Sequence
from typing import Any, NoReturn, Protocol

from langchain_core.messages import ToolMessage

from . import _approvals, _gate
from ._approvals import ClaimAwaited
from ._both import Both
from ._core import Steps
from ._errors import CausewayError
from ._gate import Ruling
from ._homes import Home, Homes, lack_of
from ._saver import SaverSteps
from ._threads.asks import GATE
from ._threads.gated import Asking, Call, Siblings, Watch
from ._threads.merge import Rules
from ._threads.messages import is_json
from ._turn import is_serving

# LangGraph stores the calling message in the background, and a claim must not overtake it, because its author may
# decide the claim. Each look waits for the writes under way. Some messages, such as those of a subgraph, do not come.
LOOKS, LOOK_PAUSE = 10, 0.01
ALTERED = "A middleware changes the arguments after the tool claims. Make the tool claims the last middleware."


class Saver(Protocol):
    """What the claims need of `CausewaySaver`."""

    _both: Both
    _homes: Homes
    _rules: Rules

    def _run[T](self, thread: object, method: Callable[[SaverSteps], Steps[T]], /) -> T: ...
    async def _arun[T](self, thread: object, method: Callable[[SaverSteps], Steps[T]], /) -> T: ...


class ToolClaims:
    """Wraps tool calls: ``ToolNode(tools, wrap_tool_call=claims.wrap, awrap_tool_call=claims.awrap)``.

    A call that was begun before, at any site, does not run again. The model gets its result, or learns that there is
    none. ``tools`` names the tools to claim; by default all.

    A call of a tool in ``approve`` pauses the run until staff have decided, or ``within`` seconds have passed. Any call
    that has an approval runs with the decided arguments, or not at all.

    While the core is away, a site runs the calls that it has stored since the cut, and all calls of a space that no
    other edge writes. With ``offline=True`` it runs any call, which may then run at two sites. With ``offline=False``
    it runs none. An approved call that may not run raises the node's `Problem`, and can be resumed later, as `serve`
    does. For a program's own resume, that needs the saver's ``keep_approvals``.
    """

    def __init__(
        self,
        saver: Saver,
        tools: Collection[str] | None = None,
        *,
        approve: Collection[str] = (),
        within: float | None = None,
        offline: bool | None = None,
    ) -> None:
        if approve and not saver._rules.messages:
            raise ValueError("approve needs a CausewaySaver that has a channel for messages")
        _approvals.check_within(within)
        if within and not approve:
            raise ValueError("within needs the tools in approve")
        self._saver, self._both, self._siblings = saver, saver._both, Siblings()
        self._tools, self._approve, self._within, self._offline = tools, approve, within, offline

    def wrap(self, request: Any, run: Callable[[Any], Any]) -> Any:
        call = self._call_of(request)
        if not call:
            return run(request)
        with self._siblings.joining(call) as (own, all):
            try:
                return self._pass(call, run)
            except Exception as error:
                self._siblings.await_arrivals(call, all)
                own.set_result(error)
                _leave(error, [one.result() for one in all])

    async def awrap(self, request: Any, run: Callable[[Any], Awaitable[Any]]) -> Any:
        call = self._call_of(request)
        if not call:
            return await run(request)
        with self._siblings.joining(call) as (own, all):
            try:
                return await self._apass(call, run)
            except Exception as error:
                own.set_result(error)
                _leave(error, [await asyncio.wrap_future(one) for one in all])

    def _pass(self, call: Call, run: Callable[[Any], Any]) -> Any:
        for _ in range(LOOKS if call.awaits_message else 0):
            if self._saver._run(call.thread, lambda saver: saver.has_stored(call.caller, LOOK_PAUSE)):
                break
        call.asks, call.is_kept = self._saver._run(call.thread, lambda saver: saver.asked_about(call))
        ruling = self._both.run(self._claim(call))
        if not ruling or ruling.kind != "run":
            result = call.answer(ruling) if ruling else run(call.request)
        else:
            watch = Watch(call, ruling)
            try:
                with watch:
                    result = watch.misfit() or run(watch.request)
            except Exception as error:
                self._both.run(self._complete(watch, error))
                raise
            self._both.run(self._complete(watch, result))
        self._saver._run(call.thread, lambda saver: saver.note_ended(call))
        return result

    async def _apass(self, call: Call, run: Callable[[Any], Awaitable[Any]]) -> Any:
        for _ in range(LOOKS if call.awaits_message else 0):
            if await self._saver._arun(call.thread, lambda saver: saver.has_stored(call.caller, LOOK_PAUSE)):
                break
        call.asks, call.is_kept = await self._saver._arun(call.thread, lambda saver: saver.asked_about(call))
        ruling = await self._both.run_async(self._claim(call))
        if not ruling or ruling.kind != "run":
            result = call.answer(ruling) if ruling else await run(call.request)
        else:
            watch = Watch(call, ruling)
            try:
                with watch:
                    result = watch.misfit() or await run(watch.request)
            except Exception as error:
                await self._both.run_async(self._complete(watch, error))
                raise
            await self._both.run_async(self._complete(watch, result))
        await self._saver._arun(call.thread, lambda saver: saver.note_ended(call))
        return result

    def _call_of(self, request: Any) -> Call | None:
        """Returns None for a call that needs no gate, in a graph without a thread."""
        name = request.tool_call["name"]
        is_claimed, needs_approval = self._tools is None or name in self._tools, name in self._approve
        if not is_claimed and not needs_approval and "thread_id" not in request.runtime.config["configurable"]:
            return None
        fallback = self._offline if is_claimed else True
        return Call(request, self._saver._rules.messages, is_claimed, needs_approval, fallback, self._within)

    def _claim(self, call: Call) -> Steps[Ruling | None]:
        """Returns None if the call needs no claim."""
        if call.must_ask():
            raise call.asking()
        if not call.is_claimed and not call.approval:
            return None
        ruling = yield from self._acquire(call)
        is_approved = call.is_kept or "decision" in (call.approval or ())
        if ruling.kind == "no_arbiter" and ruling.problem and is_approved:
            raise ClaimAwaited(ruling.problem, lambda: self._is_claimable(call))
        return ruling

    def _acquire(self, call: Call) -> Steps[Ruling]:
        home = Home(self._saver._homes, call.thread)
        calls = yield from home.locate()
        if (yield from lack_of(calls)) == "session_not_found":  # LangGraph stores its checkpoints in the background
            calls = yield from home.open()
        decides = bool(call.approval and call.approval["status"] == "waiting")  # the program has resumed the run itself
        claiming = _gate.claim(calls, call.id, call.of, fallback=call.fallback, approval=call.approval, decides=decides)
        return (yield from claiming)

    def _is_claimable(self, call: Call) -> Steps[bool]:
        """Whether the claim can be decided. A claim that is granted is given back for the next run."""
        ruling = yield from self._acquire(call)
        if ruling.kind == "run":
            yield from _gate.give_back((yield from Home(self._saver._homes, call.thread).locate()), ruling)
        return ruling.kind != "no_arbiter"

    def _complete(self, watch: Watch, outcome: Any) -> Steps[None]:
        """The approval stays open until the run ends, so that `serve` finds the run after a crash."""
        call, calls = watch.call, (yield from Home(self._saver._homes, watch.call.thread).locate())
        if not watch.has_run(outcome):
            yield from _gate.give_back(calls, watch.ruling)
            if watch.is_altered and call.approval:
                yield from _approvals.fail(calls, call.approval["call"], ALTERED, call.approval.get("message"))
                raise call.asking()
            return
        result: Any = "This call has run."
        if isinstance(outcome, Exception):
            result = f"This call failed with {type(outcome).__name__}. It may have taken effect."
        elif isinstance(outcome, ToolMessage) and is_json(outcome.content):
            result = outcome.content
        yield from calls.complete(watch.ruling.tool, result, watch.has_failed(outcome))
        # Another agent may have ended the run meanwhile, and has then taken the call for interrupted.
        for one in (yield from _approvals.read(calls, open=False)) if call.approval else ():
            if one["status"] == "closed" and any(ask.names(one) for ask in call.asks):
                yield from _gate.close(calls, one, "ran", watch.request.tool_call["args"])


def _leave(error: Exception, errors: Sequence[Exception | None]) -> NoReturn:
    """Ends a call when the other calls of its task have ended too. LangGraph keeps only one error of a task."""
    from langgraph.errors import GraphInterrupt  # the saver alone needs only langgraph-checkpoint
    from langgraph.types import interrupt

    asked = [one.call for one in errors if isinstance(one, Asking)]
    while asked and isinstance(error, Asking | GraphInterrupt):  # only the node's record can answer
        interrupt({"type": GATE, "calls": asked})
    ids = [raised.id for one in errors if isinstance(one, GraphInterrupt) for raised in one.args[0]]
    if len(set(ids)) < len(ids) and not is_serving():  # `serve` stores a failure instead
        raise CausewayError(
            "several calls of one node have stopped at an interrupt, so one could get the other's answer: "
            "let ToolClaims ask with its option approve, or give each call its own task with Send"
        )
    raise error
