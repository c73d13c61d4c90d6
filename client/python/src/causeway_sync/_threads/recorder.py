"""Keeps the approvals of a session in step with its thread; see `asks`, `outcomes` and `resumes`."""

from collections.abc import Callable, Mapping
from typing import Any

from langgraph.checkpoint.base import CheckpointTuple

from .. import _approvals, _gate
from .._approvals import Approval, State
from .._core import Steps
from .._errors import Problem, StaleResume
from . import answers, asks, outcomes, resumes
from .archive import INTERRUPT
from .asks import Ask
from .link import Link
from .pauses import paused
from .reader import Reader
from .thread import Draft


class Recorder:
    def __init__(self, link: Link, reader: Callable[[], Reader]) -> None:
        self.link, self.reader = link, reader

    def open_approvals(self) -> Steps[list[Approval]]:
        if not self.link.thread.labelled:
            return []
        return (yield from _approvals.read((yield from self.link.home.locate()), open=True))

    def ask(self, without_call: bool) -> Steps[None]:
        """Records what the interrupts ask, and then closes what the run has left behind.

        A question that is about no tool call is recorded only with ``without_call``.
        """
        link, calls = self.link, (yield from self.link.home.locate())
        if not self.reader().rules.messages:
            return
        known = yield from _approvals.read(calls, open=False)
        pending = yield from link.reading(lambda: asks.pending_requests(self.reader(), known, link.ended))
        requests = [one for one in pending if one.tool or without_call]
        lacking = [one for one in requests if not any(map(one.ask.names, known))]

        def plan(draft: Draft) -> None:
            for ask in (one.ask for one in lacking):
                about = {"ns": "", "id": ask.checkpoint, "task": ask.task, "path": "", "at": link.thread.tick()}
                entry = {"kind": "writes", **about, "writes": [], **ask.members()}
                draft.entries.append(link.thread.archive.pack(entry))

        if lacking:  # first the names, so that whoever gets a decision can find its interrupt
            yield from link.commit(plan, lacking[0].ask.checkpoint)
        changes = [one for one in known if one["status"] == "decided" and _approvals.verdict_of(one) == "change"]
        if lacking and changes:
            yield from link.read_history()
        checkpoints = link.thread.archive.checkpoints.values()
        earlier = asks.with_approvals(asks.stored_asks(self.reader(), checkpoints), changes)
        for one in lacking:
            changed = None if one.ask.form == "gate" else asks.changed_before(one.ask, earlier)
            arguments = one.arguments if changed is None else changed
            fields = {"tool": one.tool, "arguments": arguments, "question": one.question}
            yield from _approvals.ask(calls, one.ask.name, one.within, message=one.ask.message or None, **fields)
        passed = [one for one in known if not any(request.ask.names(one) for request in requests)]
        if any(one["status"] != "closed" for one in passed):
            yield from self._close(known)
        yield from link.refresh()

    def read_if_asked(self) -> Steps[list[Approval]]:
        """All approvals of the session, if an unfinished run is at an interrupt or has passed one."""
        thread = self.link.thread
        if not any(head.get("decided") or thread.archive.written(head, INTERRUPT) for head in thread.heads("")):
            return []
        return (yield from _approvals.read((yield from self.link.home.locate()), open=False))

    def is_dropped(self, known: list[Approval]) -> Steps[bool]:
        """Whether no decision can bring the run on, because a redaction, a deadline or staff closed its approvals."""
        closed = [one for one in known if one["status"] == "closed"]
        if not closed:
            return False
        requests = yield from self.link.reading(lambda: asks.pending_requests(self.reader(), known))
        if not requests:  # the run has passed its interrupt
            return closed == known and known[-1]["outcome"]["state"] in ("dropped", "expired")
        return all(any(map(one.ask.names, closed)) for one in requests)

    def close(self) -> Steps[None]:
        """Records the outcomes of a run that has ended or was cancelled.

        Until then an approval stays open, so that `serve` finds the run after a crash. The decision of a program that
        resumes by itself is recorded here too. Any earlier, it would make `serve` resume the same run.
        """
        if approvals := (yield from self.open_approvals()):
            yield from self._close(approvals)
            yield from self.link.refresh()

    def _close(self, approvals: list[Approval]) -> Steps[None]:
        link, calls = self.link, (yield from self.link.home.locate())
        yield from link.read_history()
        if not (heads := link.thread.heads("")):
            return
        earlier = [link.thread.archive.checkpoints[place] for place in link.thread.archive.ancestry(heads[:1])]
        asked = asks.with_approvals(asks.stored_asks(self.reader(), earlier), approvals)
        claimed = yield from self._read_claims(asked)
        for approval, given, state, arguments in list(outcomes.closings(self.reader(), asked, link.resumed, claimed)):
            call, message = approval["call"], approval.get("message") or None
            try:
                if given:
                    fields = {"arguments": given.arguments, "reason": given.reason, "message": message}
                    yield from _approvals.decide(calls, call, given.verdict, **fields)
            except Problem as problem:
                if problem.code not in ("already_decided", "approval_ended"):  # the outcome still says what happened
                    raise
            if state:
                yield from _approvals.close(calls, call, state, arguments=arguments, message=message)

    def _read_claims(self, asked: Mapping[Ask, Approval]) -> Steps[dict[Ask, State]]:
        """What the gate has seen of the calls that were granted, for each of their open approvals."""
        calls, found = (yield from self.link.home.locate()), dict[Ask, State]()
        for granted in (ask for ask, one in asked.items() if "granted" in one and ask.tool_call and ask.caller):
            same = [ask for ask in asked if ask.is_about(granted.caller, granted.tool_call)]
            if granted not in found and any(asked[ask]["status"] != "closed" for ask in same):
                state = yield from _gate.read_state(calls, granted.tool_call, granted.caller, asked[granted])
                found |= dict.fromkeys(same, state)
        return found

    def asked_about(self, caller: str, call: str) -> Steps[dict[Ask, Approval]]:
        """The approvals of a call. No node is asked unless the session waits, or the call is known to have one."""
        if self.link.thread.labelled:
            yield from self.link.read_history()
        stored = asks.stored_asks(self.reader(), self.link.thread.archive.checkpoints.values())
        if not (own := [ask for ask in stored if ask.caller and ask.is_about(caller, call)]):
            return {}
        return asks.with_approvals(own, (yield from _approvals.read((yield from self.link.home.locate()), open=False)))

    def prepare(self, found: CheckpointTuple, values: Mapping[str, Any], trusted: bool) -> Steps[None]:
        """Applies the stored decisions to a paused state. ``values`` are those of a resume; see `Start.decisions`."""
        link, reader = self.link, self.reader()
        entry = link.thread.archive.checkpoints.get(("", found.checkpoint["id"]))
        # The asks of a subgraph are stored with the checkpoint at which the root graph waits.
        roots = [entry] if entry else (yield from link.reading(lambda: paused(self.reader())))
        if not (stored := asks.stored_asks(reader, roots)):
            return
        known = yield from _approvals.read((yield from link.home.locate()), open=False)
        approvals = asks.with_approvals(stored, known)
        resumes.apply_changes(found.checkpoint, approvals)
        requests = (yield from link.reading(lambda: asks.requests_of(self.reader(), entry))) if entry else []
        for ask in (one.ask for one in requests if one.ask in approvals and {one.ask.interrupt, ""} & values.keys()):
            value = values.get(ask.interrupt, values.get(""))
            if not trusted and answers.contradicts(value, ask, approvals[ask]):
                raise StaleResume(link.home.id)
            link.resumed[ask.key] = value

    def next_step(self, policy: resumes.Policy) -> Steps[resumes.Step | None]:
        """The next call of the graph that the decisions allow."""
        yield from self.link.refresh()
        thread = self.link.thread
        has_interrupts = any(map(thread.archive.interrupts, thread.heads("")))
        if not thread.labelled and not has_interrupts:
            return None
        approvals = yield from _approvals.read((yield from self.link.home.locate()), open=False)
        yield from self.link.read_history()
        if step := resumes.next_step(self.reader(), approvals, policy):
            return step
        if any(one["status"] == "decided" for one in approvals):
            yield from self._close(approvals)  # a program may have died between the end of its run and the outcomes
            if has_interrupts:  # or between a further interrupt and the approval for that interrupt
                yield from self.ask(without_call=True)
        return None

    def fail(self, step: resumes.Step) -> Steps[None]:
        """Stores the failures of a step. A resume may have passed some of its interrupts."""
        calls = yield from self.link.home.locate()
        pending = yield from self.link.reading(lambda: asks.pending_requests(self.reader()))
        for ask, reason in step.failures.items():
            if step.action == "fail" or any(one.ask == ask for one in pending):
                yield from _approvals.fail(calls, ask.name, reason, ask.message or None)
