"""Ordinary programs, one for each Python row of the table that clients_test.go makes.

Each input line asks for a turn, and each output line has its text or its error. The programs find the node in
OPENAI_BASE_URL. Their only setting is the user's name, in the chats that have one.
"""

from __future__ import annotations

import asyncio
import json
import sys
import traceback
from collections.abc import Awaitable, Callable
from functools import partial
from typing import Any

import agents
import litellm
import pydantic_ai
from langchain.agents import create_agent
from langchain_openai import ChatOpenAI
from openai import AsyncOpenAI

Ask = Callable[[str, bool], Awaitable[str]]  # takes a question, and whether to stream the answer
Settings = dict[str, str]

RULES = "Be brief"
FUNCTION = {
    "name": "stock",
    "strict": True,
    "parameters": {
        "type": "object",
        "properties": {"article": {"type": "string"}},
        "required": ["article"],
        "additionalProperties": False,
    },
}


def stock(article: str) -> str:
    """Tells how many of an article are left."""
    return f"seven {article}"


def sdk_responses(model: str, user: Settings) -> Ask:
    client, history = AsyncOpenAI(), []
    request = {"model": model, "instructions": RULES, "tools": [{"type": "function", **FUNCTION}], **user}

    async def ask(question: str, stream: bool) -> str:
        history.append({"role": "user", "content": question})
        while True:
            if stream:
                async with client.responses.stream(input=history, **request) as events:
                    text = "".join([e.delta async for e in events if e.type == "response.output_text.delta"])
                    response = await events.get_final_response()
            else:
                response = await client.responses.create(input=history, **request)
                text = response.output_text
            history.extend(response.output)
            calls = [item for item in response.output if item.type == "function_call"]
            if not calls:
                return text
            for call in calls:
                result = stock(**json.loads(call.arguments))
                history.append({"type": "function_call_output", "call_id": call.call_id, "output": result})

    return ask


def chat_loop(complete: Callable[..., Awaitable[Any]], model: str, user: Settings) -> Ask:
    history = [{"role": "system", "content": RULES}]
    request = {"model": model, "tools": [{"type": "function", "function": FUNCTION}], **user}

    async def ask(question: str, stream: bool) -> str:
        history.append({"role": "user", "content": question})
        while True:
            message = (await complete(stream, messages=history, **request)).choices[0].message
            history.append(message)
            if not message.tool_calls:
                return message.content
            for call in message.tool_calls:
                result = stock(**json.loads(call.function.arguments))
                history.append({"role": "tool", "tool_call_id": call.id, "content": result})

    return ask


async def sdk_completion(stream: bool, **request: Any) -> Any:
    async with AsyncOpenAI() as client:
        if not stream:
            return await client.chat.completions.create(**request)
        async with client.chat.completions.stream(**request) as events:
            return await events.get_final_completion()


async def litellm_completion(stream: bool, **request: Any) -> Any:
    answer = await litellm.acompletion(stream=stream, **request)
    return litellm.stream_chunk_builder([chunk async for chunk in answer]) if stream else answer


def agents_sdk(model: str, user: Settings, session: agents.Session | None = None, hosted: bool = False) -> Ask:
    tools = [agents.WebSearchTool() if hosted else agents.function_tool(stock)]
    agent = agents.Agent(name="clerk", instructions=RULES, tools=tools, model=model)
    config = agents.RunConfig(model_settings=agents.ModelSettings(extra_args=user)) if user else None
    history = []

    async def ask(question: str, stream: bool) -> str:
        given = question if session else [*history, {"role": "user", "content": question}]
        if stream:
            run = agents.Runner.run_streamed(agent, given, session=session, run_config=config)
            events = [event.data async for event in run.stream_events() if event.type == "raw_response_event"]
            text = "".join(e.delta for e in events if e.type == "response.output_text.delta")
        else:
            run = await agents.Runner.run(agent, given, session=session, run_config=config)
            text = run.final_output
        history[:] = run.to_input_list()
        return text

    return ask


def agents_conversation(model: str, user: Settings) -> Ask:
    return agents_sdk(model, user, agents.OpenAIConversationsSession())


def agents_compaction(model: str, user: Settings) -> Ask:
    return agents_sdk(model, user, agents.OpenAIResponsesCompactionSession("chat", agents.SQLiteSession("chat")))


def langchain(model: str, user: Settings, **options: bool) -> Ask:
    agent = create_agent(ChatOpenAI(model=model, model_kwargs=user, **options), [stock], system_prompt=RULES)
    history = []

    async def ask(question: str, stream: bool) -> str:
        state, text = {"messages": [*history, ("user", question)]}, ""
        if not stream:
            history[:] = (await agent.ainvoke(state))["messages"]
            return history[-1].text
        async for mode, data in agent.astream(state, stream_mode=["messages", "values"]):
            if mode == "values":
                history[:] = data["messages"]
            elif data[0].type == "AIMessageChunk":
                text += data[0].text
        return text

    return ask


def pydantic(model: str, user: Settings) -> Ask:
    settings = {"openai_user": user["user"]} if user else None
    agent = pydantic_ai.Agent(f"openai:{model}", instructions=RULES, tools=[stock], model_settings=settings)
    history = []

    async def ask(question: str, stream: bool) -> str:
        if stream:
            async with agent.run_stream(question, message_history=history) as run:
                text = "".join([delta async for delta in run.stream_text(delta=True)])
        else:
            run = await agent.run(question, message_history=history)
            text = run.output
        history[:] = run.all_messages()
        return text

    return ask


PROGRAMS = {
    "responses": sdk_responses,
    "chat": partial(chat_loop, sdk_completion),
    "agents": agents_sdk,
    "agents-conversation": agents_conversation,
    "agents-compaction": agents_compaction,
    "agents-search": partial(agents_sdk, hosted=True),
    "langchain": langchain,
    "langchain-responses": partial(langchain, use_responses_api=True),
    "pydantic": pydantic,
    "litellm": partial(chat_loop, litellm_completion),
}


async def main() -> None:
    answers, sys.stdout = sys.stdout, sys.stderr  # some libraries print advice
    chats: dict[str, Ask] = {}
    while line := await asyncio.to_thread(sys.stdin.readline):
        turn = json.loads(line)
        try:
            if turn["chat"] not in chats:
                user = {"user": turn["user"]} if turn["user"] else {}
                chats[turn["chat"]] = PROGRAMS[turn["program"]](turn["model"], user)
            answer = {"text": await chats[turn["chat"]](turn["question"], turn["stream"])}
        except Exception:
            answer = {"error": traceback.format_exc(limit=-2, chain=False)}
        print(json.dumps(answer), file=answers, flush=True)


if __name__ == "__main__":
    asyncio.run(main())
