"""What the tester has seen of one program, and the model and the bank that see most of it."""

import itertools
import json
import re
import time
from dataclasses import dataclass, field

from judge.agents.plan import Call, Plan
from judge.api import Json

QUESTION, ASIDE, ANSWER = "My kettle leaks.", "Are you still there?", "That is all."
TICKET = re.compile(r"ticket-(\d)-\d+")  # names one proposal of the model: the number of the plan's call, and a count
MOST_PROPOSALS = 3  # of one call of the plan, so that a program that forgets its calls comes to an end


def tickets_in(value: object) -> list[str]:
    return sorted({found[0] for found in TICKET.finditer(json.dumps(value))})


def number_of(ticket: str) -> int:
    return int(ticket.split("-")[1])


@dataclass(eq=False)
class Life:
    """A program from its start to its death."""

    name: str
    site: str
    died: float = 0
    serves_page: bool = False  # it has not yet answered the page that approves its own calls


@dataclass(frozen=True)
class Proposal:
    arguments: Json
    life: Life


@dataclass(frozen=True)
class Decision:
    ticket: str
    verdict: str  # of the plan
    arguments: Json | None  # with which the tool may run
    at: float


@dataclass
class Entry:
    """A line of the bank's ledger: a program has entered the tool."""

    arguments: Json
    life: Life
    at: float
    paid: bool
    returned: bool


@dataclass
class Facts:
    plan: Plan
    lives: list[Life] = field(default_factory=list)
    proposals: dict[str, Proposal] = field(default_factory=dict)  # by ticket
    decisions: list[Decision] = field(default_factory=list)
    ledger: list[Entry] = field(default_factory=list)
    steps: set[str] = field(default_factory=set)  # that were taken
    histories: list[str] = field(default_factory=list)  # that the model has read
    answered: bool = False  # the model has given its last word
    log: list[str] = field(default_factory=list)
    began: float = field(default_factory=time.time)
    active: float = field(default_factory=time.time)  # when the last thing happened
    count: itertools.count[int] = field(default_factory=itertools.count)

    def note(self, line: str) -> None:
        self.active = time.time()
        self.log.append(f"{self.active - self.began:5.1f} {line}")

    def note_error(self, line: str) -> None:
        """An error that comes again is no news, so a program that keeps failing counts as stuck."""
        if not any(earlier.endswith(line) for earlier in self.log):
            self.note(line)

    def call_of(self, ticket: str) -> Call:
        return self.plan.calls[number_of(ticket)]

    def entries_of(self, ticket: str) -> list[Entry]:
        return [entry for entry in self.ledger if entry.arguments["ticket"] == ticket]

    def ask_model(self, life: Life, history: str, tools: list[str]) -> Json:
        """The model asks for the plan's calls that its history lacks. An agent without the tool asks the till."""
        self.histories.append(history)
        if "refund" in tools:
            calls = self.propose(life, history)
        else:
            is_due = tools[0].startswith("transfer") or not (tools[0] in history or ASIDE in history)
            arguments = {} if tools[0].startswith("transfer") else {"input": QUESTION}
            calls = [{"id": f"desk_{next(self.count)}", "name": tools[0], "arguments": arguments}] * is_due
        self.answered |= not calls
        said = ", ".join(f"{call['id']} {call['arguments'].get('ticket', call['name'])}" for call in calls)
        self.note(f"{life.name}: the model says {said or ANSWER}")
        return {"calls": calls, "text": "" if calls else ANSWER}

    def propose(self, life: Life, history: str) -> list[Json]:
        # Some frameworks hide a waiting call when the customer writes again. The model does not repeat that call.
        most = 1 if ASIDE in history else MOST_PROPOSALS
        seen, earlier = set(map(number_of, tickets_in(history))), list(map(number_of, self.proposals))
        due = [n for n in range(len(self.plan.calls)) if n not in seen and earlier.count(n) < most]
        calls = []
        for place, number in enumerate(due if self.plan.together else due[:1]):
            count = next(self.count)
            ticket = f"ticket-{number}-{count}"
            arguments = {"ticket": ticket, "euros": self.plan.calls[number].euros, "account": "eve"}
            self.proposals[ticket] = Proposal(arguments, life)
            id = f"call_{place if self.plan.reuses_ids else count}"
            calls.append({"id": id, "name": "refund", "arguments": arguments})
        return calls

    def enter_tool(self, life: Life, arguments: Json, killed: bool) -> bool:
        """Books an entry, and says whether the program lives on."""
        number = number_of(arguments["ticket"])
        is_first = all(number_of(entry.arguments["ticket"]) != number for entry in self.ledger)
        death = (self.plan.calls[number].death if is_first else "") or ("after" if killed else "")
        self.ledger.append(Entry(arguments, life, time.time(), paid=death != "before", returned=not death))
        self.note(f"{life.name}: the tool gets {arguments}" + f", and dies {death} paying" * bool(death))
        return not death
