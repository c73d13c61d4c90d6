"""After a cut, a reducer's items are merged, or the next run says what to configure."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from typing import Annotated, Any, TypedDict

import pytest
from causeway_sync.langgraph import CausewaySaver, UnmergedChannels
from langgraph.channels import DeltaChannel
from langgraph.graph import START, StateGraph

from test_threads import CLIENTS, agent, apart, builder, say, shown, thread


def shop_apart(name: str, **options: Any) -> None:
    """Puts tea into the cart, and then milk and bread at two sites that are apart."""
    say(agent(), name, "hello", cart=["tea"], mood="calm")
    with apart(name):
        for site, item in enumerate(["milk", "bread"]):
            agent(site).invoke({"messages": [("user", item)], "cart": [item], "mood": item}, thread(name), **options)


@pytest.mark.parametrize("call", ["invoke", "ainvoke", "update_state"])
def test_the_graphs_reducers_merge_by_default(name: str, call: str) -> None:
    shop_apart(name)
    graph, given = agent(), {"messages": [("user", "jam")], "cart": ["jam"]}
    if call == "invoke":
        graph.invoke(given, thread(name))
    elif call == "ainvoke":
        asyncio.run(graph.ainvoke(given, thread(name)))
    else:
        graph.update_state(thread(name), given)
    state = graph.get_state(thread(name))
    assert state.values["cart"] == ["tea", "milk", "bread", "jam"]
    assert list(state.metadata["unresolved"]) == ["mood"], "a channel without a reducer stops no run"


def test_updates_that_no_reducer_can_repeat_stop_the_run(name: str) -> None:
    shop_apart(name, durability="exit")  # such a run stores no updates
    before = CLIENTS[0].session(name).document()["version"]
    with pytest.raises(UnmergedChannels, match="on_conflict") as refused:
        say(agent(), name, "jam")
    assert refused.value.channels == ["cart"]
    with pytest.raises(UnmergedChannels):
        agent().update_state(thread(name), {"mood": "calm"})
    assert CLIENTS[0].session(name).document()["version"] == before

    chooser = agent(on_conflict=lambda c: c.earlier + c.later[len(c.base) :] if c.channel == "cart" else c.later)
    assert chooser.invoke({"messages": [("user", "jam")]}, thread(name))["cart"] == ["tea", "milk", "bread"]


def test_an_update_settles_the_channel(name: str) -> None:
    shop_apart(name, durability="exit")
    agent().update_state(thread(name), {"cart": ["milk"]})
    assert agent().invoke({"messages": [("user", "jam")]}, thread(name))["cart"] == ["tea", "bread", "milk"]


def test_a_wrapper_that_hides_the_graph_needs_the_channels(name: str) -> None:
    def wrapped(**options: Any) -> Any:
        saver = CausewaySaver(CLIENTS[0], prefix="", **options)
        read = saver.get_tuple
        saver.get_tuple = lambda config: pool.submit(read, config).result()
        return builder().compile(checkpointer=saver)

    shop_apart(name)
    with ThreadPoolExecutor() as pool:
        with pytest.raises(UnmergedChannels, match=r"channels=builder\.channels"):
            say(wrapped(), name, "jam")
        assert len(agent().checkpointer.branches(thread(name))) == 2
        assert "jam" not in shown(name)
        merged = wrapped(channels=builder().channels).invoke({"messages": [("user", "jam")]}, thread(name))
    assert merged["cart"] == ["tea", "milk", "bread"]


class Notes(TypedDict):
    notes: Annotated[
        list[str], DeltaChannel(lambda notes, updates: [*notes, *(one for some in updates for one in some)])
    ]


def test_an_update_that_a_delta_channel_would_lose_stops_the_run(name: str) -> None:
    graph = StateGraph(Notes).add_node("idle", lambda _: {}).add_edge(START, "idle")
    one, two = (graph.compile(checkpointer=CausewaySaver(client, prefix="")) for client in CLIENTS)
    one.invoke({"notes": ["a"]}, thread(name))
    with apart(name):
        one.update_state(thread(name), {"notes": ["b"]})
        two.invoke({"notes": ["c"]}, thread(name))
    with pytest.raises(UnmergedChannels, match="update_state"):
        one.invoke({"notes": ["d"]}, thread(name))
    one.update_state(thread(name), {"notes": ["b"]})
    assert sorted(one.invoke({"notes": ["d"]}, thread(name))["notes"]) == ["a", "b", "c", "d"]
