"""The faults. Each is a context that gives the nodes it hits: it begins on entry and is healed on exit."""

import random
import shutil
import signal
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from itertools import product
from pathlib import Path

from judge.api import Caller
from judge.cluster import API_PORT, Node
from judge.history import Event, now
from judge.system import PATIENCE, CommandError, run, until
from judge.world import World

AT_EDGES = ["kill-edge", "stop-edge", "pause-edge", "cut-edge", "restore-edge", "putback-edge", "snapshot-edge"]
AT_CORES = [
    "kill-core",
    "kill-leader",
    "kill-cores",
    "stop-leader",
    "pause-leader",
    "cut-leader",
    "split-cores",
    "lossy",
    "wipe-store",
    "wipe-core",
]
BETWEEN_REGIONS = ["split-regions", "mute-region"]
OF_A_REGION = ["kill-region", "cut-region", "strand-edges"]  # these last until edges have failed over
LOSS_PERCENT = 15

Fault = AbstractContextManager[list[Node]]  # no nodes: the fault could not be made
Way = tuple[Node, Node]


def both_ways(some: list[Node], others: list[Node]) -> list[Way]:
    return [*product(some, others), *product(others, some)]


class Faults:
    """The faults of one nemesis. `table` names its rules in the router. They hit the core nodes of `region`."""

    def __init__(self, world: World, table: str, rng: random.Random, region: str) -> None:
        self.world = world
        self.cluster = world.cluster
        self.region = region
        self.cores = world.cluster.cores_of(region)
        self.table = table
        self.rng = rng
        self.caller = Caller(world.cluster, timeout=3)

    def named(self, name: str) -> Fault:
        if name in BETWEEN_REGIONS + OF_A_REGION:
            return self.regional(name)
        cores, nodes = self.cores, self.cluster.nodes
        edges = [edge for edge in self.cluster.edges if edge is not self.world.spared]
        act, _, whom = name.partition("-")
        node = self.leader() if whom == "leader" else self.rng.choice(edges if whom == "edge" else cores)
        match act:
            case "kill":
                return self.down(cores if whom == "cores" else [node], signal.SIGKILL)
            case "stop":
                return self.down([node], signal.SIGTERM)
            case "pause":
                return self.pause(node)
            case "lossy":
                ways = [(a, b) for a, b in product(nodes, nodes) if self.region in (a.region, b.region)]
                return self.cut(cores, ways, LOSS_PERCENT)
            case "cut":
                return self.part(node, self.cluster.cores if whom == "edge" else nodes)
            case "split":  # from one or two core nodes, while edges reach all
                others = [core for core in cores if core is not node]
                return self.part(node, self.rng.sample(others, self.rng.choice([1, 2, 2])))
            case "wipe":
                return self.wipe(node, ["store", "streams"] if whom == "core" else ["store"])
            case "restore" | "putback" | "snapshot":
                return self.put_back(node, act)
        raise ValueError(f"no such fault: {name}")

    def regional(self, name: str) -> Fault:
        cores, edges = self.cores, self.cluster.edges
        abroad = [core for core in self.cluster.cores if core not in cores]
        if name == "kill-region":
            return self.down(cores, signal.SIGKILL)
        ways = {
            "split-regions": both_ways(cores, abroad),
            "mute-region": list(product(cores, abroad)),
            "cut-region": both_ways(cores, abroad + edges),
            "strand-edges": both_ways(cores, edges),
        }
        return self.cut(cores, ways[name])

    def leader(self) -> Node:
        """The leader of the busiest stream, which is that of the probes; any core node while there is no leader."""
        for core in self.cores:
            streams = self.caller.get(core, "/v1/cluster").json.get("core", {}).get("streams")
            if streams:
                name = max(streams, key=lambda stream: stream["last"]).get("leader")
                return next((other for other in self.cores if other.name == name), core)
        return self.cores[-1]

    def ready(self, node: Node) -> bool:
        return self.caller.get(node, "/readyz").status == 200

    def whole(self, core: Node) -> bool:
        status = self.caller.get(core, "/v1/status")
        if status.status != 200 or not self.ready(core):
            return False
        return not any(mode["name"] in ("store_incomplete", "no_quorum") for mode in status.json["degraded"] or [])

    def core_is_whole(self) -> bool:
        return all(self.whole(core) for core in self.cores)

    def skip(self, node: Node, reason: str) -> None:
        self.world.history.append(Event("skipped", node=node.name, value=reason))

    def drop(self, ways: list[Way], percent: int = 100) -> None:
        self.cluster.network.cut(self.table, [(a.name, b.name) for a, b in ways], percent)

    @contextmanager
    def down(self, nodes: list[Node], how: signal.Signals) -> Iterator[list[Node]]:
        if how == signal.SIGKILL:
            self.cluster.kill(nodes)
        else:
            for node in nodes:
                self.cluster.end(node, how)
        yield nodes
        for node in nodes:
            self.cluster.start(node)

    @contextmanager
    def pause(self, node: Node) -> Iterator[list[Node]]:
        self.cluster.send(node, signal.SIGSTOP)
        yield [node]
        self.cluster.send(node, signal.SIGCONT)

    @contextmanager
    def cut(self, nodes: list[Node], ways: list[Way], percent: int = 100) -> Iterator[list[Node]]:
        self.drop(ways, percent)
        yield nodes
        self.cluster.network.heal(self.table)

    def part(self, node: Node, others: list[Node]) -> Fault:
        """Parts a node from others, in both directions or in one."""
        there = [(node, other) for other in others]
        back = [(other, node) for other in others]
        return self.cut([node], self.rng.choice([there + back, there + back, there, back]))

    def lose(self, node: Node, since: float, how: str, entries: list[Path]) -> None:
        """Deletes parts of a directory, and records that the node no longer has what came to it after `since`."""
        self.world.history.append(Event("loss", node=node.name, value=how, start=since))
        run("rm", "-rf", *(entry for entry in entries if entry.name != "trust"))

    @contextmanager
    def wipe(self, core: Node, parts: list[str]) -> Iterator[list[Node]]:
        """docs/operate/backup.md: only while all others run, and none is being filled."""
        if not until(lambda: self.world.over.is_set() or self.core_is_whole(), 30) or self.world.over.is_set():
            self.skip(core, "no wipe: the core did not become whole in time")
            yield []
            return
        self.cluster.end(core, signal.SIGKILL)
        self.lose(core, 0, "wipe", [core.data / part for part in parts])
        yield [core]
        self.cluster.start(core)
        self.expect(core, until(lambda: self.whole(core)), "is not filled again")

    @contextmanager
    def put_back(self, edge: Node, how: str) -> Iterator[list[Node]]:
        """Copies an edge, lets it work on, at last perhaps without the core, and puts the copy back."""
        copy = self.cluster.home / f"{edge.name}.copy"
        since = self.back_up(edge, copy) if how == "restore" else self.copy_directory(edge, copy)
        if since is None:
            yield []
            return
        yield [edge]
        if self.rng.random() < 0.5:
            self.drop([(edge, other) for other in self.cluster.nodes])
            time.sleep(self.rng.uniform(0.2, 1.5))
        self.cluster.end(edge, signal.SIGKILL)
        if how == "snapshot":  # as of a whole machine: files keep their inodes, so the edge cannot notice
            newer = [entry for entry in edge.data.rglob("*") if not (copy / entry.relative_to(edge.data)).exists()]
            self.lose(edge, since, how, newer)
        else:
            self.lose(edge, since, how, list(edge.data.iterdir()))
        if how == "restore":
            run(edge.binary, "restore", copy, edge.data)
            copy.unlink()
        else:
            run("cp", "-aT", copy, edge.data)
            shutil.rmtree(copy)
        self.cluster.start(edge)
        time.sleep(self.rng.uniform(0, 3))
        self.cluster.network.heal(self.table)

    def back_up(self, edge: Node, copy: Path) -> float | None:
        """Gives the time from which on the backup may lack writes; None if there is no backup."""
        until(lambda: self.ready(edge) or self.world.over.is_set(), 30)  # if it is not, the command says so
        since = now()
        address = f"{'http' if self.cluster.plain else 'https'}://{edge.ip}:{API_PORT}"
        identity = [] if self.cluster.plain else ["--data", str(edge.data)]
        try:
            run(edge.binary, "backup", "--partial", "--node", address, *identity, copy)
        except CommandError as error:
            self.skip(edge, f"no restore: {error}")
            return None
        return since

    def copy_directory(self, edge: Node, copy: Path) -> float:
        self.cluster.end(edge, self.rng.choice([signal.SIGTERM, signal.SIGKILL]))
        since = now()
        run("cp", "-a", edge.data, copy)
        self.cluster.start(edge)
        return since

    @contextmanager
    def upgrade(self, node: Node) -> Iterator[list[Node]]:
        """As docs/operate/upgrade.md says."""
        self.cluster.end(node, signal.SIGTERM)
        node.binary, node.old = self.cluster.binary, False
        yield [node]
        self.cluster.start(node)
        self.expect(node, until(lambda: self.ready(node)), "is not ready after its upgrade")

    def expect(self, node: Node, happened: bool, otherwise: str) -> None:
        if not happened:
            self.world.history.append(Event("trouble", node=node.name, value=f"{otherwise} within {PATIENCE} s"))
