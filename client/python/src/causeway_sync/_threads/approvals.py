"""Decides whether a thread waits for a person, and whether a decision fits. It does no IO.

A checkpoint is "kept" if it belongs to an unfinished run with ``keep_approvals``. It is also "decided" if that run has
passed an interrupt. It is "served" if a user's own handler of `serve` began the run. The marks are stored, so they hold
in whichever program resumes the run.
"""

from collections.abc import Mapping
from typing import Any

from .._errors import AmbiguousResume, StaleResume
from .._questions import answer_id, open_questions
from .archive import ERROR, INTERRUPT, RESUME, Entry, has_next
from .merge import CONTROL
from .publishing import at_rest
from .reader import Reader
from .run import ASK_AGAIN, TURN, Run
from .start import Start, View


def awaited(reader: Reader, stopped: bool = False) -> list[Entry]:
    """The checkpoints that wait for a decision, or whose run has not ended since the decision.

    A breakpoint leaves no trace in a checkpoint. It counts if the session has the label, or if ``stopped`` says so.
    """
    thread, stopped = reader.thread, stopped or reader.thread.labelled
    return [
        one
        for one in (*thread.heads("")[:1], *reader.waiting())
        if one.get("decided") or thread.archive.written(one, INTERRUPT) or (stopped and has_next(one))
    ]


def was_read(reader: Reader, message: str) -> bool:
    """Whether a finished run has had the message in its state."""
    ends = (one for one in reader.heads() if not has_next(one))
    lists = [[one["values"].get(reader.rules.messages, []), one.get("left", [])] for one in ends]
    return message in reader.values.names(lists)


def has_ended(reader: Reader, entry: Entry) -> bool:
    """Whether nothing can run from a checkpoint without new input."""
    archive = reader.thread.archive
    control = {key: reader.values.decode(one) for key, one in entry["values"].items() if key.startswith(CONTROL)}
    return at_rest(control) and not archive.written(entry, INTERRUPT) and not archive.written(entry, ERROR)


def may_resume(reader: Reader, caller: Start | View | None, run: Run, run_id: object) -> bool:
    """Whether a read may continue an unfinished run. In doubt it does, so that no approval covers a later message."""
    heads = reader.heads()
    if not heads or isinstance(caller, View) or has_ended(reader, heads[0]):
        return False
    if not caller:
        return not run.has_input
    # LangGraph ignores the input of a run that has the id of the unfinished one.
    return caller.resumes or bool(run_id and run_id == reader.values.decode(heads[0]["metadata"]).get("run_id"))


def leaving_open(reader: Reader, run: Run) -> dict[str, Any]:
    """The config with which another program finishes a run of `serve`, and leaves later questions to `serve`.

    An answer without a turn's id would count as the answer to those questions too.
    """
    head = reader.heads()[0]
    if run.serving or not (head.get("turn") or head.get("served")):
        return {}
    listed: list[Any] = [line.stored for line in reader.thread.conversation.lines.values()]
    questions, later = [one["id"] for one in open_questions(listed)], set(reader.later())
    if later.isdisjoint(questions):
        return {}
    turn = head.get("turn") or answer_id(next((id for id in questions if id not in later), head["id"]))
    return {TURN: turn, ASK_AGAIN: [id for id in questions if id in later] if head.get("served") else []}


def check_resume(reader: Reader, entry: Entry | None, decisions: Mapping[str, Any], run: Run) -> None:
    """Raises if the decisions would not reach the interrupts that they name."""
    pending = _ids(reader, [write[2] for write in reader.thread.archive.interrupts(entry)]) if entry else set()
    unknown = decisions.keys() - pending - {""}
    if waiting := run.note.get("waiting"):
        if unknown:
            raise AmbiguousResume(reader.id, waiting)
        return
    ended = not entry or has_ended(reader, entry)
    if entry and entry.get("decided") and not pending:
        stale = not _repeats(reader, entry, decisions)
    elif reader.rules.keep_approvals or (entry and entry.get("kept")):
        stale = ended or bool(unknown)
    else:  # LangGraph's own tests want an unknown id to be ignored while other interrupts wait
        stale = ended and bool(unknown) and not run.strict
    if stale:
        raise StaleResume(reader.id)


def _ids(reader: Reader, writes: list[Any]) -> set[str]:
    lists = (some if isinstance(some, list | tuple) else [some] for some in map(reader.values.decode, writes))
    return {getattr(one, "id", "") for some in lists for one in some}


def _repeats(reader: Reader, entry: Entry, decisions: Mapping[str, Any]) -> bool:
    """Whether the run has failed after these very decisions."""
    archive = reader.thread.archive
    if not archive.written(entry, ERROR):
        return False
    reader.need_history()
    asked: Entry | None = entry
    while asked and not archive.written(asked, INTERRUPT):
        asked = archive.checkpoints.get(("", asked["parent"]))
    if not asked:
        return False
    ids, values = _ids(reader, archive.written(asked, INTERRUPT)), archive.written(asked, RESUME)
    given = [some[-1] for some in map(reader.values.decode, values) if isinstance(some, list) and some]
    return all((not id or id in ids) and value in given for id, value in decisions.items())
