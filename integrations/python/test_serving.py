"""Streams, serving and takeover at two real edges. Each test serves only the sessions with its own label."""

import asyncio
import threading
import time
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager, suppress
from typing import Any

import pytest
from causeway_sync import (
    AsyncClient,
    AsyncSession,
    AsyncTurn,
    Client,
    Problem,
    Stopped,
    Turn,
    _conversation,
    _serve,
    missed_takeover,
    taken_over,
)

from conftest import EDGES, cut

LONG = 600  # seconds that no test waits out


@pytest.fixture
async def chat(name: str) -> AsyncIterator[list[AsyncSession]]:
    """One session, at each edge."""
    async with AsyncClient(EDGES[0]) as one, AsyncClient(EDGES[1]) as two:
        await one.session(name).open(labels={"test": name})
        await anext(two.session(name).follow())
        yield [one.session(name), two.session(name)]


@asynccontextmanager
async def agent(edge: int, test: str, handler: Any, **options: Any) -> AsyncIterator[None]:
    async with AsyncClient(EDGES[edge]) as client, asyncio.timeout(60):
        task = asyncio.create_task(client.serve(handler, label=f"test={test}", **options))
        try:
            yield
        finally:
            task.cancel()
            with suppress(asyncio.CancelledError):
                await task


async def heard(session: AsyncSession, fits: Callable[[Any], Any], times: int = 1) -> Any:
    async with asyncio.timeout(60):
        async for event in session.listen():
            if fits(found := event[event["type"]]) and not (times := times - 1):
                return found


async def stored(session: AsyncSession, id: str) -> Any:
    return (await heard(session, lambda change: change.get("message", {}).get("id") == id))["message"]


async def ask(session: AsyncSession, id: str) -> None:
    await session.append({"id": id, "role": "user", "content": id})


async def ids(session: AsyncSession) -> list[str]:
    return [message["id"] async for message in session.messages()]


async def echo(turn: AsyncTurn) -> None:
    turn.write("re " + turn.question["content"])


def test_a_late_listener_at_another_site_gets_the_whole_stream(name: str) -> None:
    with Client(EDGES[0]) as one, Client(EDGES[1]) as two:
        here = one.session(name)
        here.open()
        with here.answer(id="a") as answer:
            answer.write("On 😀 ")
            next(event for event in here.listen() if event["type"] == "signal")
            texts = (event["signal"]["text"] for event in two.session(name).listen() if event["type"] == "signal")
            assert next(texts) == "On 😀 "
            answer.write("shelf 3")
            assert next(texts) == "On 😀 shelf 3"
        with pytest.raises(KeyError), here.answer() as broken:
            broken.write("never")
            assert next(texts) == "never"
            raise KeyError
        assert next(texts) == ""
        assert [message["content"] for message in here.messages()] == ["On 😀 shelf 3"]
        here.edit_message("a", "On shelf 4", metadata={"n": 1})
        assert (here.message("a")["content"], here.message("a")["metadata"]) == ("On shelf 4", {"n": 1})
        assert here.clear()["message_count"] == 0


async def test_a_stream_goes_on_at_the_next_node(chat: list[AsyncSession], name: str) -> None:
    async with AsyncClient(*EDGES) as client, client.session(name).answer(id="a") as answer:
        answer.write("one ")
        await heard(chat[1], lambda signal: signal.get("text") == "one ")
        with cut("doors/edge-1"):
            answer.write("two")
            await heard(chat[1], lambda signal: signal.get("text") == "one two")
    assert (await stored(chat[1], "a"))["content"] == "one two"


async def test_the_asking_site_answers_and_a_restart_repeats_nothing(chat: list[AsyncSession], name: str) -> None:
    runs = []

    async def handler(turn: AsyncTurn) -> str:
        runs.append(turn.question["id"])
        return "yes"

    for edge, first, second in [(0, "q1", "q2"), (1, "q3", "q4")]:
        await ask(chat[edge], first)
        async with agent(0, name, handler, name="0", grace=LONG), agent(1, name, handler, name="1", grace=LONG):
            await ask(chat[edge], second)
            assert (await stored(chat[1 - edge], f"answer-to-{second}"))["actor"] == str(edge)
    assert runs == ["q1", "q2", "q3", "q4"]


