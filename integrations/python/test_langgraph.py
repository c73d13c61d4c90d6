import operator
import os
import random
import time
from collections.abc import AsyncIterator, Callable, Sequence
from typing import Annotated, Any, TypedDict

import httpx2
from causeway_sync import AsyncClient, Client
from causeway_sync.langgraph import CausewaySaver
from langgraph.channels.delta import DeltaChannel
from langgraph.checkpoint.conformance import checkpointer_test, validate
from langgraph.graph import START, StateGraph
from langgraph.types import Command, interrupt

from conftest import EDGES, cut

LETTERS = [chr(one) for one in range(0x4E00, 0x9000)]


@checkpointer_test(name="CausewaySaver")
async def saver() -> AsyncIterator[CausewaySaver]:
    async with AsyncClient(*EDGES) as client:
        yield CausewaySaver(client)


async def test_conformance() -> None:
    """What LangGraph asks of checkpoint savers, the optional parts too."""
    report = await validate(saver)
    assert report.passed_all(), report.to_dict()


class State(TypedDict):
    log: Annotated[list[str], operator.add]


def join(log: list[str], more: Sequence[list[str]]) -> list[str]:
    return [*log, *(entry for entries in more for entry in entries)]


class Deltas(TypedDict):
    log: Annotated[list[str], DeltaChannel(join, snapshot_frequency=3)]


def graph(saver: CausewaySaver, node: Callable[[Any], Any], state: type = State) -> Any:
    return StateGraph(state).add_node("node", node).add_edge(START, "node").compile(checkpointer=saver)


def ask(state: State) -> State:
    return {"log": [interrupt("who?")]}


def until(is_so: Callable[[], bool]) -> None:
    end = time.monotonic() + 60
    while not is_so():
        assert time.monotonic() < end, "it never became so"
        time.sleep(0.05)


def test_goes_on_elsewhere(name: str) -> None:
    """A run that waits for a person at one edge goes on at the other, after its own edge was cut off."""
    config = {"configurable": {"thread_id": name}}
    one, two = (graph(CausewaySaver(Client(edge)), ask) for edge in EDGES)
    one.invoke({"log": ["hello"]}, config)
    until(lambda: bool(two.get_state(config).interrupts))
    with cut("links/edge-1"):
        assert two.invoke(Command(resume="Ann"), config)["log"] == ["hello", "Ann"]
        assert one.get_state(config).values["log"] == ["hello"]
    until(lambda: one.get_state(config).values["log"] == ["hello", "Ann"])


async def test_failover(name: str) -> None:
    """A program with both edges goes on when its own takes no calls."""
    config = {"configurable": {"thread_id": name}}
    async with AsyncClient(*EDGES) as client:
        greeter = graph(CausewaySaver(client, space="default"), lambda state: {"log": ["hi"]})
        await greeter.ainvoke({"log": ["1"]}, config)
        with cut("doors/edge-1"):
            found = await greeter.ainvoke({"log": ["2"]}, config)
    assert found["log"] == ["1", "hi", "2", "hi"]


def shorten(saver: CausewaySaver, config: Any) -> None:
    """Has a saver read a thread up to a short version, with a checkpoint that no node has."""
    saver.get_tuple(config)
    saver._pool.links[config["configurable"]["thread_id"]].thread.version = "~AAAAAAAAAAEAA"


def test_failover_without_the_checkpoint(name: str) -> None:
    """An edge that cannot read the version is read anew. What only the other edge has stays known."""
    config = {"configurable": {"thread_id": name}}
    saver = CausewaySaver(Client(*EDGES))
    greeter, other = (graph(one, lambda state: {"log": ["hi"]}) for one in (saver, CausewaySaver(Client(EDGES[1]))))
    greeter.invoke({"log": ["1"]}, config)
    until(lambda: other.get_state(config).values.get("log") == ["1", "hi"])
    with cut("links/edge-1"):
        greeter.invoke({"log": ["2"]}, config)
        shorten(saver, config)
        with cut("doors/edge-1"):
            assert greeter.get_state(config).values["log"] == ["1", "hi", "2", "hi"]
            assert greeter.invoke({"log": ["3"]}, config)["log"] == ["1", "hi", "2", "hi", "3", "hi"]


def test_deleted_without_the_checkpoint(name: str) -> None:
    """A deleted thread does not come back when a node cannot read the version."""
    config = {"configurable": {"thread_id": name}}
    saver, other = CausewaySaver(Client(EDGES[0])), CausewaySaver(Client(EDGES[0]))
    graph(saver, lambda state: {"log": ["hi"]}).invoke({"log": ["first"]}, config)
    shorten(saver, config)
    other.delete_thread(name)
    graph(other, lambda state: {"log": ["hi"]}).invoke({"log": ["second"]}, config)
    assert [found.checkpoint["channel_values"]["log"] for found in saver.branches(config)] == [["second", "hi"]]


def test_deltas(name: str) -> None:
    """A channel that stores what is new is whole after pruning, and what is long comes back."""
    config = {"configurable": {"thread_id": name}}
    saver = CausewaySaver(Client(EDGES[0]))
    echo = graph(saver, lambda state: {"log": [str(len(state["log"]))]}, Deltas)
    long = "".join(random.Random(1).choices(LETTERS, k=200_000))  # more than one message takes
    for text in ("a", long, "b", "c"):
        found = echo.invoke({"log": [text]}, config)["log"]
    assert found == ["a", "1", long, "3", "b", "5", "c", "7"]
    saver.prune([name])
    fresh = graph(CausewaySaver(Client(EDGES[0])), lambda state: {"log": []}, Deltas)
    assert fresh.get_state(config).values["log"] == found
    saver.delete_thread(name)
    assert fresh.get_state(config).values == {}
    assert echo.invoke({"log": ["again"]}, config)["log"] == ["again", "1"]


