"""Decides which fault comes when, and records the faults."""

import random
from functools import partial

from judge.cluster import Node
from judge.faults import Fault, Faults
from judge.history import Event, now
from judge.system import until
from judge.world import World


class Nemesis:
    """Makes one fault at a time. Each of its faults comes once before any comes again."""

    def __init__(self, world: World, name: str, seed: int) -> None:
        self.world = world
        self.name = name
        self.rng = random.Random(f"{seed} {name}")
        self.faults = Faults(world, name, self.rng)

    def work(self, names: list[str], upgrades: list[tuple[float, Node]], hold: float, serial: bool) -> None:
        """`upgrades` says when which node is due. With `serial` the cluster recovers before the next fault."""
        deck: list[str] = []
        while not self.world.over.wait(self.rng.uniform(0.5, 3)):
            deck = deck or self.rng.sample(names, len(names))
            if upgrades and upgrades[0][0] < now():
                self.inflict("upgrade", self.faults.upgrade(upgrades.pop(0)[1]), 0)
            elif deck:
                name = deck.pop()
                self.inflict(name, self.faults.named(name), hold if serial else self.rng.uniform(0.1, 1) * hold)
            if serial:
                until(partial(self.recovered, now()), 60)  # a longer outage shows in the table of outages
        for _, node in upgrades:
            self.inflict("upgrade", self.faults.upgrade(node), 0)

    def inflict(self, name: str, fault: Fault, seconds: float) -> None:
        with fault as hit:
            if not hit:
                return
            event = Event("fault", self.name, value=name, info={"nodes": [node.name for node in hit]})
            self.world.hit[self.name] = hit
            self.world.over.wait(seconds)
        event.end = now()
        self.world.history.append(event)

    def recovered(self, since: float) -> bool:
        """All edges have had level core again, some seconds after a fault, and the core is whole."""
        if self.world.over.is_set():
            return True
        probes = [event for event in self.world.history[-500:] if event.who.startswith("probe")]
        served = {event.node for event in probes if event.level == "core" and event.start > since + 3}
        return len(served) == len(self.world.cluster.edges) and self.faults.core_is_whole()
