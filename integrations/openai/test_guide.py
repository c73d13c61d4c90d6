"""The advice of the guide on the OpenAI endpoint, run with the guide's own examples."""

import re
import uuid
from pathlib import Path
from typing import Any

import pytest
from openai import OpenAI

from conftest import TOOL_TURN, TURN, kinds
from test_chat import ONE, TOOLS, TWO

PAGE = (Path(__file__).parents[2] / "docs/integrate/openai.md").read_text()


@pytest.fixture
def name() -> str:
    return uuid.uuid4().hex


@pytest.fixture
def named(client: OpenAI, name: str) -> OpenAI:
    """A client with the three headers."""
    headers = {"Causeway-Session": name, "Causeway-User": name, "Causeway-History": "stored"}
    return client.with_options(default_headers=headers)


def reply_of(heading: str, model: str, **variables: Any) -> Any:
    """Runs the first example below a heading with the given variables, and returns its reply."""
    (code,) = re.findall(f"# {heading}\n.*?```python\n(.*?)```", PAGE, re.DOTALL)
    exec(code.replace('"assistant"', repr(model)), variables)
    return variables["reply"].choices[0].message


def say(client: OpenAI, model: str, messages: list[Any], **fields: Any) -> Any:
    return client.chat.completions.create(model=model, messages=messages, **fields).choices[0].message


def test_retrieved_text_is_for_one_turn(named: OpenAI, name: str, model: str) -> None:
    first = reply_of("Send retrieved text", model, client=named, passages="a passage", question="one")
    assert first.content.endswith('said: "one". Instructions: "a passage".')
    assert say(named, model, [TWO]).content.endswith('said: "one", "two".')
    assert kinds(named, name) == TURN * 2


def test_regenerate_leaves_one_answer(named: OpenAI, name: str, model: str) -> None:
    messages: list[Any] = []
    for question in ONE, TWO:
        messages.append(question)
        messages.append(reply_of("Regenerate an answer", model, client=named, messages=messages))
    assert messages[-1].content.endswith('Messages: 3. The user said: "one", "two".')
    assert kinds(named, name) == TURN * 2


def test_regenerate_a_turn_with_a_tool(named: OpenAI, name: str, model: str) -> None:
    messages = [ONE, say(named, model, [ONE]), TWO]
    for rejected in True, False:
        first = named.chat.completions.create(model=model, messages=messages, tools=TOOLS)
        call = first.choices[0].message
        result = {"role": "tool", "tool_call_id": call.tool_calls[0].id, "content": "seven"}
        second = named.chat.completions.create(model=model, messages=[*messages, call, result], tools=TOOLS)
        assert second.choices[0].message.content.endswith('said: "one", "two". Tool results: "seven".')
        if rejected:
            named.responses.delete(first.id)
            named.responses.delete(second.id)
    assert kinds(named, name) == TURN + TOOL_TURN


def test_guest_who_signs_in_owns_the_chat(client: OpenAI, named: OpenAI, name: str, model: str) -> None:
    answer = say(client, model, [ONE], extra_headers={"Causeway-Session": name})
    say(named, model, [ONE, answer, TWO])
    assert client.conversations.retrieve(name).metadata == {"user": name}
