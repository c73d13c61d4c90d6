"""Measures the checkpointer beside LangGraph's SQLite saver, in one run. Needs Linux.

Usage: bench_langgraph.py CAUSEWAY (the program; a core node and an edge are started on loopback)
"""

import json
import random
import socket
import sqlite3
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from statistics import median
from typing import Any

from causeway_sync import Client
from causeway_sync.langgraph import CausewaySaver
from langgraph.checkpoint.sqlite import SqliteSaver
from langgraph.graph import START, MessagesState, StateGraph

ASKED, ANSWERED = 300, 1500  # characters
CONFIG = {"configurable": {"thread_id": "ann"}}
DICE = random.Random(7)
WORDS = ["".join(DICE.choices("etaoinshrdlucmfw", k=DICE.randint(2, 9))) for _ in range(3000)]


def prose(size: int) -> str:
    return " ".join(DICE.choices(WORDS, k=size // 3))[:size]


def chat(saver: Any) -> Any:
    graph = StateGraph(MessagesState).add_node("answer", lambda _: {"messages": [("ai", prose(ANSWERED))]})
    return graph.add_edge(START, "answer").compile(checkpointer=saver)


def start(stack: ExitStack, data: Path) -> tuple[str, int]:
    """Returns the address and the process of the edge."""
    with ExitStack() as held:
        ports = [held.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(4)]
    nats, cluster, core, edge = (f"127.0.0.1:{port}" for port in ports)
    nodes = {"core": [core, "--nats", nats, "--cluster", cluster], "edge": [edge, "--core", f"nats://{nats}"]}
    for kind, flags in nodes.items():
        command = [sys.argv[1], kind, "--name", kind, "--data", str(data / kind), "--clock.chrony", "off", "--api"]
        node = stack.enter_context(
            subprocess.Popen([*command, *flags], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        )
        stack.callback(node.kill)
        with Client(f"http://{flags[0]}") as client:
            client.session(kind).open()  # waits for the node
    return f"http://{edge}", node.pid


def cpu(work: Callable[[], object], pid: int | None) -> tuple[float, float]:
    """Milliseconds of processor time in this process, and together with another one."""

    def other() -> float:
        return (
            sum(int(one.read_text().split()[0]) for one in Path(f"/proc/{pid}/task").glob("*/schedstat")) / 1e6
            if pid
            else 0
        )

    theirs, ours = other(), time.process_time()
    work()
    ours = (time.process_time() - ours) * 1000
    return ours, ours + other() - theirs


def written(url: str) -> int:
    """The bytes of all messages and patches of the thread, as JSON."""
    size, since = 0, ""
    while True:
        with urllib.request.urlopen(f"{url}/v1/spaces/default/sessions/lg:ann/changes?brief=true&since={since}") as got:
            page = json.load(got)
        if not page["changes"]:
            return size
        size += sum(
            len(json.dumps(one.get("message") or one.get("context"), separators=(",", ":"))) for one in page["changes"]
        )
        since = page["next"]


def main(stack: ExitStack) -> None:
    data = Path(stack.enter_context(tempfile.TemporaryDirectory()))
    url, edge = start(stack, data)
    connect = partial(sqlite3.connect, data / "threads.db", check_same_thread=False)
    savers = {"causeway": lambda: CausewaySaver(Client(url)), "SQLite": lambda: SqliteSaver(connect())}
    pids = {"causeway": edge, "SQLite": None}
    graphs = {name: chat(make()) for name, make in savers.items()}
    turns: dict[str, list[tuple[float, float]]] = {name: [] for name in savers}
    print("| turns | saver | stored | times the talk | a turn, ms | a first load, ms |\n|---|---|---|---|---|---|")
    for turn in range(1, 201):
        for name, graph in graphs.items():
            turns[name].append(cpu(partial(graph.invoke, {"messages": [("user", prose(ASKED))]}, CONFIG), pids[name]))
        if turn not in (20, 200):
            continue
        talk = turn * (ASKED + ANSWERED)
        (pages,) = (
            connect().execute("select page_count * page_size from pragma_page_count, pragma_page_size").fetchone()
        )
        for name, size in (("causeway", written(url)), ("SQLite", pages)):
            assert len(chat(savers[name]()).get_state(CONFIG).values["messages"]) == 2 * turn
            loads = [cpu(partial(chat(savers[name]()).get_state, CONFIG), pids[name]) for _ in range(15)]
            times = [
                f"{median(both for _, both in some):.1f} (worker {median(own for own, _ in some):.1f})"
                for some in (turns[name][-10:], loads)
            ]
            print(f"| {turn} | {name} | {size / 1e6:.2f} MB | {size / talk:.1f} | {' | '.join(times)} |")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    with ExitStack() as resources:
        main(resources)
