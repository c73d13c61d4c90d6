"""Answers the open questions of one conversation, or stands by for another agent. See docs/develop/serving.md."""

import asyncio
import math
import time
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any, Protocol

from ._agenda import WINDOW, Agenda, agenda_of, ended_unseen, followed, question_before
from ._answer import log, say
from ._approvals import Approval, ClaimAwaited
from ._approvals import read as read_approvals
from ._async_session import AsyncSession
from ._errors import CausewayError, Problem
from ._missing import MARK, incomplete
from ._questions import answer_id, open_questions, parent_for
from ._session import keyed
from ._takeover import moment, stops, taken_over
from ._turn import AsyncTurn, Settings
from ._types import Document, Message, Tool
from ._unsynced import unsynced_at_reply
from ._waiting import marks, pending_retry, set_waiting

TOOL = "causeway.answer"
ATTEMPTS = 3
RETRY_PAUSE = 1.0  # seconds
CLAIM_PAUSE = 2.0  # seconds between the claims of an approved call, while the core is away
GONE = ("session_not_found", "session_erased", "session_expired", "session_ended", "message_not_found")


@dataclass
class Progress:
    """What this agent knows about the question that is next."""

    question: str = ""
    retry: str = ""  # each retry has a claim of its own
    since: float = field(default_factory=time.monotonic)
    attempts: int = 0
    rival: tuple[str, str] | None = None  # the holder and the id of another agent's claim
    rival_since: float = 0
    approvals: list[Approval] = field(default_factory=list)  # the decided ones, if the turn resumes a run
    awaited: ClaimAwaited | None = None  # the claim that an approved call lacks


class Agent(Protocol):
    """What a conversation needs of the agent that serves it."""

    settings: Settings
    workers: asyncio.Semaphore
    listed: dict[str, float]

    async def is_here(self, origin: str) -> bool: ...
    async def handle(self, turn: AsyncTurn) -> str | None: ...


