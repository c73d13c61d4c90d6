"""Decides what an agent has to do in a conversation. It does no IO; client/testdata/serving.json has the cases."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field

from ._approvals import Approval
from ._questions import last_human_reply, missed_by_reply, open_questions, unseen_by_staff
from ._takeover import moment, taken_over
from ._types import Document, Message
from ._waiting import marks, pending_retry

WINDOW = 100  # messages at the end of a conversation in which questions are looked for
# Begins the retry of a question that waits for open approvals. The label can outlast those approvals: after a
# redaction, or if two sites have each closed one.
AFTER_APPROVALS = "after-approvals-"


@dataclass
class Agenda:
    answer: list[Message] = field(default_factory=list)  # questions for the handler
    overdue: list[Message] = field(default_factory=list)  # questions to mark, unless a handler has dealt with them
    held: list[Message] = field(default_factory=list)  # questions that wait for a hand-back, and may become overdue
    stale: list[str] = field(default_factory=list)  # marks to remove
    failed: bool = False  # the session is to have the label waiting.failed
    handoff: bool = False  # and waiting.handoff


def followed(document: Document) -> set[str]:
    """The questions that count even outside the window."""
    return {id for id, mark in marks(document).items() if "reason" in mark or pending_retry(mark)}


def waits_at_endpoint(messages: Sequence[Message], missed: Collection[str]) -> bool:
    """Whether the OpenAI endpoint has stored a question that no model answered, and no agent or person has replied."""
    replied = False
    for message in reversed(messages):
        if "_cw01" in message["id"] and (not replied or message["id"] in missed):
            return True
        replied |= message["role"] == "assistant" and "_cw" not in message["id"]
    return False


def question_before(message: str, messages: Sequence[Message]) -> Message | None:
    """The question that led to a message: the last one of a user up to it, or else the message itself."""
    end = next((at + 1 for at, one in enumerate(messages) if one["id"] == message), len(messages))
    earlier = list(reversed(messages[:end]))
    return next((one for one in earlier if one["role"] == "user"), next(iter(earlier), None))


def ended_unseen(approvals: Sequence[Approval]) -> list[Approval]:
    """The approvals of the last pause, if one has ended in a way that leaves its run unfinished.

    A handler that drops an approval itself does not get that approval again.
    """

    def is_unseen(one: Approval) -> bool:
        state = one["outcome"]["state"]
        return state in ("expired", "unknown") or (state == "dropped" and ("failure" in one or "granted" in one))

    last = [one for one in approvals if one.get("message") == approvals[-1].get("message")]
    return last if all("outcome" in one for one in approvals) and any(map(is_unseen, last)) else []


def agenda_of(
    document: Document,
    messages: Sequence[Message],
    unsynced: Collection[str],
    oldest: float,
    has_open_approval: bool = False,
) -> Agenda:
    """A question from before ``oldest`` is overdue. ``unsynced`` is from `unsynced_at_reply`."""
    agenda, known, takeover = Agenda(), marks(document), taken_over(document)
    counted = followed(document) | {message["id"] for message in messages[-WINDOW:]}
    for question in (q for q in open_questions(messages, unsynced) if q["id"] in counted):
        mark, recent = known.pop(question["id"], {}), moment(question["at"]) > oldest
        agenda.failed |= "reason" in mark
        if pending_retry(mark):
            released = mark["retry"].startswith(AFTER_APPROVALS) and not has_open_approval
            postponed = "reason" not in mark and document["labels"].get("waiting.approval") == "yes" and not released
            if not takeover and not postponed:
                agenda.answer.append(question)
        elif recent and "tried" not in mark and mark.get("reason") != "failed":
            (agenda.held if takeover else agenda.answer).append(question)
        elif not mark:
            agenda.overdue.append(question)
    if document["labels"].get("waiting.failed") == "yes":
        agenda.failed |= waits_at_endpoint(messages, missed_by_reply(messages, unsynced))
    agenda.stale = sorted(known)
    if takeover:
        reply = last_human_reply(messages)
        wrote = any(m["role"] == "user" and not m.get("redacted") for m in unseen_by_staff(messages, unsynced))
        agenda.handoff = wrote or not reply or moment(reply["at"]) < moment(takeover["from"])
    return agenda
