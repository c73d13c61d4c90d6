"""The set-ups with more nodes."""

from judge.pairs.cluster import Node
from judge.pairs.network import Link
from judge.pairs.setup import Setup

FAR_HOST = "127.0.0.2"  # core nodes advertise it, so that the other region reaches them through a link
DELAY = 0.04  # seconds, each way


class Regions(Setup):
    """B is an edge of a second region. A cut also separates the regions."""

    errors_in_cut = frozenset({"session_away"})

    def flags(self, node: Node) -> list[str]:
        return ["--advertise", FAR_HOST] if node.role == "core" else []

    def add_cores(self) -> None:
        c = self.cluster
        far = c.homes["B"] = Node(c, "core", "us-1")
        for core in (c.core, far):
            c.links[core.name] = Link(core.nats, core.nats, host=FAR_HOST)
        c.core.await_page("/readyz")
        c.join(far, c.core, "--core", "--region", "us")
        c.others.append(far.start())
        c.run("cluster", "place", "*", "main,us", "--data", c.core.data)


class ThreeCores(Setup):
    """Each site uses another of three core nodes. The links of the edges are delayed."""

    def prepare(self) -> None:
        c = self.cluster
        c.homes = {"A": Node(c, "core", "core-2"), "B": Node(c, "core", "core-3")}
        c.delay = DELAY

    def flags(self, node: Node) -> list[str]:
        peers = ",".join(f"127.0.0.1:{n.peers}" for n in self.cluster.all if n.role == "core")
        return ["--nodes", "3", "--peers", peers] if node.role == "core" else []

    def add_cores(self) -> None:
        c = self.cluster
        for core in c.homes.values():
            c.join(core, c.core, "--core")
            core.launch()
            c.others.append(core)


class Neighbours(Setup):
    """Site A has two edges, which take turns during a cut. Afterwards only one of them reaches the core at first."""

    phases = 3

    def prepare(self) -> None:
        first, second = (f"127.0.0.1:{self.cluster.ports.take()}" for _ in range(2))
        self.gossip = {"till-a": (first, second), "till-a2": (second, first)}

    def flags(self, node: Node) -> list[str]:
        if node.name not in self.gossip:
            return []
        own, other = self.gossip[node.name]
        return ["--site", "shop", "--neighbours", "--gossip", own, "--join", other]

    def add_edges(self) -> None:
        self.idle = self.cluster.linked_edge("A2")
        self.cluster.others.append(self.idle)

    def between_phases(self) -> None:
        c = self.cluster
        c.settle_among([c.sites["A"], self.idle], quiet=0.7)
        c.others.remove(self.idle)
        c.sites["A"], self.idle = self.idle, c.sites["A"]
        c.others.append(self.idle)

    def before_healing(self) -> None:
        for name, link in self.cluster.links.items():
            link.open = name != "A"
        self.cluster.settle(quiet=0.5)
