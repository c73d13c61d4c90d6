"""What nodes and commands do while the disk is recorded."""

import base64
import random
import signal
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from judge.cluster import API_PORT, NATS_PORT
from judge.powercut.aims import split_batches
from judge.powercut.disk import Disk
from judge.powercut.ledger import Fact, Ledger, Output, digest, fingerprint, marker
from judge.powercut.nodes import SESSIONS, HarmError, Node, group, start, stop
from judge.system import NoVerdictError, run, until

LIVE_SESSIONS = 12
SIZES = (40, 600, 5000, 30_000)  # of messages that lie in the tables or in the value log
LARGE = 300_000  # a value of this size is stored as a file
BACKLOG_SESSIONS = 100  # of about 120 kB each
BACKLOGS_MAX = 8


@dataclass
class Life:
    disk: Disk
    nodes: list[Node]
    binary: Path
    old: Path | None
    rng: random.Random
    ledger: Ledger = field(default_factory=Ledger)
    live: list[str] = field(default_factory=list)
    writer: dict[str, Node] = field(default_factory=dict)  # of each session

    def session(self) -> str:
        if len(self.live) < LIVE_SESSIONS:
            name = f"s{len(self.writer)}"
            self.writer[name] = self.rng.choice(self.nodes)
            self.writer[name].write("POST", SESSIONS, {"id": name})
            self.live.append(name)
            return name
        return self.rng.choice(self.live)

    def text(self, session: str, size: int) -> str:
        return marker(session) + self.rng.randbytes(size // 2).hex()

    def say(self, sizes: list[int]) -> None:
        name = self.session()
        texts = [self.text(name, size) for size in sizes]
        self.writer[name].say(name, texts)
        moment = self.disk.now()
        self.ledger.facts += [Fact(moment, name, digest(text)) for text in texts]

    def upload(self, size: int) -> None:
        name = self.session()
        text = self.text(name, size)
        file = self.writer[name].must("POST", f"{SESSIONS}/{name}/files", text.encode())["id"]
        self.ledger.facts.append(Fact(self.disk.now(), name, digest(text), file))

    def writes(self, count: int = 130) -> None:
        for _ in range(max(1, count // len(self.nodes))):
            self.say(self.rng.choices(SIZES, k=self.rng.choice([1, 1, 20])))

    def files(self, rounds: int = 4) -> None:
        for _ in range(rounds):
            self.upload(2000)
            self.upload(LARGE)
            self.say([LARGE])

    def start(self) -> None:
        start(self.nodes, self.binary, self.ledger.keys(self.disk.now()))

    def stop(self) -> None:
        self.writes(1)
        stop(self.nodes, signal.SIGTERM)

    def recovery(self) -> None:
        self.writes(10)
        stop(self.nodes, signal.SIGKILL)
        self.start()

    def settle(self, busy: bool, last: dict[Node, object] | None = None) -> None:
        """Waits for the end of all compactions, and of a later one than `last`. If busy, it writes meanwhile."""

        def settled() -> bool:
            if busy and self.rng.random() < 0.5:
                self.writes(1)
            later = last is None or all(node.compaction().get("last") != last[node] for node in self.nodes)
            return later and all(node.calm() for node in self.nodes)

        if not until(settled):
            raise HarmError(f"a compaction does not end: {[node.compaction() for node in self.nodes]}")

    def erase(self) -> None:
        for name in (self.live.pop(0), self.live.pop(0)):
            self.ledger.doomed[name] = self.disk.now()
            self.writer[name].write("DELETE", f"{SESSIONS}/{name}")
            self.ledger.erased[name] = self.disk.now()

    def erase_and_settle(self, busy: bool) -> None:
        last: dict[Node, object] = {node: node.compaction().get("last") for node in self.nodes}
        self.erase()
        self.settle(busy, last)

    def erasure(self) -> None:
        self.erase_and_settle(busy=True)
        self.erase_and_settle(busy=False)

    def copy(self) -> None:
        for node in self.nodes:
            node.must("POST", "/v1/store/compact")
        self.settle(busy=False)

    def new_key(self) -> None:
        """Restarts with a new store key, and gives the previous one up when the status allows that."""
        stop(self.nodes, signal.SIGTERM)
        key, moment = base64.b64encode(self.rng.randbytes(32)).decode(), self.disk.now()
        self.ledger.rings.append((moment, [key, *self.ledger.keys(moment)]))
        self.start()
        self.settle(busy=True)
        self.ledger.rings.append((self.disk.now(), [key]))

    def go_on(self) -> None:
        self.files(1)
        self.erase_and_settle(busy=True)

    def fill(self) -> None:
        """Leaves messages, files, and erasures that are not finished."""
        self.writes(40)
        self.files(2)
        self.erase()

    def old_release(self) -> None:
        if not self.old:
            raise NoVerdictError("an upgrade needs --old")
        start(self.nodes, self.old, [])
        self.fill()
        self.stop()

    def elsewhere(self) -> None:
        """Runs the node on another disk, so that its flushes do not make up for those that a command lacks."""
        (node,) = self.nodes
        node.data = self.disk.home / node.name
        if node.role == "core":
            run(self.binary, "cluster", "found", "acme", "--data", node.data, "--name", node.name)
        self.start()
        self.fill()

    def found_cluster(self) -> None:
        """With TLS the stream's acknowledgement alone gives an edge's write level core."""
        (core,) = self.nodes
        run(self.binary, "cluster", "found", "acme", "--data", core.data, "--name", core.name)
        self.start()

    def upload_backlogs(self) -> None:
        """An edge on another disk uploads backlogs, until a batch lies in two files of the stream."""
        (core,), began = self.nodes, self.disk.now()
        invitation = run(self.binary, "cluster", "invite", "edge-1", "--data", core.data)
        run(self.binary, "cluster", "join", invitation, "--data", self.disk.home / "edge-1")
        for number in range(BACKLOGS_MAX):
            self.upload_backlog([f"b{number}-{i}" for i in range(BACKLOG_SESSIONS)])
            if split_batches(self.disk, began, self.disk.now()):
                return
        raise NoVerdictError("no batch of the edge lies in two files of the stream")

    def upload_backlog(self, sessions: list[str]) -> None:
        """The edge writes the sessions without a core, and then starts with one."""
        backlog = {name: [self.text(name, 30_000) for _ in range(self.rng.randint(1, 7))] for name in sessions}
        with self.edge("") as edge:
            for name, texts in backlog.items():
                edge.write("POST", SESSIONS, {"id": name})
                edge.say(name, texts)
        with self.edge(f"nats://127.0.0.1:{NATS_PORT}") as edge:
            for name, texts in backlog.items():
                edge.await_core(name)
                moment = self.disk.now()
                self.ledger.facts += [Fact(moment, name, digest(text)) for text in texts]

    @contextmanager
    def edge(self, core_url: str) -> Iterator[Node]:
        """Runs an edge on another disk."""
        flags = "--api", f"127.0.0.1:{API_PORT + 1}", "--core", core_url
        with group("edge", 1, self.disk.home, self.disk.home, *flags) as (edge,):
            edge.api = API_PORT + 1
            start([edge], self.binary, [])
            yield edge

    def command(self, output: Path, *words: str | Path) -> None:
        run(self.binary, *words)
        self.ledger.outputs.append(Output(self.disk.now(), words, output, fingerprint(output)))

    def save(self, name: str, *words: str) -> None:
        file = self.disk.path / name
        self.command(file, *words, file, "--data", self.nodes[0].data)

    def restore(self) -> None:
        (node,) = self.nodes
        backup, keys, target = self.disk.home / "backup", self.disk.home / "keys", self.disk.path / node.name
        flags = []
        if node.role == "core":
            run(self.binary, "backup", "--partial", backup, "--data", node.data)
            run(self.binary, "cluster", "keys", keys, "--data", node.data)
            flags = ["--keys", str(keys)]
        else:
            run(self.binary, "backup", "--partial", backup, "--node", f"http://127.0.0.1:{node.api}")
        stop(self.nodes, signal.SIGKILL)
        self.command(target, "restore", backup, target, *flags)
