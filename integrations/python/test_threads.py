"""A LangGraph thread is a conversation: other programs read and write it, and cuts are merged."""

import asyncio
import json
import operator
import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Annotated, Any, TypedDict
from uuid import uuid4

import httpx2
import pytest
from causeway_sync import CausewayError, Client, Problem
from causeway_sync.langgraph import CausewaySaver
from langchain_core.messages import AIMessage, HumanMessage, RemoveMessage, SystemMessage, ToolMessage
from langgraph.channels.transcript import TranscriptChannel
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.checkpoint.serde.encrypted import EncryptedSerializer
from langgraph.graph import END, START, MessagesState, StateGraph
from langgraph.types import Command, Overwrite, Send, interrupt

from conftest import EDGES, cut
from test_langgraph import until

HTTP = httpx2.Client()
CLIENTS = [Client(edge) for edge in EDGES]


class Shop(MessagesState):
    visits: Annotated[int, operator.add]
    cart: Annotated[list[str], operator.add]
    mood: str


def model(state: Any) -> Any:
    """Calls two tools for "find…", a tool that asks first for "buy…", and answers anything else."""
    said = state["messages"][-1].content
    tools = ["a", "b"] if said.startswith("find") else ["ask"] if said.startswith("buy") else []
    calls = [{"name": tool, "args": {"what": said}, "id": f"{tool}-{said}"} for tool in tools]
    return {"messages": [AIMessage(f"re {said}", tool_calls=calls, response_metadata={"model": "m"})]}


def tool(given: Any) -> Any:
    call = given["call"]
    result = interrupt("sure?") if call["name"] == "ask" else call["id"]
    return {"messages": [ToolMessage(result, tool_call_id=call["id"], name=call["name"])]}


def route(state: Any) -> Any:
    calls = getattr(state["messages"][-1], "tool_calls", [])
    return [Send("tool", {"call": call, "state": state}) for call in calls] or END


def builder(node: Any = model) -> Any:
    graph = StateGraph(Shop).add_node("model", node).add_node("tool", tool).add_edge(START, "model")
    return graph.add_conditional_edges("model", route).add_edge("tool", "model")


def agent(site: int = 0, node: Any = model, **options: Any) -> Any:
    """A new worker."""
    return builder(node).compile(checkpointer=CausewaySaver(CLIENTS[site], **{"prefix": "", **options}))


def thread(name: str) -> Any:
    return {"configurable": {"thread_id": name}}


def say(graph: Any, name: str, text: str, **more: Any) -> list[str]:
    return texts(graph.invoke({"messages": [{"role": "user", "content": text}], **more}, thread(name)))


def texts(values: Any) -> list[str]:
    return [message.content for message in values.get("messages", [])]


def state(name: str, site: int = 0) -> list[str]:
    return texts(agent(site).get_state(thread(name)).values)


def call(method: str, path: str, body: Any = None) -> Any:
    url = f"{EDGES[0]}/v1/spaces/default/sessions/{path}"
    answer = HTTP.request(method, url, json=body)
    assert answer.is_success, answer.text
    return answer.json()


def shown(name: str, query: str = "") -> list[str]:
    return [message.get("content") for message in call("GET", f"{name}/messages{query}")["messages"]]


def share_space() -> None:
    """Has both edges write the space, so that neither decides its claims alone."""
    for writer, reader in (CLIENTS, CLIENTS[::-1]):
        name = uuid4().hex
        writer.session(name).open()
        next(reader.session(name).follow())


@contextmanager
def apart(name: str) -> Iterator[None]:
    def synced() -> bool:
        versions = [[one["version"] for one in client.sessions("default", label=f"t={name}")] for client in CLIENTS]
        lacking = (HTTP.get(f"{edge}/v1/status").json()["incomplete"]["list"] for edge in EDGES)
        return versions[0] == versions[1] != [] and not any(name in str(some) for some in lacking)

    call("PATCH", f"{name}/labels", {"t": name})
    until(synced)
    with cut("links/edge-1"):
        yield
    until(synced)


