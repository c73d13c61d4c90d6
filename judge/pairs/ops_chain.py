"""The operations of a person who chats through responses, without a conversation."""

from judge.api import Json
from judge.pairs.clients import SPACE
from judge.pairs.program import RESPONSES, answer_of, body_for
from judge.pairs.script import Script
from judge.pairs.step import Step, op


def by_previous_id(s: Script) -> bool:
    """Whether the person's program sends previous_response_id. Otherwise it sends the history again."""
    return not s.style & 3


def removals_of(turn: Step) -> list[Step]:
    """The deletions of a turn, and the erasures that the first turn of its chain had not seen."""
    return [
        e
        for e in turn.script.done
        if ("redact", (turn.mark(),)) in e.removed or (e.does("erase") and not turn.line[0].saw(e))
    ]


def live_turns(t: Step) -> list[Step]:
    """The turns that the step's site has, and has not removed."""
    return [e for e in t.script.done if e.line and t.saw(e) and not any(t.saw(r) for r in removals_of(e))]


def ask(t: Step, earlier: list[Step]) -> None:
    new: Json = {"role": "user", "content": t.writes("message")}
    t.writes("message", part="b")
    if by_previous_id(t.script):
        body = body_for(RESPONSES, [new], ids=False)
        if earlier:
            body["previous_response_id"] = earlier[-1].answer["id"]
    else:
        history = [m for e in earlier if e in live_turns(t) for m in e.turn]
        body = body_for(RESPONSES, [*history, new], ids=bool(t.script.style & 1))
    t.http("POST", RESPONSES, body | {"user": t.name})
    if t.status == 200:
        t.line, t.turn = [*earlier, t], [new, answer_of(t)]
    else:
        t.script.fail("a turn is refused", str(t.answer))


@op("respond", 8, "chain")
def chain_continue(t: Step) -> None:
    turns = live_turns(t)
    ask(t, turns[-1].line if turns else [])


@op("respond", 1, "chain")
def chain_begin(t: Step) -> None:
    ask(t, [])


@op("branch", 1, "chain")
def chain_fork(t: Step) -> None:
    ask(t, t.pick(live_turns(t)).line)


@op("retry", 1, "chain")
def chain_retry(t: Step) -> None:
    first = t.pick([e for e in live_turns(t)[-1:] if e.keyed])
    t.repeat(first)
    if t.status == 200 and t.answer["id"] != first.answer["id"]:
        t.script.fail("a retry makes another turn", first.mark())


@op("redact", 2, "chain")
def chain_delete(t: Step) -> None:
    turn = t.pick(live_turns(t))
    t.removes("redact", turn.mark())
    t.send("http", "DELETE", f"{RESPONSES}/{turn.answer['id']}")
    if t.status != 200:
        t.script.fail("a response cannot be deleted", str(t.answer))


@op("erase-label", 1, "chain")
def chain_erase(t: Step) -> None:
    t.removes("erase")
    t.http("POST", SPACE + "/erasures", {"label": "user=" + t.name})
