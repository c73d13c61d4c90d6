"""LangChain without an agent. clients.py has its agents."""

from __future__ import annotations

from langchain_openai import ChatOpenAI, OpenAIEmbeddings

from test_chat import Order


def test_structured_output(model: str) -> None:
    assert ChatOpenAI(model=model).with_structured_output(Order).invoke("one") == Order(article="scripted", count=1)


def test_embeddings(model: str) -> None:
    embeddings = OpenAIEmbeddings(model=model, check_embedding_ctx_length=False)  # the check downloads a tokenizer
    one, two = embeddings.embed_documents(["one", "two"])
    assert one != two
    assert embeddings.embed_query("two") == two
