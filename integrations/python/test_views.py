from causeway_sync import Client

from conftest import EDGES


def test_an_append_returns_the_model_view(name: str) -> None:
    with Client(EDGES[0]) as client:
        talk = client.session(name)
        talk.open()
        talk.append({"id": "q", "role": "user", "content": "a"})
        talk.append_for_model({"id": "q", "role": "user", "content": "a"}, "openai")  # a retry
        large = "b" * (1 << 20)
        page = talk.append_for_model([{"role": "assistant", "content": large}], "openai")
        assert [message["content"] for message in page["messages"]] == ["a", large]
        assert page["messages"] == talk.for_model("openai")["messages"]
