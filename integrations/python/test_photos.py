"""Photos reach the models of the adapters as pictures, and a takeover silences those models."""

import base64
import json
from typing import Any

import httpx2
import pytest
from agents import Agent, RunConfig, Runner, function_tool
from agents.testing import ScriptedModel, assistant_message, function_call
from causeway_sync import AsyncClient, Client, Problem, _file_parts
from causeway_sync.langgraph import CausewaySaver
from causeway_sync.openai_agents import CausewaySession
from langchain_core.messages import AIMessage, HumanMessage
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import Command, interrupt

from conftest import EDGES

PNG = b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR\0\0\3\0\0\0\2\0" + b"p" * 1000
DATA = base64.b64encode(PNG).decode()
URL = "data:image/png;base64," + DATA
WORDS = {"type": "text", "text": "What is this?"}
AWAY = {"type": "file", "file": {"file_id": "sha256-" + "0" * 64, "filename": "away.png"}}


def graph_of(client: Client, node: Any) -> Any:
    builder = StateGraph(MessagesState).add_node("model", node).add_edge(START, "model")
    return builder.compile(checkpointer=CausewaySaver(client, prefix=""))


def recording(seen: list[Any]) -> Any:
    def model(state: MessagesState) -> dict[str, Any]:
        seen.append([message.content for message in state["messages"]])
        return {"messages": [*state["messages"], AIMessage("A rash.")]}

    return model


def path(name: str) -> str:
    return f"{EDGES[0]}/v1/spaces/default/sessions/{name}"


def test_a_graph_gets_a_stored_photo_and_stores_only_its_id(name: str) -> None:
    seen: list[Any] = []
    with Client(EDGES[0]) as client:
        chat, config = client.session(name), {"configurable": {"thread_id": name}}
        chat.open()
        content: Any = [WORDS, chat.put_file(PNG, "rash.png")]
        chat.append({"role": "user", "content": content})
        graph = graph_of(client, recording(seen))
        graph.invoke({"messages": []}, config)
        graph_of(client, recording(seen)).invoke({"messages": [HumanMessage("And?")]}, config)
        assert [turn[0] for turn in seen] == [[WORDS, {"type": "image_url", "image_url": {"url": URL}}]] * 2
        assert graph.get_state(config).values["messages"][0].content == content
        changes = httpx2.get(path(name) + "/changes?limit=1000").text
        assert DATA[:60] not in changes and "causeway_files" not in changes
        assert not any(message.get("edited_at") for message in chat.messages())


async def test_a_missing_file_is_a_note(name: str) -> None:
    seen: list[Any] = []
    with Client(EDGES[0]) as client:
        client.session(name).open()
        first = client.session(name).append({"role": "user", "content": "Hello."})
        body = {"replaces": [first["id"]], "messages": [{"role": "user", "content": [AWAY]}]}
        httpx2.post(path(name) + "/compact", json=body).raise_for_status()  # a compaction may name any file
        note = "[file away.png, which has not come yet]"
        items: Any = await CausewaySession(name, client).get_items()
        assert items == [{"role": "user", "content": [{"type": "input_text", "text": note}]}]
        await graph_of(client, recording(seen)).ainvoke({"messages": []}, {"configurable": {"thread_id": name}})
        assert seen == [[[{"type": "text", "text": note}]]]


async def test_an_agent_gets_the_photos_of_other_clients(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    async with AsyncClient(EDGES[0]) as client:
        chat, session = client.session(name), CausewaySession(name, client)
        await chat.open()
        stored = await chat.put_file(PNG, "rash.png")
        link = {"type": "image_url", "image_url": {"url": "https://example.invalid/a.png"}}
        content: Any = [WORDS, stored, {"type": "file", "mediaType": "image/png", "url": URL}, link, stored]
        question = await chat.append({"role": "user", "content": content})
        picture = {"type": "input_image", "detail": "auto", "image_url": URL}
        words = {"type": "input_text", "text": WORDS["text"]}
        linked = {"type": "input_text", "text": "[file https://example.invalid/a.png]"}
        items: Any = await session.get_items()
        assert items == [{"role": "user", "content": [words, picture, picture, linked, picture]}]
        await session.replace_items(items)
        assert [(m["id"], m["content"]) async for m in chat.messages()] == [(question["id"], content)]
        monkeypatch.setattr(_file_parts, "MOST_BYTES", len(json.dumps(picture)))
        items = await session.get_items()
        assert "later files take its place" in items[0]["content"][1]["text"] and items[0]["content"][4] == picture


def test_a_takeover_silences_a_graph(name: str) -> None:
    seen: list[Any] = []
    with Client(EDGES[0]) as client:
        chat, config = client.session(name), {"configurable": {"thread_id": name}}
        graph = graph_of(client, recording(seen))
        graph.invoke({"messages": [("user", "Hello.")]}, config)
        chat.take_over("Kim")
        chat.reply("I am here.")
        with pytest.raises(Problem, match="taken_over"):
            graph.invoke({"messages": [("user", "It bleeds.")]}, config)
        assert len(seen) == 1 and chat.document()["labels"]["waiting.handoff"] == "yes"
        graph.update_state(config, {"messages": [AIMessage("Come in.")]})
        said = ["Hello.", "A rash.", "I am here.", "It bleeds.", "Come in."]
        assert [message.content for message in graph.get_state(config).values["messages"]] == said
        chat.hand_back("Kim")
        graph.invoke({"messages": [("user", "Thanks.")]}, config)
        assert seen[1] == [*said, "Thanks."]


def test_a_graph_that_takes_over_finishes_its_run(name: str) -> None:
    with Client(EDGES[0]) as client:
        chat, config = client.session(name), {"configurable": {"thread_id": name}}
        chat.open()

        def model(state: MessagesState) -> dict[str, Any]:
            chat.take_over("agent")
            return {"messages": [AIMessage(interrupt("Who comes?"))]}

        graph = graph_of(client, model)
        graph.invoke({"messages": [("user", "Help.")]}, config)
        graph.invoke(Command(resume="Kim comes."), config)
        assert chat.tail(1)[0]["content"] == "Kim comes."


@pytest.mark.parametrize("way", ["run", "stream", "no input"])
async def test_a_takeover_silences_an_agent(name: str, way: str) -> None:
    async with AsyncClient(EDGES[0]) as client:
        chat, session = client.session(name), CausewaySession(name, client)

        @function_tool
        async def call_nurse() -> str:
            await chat.take_over("agent")
            return "called"

        first = [[function_call("call_nurse", {}, call_id="c1")], [assistant_message("A nurse comes.")]]
        model = ScriptedModel([*first, [assistant_message("Take ibuprofen.")]])
        agent = Agent(name="intake", model=model, tools=[call_nurse])
        assert (await Runner.run(agent, "Help.", session=session)).final_output == "A nurse comes."
        await chat.reply("I am here.")
        with pytest.raises(Problem, match="taken_over"):
            if way == "run":
                await Runner.run(agent, "It bleeds.", session=session)
            elif way == "stream":
                async for _ in Runner.run_streamed(agent, "It bleeds.", session=session).stream_events():
                    pass
            else:
                await chat.append({"role": "user", "content": "It bleeds."})
                checked = RunConfig(session_input_callback=session.check_takeover)
                await Runner.run(agent, [], session=session, run_config=checked)
        assert len(model.calls) == 2 and (await chat.document())["labels"]["waiting.handoff"] == "yes"
        await session.add_items([{"role": "assistant", "content": "Come in."}])
        items: Any = await session.get_items()
        assert [item["content"] for item in items[-3:]] == ["I am here.", "It bleeds.", "Come in."]
