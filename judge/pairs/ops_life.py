"""The operations that clear, compact, erase or expire a conversation."""

from judge.api import Json
from judge.pairs.clients import SPACE
from judge.pairs.ops_chat import message
from judge.pairs.step import SkipError, Step, op

# What a node adds to a message.
ADDED = {"id", "parent", "at", "actor", "origin", "version", "durability", "missing_files", "edited_at", "overtaken"}
ADDED |= {"depth", "children"}


@op("clear", 2)
def clear(t: Step) -> None:
    t.removes("clear")
    t.write("clear", "POST", "/clear")


@op("clear")
def redis_clear(t: Step) -> None:
    if t.redis(["DEL", "message_store:" + t.name]) == 1:
        t.removes("clear", "message")


def keep_last(t: Step, messages: list[Json], count: int) -> list[Json]:
    """Keeps some of the last messages. A tool's result is kept only with its call."""
    last = [m for m in messages if t.base(m)][-count:] if count else []
    calls = {call["id"] for m in last for call in m.get("tool_calls") or []}
    kept = [m for m in last if m["role"] != "tool" or m.get("tool_call_id") in calls]
    t.kept = {("message", t.base(m)) for m in kept}
    return kept


@op("replace", 3)
def replace(t: Step) -> None:
    """Clears, and appends a summary and the last messages. Those keep their identity, because they are equal."""
    kept = keep_last(t, [m for m, _ in t.messages() if "PAD" not in str(m.get("content"))], 2)
    drafts = [{k: m[k] for k in m if k not in ADDED} for m in kept]
    t.removes("clear")
    t.batch({"type": "clear"}, {"type": "append", "body": {"messages": [message(t, "user"), *drafts]}})


@op("compact", 4)
def compact(t: Step) -> None:
    """Replaces the first messages, or all, by a summary and up to two of them."""
    read = t.before["messages"].get("messages")
    if not read:
        raise SkipError
    replaced = read[: t.rng.choice([len(read), t.rng.randint(1, len(read))])]
    kept = [{"keep": m["id"]} for m in keep_last(t, replaced, t.rng.randrange(3))]
    for m in replaced:
        if base := t.base(m):
            t.removes("compact", "message", base)
    t.http(
        "POST", t.path + "/compact", {"replaces": [m["id"] for m in replaced], "messages": [message(t, "user"), *kept]}
    )


@op("erase", 2)
def erase(t: Step) -> None:
    t.removes("erase")
    t.write("erase", "DELETE", "")


@op("erase")
def conversation_delete(t: Step) -> None:
    t.removes("erase")
    t.http("DELETE", t.openai)


@op("erase-label")
def erase_label(t: Step) -> None:
    t.removes("erase")
    t.http("POST", SPACE + "/erasures", {"label": "user=" + t.name})


@op("expire")
def expire(t: Step) -> None:
    if t.site == "C":  # a core node waits a minute
        raise SkipError
    if any(step.op in ("label", "metadata") for step in t.script.steps):
        raise SkipError  # a reuse that drops a label begins another session; see the known issues
    t.removes("expire")
    t.send("http", "POST", t.path + "/expiry", {"in": "1ms"})
    t.await_expiry()
