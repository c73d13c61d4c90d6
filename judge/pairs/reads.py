"""Reads a session through each door: an API, or a view of one."""

import json
from functools import partial
from typing import Any
from urllib.parse import quote

from judge.api import Json
from judge.pairs.clients import SPACE, Client, Command
from judge.pairs.markers import marks
from judge.pairs.script import CHAINED, VISITORS, Script

REDIS_READ: dict[str, Command] = {
    "string": ["GET"],
    "counter": ["GET"],
    "hash": ["HGETALL"],
    "set": ["SMEMBERS"],
    "list": ["LRANGE", 0, -1],
}


def fetch(s: Script, node: Client, door: str, rest: str) -> Any:
    return s.get(door, node.http("GET", s.path + rest))


def shown_in(s: Script, node: Client, name: str) -> list[str]:
    """The markers in one session of a shop, or the error code if the node has yet to fetch the messages."""
    page = s.get("messages", node.http("GET", f"{SPACE}/sessions/{name}/messages?view=tree&limit=200"))
    return ["history_away"] if page.get("code") == "history_away" else marks(page)


def visit_state(s: Script, node: Client) -> Json:
    """What the sessions of a visit say, who is listed with them, and what its last response has."""
    listed = {}
    for who in VISITORS:
        page = s.get("list", node.http("GET", f"{SPACE}/sessions?label=user={s.subject(who)}"))
        listed[who] = [session["id"] for session in page["sessions"]]
    names = sorted({name for some in listed.values() for name in some}) if s.style & CHAINED else [quote(s.name)]
    erased = {e.speaker for e in s.ran if e.does("erase")}
    said = [mark for shown in sorted(shown_in(s, node, name) for name in names) for mark in shown]
    view: Json = {
        "session": {},
        "chains" if s.style & CHAINED else "chat": said,
        "listed": [f"erased {who}" if who in erased else who for who in VISITORS if listed[who]],
    }
    responses = [e.answer["id"] for e in s.ran if e.turn and s.style & CHAINED]
    if responses:
        path = SPACE + "/openai/responses"
        body = {"model": "echo", "store": False, "input": "echo", "previous_response_id": responses[-1]}
        items = node.http("GET", f"{path}/{responses[-1]}/input_items?order=asc&limit=100")
        view["input items"] = marks(s.get("input items", items))
        view["continued"] = marks(s.get("respond", node.http("POST", path, body)))
    return view


def state(s: Script, node: Client) -> Json:
    if s.box == "visit":
        return visit_state(s, node)
    if s.box == "chain":
        return {"session": {}}
    if s.box == "shop":
        names = dict.fromkeys(e.session for e in s.ran if e.session)
        return {"session": {}, "chats": {name: shown_in(s, node, name) for name in names}}
    get = partial(fetch, s, node)
    view = {"session": get("session", "?missing=mark")}
    if s.box == "chat":
        view["messages"] = get("messages", "/messages?view=tree&limit=200&missing=mark")
        view["text"] = get("text", "/texts/notes") if view["session"].get("texts") else {}
        count = view["session"].get("context", {}).get("n")
    else:
        command, *rest = REDIS_READ[s.box]
        value = s.get("redis", node.redis([command, s.name, *rest]))
        view["redis"] = sorted(value) if s.box in ("set", "hash") else value
        count = value if s.box == "counter" and not s.is_away(value) else 0
    view["counter"] = [f"q{s.number:04}x{n:02}az" for n in range(26) for _ in range(int(count or 0) >> 2 * n & 3)]
    return view


def read(s: Script, node: Client, everything: bool = False) -> Json:
    view, get = state(s, node), partial(fetch, s, node)
    if s.box == "visit":
        return view
    if s.box == "chain":
        paths = [f"{SPACE}/openai/responses/{e.answer['id']}" for e in s.done if e.line]
        return view | {"responses": marks([s.get("response", node.http("GET", path)) for path in paths])}
    if s.box == "chat":
        named = json.dumps(view["messages"])
        view["files"] = [get("file", "/files/" + f) for f in s.files if f in named]
        view["tools"] = [get("tool", "/tools/" + c) for c in s.calls]
        view["model"] = get("model", "/messages?view=model&for=openai&tokens=5000000")
        view["redis"] = s.get("redis", node.redis(["LRANGE", "message_store:" + s.name, 0, -1]))
        view["search"] = s.get(
            "search",
            node.http("POST", SPACE + "/search", {"query": f"q{s.number:04}x", "session": s.name, "limit": 100}),
        )
    if everything:
        view |= {door: get(door, f"/{door}?limit=200") for door in ("changes", "copy", "late")}
    if everything and s.box == "chat":
        for api in ("anthropic", "gemini", "responses", "interactions"):
            view[api] = get(api, f"/messages?view=model&for={api}&tokens=5000000")
        view["linear"] = get("linear", "/messages?limit=200&repair=true")
        view["unnamed files"] = [
            get("file", "/files/" + f) for f in s.files if f not in named and f in json.dumps(get("files", "/files"))
        ]
        view["items"] = s.get("items", node.http("GET", s.openai + "/items?limit=100&order=asc"))
        view["mcp"] = s.get("mcp", node.mcp("read_session", {"session": s.name, "tokens": 5_000_000}))
        view["list"] = s.get("list", node.http("GET", f"{SPACE}/sessions?preview=true&label=user={quote(s.name)}"))
        view["model server"] = s.get(
            "respond",
            node.http(
                "POST",
                SPACE + "/openai/responses",
                {"model": "echo", "conversation": s.name, "input": "echo", "store": False},
            ),
        )
    return view


def follow(s: Script, node: Client) -> None:
    """A follower that keeps its version, and starts again when it is told that the session is gone."""
    if s.box == "chat":
        status, page = node.http("GET", f"{s.path}/changes?limit=500&missing=mark&since={s.since}")
        if status != 200:
            s.since, s.followed = "", {}
            return
        s.since = page["next"]
        for change in page["changes"]:
            replay(s.followed, change)


def replay(messages: dict[str, bool], change: Json) -> None:
    if change["type"] in ("message", "redact"):
        m = change["message"]
        messages[m["id"]] = not m.get("redacted") and messages.get(m["id"], True)
    elif change["type"] == "erase":
        messages.clear()
    elif change["type"] == "clear":
        for removed in change.get("removed", []):
            messages.pop(removed, None)


def space_changes(node: Client, since: str = "") -> tuple[list[Json], str]:
    changes: list[Json] = []
    while (page := node.http("POST", SPACE + "/changes?limit=1000&missing=mark", {"since": since} if since else {})[1])[
        "changes"
    ]:
        changes, since = changes + page["changes"], page["next"]
    return changes, since
