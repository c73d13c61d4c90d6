"""The programs of LangGraph."""

import asyncio
import threading
from collections.abc import Sequence
from contextvars import copy_context
from typing import Any

from causeway_sync import AsyncClient, Client
from causeway_sync.langgraph import CausewaySaver, GraphHandler, ToolClaims
from langchain.agents import create_agent
from langchain.agents.middleware import AgentMiddleware, HumanInTheLoopMiddleware
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage, BaseMessage, ToolMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langchain_core.tools import BaseTool, StructuredTool
from langgraph.graph import END, START, MessagesState, StateGraph
from langgraph.prebuilt import ToolNode
from langgraph.types import Command, Send, interrupt
from pydantic import BaseModel

from judge.agents.programs.life import Life


class Refund(BaseModel):
    ticket: str
    euros: int
    account: str


class Review(BaseModel):
    approved: bool


class Model(BaseChatModel):
    life: Any
    tool: str

    @property
    def _llm_type(self) -> str:
        return "scripted"

    def bind_tools(self, *_: Any, **__: Any) -> Any:
        return self

    def _generate(self, messages: list[BaseMessage], *_: Any, **__: Any) -> ChatResult:
        said = self.life.model([(one.content, getattr(one, "tool_calls", ())) for one in messages], [self.tool])
        calls = [{"id": call["id"], "name": call["name"], "args": call["arguments"]} for call in said["calls"]]
        return ChatResult(generations=[ChatGeneration(message=AIMessage(said["text"], tool_calls=calls))])


def refund_tool(life: Life) -> BaseTool:
    def refund(ticket: str, euros: int, account: str) -> str:
        question = f"Refund {euros} euros for {ticket}?"
        if life.program.asks == "inside" and interrupt(question) != "approve":
            return "Declined."
        if life.program.asks == "schema" and not interrupt(question, response_schema=Review).approved:
            return "Declined."
        return life.pay(ticket, euros, account)

    return StructuredTool.from_function(refund, description="Pays money back.", args_schema=Refund)


def calls_in(state: MessagesState) -> Sequence[Any]:
    return getattr(state["messages"][-1], "tool_calls", ())


def till_graph(life: Life, wrappers: dict[str, Any]) -> StateGraph[Any]:
    model, program = Model(life=life, tool="refund"), life.program

    def to_tools(state: MessagesState) -> Any:
        return [Send("tools", [call]) for call in calls_in(state)] if program.layout == "send" else "tools"

    def review(state: MessagesState) -> Command[Any]:
        if program.asks == "review":  # as in examples/assistant
            for call in calls_in(state):
                interrupt(call["args"])
        elif interrupt({"calls": [call["args"] for call in calls_in(state)]}) != "approve":
            declined = [ToolMessage("Declined.", tool_call_id=call["id"]) for call in calls_in(state)]
            return Command(goto="model", update={"messages": declined})
        return Command(goto=to_tools(state))

    def after_model(state: MessagesState) -> Any:
        return END if not calls_in(state) else "review" if program.asks.startswith("review") else to_tools(state)

    graph = StateGraph(MessagesState).add_node("model", lambda state: {"messages": [model.invoke(state["messages"])]})
    graph.add_node(review).add_node("tools", ToolNode([refund_tool(life)], **wrappers))
    return graph.add_edge(START, "model").add_conditional_edges("model", after_model).add_edge("tools", "model")


def till(life: Life, gate: ToolClaims | None, saver: CausewaySaver | None) -> Any:
    """The agent that pays."""
    wrappers = {"wrap_tool_call": gate.wrap, "awrap_tool_call": gate.awrap} if gate else {}
    if life.program.layout != "agent":
        return till_graph(life, wrappers).compile(checkpointer=saver)
    middleware: list[Any] = []
    if mode := {"middleware": "batched", "per_call": "per_call"}.get(life.program.asks):
        middleware.append(HumanInTheLoopMiddleware({"refund": True}, interrupt_mode=mode))
    if gate:
        middleware.append(type("Gate", (AgentMiddleware,), wrappers)())
    return create_agent(Model(life=life, tool="refund"), [refund_tool(life)], middleware=middleware, checkpointer=saver)


def build(life: Life, client: Client | AsyncClient) -> Any:
    program, saver = life.program, CausewaySaver(client, prefix="", keep_approvals=True)
    asking: Any = {"approve": ["refund"], "within": program.within or None} if program.asks == "gate" else {}
    gate = None if program.guard == "none" else ToolClaims(saver, life.claimed, **asking)
    if program.nesting == "flat":
        return till(life, gate, saver)
    inner = till(life, gate, None)

    def ask_till(input: str) -> str:
        """Asks the till."""
        return str(inner.invoke({"messages": [("user", input)]})["messages"][-1].text)

    def transfer() -> Command[Any]:
        """Hands the customer to the till."""
        return Command(goto="till", graph=Command.PARENT)

    if program.nesting == "as_tool":
        return create_agent(Model(life=life, tool="ask_till"), [ask_till], checkpointer=saver)
    outer = StateGraph(MessagesState).add_node("till", inner)
    if program.nesting == "handoff":
        outer.add_node("desk", create_agent(Model(life=life, tool="transfer"), [transfer]), destinations=("till",))
    return outer.add_edge(START, "desk" if program.nesting == "handoff" else "till").compile(checkpointer=saver)


async def serve(life: Life, client: AsyncClient) -> None:
    program = life.program
    if program.client == "async":
        await client.serve(GraphHandler(build(life, client)), **life.serving)
        return
    blocking = Client(program.node, space=program.space, token=life.token)
    handler = GraphHandler(build(life, blocking))

    def serve_blocking() -> None:
        with blocking:
            try:
                blocking.serve(handler, stop=life.dead, **life.serving)
            except Exception as error:
                life.tell("error", text=repr(error))

    threading.Thread(target=copy_context().run, args=(serve_blocking,), daemon=True).start()
    await asyncio.Event().wait()
