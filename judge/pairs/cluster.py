"""Real nodes on loopback."""

import signal
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Self

from judge.api import Json
from judge.model import serve
from judge.pairs.clients import Client, PerThread
from judge.pairs.model import Echo
from judge.pairs.network import Link, Ports
from judge.system import PATIENCE, TIED, NoVerdictError, run, until


class Node(Client):
    def __init__(self, cluster: Cluster, role: str, name: str) -> None:
        super().__init__(cluster.ports.take(), cluster.ports.take())
        self.cluster, self.role, self.name, self.data = cluster, role, name, f"{cluster.dir}/{name}"
        self.nats, self.peers = cluster.ports.take(), cluster.ports.take()
        self.url = f"http://127.0.0.1:{self.api}"
        self.process: subprocess.Popen[bytes] | None = None
        self.flags: tuple[str, ...] = ()
        self.drops_history = False
        cluster.all.append(self)

    def start(self, *flags: str) -> Self:
        self.launch(*flags)
        self.await_page("/readyz")
        return self

    def launch(self, *flags: str) -> None:
        """Call it from the main thread: the node ends with the thread that started it."""
        command = [*TIED, self.cluster.binary, self.role, "--config", self.cluster.dir + "/models.yaml"]
        command += ["--name", self.name, "--data", self.data, "--clock.chrony", "off", "--limits.max-wait", "10s"]
        command += ["--api", f"127.0.0.1:{self.api}", "--redis.listen", f"127.0.0.1:{self.resp}"]
        if self.role == "core":
            command += ["--nats", f"127.0.0.1:{self.nats}", "--cluster", f"127.0.0.1:{self.peers}"]
        command += [*self.cluster.more_flags(self), *flags]
        with open(self.data + ".log", "ab") as out:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=out, stderr=out)
        self.flags, self.own, self.drops_history = flags, PerThread(), "--history" in command

    def await_page(self, path: str) -> None:
        def ended() -> bool:
            return not self.process or self.process.poll() is not None

        if not until(lambda: ended() or self.http("GET", path)[0] == 200) or ended():
            raise NoVerdictError(f"{self.name} did not start: {Path(self.data + '.log').read_text()[-300:]}")

    def stop(self, how: signal.Signals = signal.SIGKILL) -> None:
        if self.process and self.process.poll() is None:
            self.process.send_signal(how)
            self.process.wait(PATIENCE)

    def status(self) -> Json:
        return dict(self.http("GET", "/v1/status")[1])


class Cluster:
    """The core node C, and the edges A and B behind links."""

    def __init__(self, binary: str, folder: str, first_port: int, old_binary: str = "") -> None:
        self.old_binary = old_binary
        self.binary, self.dir, self.ports = binary, folder, Ports(first_port)
        self.all: list[Node] = []
        self.links: dict[str, Link] = {}
        self.core = Node(self, "core", "core-1")
        self.sites = {"C": self.core}
        self.others: list[Node] = []  # the nodes that sync, and are no site
        self.homes: dict[str, Node] = {}  # the core node of a site, if it is not C
        self.delay = 0.0  # of the edges' links, in seconds
        self.key_flags: list[str] = []  # name the key of the stores, if those are encrypted
        self.more_flags: Callable[[Node], list[str]] = lambda _: []
        self.model = serve(Echo, ("127.0.0.1", self.ports.take()), Path(folder, "models.yaml"))

    def members(self) -> list[Node]:
        return [*self.sites.values(), *self.others]

    def run(self, *args: str) -> str:
        return run(self.binary, *args)

    def join(self, node: Node, inviter: Node, *flags: str) -> None:
        invitation = self.run("cluster", "invite", node.name, "--data", inviter.data, *flags)
        self.run("cluster", "join", invitation, "--data", node.data)

    def edge(self, name: str, *flags: str, home: Node | None = None) -> Node:
        node = Node(self, "edge", name)
        self.join(node, home or self.core)
        return node.start(*flags)

    def linked_edge(self, site: str) -> Node:
        home = self.homes.get(site, self.core)
        link = self.links[site] = Link(self.ports.take(), home.nats, delay=self.delay)
        return self.edge("till-" + site.lower(), "--core", link.url, home=home)

    def attached(self) -> list[bool]:
        return [(n.status().get("link") or {}).get("state") == "attached" for n in self.members() if n.role == "edge"]

    def cut(self) -> None:
        for link in self.links.values():
            link.cut()
        if not until(lambda: not any(self.attached())):
            raise NoVerdictError("an edge is attached during a cut")

    def heal(self) -> None:
        for link in self.links.values():
            link.open = True
        if not until(lambda: all(self.attached())):
            raise NoVerdictError("an edge did not attach")

    def settle(self, *more: Node, quiet: float) -> None:
        self.settle_among([*self.members(), *more], quiet)

    def settle_among(self, nodes: list[Node], quiet: float) -> None:
        """Waits until the nodes have the same ops, and none has written by itself for a while."""
        counts: set[int] = set()
        since = 0.0

        def same() -> bool:
            nonlocal counts, since
            states = [n.status() for n in nodes]
            now = {
                next((s.get("ops") for s in state.get("spaces") or [] if s["space"] == "default"), 0)
                for state in states
            }
            if now != counts:
                counts, since = now, time.monotonic()
            busy = any(d["name"] == "late_writes" for s in states for d in s.get("degraded") or []) or any(
                s.get("in_sync") is False for s in states
            )
            return len(now) == 1 and time.monotonic() - since > quiet * (3 if busy else 1)

        if not until(same):
            raise NoVerdictError(f"the nodes do not get the same number of ops: {counts}")

    def close(self) -> None:
        for node in self.all:
            node.stop()
        for link in self.links.values():
            link.close()
        self.model.shutdown()
        self.model.server_close()
