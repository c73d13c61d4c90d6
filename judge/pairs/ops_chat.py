"""The operations on the content of a conversation."""

import json

from judge.api import Json
from judge.pairs.clients import SPACE
from judge.pairs.markers import FILLER, MARK, PAD
from judge.pairs.script import LONG
from judge.pairs.step import SkipError, Step, op


def message(t: Step, role: str = "", part: str = "a", **more: str) -> Json:
    content = t.writes("message", part=part) + (FILLER if t.script.style & LONG else "")
    return {"role": role or t.rng.choice(["user", "assistant"]), "content": content, **more}


def naming(t: Step, file: str) -> Json:
    mark = t.writes("message")
    t.writes("file", mark, "b", slot="message")
    return {
        "role": "user",
        "content": [{"type": "text", "text": mark}, {"type": "file", "file": {"file_id": file, "filename": "a.txt"}}],
    }


@op("say", 4)
def append(t: Step) -> None:
    t.write("append", "POST", "/messages", message(t))


@op("say")
def append_id(t: Step) -> None:
    t.write("append", "POST", "/messages", message(t, id=f"m{t.n}"))


@op("say")
def append_two(t: Step) -> None:
    t.write("append", "POST", "/messages", {"messages": [message(t, "user"), message(t, "assistant", "b")]})


@op("say")
def append_system(t: Step) -> None:
    t.write("append", "POST", "/messages", message(t, "system"))


@op("say")
def append_view(t: Step) -> None:
    t.http("POST", t.path + "/messages?view=model&for=anthropic", message(t))


@op("say")
def mcp_append(t: Step) -> None:
    t.send(
        "mcp",
        "append_message",
        {"session": t.name, "role": "user", "text": t.writes("message"), "key": t.key},
        keyed=True,
    )


@op("say")
def item_add(t: Step) -> None:
    t.http("POST", t.openai + "/items", {"items": [{"type": "message", **message(t)}]})


@op("say")
def redis_say(t: Step) -> None:
    t.redis(
        [
            "LPUSH",
            "message_store:" + t.name,
            json.dumps({"type": "human", "data": {"content": t.writes("message"), "type": "human"}}),
        ]
    )


@op("large")
def append_large(t: Step) -> None:
    t.http("POST", t.path + "/messages", {"role": "user", "content": t.writes("message") + PAD})


@op("branch")
def branch(t: Step) -> None:
    reply = message(t, parent=t.pick(t.messages())[0]["id"])
    t.fork = reply["parent"], reply["role"]
    t.write("append", "POST", "/messages", reply)


@op("respond", 3)
def respond(t: Step) -> None:
    t.writes("message", part="b")
    question = t.writes("message")
    if t.rng.random() < 0.6:
        t.http("POST", SPACE + "/openai/responses", {"model": "echo", "conversation": t.name, "input": question})
    else:
        body = {"model": "echo", "messages": [{"role": "user", "content": question}]}
        t.http("POST", SPACE + "/openai/chat/completions", body, {"Causeway-Session": t.name})


@op("respond")
def response_delete(t: Step) -> None:
    first = t.pick([e for e in t.script.done if e.op == "respond" and "output" in e.answer and t.saw(e)])
    for mark in first.wrote:
        t.removes("redact", "message", mark)
    t.send("http", "DELETE", f"{SPACE}/openai/responses/{first.answer['id']}")


@op("import")
def import_one(t: Step) -> None:
    if t.history_away:  # the parent is unknown
        raise SkipError
    last = [m["id"] for m in t.before["messages"].get("messages", [])][-1:]
    reply = message(t, id=f"i{t.n}", parent="".join(last))
    t.fork = reply["parent"], reply["role"]
    t.http("POST", t.path + "/import", {"messages": [{"message": reply, "record": {}}]})


@op("import")
def import_own_copy(t: Step) -> None:
    """Reads a copy and imports it again, which must change nothing."""
    status, copy = t.node.http("GET", t.path + "/copy")
    if status != 200 or "PAD" in json.dumps(copy):
        raise SkipError
    for m in copy.get("messages") or []:
        m["message"] = {
            k: v
            for k, v in m["message"].items()
            if k in ("id", "role", "content", "parent", "tool_calls", "tool_call_id", "metadata")
        }
    t.idle = True
    t.send("http", "POST", t.path + "/import", {k: copy[k] for k in ("messages", "changes") if copy.get(k)})


