"""A LangGraph thread that began at the OpenAI endpoint."""

from collections.abc import Iterator
from typing import Any

import pytest
from causeway_sync import Client
from causeway_sync.langgraph import CausewaySaver
from langchain_core.messages import AIMessage, ToolMessage, convert_to_openai_messages
from langgraph.graph import START, MessagesState, StateGraph
from openai import OpenAI

from conftest import EDGES, TOKEN, TOOL_TURN, TURN, kinds

TOOLS = [{"type": "function", "name": "stock", "parameters": {"type": "object"}}]
PICTURE = "data:image/png;base64,AAAA"
ITEMS = [
    {"role": "user", "content": [{"type": "input_image", "image_url": PICTURE}]},
    {"type": "reasoning", "summary": []},
    {"role": "assistant", "content": "One moment."},
    {"type": "function_call", "call_id": "a", "name": "stock", "arguments": '{"of": "kettles"}'},
    {"type": "custom_tool_call", "call_id": "b", "name": "sql", "input": "{}"},
    {"type": "custom_tool_call_output", "call_id": "b", "output": [{"type": "input_text", "text": "none"}]},
    {"type": "function_call_output", "call_id": "a", "output": "seven"},
]


@pytest.fixture
def graph() -> Iterator[Any]:
    """Answers each question after one tool call."""

    def agent(state: MessagesState) -> Any:
        call = {"id": f"own-{len(state['messages'])}", "name": "stock", "args": {}}
        result = ToolMessage("three", tool_call_id=call["id"])
        return {"messages": [AIMessage("", tool_calls=[call]), result, AIMessage("Three.")]}

    builder = StateGraph(MessagesState).add_node(agent).add_edge(START, "agent")
    with Client(EDGES[0], token=TOKEN) as node:
        yield builder.compile(checkpointer=CausewaySaver(node, prefix=""))


def thread(name: str) -> Any:
    return {"configurable": {"thread_id": name}}


def items(client: OpenAI, conversation: str) -> list[Any]:
    listed = client.conversations.items.list(conversation, order="asc")
    return [{**item.to_dict(), "id": None} for item in listed]


def test_a_graph_and_the_endpoint_take_turns(client: OpenAI, conversation: str, model: str, graph: Any) -> None:
    def ask(said: Any, **more: Any) -> Any:
        return client.responses.create(model=model, conversation=conversation, input=said, **more)

    for first, second in (("one", "two"), ("three", "four")):
        call = ask(first, tools=TOOLS, instructions="Be brief.").output[0]
        answer = ask([{"type": "function_call_output", "call_id": call.call_id, "output": "seven"}], tools=TOOLS)
        messages = graph.invoke({"messages": [second]}, thread(conversation))["messages"]
        assert [one.text for one in messages[-8:-4]] == [first, "", "seven", answer.output_text]
        assert messages[-7].tool_calls == [{"id": call.call_id, "name": "stock", "args": {}, "type": "tool_call"}]
        assert messages[-6].tool_call_id == call.call_id
    assert [one.type for one in messages] == ["human", "ai", "tool", "ai"] * 4
    assert '"two", "three", "four", "five"' in ask("five").output_text
    assert kinds(client, conversation) == TOOL_TURN * 4 + TURN


def test_a_graph_and_chat_completions_take_turns(client: OpenAI, conversation: str, graph: Any) -> None:
    def ask(messages: list[Any], **more: Any) -> Any:
        headers = {"Causeway-Session": conversation}
        answer = client.chat.completions.create(model="chat", messages=messages, extra_headers=headers, **more)
        return answer.choices[0].message

    question = {"role": "user", "content": "one"}
    call = ask([question], tools=[{"type": "function", "function": {"name": "stock"}}])
    ask([question, call, {"role": "tool", "tool_call_id": call.tool_calls[0].id, "content": "seven"}])
    messages = graph.invoke({"messages": ["two"]}, thread(conversation))["messages"]
    assert [one.type for one in messages] == ["human", "ai", "tool", "ai"] * 2
    ask(convert_to_openai_messages([*messages, "three"]))
    assert kinds(client, conversation) == TOOL_TURN * 2 + TURN


def test_a_graph_gets_no_side_question(client: OpenAI, conversation: str, graph: Any) -> None:
    first = client.responses.create(model="chat", conversation=conversation, input="one")
    client.responses.create(model="chat", conversation=conversation, input="two")
    client.responses.create(model="chat", previous_response_id=first.id, input="A title?")
    messages = graph.invoke({"messages": ["three"]}, thread(conversation))["messages"]
    assert [one.text for one in messages if one.type == "human"] == ["one", "two", "three"]


def test_all_kinds_of_items(client: OpenAI, graph: Any) -> None:
    conversation = client.conversations.create(items=ITEMS).id
    before = items(client, conversation)
    question, answer, *results = graph.invoke({"messages": ["more"]}, thread(conversation))["messages"][:4]
    assert question.content == [{"type": "image_url", "image_url": {"url": PICTURE}}]
    assert [call["args"] for call in answer.tool_calls] == [{"of": "kettles"}, {"input": "{}"}]
    assert [one["content"] for one in convert_to_openai_messages([answer, *results])] == [
        "One moment.",
        "seven",
        "none",
    ]
    assert items(client, conversation)[:-4] == before

    copy = conversation + "-copy"
    graph.checkpointer.copy_thread(conversation, copy)
    assert items(client, copy) == items(client, conversation)
    assert graph.get_state(thread(copy)).values == graph.get_state(thread(conversation)).values


@pytest.mark.parametrize("given", [ITEMS, ITEMS[:2] + ITEMS[3:]], ids=["with a text", "only calls"])
def test_a_graph_replaces_items(client: OpenAI, graph: Any, given: list[Any]) -> None:
    conversation = client.conversations.create(items=given).id
    messages = graph.invoke({"messages": ["more"]}, thread(conversation))["messages"]
    messages[1].content, messages[2].content = "Wait.", "eight"
    graph.update_state(thread(conversation), {"messages": messages[1:3]})
    with Client(EDGES[0], token=TOKEN) as node:
        assert CausewaySaver(node, prefix="").get(thread(conversation))["channel_values"]["messages"] == messages
    view = f"{EDGES[0]}/v1/spaces/default/sessions/{conversation}/messages?view=model&for=responses"
    told = client.get(view, cast_to=object)["messages"]
    assert [one.get("output") for one in told if one.get("call_id") == "a"] == [None, "eight"]
    assert len(items(client, conversation)) == len(given) + 4
