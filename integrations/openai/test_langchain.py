"""LangChain without an agent. clients.py has its agents."""

from pathlib import Path

import pytest
from langchain_openai import ChatOpenAI, OpenAIEmbeddings
from openai import OpenAI

from conftest import EDGES, TOKEN, TURN, kinds
from test_chat import Order


def test_guide(client: OpenAI, capsys: pytest.CaptureFixture[str]) -> None:
    """The guide's program gets an answer, and stores the turn under its user's label."""
    page = (Path(__file__).parents[2] / "docs/integrate/openai.md").read_text()
    program = page.split("```python\n")[1].split("```")[0]
    program = program.replace("http://127.0.0.1:7101", EDGES[0]).replace('"none"', repr(TOKEN))
    exec(program.replace('"assistant"', '"chat"'), {})
    assert capsys.readouterr().out.startswith("scripted | ")
    assert kinds(client, "visit-1") == TURN
    assert client.conversations.retrieve("visit-1").metadata == {"user": "ann"}


def test_structured_output(model: str) -> None:
    assert ChatOpenAI(model=model).with_structured_output(Order).invoke("one") == Order(article="scripted", count=1)


def test_embeddings(model: str) -> None:
    embeddings = OpenAIEmbeddings(model=model, check_embedding_ctx_length=False)  # the check downloads a tokenizer
    one, two = embeddings.embed_documents(["one", "two"])
    assert one != two
    assert embeddings.embed_query("two") == two
