"""The nodes and the scripted models that openai_test.go starts. A scripted answer quotes the history."""

import os
from collections.abc import Iterator

import pytest
from openai import OpenAI

os.environ["OPENAI_AGENTS_DISABLE_TRACING"] = "1"  # it would be sent to OpenAI
os.environ["LANGSMITH_TRACING"] = "false"
EDGES = os.environ["CAUSEWAY_EDGES"].split()
URLS = [edge + "/v1/spaces/default/openai" for edge in EDGES]
TOKEN = os.environ["CAUSEWAY_TOKEN"]
os.environ.update(OPENAI_BASE_URL=URLS[0], OPENAI_API_KEY=TOKEN)  # for clients that a framework makes


@pytest.fixture(scope="session")
def client() -> Iterator[OpenAI]:
    """A client of edge-1. It makes no retries, which would hide errors."""
    with OpenAI(base_url=URLS[0], api_key=TOKEN, max_retries=0, timeout=60) as made:
        yield made


@pytest.fixture(params=["chat", "responses"])
def model(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture
def conversation(client: OpenAI) -> str:
    return client.conversations.create().id


def kinds(client: OpenAI, conversation: str) -> list[str]:
    """The role of each message of a conversation, and the type of each other item."""
    items = client.conversations.items.list(conversation, order="asc", limit=3)
    return [item.role if item.type == "message" else item.type for item in items]


TURN = ["user", "assistant"]
TOOL_TURN = ["user", "function_call", "function_call_output", "assistant"]
