"""Decides which fault comes when, and records the faults."""

import random
from collections.abc import Callable
from contextlib import nullcontext
from functools import partial

from judge.cluster import Node
from judge.faults import AT_EDGES, Fault, Faults
from judge.history import Event, now
from judge.system import until
from judge.world import World


class Nemesis:
    """Makes one fault at a time. Each of its faults comes once before any comes again."""

    def __init__(self, world: World, name: str, seed: int, region: str) -> None:
        self.world = world
        self.name = name
        self.rng = random.Random(f"{seed} {name}")
        self.faults = Faults(world, name, self.rng, region)

    def work(self, names: list[str], upgrades: list[tuple[float, Node]], hold: float, serial: bool) -> None:
        """`upgrades` says when which node is due. With `serial` the cluster recovers before the next fault."""
        deck: list[str] = []
        while not self.world.over.wait(self.rng.uniform(0.5, 3)):
            deck = deck or self.rng.sample(names, len(names))
            if upgrades and upgrades[0][0] < now():
                self.inflict("upgrade", self.faults.upgrade(upgrades.pop(0)[1]), 0)
            elif deck:
                name = deck.pop()
                with nullcontext() if name in AT_EDGES else self.world.turns[self.faults.region]:
                    if self.world.over.is_set():
                        break
                    self.inflict(name, self.faults.named(name), hold if serial else self.rng.uniform(0.1, 1) * hold)
            if serial:
                until(partial(self.recovered, now()), 60)  # a longer outage shows in the table of outages
        for _, node in upgrades:
            self.inflict("upgrade", self.faults.upgrade(node), 0)

    def inflict(self, name: str, fault: Fault, seconds: float, first: Callable[[], None] = lambda: None) -> None:
        """The fault lasts while `first` runs, and so many seconds more."""
        with fault as hit:
            if not hit:
                return
            event = Event("fault", self.name, value=name, info={"nodes": [node.name for node in hit]})
            self.world.hit[self.name] = hit
            first()
            self.world.over.wait(seconds)
            event.info["healing"] = now()
        event.end = now()
        self.world.history.append(event)

    def fail_region(self, name: str, hold: float) -> None:
        """Holds a fault until an edge has failed over, and then leaves the region in peace until the edge is back."""
        region = self.faults.region
        with self.world.turns[region]:
            edge = self.world.spared = self.rng.choice(self.world.cluster.edges_of(region))
            leave = partial(self.await_edge, edge, False, f"does not fail over during {name}")
            self.inflict(name, self.faults.named(name), self.rng.uniform(1, 2) * hold, leave)
            self.await_edge(edge, True, f"does not return after {name}")
            self.world.spared = None

    def await_edge(self, edge: Node, at_home: bool, otherwise: str) -> None:
        def arrived() -> bool:
            status = self.faults.caller.get(edge, "/v1/status").json
            attached = status.get("link", {}).get("state") == "attached"
            return bool(attached and (status.get("region") == edge.region) == at_home)

        self.faults.expect(edge, until(lambda: self.world.over.is_set() or arrived()), otherwise)

    def recovered(self, since: float) -> bool:
        """All edges have had level core again, some seconds after a fault, and the core is whole."""
        if self.world.over.is_set():
            return True
        probes = [event for event in self.world.history[-500:] if event.who.startswith("probe")]
        served = {event.node for event in probes if event.level == "core" and event.start > since + 3}
        return len(served) == len(self.world.cluster.edges) and self.faults.core_is_whole()


def fail_regions(world: World, seed: int, names: list[str], hold: float) -> None:
    """Makes the long faults, in the regions by turns. Each comes once in each region before any comes again."""
    rng = random.Random(f"{seed} regions")
    nemeses = [Nemesis(world, f"whole_{region}", seed, region) for region in world.cluster.regions]
    while names:
        rng.shuffle(nemeses)
        for drawn in zip(*(rng.sample(names, len(names)) for _ in nemeses), strict=True):
            for nemesis, name in zip(nemeses, drawn, strict=True):
                if world.over.wait(rng.uniform(1, 4) * hold):
                    return
                nemesis.fail_region(name, hold)
