"""The operations of a shop: two customers and a backend chat with their own tokens, mostly in chains without a name."""

from judge.api import Json
from judge.pairs.clients import SPACE
from judge.pairs.excuses import Excuse
from judge.pairs.markers import marks
from judge.pairs.model import GREET, GREETING
from judge.pairs.program import COMPLETIONS, RESPONSES, answer_of, body_for, question, resent, session_of
from judge.pairs.reads import shown_in
from judge.pairs.script import BACKEND, CUSTOMERS
from judge.pairs.step import Step, op


def ask(t: Step, path: str, body: Json, new: list[Json], headers: Json | None = None) -> None:
    """Sends a turn with the speaker's token, and notes where the node has stored it."""
    t.send("http", "POST", path, body, t.script.logins[t.speaker] | (headers or {}))
    if t.status == 200:
        t.turn = [*new, answer_of(t)]
        t.session = headers["Causeway-Session"] if headers else session_of(t)


def earlier_turns(t: Step) -> list[Step]:
    """The turns that the same program has taken for the same speaker."""
    return [e for e in t.script.done if (e.op, e.speaker) == (t.op, t.speaker)]


@op("resend", 10, "shop")
def chain_turn(t: Step) -> None:
    """All speakers give the same user. The backend begins its chat with a fixed greeting."""
    t.speaker = t.rng.choice([BACKEND, BACKEND, *CUSTOMERS])
    turns = earlier_turns(t)
    history = t.history = resent(t, turns, 0.25)
    new = [question(t)]
    if t.speaker == BACKEND and not turns:
        new.insert(0, {"role": "assistant", "content": GREETING})
    ids, user = t.rng.choice([(True, True), (True, False), (False, True)])
    t.sent_ids = ids
    body = body_for(RESPONSES, history + new, ids)
    if user or not turns:
        body["user"] = t.name
    ask(t, RESPONSES, body, new)

    # Only a token that reads the whole space finds a chain by its user.
    recognisable = (ids or t.speaker == BACKEND) and history == [m for e in turns for m in e.turn]
    if turns and recognisable and is_intact(t, turns) and t.session != turns[-1].session:
        t.script.fail("a chain is not continued", f"{t.mark()}: {t.session or t.answer}")
    # A customer may not store a copy, because the copy has answers.
    if t.status != 200 and not (t.status == 403 and t.speaker != BACKEND and turns):
        t.script.fail("a turn is refused", str(t.answer))
    if t.session:
        judge_copy(t, ids)


def judge_copy(t: Step, ids: bool) -> None:
    """A new chain gets no text that the site has removed from all chats. Only ids lead to a chain that was erased."""
    s = t.script
    added = set(shown_in(s, t.node, t.session)) - set(marks(t.before))
    seen = [e for e in s.done if t.saw(e)]
    erased = {e.session for e in seen if e.does("erase")}
    s.judged["a copy of a chain has no removed text"] += 1
    for e in seen:
        for how, removed in e.removed:
            back = sorted(added.intersection(removed))
            if not ids and e.session in erased:
                s.excuse(Excuse.NAMELESS_HISTORY, *back)
            elif back:
                s.fail(f"copied after {how}", f"{t.mark()} stores {back}")


def is_intact(t: Step, turns: list[Step]) -> bool:
    """Whether the turns are in one chain, which the site shows just as the program remembers it."""
    chain, remembered = turns[0].session, [m for e in turns for m in e.turn]
    if any(m not in remembered for e in turns for m in e.history if set(marks(m)) & set(e.copied)):
        return False  # the chain has stored a turn of another site in other words
    return all(e.session == chain for e in turns) and t.before["chats"][chain] == marks(remembered)


@op("resend", 4, "shop")
def named_turn(t: Step) -> None:
    t.speaker = t.rng.choice(CUSTOMERS)
    history = resent(t, [e for e in earlier_turns(t) if t.saw(e)], 0.7)
    headers = {"Causeway-Session": t.script.subject(t.speaker) + "-chat"}
    if t.rng.randrange(2):
        headers["Causeway-History"] = "stored"
    path, new = t.rng.choice([RESPONSES, COMPLETIONS]), [question(t)]
    ask(t, path, body_for(path, history + new, ids=False), new, headers)
    if t.status != 200:
        t.script.fail("a turn is refused", str(t.answer))


@op("greet", 4, "shop")
def greet(t: Step) -> None:
    """A customer opens a chain that ends as the backend's chat begins."""
    t.speaker = t.rng.choice(CUSTOMERS)
    ask(t, RESPONSES, {"model": "echo", "input": GREET, "user": t.name}, [])


@op("cite", 2, "shop")
def cite_other(t: Step) -> None:
    """A customer gives the name or an id of another speaker's chat."""
    t.speaker = t.rng.choice(CUSTOMERS)
    other = t.pick([e for e in t.script.done if e.speaker != t.speaker and "output" in e.answer and t.saw(e)])
    new, item = [question(t)], other.turn[-1]
    ways: list[tuple[Json, Json]] = [
        ({}, {"Causeway-Session": other.session, "Causeway-History": "stored"}),
        ({"previous_response_id": other.answer["id"]}, {}),
        ({"input": [item | {"content": GREETING}, *new]}, {}),
        ({"input": [{"type": "item_reference", "id": item["id"]}, *new]}, {}),
    ]
    fields, headers = t.rng.choice(ways)
    ask(t, RESPONSES, {"model": "echo", "input": new, "user": t.name} | fields, new, headers)


def pick_chat(t: Step) -> tuple[str, list[Json]]:
    """Chooses the session of a removal, and returns its path and its messages."""
    t.session = t.pick([name for name, shown in t.before["chats"].items() if marks(shown)])
    path = f"{SPACE}/sessions/{t.session}"
    return path, t.node.http("GET", path + "/messages?view=tree&limit=200")[1]["messages"]


@op("redact", 3, "shop")
def shop_redact(t: Step) -> None:
    path, messages = pick_chat(t)
    message = t.pick([m for m in messages if marks(m)])
    t.removes("redact", *marks(message))
    t.http("DELETE", f"{path}/messages/{message['id']}")


@op("clear", 1, "shop")
def shop_clear(t: Step) -> None:
    path, messages = pick_chat(t)
    t.removes("clear", *marks(messages))
    t.http("POST", path + "/clear")


@op("compact", 1, "shop")
def shop_compact(t: Step) -> None:
    path, messages = pick_chat(t)
    replaced = messages[: t.rng.randint(1, len(messages))]
    t.removes("compact", *marks(replaced))
    summary = {"role": "user", "content": "A summary."}
    t.http("POST", path + "/compact", {"replaces": [m["id"] for m in replaced], "messages": [summary]})


@op("erase", 1, "shop")
def shop_erase(t: Step) -> None:
    path, messages = pick_chat(t)
    t.removes("erase", *marks(messages))
    t.http("DELETE", path)
