"""Measures how long a fault of one core node pauses level core, and deliveries between edges. It checks nothing."""

import argparse
import shutil
import signal
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from itertools import pairwise, permutations
from pathlib import Path

from judge import network
from judge.__main__ import NO_VERDICT, STOPS, positive, some_of
from judge.api import Caller
from judge.cluster import OPTIONS, Cluster, Node
from judge.panics import exit_after
from judge.system import NoVerdictError, until

SESSIONS = "/v1/spaces/default/sessions"
SESSION = SESSIONS + "/failover"
EVERY = 0.02  # seconds between the requests of a probe
SETTLE = 3  # seconds that are still measured after all nodes are well again


class Probes:
    """Each edge writes at level core all the time, and looks for what the others wrote."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.over = cluster, threading.Event()
        self.acks: dict[str, list[float]] = {edge.name: [] for edge in cluster.edges}
        self.news: dict[tuple[str, str], list[float]] = {
            (a.name, b.name): [] for a, b in permutations(cluster.edges, 2)
        }
        self.threads = [
            threading.Thread(target=work, args=(edge,), daemon=True)
            for edge in cluster.edges
            for work in (self.write, self.read)
        ]

    def write(self, edge: Node) -> None:
        caller = Caller(self.cluster)
        while not self.over.wait(EVERY):
            answer = caller.ask(
                edge, "PATCH", SESSION + "/context", {edge.name: time.monotonic()}, {"Causeway-Durability": "core"}
            )
            if answer.json.get("durability") == "core":
                self.acks[edge.name].append(time.monotonic())

    def read(self, edge: Node) -> None:
        caller, seen = Caller(self.cluster), dict[str, float]()
        while not self.over.wait(2 * EVERY):
            for writer, value in (caller.get(edge, SESSION).json.get("context") or {}).items():
                if writer != edge.name and seen.get(writer) != value:
                    seen[writer] = value
                    self.news[writer, edge.name].append(time.monotonic())

    def flowing(self, since: float) -> bool:
        return all(times and times[-1] > since for times in [*self.acks.values(), *self.news.values()])


def longest(series: list[list[float]], start: float, end: float) -> float:
    """The longest pause that begins between start and end, or is under way at start."""
    return max(b - max(a, start) for times in series for a, b in pairwise(list(times)) if b > start and a < end)


class Faults:
    """Each fault hits a core node to which an edge is attached, and returns what heals it."""

    def __init__(self, cluster: Cluster, probes: Probes) -> None:
        self.cluster, self.probes, self.caller = cluster, probes, Caller(cluster, timeout=3)

    def need(self, what: str, condition: Callable[[], object]) -> None:
        if not until(condition):
            raise NoVerdictError(f"waited in vain until {what}")

    def open_session(self) -> bool:
        return self.caller.ask(self.cluster.edges[0], "POST", SESSIONS, {"id": "failover"}).status in (200, 201)

    def ready(self, core: Node) -> bool:
        return bool(self.caller.get(core, "/v1/status").json.get("core", {}).get("ready"))

    def settle(self) -> None:
        self.need("all core nodes are ready", lambda: all(map(self.ready, self.cluster.cores)))
        since = time.monotonic()
        self.need("all edges write and read", lambda: self.probes.flowing(since))

    def attached(self, edge: Node) -> str:
        link = self.caller.get(edge, "/v1/status").json.get("link", {})
        return str(link["core"]) if link.get("state") == "attached" else ""

    def leader(self) -> Node | None:
        streams = self.caller.get(self.cluster.cores[0], "/v1/cluster").json.get("core", {}).get("streams")
        name = max(streams, key=lambda stream: stream["last"]).get("leader") if streams else None
        return next((core for core in self.cluster.cores if core.name == name), None)

    def victim(self, leads: bool) -> Node:
        """Gives the leader of the probes' stream, or a follower. Restarts an edge until one is attached there."""
        edge = self.cluster.edges[0]
        for _ in range(50):
            self.settle()
            leader = self.leader()
            used = set(map(self.attached, self.cluster.edges))
            for core in self.cluster.cores:
                if leader and (core is leader) == leads and core.name in used:
                    return core
            self.cluster.end(edge, signal.SIGTERM)
            self.cluster.start(edge)
        raise NoVerdictError("no edge attaches to the core node that is to be hit")

    def stop(self, core: Node) -> Callable[[], None]:
        self.cluster.end(core, signal.SIGTERM)
        return lambda: self.cluster.start(core)

    def rolling(self, _: Node) -> Callable[[], None]:
        for core in self.cluster.cores:
            self.stop(core)()
            self.need("all core nodes are ready", lambda: all(map(self.ready, self.cluster.cores)))
        return lambda: None

    def kill(self, core: Node) -> Callable[[], None]:
        self.cluster.end(core, signal.SIGKILL)
        return lambda: self.cluster.start(core)

    def pause(self, core: Node) -> Callable[[], None]:
        self.cluster.send(core, signal.SIGSTOP)
        return lambda: self.cluster.send(core, signal.SIGCONT)

    def cut(self, core: Node) -> Callable[[], None]:
        return self.part(core, self.cluster.nodes)

    def split(self, core: Node) -> Callable[[], None]:
        return self.part(core, self.cluster.cores)

    def part(self, core: Node, others: list[Node]) -> Callable[[], None]:
        there = [(core.name, other.name) for other in others if other is not core]
        self.cluster.network.cut("failover", there + [(b, a) for a, b in there])
        return lambda: self.cluster.network.heal("failover")


