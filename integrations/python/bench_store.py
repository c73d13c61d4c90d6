"""Measures what one user's memories cost, in a space of 10 users and in a space of many. Needs Linux.

Usage: bench_store.py CAUSEWAY [--users N] [--port FIRST]. It starts two clusters, and asks them in turns.
"""

import argparse
import os
import random
import subprocess
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import httpx2
from causeway_sync import Client
from causeway_sync._core import Ask, Reply
from causeway_sync._store_records import Contents, Record, labels_of, stamp
from causeway_sync._store_sessions import UNOPENED
from causeway_sync.langgraph import CausewayStore
from langgraph.store.base import BaseStore, IndexConfig, PutOp
from langgraph.store.memory import InMemoryStore

ANN, BOB = ("memories", "ann"), ("memories", "bob")


def embed(texts: Sequence[str]) -> list[list[float]]:
    return [[byte - 128.0 for byte in random.Random(text).randbytes(384)] for text in texts]


INDEX: IndexConfig = {"embed": embed, "dims": 384, "fields": ["text"]}


class Metered(Client):
    """Counts requests, and the bytes of their bodies and answers."""

    def __init__(self, node: str, pid: int) -> None:
        super().__init__(node)
        self.pid, self.requests, self.bytes = pid, 0, 0

    def _do(self, step: Any) -> Any:
        got = super()._do(step)
        if isinstance(step, Ask) and isinstance(got, Reply):
            self.requests += 1
            self.bytes += len(step.call.content() or b"") + len(got.content)
        return got

    def meters(self) -> dict[str, float]:
        ticks = sum(map(int, Path(f"/proc/{self.pid}/stat").read_text().rpartition(")")[2].split()[11:13]))
        node, client = 1000 * ticks / os.sysconf("SC_CLK_TCK"), 1000 * time.process_time()
        return {"requests": self.requests, "kB": self.bytes / 1000, "node ms": node, "client ms": client}


@contextmanager
def edge(program: str, port: int, users: int) -> Iterator[Metered]:
    """An edge whose link is cut. Ann has 50 memories there, Bob 5,000, and each other user one without a vector."""
    with tempfile.TemporaryDirectory() as data:
        command = [program, "dev", "--edges", "1", "--base-port", str(port), "--data", data, "--log", "error"]
        with subprocess.Popen(command, stdout=subprocess.PIPE) as dev:
            try:
                assert dev.stdout and dev.stdout.readline(), "the cluster did not start"
                httpx2.put(f"http://127.0.0.1:{port}/links/edge-1", json={"up": False}).raise_for_status()
                node = f"http://127.0.0.1:{port + 101}"
                fill(node, users - 2)
                with Metered(node, dev.pid) as client:
                    remember(CausewayStore(client, index=INDEX))
                    yield client
            finally:
                dev.kill()


def fill(node: str, users: int) -> None:
    now = stamp(datetime.now(UTC))
    record = Record(key="0", value={"text": "Likes tea."}, created_at=now, updated_at=now)
    message = {"id": Contents(UNOPENED).message_of("0"), "role": "memory", "content": record}
    with httpx2.Client(timeout=120) as http:
        for start in range(0, users, 32):
            writes: list[dict[str, Any]] = []
            for user in range(start, min(start + 32, users)):
                id, labels = f"lgs:memories.u{user}", labels_of(("memories", f"u{user}"))
                writes.append({"session": id, "type": "open", "body": {"labels": labels}})
                writes.append({"session": id, "type": "append", "body": message})
            answer = http.post(f"{node}/v1/spaces/default/batch", json={"writes": writes})
            assert answer.is_success, answer.text


def remember(store: BaseStore) -> None:
    for namespace, count in ((ANN, 50), (BOB, 5000)):
        store.batch([PutOp(namespace, str(at), {"text": f"{at:100}"}) for at in range(count)])


def compare(what: str, clients: dict[int, Metered], calls: int, keep: bool, act: Callable[[BaseStore], object]) -> None:
    """Prints the mean of five rounds of calls. With keep, one store makes all calls."""
    sums: dict[int, Any] = {users: Counter() for users in clients}
    for users, client in list(clients.items()) * 5:
        store = CausewayStore(client, index=INDEX)
        if keep:
            act(store)
        sums[users].subtract(client.meters())
        for _ in range(calls):
            act(store if keep else CausewayStore(client, index=INDEX))
        sums[users].update(client.meters())
    for users, sum in sums.items():
        print(f"{what:24}{users:7} users", *(f"{all / calls / 5:9.1f} {unit}" for unit, all in sum.items()), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("causeway")
    parser.add_argument("--users", type=int, default=100_000)
    parser.add_argument("--port", type=int, default=17000)
    args = parser.parse_args()
    with edge(args.causeway, args.port, args.users) as many, edge(args.causeway, args.port + 1000, 10) as few:
        clients = {10: few, args.users: many}
        compare("get, of 50", clients, 100, False, lambda store: store.get(ANN, "7"))
        compare("search 50", clients, 40, False, lambda store: store.search(ANN, query="tea"))
        compare("search 50 again", clients, 60, True, lambda store: store.search(ANN, query="tea"))
        compare("put, of 50", clients, 40, False, lambda store: store.put(ANN, "7", {"text": f"{7:100}"}))
        compare("get, of 5,000", clients, 20, False, lambda store: store.get(BOB, "7"))
        compare("search 5,000", clients, 1, False, lambda store: store.search(BOB, query="tea"))
        compare("search 5,000 again", clients, 2, True, lambda store: store.search(BOB, query="tea"))
    memory = InMemoryStore(index=INDEX)
    remember(memory)
    for what, namespace in (("50", ANN), ("5,000", BOB)):
        memory.search(namespace, query="tea")
        start = time.process_time()
        for _ in range(5):
            memory.search(namespace, query="tea")
        print(f"InMemoryStore, search {what}: {(time.process_time() - start) / 5 * 1000:.1f} client ms")


if __name__ == "__main__":
    main()
