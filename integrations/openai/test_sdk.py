"""OpenAI's Python SDK, with only the base URL and the key changed."""

import openai
import pytest
from openai import OpenAI
from openai.types.responses import Response
from pydantic import BaseModel

from conftest import TOOL_TURN, TURN, URLS, kinds

PICTURE = (
    "data:image/png;base64,"
    "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg=="
)


class Stock(BaseModel):
    article: str
    count: int


def test_conversations_and_items(client: OpenAI) -> None:
    conversations, items = client.conversations, client.conversations.items
    made = conversations.create(metadata={"user": "ann"}, items=[{"role": "user", "content": "one"}])
    assert conversations.retrieve(made.id) == made
    assert conversations.update(made.id, metadata={"user": "bob"}).metadata == {"user": "bob"}
    two, _ = items.create(made.id, items=[{"role": "user", "content": text} for text in ("two", "three")]).data
    assert items.retrieve(two.id, conversation_id=made.id) == two
    items.delete(two.id, conversation_id=made.id)
    assert [item.content[0].text for item in items.list(made.id, limit=1)] == ["three", "one"]
    assert conversations.delete(made.id).deleted
    with pytest.raises(openai.NotFoundError):
        conversations.retrieve(made.id)


def test_history(client: OpenAI, model: str, conversation: str) -> None:
    first = client.responses.create(model=model, conversation=conversation, input="one", instructions="Be brief")
    second = client.responses.create(model=model, conversation=conversation, input="two")
    Response.model_validate(first.to_dict())
    assert "Be brief" in first.output_text
    assert second.output_text.endswith('Messages: 3. The user said: "one", "two".')
    assert kinds(client, conversation) == 2 * TURN
    assert client.with_options(base_url=URLS[1]).responses.retrieve(second.id).output == second.output
    assert [item.content[0].text for item in client.responses.input_items.list(first.id)] == ["one"]


def test_forks_at_two_sites(client: OpenAI, model: str) -> None:
    root = client.responses.create(model=model, input="root")
    for url, text in zip(URLS, ("left", "right"), strict=True):
        fork = client.with_options(base_url=url).responses.create(model=model, previous_response_id=root.id, input=text)
        assert fork.output_text.endswith(f'said: "root", "{text}".')


def test_streamed_tool_call_with_two_results(client: OpenAI, model: str) -> None:
    tools = [openai.pydantic_function_tool(Stock)]
    with client.responses.stream(model=model, input="Any kettles?", tools=tools) as stream:
        arguments = "".join(e.delta for e in stream if e.type == "response.function_call_arguments.delta")
        asked = stream.get_final_response()
    (call,) = asked.output
    assert Stock.model_validate_json(arguments) == call.parsed_arguments
    for output in ("seven", "eight"):
        result = {"type": "function_call_output", "call_id": call.call_id, "output": output}
        with client.responses.stream(model=model, previous_response_id=asked.id, input=[result], tools=tools) as stream:
            text = "".join(e.delta for e in stream if e.type == "response.output_text.delta")
            assert text == stream.get_final_response().output_text
        assert text.endswith(f'Tool results: "{output}".')


def test_tool_call_in_a_conversation(client: OpenAI, model: str, conversation: str) -> None:
    tools = [{"type": "function", "name": "stock", "parameters": Stock.model_json_schema()}]
    (call,) = client.responses.create(model=model, conversation=conversation, input="one", tools=tools).output
    result = {"type": "function_call_output", "call_id": call.call_id, "output": "seven"}
    assert "seven" in client.responses.create(model=model, conversation=conversation, input=[result]).output_text
    assert kinds(client, conversation) == TOOL_TURN


def test_picture_and_structured_output(client: OpenAI, model: str) -> None:
    question = {"role": "user", "content": [{"type": "input_image", "image_url": PICTURE, "detail": "auto"}]}
    first = client.responses.parse(model=model, input=[question], text_format=Stock)
    assert first.output_parsed == Stock(article="scripted", count=1)
    assert "Pictures: 1." in client.responses.create(model=model, previous_response_id=first.id, input="x").output_text


def test_resume(client: OpenAI) -> None:
    with client.responses.create(model="slow", input="one", stream=True, background=True) as stream:
        events = [next(stream) for _ in range(6)]
    events += client.responses.retrieve(events[0].response.id, stream=True, starting_after=events[-1].sequence_number)
    assert [event.sequence_number for event in events] == list(range(len(events)))
    assert events[-1].type == "response.completed"
    assert "".join(e.delta for e in events if e.type == "response.output_text.delta") == events[-1].response.output_text


def test_cancel(client: OpenAI, conversation: str) -> None:
    running = client.responses.create(model="slow", conversation=conversation, input="word " * 500, background=True)
    assert client.responses.cancel(running.id).status == "cancelled"
    assert client.responses.retrieve(running.id).status == "cancelled"
    assert kinds(client, conversation) == ["user"]


def test_retry_after_a_timeout(client: OpenAI, conversation: str) -> None:
    impatient = client.with_options(timeout=0.8, max_retries=8)
    answer = impatient.responses.with_raw_response.create(model="slow", conversation=conversation, input="one")
    assert answer.retries_taken > 0
    assert answer.parse().output_text.endswith('said: "one".')
    assert kinds(client, conversation) == TURN


def test_delete_a_response(client: OpenAI) -> None:
    response = client.responses.create(model="chat", input="one")
    client.responses.delete(response.id)
    with pytest.raises(openai.NotFoundError):
        client.responses.retrieve(response.id)


def test_models_and_errors(client: OpenAI) -> None:
    assert {model.id for model in client.models.list()} == {"chat", "responses", "slow"}
    with pytest.raises(openai.AuthenticationError) as unknown:
        client.with_options(api_key="wrong").models.list()
    assert unknown.value.code
    with pytest.raises(openai.BadRequestError) as refused:
        client.responses.create(model="chat", input="one", tools=[{"type": "web_search"}])
    assert refused.value.param.startswith("tools")
