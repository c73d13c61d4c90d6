"""Turns a decision into the value for an interrupt, and reads the decision in a program's value. It does no IO."""

from collections.abc import Callable
from typing import Any, NamedTuple

from .._approvals import ENDED, Approval, Verdict, arguments_to_run, ending_text, refusal_text, verdict_of
from .asks import Ask, Request

MIDDLEWARE = {"approve": "approve", "change": "edit", "refuse": "reject"}  # HumanInTheLoopMiddleware's verdicts
TYPES = {bool: "boolean", str: "string", dict: "object"}  # of the values that are given by default

YES = ("approve", "approved", "accept", "accepted", "allow", "confirm", "continue", "ok", "y", "yes")
NO = ("refuse", "refused", "reject", "rejected", "decline", "declined", "deny", "denied", "cancel", "n", "no")
ANSWERS = ("respond", "response", "feedback", "ignore")  # a person answers in place of the tool

# The reasons of failures. Customers can read them.
FORBIDDEN = "The middleware does not allow this decision for the tool. Add the decision to its allowed decisions."
REJECTED = (
    "The interrupt does not take the answer. Give the graph's handler the option resume, "
    "or allow the decision and its arguments."
)


class Given(NamedTuple):
    """The decision in the value of a resume."""

    verdict: Verdict
    arguments: Any = None
    reason: str | None = None


class Obstacle(NamedTuple):
    """Why a decision cannot be carried out, and what to change."""

    reason: str


def stop_text(approval: Approval) -> str | None:
    """What the model gets in place of a call that must not run, or None if the call may run."""
    if verdict_of(approval) == "refuse":
        return refusal_text(approval)
    return ending_text(approval) if approval.get("outcome", {}).get("state") in ("dropped", "expired") else None


def value_of(request: Request, approval: Approval, value_for: Callable[[Approval], Any] | None) -> Any:
    """What the interrupt is to return, or an `Obstacle`."""
    verdict = "refuse" if approval["status"] == "closed" else approval["decision"]["verdict"]
    arguments = arguments_to_run(approval)
    if request.ask.form != "plain":
        if verdict == "approve" and arguments != request.arguments:  # an earlier decision has changed the call
            verdict = "change"
        if MIDDLEWARE[verdict] not in (request.question.get("allowed_decisions") or MIDDLEWARE.values()):
            return Obstacle(FORBIDDEN)
        if verdict == "change":
            return {"type": "edit", "edited_action": {"name": request.tool, "args": arguments}}
        return (
            {"type": "approve"} if verdict == "approve" else {"type": "reject", "message": stop_text(approval) or ENDED}
        )
    if value_for:
        return Obstacle(REJECTED) if (own := value_for(approval)) is None else own
    wanted = (request.schema or {}).get("type")
    consent = True if wanted == "boolean" else "approve"
    if request.ask.tool_call:
        value = arguments if request.question == request.arguments and wanted != "boolean" else consent
    else:
        value = {"approve": consent, "change": arguments, "refuse": False}[verdict]
    return Obstacle(REJECTED) if isinstance(wanted, str) and wanted != TYPES.get(type(value), wanted) else value


def decision_in(value: Any, ask: Ask) -> Given | None:
    """Returns None for a value that only the program understands. The gate takes no decision from a value."""
    match value:
        case _ if ask.form == "gate":
            return None
        case {"decisions": list(decisions)} if ask.form == "batch" and ask.index < len(decisions):
            return decision_in(decisions[ask.index], ask)
        case {"type": "edit", "edited_action": {"args": dict(arguments), "name": name}}:
            return Given("change", arguments, f"The tool is {name}.")
        case {"type": word} | {"action": word} | {"decision": word} | {"approved": word}:
            given, reason = decision_in(word, ask), value.get("message", value.get("reason"))
            return given and given._replace(reason=reason if isinstance(reason, str) else None)
        case bool():
            return Given("approve" if value else "refuse")
        case str() if value.lower() in (*YES, *NO, *ANSWERS):
            return Given("approve" if value.lower() in YES else "refuse")
    return None


def contradicts(value: Any, ask: Ask, approval: Approval) -> bool:
    """Whether a program's own resume would run what a person has refused or changed."""
    given = decision_in(value, ask)
    if ask.form == "gate" or approval["status"] != "decided" or (given and given.verdict == "refuse"):
        return False
    if verdict_of(approval) == "change" and ask.form != "plain":
        return not given or given.arguments != arguments_to_run(approval)
    return verdict_of(approval) == "refuse"