@pytest.mark.parametrize("nested", [False, True])
@pytest.mark.parametrize("durability", ["async", "exit"])
def test_same_as_langgraphs_own_saver(name: str, nested: bool, durability: str) -> None:
    """Tools, interrupts, removals, replacements and time travel give the same states and the same history."""

    def story(saver: Callable[[], Any]) -> Iterator[Any]:
        def graph() -> Any:
            outer = StateGraph(MessagesState).add_node("model", builder().compile()).add_edge(START, "model")
            return (outer if nested else builder()).compile(checkpointer=saver())

        def run(given: Any, at: Any = None) -> Any:
            given = {"messages": [HumanMessage(given, id=f"id {given}")]} if isinstance(given, str) else given
            return texts(graph().invoke(given, at or config, durability=durability))

        config = thread(name)
        yield run("hello")
        early = graph().get_state(config).config
        yield from (run("find1"), run("buy1"))
        waiting = graph().get_state(config).config
        yield run(Command(resume="yes"))
        changes = [HumanMessage("hullo", id="id hello"), RemoveMessage("id find1")]
        graph().update_state(config, {"messages": changes}, as_node="model")
        yield from (run("more"), run("other", early), run("on"), run(None, waiting), run(Command(resume="no")))
        summary = [RemoveMessage("__remove_all__"), SystemMessage("summary"), HumanMessage("buy1", id="id buy1")]
        graph().update_state(config, {"messages": summary}, as_node="model")
        yield run("last")
        yield from ((texts(one.values), one.next) for one in graph().get_state_history(config))

    memory, warm = InMemorySaver(), CausewaySaver(CLIENTS[0], prefix="warm:")
    want = list(story(lambda: memory))
    assert list(story(lambda: CausewaySaver(CLIENTS[0], prefix=""))) == want
    assert list(story(lambda: warm)) == want
    assert len(call("GET", name)["context"]["langgraph"]) <= 4, "only the latest state is in the context"


def test_messages_are_stored_once(name: str) -> None:
    graph = agent()
    said = say(graph, name, "find1")
    assert sorted(shown(name)) == sorted(said)
    assert shown(name, "?view=model&for=openai") == said
    assert "re find1" not in json.dumps(graph.checkpointer._pool.links[name].thread.archive.entries)
    assert agent().get_state(thread(name)).values == graph.get_state(thread(name)).values
    early = graph.get_state(thread(name)).config
    say(graph, name, "wrong")
    graph.invoke({"messages": [("user", "right")]}, early)
    assert state(name) == shown(name, "?view=model&for=openai") == [*said, "right", "re right"]


@pytest.mark.parametrize("streamed_first", [False, True])
def test_others_write_to_the_session(name: str, streamed_first: bool) -> None:
    session = CLIENTS[0].session(name)

    def answer(state: Any) -> Any:
        asked = state["messages"][-1].id
        if asked == "q1":
            session.append({"id": "q2", "role": "user", "content": "q2"})
            graph.get_state(thread(name))
        if streamed_first:
            session.append({"id": f"a-{asked}", "role": "assistant", "content": f"re {asked}"})
        return {"messages": [AIMessage(f"re {asked}", id=f"a-{asked}", response_metadata={"model": "m"})]}

    graph = agent(node=answer)
    session.open()
    session.append({"id": "q1", "role": "user", "content": "q1", "metadata": {"langchain": {"name": [1]}}})
    for _ in range(2):
        graph.invoke({"messages": []}, thread(name))
    session.append({"role": "assistant", "content": "a human"})
    assert state(name) == ["q1", "re q1", "q2", "re q2", "a human"]
    assert shown(name) == ["q1", "q2", "re q1", "re q2", "a human"]
    assert not any("edited_at" in one for one in session.tail(9))
    call("PATCH", f"{name}/messages/q1", {"content": "edited"})
    call("DELETE", f"{name}/messages/q2")
    assert state(name) == texts(graph.get_state(thread(name)).values) == ["edited", "re q1", "re q2", "a human"]


