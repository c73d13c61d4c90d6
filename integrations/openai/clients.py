"""Ordinary programs, for the Python rows of the table that clients_test.go makes, and for results_test.go.

Each input line asks for a turn, and each output line has its text or its error. The programs find the node in
OPENAI_BASE_URL. They make their clients with the examples of the manual. Their only settings are the field `user`
or the headers, in the chats that have those.
"""

import asyncio
import json
import re
import sys
import traceback
from collections.abc import Awaitable, Callable
from functools import partial
from pathlib import Path
from typing import Any

import agent_framework
import agents
import dspy
import litellm
from google import adk
from google.adk.agents.run_config import RunConfig, StreamingMode
from google.adk.sessions import InMemorySessionService
from google.genai.types import UserContent
from langchain.agents import create_agent
from llama_index.core.agent.workflow import FunctionAgent
from llama_index.core.memory import Memory
from pipecat.frames.frames import ErrorFrame, LLMMessagesAppendFrame, LLMUpdateSettingsFrame
from pipecat.pipeline.pipeline import Pipeline
from pipecat.pipeline.worker import PipelineWorker
from pipecat.processors.aggregators.llm_context import LLMContext
from pipecat.processors.aggregators.llm_response_universal import (
    AssistantTurnStoppedMessage,
    LLMAssistantAggregator,
    LLMContextAggregatorPair,
    LLMUserAggregatorParams,
)
from pipecat.services.llm_service import FunctionCallParams
from pipecat.turns.user_turn_strategies import ExternalUserTurnStrategies
from pipecat.workers.runner import WorkerRunner

Ask = Callable[[str, bool], Awaitable[str]]  # takes a question, and whether to stream the answer
Settings = dict[str, str]

PAGE = Path("../../docs/integrate/openai-clients.md").read_text()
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


def example(heading: str, name: str, **variables: Any) -> Any:
    """Runs the example below a heading of the manual with the given variables, and returns the named variable."""
    (code,) = re.findall(f"# {heading}\n\n```python\n(.*?)```", PAGE, re.DOTALL)
    exec(code, variables)
    return variables[name]


def sdk_responses(model: str, user: Settings, headers: Settings) -> Ask:
    client, history = example("OpenAI Python", "client", headers=headers), []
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


def chat_loop(complete: Callable[..., Awaitable[Any]], model: str, user: Settings, headers: Settings) -> Ask:
    history = [{"role": "system", "content": RULES}]
    request = {"model": model, "tools": [{"type": "function", "function": FUNCTION}], **user}

    async def ask(question: str, stream: bool) -> str:
        history.append({"role": "user", "content": question})
        while True:
            message = (await complete(stream, headers, messages=history, **request)).choices[0].message
            history.append(message)
            if not message.tool_calls:
                return message.content
            for call in message.tool_calls:
                result = stock(**json.loads(call.function.arguments))
                history.append({"role": "tool", "tool_call_id": call.id, "content": result})

    return ask


async def sdk_completion(stream: bool, headers: Settings, **request: Any) -> Any:
    async with example("OpenAI Python", "client", headers=headers) as client:
        if not stream:
            return await client.chat.completions.create(**request)
        async with client.chat.completions.stream(**request) as events:
            return await events.get_final_completion()


async def litellm_completion(stream: bool, headers: Settings, **request: Any) -> Any:
    answer = await litellm.acompletion(stream=stream, extra_headers=headers, **request)
    return litellm.stream_chunk_builder([chunk async for chunk in answer]) if stream else answer


def agents_sdk(
    model: str, user: Settings, headers: Settings, session: agents.Session | None = None, hosted: bool = False
) -> Ask:
    tools = [agents.WebSearchTool() if hosted else agents.function_tool(stock)]
    agent = example("Agents SDK", "agent", model=model, headers=headers).clone(instructions=RULES, tools=tools)
    agent.model_settings.extra_args = user
    return agents_runner(agent, session=session)


