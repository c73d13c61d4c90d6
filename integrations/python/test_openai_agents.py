import asyncio
import contextlib
import itertools
from types import SimpleNamespace
from typing import Any

import pytest
from agents import Agent, Runner, function_tool
from agents.memory import OpenAIResponsesCompactionSession, Session, SessionSettings
from agents.testing import ScriptedModel, assistant_message, function_call
from causeway_sync import AsyncClient, Client, Problem
from causeway_sync.openai_agents import CausewaySession

from conftest import EDGES, cut

CALL = {"type": "function_call", "call_id": "c1", "name": "find", "arguments": '{"who": "Ann"}', "id": "fc_1"}
ITEMS: list[Any] = [
    {"role": "user", "content": "Is my parcel here?"},
    {
        "role": "user",
        "content": [{"type": "input_text", "text": "And"}, {"type": "input_image", "image_url": "data:,"}],
    },
    {"type": "reasoning", "id": "rs_1", "summary": [], "encrypted_content": "x"},
    CALL,
    {**CALL, "call_id": "c2", "id": "__fake_id__"},
    {"type": "function_call_output", "call_id": "c1", "output": "shelf 3"},
    {"type": "function_call_output", "call_id": "c2", "output": "shelf 4"},
    {"type": "function_call_output", "call_id": "nobody", "output": "lost"},
    {"type": "web_search_call", "id": "ws_1", "status": "completed", "action": {"type": "search", "query": "x"}},
    {"type": "item_reference", "id": "msg_0"},
    {"type": "compaction", "id": "cmp_1", "encrypted_content": "y"},
    {
        "id": "msg_1",
        "type": "message",
        "role": "assistant",
        "status": "completed",
        "content": [{"type": "output_text", "text": "Yes", "annotations": []}],
    },
]


@pytest.fixture
def session(name: str) -> CausewaySession:
    return CausewaySession(name, Client(*EDGES))


async def test_items_come_back_equal(session: CausewaySession) -> None:
    assert isinstance(session, Session)
    assert await session.get_items() == []
    assert await session.pop_item() is None
    await session.clear_session()
    await session.add_items([])
    for item in ITEMS:
        await session.add_items([item])
    assert await session.get_items() == ITEMS
    await session.add_items(ITEMS)  # again, at once
    assert await session.get_items() == ITEMS * 2
    assert await session.get_items(3) == ITEMS[-3:]
    assert await session.get_items(0) == []
    session.session_settings = SessionSettings(limit=2)
    assert await session.get_items() == ITEMS[-2:]


async def test_items_of_any_type_go_back_to_responses(session: CausewaySession) -> None:
    items: list[Any] = [
        ITEMS[0],
        {"type": "compaction", "id": "cmp_1", "encrypted_content": "y"},
        ITEMS[2],
        {"type": "mcp_call", "id": "mcp_1", "server_label": "shop", "name": "find", "arguments": "{}", "output": "3"},
        {"type": "web_search_call", "id": "ws_1", "status": "completed", "action": {"type": "search", "query": "x"}},
        ITEMS[-1],
    ]
    for write in (session.add_items, session.replace_items):
        await write(items)
        assert await session.get_items() == items
        assert Client(EDGES[0]).session(session.session_id).for_model("responses")["messages"] == items


async def test_items_that_a_node_refuses_as_they_are(session: CausewaySession) -> None:
    items: list[Any] = [
        {"type": "future", "content": "no id says that this is an item"},
        {"type": "computer_call_output", "call_id": "nobody", "output": {}},
        {"type": "future", "id": None, "name": None, "version": 2},
    ]
    for item in items:
        await session.add_items([item])
    assert await session.get_items() == items


async def test_pop_and_clear(session: CausewaySession) -> None:
    await session.add_items(ITEMS)
    assert [await session.pop_item() for _ in range(3)] == ITEMS[:-4:-1]
    assert await session.get_items(1) == [ITEMS[-4]]
    await session.clear_session()
    assert await session.get_items() == []
    await session.add_items(ITEMS[:1])
    assert await session.get_items() == ITEMS[:1]


async def test_two_pop_at_once(session: CausewaySession) -> None:
    await session.add_items([{"role": "user", "content": str(i)} for i in range(8)])
    popped = await asyncio.gather(*(session.pop_item() for _ in range(8)))
    assert sorted(item["content"] for item in popped) == [str(i) for i in range(8)]
    assert await session.get_items() == []