class Conversation:
    def __init__(self, agent: Agent, session: AsyncSession) -> None:
        self.agent, self.settings, self.session = agent, agent.settings, session
        self.changed = asyncio.Event()
        self.progress = Progress()
        self.began = time.monotonic()
        self.settled: set[tuple[str, str]] = set()  # questions and retries that are done, although no answer is here
        self.open: list[Approval] = []  # the open approvals when those questions were settled
        self.ended: list[Approval] = []  # see `ended_unseen`
        self.expired = 0  # approvals, at the last look
        self.resumed: object = None  # the decisions that the handler has had and has left open

    async def run(self) -> None:
        """Returns when no question is open. It raises if the token does not allow the work."""
        worked = time.monotonic()
        while True:
            try:
                async with self.agent.workers:
                    self.changed.clear()
                    pause = await self.step()
                worked = time.monotonic()
            except CausewayError as error:
                final = (403,) if self.session._calls.core.renews else (401, 403)
                if isinstance(error, Problem) and error.status in final:
                    raise
                pause = None
                if not gone(error):
                    log.warning("session %s cannot be served now: %s", self.session.id, error)
                    pause = RETRY_PAUSE if time.monotonic() - worked < self.settings.max_age else None
            if pause is None and not self.changed.is_set():
                return
            await self.rest(pause or 0)

    async def rest(self, seconds: float) -> None:
        with suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self.changed.wait()

    async def document(self) -> Document:
        return await self.session._run(self.session._calls.marked_document())

    def served(self, document: Document) -> bool:
        key, _, value = (self.settings.label or "").partition("=")
        labelled = not key or document["labels"].get(key) == value
        return labelled and document["state"] != "ended"

    async def review(self, document: Document, approvals: list[Approval]) -> Agenda:
        """Reads the messages, and brings the marks and the labels up to date."""
        messages = await self.session.history(WINDOW)
        if len(messages) == WINDOW and followed(document) - {message["id"] for message in messages}:
            messages = await self.session.history()
        unsynced = await self.session._run(unsynced_at_reply(self.session._calls, messages))
        oldest = time.time() - self.settings.max_age
        agenda = agenda_of(document, messages, unsynced, oldest, has_open_approval=bool(approvals))
        if agenda.stale:
            await self.write_marks(dict.fromkeys(agenda.stale))
        if agenda.failed != (document["labels"].get("waiting.failed") == "yes"):
            await self.session._run(set_waiting(self.session._calls, "failed", agenda.failed, document))
        if agenda.handoff != (document["labels"].get("waiting.handoff") == "yes"):
            await self.session._run(set_waiting(self.session._calls, "handoff", agenda.handoff, document))
        if agenda.failed or agenda.handoff:
            asked = min((moment(q["at"]) for q in agenda.held), default=math.inf)
            self.agent.listed[self.session.id] = asked + self.settings.max_age
        elif document["labels"].get("waiting.approval") == "yes":
            self.agent.listed[self.session.id] = math.inf  # a decision or a redaction wakes only a listed session
        return agenda

    async def step(self) -> float | None:
        """Works on the next question. It returns the seconds until the next step, or None if nothing is open."""
        self.agent.listed.pop(self.session.id, None)
        document = await self.document()
        if not self.served(document):
            return None
        approvals = await self.read_open_approvals(document)
        agenda, known = await self.review(document, approvals), marks(document)
        if approvals != self.open:
            self.open, self.ended, self.settled = approvals, [], set()
        due = (approvals or self.ended) if all("decision" in one for one in approvals) else []
        if approvals and self.resumed == (due, taken_over(document)):
            await self.look_for_expiries()
        if self.settings.resumes and due and self.resumed != (due, taken_over(document)):
            return await self.resume(due, document)
        work = {(q["id"], pending_retry(known.get(q["id"], {}))): q for q in agenda.answer + agenda.overdue}
        self.settled &= work.keys()
        unsettled = [key for key in work if key not in self.settled]
        key = next((key for key in unsettled if not incomplete(work[key]) or work[key] in agenda.overdue), None)
        if not key:
            return RETRY_PAUSE if unsettled else None  # a question is answered when its content has arrived
        if (self.progress.question, self.progress.retry) != key:
            self.progress = Progress(*key)
        overdue = work[key] in agenda.overdue
        grace = (self.began if overdue else self.progress.since) + self.settings.grace - time.monotonic()
        if grace > 0 and not await self.agent.is_here((agenda.answer or agenda.overdue)[-1]["origin"]):
            return grace  # the person is at another site
        tool = await self.acquire()
        if not tool:
            return self.settings.patience / 3
        if tool["status"] == "done":  # agents before 0.5.0 do not mark their failures
            if self.settings.resumes and not approvals:  # the handler may have left the question for a decision
                self.ended = ended_unseen(await self.session._run(read_approvals(self.session._calls, open=False)))
            await self.conclude("failed" if tool.get("failed") else None)
        elif overdue:  # the claim stays open for an agent with a higher max_age
            await self.conclude("takeover" if taken_over(document) else "expired")
        else:
            return await self.answer(work[key], document, tool)
        return 0

    async def look_for_expiries(self) -> None:
        """A handler may have left decisions open because it asked for a further approval.

        The expiry of that approval leaves those decisions unchanged, and the handler must get them again.
        """
        known = await self.session._run(read_approvals(self.session._calls, open=False))
        expired = sum("outcome" in one and one["outcome"]["state"] == "expired" for one in known)
        if expired > self.expired:
            self.resumed = None
        self.expired = expired

    async def read_open_approvals(self, document: Document) -> list[Approval]:
        if document["labels"].get("waiting.approval") != "yes":
            return []
        return await self.session._run(read_approvals(self.session._calls, open=True))

    async def resume(self, approvals: list[Approval], document: Document) -> float:
        """Gives the handler a turn for the decisions. Its claim is never completed: the outcomes end the work."""
        last = max(approvals, key=lambda one: moment(one["asked_at"]))
        retry, awaited = f"approval:{last['call']}:{last.get('message', '')}", self.progress.awaited
        waits = awaited and (self.progress.retry, self.progress.approvals) == (retry, approvals)
        if awaited and waits and not await self.session._run(awaited.is_claimable()):
            return CLAIM_PAUSE
        question = question_before(last.get("message", ""), await self.session.history())
        if not question:
            self.resumed = approvals, taken_over(document)
            return 0
        if (self.progress.question, self.progress.retry) != (question["id"], retry):
            self.progress = Progress(question["id"], retry)
        self.progress.approvals, self.progress.awaited = approvals, None
        grace = self.progress.since + self.settings.grace - time.monotonic()
        site = last["decision"]["node"] if "decision" in last else question["origin"]
        if grace > 0 and not await self.agent.is_here(site):
            return grace
        tool = await self.acquire()
        return await self.answer(question, document, tool) if tool else self.settings.patience / 3

    async def claim(self, over: str | None = None) -> Tool:
        """Claims the question, and gives the ledger's entry, whoever holds the claim."""
        retry = {"retry": self.progress.retry} if self.progress.retry else {}
        body = {"tool": TOOL, "arguments": {"question": self.progress.question, **retry}, "over": over}
        try:
            return await self.session._run(self.session._calls.claim("-", body))
        except Problem as problem:
            if problem.code != "tool_claimed":
                raise
            held: Tool = problem.body["tool"]
            return held

    def mine(self, tool: Tool) -> bool:
        return holder(tool)[0] == self.settings.name

    async def acquire(self) -> Tool | None:
        """Gives the ledger's entry, or None while another agent keeps renewing its claim."""
        progress, tool = self.progress, await self.claim()
        if tool["status"] == "done" or self.mine(tool):
            return tool
        if progress.rival != holder(tool):
            progress.rival, progress.rival_since = holder(tool), time.monotonic()
        if time.monotonic() - progress.rival_since < self.settings.patience:
            return None
        # If the core granted a claim that never arrived, there is nothing to replace. The answer's id still holds.
        if stale := holder(tool)[1]:
            tool = await self.claim(stale)
            if not self.mine(tool):
                return None
        await self.tell(at=0, delta="")  # takes the dead agent's words away
        return tool

    async def answer(self, question: Message, document: Document, tool: Tool) -> float:
        if self.progress.attempts == ATTEMPTS:
            await self.tell(ended=True)
            await self.settle(document, failed=True)
            return 0
        self.progress.attempts += 1
        words = self.session.answer(id=answer_id(question["id"]))
        turn = AsyncTurn(question, document, words.id, self.progress.attempts, words.write, self.session)
        turn.approvals, self.session._calls.answering = self.progress.approvals, turn.id
        work = asyncio.create_task(self.agent.handle(turn))
        watch = asyncio.create_task(self.watch(tool, document))
        try:
            first, _ = await asyncio.wait([work, watch], return_when=asyncio.FIRST_COMPLETED)
        finally:
            turn.stopped = True
            work.cancel()
            watch.cancel()
            result, _ = await asyncio.gather(work, watch, return_exceptions=True)
            self.session._calls.answering = ""
            await words._hush()
        if watch in first:
            watch.result()
            self.progress.attempts -= 1
        elif isinstance(result, ClaimAwaited) and turn.approvals:
            self.progress.attempts, self.progress.awaited = turn.attempt - 1, result
            return CLAIM_PAUSE
        elif isinstance(result, BaseException):
            log.error("attempt %d at %s in session %s failed", turn.attempt, turn.id, self.session.id, exc_info=result)
            return RETRY_PAUSE
        if not await self.wanted(document):
            await self.tell(ended=True)
        elif watch not in first:  # otherwise the stream is another agent's now
            await self.store(result if isinstance(result, str) else words.text)
            await self.settle(document, failed=False)
        return 0

    async def wanted(self, began: Document) -> bool:
        try:
            calls, id, resumes = self.session._calls, self.progress.question, bool(self.progress.approvals)
            question: Message = await self.session._run(calls.ask("GET", "messages", id, query=MARK))
            document = await self.document()
            stopped = stops(document, began, answer_id(id), resumes)
            return (resumes or not question.get("redacted")) and self.served(document) and not stopped
        except Problem as problem:
            if gone(problem):
                return False
            raise

    async def watch(self, tool: Tool, began: Document) -> None:
        """Renews the claim. It returns when the answer is no longer wanted, or another agent has the claim."""
        renewed, every = time.monotonic(), self.settings.patience / 3
        while True:
            await self.rest(renewed + every - time.monotonic())
            self.changed.clear()
            if due := time.monotonic() >= renewed + every:
                renewed = time.monotonic()
            try:
                if not await self.wanted(began):
                    return
                if due:
                    held = await self.claim()
                    if held["status"] == "done" or (not self.mine(held) and holder(held) != holder(tool)):
                        return
                    await self.claim(holder(held)[1] or None)
            except CausewayError as error:
                log.warning("the claim in session %s was not renewed: %s", self.session.id, error)

    async def store(self, text: str) -> None:
        question, messages = self.progress.question, await self.session.history(WINDOW)
        shown = any(message["id"] == question for message in messages)
        unsynced = await self.session._run(unsynced_at_reply(self.session._calls, messages))
        if not text or (shown and all(q["id"] != question for q in open_questions(messages, unsynced))):
            await self.tell(ended=True)
            return
        place = {"parent": parent_for(question, messages)} if shown else {}
        answer = {"id": answer_id(question), "role": "assistant", "content": text, **place}
        try:
            await self.session._run(self.session._calls.append_briefly(answer, keyed(answer)))
        except Problem as problem:
            if problem.code not in ("message_exists", "idempotency_key_reused"):  # another agent was faster
                raise

    async def write_marks(self, patch: dict[str, Any]) -> None:
        try:
            await self.session.patch({"causeway_unanswered": patch})
        except Problem as problem:
            if problem.status not in (403, 413, 422):  # a full context must not hold up later questions
                raise
            log.error("the marks in session %s were not written: %s", self.session.id, problem)

    async def conclude(self, reason: str | None) -> None:
        """Ends the work on the question. With a reason it is marked as unanswered."""
        question, retry = self.progress.question, self.progress.retry
        if reason or retry:
            await self.write_marks({question: {"reason": reason, **({"tried": retry} if retry else {})}})
        self.settled.add((question, retry))

    async def settle(self, began: Document, failed: bool) -> None:
        if self.progress.approvals:
            if failed:
                await self.write_marks({self.progress.question: {"reason": "failed"}})
            self.resumed, self.progress = (self.progress.approvals, taken_over(began)), Progress()
            return
        await self.conclude("failed" if failed else None)
        tool = await self.claim()
        if tool["status"] != "done" and self.mine(tool) and holder(tool)[1]:
            await self.session.complete(tool, "failed" if failed else "handled", failed=failed)
            if self.settings.resumes:  # the next step looks for approvals that have ended during the turn
                self.settled.discard((self.progress.question, self.progress.retry))

    async def tell(self, **signal: Any) -> None:
        await self.session._run(say(self.session._calls, {"stream": answer_id(self.progress.question), **signal}))


def holder(tool: Tool) -> tuple[str, str]:
    """Who has the claim, and its id. The id is empty while only the core knows of the claim."""
    claim = tool.get("claim", {})
    return claim.get("by", ""), claim.get("id", "")


def gone(error: CausewayError) -> bool:
    return isinstance(error, Problem) and (error.code in GONE or error.code == "space_not_found")  # a visit has ended
