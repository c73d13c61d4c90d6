"""Answers the turns of `serve` with a compiled graph: see docs/develop/serving.md."""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Any, Self, cast, overload

from langchain_core.messages import AIMessageChunk, BaseMessage

from ._approvals import Approval
from ._conversation import ATTEMPTS
from ._errors import CausewayError
from ._saver import SaverSteps, Standing
from ._takeover import taken_over
from ._threads.messages import name_of
from ._threads.publishing import CHECK, is_answer, published
from ._threads.resumes import Policy, Step
from ._threads.run import DECIDED, INPUT, TURN
from ._turn import AsyncTurn, Turn

END = "__end__"
NOT_SPEAKING = ("tools", "before_model", "before_agent", "pre_model_hook")  # nodes that use models for other work


class GraphHandler:
    """A handler for ``serve``: ``client.serve(GraphHandler(graph))``, with either kind of client.

    The graph's checkpointer is a `CausewaySaver`. ``context`` gives the run's context for a turn, and ``config`` is
    added to the run's config. ``streams`` says whether the words of a node's model are streamed. By default they are,
    except in nodes for tools and summaries, and in graphs with a node that checks answers or their own ``publish``.

    A paused run goes on when staff have decided its approvals. ``resume`` gets a decided approval, and gives the value
    that ``interrupt`` returns. docs/reference/clients.md has the default.
    """

    _resumes = True  # the default of serve's option

    def __init__(
        self,
        graph: Any,
        *,
        context: Callable[[Any], Any] | None = None,
        config: Mapping[str, Any] | None = None,
        streams: Callable[[str], bool] | None = None,
        resume: Callable[[Approval], Any] | None = None,
    ) -> None:
        rules = getattr(graph.checkpointer, "_rules", None)
        if not rules or not rules.messages:
            raise ValueError("compile the graph with a CausewaySaver that has a channel for messages")
        checked = any(CHECK.search(node) and not node.startswith("HumanInTheLoop") for node in graph.nodes)
        checked |= rules.publish is not published
        self._graph, self._context, self._config = graph, context, config or {}
        self._channel, self._prefix = rules.messages, graph.checkpointer._homes.prefix
        self._keeps, self._value_for = rules.keep_approvals, resume
        self._failed: set[tuple[str, tuple[str, ...]]] = set()  # threads and asks that this program cannot carry out
        self._has_breakpoints = bool(graph.interrupt_before_nodes or graph.interrupt_after_nodes)
        self._streams = streams or (lambda node: not checked and node.rpartition(".")[2] not in NOT_SPEAKING)

    @overload
    def __call__(self, turn: Turn) -> str: ...
    @overload
    def __call__(self, turn: AsyncTurn) -> Awaitable[str]: ...
    def __call__(self, turn: Turn | AsyncTurn) -> str | Awaitable[str]:
        """The result is empty, because the checkpointer stores the answer."""
        if isinstance(turn, AsyncTurn):
            return self._aresume(turn) if turn.approvals else self._answer(turn)
        if turn.approvals:
            return self._resume(turn)
        config = self._config_of(turn, has_input=True)
        standing = self._attend(turn, config) if self._keeps else None
        if standing and standing.dropped:  # the model learns that the calls were not run
            self._resume(turn)
            standing = self._attend(turn, config)
        state = self._graph.get_state(config)
        if not standing and _may_lack_approval(turn, state):
            self._attend(turn, config)
        if run := self._run(turn, state, standing):
            for part in self._graph.stream(**run):
                self._say(turn, *part)
            if self._keeps or self._has_breakpoints:
                self._attend(turn, config)
        return ""

    async def _answer(self, turn: AsyncTurn) -> str:
        config = self._config_of(turn, has_input=True)
        standing = await self._aattend(turn, config) if self._keeps else None
        if standing and standing.dropped:
            await self._aresume(turn)
            standing = await self._aattend(turn, config)
        state = await self._graph.aget_state(config)
        if not standing and _may_lack_approval(turn, state):
            await self._aattend(turn, config)
        if run := self._run(turn, state, standing):
            async for part in self._graph.astream(**run):
                self._say(turn, *part)
            if self._keeps or self._has_breakpoints:
                await self._aattend(turn, config)
        return ""

    def _resume(self, turn: Turn) -> str:
        """Carries out the decisions on a paused run."""
        saver, thread, done = self._graph.checkpointer, self._thread_of(turn), list[Step]()
        while step := saver._run(thread, SaverSteps.next_step, self._policy(turn, done)):
            if (thread, step.approvals) in self._failed:
                break
            run = self._run_of_step(turn, step, done)
            if run and step.action == "end":
                self._graph.update_state(run["config"], None, as_node=END)
                continue
            with _Rejection() as rejection:
                for part in self._graph.stream(**run) if run else ():
                    self._say(turn, *part)
            if not run or rejection.happened:
                saver._run(thread, SaverSteps.fail, step)
                self._failed.add((thread, step.approvals))
        return ""

    async def _aresume(self, turn: AsyncTurn) -> str:
        saver, thread, done = self._graph.checkpointer, self._thread_of(turn), list[Step]()
        while step := await saver._arun(thread, SaverSteps.next_step, self._policy(turn, done)):
            if (thread, step.approvals) in self._failed:
                break
            run = self._run_of_step(turn, step, done)
            if run and step.action == "end":
                await self._graph.aupdate_state(run["config"], None, as_node=END)
                continue
            with _Rejection() as rejection:
                if run:
                    async for part in self._graph.astream(**run):
                        self._say(turn, *part)
            if not run or rejection.happened:
                await saver._arun(thread, SaverSteps.fail, step)
                self._failed.add((thread, step.approvals))
        return ""

    def _thread_of(self, turn: Turn | AsyncTurn) -> str:
        return str(self._config_of(turn, has_input=False)["configurable"]["thread_id"])

    def _runs_tools(self, nodes: Sequence[str]) -> bool:
        """Whether a node is a ToolNode, or cannot be found. ``nodes`` leads from the root graph to that node."""
        graphs, found = [self._graph], []
        for name in nodes:
            found = [graph.nodes[name] for graph in graphs if name in graph.nodes]
            graphs = [graph for node in found for graph in node.subgraphs]
        return not found or any(hasattr(node.bound, "tools_by_name") for node in found)

    def _policy(self, turn: Turn | AsyncTurn, done: list[Step]) -> Policy:
        silenced, gives_up = bool(taken_over(turn.document)), turn.attempt == ATTEMPTS and not done
        return Policy(self._value_for, silenced, gives_up, self._has_breakpoints, turn.id, self._runs_tools)

    def _run_of_step(self, turn: Turn | AsyncTurn, step: Step, done: list[Step]) -> dict[str, Any] | None:
        """The arguments of the run for a step, which is added to ``done``, or None if the step fails.

        The program may have been mended since a failure was stored, so the graph runs once more.
        """
        from langgraph.types import Command  # the saver alone needs only langgraph-checkpoint

        is_retry = step.has_failed and step.may_retry
        if (step in done and step.has_failed) or (step.action == "fail" and not is_retry):
            return None
        if step in done:
            raise CausewayError(f"the graph did not go on from the checkpoint {step.checkpoint}")
        done.append(step)
        config = self._config_of(turn, has_input=step.action == "restart")
        config["configurable"].update({TURN: step.turn, DECIDED: True})
        if step.named:
            config["configurable"]["checkpoint_id"] = step.checkpoint
        starts = step.action in ("answer", "restart")
        given: Any = Command(resume=dict(step.values)) if step.values else None
        # During a takeover the graph goes one node at a time, so that it can be ended before the model.
        stops = {"interrupt_before" if starts else "interrupt_after": "*"} if taken_over(turn.document) else {}
        return {
            "input": {self._channel: list(step.results)} if starts else given,
            "config": config,
            "context": self._context(turn) if self._context else None,
            "stream_mode": "messages",
            **stops,
        }

    def _attend(self, turn: Turn, config: Mapping[str, Any]) -> Standing:
        saver, thread = self._graph.checkpointer, config["configurable"]["thread_id"]
        stopped = self._has_breakpoints and self._at_breakpoint(self._graph.get_state(config))
        return cast(Standing, saver._run(thread, SaverSteps.attend, turn.question["id"], stopped))

    async def _aattend(self, turn: AsyncTurn, config: Mapping[str, Any]) -> Standing:
        saver, thread = self._graph.checkpointer, config["configurable"]["thread_id"]
        stopped = self._has_breakpoints and self._at_breakpoint(await self._graph.aget_state(config))
        return cast(Standing, await saver._arun(thread, SaverSteps.attend, turn.question["id"], stopped))

    def _check_space(self, space: str) -> None:
        if (own := self._graph.checkpointer._homes.space) != space:
            raise ValueError(f"serve uses the space {space!r}, but the CausewaySaver {own!r}: give both the same space")

    def _config_of(self, turn: Turn | AsyncTurn, has_input: bool) -> dict[str, Any]:
        self._check_space(turn.session._calls.space)  # serve cannot check a handler that another one wraps
        if not turn.session.id.startswith(self._prefix):
            raise ValueError(f'the session {turn.session.id!r} is no thread: give the CausewaySaver prefix=""')
        own = {"thread_id": turn.session.id.removeprefix(self._prefix), TURN: turn.id, INPUT: has_input}
        return {**self._config, "configurable": {**self._config.get("configurable", {}), **own}}

    def _run(self, turn: Turn | AsyncTurn, state: Any, standing: Standing | None) -> dict[str, Any] | None:
        """The arguments of the run for a turn, or None if the turn needs no run."""
        if standing and (standing.waits or (standing.read and not state.tasks)):
            return None
        own = (state.metadata or {}).get("turn") == turn.id
        messages = [one for one in state.values.get(self._channel, ()) if isinstance(one, BaseMessage)]
        names = [name_of(one.id or "") for one in messages]
        later = messages[names.index(turn.question["id"]) + 1 :] if turn.question["id"] in names else []
        paused = bool(state.interrupts) or self._at_breakpoint(state) or bool(standing and standing.dropped)
        if not standing and later and (paused or (not state.tasks and any(map(is_answer, later)))):
            return None  # an earlier run has seen the question
        # The last attempt tells the model of the failure.
        resumes = own and state.tasks and not paused and turn.attempt < ATTEMPTS and "edited" not in state.metadata
        return {
            "input": None if resumes else {self._channel: []},
            "config": self._config_of(turn, has_input=not resumes),
            "context": self._context(turn) if self._context else None,
            "stream_mode": "messages",
        }

    def _at_breakpoint(self, state: Any) -> bool:
        """Whether a person may have to allow the next step. A step that has begun was allowed."""
        before, begun = self._graph.interrupt_before_nodes, any(task.error or task.result for task in state.tasks)
        stops = self._graph.interrupt_after_nodes or before == "*" or set(before).intersection(state.next)
        return bool(state.next and stops and not begun)

    def _say(self, turn: Turn | AsyncTurn, message: BaseMessage, about: Mapping[str, Any]) -> None:
        if isinstance(message, AIMessageChunk) and self._streams(about["langgraph_node"]):
            turn.write(message.text)


class _Rejection:
    """Catches the error by which LangGraph rejects the answer to an interrupt. The interrupt can be answered again."""

    happened = False

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: object, error: BaseException | None, trace: object) -> bool:
        from langgraph.errors import is_invalid_resume

        self.happened = error is not None and is_invalid_resume(error)
        return self.happened


def _may_lack_approval(turn: Turn | AsyncTurn, state: Any) -> bool:
    """Whether the turn's run has stopped at an interrupt. Its agent may have died before it asked for the approval."""
    return bool(state.interrupts) and (state.metadata or {}).get("turn") == turn.id