def test_cuts(name: str) -> None:
    one, two = (agent(site, channels=builder().channels) for site in (0, 1))
    config, long = thread(name), "x" * 900
    say(one, name, "hello", visits=1, cart=[long], mood="calm")
    hello = one.get_state(config).values["messages"][0].id
    with apart(name):
        first = say(one, name, "find1", visits=1, cart=["tea"], mood="glad")[2:]
        one.update_state(config, {"messages": [RemoveMessage(hello)]})
        second = say(two, name, "find2", visits=1, cart=["tea"], mood="sad")[2:]
    merged = one.get_state(config)
    assert merged.values == two.get_state(config).values
    assert texts(merged.values) == ["re hello", *first, *second]
    assert [merged.values[key] for key in ("visits", "cart", "mood")] == [3, [long, "tea", "tea"], "sad"]
    assert list(merged.metadata["conflicts"]) == ["mood"]
    assert agent().get_state(config).values == merged.values
    hooked = agent(channels=builder().channels, on_conflict=lambda c: f"{c.base} {c.earlier} {c.later}")
    assert hooked.get_state(config).values["mood"] == "calm glad sad"

    with apart(name):  # both sites store the merge, and one waits at an interrupt
        say(one, name, "buy1", visits=1, cart=Overwrite([]))
        say(two, name, "more", visits=1, cart=["jam"])
    assert list(one.get_state(config).metadata["conflicts"]) == ["__interrupt__", "cart"]
    config["configurable"]["resolved"] = "cart"
    last = one.invoke({"messages": [("user", "last")]}, config)
    assert "re buy1" not in texts(last), "a call without a result"
    assert {"buy1", "more"} <= set(state(name))
    assert agent().get_state(config).values["visits"] == 5
    assert len(one.checkpointer.branches(config)) == 1
    assert call("GET", name)["conflicts"] == []


@pytest.mark.parametrize("updates", [1, 2, 3])
def test_a_removal_hides_no_checkpoint(name: str, updates: int) -> None:
    """One site uses a key of the context again, and the other site removes that key later."""
    one, two = (agent(site, channels=builder().channels) for site in (0, 1))
    say(one, name, "hello")
    with apart(name):
        for _ in range(updates):
            one.update_state(thread(name), {"visits": 1})
        say(two, name, "more", visits=10)
    say(two, name, "last")
    assert agent(1).get_state(thread(name)).values["visits"] == 10 + updates
    assert CLIENTS[1].session(name).document()["conflicts"] == []


def test_begun_at_two_sites(name: str) -> None:
    one, two = (agent(site, channels=builder().channels) for site in (0, 1))
    with cut("links/edge-1"):
        want = say(one, name, "here", visits=1) + say(two, name, "there", visits=1)
    until(lambda: state(name) == want and one.get_state(thread(name)).values["visits"] == 2)
    assert say(one, name, "on") == [*want, "on", "re on"]


async def test_two_runs_at_once(name: str) -> None:
    graph = agent()
    say(graph, name, "hello")
    await asyncio.gather(*(graph.ainvoke({"messages": [text]}, thread(name)) for text in "ab"))
    assert sorted(state(name)) == sorted(shown(name)) == ["a", "b", "hello", "re a", "re b", "re hello"]


def test_a_value_in_a_file(name: str) -> None:
    large = os.urandom(2 << 20).hex()
    say(agent(), name, "hello", mood=large)
    assert agent().invoke({"messages": ["on"]}, thread(name))["mood"] == large