async def test_what_others_write(session: CausewaySession) -> None:
    """Messages of other clients, in the forms that they have, come as items."""
    others = Client(EDGES[0]).session(session.session_id)
    others.open()
    others.append({"role": "user", "content": [{"type": "text", "text": "Hello"}]})
    others.append({"role": "assistant", "content": "I look", "tool_calls": [{"id": "c", "name": "f", "arguments": {}}]})
    others.append({"role": "tool", "tool_call_id": "c", "content": "3"})
    assert await session.get_items() == [
        {"role": "user", "content": "Hello"},
        {"role": "assistant", "content": "I look"},
        {"type": "function_call", "call_id": "c", "name": "f", "arguments": "{}"},
        {"type": "function_call_output", "call_id": "c", "output": "3"},
    ]


async def test_runner(name: str) -> None:
    """An agent goes on at another edge with what it was told and found at the first."""

    @function_tool
    def find(who: str) -> str:
        return f"{who}: shelf 3"

    model = ScriptedModel(
        [
            [function_call("find", {"who": "Ann"}, call_id="c1")],
            [assistant_message("On shelf 3.")],
            [assistant_message("Bye.")],
        ]
    )
    agent = Agent(name="till", model=model, tools=[find])
    async with AsyncClient(*EDGES) as client:
        session = CausewaySession(name, client)
        assert (await Runner.run(agent, "Where is it?", session=session)).final_output == "On shelf 3."
        with cut("doors/edge-1"):
            assert (await Runner.run(agent, "Thanks", session=session)).final_output == "Bye."
        page = await client.session(name).for_model("openai")
    assert [item.get("type", item.get("role")) for item in model.last_call.input] == [
        "user",
        "function_call",
        "function_call_output",
        "message",
        "user",
    ]
    assert [message["role"] for message in page["messages"]] == [
        "user",
        "assistant",
        "tool",
        "assistant",
        "user",
        "assistant",
    ]


async def test_two_sites(name: str) -> None:
    """Turns that were written at sites that were apart are all there, each site's together, the same at both."""
    sessions = [CausewaySession(name, Client(edge)) for edge in EDGES]
    await sessions[0].add_items([{"role": "user", "content": "0"}])
    await until([1, 1], sessions)
    with cut("links/edge-1"):
        for text in "ab":
            for at, session in enumerate(sessions):
                await session.add_items([{"role": "user", "content": f"{text}{at}"}])
    one, two = await until([5, 5], sessions)
    assert one == two
    assert [item["content"] for item in one] in (["0", "a0", "b0", "a1", "b1"], ["0", "a1", "b1", "a0", "b0"])


async def until(sizes: list[int], sessions: list[CausewaySession]) -> list[list[Any]]:
    """Waits until the histories are so long."""
    async with asyncio.timeout(60):
        while True:
            found = [await session.get_items() for session in sessions]
            if [len(items) for items in found] == sizes:
                return found
            await asyncio.sleep(0.05)


def lines(count: int) -> list[Any]:
    return [{"role": "assistant" if at % 2 else "user", "content": f"Line {at}"} for at in range(count)]


async def test_any_number_and_size_of_items(session: CausewaySession) -> None:
    items = [*lines(10_050), CALL, {"type": "function_call_output", "call_id": "c1", "output": "page " * 700_000}]
    await session.add_items(items)
    assert await session.get_items() == items


async def test_many_items_are_one_commit(session: CausewaySession) -> None:
    with pytest.raises(Problem):
        await session.add_items([*lines(10_050), {"role": "r" * 1000, "content": "refused"}])
    assert await session.get_items() == []
    await session.add_items(lines(1))
    await session.replace_items(lines(10_050))
    assert await session.get_items() == lines(10_050)


class Killed(BaseException):
    """Ends a worker: the SDK does not catch it, so it puts nothing back."""


class Doomed(AsyncClient):
    """The client of a worker that is killed after so many writes."""

    writes = 0

    async def _do(self, step: Any) -> Any:
        if self.writes == 0:
            raise Killed
        self.writes -= step.call.method != "GET"
        return await super()._do(step)


async def compact(session: CausewaySession, output: list[Any]) -> None:
    async def answer(**_: Any) -> Any:
        return SimpleNamespace(output=output, usage=None)

    model: Any = SimpleNamespace(responses=SimpleNamespace(compact=answer))
    await OpenAIResponsesCompactionSession("any", session, client=model, compaction_mode="input").run_compaction(
        {"force": True}
    )


@pytest.mark.parametrize("length", [32, 128])  # a node cannot clear a session with the longer name
async def test_compaction_leaves_the_old_or_the_new_history(name: str, length: int) -> None:
    id = name.ljust(length, "x")
    old, new = lines(600), [*lines(600)[::2], {"type": "compaction", "id": "cmp_1", "encrypted_content": "y"}]
    session = CausewaySession(id, Client(EDGES[0]))
    await session.add_items(old)
    with pytest.raises(Problem):
        await compact(session, [*new, {"role": "", "content": "no node takes this"}])
    assert await session.get_items() == old
    for writes in itertools.count(1):
        async with Doomed(EDGES[0]) as client:
            client.writes = writes
            with contextlib.suppress(Killed):
                await compact(CausewaySession(id, client), new)
                break
        assert await session.get_items() in (old, new)
    assert await session.get_items() == new


