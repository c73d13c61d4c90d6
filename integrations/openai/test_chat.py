"""Chat Completions and embeddings with OpenAI's Python SDK."""

import uuid

import pytest
from openai import OpenAI
from pydantic import BaseModel

from conftest import TOOL_TURN, TURN, kinds

ONE = {"role": "user", "content": "one"}
TWO = {"role": "user", "content": "two"}
TOOLS = [{"type": "function", "function": {"name": "stock", "parameters": {"type": "object"}}}]
PICTURE = "data:image/gif;base64,R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7"


class Order(BaseModel):
    article: str
    count: int


def test_picture(client: OpenAI, model: str) -> None:
    content = [{"type": "text", "text": "one"}, {"type": "image_url", "image_url": {"url": PICTURE, "detail": "low"}}]
    answer = client.chat.completions.create(model=model, messages=[{"role": "user", "content": content}])
    assert answer.choices[0].message.content.endswith('said: "one". Pictures: 1.')
    type(answer).model_validate(answer.to_dict())


def test_structured_output(client: OpenAI, model: str) -> None:
    request = {"model": model, "messages": [ONE], "response_format": Order}
    with client.chat.completions.stream(**request) as stream:
        for answer in stream.get_final_completion(), client.chat.completions.parse(**request):
            assert answer.choices[0].message.parsed == Order(article="scripted", count=1)


def test_stream_with_limit_and_usage(client: OpenAI, model: str) -> None:
    *chunks, last = client.chat.completions.create(
        model=model, messages=[ONE], max_completion_tokens=3, stream=True, stream_options={"include_usage": True}
    )
    assert "".join(chunk.choices[0].delta.content or "" for chunk in chunks) == "This is a "
    assert chunks[-1].choices[0].finish_reason == "length"
    assert (last.choices, last.usage.completion_tokens) == ([], 3)
    for chunk in *chunks, last:
        type(chunk).model_validate(chunk.to_dict())


def test_unknown_field_is_named(client: OpenAI, model: str) -> None:
    raw = client.chat.completions.with_raw_response.create(model=model, messages=[ONE], extra_body={"novelty": 1})
    assert raw.headers["Causeway-Ignored"] == "novelty"


def test_named_session_stores_only_what_is_new(client: OpenAI, model: str) -> None:
    session, history = uuid.uuid4().hex, [ONE]
    request = {"model": model, "messages": history, "extra_headers": {"Causeway-Session": session}}
    (choice,) = client.chat.completions.create(tools=TOOLS, **request).choices
    assert choice.finish_reason == "tool_calls"
    history += [choice.message, {"role": "tool", "tool_call_id": choice.message.tool_calls[0].id, "content": "seven"}]
    with client.chat.completions.stream(**request) as stream:
        history += [stream.get_final_completion().choices[0].message, TWO]
    answer = client.chat.completions.create(**request)
    assert answer.choices[0].message.content.endswith('said: "one", "two". Tool results: "seven".')
    assert kinds(client, session) == TOOL_TURN + TURN
    later = client.responses.create(model=model, conversation=session, input="three")
    assert later.output_text.endswith('said: "one", "two", "three". Tool results: "seven".')


def test_embeddings(client: OpenAI, model: str) -> None:
    one, two = client.embeddings.create(model=model, input=["one", "two"], dimensions=5).data  # sent as base64
    (plain,) = client.embeddings.create(model=model, input="two", dimensions=5, encoding_format="float").data
    assert len(one.embedding) == 5
    assert one.embedding != two.embedding
    assert two.embedding == pytest.approx(plain.embedding)


def test_embeddings_of_tokens(client: OpenAI, model: str) -> None:
    """LangChain sends this form by default."""
    _, second = client.embeddings.create(model=model, input=[[1, 2], [3, 4]]).data
    (alone,) = client.embeddings.create(model=model, input=[3, 4]).data
    assert alone.embedding == second.embedding