def test_a_replaced_value_in_a_file_stays_in_the_history(name: str) -> None:
    large = os.urandom(3 << 20).hex()
    say(agent(), name, "hello", mood=large)
    say(agent(), name, "more", mood="calm")
    orphan = CLIENTS[0].session(name)
    orphan.patch({"plain": large[:300_000]})
    files = len(call("GET", f"{name}/files")["files"])
    orphan.patch({"plain": "replaced"})
    until(lambda: len(call("GET", f"{name}/files")["files"]) < files)  # the node has looked through the files
    for site in (0, 1):
        until(lambda: state(name, site) == ["hello", "re hello", "more", "re more"])  # noqa: B023
        assert large in [one.values.get("mood") for one in agent(site).get_state_history(thread(name))]


def test_a_state_that_is_larger_than_a_context(name: str) -> None:
    graph, items = agent(), [os.urandom(1 << 20).hex() for _ in range(9)]
    for item in items:
        say(graph, name, "more", cart=[item])
    assert agent().get_state(thread(name)).values["cart"] == items


def test_ids_that_a_node_gave(name: str) -> None:
    """A worker carries such a message to another node, and into a copy."""
    page = CLIENTS[0].session(name)
    graph = builder().compile(checkpointer=CausewaySaver(Client(*EDGES), prefix=""))
    with cut("links/edge-1"):
        page.open()
        assert page.append({"role": "user", "content": "hello"})["id"].startswith("k~")
        graph.invoke({"messages": []}, thread(name))
        with cut("doors/edge-1"):
            want = say(graph, name, "on")
    assert want == ["hello", "re hello", "on", "re on"]
    until(lambda: state(name) == want)
    agent().checkpointer.copy_thread(name, f"{name}-2")
    assert state(f"{name}-2") == shown(f"{name}-2") == want


def test_a_transcript_channel_is_refused(name: str) -> None:
    schema = TypedDict("schema", {"messages": Annotated[list[Any], TranscriptChannel(list)]})  # noqa: UP013
    graph = StateGraph(schema).add_node("model", model).add_edge(START, "model")
    with pytest.raises(CausewayError, match="TranscriptChannel, which is not supported"):
        say(graph.compile(checkpointer=CausewaySaver(CLIENTS[0])), name, "hello")


def test_the_application_decides_what_is_published(name: str) -> None:
    graph = agent(publish=lambda message, _: message.type != "tool" and not getattr(message, "tool_calls", None))
    said = say(graph, name, "find1")
    assert (state(name), shown(name)) == (said, ["find1", said[-1]])


def test_both_sites_resume(name: str) -> None:
    say(agent(), name, "buy1")
    with apart(name):
        for site, answer in enumerate(["yes", "no"]):
            agent(site).invoke(Command(resume=answer), thread(name))
    messages = agent().get_state(thread(name)).values["messages"]
    assert [one.type for one in messages] == ["human", "ai", "tool", "ai", "ai"]
    assert state(name) == state(name, 1)


def test_a_run_does_not_bring_an_erased_thread_back(name: str) -> None:
    def erase(state: Any) -> Any:
        call("DELETE", name)
        return model(state)

    say(agent(labels=lambda id: {"user": id}), name, "secret")
    assert call("GET", name)["labels"] == {"user": name, "kind": "langgraph"}
    graph = agent(node=erase)
    with pytest.raises(Problem, match="session_erased"):
        say(graph, name, "more")
    assert list(CLIENTS[0].sessions("default", label=f"user={name}")) == state(name) == []
    assert say(builder().compile(checkpointer=graph.checkpointer), name, "new") == ["new", "re new"]


def test_copies_and_deleted_runs(name: str) -> None:
    graph = agent(space=name)
    said = say(graph, "a", "find1", cart=["x" * 900])
    graph.invoke({"messages": ["more"]}, {**thread("a"), "metadata": {"run_id": "r"}})
    graph.checkpointer.delete_for_runs(["r"])
    graph.checkpointer.copy_thread("a", "b")
    assert say(agent(space=name), "b", "on") == [*said, "on", "re on"]


