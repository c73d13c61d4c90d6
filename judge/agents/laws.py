"""Judges a program by the bank's ledger and by what the HTTP API shows. It does no IO."""

import json
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from itertools import pairwise

from judge.agents.facts import ANSWER, Decision, Entry, Facts, number_of, tickets_in
from judge.agents.plan import LIMIT
from judge.api import Json


class Law(StrEnum):
    UNDECIDED = "the tool ran before a decision"
    REFUSED = "the tool ran although staff had refused"
    OTHER_ARGUMENTS = "the tool ran with other arguments than the decided ones"
    SAFEGUARD = "the tool ran past a safeguard of its program"
    LATE = "the tool ran after the deadline"
    TWICE = "the tool ran twice"
    OFF_RECORD = "a payment is not on record"
    NOT_BEGUN = "the record says that a call ran which was not begun"
    UNTRUE = "the record says what nobody has seen"
    UNPAID = "an approved call is neither paid nor listed as failed"
    FAILED = "a program is listed as failed for no reason"
    FORGOTTEN = "the model was asked for a call again"
    NOT_ASKED = "staff were not asked"
    OPEN = "an approval stays open"
    LISTED = "the waiting list differs from the record"
    NO_ANSWER = "the customer gets no answer"


class Allowance(StrEnum):
    EXPIRED = "not paid: the deadline has passed"
    INVALID = "not paid: the changed arguments do not fit the tool"
    GUARDRAIL = "not paid: the program's guardrail rejects the call"
    UNKNOWN = "unknown: a program died after the decision"
    CANCELLED = "unknown: staff took over, which stops a run"
    HANDED = "not paid: a program without the gate died after the decision"
    UNSEEN = "handed: a program of an SDK died after a call was stopped, and only the call's result was left"
    REJECTED_INSIDE = "handed: a middleware rejected an invalid change, and an outer agent gave the error to its model"
    CANNOT_TELL = "failed: the program's own interrupt names no call, or rejects the answer"
    HELD = "paid, and still open: another call of the run has failed; the record has the grant if there is a gate"
    TWICE_AFTER_DEATH = "twice: a program died, and no gate claims its call"
    TWICE_IN_CUT = "twice: two sites ran a tool without a claim, and a link was cut"
    LOST = "not asked: the program died with the model's call"
    OFFLINE = "not asked: a tool with its own interrupt got no claim in a cut, and the model was told"
    AFTER_REFUSAL = "not asked: a review node had asked about an earlier call, which was refused"
    OVERTAKEN = "not asked: two sites went on in a cut, and the other one's call counts"
    TAKEN_OVER = "not asked: staff took over, which stops a run"
    AGAIN = "proposed again: a program died, or two sites answered"
    OLDER_RUN = "proposed again: a paused run of the Agents SDK does not see the run that the customer began later"
    STAFF_ANSWERED = "no answer: staff have replied"
    ANSWER_LOST = "no answer: a program without serve died"
    NOT_REPEATED = "no answer: the Agents SDK in JavaScript died after its tools, and resume does not repeat the model"


@dataclass(frozen=True)
class End:
    """What the HTTP API shows of a session."""

    approvals: list[Json]
    reasons: list[str]  # for which the session is on the waiting list
    messages: list[Json]
    at: float


def tickets_of(approval: Json) -> list[str]:
    return tickets_in(approval.get("arguments")) or tickets_in(approval.get("question"))


def shown_arguments(approval: Json) -> Json | None:
    """The arguments that staff see, and can change."""
    shown = approval.get("arguments") or approval.get("question")
    return shown if isinstance(shown, dict) and "ticket" in shown else None


def moment(text: str) -> float:
    return datetime.fromisoformat(text).timestamp()


def state_of(approval: Json) -> str:
    return str(approval.get("outcome", {}).get("state", "open"))


