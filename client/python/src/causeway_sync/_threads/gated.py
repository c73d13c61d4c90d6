"""What `ToolClaims` knows of a call at its gate, of the call's run, and of the calls beside it. It does no IO."""

import threading
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from copy import deepcopy
from dataclasses import dataclass, field
from typing import Any

from langchain_core.callbacks import BaseCallbackHandler
from langchain_core.messages import ToolMessage
from langchain_core.tracers.context import register_configure_hook
from pydantic import BaseModel, ValidationError, create_model

from .._approvals import Approval, arguments_to_run, verdict_of
from .._changes import misfit_text
from .._errors import CausewayError
from .._gate import Ruling
from .asks import Ask, as_json
from .pauses import messages_in

type Leaving = Future[Exception | None]

ARRIVAL = 0.25  # seconds for which a call that pauses waits for the other calls of its message

_watch: ContextVar[BaseCallbackHandler | None] = ContextVar("causeway_watch", default=None)
register_configure_hook(_watch, inheritable=False)


class Asking(Exception):
    """A call needs a decision. The gate turns this into an interrupt."""

    def __init__(self, call: dict[str, Any]) -> None:
        self.call = call


@dataclass
class Call:
    """A tool call at the gate."""

    request: Any
    channel: str | None
    is_claimed: bool
    needs_approval: bool
    fallback: bool | None
    within: float | None
    asks: dict[Ask, Approval] = field(default_factory=dict)  # about this call, the earliest first
    is_kept: bool = False  # the run has an approval that an outage must not use up

    def __post_init__(self) -> None:
        config, state = self.request.runtime.config["configurable"], self.request.state
        self.thread, self.task = str(config["thread_id"]), config.get("checkpoint_ns", "")
        self.id: str = self.request.tool_call["id"]
        values = state if isinstance(state, dict) else getattr(state, "__dict__", {"": state})
        messages = messages_in([*values.values(), values.get(self.channel or "messages")])
        own = ((m, one) for m in reversed(messages) for one in getattr(m, "tool_calls", ()) if one["id"] == self.id)
        caller, stated = next(own, (None, None))
        self.caller: str = (caller and caller.id) or ""
        self.count = len(getattr(caller, "tool_calls", ()))
        self.stated = stated and stated["args"]  # the arguments in the graph's state

    @property
    def of(self) -> Any:
        """Tells calls with one id apart. A person may edit the arguments, so the calling message is the best name."""
        return self.caller or (self.task if self.needs_approval else self.request.tool_call["args"])

    @property
    def awaits_message(self) -> bool:
        return bool(self.caller) and not self.fallback

    @property
    def approval(self) -> Approval | None:
        """The one that counts: a refusal, or else the latest."""
        approvals = list(self.asks.values())
        return next((one for one in approvals if verdict_of(one) == "refuse"), approvals[-1] if approvals else None)

    def must_ask(self) -> bool:
        approval = self.approval
        if not approval:
            return self.needs_approval
        if approval["status"] == "waiting":
            return self.needs_approval or list(self.asks)[-1].form == "gate"
        if approval["status"] == "closed" or verdict_of(approval) == "refuse":
            return False
        # A middleware may have changed the call since staff saw it, for example to cap an amount that they have raised.
        given, decided = as_json(self.request.tool_call["args"]), arguments_to_run(approval)
        is_proposed = any(given == one.get("arguments") for one in self.asks.values())
        return given != decided and (not is_proposed or as_json(self.stated) == decided)

    def asking(self) -> Asking:
        """The gate's last question is repeated if it still stands."""
        last, call = next(reversed(self.asks), None), self.request.tool_call
        stands = last and last.form == "gate" and (self.asks[last]["status"] == "waiting" or not self.must_ask())
        round = last.round if last and stands else len(self.asks)
        about = {"of": self.caller or self.task, "round": round, "within": self.within}
        return Asking({"id": self.id, "name": call["name"], "args": call["args"], **about})

    def answer(self, ruling: Ruling) -> ToolMessage:
        status = "error" if ruling.failed else "success"
        return ToolMessage(ruling.result, tool_call_id=self.id, name=self.request.tool_call["name"], status=status)


