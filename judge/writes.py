"""The writes that workloads are made of. Each has a word of its own, by which the checks find its effect."""

from judge.api import OPENAI, Json
from judge.client import Client, Request
from judge.content import CLOSING, LARGE, LARGE_KEY, padded, word
from judge.history import now
from judge.model import ANSWER, MODEL
from judge.world import ASKED, TEXTS

BITS = 48  # additions to one counter; a JSON number holds 53 bits


def append(client: Client, session: str, content: str | list[Json] = "", **members: object) -> Request:
    """One message, or now and then a batch of three; some have an id that the client chose."""
    value = word({"content": content}) if content else client.new(session)
    words = [value]
    if not content and client.chance(0.1):
        words += [f"{value}+0", f"{value}+1"]
    named = client.chance(0.3)
    drafts: list[Json] = []
    for said in words:
        draft: Json = {"role": client.rng.choice(["user", "assistant"]), "content": content or said, **members}
        if named:
            draft["id"] = said.replace("+", "-")
        drafts.append(draft)
    body = {"messages": drafts} if len(drafts) > 1 else drafts[0]
    info = {"words": words, "after": client.view(session).seen}
    return Request("append", session, value, "POST", "/messages", body, info=info)


def append_padded(client: Client, session: str, size: int = LARGE, count: int = 1) -> Request:
    """A large message, or a batch of `count` messages of `size` bytes."""
    words = [client.new(session) for _ in range(count)]
    body = {"messages": [{"role": "user", "content": padded(said, size)} for said in words]}
    info = {"words": words, "after": client.view(session).seen, "large": size >= LARGE}
    return Request("append", session, words[0], "POST", "/messages", body, info=info)


def turn(client: Client, chat: bool) -> Request:
    """A turn by Responses or by Chat Completions. The checks take it for a batch of three messages."""
    value, name = client.new(ASKED), ASKED.split("/")[1]
    question = [{"role": "user", "content": value}]
    if chat:
        rest, headers = "chat/completions", {"Causeway-Session": name}
        body = {"model": MODEL, "messages": question}
    else:
        rest, headers = "responses", {}
        body = {"model": MODEL, "input": question, "conversation": name, "truncation": "auto"}
    info = {"words": [value, value + ANSWER, value + CLOSING], "after": []}
    return Request("append", ASKED, value, "POST", OPENAI + rest, body, headers, info)


def add(client: Client, session: str) -> Request:
    """Each addition has a bit of its own, so a counter tells which additions it has."""
    number, bit = divmod(next(client.world.additions[session]), BITS)
    body = {"ops": [{"op": "add", "path": f"/n{number}", "by": 1 << bit}]}
    info = {"counter": f"n{number}", "by": 1 << bit}
    return Request("add", session, client.new(session), "POST", "/context/ops", body, info=info)


def insert(client: Client, session: str) -> Request:
    element = client.new(session)
    body = {"ops": [{"op": "insert", "path": "/set", "value": element}]}
    return Request("insert", session, element, "POST", "/context/ops", body)


def remove(insertion: Request) -> Request:
    element = insertion.value
    body = {"ops": [{"op": "remove", "path": "/set", "value": element}]}
    return Request("remove", insertion.session, "-" + element, "POST", "/context/ops", body, info={"after": [element]})


def put(client: Client, session: str, key: str, over: list[str]) -> Request:
    """Sets a value of the context, in place of the values in `over`."""
    value = client.new(session)
    return Request("put", session, value, "PATCH", "/context", {key: value}, info={"key": key, "over": over})


def put_large(client: Client, session: str) -> Request:
    """Sets a large value under a key of its own."""
    value = client.new(session)
    key = LARGE_KEY + value
    info = {"key": key, "over": [], "large": True}
    return Request("put", session, value, "PATCH", "/context", {key: padded(value)}, info=info)


def type_word(client: Client) -> Request:
    """Puts a word at the beginning of a text. The text changes each minute; a session has at most 64."""
    value, text = client.new(TEXTS), f"t{int(now() / 60) % 60}"
    body = {"edits": [{"pos": 0, "ins": value + " "}]}
    return Request("type", TEXTS, value, "POST", f"/texts/{text}/edits", body, info={"text": text})


def delete_word(typed: Request, position: int, base: str) -> Request:
    body = {"base": base, "edits": [{"pos": position, "del": len(typed.value) + 1}]}
    info = {"text": typed.info["text"], "after": [typed.value]}
    return Request("delete", TEXTS, "-" + typed.value, "POST", typed.rest, body, info=info)


def move(client: Client, session: str, to: str) -> Request:
    info = {"state": "active" if to == "reopened" else to}
    return Request("move", session, client.new(session), "POST", "/transitions", {"to": to}, info=info)