FAULTS = {
    "stop": Faults.stop,
    "rolling": Faults.rolling,
    "kill": Faults.kill,
    "pause": Faults.pause,
    "cut": Faults.cut,
    "split": Faults.split,
}
HOLD_AT_MOST = {"rolling": 0, "stop": 6}  # seconds


def measure(cluster: Cluster, names: list[str], hold: float, leads: bool) -> None:
    probes = Probes(cluster)
    faults = Faults(cluster, probes)
    cluster.found()
    faults.need("the session is open", faults.open_session)
    for thread in probes.threads:
        thread.start()
    print(f"{'seconds':8} {'during the fault':>21} {'after its end':>23}")
    print(f"{'fault':8} {'level core':>10} {'delivery':>10} {'level core':>12} {'delivery':>10}", flush=True)
    try:
        for name in names:
            core = faults.victim(leads)
            began = time.monotonic()
            heal = FAULTS[name](faults, core)
            time.sleep(min(hold, HOLD_AT_MOST.get(name, hold)))
            healed = time.monotonic()
            heal()
            faults.settle()
            time.sleep(SETTLE)
            ended = time.monotonic()
            faults.settle()
            acks, news = list(probes.acks.values()), list(probes.news.values())
            print(
                f"{name:8} {longest(acks, began, healed):10.2f} {longest(news, began, healed):10.2f} "
                f"{longest(acks, healed, ended):12.2f} {longest(news, healed, ended):10.2f}",
                flush=True,
            )
    finally:
        probes.over.set()


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python3 -m judge.failover", description=__doc__)
    add = parser.add_argument
    add("binary", type=Path, help="causeway")
    add("--faults", type=some_of(FAULTS), default=list(FAULTS), help=f"some of {', '.join(FAULTS)} (all)")
    add("--follower", action="store_true", help="hit a follower of the stream, not its leader")
    add("--rounds", type=int, default=2, help="how often each fault is measured (2)")
    add("--hold", type=positive, default=16, help="seconds that a fault lasts (16)")
    add("--options", type=some_of(OPTIONS), default=[], help=f"some of {', '.join(OPTIONS)}")
    add("--keep", type=Path, help="a new directory for logs and data")
    return parser.parse_args()


def run(args: argparse.Namespace) -> None:
    network.check_machine()
    if args.keep:
        args.keep.mkdir(parents=True)
    home = Path(args.keep or tempfile.mkdtemp(prefix="judge-")).resolve()
    print(f"longest pause at any edge; logs: {home}", flush=True)
    cluster = Cluster(args.binary.resolve(), None, home, args.options, [])
    try:
        measure(cluster, args.faults * args.rounds, args.hold, not args.follower)
    finally:
        cluster.close()
    if not args.keep:
        shutil.rmtree(home)


def main() -> int:
    args = arguments()
    for number in STOPS:
        signal.signal(number, signal.default_int_handler)
    try:
        run(args)
    except KeyboardInterrupt:
        print("no result: interrupted", file=sys.stderr)
    except (NoVerdictError, OSError) as error:
        print(f"no result: {error}", file=sys.stderr)
    else:
        return 0
    return NO_VERDICT


if __name__ == "__main__":
    exit_after(main)
