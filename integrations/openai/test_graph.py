"""A LangGraph thread that began at the OpenAI endpoint."""

from __future__ import annotations

from causeway_sync import Client
from causeway_sync.langgraph import CausewaySaver
from langgraph.graph import START, MessagesState, StateGraph
from openai import OpenAI

from conftest import EDGES, TOKEN


def test_a_graph_gets_no_closing_message(client: OpenAI, conversation: str) -> None:
    client.responses.create(model="chat", conversation=conversation, input="one")
    builder = StateGraph(MessagesState).add_node("idle", lambda _: {}).add_edge(START, "idle")
    with Client(EDGES[0], token=TOKEN) as node:
        graph = builder.compile(checkpointer=CausewaySaver(node, prefix=""))
        state = graph.invoke({"messages": ["two"]}, {"configurable": {"thread_id": conversation}})
    assert [message.type for message in state["messages"]] == ["human", "ai", "human"]
    answer = client.responses.create(model="chat", conversation=conversation, input="three")
    assert answer.output_text.endswith('said: "one", "two", "three".')