def test_branches(name: str) -> None:
    """After a cut both edges list both branches, and show one state that has the items of both."""
    config = {"configurable": {"thread_id": name}}
    savers = [CausewaySaver(Client(edge)) for edge in EDGES]
    one, two = (graph(saver, lambda state: {"log": ["hi"]}) for saver in savers)
    one.invoke({"log": ["0"]}, config)
    until(lambda: two.get_state(config).values.get("log") == ["0", "hi"] and not two.get_state(config).next)
    with cut("links/edge-1"):
        one.invoke({"log": ["1"]}, config)
        two.invoke({"log": ["2"]}, config)
    until(lambda: all(len(saver.branches(config)) == 2 for saver in savers))
    logs = [[found.checkpoint["channel_values"]["log"] for found in saver.branches(config)] for saver in savers]
    assert logs == [[["0", "hi", "2", "hi"], ["0", "hi", "1", "hi"]]] * 2
    assert one.get_state(config).values == two.get_state(config).values == {"log": ["0", "hi", "1", "hi", "2", "hi"]}


class Named(State):
    name: str


def test_pruned_threads_are_whole(name: str) -> None:
    """A value of long ago outlasts the checkpoint that it was stored with, however long it is."""
    config = {"configurable": {"thread_id": name}}
    saver = CausewaySaver(Client(EDGES[0]))
    greeter = graph(saver, lambda state: {"log": ["hi"]}, Named)
    long = "".join(random.Random(1).choices(LETTERS, k=400_000))  # more than one call takes
    greeter.invoke({"log": ["1"], "name": long}, config)
    greeter.invoke({"log": ["2"]}, config)
    saver.prune([name])
    fresh = CausewaySaver(Client(EDGES[0]))
    (last,) = fresh.list(config)
    assert last.checkpoint["channel_values"]["log"] == ["1", "hi", "2", "hi"]
    assert last.checkpoint["channel_values"]["name"] == long


def listed(edge: str, name: str, what: str) -> list[Any]:
    headers = {"Authorization": f"Bearer {token}"} if (token := os.environ.get("CAUSEWAY_OPERATOR_TOKEN")) else {}
    url = f"{edge}/v1/spaces/default/sessions/lg:{name}/{what}?limit=1000"
    return httpx2.get(url, headers=headers, timeout=30).raise_for_status().json()[what]


def stored(edge: str, name: str) -> int:
    """The size of the checkpoints that an edge has of a thread."""
    return sum(len(str(change.get("context", ""))) for change in listed(edge, name, "changes"))


def test_pruning_frees_checkpoints(name: str) -> None:
    """Each turn has a new worker and a long value. After the pruning one value is left, and the thread goes on."""
    config, rng = {"configurable": {"thread_id": name}}, random.Random(1)

    def worker(edge: str) -> Any:
        return graph(CausewaySaver(Client(edge)), lambda state: {"log": ["hi"]}, Named)

    for round in range(2):
        for size in (3_000_000, 20_000, 20_000, 20_000):
            state = worker(EDGES[0]).invoke({"log": ["q"], "name": rng.randbytes(size).hex()}, config)
        until(lambda state=state: worker(EDGES[1]).get_state(config).values == state)
        worker(EDGES[0]).checkpointer.prune([name])
        for edge in EDGES:
            until(lambda edge=edge: not listed(edge, name, "files"))
            until(lambda edge=edge: stored(edge, name) < 50_000)
            (last,) = worker(edge).get_state_history(config)
            assert last.values == state
        assert state["log"] == ["q", "hi"] * 4 * (round + 1)


def test_pruning_spares_an_offline_branch(name: str) -> None:
    config = {"configurable": {"thread_id": name}}
    long = random.Random(1).randbytes(20_000).hex()
    one, two = (graph(CausewaySaver(Client(edge)), lambda state: {"log": ["hi"]}, Named) for edge in EDGES)
    one.invoke({"log": ["0"], "name": long}, config)
    until(lambda: two.get_state(config).values.get("log") == ["0", "hi"] and not two.get_state(config).next)
    with cut("links/edge-1"):
        two.invoke({"log": ["2"], "name": "short"}, config)
        two.checkpointer.prune([name])
        one.invoke({"log": ["1"]}, config)
        time.sleep(15)  # in which nothing may be freed
    until(lambda: all(len(site.checkpointer.branches(config)) == 2 for site in (one, two)))
    time.sleep(8)
    for edge in EDGES:
        names = {found.checkpoint["channel_values"]["name"] for found in CausewaySaver(Client(edge)).branches(config)}
        assert names == {long, "short"}


def test_goes_on_where_nobody_knows_the_thread(name: str) -> None:
    """A program whose edge fails before the other one has heard of the thread keeps its state."""
    config = {"configurable": {"thread_id": name}}
    greeter = graph(CausewaySaver(Client(*EDGES)), lambda state: {"log": ["hi"]})
    with cut("links/edge-1"):
        greeter.invoke({"log": ["1"]}, config)
        greeter.get_state(config)
        with cut("doors/edge-1"):
            assert greeter.invoke({"log": ["2"]}, config)["log"] == ["1", "hi", "2", "hi"]
            assert greeter.invoke({"log": ["3"]}, config)["log"] == ["1", "hi", "2", "hi", "3", "hi"]
    other = graph(CausewaySaver(Client(EDGES[1])), lambda state: {"log": []})
    until(lambda: other.get_state(config).values.get("log") == ["1", "hi", "2", "hi", "3", "hi"])
