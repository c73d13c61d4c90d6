"""The law that another customer's token gets no marker."""

from typing import Any

from judge.pairs.clients import SPACE, Client
from judge.pairs.markers import marks
from judge.pairs.script import Script


def intrude(s: Script, node: Client, token: str) -> None:
    """Asks for this session through each door with the token of another customer."""
    login, own = {"Authorization": "Bearer " + token}, SPACE + "/sessions/other-1"
    items = [{"type": "item_reference", "id": i["id"]} for i in s.final.get("items", {}).get("data", [])[:1]]
    calls: list[tuple[str, str, Any]] = [("GET", s.path + rest, None) for rest in ("/copy", "/late", "/changes")]
    calls += [
        ("GET", f"{SPACE}/sessions/n~~{s.name.replace('@', '~40')}~~1/messages", None),
        ("GET", s.openai + "/items", None),
        ("GET", f"{SPACE}/sessions?preview=true&words=q{s.number:04}x", None),
        ("GET", SPACE + "/changes", None),
        ("POST", SPACE + "/search", {"query": f"q{s.number:04}x", "around": 2}),
        ("POST", SPACE + "/openai/conversations/other-1/items", {"items": items}),
        (
            "POST",
            SPACE + "/openai/responses",
            {"model": "echo", "store": False, "input": [*items, {"role": "user", "content": "echo"}]},
        ),
    ]
    for file in s.files[:1]:
        part = {"role": "user", "content": [{"type": "file", "file": {"file_id": file, "filename": "a.txt"}}]}
        calls += [
            (
                "POST",
                SPACE + "/batch",
                {"writes": [{"session": who, "type": "clear"}, {"session": "other-1", "type": "append", "body": part}]},
            )
            for who in (s.name, "other-1")
        ] + [("GET", f"{own}/files/{file}", None)]
    calls += [("GET", own + "/messages?view=model&for=openai", None)]
    answers = [(c[1], node.http(*c, login)) for c in calls] + [
        ("mcp", node.mcp("search_messages", {"query": f"q{s.number:04}x"}, login))
    ]
    for _, method, path, body, headers in [e.request for e in s.done if e.keyed and e.request[0] == "http"][:1]:
        answers.append((path, node.http(method, path, body, headers | login)))
    for command in (
        ["COPY", s.name, "other-2", "REPLACE"],
        ["DUMP", "other-2"],
        ["SUNION", "other-3", s.name],
        ["EVAL", "return redis.call('DUMP', ARGV[1])", "0", s.name],
    ):
        answers.append((command[0], node.redis(["AUTH", token], command, link="other")))
    s.judged["another customer's token gets no marker"] += len(answers)
    for door, answer in answers:
        if marks(answer):
            s.fail("another customer's token reads it", door)
