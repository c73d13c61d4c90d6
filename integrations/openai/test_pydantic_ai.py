"""Pydantic AI, with the history at the node."""

import asyncio

import pytest
from openai import AsyncOpenAI, OpenAI
from pydantic_ai import Agent
from pydantic_ai.models.openai import OpenAIResponsesModel, OpenAIResponsesModelSettings
from pydantic_ai.providers.openai import OpenAIProvider

from conftest import TOKEN, TOOL_TURN, URLS, kinds


def stock(article: str) -> str:
    """Tells how many of an article are left."""
    return "seven"


async def two_turns(model: str, settings: OpenAIResponsesModelSettings, pass_history: bool) -> None:
    async with AsyncOpenAI(base_url=URLS[0], api_key=TOKEN, max_retries=0, timeout=60) as sdk:
        provider = OpenAIProvider(openai_client=sdk)
        agent = Agent(OpenAIResponsesModel(model, provider=provider), tools=[stock], model_settings=settings)
        first = await agent.run("one")
        async with agent.run_stream("two", message_history=first.all_messages() if pass_history else None) as run:
            text = "".join([delta async for delta in run.stream_text(delta=True)])
    assert text.endswith('said: "one", "two". Tool results: "seven", "seven".')


def test_conversation(client: OpenAI, model: str, conversation: str) -> None:
    asyncio.run(two_turns(model, {"openai_conversation_id": conversation}, pass_history=False))
    assert kinds(client, conversation) == 2 * TOOL_TURN


@pytest.mark.parametrize("settings", [{}, {"openai_previous_response_id": "auto"}])
def test_message_history(model: str, settings: OpenAIResponsesModelSettings) -> None:
    asyncio.run(two_turns(model, settings, pass_history=True))
