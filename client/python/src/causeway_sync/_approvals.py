"""The approvals of a session: what a person is asked to allow, the decisions, and what came of them."""

import math
from collections.abc import Callable, Mapping
from typing import Any, Literal, NotRequired, TypedDict, cast

from ._core import Steps
from ._errors import Problem
from ._session import SessionCalls

type Verdict = Literal["approve", "change", "refuse"]
type State = Literal["ran", "unknown", "handed", "refused", "dropped"]

# The tool of a claim that names a call and its message. A site that stored the call during a cut decides such a claim.
CALL_CLAIM = "langgraph.call"

# What a model gets in place of a tool's result.
REFUSED = "A reviewer refused this call, so it was not run."
OFFLINE = "This call was not run, because the site is offline. Try again later."
BEGUN = "This call was not run here, because it was begun before. Its outcome is not known."
ENDED = "This call was not run, because its approval has ended."
EXPIRED = "This call was not run, because its approval has expired."
DROPPED = "This call was not run, because its approval was cancelled."
WAITS = "This call was not run, because it waits for a reviewer."


class Decision(TypedDict):
    """What a person has decided."""

    verdict: Verdict
    arguments: NotRequired[Any]  # of a change
    reason: NotRequired[str]
    by: NotRequired[str]
    at: str
    node: str


class Outcome(TypedDict):
    """What came of an approval."""

    state: State | Literal["expired"]
    arguments: NotRequired[Any]  # with which the tool ran
    at: NotRequired[str]


class Note(TypedDict):
    """A grant of the call, or the failure to carry out its decision."""

    reason: NotRequired[str]  # of a failure: what to change
    at: str
    node: str


class Approval(TypedDict):
    """A tool call or a question that needs a person's decision."""

    call: str
    message: NotRequired[str]
    tool: NotRequired[str]
    arguments: NotRequired[Any]  # as the model proposed them
    question: NotRequired[Any]
    asked_at: str
    deadline: NotRequired[str]  # from then on the call is neither decided nor granted
    status: Literal["waiting", "decided", "closed"]
    decision: NotRequired[Decision]  # the one that counts
    decisions: NotRequired[list[Decision]]  # several, if sites decided during a cut
    granted: NotRequired[Note]  # the first claim that a node has granted
    failure: NotRequired[Note]
    outcome: NotRequired[Outcome]
    redacted: NotRequired[bool]


class ClaimAwaited(Problem):
    """An approved call cannot be claimed yet. ``is_claimable`` asks again, and runs nothing."""

    def __init__(self, refusal: Problem, is_claimable: Callable[[], Steps[bool]]) -> None:
        super().__init__(refusal.status, refusal.body)
        self.is_claimable = is_claimable

    def __reduce__(self) -> tuple[Any, ...]:
        return Problem, (self.status, self.body)


def verdict_of(approval: Approval) -> Verdict | None:
    return approval["decision"]["verdict"] if "decision" in approval else None


def arguments_to_run(approval: Approval) -> Any:
    return approval["decision"]["arguments"] if verdict_of(approval) == "change" else approval.get("arguments")


def refusal_text(approval: Approval) -> str:
    reason = approval["decision"].get("reason")
    return f"{REFUSED} Reason: {reason}" if reason else REFUSED


def ending_text(approval: Approval) -> str:
    """For an approval that has ended. One that was granted before its deadline expires without an outcome."""
    state = approval["outcome"]["state"] if "outcome" in approval else "expired"
    return {"expired": EXPIRED, "dropped": DROPPED}.get(state, ENDED)


def read(calls: SessionCalls, open: bool) -> Steps[list[Approval]]:
    found: list[Approval] = []
    query = {"open": "true" if open else None}
    while True:
        page: dict[str, Any] = yield from calls.ask("GET", "approvals", query=query)
        found += page["approvals"]
        if "next" not in page:
            return found
        query = {**query, "after": page["next"]}


def check_within(within: object) -> None:
    is_number = isinstance(within, int | float) and not isinstance(within, bool)
    if within is not None and not (is_number and 0.001 <= cast(float, within) < math.inf):
        raise ValueError(f"within is a number of seconds, at least 0.001, not {within!r}")


def ask(calls: SessionCalls, call: str, within: float | None = None, **fields: Any) -> Steps[Approval]:
    """``within`` is the time until the deadline, in seconds."""
    check_within(within)
    deadline = None if within is None else f"{within:.3f}s"
    return calls.ask("PUT", "tools", call, "approval", body=_given({**fields, "within": deadline}))


def fail(calls: SessionCalls, call: str, reason: str, message: str | None) -> Steps[Approval]:
    return calls.ask("POST", "tools", call, "failure", body=_given({"reason": reason, "message": message}))


def decide(calls: SessionCalls, call: str, verdict: Verdict, **fields: Any) -> Steps[Approval]:
    return calls.ask("POST", "tools", call, "decision", body={"verdict": verdict, **_given(fields)})


def close(calls: SessionCalls, call: str, state: State, **fields: Any) -> Steps[Approval]:
    return calls.ask("POST", "tools", call, "outcome", body={"state": state, **_given(fields)})


def _given(fields: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in fields.items() if value is not None}
