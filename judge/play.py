"""The course of a run: found the cluster, load and faults, healing, final readings, the loss of the edges."""

import threading
import traceback
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from judge import health, load, workloads
from judge.api import Caller
from judge.carriers import Shop
from judge.checks.facts import Facts
from judge.client import Client
from judge.cluster import Cluster, Node
from judge.faults import AT_CORES, AT_EDGES, BETWEEN_REGIONS, OF_A_REGION, Faults, both_ways
from judge.follower import Follower
from judge.history import Event, now
from judge.nemesis import Nemesis, fail_regions
from judge.offline import Offline, write_news
from judge.readings import Reader
from judge.system import PATIENCE, NoVerdictError, until
from judge.world import PROBE, ROAMING, STEADY, TEXTS, VALUES, World


@dataclass
class Plan:
    seed: int
    seconds: float
    faults: list[str]
    serial: bool
    hold: float
    clients: int
    rate: float


class Play:
    def __init__(self, cluster: Cluster, plan: Plan) -> None:
        self.cluster = cluster
        self.plan = plan
        self.world = World(cluster)
        self.caller = Caller(cluster)
        self.client = Client(self.world, f"c{plan.clients}", plan.seed)  # for all steps before and after the load
        self.errors: list[str] = []

    def run(self) -> None:
        try:
            self.cluster.found()
            watchers = [self.spawn(partial(health.watch, self.world, node)) for node in self.cluster.nodes]
            self.prepare()
            followers = self.start_followers()
            actors = self.start_clients() + self.start_nemeses()
            self.world.over.wait(self.plan.seconds)
            self.end_load(actors)
            self.settle()
            self.read_offline()
            self.await_health(health.unsettled)
            self.read_nodes()
        finally:
            self.world.over.set()
            self.world.settled.set()
        if not until(lambda: not any(thread.is_alive() for thread in followers)):
            self.world.history.append(Event("trouble", value="a follower cannot read to the end"))
        self.join(watchers)
        self.lose_edges()

    def spawn(self, work: Callable[[], None]) -> threading.Thread:
        """Runs work in a thread. If the work fails, the run ends without a verdict."""

        def guarded() -> None:
            try:
                work()
            except Exception:
                self.errors.append(traceback.format_exc())
                self.world.over.set()

        thread = threading.Thread(target=guarded, daemon=True)
        thread.start()
        return thread

    def join(self, threads: list[threading.Thread]) -> None:
        for thread in threads:
            thread.join()
        if self.errors:
            raise NoVerdictError(self.errors[0])

    def lasting(self, ailment: Callable[[Caller], str]) -> str:
        """Waits until an ailment is over; else gives it."""
        return "" if until(lambda: not ailment(self.caller)) else ailment(self.caller)

    def prepare(self) -> None:
        if ailment := self.lasting(health.unlinked):
            raise NoVerdictError(f"the cluster did not come up: {ailment}")
        load.open_sessions(self.client)
        if ailment := self.lasting(health.mute):
            raise NoVerdictError(f"the cluster did not come up: {ailment}")
        self.read_offline()  # before any follower makes an edge fetch what it lacks
        self.client.node = self.client.rng.choice(self.cluster.edges)
        load.rehearse(self.client)

    def start_followers(self) -> list[threading.Thread]:
        edges = self.cluster.edges
        topics: list[tuple[str, Node | None]] = [
            (topic, None) for topic in ("default", "shop", STEADY[0], ROAMING[0], VALUES[0], TEXTS)
        ]
        topics += [("shop", edges[0]), *((PROBE, edge) for edge in edges)]
        return [
            self.spawn(Follower(self.world, f"f{number}", self.plan.seed, topic, home).work)
            for number, (topic, home) in enumerate(topics)
        ]

    def start_clients(self) -> list[threading.Thread]:
        plan, threads = self.plan, []
        for number in range(plan.clients):
            client = Client(self.world, f"c{number}", plan.seed)
            threads.append(self.spawn(partial(load.work, client, plan.clients / plan.rate)))
        for number, edge in enumerate(self.cluster.edges):
            client = Client(self.world, f"probe{number}", plan.seed)
            client.node = edge
            threads.append(self.spawn(partial(workloads.probe, client)))
        return threads

    def start_nemeses(self) -> list[threading.Thread]:
        """A nemesis for each core, one for the edges, and one for whole regions; one for all with --serial or --old."""
        plan, threads = self.plan, []
        old = [node for node in self.cluster.nodes if node.old]
        upgrades = [(now() + plan.seconds * number / 8, node) for number, node in enumerate(old, 1)]
        regions = self.cluster.regions
        shares = [*((region, AT_CORES + BETWEEN_REGIONS) for region in regions), (regions[0], AT_EDGES)]
        if plan.serial or old:
            shares = [(regions[0], AT_CORES + AT_EDGES)]
        for number, (region, share) in enumerate(shares):
            nemesis = Nemesis(self.world, f"nemesis{number}", plan.seed, region)
            names = [name for name in share if name in plan.faults]
            threads.append(self.spawn(partial(nemesis.work, names, upgrades, plan.hold, plan.serial)))
        long = [name for name in OF_A_REGION if name in plan.faults]
        return [*threads, self.spawn(partial(fail_regions, self.world, plan.seed, long, plan.hold))]

    def end_load(self, actors: list[threading.Thread]) -> None:
        """Cuts all edges off in the middle of their work, and reads what the core can show without them."""
        cluster = self.cluster
        faults = Faults(self.world, "all_edges", self.client.rng, cluster.regions[0])
        event = Event("fault", value="cut-all-edges", info={"nodes": [edge.name for edge in cluster.edges]})
        with faults.cut(cluster.edges, both_ways(cluster.edges, cluster.cores)):
            self.world.over.set()
            self.join(actors)
            self.read_core(self.world.sessions())
        event.end = event.info["healing"] = now()
        self.world.history.append(event)

    def read_core(self, sessions: list[str]) -> None:
        facts = Facts(self.world.history.copy())
        readers = [Reader(self.world, core, set()) for core in self.cluster.cores]
        self.join([self.spawn(partial(reader.read_without_edges, facts, sessions)) for reader in readers])

    def read_offline(self) -> None:
        edges = self.cluster.edges
        self.await_health(health.unsettled)
        news, marker = write_news(self.client)
        self.join([self.spawn(partial(Offline(self.client, edge).run, news, marker)) for edge in edges])
        self.await_health(health.mute)

    def lose_edges(self) -> None:
        """Retires one edge and loses the others for good. A cluster without certificates cannot retire a node."""
        if not self.cluster.plain:
            shop = Shop(self.client, author=self.cluster.edges[-2], carrier=self.cluster.edges[-1])
            shop.retire_carrier()
            self.read_core(shop.sessions)
        shop = Shop(self.client, author=self.cluster.edges[1], carrier=self.cluster.edges[0])
        shop.lose_carrier()
        self.read_core(shop.sessions)

    def settle(self) -> None:
        healed = now()
        self.await_health(health.astray, health.mute, health.unsettled, partial(health.unerased, self.world))
        self.world.history.append(Event("settled", start=healed))

    def await_health(self, *checks: Callable[[Caller], str]) -> None:
        for check in checks:
            if ailment := self.lasting(check):
                text = f"not well {PATIENCE} s after the last fault: {ailment}"
                self.world.history.append(Event("trouble", value=text))

    def read_nodes(self) -> None:
        facts = Facts(self.world.history.copy())
        due = {file for _, file in self.world.files if facts.safe(file)}
        due |= {event.value for event in facts.requests if event.info.get("large") and facts.content_safe(event.value)}
        self.join([self.spawn(Reader(self.world, node, due).read_all) for node in self.cluster.nodes])
