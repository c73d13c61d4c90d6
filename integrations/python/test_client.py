from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest
from causeway_sync import AsyncClient, Client, Outbox, Problem

from conftest import EDGES, cut


def test_follow_over_failures(name: str) -> None:
    """Each change comes once, in its order, whichever node brings it."""
    talk = Client(EDGES[1]).session(name)
    with ThreadPoolExecutor() as pool, Client(*EDGES) as client:
        changes = client.session(name).follow()  # it does not exist yet
        first = pool.submit(next, changes)
        talk.open()
        talk.append({"role": "user", "content": "0"})
        assert first.result(60)["type"] == "open"
        found = [next(changes)]
        with cut("doors/edge-1"):
            talk.append({"role": "user", "content": "1"})
            found.append(next(changes))
        talk.append({"role": "user", "content": "2"})
        found.append(next(changes))
        changes.close()
        assert [change["message"]["content"] for change in found] == ["0", "1", "2"]
        assert next(client.session(name).follow(found[1]["version"]))["op"] == found[2]["op"]  # as another program


async def test_tools_and_texts(name: str) -> None:
    async with AsyncClient(*EDGES) as client:
        mine, others = client.session(name, actor="agent-1"), client.session(name, actor="agent-2")
        await mine.open(labels={"shop": "42"}, context={"visits": 1})
        assert (await mine.adjust({"op": "add", "path": "/visits", "by": 2}))["context"] == {"visits": 3}
        calls = [{"id": "c1", "name": "find", "arguments": {"who": "Ann"}}]
        await mine.append({"role": "assistant", "content": None, "tool_calls": calls})
        tool = await mine.claim("c1")
        with pytest.raises(Problem) as refused:
            await others.claim("c1")
        assert refused.value.code == "tool_claimed" and refused.value.body["tool"]["claim"]["by"] == "agent-1"
        await mine.complete(tool, "shelf 3")
        assert (await others.claim("c1"))["result"] == "shelf 3"
        note = await mine.edit_text(await mine.text("note"), {"pos": 0, "ins": "für Ann 🎁"})
        await others.edit_text(await others.text("note"), {"pos": 0, "ins": "Paket "})
        note = await mine.edit_text(note, {"pos": 8, "del": 1, "ins": "📦"})
        assert note["text"] == "Paket für Ann 📦"
        found = [one["id"] async for one in client.sessions(label="shop=42", by_name=True)]
        assert name in found


async def test_labels(name: str) -> None:
    with Client(EDGES[0]) as client:
        client.session(name).open(labels={"guest": "7"})
        assert client.session(name).label({"user": name, "guest": None})["labels"] == {"user": name}
        assert client.erase_label(f"user={name}")["sessions"] == 1
    async with AsyncClient(EDGES[0]) as awaited:
        await awaited.session(name).open()
        assert (await awaited.session(name).label({"user": name}))["labels"] == {"user": name}
        assert (await awaited.erase_label(f"user={name}"))["sessions"] == 1
        assert [one async for one in awaited.sessions(label=f"user={name}")] == []


def test_outbox_while_everything_is_away(name: str, tmp_path: Path) -> None:
    client = Client(*EDGES)
    session = client.session(name, actor="till 4")
    with cut("doors/edge-1"), cut("doors/edge-2"):
        for i in range(3):  # each in a program of its own
            Outbox(client, tmp_path).append(session, {"role": "user", "content": str(i)})
    with Outbox(client, tmp_path) as outbox:
        for change in session.follow():
            if change.get("message", {}).get("content") == "2":
                break
    assert [(one["content"], one["actor"]) for one in session.messages()] == [(str(i), "till 4") for i in range(3)]
    assert len(outbox) <= 1  # the answer to the last one may be on its way


def test_file_of_another_site(name: str) -> None:
    """A file stored while the link is cut is read at the other site afterwards."""
    here, there = (Client(node).session(name) for node in EDGES)
    here.open()
    content = bytes(range(256)) * 8_000
    with cut("links/edge-1"):
        part = here.put_file(content, "voice.ogg")
        here.append({"role": "user", "content": [part]})
    # The other site denies a session of which it has not heard yet.
    with closing(there.follow()) as changes:
        assert any(change["type"] == "message" for change in changes)
    assert there.file(part["file"]["file_id"]) == content
