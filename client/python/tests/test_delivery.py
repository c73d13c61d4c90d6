"""Both outboxes keep what they took, whatever happens to tokens, callbacks and other workers."""

import asyncio
import inspect
import json
import os
import subprocess
import sys
from contextlib import AsyncExitStack
from pathlib import Path

import pytest
from fake import serve

from causeway_sync import AsyncClient, AsyncOutbox, Client, Outbox, Problem, _outbox, _refusals, _schedule, _spool


class Node:
    def __init__(self):
        self.faults, self.stored, self.labels = {}, [], {}

    def take(self, handler, request):
        body, last = json.loads(request.body or "{}"), request.path.rpartition("/")[2]
        what = body.get("content", last)
        if fault := self.faults.get(str(what)) or self.faults.get(request.path):
            return handler.scripted(fault)
        if last in ("messages", "clear"):
            self.stored.append(what)
        if last == "labels":
            self.labels = body | self.labels
        handler.reply(200, json.dumps({"labels": self.labels}).encode())


@pytest.fixture
def node(monkeypatch):
    monkeypatch.setattr(_outbox, "LONGEST_PAUSE", 0.01)
    monkeypatch.setattr(_outbox, "TICK", 0.01)
    node = Node()
    with serve(node.take) as node.url:
        yield node


@pytest.fixture(params=["blocking", "async"])
async def make(request, node, tmp_path):
    """Makes outboxes without entering them."""
    async with AsyncExitStack() as stack:

        def make(on_sent=_outbox.told, **options):
            if request.param == "blocking":
                return stack.push(Outbox(stack.push(Client(node.url, **options)), tmp_path, on_sent))
            client = stack.push_async_exit(AsyncClient(node.url, **options))
            return stack.push_async_exit(AsyncOutbox(client, tmp_path, on_sent))

        yield make


async def call(method, *args, **more):
    if inspect.iscoroutinefunction(method):
        return await method(*args, **more)
    return await asyncio.to_thread(method, *args, **more)


async def say(outbox, *contents, session="s", **more):
    for content in contents:
        await call(outbox.append, outbox._client.session(session), {"role": "user", "content": content}, **more)


async def until(holds):
    for _ in range(6000):
        if holds():
            return
        await asyncio.sleep(0.01)
    pytest.fail("the condition never held")


@pytest.mark.parametrize("fault", ["401 token_expired", "408 too_slow", "403", "422 new_code"])
async def test_trouble_holds_up_only_its_session(node, make, fault):
    node.faults["1"] = fault
    outbox, parts = make(), ["2"]
    await say(outbox, "1", parts)
    parts[0] = "changed"
    await say(outbox, "other", session="other")
    await until(lambda: node.stored and outbox.blocked)
    assert outbox.blocked["default", "s"].status == int(fault[:3])
    node.faults.clear()
    await until(lambda: not len(outbox) and not outbox.blocked)
    assert node.stored == ["other", "1", ["2"]]


async def test_failing_callbacks_end_nothing(node, make):
    errors = [KeyError("token"), Problem(403, {"code": "scope_missing"})]

    def token():
        if errors:
            raise errors.pop()
        return "t"

    outbox = make(on_sent=sys.exit, token=token)
    await say(outbox, "1", "2")
    await until(lambda: not len(outbox))
    assert node.stored == ["1", "2"]


async def test_a_clear_keeps_its_place(node, make):
    node.faults["1"] = "lost"
    outbox = make()
    await say(outbox, "1")
    clearing = asyncio.create_task(call(outbox._client.session("s").clear))
    await until(lambda: len(outbox) == 2)
    await say(outbox, "2")
    await call(outbox.clear, outbox._client.session("s"))
    node.faults.clear()
    await clearing
    await until(lambda: not len(outbox))
    assert node.stored == ["1", "clear", "2", "clear"]


@pytest.mark.parametrize("how", ["node", "session", "label"])
async def test_copies_are_bounded_and_erased(node, make, how, monkeypatch):
    monkeypatch.setattr(_refusals, "MOST_COPIES", 2)
    node.faults = {**dict.fromkeys("123", "409 session_ended"), "4": "410 session_erased"}
    outbox = make()
    await say(outbox, *"123")
    await until(lambda: not len(outbox))
    outbox.discard(outbox.refused()[1])
    assert [(one.message["content"], one.error.code) for one in outbox.refused()] == [("2", "session_ended")]
    if how == "node":
        await say(outbox, "4")
        await until(lambda: not len(outbox))
    elif how == "session":
        await call(outbox._client.session("s").erase)
    else:
        node.faults["s?missing=mark"] = "410 session_erased"
        await call(outbox._client.erase_label, "user=ann")
    assert outbox.refused() == []


