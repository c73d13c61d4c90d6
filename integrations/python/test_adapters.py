"""What holds for all adapters: ids, labels and expiry, connections."""

import asyncio
import json
import os
import uuid
from concurrent.futures import ThreadPoolExecutor
from operator import add
from pathlib import Path
from typing import Annotated, Any, TypedDict

import httpx2
import pytest
from causeway_sync import AsyncClient, Client
from causeway_sync.langgraph import CausewaySaver, CausewayStore
from causeway_sync.openai_agents import CausewaySession
from langgraph.graph import START, StateGraph
from langgraph.store.base import GetOp, PutOp

from conftest import EDGES

CASES = json.loads((Path(__file__).parents[2] / "client/testdata/names.json").read_text())["cases"]
IDS: list[Any] = [*(case["id"] for case in CASES), "a" * 125, "x" * 5000, uuid.UUID(int=7), 42]


class State(TypedDict):
    log: Annotated[list[int], add]


def graph_of(saver: CausewaySaver) -> Any:
    return StateGraph(State).add_node("stay", lambda _: {}).add_edge(START, "stay").compile(checkpointer=saver)


def said(what: object) -> Any:
    return {"role": "user", "content": str(what)}


async def test_any_id_of_an_agent_session(name: str) -> None:
    async with AsyncClient(EDGES[0]) as client:
        sessions = [CausewaySession(id, client, space=name) for id in IDS]
        for at, session in enumerate(sessions):
            await session.add_items([said(at)])
        for at, case in enumerate(CASES):
            assert (await client.session(case["names"][0], space=name).tail(9))[0]["content"] == str(at)
        for at, session in enumerate(sessions):
            assert await session.get_items() == [said(at)]
            await (session.clear_session() if at % 2 else session.replace_items([said("new")]))
            await session.add_items([said("again")])
            assert (
                await CausewaySession(IDS[at], client, space=name).get_items() == [said("new"), said("again")][at % 2 :]
            )


def test_any_id_of_a_thread(name: str) -> None:
    with Client(EDGES[0]) as client:
        saver = CausewaySaver(client, space=name)
        graph, configs = graph_of(saver), [{"configurable": {"thread_id": id}} for id in IDS]
        for at, config in enumerate(configs):
            graph.invoke({"log": [at]}, config)
        listed = {one.config["configurable"]["thread_id"] for one in CausewaySaver(client, space=name).list(None)}
        assert listed == {str(id) for id in IDS}
        for at, config in enumerate(configs):
            assert next(graph.get_state_history(config)).values == {"log": [at]}
            saver.delete_thread(IDS[at])
            assert graph.invoke({"log": [-1]}, config) == {"log": [-1]}


def test_any_namespace_and_key(name: str) -> None:
    labels = [id for id in IDS if isinstance(id, str)]
    places = [(("users", label), "key") for label in labels] + [(("keys",), key) for key in [*labels, "/" * 600]]
    places += [(("a.b",), "key"), (("a", "b"), "key"), ((), "key"), (("",), "key")]
    with Client(EDGES[0]) as client:
        store = CausewayStore(client, space=name)
        store.batch([PutOp(*place, {"at": at}) for at, place in enumerate(places)])
        items: list[Any] = store.batch([GetOp(*place) for place in places])
        assert [item.value["at"] for item in items] == [*range(len(places))]
        assert {(item.namespace, item.key) for item in store.search((), limit=1000)} == set(places)
        store.batch([PutOp(*place, None) for place in places])
        assert store.search(()) == []
        store.batch([PutOp(("many",), str(at), {}) for at in range(1100)])
        assert len(store.search(("many",), limit=2000)) == 1100


def test_namespace_without_ttl_is_opened_as_lasting(name: str) -> None:
    """So a node's session_ttl does not end it. The first commit has as many items as a batch takes."""
    client = Client(EDGES[0])
    CausewayStore(client).batch([PutOp((name, "lasting"), str(key), {"n": key}) for key in range(40)])
    CausewayStore(client, ttl="2h").put((name, "brief"), "k", {"n": 1})
    for namespace, lasts in {"lasting": True, "brief": False}.items():
        session = f"{EDGES[0]}/v1/spaces/default/sessions/lgs:{name}.{namespace}"
        changes = httpx2.get(f"{session}/changes").raise_for_status().json()["changes"]
        assert any(change["type"] == "expiry" for change in changes) == lasts
        assert (httpx2.get(session).raise_for_status().json()["expires_at"] is None) == lasts


async def test_labels_and_ttl(name: str) -> None:
    options: dict[str, Any] = {"space": name, "labels": {"shop": "42"}, "ttl": "720h"}
    with Client(EDGES[0]) as client:
        await CausewaySession("ann", client, **options).add_items([said("Hello")])
        await CausewaySession("bob", client, **options).replace_items([said("Hello")])
        await graph_of(CausewaySaver(client, **options)).ainvoke({"log": []}, {"configurable": {"thread_id": "ann"}})
        await CausewayStore(client, **options).aput(("ann",), "key", {})
        found = {
            one["id"]: one["labels"]["kind"] for one in client.sessions(name, label="shop=42") if one["expires_at"]
        }
    assert found == {
        "ann": "openai-agents",
        "bob": "openai-agents",
        "lg:ann": "langgraph",
        "lgs:ann": "langgraph-memory",
    }


def sockets() -> set[str]:
    """Those that this process has open."""
    found = {os.path.realpath(f"/proc/self/fd/{number}") for number in os.listdir("/proc/self/fd")}
    return {one for one in found if "socket:" in one}


@pytest.mark.parametrize("kind", [Client, AsyncClient])
async def test_connections_are_those_of_the_client(name: str, kind: type[Client | AsyncClient]) -> None:
    before, client = sockets(), kind(EDGES[0])
    adapters = [(CausewaySession(name, client), CausewaySaver(client), CausewayStore(client)) for _ in range(10)]
    for session, saver, store in adapters:
        await session.get_items()
        saver.get_tuple({"configurable": {"thread_id": name}})
        await store.aget((name,), "key")
    assert 1 <= len(sockets() - before) <= 2
    if isinstance(client, Client):
        client.close()
    else:
        await client.aclose()
    assert not sockets() - before


def test_threads_with_loops_of_their_own_share_a_client(name: str) -> None:
    client = AsyncClient(EDGES[0])

    async def talk(id: str) -> int:
        session = CausewaySession(id, client, space=name)
        for at in range(5):
            await session.add_items([said(at)])
        return len(await session.get_items())

    with ThreadPoolExecutor(4) as threads:
        assert list(threads.map(lambda id: asyncio.run(talk(id)), "abcd")) == [5] * 4
