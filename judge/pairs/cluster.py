"""Real nodes on loopback."""

import signal
import subprocess
import time
from pathlib import Path
from typing import Self

from judge.api import Json
from judge.model import serve
from judge.pairs.clients import Client, PerThread
from judge.pairs.model import Echo
from judge.pairs.network import Link, Ports
from judge.system import PATIENCE, TIED, NoVerdictError, run, until


class Node(Client):
    def __init__(self, cluster: "Cluster", role: str, name: str) -> None:
        super().__init__(cluster.ports.take(), cluster.ports.take())
        self.cluster, self.role, self.name, self.data = cluster, role, name, f"{cluster.dir}/{name}"
        self.nats, self.peers = cluster.ports.take(), cluster.ports.take()
        self.url = f"http://127.0.0.1:{self.api}"
        self.process: subprocess.Popen[bytes] | None = None
        self.flags: tuple[str, ...] = ()
        cluster.all.append(self)

    def start(self, *flags: str) -> Self:
        """Call it from the main thread: the node ends with the thread that started it."""
        command = [*TIED, self.cluster.binary, self.role, "--config", self.cluster.dir + "/models.yaml"]
        command += ["--name", self.name, "--data", self.data, "--clock.chrony", "off", "--limits.max-wait", "10s"]
        command += ["--api", f"127.0.0.1:{self.api}", "--redis.listen", f"127.0.0.1:{self.resp}"]
        if self.role == "core":
            command += ["--nats", f"127.0.0.1:{self.nats}", "--cluster", f"127.0.0.1:{self.peers}"]
        log = Path(self.data + ".log")
        with log.open("ab") as out:
            process = subprocess.Popen([*command, *flags], stdin=subprocess.DEVNULL, stdout=out, stderr=out)
        self.process, self.flags, self.own = process, flags, PerThread()
        in_time = until(lambda: process.poll() is not None or self.http("GET", "/readyz")[0] == 200)
        if not in_time or process.poll() is not None:
            raise NoVerdictError(f"{self.name} did not start: {log.read_text()[-300:]}")
        return self

    def stop(self, how: signal.Signals = signal.SIGKILL) -> None:
        if self.process and self.process.poll() is None:
            self.process.send_signal(how)
            self.process.wait(PATIENCE)

    def status(self) -> Json:
        return dict(self.http("GET", "/v1/status")[1])


class Cluster:
    """The core node C, and the edges A and B behind links."""

    def __init__(self, binary: str, folder: str, first_port: int) -> None:
        self.binary, self.dir, self.ports = binary, folder, Ports(first_port)
        self.all: list[Node] = []
        self.links: dict[str, Link] = {}
        self.core = Node(self, "core", "core-1")
        self.sites = {"C": self.core}
        self.model = serve(Echo, ("127.0.0.1", self.ports.take()), Path(folder, "models.yaml"))

    def start(self, legacy: bool) -> None:
        self.run("cluster", "found", "acme", "--data", self.core.data, "--name", "core-1")
        self.core.start(*(["--clearing", "legacy"] if legacy else []))
        for site in "AB":
            self.links[site] = Link(self.ports.take(), self.core.nats)
            self.sites[site] = self.edge("till-" + site.lower(), "--core", self.links[site].url)
        self.heal()
        # A release with only one way of clearing has no such status.
        if not until(lambda: all(n.status().get("clearing", {}).get("in_place") != legacy for n in self.all)):
            raise NoVerdictError("the nodes do not take up the wanted way of clearing")

    def run(self, *args: str) -> str:
        return run(self.binary, *args)

    def edge(self, name: str, *flags: str) -> Node:
        node = Node(self, "edge", name)
        self.run("cluster", "join", self.run("cluster", "invite", name, "--data", self.core.data), "--data", node.data)
        return node.start(*flags)

    def attached(self) -> list[bool]:
        return [(self.sites[s].status().get("link") or {}).get("state") == "attached" for s in "AB"]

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
        """Waits until all nodes have the same ops, and none has written by itself for a while."""
        counts: set[int] = set()
        since = 0.0

        def same() -> bool:
            nonlocal counts, since
            states = [n.status() for n in (*self.sites.values(), *more)]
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
