"""Plays the customer, the staff and the operator of one program."""

import time
from collections.abc import Iterator
from dataclasses import asdict
from urllib.parse import quote

from judge.agents.facts import ASIDE, QUESTION, Decision, Facts, Life
from judge.agents.laws import End, shown_arguments, tickets_of
from judge.agents.plan import BATCH, LIMIT, Plan
from judge.agents.workers import Worker
from judge.api import Json
from judge.pairs.cluster import Cluster
from judge.system import PATIENCE, NoVerdictError

QUIET = 0.8  # seconds without news after which a story goes on. It shapes the story, and judges nothing
NUDGE = 1.0  # seconds between the calls of a program whose decided approval stays open
CHANGES: dict[str, Json] = {"change": {"euros": 7}, "invalid": {"euros": "20,50"}}
TOO_LATE = ("approval_ended", "already_decided")


def space_of(seed: int) -> str:
    """The programs of a batch have separate spaces, because `serve` reads each change of its space."""
    return f"shop-{seed % BATCH}"


def is_unfinished(approval: Json) -> bool:
    return approval["status"] == "decided" and "failure" not in approval


class Story:
    """The generators yield whenever they wait. A batch advances all its stories in turn."""

    def __init__(self, plan: Plan, cluster: Cluster, worker: Worker) -> None:
        self.plan, self.cluster, self.worker, self.facts = plan, cluster, worker, Facts(plan)
        self.space, self.session = space_of(plan.seed), f"chat-{plan.seed}"
        self.site = "A"  # of the customer
        self.running: dict[str, Life] = {}  # by site; a dead one is started again
        self.known: dict[Life, list[Json]] = {}  # the record of which a program was last told
        self.told = 0.0
        self.listed: tuple[list[str], list[str]] = [], []  # the reasons and the calls on the waiting list
        self.decided: set[tuple[str, ...]] = set()

    def request(self, site: str, method: str, path: str, body: Json | None = None, *codes: str) -> Json:
        """The answer is empty if the session has not reached the site, or the node refuses with one of the codes."""
        address = f"/v1/spaces/{self.space}/sessions/{self.session}{path}"
        status, answer = self.cluster.sites[site].http(method, address, body)
        if 200 <= status < 300:
            return dict(answer)
        if status and answer.get("code") in ("session_not_found", *codes):
            return {}
        raise NoVerdictError(f"seed {self.plan.seed}: {site} answers {method} {address} with {status} {answer}")

    def record(self, site: str) -> list[Json]:
        return list(self.request(site, "GET", "/approvals").get("approvals", []))

    def open(self) -> None:
        body = {"id": self.session, "labels": {"seed": str(self.plan.seed)}}
        status, answer = self.cluster.sites["A"].http("POST", f"/v1/spaces/{self.space}/sessions", body)
        if not 200 <= status < 300:
            raise NoVerdictError(f"seed {self.plan.seed}: the session does not open: {status} {answer}")

    def start(self, site: str) -> None:
        life = self.running[site] = Life(f"{self.plan.seed}{site}{len(self.facts.lives)}", site)
        self.facts.lives.append(life)
        self.facts.note(f"{life.name} starts")
        program = {
            **asdict(self.plan.shape),
            "node": self.cluster.sites[site].url,
            "space": self.space,
            "session": self.session,
            "label": f"seed={self.plan.seed}",
            "agent": f"agent-{site}",
            "patience": self.plan.patience,
            "limit": LIMIT,
        }
        self.worker.start(self.facts, life, program)

    def tell(self, life: Life, what: str, **fields: object) -> None:
        self.worker.send({"do": what, "life": life.name, **fields})

    def stop(self, site: str) -> None:
        if life := self.running.pop(site, None):
            life.died = life.died or time.time()
            self.tell(life, "stop")

    def look_after(self) -> None:
        """Starts dead programs again, and tells those without `serve` that the record has changed."""
        is_due = time.time() > self.told + NUDGE
        for site, life in list(self.running.items()):
            if life.died:
                self.start(site)
            elif not self.plan.shape.served:
                record = self.record(site)
                if record != self.known.get(life) or (is_due and any(map(is_unfinished, record))):
                    self.known[life], self.told = record, time.time()
                    self.tell(life, "resume")

    def begin(self) -> Iterator[None]:
        self.start("A")
        self.say(QUESTION)
        while not (self.record("A") or self.facts.answered) and time.time() < self.facts.active + PATIENCE:
            yield

    def play(self, round: int) -> Iterator[None]:
        if not self.running:
            self.start(self.site)
        for step in self.plan.rounds[round]:
            self.facts.note(step)
            self.facts.steps.add(step.split()[0])
            yield from self.take(step)
            yield
        while self.is_busy():
            yield

    def is_busy(self) -> bool:
        return time.time() < self.facts.active + QUIET

    def take(self, step: str) -> Iterator[None]:
        other = "B" if self.site == "A" else "A"
        match step.split():
            case ["decide", *office]:
                while not self.decide("C" if office else self.site) and self.is_busy():
                    yield
            case ["customer"]:
                self.say(ASIDE)
            case ["reply"]:
                self.reply()
            case ["takeover"]:
                self.mark_takeover("by", "from")
                self.reply()
            case ["restart"]:
                self.stop(self.site)
                self.start(self.site)
            case ["rest"]:
                self.stop(self.site)
            case ["move"]:
                self.stop(self.site)
                self.site = other
                if other not in self.running:
                    self.start(other)
            case ["twin"] if other not in self.running:
                self.start(other)
            case ["fuse", requests] if self.site in self.running:
                self.tell(self.running[self.site], "fuse", requests=int(requests))
            case ["page"] if self.site in self.running:
                life = self.running[self.site]
                life.serves_page = True
                self.tell(life, "page")
                while life.serves_page and not life.died and time.time() < self.facts.active + PATIENCE:
                    yield  # else staff would mostly decide first

    def say(self, text: str) -> None:
        if self.plan.shape.served:
            self.request(self.site, "POST", "/messages", {"role": "user", "content": text})
        elif self.site in self.running:
            self.tell(self.running[self.site], "ask", text=text)

    def reply(self) -> None:
        message = {"role": "assistant", "content": "A manager will look at it.", "metadata": {"human": True}}
        self.request(self.site, "POST", "/messages", message)

    def mark_takeover(self, who: str, when: str) -> None:
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        self.request(self.site, "PATCH", "/context", {"takeovers": {"ann": {who: "Ann", when: now}}})

    def decide(self, site: str) -> bool:
        """Decides the next approval that waits at a site, and says whether there was one."""
        for approval in self.record(site):
            tickets = tickets_of(approval)
            key = (approval["call"], approval.get("message", ""), *tickets)
            verdicts = [self.facts.call_of(ticket).verdict for ticket in tickets]
            if approval["status"] == "waiting" and tickets and key not in self.decided and "lapse" not in verdicts:
                self.decided.add(key)
                # One question about several calls gets a plain yes or no.
                plain = "refuse" if "refuse" in verdicts else "approve"
                self.send_decision(site, approval, verdicts[0] if shown_arguments(approval) else plain)
                return True
        return False

    def send_decision(self, site: str, approval: Json, verdict: str) -> None:
        shown = shown_arguments(approval)
        body: Json = {"verdict": verdict, "message": approval.get("message")}
        if shown and verdict in CHANGES:
            body |= {"verdict": "change", "arguments": shown | CHANGES[verdict]}
        at, path = time.time(), f"/tools/{quote(approval['call'], safe='')}/decision"
        taken = self.request(site, "POST", path, body, *TOO_LATE)
        self.facts.note(f"staff at {site}: {verdict} {tickets_of(approval)}" + ", too late" * (not taken))
        for ticket in tickets_of(approval) if taken else ():
            arguments = body.get("arguments") or shown or self.facts.proposals[ticket].arguments
            self.facts.decisions.append(Decision(ticket, verdict, None if verdict == "refuse" else arguments, at))

    def wind_up(self) -> None:
        """Runs when the links are back."""
        if not self.running:
            self.start(self.site)
        if "takeover" in self.facts.steps:
            self.mark_takeover("back_by", "until")

    def watch(self, waiting: list[Json]) -> None:
        """Reads the core's waiting list. A change of the session's entry is news."""
        entry = next((one for one in waiting if one["id"] == self.session), {})
        listed = entry.get("reasons", []), [approval["call"] for approval in entry.get("approvals", [])]
        if listed != self.listed:
            self.listed = listed
            self.facts.note(f"the waiting list has {listed}")

    def end(self) -> End:
        """What the core has."""
        messages = self.request("C", "GET", "/messages?limit=1000").get("messages", [])
        return End(self.record("C"), self.listed[0], messages, time.time())

    def close(self) -> None:
        for life in self.running.values():
            self.tell(life, "stop")