@pytest.mark.parametrize("rollback", [None, 100])
@pytest.mark.parametrize("mode", ["input", "previous_response_id"])
async def test_compaction_loses_no_message_of_another_writer(
    session: CausewaySession, name: str, mode: Any, rollback: int | None
) -> None:
    """One wrapper lives through several turns. It replaces what the last turn saw, and keeps what came later."""
    staff, model = Client(*EDGES).session(name), ScriptedModel([[assistant_message("Yes.")] for _ in range(2)])

    async def summarise(**asked: Any) -> Any:
        staff.append({"role": "user", "content": "during"})
        seen = asked.get("input") or model.last_call.input
        summary = " ".join(item["content"] for item in seen if item["role"] == "user")
        return SimpleNamespace(output=[{"role": "user", "content": summary}], usage=None)

    client: Any = SimpleNamespace(responses=SimpleNamespace(compact=summarise))
    wrapper = OpenAIResponsesCompactionSession(
        name, session, client=client, compaction_mode=mode, max_rollback_items=rollback
    )
    for question, note in (("first", "between"), ("second", "after")):
        await Runner.run(Agent(name="till", model=model), question, session=wrapper)
        staff.append({"role": "user", "content": note})
    await wrapper.run_compaction({"force": True, "response_id": "resp_2"})
    summary = "first between second after" if mode == "input" else "first between second"
    assert [message["content"] for message in staff.messages()] == [summary, "after", "during"]


async def test_an_item_that_no_node_takes_is_refused(name: str) -> None:
    """The node closes the connection early, which must not look like a node that is away."""
    async with AsyncClient(EDGES[0]) as client:
        session = CausewaySession(name, client)
        with pytest.raises(Problem, match="too_large"):
            await session.add_items([{"role": "user", "content": "x" * 80_000_000}])
        await session.add_items(lines(1))
        assert await session.get_items() == lines(1)


async def test_a_run_that_ends_after_an_erasure_stores_nothing(session: CausewaySession, name: str) -> None:
    client = Client(*EDGES)

    @function_tool
    def erase() -> str:
        client.session(name).erase()
        return "done"

    async def run(question: str, *answers: Any) -> None:
        agent = Agent(name="shop", model=ScriptedModel([[answer] for answer in answers]), tools=[erase])
        await Runner.run(agent, question, session=session)

    await run("I have asthma", assistant_message("I see."))
    before = await session.get_items()
    with pytest.raises(Problem, match="session_erased"):
        await run("And hay fever", function_call("erase", {}, call_id="c1"), assistant_message("Both noted."))
    with pytest.raises(Problem, match="session_erased"):
        await session.add_items(before)
    for items in (before[1:], before + before):
        with pytest.raises(Problem, match="session_erased"):
            await CausewaySession(name, client).add_items(items)
    assert await session.get_items() == []
    with pytest.raises(Problem, match="session_erased"):
        await session.replace_items(before)
    with pytest.raises(Problem, match="session_erased"):
        await session.add_items([{"type": "compaction", "encrypted_content": "asthma"}])
    await run("Hello", assistant_message("Hello."))
    greeting = await session.get_items()
    assert [item["role"] for item in greeting] == ["user", "assistant"]
    client.session(name).erase()
    await CausewaySession(name, client).add_items(greeting)  # a program that only records its turns
    assert await session.get_items() == greeting


async def test_a_replacement_leaves_what_was_not_read(session: CausewaySession, name: str) -> None:
    await session.add_items([{"role": "user", "content": word} for word in ("old", "kept")])
    read, other = await session.get_items(), Client(*EDGES).session(name)
    kept = other.tail(1)[0]["id"]
    other.append({"role": "user", "content": "unread"})
    other.patch({"cart": 1})
    await session.replace_items([{"role": "user", "content": "summary"}, read[1]])
    assert [message["content"] for message in other.messages()] == ["summary", "kept", "unread"]
    assert (other.message(kept)["content"], other.document()["context"]) == ("kept", {"cart": 1})


async def test_a_replacement_does_not_undo_a_redaction(session: CausewaySession, name: str) -> None:
    await session.add_items([{"id": word, "role": "user", "content": word} for word in ("secret", "kept", "popped")])
    before = await session.get_items()
    Client(*EDGES).call("DELETE", f"/v1/spaces/default/sessions/{name}/messages/secret")
    with pytest.raises(Problem, match="message_redacted"):
        await session.replace_items(before)
    again = await session.get_items()
    await session.pop_item()
    await session.replace_items(again)
    assert await session.get_items() == before[1:]
