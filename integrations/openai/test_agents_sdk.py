"""The three ways in which the OpenAI Agents SDK keeps a history at a server, and our adapters on such a history."""

import json
from collections.abc import AsyncIterator
from contextlib import nullcontext
from typing import Any
from urllib.request import Request, urlopen

import pytest
import pytest_asyncio
from agents import (
    Agent,
    GuardrailFunctionOutput,
    OpenAIConversationsSession,
    OpenAIResponsesModel,
    OutputGuardrail,
    OutputGuardrailTripwireTriggered,
    Runner,
    function_tool,
)
from causeway_sync import AsyncClient
from causeway_sync.openai_agents import CausewaySession
from openai import AsyncOpenAI, OpenAI

from conftest import EDGES, TOKEN, TOOL_TURN, URLS, kinds

pytestmark = pytest.mark.asyncio


@function_tool
def stock(article: str) -> str:
    """Tells how many of an article are left."""
    return "seven"


@pytest_asyncio.fixture
async def sdk() -> AsyncIterator[AsyncOpenAI]:
    async with AsyncOpenAI(base_url=URLS[0], api_key=TOKEN, max_retries=0, timeout=60) as made:
        yield made


@pytest.fixture
def agent(sdk: AsyncOpenAI, model: str) -> Agent:
    return Agent(name="clerk", instructions="Be brief", tools=[stock], model=OpenAIResponsesModel(model, sdk))


async def second_turn(agent: Agent, **history: Any) -> None:
    """Streams a turn, and checks that the model got the first turn exactly once."""
    run = Runner.run_streamed(agent, "two", **history)
    events = [event.data async for event in run.stream_events() if event.type == "raw_response_event"]
    assert "".join(e.delta for e in events if e.type == "response.output_text.delta") == run.final_output
    assert 'said: "one", "two".' in run.final_output
    assert 'Tool results: "seven", "seven".' in run.final_output


async def test_conversation_id(agent: Agent, client: OpenAI, conversation: str) -> None:
    await Runner.run(agent, "one", conversation_id=conversation)
    await second_turn(agent, conversation_id=conversation)
    assert kinds(client, conversation) == 2 * TOOL_TURN


@pytest.mark.parametrize("chained", [False, True])
async def test_previous_response_id(agent: Agent, chained: bool) -> None:
    first = await Runner.run(agent, "one", auto_previous_response_id=chained)
    await second_turn(agent, previous_response_id=first.last_response_id)


async def test_conversations_session(agent: Agent, sdk: AsyncOpenAI, client: OpenAI, conversation: str) -> None:
    session = OpenAIConversationsSession(conversation_id=conversation, openai_client=sdk)
    await Runner.run(agent, "one", session=session)
    await second_turn(agent, session=session)
    assert (await session.pop_item())["role"] == "assistant"
    assert kinds(client, conversation) == (2 * TOOL_TURN)[:-1]
    await session.clear_session()
    assert await session.get_items() == []


async def test_our_adapter_continues_a_conversation(agent: Agent, conversation: str) -> None:
    await Runner.run(agent, "one", conversation_id=conversation)
    async with AsyncClient(EDGES[0], token=TOKEN) as node:
        session = CausewaySession(conversation, node)
        assert [item.get("role") or item["type"] for item in await session.get_items()] == TOOL_TURN
        (last,) = await session.get_items(limit=1)
        assert "seven" in last["content"][0]["text"]
        assert await session.pop_item() == last
        await second_turn(agent, session=session)


@pytest.mark.parametrize("fails", [False, True])
async def test_our_adapter_stores_a_conversation_once(agent: Agent, model: str, fails: bool) -> None:
    person = f"patient{model}{fails}"
    if fails:
        agent.output_guardrails = [OutputGuardrail(lambda *_: GuardrailFunctionOutput(None, tripwire_triggered=True))]
        agent.tools = []
    async with AsyncClient(EDGES[0], token=TOKEN) as node:
        session = CausewaySession(person, node, labels={"user": person})
        for question in (f"I am {person}", "two"):
            with pytest.raises(OutputGuardrailTripwireTriggered) if fails else nullcontext():
                await Runner.run(agent, question, session=session)
    assert {hit["session"] for hit in call("search", {"query": person})["hits"]} == {person}
    assert listed(f"chain.copy_of={person}")
    call("erasures", {"label": f"user={person}"})
    assert not listed(f"chain.copy_of={person}")
    assert call("search", {"query": person})["hits"] == []


def call(path: str, body: dict[str, str] | None = None) -> Any:
    data = json.dumps(body).encode() if body else None
    headers = {"Authorization": f"Bearer {TOKEN}", "Content-Type": "application/json"}
    with urlopen(Request(f"{EDGES[0]}/v1/spaces/default/{path}", data, headers)) as answer:
        return json.load(answer)


def listed(label: str) -> Any:
    return call(f"sessions?label={label}")["sessions"]