@op("file", 2)
def attach(t: Step) -> None:
    status, file = t.node.http("POST", t.path + "/files", f"file {t.mark('b')}".encode())
    if status // 100 != 2:
        raise SkipError
    t.script.files.append(file["id"])
    t.write("append", "POST", "/messages", naming(t, file["id"]))


@op("edit", 2)
def edit(t: Step) -> None:
    m, base = t.pick([x for x in t.messages() if isinstance(x[0].get("content"), str)])
    t.removes("overwrite", "message", base)
    large = t.rng.random() < 0.1
    t.write(
        None if large else "edit",
        "PATCH",
        "/messages/" + m["id"],
        {"content": t.writes("edit", base, slot="message") + PAD * large},
        m["id"],
    )


@op("redact", 2)
def redact(t: Step) -> None:
    m, base = t.pick(t.messages())
    t.removes("redact", "message", base)
    t.write("redact", "DELETE", "/messages/" + m["id"], None, m["id"])


@op("redact")
def item_delete(t: Step) -> None:
    item = t.pick(
        [
            i
            for i in t.node.http("GET", t.openai + "/items?order=asc&limit=100")[1].get("data", [])
            if t.base(i) and i["type"] == "message"
        ]
    )
    t.removes("redact", "message", t.base(item))
    t.send("http", "DELETE", f"{t.openai}/items/{item['id']}")


@op("redact")
def redis_pop(t: Step) -> None:
    if base := t.base(t.redis(["LPOP", "message_store:" + t.name])):
        t.removes("redact", "message", base)


@op("call", 2)
def call(t: Step) -> None:
    arguments = json.dumps({"for": t.writes("call", slot="message")})
    t.script.calls.append(f"c{t.n}")
    t.write(
        "append",
        "POST",
        "/messages",
        {
            "role": "assistant",
            "tool_calls": [{"id": f"c{t.n}", "type": "function", "function": {"name": "pay", "arguments": arguments}}],
        },
    )


@op("result", 2)
def tool_message(t: Step) -> None:
    m, _ = t.pick([x for x in t.messages() if x[0].get("tool_calls")])
    t.write(
        "append",
        "POST",
        "/messages",
        {"role": "tool", "tool_call_id": m["tool_calls"][0]["id"], "content": t.writes("answer", slot="message")},
    )


@op("claim", 4)
def claim_and_complete(t: Step) -> None:
    m, base = t.pick([x for x in t.messages() if x[0].get("tool_calls")])
    tool = f"{t.path}/tools/{m['tool_calls'][0]['id']}"
    status, got = t.node.http("POST", tool + "/claim", {"by": t.key, "fallback": True})
    if status not in (201, 202):
        raise SkipError
    t.http(
        "POST", tool + "/complete", {"claim": got["claim"]["id"], "result": t.writes("result", base, slot="message")}
    )


@op("claim")
def claim_by_arguments(t: Step) -> None:
    claim = {"by": t.key, "tool": "refund", "arguments": {"n": t.rng.randrange(2)}, "fallback": True}
    status, got = t.node.http("POST", t.path + "/tools/-/claim", claim)
    if status not in (201, 202):
        raise SkipError
    t.script.calls.append(got["key"])
    t.send("mcp", "complete_tool", {"session": t.name, "claim": got["claim"]["id"], "result": t.writes("task")})


def context_key(t: Step) -> str:
    t.removes("overwrite", "context", key := t.rng.choice("ab"))
    return key


@op("context", 3)
def patch(t: Step) -> None:
    key = context_key(t)
    mark = t.writes("context", key)
    t.write("patch", "PATCH", "/context", {key: t.rng.choice([mark, mark, [mark], {"in": mark}])})


@op("context")
def mcp_patch(t: Step) -> None:
    t.send("mcp", "update_context", {"session": t.name, "changes": {(k := context_key(t)): t.writes("context", k)}})


@op("large")
def patch_large(t: Step) -> None:
    t.http("PATCH", t.path + "/context", {(k := context_key(t)): t.writes("context", k) + PAD})


@op("context")
def unset(t: Step) -> None:
    t.write("patch", "PATCH", "/context", {context_key(t): None})


@op("context")
def takeover(t: Step) -> None:
    t.write(
        "patch",
        "PATCH",
        "/context",
        {"takeovers": {t.key: {"by": t.writes("context"), "from": "2026-01-01T10:00:10Z"}}},
    )


@op("count", 2)
def add(t: Step) -> None:
    t.write("adjust", "POST", "/context/ops", {"ops": [{"op": "add", "path": "/n", "by": t.amount()}]})


