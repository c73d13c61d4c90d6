"""The seeded run: workers share an outbox, while nodes restart, tokens expire and workers are killed."""

import itertools
import random
import signal
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager

from judge.api import Json
from judge.clients.nodes import Cluster, Node, replace_file
from judge.clients.program import CallError, Drivers, EndedError, Process, Program
from judge.system import until

WORKERS = 4
SESSIONS = 10
MESSAGES = 20  # for each session in each round
FAULTS = ("none", "edge", "core", "both", "token")  # each has two rounds


class Backend:
    """The workers of one client library, and the record of what they took."""

    def __init__(self, drivers: Drivers, kind: str, options: Json) -> None:
        self.drivers, self.kind = drivers, kind
        self.options = options | {"outbox": str(drivers.directory / f"outbox-{kind}")}
        self.workers = [self.start_worker() for _ in range(WORKERS)]
        self.killed: set[Program] = set()
        self.taken: dict[str, list[int]] = {f"{kind}-{n}": [] for n in range(SESSIONS)}
        self.interrupted: set[int] = set()  # the worker was killed during the call, so the message may arrive or not
        self.errors: list[str] = []
        self.numbers = itertools.count()

    def start_worker(self) -> Program:
        return Program(Process(self.drivers, self.kind), "unused", self.options)

    def kill(self, index: int) -> None:
        self.killed.add(self.workers[index])
        self.workers[index].process.kill()

    def replace_killed(self) -> None:
        self.workers = [self.start_worker() if worker in self.killed else worker for worker in self.workers]

    def write(self, session: str, draw: random.Random, kills: bool) -> None:
        """Gives a session's messages to random workers, each after the one before was taken."""
        kill_at = draw.randrange(MESSAGES) if kills else None
        for count in range(MESSAGES):
            if count == kill_at:
                self.kill(draw.randrange(WORKERS))
            for worker in draw.sample(self.workers, WORKERS):
                if worker not in self.killed and self.offer(worker, session):
                    break
            time.sleep(draw.uniform(0, 0.2))

    def offer(self, worker: Program, session: str) -> bool:
        number = next(self.numbers)
        try:
            worker.do("queue", str(number), session=session)
        except (CallError, EndedError) as error:
            if isinstance(error, EndedError) and worker in self.killed:
                self.interrupted.add(number)
            else:
                self.errors.append(str(error))
            return False
        self.taken[session].append(number)
        return True

    def drained(self) -> bool:
        return not any(worker.do("waiting") for worker in self.workers if worker not in self.killed)

    def violations(self, node: Node) -> Counter[str]:
        found: Counter[str] = Counter()
        for session, taken in self.taken.items():
            stored = [int(text) for text in node.texts(session)]
            found["lost"] += len(set(taken) - set(stored))
            found["doubled"] += len(stored) - len(set(stored))
            found["never taken"] += len(set(stored) - set(taken) - self.interrupted)
            certain = [number for number in stored if number not in self.interrupted]
            found["out of order"] += sum(a > b for a, b in itertools.pairwise(certain))
        return +found

    def report(self, nodes: list[Node]) -> bool:
        findings = [f"{count} {what} at {node.name}" for node in nodes for what, count in self.violations(node).items()]
        if self.errors:
            findings.append(f"{len(self.errors)} calls failed, the first with {self.errors[0]}")
        if not self.drained():
            findings.append("the outbox is not empty")
        verdict = "FAILED: " + "; ".join(findings) if findings else "all arrived once and in order"
        print(f"{self.kind}: {sum(map(len, self.taken.values()))} taken, {len(self.killed)} workers killed, {verdict}")
        return not findings

    def close(self) -> None:
        for worker in self.workers:
            worker.process.kill()


@contextmanager
def fault(name: str, cluster: Cluster, how: signal.Signals) -> Iterator[None]:
    """The fault "token" is an outage of both nodes, after which the token has expired."""
    nodes = {"none": [], "edge": [cluster.edge], "core": [cluster.core]}.get(name, [cluster.core, cluster.edge])
    token_file = cluster.directory / "workers.token"
    if name == "token":
        replace_file(token_file, cluster.token("2s"))
    for node in nodes:
        node.stop(how)
    yield
    for node in nodes:
        node.start()
    if name == "token":
        cluster.await_expiry(token_file.read_text())
        time.sleep(5)  # lets the clients' pauses run out
        replace_file(token_file, cluster.token("12h"))


def holds(cluster: Cluster, drivers: Drivers, seed: int) -> bool:
    print(f"seed {seed}", flush=True)
    draw = random.Random(seed)
    nodes = [cluster.edge, cluster.core]
    token_file = cluster.directory / "workers.token"
    replace_file(token_file, cluster.valid_token)
    options = {"nodes": [node.url for node in nodes], "token_file": str(token_file), "trust": str(cluster.certificate)}
    with ExitStack() as cleanup, ThreadPoolExecutor(SESSIONS * len(drivers.kinds)) as pool:
        backends = [cleanup.enter_context(closing(Backend(drivers, kind, options))) for kind in drivers.kinds]
        for number, name in enumerate(draw.sample(FAULTS * 2, len(FAULTS) * 2), 1):
            print(f"round {number}, fault: {name}", flush=True)
            for backend in backends:
                backend.replace_killed()
            writers = [
                pool.submit(backend.write, session, random.Random(f"{seed} {number} {session}"), kills=index == 0)
                for backend in backends
                for index, session in enumerate(backend.taken)
            ]
            time.sleep(draw.uniform(0.2, 1.5))
            with fault(name, cluster, draw.choice((signal.SIGKILL, signal.SIGTERM))):
                for writer in writers:
                    writer.result()
        # The last victims are not replaced, so the other workers must send what those left.
        until(lambda: all(b.drained() and not any(b.violations(node)["lost"] for node in nodes) for b in backends))
        verdicts = [backend.report(nodes) for backend in backends]
    return all(verdicts)