def test_a_copy_has_the_files(name: str) -> None:
    graph = agent(space=name)
    say(graph, "a", "hello")
    source, target = (CLIENTS[0].session(id, space=name) for id in "ab")
    part = source.put_file(b"a receipt", "receipt.txt")
    source.append({"role": "user", "content": [part]})
    graph.checkpointer.copy_thread("a", "b")
    source.erase()
    assert target.file(part["file"]["file_id"]) == b"a receipt"


def test_an_export_has_the_latest_state(name: str) -> None:
    for text in ("find1", "buy1"):
        said = say(agent(), name, text, cart=[text * 200])
    copy = call("GET", f"{name}/copy")
    copy["session"] = {"at": copy["session"]["at"]}
    for one in copy["messages"]:
        one["message"] = {key: value for key, value in one["message"].items() if key not in ("at", "origin", "version")}
    call("POST", f"{name}-2/import", copy)
    found = agent().invoke(Command(resume="yes"), thread(f"{name}-2"))
    assert (texts(found), len(found["cart"])) == ([*said, "yes", "re yes"], 2)


class Plain(TypedDict):
    messages: Annotated[list[Any], operator.add]


def test_messages_without_ids_or_json(name: str) -> None:
    odd = ToolMessage("odd", tool_call_id="none", artifact={b"bytes"})
    plain = StateGraph(Plain).add_node("stay", lambda _: {}).add_edge(START, "stay")
    given = [HumanMessage("yes"), odd, HumanMessage("yes"), "text", HumanMessage("x" * 300_000)]
    for one in given:
        found = plain.compile(CausewaySaver(CLIENTS[0], prefix="")).invoke({"messages": [one]}, thread(name))
    assert found["messages"] == given
    assert shown(name) == ["yes", "odd", "yes", "x" * 300_000]


class Reversing:
    def encrypt(self, plaintext: bytes) -> tuple[str, bytes]:
        return "reversed", plaintext[::-1]

    def decrypt(self, ciphername: str, ciphertext: bytes) -> bytes:
        return ciphertext[::-1]


def test_encryption_and_secret(name: str) -> None:
    options = {"serde": EncryptedSerializer(Reversing()), "secret": "s"}
    say(agent(**options), name, "private", mood="private")
    graph = agent(**options)
    assert say(graph, name, "on") == ["private", "re private", "on", "re on"]
    assert shown(name) == []
    assert "private" not in json.dumps(graph.checkpointer._pool.links[name].thread.archive.entries)
    with pytest.raises(CausewayError, match="another secret"):
        say(agent(secret="other"), name, "on")


def test_resuming_the_earlier_branch_keeps_the_later(name: str) -> None:
    one, two = agent(0), agent(1)
    say(one, name, "hello")
    with apart(name):
        said = say(one, name, "buy1")
        saved = one.get_state(thread(name)).config
        say(two, name, "more")
    one.invoke(Command(resume="yes"), saved)
    assert sorted(state(name)) == sorted([*said, "yes", "re yes", "more", "re more"])


def test_thread_with_a_photo_goes_on_offline(name: str) -> None:
    """The site that is cut off has never read the thread."""
    photo = [{"type": "image_url", "image_url": {"url": "data:image/jpeg;base64," + os.urandom(200_000).hex()}}]
    seen = {"messages": [AIMessage("I see.")]}
    agent(1, lambda state: seen).invoke({"messages": [{"role": "user", "content": photo}]}, thread(name))

    def has_everything() -> bool:
        here, there = (HTTP.get(f"{edge}/v1/spaces/default/sessions/{name}/status").json() for edge in EDGES[:2])
        if here.get("version") != there["version"]:
            return False
        incomplete = HTTP.get(f"{EDGES[0]}/v1/status").json()["incomplete"]["list"]
        return not any(name in one["session"] for one in incomplete)

    until(has_everything)
    with cut("links/edge-1"):
        assert say(agent(), name, "Can I swap it?") == [photo, "I see.", "Can I swap it?", "re Can I swap it?"]
