"""The calls for staff, and erasure in all spaces."""

import pytest
from causeway_sync import AsyncClient, AsyncTurn, Client, Problem, taken_over, unanswered

from conftest import EDGES, cut
from test_serving import agent, ask, heard, stored


def test_staff_work_at_a_cut_off_site(name: str) -> None:
    with Client(EDGES[0], actor="Ann") as client, cut("links/edge-1"):

        def reasons() -> list[str]:
            listed = client.waiting_sessions(limit=1000)["waiting"]
            return sorted(reason for one in listed if one["id"] == name for reason in one["reasons"])

        chat = client.session(name)
        chat.open(context={"causeway_unanswered": {"q": {"reason": "failed"}}})
        chat.append({"id": "q", "role": "user", "content": "Hello?"})
        chat.set_waiting("failed", True)
        assert taken_over(chat.take_over())["by"] == "Ann"
        assert reasons() == ["failed", "handoff"]
        assert unanswered(asked := chat.ask_again()) == [{"question": "q", "reason": "failed", "retrying": True}]
        assert chat.ask_again("q")["context"] == asked["context"]
        with pytest.raises(Problem, match="message_not_found"):
            chat.ask_again("wrong")
        chat.reply("This is Ann.")
        assert (reasons(), unanswered(chat.document())) == ([], [])
        chat.take_over()
        chat.hand_back()
        assert reasons() == []


async def test_a_failure_during_a_cut_is_retried_once_from_another_site(name: str) -> None:
    attempts = []

    async def handler(turn: AsyncTurn) -> str:
        attempts.append(turn.attempt)
        if len(attempts) <= 3:
            raise ConnectionError("the model is away")
        return "At last"

    async with AsyncClient(EDGES[0]) as shop, AsyncClient(EDGES[1]) as office, agent(0, name, handler):
        here, there = shop.session(name), office.session(name)
        with cut("links/edge-1"):
            await here.open(labels={"test": name})
            await ask(here, "q")
            await heard(here, lambda change: change.get("labels") == {"waiting.failed": "yes"})
        await heard(there, lambda change: change.get("labels") == {"waiting.failed": "yes"})
        async with agent(1, name, handler):
            await there.ask_again()
            await stored(there, "answer-to-q")
            await heard(there, lambda change: change.get("labels") == {"waiting.failed": None})
        assert (attempts, unanswered(await there.document())) == ([1, 2, 3, 1], [])


def test_a_takeover_holds_if_its_label_is_refused(name: str, caplog: pytest.LogCaptureFixture) -> None:
    with Client(EDGES[0]) as client:
        chat = client.session(name)
        chat.open(labels={f"full-{i}": "yes" for i in range(64)})
        for by in ("Ann", "Bob"):
            assert taken_over(chat.take_over(by))
    assert caplog.text.count("refuses the label") == 1


async def test_erase_everywhere(name: str) -> None:
    async with AsyncClient(EDGES[0]) as client:
        await client.session(name).open(labels={"user": name})
        done = await client.erase_label_everywhere(f"user={name}")
    assert sum(space["sessions"] for space in done["spaces"]) == 1
    assert done["not_covered"]  # an edge was asked
