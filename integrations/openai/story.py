"""The Python programs of story_test.go, written as the guides recommend. Each line of the input is one step."""

import asyncio
import json
import sys
import traceback
import uuid
from dataclasses import dataclass
from typing import Any

from agents import Agent, OpenAIResponsesModel, Runner, SessionSettings, function_tool, set_tracing_disabled
from causeway_sync import AsyncClient, Problem
from causeway_sync.langgraph import CausewaySaver, GraphHandler, ToolClaims
from causeway_sync.openai_agents import CausewaySession
from langchain.agents import create_agent
from langchain.agents.middleware import SummarizationMiddleware, wrap_tool_call
from langchain_openai import ChatOpenAI
from openai import AsyncOpenAI
from pydantic import SecretStr

set_tracing_disabled(True)


@dataclass
class Program:
    """One adapter's program at one site."""

    client: AsyncClient
    endpoint: str
    token: str
    person: str
    doses: list[int]

    def order(self, mg: int) -> str:
        """Orders a dose."""
        self.doses.append(mg)
        return f"Ordered {mg} mg."


class LangGraph(Program):
    """serve answers the questions, and goes on after a decision."""

    async def start(self) -> None:
        self.saver = saver = CausewaySaver(self.client, prefix="", keep_approvals=True)
        key = SecretStr(self.token)
        self.model = model = ChatOpenAI(base_url=self.endpoint, api_key=key, model="assistant", **saver.model_options())
        gate = wrap_tool_call(ToolClaims(saver, [], approve=["order"]).awrap)
        graph = create_agent(model, [self.order], middleware=[gate], checkpointer=saver)
        self.serving = asyncio.create_task(self.client.serve(GraphHandler(graph), label="app=python"))

    async def create(self) -> str:
        session = self.client.session(uuid.uuid4().hex)
        await session.open(labels={"app": "python", "user": self.person})
        return session.id

    async def ask(self, chat: str, text: str, picture: str) -> None:
        parts = [{"type": "text", "text": text}, {"type": "image_url", "image_url": {"url": picture}}]
        await self.client.session(chat).append({"role": "user", "content": parts if picture else text})

    async def ask_aside(self, chat: str, text: str) -> None:
        async def consult() -> str:
            """Asks a specialist."""
            await create_agent(self.model).ainvoke({"messages": [("user", "Specialist: " + text)]})
            return "Consulted."

        summarise = SummarizationMiddleware(self.model, trigger=("messages", 5), keep=("messages", 1))
        graph = create_agent(self.model, [consult], middleware=[summarise], checkpointer=self.saver)
        await graph.ainvoke({"messages": [("user", text)]}, {"configurable": {"thread_id": chat}})
        await self.model.ainvoke("Title: " + text)


class AgentsSDK(Program):
    async def start(self) -> None:
        node = AsyncOpenAI(base_url=self.endpoint, api_key=self.token, default_headers={"Causeway-Task": "agent"})
        self.model = OpenAIResponsesModel("assistant", node)
        self.agent = Agent(name="intake", model=self.model, tools=[function_tool(self.order, needs_approval=True)])

    async def create(self) -> str:
        return uuid.uuid4().hex

    def session(self, chat: str) -> CausewaySession:
        return CausewaySession(chat, self.client, labels={"user": self.person})

    async def ask(self, chat: str, text: str, picture: str) -> None:
        parts = [{"type": "input_text", "text": text}, {"type": "input_image", "image_url": picture, "detail": "auto"}]
        await self.run(chat, [{"role": "user", "content": parts}] if picture else text)

    async def answer(self, chat: str) -> None:
        await self.run(chat, [])

    async def run(self, chat: str, question: Any) -> None:
        session = self.session(chat)
        config = await session.run_config()
        await session.pause(await Runner.run(self.agent, question, session=session, run_config=config))

    async def ask_aside(self, chat: str, text: str) -> None:
        inner, session = Agent(name="specialist", model=self.model), self.session(chat)
        consult = inner.as_tool("consult", "Asks a specialist.", input_builder=lambda _: "Specialist: " + text)
        config = await session.run_config(session_settings=SessionSettings(limit=1))
        await Runner.run(self.agent.clone(tools=[consult]), text, session=session, run_config=config)
        await Runner.run(inner, "Title: " + text)

    async def resume(self, chat: str) -> None:
        session = self.session(chat)
        await session.resume(self.agent, run_config=await session.run_config())


async def main() -> None:
    programs: dict[tuple[str, str], Program] = {}
    doses: dict[str, list[int]] = {}
    while line := await asyncio.to_thread(sys.stdin.readline):
        step = json.loads(line)
        adapter, node, token = step["adapter"], step["node"], step["token"]
        if (adapter, node) not in programs:
            kind = {"langgraph": LangGraph, "openai-agents": AgentsSDK}[adapter]
            endpoint, client = f"{node}/v1/spaces/default/openai", AsyncClient(node, token=token)
            programs[adapter, node] = kind(client, endpoint, token, step["person"], doses.setdefault(adapter, []))
        reply: dict[str, Any] = {"doses": doses[adapter]}
        try:
            if step["do"]:
                reply["chat"] = await getattr(programs[adapter, node], step["do"])(*step["arguments"])
        except Exception as error:
            reply["error"] = error.code if isinstance(error, Problem) else traceback.format_exc()
        print(json.dumps(reply), flush=True)


asyncio.run(main())
