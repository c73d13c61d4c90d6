"""The operations of a visit: a chat program that adds turns of its own, and whose user changes.

The program resends its whole history, to a named session by Chat Completions or to a chain by Responses.
Its requests do not depend on what the node has stored, so two builds can be compared to the end.
"""

from urllib.parse import quote

from judge.api import Json
from judge.pairs.clients import SPACE
from judge.pairs.program import COMPLETIONS, RESPONSES, answer_of, body_for, question
from judge.pairs.script import CHAINED, VISITORS
from judge.pairs.step import SkipError, Step, op


def last_asker(t: Step) -> str:
    return t.script.done[-1].speaker if t.script.done else VISITORS[0]


def ask(t: Step, asker: str, own: list[Json]) -> None:
    s = t.script
    t.speaker = asker
    new = [*own, question(t)]
    path, headers = (RESPONSES, {}) if s.style & CHAINED else (COMPLETIONS, {"Causeway-Session": quote(t.name)})
    body = body_for(path, [m for e in s.done for m in e.turn] + new, ids=bool(s.style & 1))
    t.http("POST", path, body | {"user": s.subject(asker)}, headers)
    if t.status == 200:
        t.turn = [*new, answer_of(t)]


@op("resend", 3, "visit")
def visit_ask(t: Step) -> None:
    ask(t, last_asker(t), [])


@op("resend", 3, "visit")
def visit_own_turn(t: Step) -> None:
    """The program has answered a question by itself. A backend may have stored the first message of the chat."""
    own = [
        {"role": "user", "content": t.writes("message", part="c")},
        {"role": "assistant", "content": t.writes("message", part="d")},
    ]
    if not t.script.done and not t.script.style & CHAINED and t.rng.random() < 0.7:
        t.script.get("open", t.node.http("POST", SPACE + "/sessions", {"id": t.name}))
        t.script.get("append", t.node.http("POST", t.path + "/messages", own[0]))
    ask(t, last_asker(t), own)


@op("resend", 1, "visit")
def visit_other_user(t: Step) -> None:
    """A guest signs in, or a colleague asks."""
    ask(t, t.rng.choice([who for who in VISITORS if who != last_asker(t)]), [])


@op("erase-label", box="appended")
def visit_erase(t: Step) -> None:
    """Erases one more of the askers. It is not drawn; see draw_visit."""
    left = {e.speaker for e in t.script.done} - {e.speaker for e in t.script.done if e.does("erase")}
    if not left:
        raise SkipError
    t.speaker = t.rng.choice(sorted(left))
    t.removes("erase")
    t.http("POST", SPACE + "/erasures", {"label": "user=" + t.script.subject(t.speaker)})