def agents_runner(
    agent: agents.Agent, session: agents.Session | None = None, config: agents.RunConfig | None = None
) -> Ask:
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


def agents_inner(model: str, _user: Settings, headers: Settings, inherit: bool = False) -> Ask:
    """An agent that calls another. With inherit the headers are in RunConfig, so the inner agent sends them too."""
    agent = example("Agents SDK", "agent", model=model, headers=headers)
    inner = example("Agents as tools", "inner", model=model, agent=agent)
    inner.tools.append(agents.function_tool(stock))
    return agents_runner(agent, config=agents.RunConfig(model_settings=agent.model_settings) if inherit else None)


def agents_conversation(model: str, user: Settings, headers: Settings) -> Ask:
    client = example("OpenAI Python", "client", headers=headers)
    return agents_sdk(model, user, headers, agents.OpenAIConversationsSession(openai_client=client))


def agents_compaction(model: str, user: Settings, headers: Settings) -> Ask:
    return agents_sdk(
        model, user, headers, agents.OpenAIResponsesCompactionSession("chat", agents.SQLiteSession("chat"))
    )


def langchain(model: str, user: Settings, headers: Settings, **options: bool) -> Ask:
    llm = example("LangChain", "llm", model=model, headers=headers)
    agent = create_agent(llm.model_copy(update={"model_kwargs": user, **options}), [stock], system_prompt=RULES)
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


def pydantic(model: str, user: Settings, headers: Settings) -> Ask:
    agent = example("Pydantic AI", "agent", model=model, headers=headers)
    agent.tool_plain(stock)
    options = {"instructions": RULES, "model_settings": {"openai_user": user["user"]} if user else None}
    history = []

    async def ask(question: str, stream: bool) -> str:
        if stream:
            async with agent.run_stream(question, message_history=history, **options) as run:
                text = "".join([delta async for delta in run.stream_text(delta=True)])
        else:
            run = await agent.run(question, message_history=history, **options)
            text = run.output
        history[:] = run.all_messages()
        return text

    return ask


def google_adk(model: str, user: Settings, headers: Settings) -> Ask:
    llm = example("Google ADK", "llm", model=model, headers=headers)
    config = {"http_options": {"extra_body": user}} if user else None
    agent = adk.Agent(name="clerk", model=llm, instruction=RULES, tools=[stock], generate_content_config=config)
    runner = adk.Runner(
        app_name="shop", agent=agent, session_service=InMemorySessionService(), auto_create_session=True
    )

    async def ask(question: str, stream: bool) -> str:
        mode = RunConfig(streaming_mode=StreamingMode.SSE if stream else StreamingMode.NONE)
        run = runner.run_async(user_id="ann", session_id="chat", new_message=UserContent(question), run_config=mode)
        (answer,) = [event async for event in run if event.is_final_response()]
        return answer.content.parts[0].text

    return ask


def microsoft(model: str, user: Settings, headers: Settings) -> Ask:
    client = example("Microsoft Agent Framework", "client", model=model, headers=headers)
    agent = agent_framework.Agent(client=client, name="clerk", instructions=RULES, tools=[stock], default_options=user)
    session = agent.create_session()

    async def ask(question: str, stream: bool) -> str:
        if stream:
            return "".join([update.text async for update in agent.run(question, session=session, stream=True)])
        return (await agent.run(question, session=session)).text

    return ask


def llama_index(model: str, user: Settings, headers: Settings) -> Ask:
    llm = example("LlamaIndex", "llm", model=model, headers=headers)
    llm.additional_kwargs.update(user)
    agent = FunctionAgent(llm=llm, system_prompt=RULES, tools=[stock])
    memory = Memory.from_defaults()

    async def ask(question: str, stream: bool) -> str:
        agent.streaming = stream
        return str(await agent.run(question, memory=memory))

    return ask