@op("insert", 2)
def insert(t: Step) -> None:
    t.write("adjust", "POST", "/context/ops", {"ops": [{"op": "insert", "path": "/s", "value": t.writes("element")}]})


@op("remove", 2)
def remove(t: Step) -> None:
    t.removes("overwrite", "element", mark := t.pick(t.before["session"].get("context", {}).get("s", [])))
    t.write("adjust", "POST", "/context/ops", {"ops": [{"op": "remove", "path": "/s", "value": mark}]})


@op("label", 2)
def label(t: Step) -> None:
    t.removes("overwrite", "label", key := t.rng.choice("ab"))
    t.write("labels", "PATCH", "/labels", {key: t.writes("label", key) if t.rng.random() < 0.8 else None})


@op("label")
def metadata(t: Step) -> None:
    t.removes("overwrite", "label")
    t.http("POST", t.openai, {"metadata": {"a": t.writes("label", "a")}})


@op("text", 2)
def type_text(t: Step) -> None:
    t.http("POST", t.path + "/texts/notes/edits", {"edits": [{"pos": 0, "ins": t.writes("text") + " "}]})


@op("text")
def delete_text(t: Step) -> None:
    text = t.before["text"]
    t.removes("overwrite", "text", mark := t.pick(MARK.findall(text.get("text", ""))))
    t.http(
        "POST",
        t.path + "/texts/notes/edits",
        {"base": text["version"], "edits": [{"pos": text["text"].index(mark), "del": len(mark) + 1}]},
    )


@op("undo", 2)
def type_as_author(t: Step) -> None:
    t.send(
        "http",
        "POST",
        t.path + "/texts/notes/edits",
        {"edits": [{"pos": 0, "ins": t.writes("text") + " "}]},
        {"Causeway-Actor": t.key},
    )


@op("undo")
def undo(t: Step) -> None:
    first = t.pick([e for e in t.script.done if e.op == "type_as_author" and t.saw(e)])
    t.removes("overwrite", "text", first.mark())
    t.send(
        "http",
        "POST",
        t.path + "/texts/notes/undo",
        {},
        {"Causeway-Actor": first.key, "Idempotency-Key": t.key},
        keyed=True,
    )


@op("state", 2)
def move(t: Step) -> None:
    t.write(
        "move",
        "POST",
        "/transitions",
        {
            "to": "reopened"
            if t.before["session"].get("state") == "ended"
            else t.rng.choice(["active", "paused", "ended"])
        },
    )


@op("deadline")
def deadline(t: Step) -> None:
    bodies: list[Json] = [{"in": "48h"}, {"in": "72h"}, {"never": True}]
    t.write("expiry", "POST", "/expiry", t.rng.choice(bodies))


@op("deadline")
def redis_deadline(t: Step) -> None:
    t.redis(["EXPIRE", "message_store:" + t.name, t.far_seconds()])


@op("lock")
def redis_lock(t: Step) -> None:
    """In a transaction NX looks only at its site, so cut-off sites take the lock too and their writes have to merge."""
    t.redis(["MULTI"], ["SET", t.name, "held", "NX", "EX", 3000], ["EXEC"])


@op("repair")
def repair(t: Step) -> None:
    t.idle = True
    t.send("http", "POST", t.path + "/repair", {"version": t.before["session"].get("version"), "digest": "0" * 64})


@op("refused")
def bad_batch(t: Step) -> None:
    removals: list[Json] = [{"type": "clear"}, {"type": "erase"}, {"type": "patch", "body": {"a": None}}]
    t.batch(t.rng.choice(removals), {"type": "append", "body": message(t)}, {"type": "redact", "message": "nothing"})


@op("refused")
def open_existing(t: Step) -> None:
    """Opens a session that is open, which must change nothing."""
    if "code" in t.before["session"]:
        raise SkipError
    t.idle = True
    if t.rng.randrange(2):
        t.batch({"type": "open"})
    else:
        t.http("POST", SPACE + "/sessions", {"id": t.name})
    t.keyed = False  # a retry could open the name without its label


@op("retry", 4)
def retry(t: Step) -> None:
    t.repeat(t.pick([e for e in t.script.done if e.keyed and not e.first]))


@op("retry", box="appended")
def late_retry(t: Step) -> None:
    """Retries one of the first writes, as an outbox does. It is not drawn; see with_late_retry."""
    t.repeat(t.pick([e for e in reversed(t.script.done) if e.keyed and not e.first and e.can_say_age]))
