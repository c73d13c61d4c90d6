"""The adapters for Python and for JavaScript read each other's conversations, tool calls included."""

import asyncio
import json
import subprocess
from pathlib import Path
from typing import Any

import pytest
from agents import Agent, Runner, function_tool
from agents.testing import ScriptedModel, assistant_message, function_call
from causeway_sync import CausewayError, Client
from causeway_sync.langgraph import CausewaySaver
from causeway_sync.openai_agents import CausewaySession
from langgraph.checkpoint.base import empty_checkpoint

from conftest import EDGES


async def javascript(what: str, id: str) -> Any:
    """Runs integrations/js/across.mjs, and gives what it prints."""
    here = Path(__file__).parents[1] / "js"
    command = ["node", "across.mjs", what, id]
    done = await asyncio.to_thread(subprocess.run, command, cwd=here, capture_output=True, text=True, timeout=600)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


async def test_agents_read_each_others_tool_calls(name: str) -> None:
    @function_tool
    def find(who: str) -> str:
        return "shelf 3"

    id = name + "ü/" * 100  # its session has a hashed name
    session = CausewaySession(id, Client(EDGES[0]))
    compaction: Any = {"type": "compaction", "id": "cmp_1", "encrypted_content": "x"}
    await session.add_items([compaction, {"type": "reasoning", "id": "rs_1", "summary": []}])
    model = ScriptedModel([[function_call("find", {"who": "Ann"}, call_id="c1")], [assistant_message("On shelf 3.")]])
    await Runner.run(Agent(name="till", model=model, tools=[find]), "Where is it?", session=session)
    written = len(await session.get_items())

    first, question, call, result, answer, _ = await javascript("agent", id)  # the input of its model
    assert (first, question["content"], answer["content"][0]["text"]) == (compaction, "Where is it?", "On shelf 3.")
    assert (call["callId"], call["name"], json.loads(call["arguments"])) == ("c1", "find", {"who": "Ann"})
    assert (result["type"], result["callId"], result["output"]["text"]) == ("function_call_result", "c1", "shelf 3")

    assert (await session.get_items())[written:] == [
        {"role": "user", "content": "And Bob's?"},
        {"type": "function_call", "call_id": "c2", "name": "find", "arguments": '{"who":"Bob"}'},
        {"type": "function_call_output", "call_id": "c2", "output": "shelf 4"},
        {"role": "assistant", "content": "On shelf 4."},
        {**compaction, "id": "cmp_2"},
    ]


async def test_agents_read_the_text_of_a_chat_of_the_ai_sdk(name: str) -> None:
    await javascript("chat", name)
    assert await CausewaySession(name, Client(EDGES[0])).get_items() == [
        {"role": "user", "content": "Is it here?"},
        {"role": "assistant", "content": "Yes."},
    ]


async def test_savers_list_the_threads_of_their_own_language(name: str) -> None:
    saver = CausewaySaver(Client(EDGES[0]), prefix=name)
    await saver.aput({"configurable": {"thread_id": "py", "checkpoint_ns": ""}}, empty_checkpoint(), {}, {})
    refusal = "the thread was written by the checkpointer for Python"
    assert await javascript("threads", name) == [["js"], ["js"], refusal]
    for listed in (list(saver.list(None)), [one async for one in saver.alist(None)]):
        assert [one.config["configurable"]["thread_id"] for one in listed] == ["py"]
    with pytest.raises(CausewayError, match="written by the checkpointer of LangGraph"):
        list(saver.list({"configurable": {"thread_id": "js"}}))
