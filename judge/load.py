"""Which workloads clients run: each one once before the faults begin, then drawn by weight."""

from collections.abc import Callable
from functools import partial

from judge import customers, retries, workloads
from judge.client import Client
from judge.cluster import Node
from judge.system import NoVerdictError, until
from judge.world import LASTING, STEADY

Workload = Callable[[Client], bool]

# Workloads in a session that is drawn for each step, and their weights.
IN_A_SESSION: list[tuple[Callable[[Client, str], bool], float]] = [
    (workloads.say, 36),
    (workloads.read, 10),
    (workloads.read_own, 6),
    (workloads.add, 10),
    (workloads.insert, 2),
    (workloads.insert_and_remove, 4),
    (workloads.store_file, 1.5),
]
# Workloads that choose their session, and their weights. A workload may need what those above it have made.
OTHERS: list[tuple[Workload, float]] = [
    (workloads.put, 7),
    (workloads.type_word, 2),
    (workloads.call_tool, 2.5),
    (workloads.fetch_file, 1.5),
    (workloads.open_brief, 0.75),
    (workloads.visit, 2),
    (retries.message, 2),
    (retries.counter, 1),
    (retries.element, 2),
    (retries.value, 2),
    (retries.kept_word, 1),
    (retries.deleted_word, 1),
    (retries.state, 1.5),
    (workloads.again, 4),
    (workloads.share_document, 0.7),
    (customers.stay, 0.4),
    (customers.leave, 0.5),
    (workloads.respond, 1),
    (workloads.complete_chat, 1),
    (retries.turn, 1),
]
CLAIMS, ERASURES = 5.5, 0.75  # weights too


def in_any_session(workload: Callable[[Client, str], bool], client: Client) -> bool:
    return workload(client, workloads.any_session(client))


def work(client: Client, pause: float) -> None:
    """Runs drawn workloads until the run is over; `pause` is the mean time between two."""
    mix: list[tuple[Workload, float]] = [(partial(in_any_session, load), weight) for load, weight in IN_A_SESSION]
    mix += [*OTHERS, (workloads.claim, CLAIMS), (workloads.erase, ERASURES)]
    while not client.world.over.wait(client.rng.expovariate(1 / pause)):
        if client.chance(0.04):
            client.move()
        client.rng.choices([load for load, _ in mix], [weight for _, weight in mix])[0](client)


def exists(client: Client, session: str) -> bool:
    """Opens a session. An earlier try whose answer came too late may have opened it."""
    return client.open(session) or workloads.read(client, session)


def open_sessions(client: Client) -> None:
    for session in LASTING:
        if not until(partial(exists, client, session)):
            raise NoVerdictError(f"cannot open {session}")


def succeed(client: Client, node: Node, name: str, step: Callable[[], bool]) -> None:
    """Repeats a step until it succeeds. Each try begins at `node`."""

    def at_node() -> bool:
        client.node = node
        return step()

    if not until(at_node):
        raise NoVerdictError(f"the workload {name} does not succeed at {node.name}")


def rehearse(client: Client) -> None:
    """Has each workload succeed once at an edge, so that every history has what the self-test spoils."""
    edge, room = client.node, STEADY[0]

    def converse(workload: Callable[[Client, str], bool]) -> bool:
        return workloads.say(client, room) and workload(client, room)

    for in_session, _ in IN_A_SESSION:
        succeed(client, edge, in_session.__name__, partial(converse, in_session))
    for workload, _ in OTHERS:
        succeed(client, edge, workload.__name__, partial(workload, client))
    succeed(client, edge, "claim", lambda: workloads.call_tool(client) and workloads.claim(client))
    succeed(client, edge, "erase", lambda: workloads.open_brief(client) and workloads.erase(client))
