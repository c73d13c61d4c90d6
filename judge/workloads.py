"""What clients ordinarily do. A workload judges nothing; it says whether all its requests succeeded."""

import hashlib
from dataclasses import replace

from judge import writes
from judge.api import values
from judge.client import Client, Request
from judge.content import word
from judge.history import now
from judge.world import PROBE, ROAMING, STEADY, TOOLS, VALUES


def append(client: Client, request: Request) -> bool:
    event, answer = client.write(request)
    if event.fresh:
        view, last = client.view(request.session), request.info["words"][-1]
        view.seen = [*view.seen[-2:], last]
        view.mine = (answer.json.get("messages", [answer.json])[-1]["id"], last)
    return event.fresh


def any_session(client: Client) -> str:
    return client.rng.choice(STEADY + ROAMING + client.world.brief[-4:])


def say(client: Client, session: str) -> bool:
    return append(client, writes.append(client, session))


def say_large(client: Client, session: str) -> bool:
    return append(client, writes.append_padded(client, session))


def share_document(client: Client) -> bool:
    return say_large(client, any_session(client))


def respond(client: Client) -> bool:
    return client.write(writes.turn(client, chat=False))[0].ok


def complete_chat(client: Client) -> bool:
    return client.write(writes.turn(client, chat=True))[0].ok


def read(client: Client, session: str) -> bool:
    """Reads the last messages. What the client says next must stand behind them."""
    listing, page = client.call(Request("read", session, rest="/messages?tail=true&limit=8&missing=mark"))
    if not listing.ok:
        return False
    listing.info["words"] = [word(message) for message in page.json["messages"] or []]
    event, answer = client.call(Request("read", session))  # its version covers what was listed
    if event.fresh:
        view = client.view(session)
        view.version = answer.json["version"]
        view.seen = view.seen[-2:] + listing.info["words"][-3:]
    return event.fresh


def read_own(client: Client, session: str) -> bool:
    """Asks another node for an own message."""
    mine = client.view(session).mine
    if mine is None:
        return False
    identifier, said = mine
    client.move()
    return client.call(Request("own", session, said, rest=f"/messages/{identifier}"))[0].fresh


def visit(client: Client) -> bool:
    """Asks another node for a new session, with a version that proves that the session exists."""
    session, version = client.rng.choice(client.world.opened[-3:])
    return client.send(Request("read", session), client.elsewhere(), version)[0].ok


def again(client: Client) -> bool:
    """Repeats a write of any age."""
    return bool(client.done) and client.call(client.rng.choice(client.done))[0].ok


def add(client: Client, session: str) -> bool:
    return client.write(writes.add(client, session))[0].fresh


def insert(client: Client, session: str) -> bool:
    return client.write(writes.insert(client, session))[0].fresh


def insert_and_remove(client: Client, session: str) -> bool:
    insertion = writes.insert(client, session)
    if not client.write(insertion)[0].fresh:
        return False
    if client.chance(0.3):
        client.move()
    return client.write(writes.remove(insertion))[0].fresh


def put(client: Client) -> bool:
    """Replaces a value that others write too. With If-Match the history knows which values a write has replaced."""
    session, key = client.rng.choice(VALUES), f"k{int(now() / 3)}x"
    event, answer = client.call(Request("read", session))
    if not event.ok:
        return False
    version = answer.json["version"]
    request = writes.put(client, session, key, values(answer.json, key))
    request = replace(request, headers={"If-Match": f'"{version}"'}, info=request.info | {"match": version})
    return client.write(request)[0].fresh


def type_word(client: Client) -> bool:
    return client.write(writes.type_word(client))[0].fresh


def call_tool(client: Client) -> bool:
    call = client.new(TOOLS)
    request = writes.append(client, TOOLS, call, role="assistant", tool_calls=[{"id": call, "name": "pay"}])
    made = append(client, request)
    if made:
        client.world.calls.append(call)
    return made


def claim(client: Client) -> bool:
    """Claims the latest tool call, as others do, and completes half of the granted claims."""
    call, by = client.world.calls[-1], client.new(TOOLS)
    body = {"by": by, "fallback": client.chance(0.5)}
    event, answer = client.write(Request("claim", TOOLS, by, "POST", f"/tools/{call}/claim", body, info={"call": call}))
    holder = answer.json.get("claim", {}) if event.ok else {}
    granted: bool = holder.get("by") == by
    event.info |= {"granted": granted, "decided": holder.get("decided"), **body}
    if granted and client.chance(0.5):
        result = {"claim": holder["id"], "result": "=" + by}
        info = {"call": call, "after": [by]}
        client.write(Request("complete", TOOLS, "=" + by, "POST", f"/tools/{call}/complete", result, info=info))
    return granted


def store_file(client: Client, session: str) -> bool:
    content = client.rng.randbytes(int(2 ** client.rng.uniform(6, 20)))
    info = {"sha": hashlib.sha256(content).hexdigest()}
    event, answer = client.call(Request("file", session, "", "POST", "/files", content, info=info))
    if not event.ok:
        return False
    event.value = answer.json["id"]
    client.world.files.append((session, event.value))
    part = {"type": "file", "file": {"file_id": event.value, "filename": client.new(session)}}
    return append(client, writes.append(client, session, [part]))


def fetch_file(client: Client) -> bool:
    session, identifier = client.rng.choice(client.world.files[-10:])
    event, answer = client.call(Request("fetch", session, identifier, rest=f"/files/{identifier}"))
    event.info["sha"] = hashlib.sha256(answer.raw).hexdigest()
    return event.ok


def brief_name(client: Client) -> str:
    return f"default/brief{client.name}x{next(client.numbers)}z"  # z: no name is the start of another


def open_brief(client: Client) -> bool:
    session = brief_name(client)
    opened = client.open(session)
    if opened:
        client.world.brief.append(session)
    return opened


def erase(client: Client) -> bool:
    """Erases one of the latest brief sessions, but not the newest one."""
    candidates = client.world.brief[-4:-1]
    if not candidates:
        return False
    # The key of an erasure is kept, so the key must not look like a word of the session.
    return client.write(Request("erase", client.rng.choice(candidates), client.new("/erase"), "DELETE"))[0].ok


def probe(client: Client) -> None:
    """Asks the client's edge for level core four times a second: the measure of availability."""
    while not client.world.over.wait(0.25):
        value = client.new(PROBE)
        body = {"role": "user", "content": value}
        headers = {"Causeway-Durability": "core"}
        request = Request("append", PROBE, value, "POST", "/messages", body, headers, {"words": [value]})
        client.send(request, client.node)