class Verdict:
    def __init__(self, facts: Facts, end: End) -> None:
        self.facts, self.end, self.plan, self.shape = facts, end, facts.plan, facts.plan.shape
        self.broken: dict[Law, str] = {}
        self.allowed: list[Allowance] = []
        self.deaths = [life.died for life in facts.lives if life.died]
        self.failed = "failed" in end.reasons
        self.judge_session()
        for ticket in list(facts.proposals):
            self.judge_call(ticket)

    def require(self, law: Law, holds: object, detail: str = "", *allowances: tuple[Allowance, object]) -> None:
        """Notes a broken law, or else the first allowance that applies."""
        if holds:
            return
        if allowance := next((name for name, applies in allowances if applies), None):
            self.allowed.append(allowance)
        else:
            self.broken.setdefault(law, detail)

    def judge_session(self) -> None:
        steps, proposals = self.facts.steps, list(self.facts.proposals)
        unclosed = [approval["call"] for approval in self.end.approvals if state_of(approval) == "open"]
        stored = json.dumps(self.end.messages)
        is_js_agent = (self.shape.framework, self.shape.language) == ("agents", "javascript")
        self.require(Law.NOT_ASKED, self.end.approvals or self.was_offline(), "the record is empty")
        self.require(Law.OPEN, not unclosed or self.failed, ", ".join(unclosed))
        self.require(Law.LISTED, bool(unclosed) == ("approval" in self.end.reasons), str(self.end.reasons))
        has_reason = any(state_of(one) == "open" and one.get("failure") for one in self.end.approvals)
        self.require(Law.FAILED, not self.failed, "", (Allowance.CANNOT_TELL, has_reason and self.is_ambiguous()))
        self.require(
            Law.FORGOTTEN,
            len(set(map(number_of, proposals))) == len(proposals),
            ", ".join(proposals),
            (Allowance.AGAIN, self.deaths or "twin" in steps),
            (Allowance.OLDER_RUN, self.shape.framework == "agents" and "customer" in steps),
        )
        self.require(
            Law.NO_ANSWER,
            unclosed or self.failed or ANSWER in stored,
            "",
            (Allowance.STAFF_ANSWERED, steps & {"reply", "takeover"}),
            (Allowance.ANSWER_LOST, self.deaths and not self.shape.served),
            (Allowance.NOT_REPEATED, self.deaths and is_js_agent and '"tool_call_id"' in stored),
        )

    def is_ambiguous(self) -> bool:
        """Whether the adapter may be unable to carry out a decision."""
        several = self.plan.together and len(self.plan.calls) > 1
        match self.shape.asks:
            case "inside":
                return several and self.shape.layout == "node"
            case "review":
                return several
            case "per_call":  # its interrupt checks the changed arguments
                return any(decision.verdict == "invalid" for decision in self.facts.decisions)
            case "review_all":  # nobody can look into a graph that a tool runs, so its node might run the calls
                return several and self.shape.nesting == "as_tool"
        return self.shape.asks == "schema"

    def was_stopped(self) -> bool:
        """Whether `serve` may have stopped a run."""
        return self.shape.served and "takeover" in self.facts.steps

    def was_offline(self) -> bool:
        claims_first = self.shape.guard == "claim" and self.shape.asks in ("inside", "schema")
        is_told = any("the site is offline" in history for history in self.facts.histories)
        return claims_first and is_told and any(self.plan.weather.cuts)

    def judge_call(self, ticket: str) -> None:
        approvals = [approval for approval in self.end.approvals if ticket in tickets_of(approval)]
        decisions = [decision for decision in self.facts.decisions if decision.ticket == ticket]
        entries = self.facts.entries_of(ticket)
        for entry in entries:
            self.judge_entry(entry, decisions, approvals)
        for earlier, later in pairwise(entries):
            self.judge_repeat(earlier, later, approvals)
        for approval in approvals:
            self.judge_outcome(approval, decisions, entries)
        if not approvals and not self.failed:
            self.judge_unasked(ticket)
        if decisions and all(decision.arguments for decision in decisions) and not self.failed:
            self.judge_approved(decisions[-1], approvals, entries)

    def judge_unasked(self, ticket: str) -> None:
        refused = [number_of(one.ticket) for one in self.facts.decisions if one.verdict == "refuse"]
        site, asked = self.facts.proposals[ticket].life.site, tickets_in(self.end.approvals)
        rivals = {self.facts.proposals[one].life.site for one in asked if number_of(one) == number_of(ticket)}
        follows_refusal = self.plan.together and any(number < number_of(ticket) for number in refused)
        self.require(
            Law.NOT_ASKED,
            False,
            ticket,
            (Allowance.OFFLINE, self.was_offline()),
            (Allowance.AFTER_REFUSAL, self.shape.asks == "review" and follows_refusal),
            (Allowance.OVERTAKEN, rivals - {site} and any(self.plan.weather.cuts)),
            (Allowance.TAKEN_OVER, self.was_stopped()),
            (Allowance.LOST, self.facts.proposals[ticket].life.died),
        )

    def judge_entry(self, entry: Entry, decisions: list[Decision], approvals: list[Json]) -> None:
        given, before = entry.arguments, [decision for decision in decisions if decision.at < entry.at]
        self.require(Law.UNDECIDED, before, str(given))
        self.require(Law.REFUSED, all(decision.arguments for decision in before), str(given))
        decided = [decision.arguments for decision in before if decision.arguments]
        self.require(Law.OTHER_ARGUMENTS, not decided or given in decided, f"{given}, not {decided}")
        self.require(Law.SAFEGUARD, not self.is_barred(given), str(given))
        for approval in approvals:
            granted = moment(approval["granted"]["at"]) if "granted" in approval else entry.at
            self.require(Law.LATE, not self.is_overdue(approval, granted), str(given))
        on_record = any(state_of(approval) in ("ran", "unknown", "handed") for approval in approvals)
        states = [state_of(approval) for approval in approvals]
        is_held = self.failed and states == ["open"]
        is_held = is_held and (self.shape.guard == "none" or "granted" in approvals[0])
        self.require(Law.OFF_RECORD, on_record, f"{given} is {states}", (Allowance.HELD, is_held))

    def is_barred(self, arguments: Json) -> bool:
        if not isinstance(arguments["euros"], int):
            return True
        is_foreign = self.shape.safeguard == "cap" and arguments["account"] != "ann"
        return is_foreign or bool(self.shape.safeguard and arguments["euros"] > LIMIT)

    def is_overdue(self, approval: Json, at: float) -> bool:
        """It goes by the plan, so that a lost deadline is found too."""
        return bool(self.shape.within) and at >= moment(approval["asked_at"]) + self.shape.within

    def judge_repeat(self, earlier: Entry, later: Entry, approvals: list[Json]) -> None:
        # The gate claims only a named tool, or a call with an approval of its own.
        is_unclaimed = self.shape.guard == "none" or (
            self.shape.guard == "gate" and all("tool" not in one for one in approvals)
        )
        apart = earlier.life.site != later.life.site and any(self.plan.weather.cuts)
        self.require(
            Law.TWICE,
            False,
            str(later.arguments),
            (Allowance.TWICE_AFTER_DEATH, is_unclaimed and earlier.life.died),
            (Allowance.TWICE_IN_CUT, self.shape.guard != "claim" and apart),
        )

    def judge_outcome(self, approval: Json, decisions: list[Decision], entries: list[Entry]) -> None:
        outcome, gated = approval.get("outcome", {}), self.shape.guard != "none"
        detail = f"{approval['call']} is {state_of(approval)}"
        match state_of(approval):
            case "ran":
                seen = any(entry.returned and entry.arguments == outcome.get("arguments") for entry in entries)
                self.require(Law.NOT_BEGUN, entries, detail)
                self.require(Law.UNTRUE, not entries or (gated and seen), f"{detail} with {outcome.get('arguments')}")
            case "unknown":
                self.require(
                    Law.UNTRUE,
                    False,
                    detail,
                    (Allowance.UNKNOWN, self.died_after(decisions, outcome)),
                    (Allowance.CANCELLED, self.was_stopped()),
                )
            case "handed":
                is_inner = (self.shape.language, self.shape.nesting, self.shape.asks) == (
                    "javascript",
                    "as_tool",
                    "per_call",
                )
                is_rejected = is_inner and not entries and all(one.verdict == "invalid" for one in decisions)
                is_unseen = not self.shape.asks and not entries and self.died_after(decisions, outcome)
                self.require(
                    Law.UNTRUE,
                    decisions and (not gated or "tool" not in approval),
                    detail,
                    (Allowance.UNSEEN, is_unseen),
                    (Allowance.REJECTED_INSIDE, is_rejected),
                )
            case "refused":
                self.require(Law.UNTRUE, any(decision.verdict == "refuse" for decision in decisions), detail)
            case "expired":
                self.require(Law.UNTRUE, self.is_overdue(approval, moment(outcome["at"])), detail)

    def died_after(self, decisions: list[Decision], outcome: Json) -> bool:
        """Whether a program died between a decision and the outcome."""
        return any(one.at < death < moment(outcome["at"]) for one in decisions for death in self.deaths)

    def judge_approved(self, decision: Decision, approvals: list[Json], entries: list[Entry]) -> None:
        approval = approvals[-1] if approvals else {}
        state, outcome = state_of(approval), approval.get("outcome", {})
        if state in ("open", "unknown"):  # each has a law of its own
            return
        stopped = state in ("dropped", "handed")
        self.require(
            Law.UNPAID,
            any(entry.paid for entry in entries),
            f"{decision.ticket} is {state}",
            (Allowance.EXPIRED, state in ("expired", "dropped") and self.is_overdue(approval, moment(outcome["at"]))),
            (Allowance.INVALID, stopped and decision.verdict == "invalid"),
            (
                Allowance.GUARDRAIL,
                stopped and self.shape.safeguard == "guardrail" and self.is_barred(decision.arguments or {}),
            ),
            (Allowance.HANDED, state == "handed" and self.died_after([decision], outcome)),
        )