async def test_old_questions_stay(chat: list[AsyncSession], name: str) -> None:
    old = {"message": {"id": "old", "role": "user", "content": "?"}, "record": {"at": "2020-01-01T00:00:00Z"}}
    await chat[0]._client.call("POST", f"/v1/spaces/default/sessions/{name}/import", {"messages": [old]})
    async with agent(0, name, echo):
        await ask(chat[0], "q")
        await stored(chat[0], "answer-to-q")
    assert await ids(chat[0]) == ["old", "q", "answer-to-q"]


@pytest.mark.parametrize("dead", [0, 1])
async def test_another_agent_continues(chat: list[AsyncSession], name: str, dead: int) -> None:
    async def hangs(turn: AsyncTurn) -> None:
        turn.write("first")
        await asyncio.sleep(LONG)

    async def continues(turn: AsyncTurn) -> None:
        turn.write("second")
        await heard(chat[dead], lambda signal: signal.get("text") == "second")

    async with agent(dead, name, hangs, patience=0.3):
        await ask(chat[dead], "q")
        await heard(chat[dead], lambda change: change.get("type") == "claim", times=3)  # it is renewed
    async with agent(1 - dead, name, continues, grace=0.1, patience=0.3):
        assert (await stored(chat[dead], "answer-to-q"))["content"] == "second"


async def test_two_sites_that_answer_during_a_cut_leave_one_message(chat: list[AsyncSession], name: str) -> None:
    async def other(turn: AsyncTurn) -> str:
        return "other"

    await ask(chat[0], "q")
    await stored(chat[1], "q")
    with cut("links/edge-1"):
        async with agent(0, name, echo), agent(1, name, other, grace=0.1):
            for site, session in enumerate(chat):
                await stored(session, "answer-to-q")
                await session.append({"id": f"end-{site}", "role": "system", "content": "."})
    await stored(chat[0], "end-1")
    await stored(chat[1], "end-0")
    assert sorted(await ids(chat[0])) == ["answer-to-q", "end-0", "end-1", "q"]
    assert len({(await session.message("answer-to-q"))["content"] for session in chat}) == 1


async def test_the_answer_of_a_cut_off_agent_is_marked(chat: list[AsyncSession], name: str) -> None:
    here, there = chat
    async with agent(0, name, echo):
        with cut("links/edge-1"):
            await ask(here, "before")
            await stored(here, "answer-to-before")
            assert taken_over(await there.take_over("Ann"))["by"] == "Ann"
            await ask(here, "during")
            await stored(here, "answer-to-during")
        await stored(there, "answer-to-during")
        await there.append({"id": "ann", "role": "assistant", "content": "Hello", "metadata": {"human": True}})
        await stored(here, "ann")
        await ask(here, "waits")
        document = await there.hand_back("Ann")
        await stored(there, "answer-to-waits")
    assert [m["id"] async for m in there.messages() if missed_takeover(m, document)] == ["answer-to-during"]


async def test_a_takeover_that_has_ended_stops_the_answer_too(chat: list[AsyncSession], name: str) -> None:
    async def handler(turn: AsyncTurn) -> str:
        if "takeovers" not in turn.document["context"]:
            at = "2026-01-01T00:00:00Z"
            await chat[0].patch({"takeovers": {"brief": {"by": "Ann", "from": at, "until": at}}})
            await asyncio.Event().wait()
        return "again"

    async with agent(0, name, handler):
        await ask(chat[0], "q")
        await stored(chat[0], "answer-to-q")
    assert (await chat[0].message("answer-to-q"))["content"] == "again"


@pytest.mark.parametrize("act", ["take_over", "erase", "clear"])
async def test_a_blocking_handler_is_stopped(chat: list[AsyncSession], name: str, act: str) -> None:
    stop, stopped = threading.Event(), threading.Event()

    def handler(turn: Turn) -> str:
        with suppress(Stopped):
            while True:
                turn.write("word ")
                time.sleep(0.02)
        stopped.set()
        return "too late"

    with Client(EDGES[0]) as client:
        serving = asyncio.create_task(
            asyncio.to_thread(client.serve, handler, stop=stop, label=f"test={name}", patience=LONG)
        )
        try:
            await ask(chat[0], "q")
            await stored(chat[1], "q")
            await heard(chat[1], lambda signal: signal.get("text"))
            await getattr(chat[1], act)()
            assert await asyncio.to_thread(stopped.wait, 60)
        finally:
            stop.set()
            await serving
    with pytest.raises(Problem, match=r"message_not_found|session_erased"):
        await chat[0].message("answer-to-q")