async def test_a_message_stays_out_if_its_label_was_erased(node, make):
    node.faults["labels"], sent = "410 session_erased", []
    outbox = make(on_sent=sent.append)
    await say(outbox, "1", labels={"user": "ann"})
    await until(lambda: sent)
    assert (node.stored, sent[0].error.code, outbox.refused()) == ([], "session_erased", [])


@pytest.mark.parametrize("may_label", [True, False])
async def test_another_programs_erasure_drops_copies(node, make, may_label):
    node.faults["1"] = "409 session_ended"
    first = make()
    await say(first, "1", session="kept")
    await say(first, "1", session="erased")
    await until(lambda: not len(first))
    node.faults = {"/v1/spaces/default/sessions/erased/labels": "410 session_erased"}
    if not may_label:
        node.faults = {"labels": "403 scope_missing", "erased?missing=mark": "410 session_erased"}
    outbox = make()
    await say(outbox, "2", session="other")
    await until(lambda: len(outbox.refused()) < 2 and not outbox._busy())
    assert [one.session for one in outbox.refused()] == ["kept"]


async def test_missing_labels_are_added(node, make):
    node.labels, node.faults = {"user": "ann"}, {"sessions": "409 session_exists"}
    outbox = make()
    await say(outbox, "1", labels={"user": "bob", "shop": "1"})
    await until(lambda: not len(outbox))
    session, want = outbox._client.session("s"), {"user": "ann", "shop": "1", "till": "4"}
    assert (await call(session.open, labels={"user": "bob", "till": "4"}))["labels"] == want


@pytest.mark.parametrize("refusal", ["403 scope_missing", "413 too_large"])
async def test_labels_that_a_node_cannot_add_are_a_warning(node, make, caplog, refusal):
    node.labels, node.faults = {"user": "ann"}, {"sessions": "409 session_exists", "labels": refusal}
    outbox = make()
    session = outbox._client.session("s")
    await call(session.open, labels={"user": "ann"})
    assert "labels were not added" not in caplog.text
    assert (await call(session.open, labels={"guest": "yes"}))["labels"] == {"user": "ann"}
    await say(outbox, "1", labels={"guest": "yes"})
    await until(lambda: not len(outbox))
    assert (node.stored, outbox.refused(), caplog.text.count("labels were not added")) == (["1"], [], 2)


async def test_order_across_releases_workers_and_clock_steps(node, make, tmp_path, monkeypatch):
    (tmp_path / "lost+found").mkdir()
    for number in (9, 10):
        to = {"space": "default", "session": "s", "actor": "", "durability": ""}
        record = {"number": number, "message": {"id": f"m{number}", "content": str(number)}, **to}
        (tmp_path / f"{number}.json").write_bytes(_spool.encode(record))
    node.faults["9"] = "lost"
    one, other = make(), make()
    await say(one, "a")
    monkeypatch.setattr(_spool.time, "time_ns", lambda: 1)
    await say(other, "b")
    await say(one, "c")
    node.faults.clear()
    await until(lambda: not len(one))
    assert node.stored == ["9", "10", "a", "b", "c"]


async def test_a_live_worker_sends_what_a_dead_one_left(node, make, tmp_path):
    make()
    _spool.Spool(tmp_path).add({"id": "m", "content": "1"}, space="default", session="s", actor="", durability="")
    await until(lambda: node.stored)
    assert node.stored == ["1"]


def test_a_forked_worker_sends(node):
    program = f"""
import os
from causeway_sync import Client, Outbox, _outbox
_outbox.LAST_TRIES = 60
client = Client({node.url!r})
with Outbox(client) as outbox:
    if os.fork():
        os.wait()
    else:
        outbox.append(client.session("s"), dict(content="child"))
"""
    env = {**os.environ, "PYTHONPATH": str(Path(__file__).parents[1] / "src")}
    subprocess.run([sys.executable, "-c", program], env=env, check=True, timeout=120)
    assert node.stored == ["child"]


def test_a_dead_node_is_not_asked_for_each_session():
    schedule, asked = _schedule.Schedule(2), 0
    for number in range(1000):
        schedule.add(str(number))
    for now in range(10):
        while queue := schedule.take(now):
            asked += 1
            schedule.release(queue, now, failed=True)
    assert asked == _schedule.OUTAGE + 9