def pipecat(model: str, user: Settings, headers: Settings) -> Ask:
    """A voice pipeline that gets text in place of speech. It always streams."""

    async def lookup(params: FunctionCallParams, article: str) -> None:
        """Tells how many of an article are left."""
        await params.result_callback(stock(article))

    llm = example("Pipecat", "llm", model=model, headers=headers)
    context = LLMContext(tools=[lookup])
    no_audio = LLMUserAggregatorParams(user_turn_strategies=ExternalUserTurnStrategies())
    listener, speaker = LLMContextAggregatorPair(context, user_params=no_audio)
    worker = PipelineWorker(Pipeline([listener, llm, speaker]), idle_timeout_secs=None, enable_rtvi=False)
    answers: asyncio.Queue[str | ErrorFrame] = asyncio.Queue()
    running = None

    @speaker.event_handler("on_assistant_turn_stopped")
    async def answered(_: LLMAssistantAggregator, message: AssistantTurnStoppedMessage) -> None:
        if message.content:  # a tool call has none
            await answers.put(message.content)

    @worker.event_handler("on_pipeline_error")
    async def failed(_: PipelineWorker, error: ErrorFrame) -> None:
        await answers.put(error)

    async def ask(question: str, _stream: bool) -> str:
        nonlocal running
        if not running:
            runner = WorkerRunner(handle_sigint=False)
            await runner.add_workers(worker)
            running = asyncio.create_task(runner.run())
            await worker.queue_frame(LLMUpdateSettingsFrame(delta=llm.Settings(system_instruction=RULES, extra=user)))
        await worker.queue_frame(LLMMessagesAppendFrame([{"role": "user", "content": question}], run_llm=True))
        answer = await answers.get()
        if isinstance(answer, ErrorFrame):
            raise RuntimeError(answer.error)
        return answer

    return ask


def dspy_react(model: str, _user: Settings, headers: Settings, resend: bool = False) -> Ask:
    agent = example("DSPy", "agent", model=model, headers=headers, tools=[stock])
    history = dspy.History(messages=[])

    async def ask(question: str, _stream: bool) -> str:
        nonlocal history
        prediction = await agent.acall(question=question, history=history if resend else None)
        history = prediction.history
        return prediction.answer

    return ask


PROGRAMS = {
    "responses": sdk_responses,
    "chat": partial(chat_loop, sdk_completion),
    "agents": agents_sdk,
    "agents-conversation": agents_conversation,
    "agents-compaction": agents_compaction,
    "agents-inner": agents_inner,
    "agents-inherit": partial(agents_inner, inherit=True),
    "agents-search": partial(agents_sdk, hosted=True),
    "langchain": langchain,
    "langchain-responses": partial(langchain, use_responses_api=True),
    "pydantic": pydantic,
    "litellm": partial(chat_loop, litellm_completion),
    "adk": google_adk,
    "microsoft": microsoft,
    "llamaindex": llama_index,
    "pipecat": pipecat,
    "dspy": dspy_react,
    "dspy-history": partial(dspy_react, resend=True),
}


async def main() -> None:
    answers, sys.stdout = sys.stdout, sys.stderr  # some libraries print advice
    chats: dict[str, Ask] = {}
    while line := await asyncio.to_thread(sys.stdin.readline):
        turn = json.loads(line)
        try:
            if turn["chat"] not in chats:
                user = {"user": turn["user"]} if turn["user"] else {}
                headers = (
                    example("Python", "headers", chat=turn["chat"], person=turn["person"]) if turn["person"] else {}
                )
                chats[turn["chat"]] = PROGRAMS[turn["program"]](turn["model"], user, headers)
            async with asyncio.timeout(120):
                answer = {"text": await chats[turn["chat"]](turn["question"], turn["stream"])}
        except Exception:
            answer = {"error": traceback.format_exc(limit=-2, chain=False)}
        print(json.dumps(answer), file=answers, flush=True)


if __name__ == "__main__":
    asyncio.run(main())