@pytest.mark.parametrize("blocking", [False, True])
async def test_a_handler_hands_over_to_a_person(chat: list[AsyncSession], name: str, blocking: bool) -> None:
    here, stop, runs = chat[0], threading.Event(), []

    async def handler(turn: AsyncTurn) -> None:
        runs.append(asked := turn.question["id"])
        if asked != "next":
            await turn.session.take_over()
            await asyncio.sleep(0.3)  # the helper learns of the takeover
        if asked != "silent":
            turn.write("A colleague will come.")

    def in_thread(turn: Turn) -> None:
        runs.append(asked := turn.question["id"])
        if asked != "next":
            turn.session.take_over()
            time.sleep(0.3)
        if asked != "silent":
            turn.write("A colleague will come.")

    with Client(EDGES[0]) as client:
        async with AsyncClient(EDGES[0]) as other:
            options: Any = {"stop": stop, "label": f"test={name}", "patience": LONG}
            serving = asyncio.create_task(
                asyncio.to_thread(client.serve, in_thread, **options) if blocking else other.serve(handler, **options)
            )
            try:
                for count, question in enumerate(["help", "silent"], 1):
                    await ask(here, question)
                    await heard(here, lambda change: change.get("type") == "complete", count)
                    assert taken_over(await here.document())
                    document = await here.hand_back("Ann")
                await ask(here, "next")
                await stored(here, "answer-to-next")
            finally:
                stop.set()
                await serving
    answer = await here.message("answer-to-help")
    assert (answer["content"], missed_takeover(answer, document)) == ("A colleague will come.", False)
    assert runs == ["help", "silent", "next"]


async def test_handlers_that_fail_or_store(
    chat: list[AsyncSession], name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_conversation, "RETRY_PAUSE", 0.01)
    runs = []

    async def handler(turn: AsyncTurn) -> None:
        runs.append(asked := turn.question["id"])
        if asked != "silent":
            turn.write("words")
        if asked == "broken" or (asked == "flaky" and turn.attempt == 1):
            raise KeyError(asked)
        if asked in ("same", "own"):
            await turn.session.append(
                {"id": turn.id if asked == "same" else "mine", "role": "assistant", "content": "."}
            )

    for count, question in enumerate(["broken", "silent", "flaky", "same", "own"], 1):
        async with agent(0, name, handler):
            await ask(chat[0], question)
            await heard(chat[0], lambda change: change.get("type") == "complete", count)
    assert runs == ["broken"] * 3 + ["silent", "flaky", "flaky", "same", "own"]
    assert await ids(chat[0]) == [
        "broken",
        "silent",
        "flaky",
        "answer-to-flaky",
        "same",
        "answer-to-same",
        "own",
        "mine",
    ]
    assert (await chat[0].message("answer-to-flaky"))["content"] == "words"


async def test_more_conversations_than_fit_in_memory(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_serve, "MOST_CONVERSATIONS", 2)
    async with AsyncClient(EDGES[0]) as client, agent(0, name, echo, concurrency=1):
        sessions = [client.session(f"{name} {i}") for i in range(10)]
        for session in sessions:
            await session.open(labels={"test": name})
            await ask(session, "q")
        for session in sessions:
            assert (await stored(session, "answer-to-q"))["content"] == "re q"


async def test_many_async_handlers_run_at_once_by_default(name: str) -> None:
    everyone = asyncio.Barrier(40)

    async def handler(turn: AsyncTurn) -> None:
        await echo(turn)
        await everyone.wait()

    async with AsyncClient(EDGES[0]) as client, agent(0, name, handler):
        sessions = [client.session(f"{name} {i}") for i in range(everyone.parties)]
        for session in sessions:
            await session.open(labels={"test": name})
            await ask(session, "q")
        for session in sessions:
            assert (await stored(session, "answer-to-q"))["content"] == "re q"