class Watch(BaseCallbackHandler):
    """Sees whether the tool of a granted call is entered, and keeps it from starting with other arguments."""

    raise_error = run_inline = True

    def __init__(self, call: Call, ruling: Ruling) -> None:
        self.call, self.ruling, self.request = call, ruling, call.request
        self.has_started = self.is_altered = False
        self.decided, approval = None, call.approval
        if approval and ("decision" in approval or ruling.tool.get("arguments") != approval.get("arguments")):
            self.decided = ruling.tool["arguments"]
        if self.decided is not None and self.decided != as_json(call.request.tool_call["args"]):
            self.request = call.request.override(tool_call={**call.request.tool_call, "args": self.decided})

    def __enter__(self) -> None:
        self._token = _watch.set(self if self.call.approval else None)

    def __exit__(self, *_: object) -> None:
        _watch.reset(self._token)

    def on_tool_start(self, *_: Any, inputs: dict[str, Any] | None = None, **about: Any) -> None:
        if self.has_started or about.get("tool_call_id") != self.call.id:
            return
        if self.decided is not None and not as_json(inputs or {}).items() <= self.decided.items():
            self.is_altered = True
            raise CausewayError("the tool was about to start with arguments that nobody has approved")
        self.has_started = True

    def misfit(self) -> ToolMessage | None:
        """The result of a changed call that the tool would not get as it was decided."""
        proposed = next((one.get("arguments") for one in self.call.asks.values()), None)
        is_changed = any(verdict_of(one) == "change" for one in self.call.asks.values()) or self.decided != proposed
        parsed = _parse(self.request.tool, self.decided) if is_changed and isinstance(self.decided, dict) else None
        text = None if parsed is None else misfit_text(self.decided, proposed, parsed)
        name = self.request.tool_call["name"]
        return ToolMessage(text, tool_call_id=self.call.id, name=name, status="error") if text else None

    def has_failed(self, outcome: Any) -> bool:
        return isinstance(outcome, Exception) or getattr(outcome, "status", "") == "error"

    def has_run(self, outcome: Any) -> bool:
        """Whether the tool was entered and has ended. A tool that has stopped at an interrupt starts again."""
        from langgraph.errors import GraphBubbleUp, ParentCommand, is_invalid_resume

        is_paused = isinstance(outcome, GraphBubbleUp) and not isinstance(outcome, ParentCommand)
        if is_paused or (isinstance(outcome, Exception) and is_invalid_resume(outcome)):
            return False
        if not self.call.approval:
            return True
        return self.has_started and not (self.has_failed(outcome) and self._is_invalid())

    def _is_invalid(self) -> bool:
        """Whether the tool's schema rejects the arguments. LangChain reports a tool's start before it checks them."""
        tool = self.request.tool
        schema = getattr(tool, "args_schema", None)
        if not isinstance(schema, type) or not issubclass(schema, BaseModel):
            return False
        try:
            schema.model_validate(self.request.tool_call["args"])
        except ValidationError as error:  # LangGraph adds the injected arguments, which `args` leaves out
            injected = schema.model_fields.keys() - tool.args.keys()
            return any(injected.isdisjoint(one["loc"][:1]) for one in error.errors())
        return False


def _parse(tool: Any, arguments: dict[str, Any]) -> BaseModel | None:
    """Returns None if the tool takes its arguments as they are, or will reject them by itself."""
    schema = getattr(tool, "args_schema", None)
    if not isinstance(schema, type) or not issubclass(schema, BaseModel):
        return None
    injected: dict[str, Any] = dict.fromkeys(
        schema.model_fields.keys() - tool.tool_call_schema.model_fields.keys(), (Any, None)
    )
    own = {name: deepcopy(value) for name, value in arguments.items() if name not in injected}
    # A validator may fail because the injected arguments are missing. The schema for the model has no validators.
    for model in create_model(schema.__name__, __base__=schema, **injected), tool.tool_call_schema:
        with suppress(Exception):
            return model.model_validate(own)
    return None


class Siblings:
    """The calls at the gate, by task. A task ends with its first error, and must not leave a tool running."""

    def __init__(self) -> None:
        self._tasks: dict[tuple[str, str, str], list[Leaving]] = {}
        self._lock = threading.Condition()

    def await_arrivals(self, call: Call, all: list[Leaving]) -> None:
        """Threads start one after the other. A call that comes too late for this pause is asked about in the next."""
        with self._lock:
            self._lock.wait_for(lambda: len(all) >= call.count, ARRIVAL)

    @contextmanager
    def joining(self, call: Call) -> Iterator[tuple[Leaving, list[Leaving]]]:
        """Gives the call's own future and those of its task. Each ends with the error of its call, or with None."""
        key, own = (call.thread, call.task, call.caller), Future[Exception | None]()
        own.set_running_or_notify_cancel()  # so that a cancelled waiter cannot cancel it
        with self._lock:
            all = self._tasks.setdefault(key, [])
            all.append(own)
            self._lock.notify_all()
        try:
            yield own, all
        finally:
            if not own.done():
                own.set_result(None)
            with self._lock:
                if self._tasks.get(key) is all and not any(one.running() for one in all):
                    del self._tasks[key]
