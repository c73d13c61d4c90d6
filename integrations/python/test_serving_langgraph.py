"""The serving helper with a graph whose saver stores the answers."""

import asyncio
from typing import Any

import pytest
from causeway_sync import AsyncClient, AsyncTurn, Turn
from causeway_sync._questions import open_questions
from causeway_sync.langgraph import CausewaySaver, GraphHandler
from langchain_core.messages import AIMessage, HumanMessage
from langchain_core.runnables import RunnableConfig
from langgraph.graph import START, MessagesState, StateGraph

from conftest import EDGES
from test_serving import agent, ask, heard, ids
from test_threads import CLIENTS, shown, thread
from test_threads import agent as worker


async def test_a_question_that_comes_during_a_run_gets_its_own_answer(name: str) -> None:
    async with AsyncClient(EDGES[0]) as client:
        chat = client.session(name)

        async def reply(state: MessagesState, config: RunnableConfig) -> dict[str, Any]:
            await ask(chat, "q2")
            return {"messages": [AIMessage("stored by the saver", id=config["configurable"]["answer"])]}

        builder = StateGraph(MessagesState).add_node(reply).add_edge(START, "reply")
        graph = builder.compile(checkpointer=CausewaySaver(client, prefix=""))

        async def handler(turn: AsyncTurn) -> None:
            turn.write("streamed")
            await graph.ainvoke({"messages": []}, {"configurable": {"thread_id": name, "answer": turn.id}})

        await chat.open(labels={"test": name})
        async with agent(0, name, handler):
            await ask(chat, "q1")
            await heard(chat, lambda change: change.get("type") == "complete", times=2)
        assert sorted(await ids(chat)) == ["answer-to-q1", "answer-to-q2", "q1", "q2"]
        assert {m["content"] async for m in chat.messages() if m["role"] == "assistant"} == {"stored by the saver"}


async def test_a_saver_of_another_space_is_refused() -> None:
    builder = StateGraph(MessagesState).add_node("reply", lambda _: {}).add_edge(START, "reply")
    handler = GraphHandler(builder.compile(checkpointer=CausewaySaver(CLIENTS[0], prefix="")))
    async with AsyncClient(EDGES[0]) as client:
        with pytest.raises(ValueError, match="the same space"):
            await client.serve(handler, space="other")
    with pytest.raises(ValueError, match="the same space"):
        await asyncio.to_thread(CLIENTS[0].serve, handler, space="other")
    with pytest.raises(ValueError, match="the same space"):
        handler(Turn({"id": "q"}, {}, "answer-to-q", 1, print, CLIENTS[0].session("s", space="other")))


def test_the_saver_neither_asks_nor_closes_questions(name: str) -> None:
    session, graph = CLIENTS[0].session(name), worker(node=lambda _: {})
    session.open()
    session.append({"id": "q", "role": "user", "content": "asked"})
    for text in ("masked", "masked again"):
        graph.invoke({"messages": [HumanMessage(text, id="q"), HumanMessage(text, id="input")]}, thread(name))
        assert shown(name) == [text, text]
        assert [one["id"] for one in open_questions(session.tail(9))] == ["q"]
