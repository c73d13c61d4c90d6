"""The nodes that share a disk. Their ports are fixed, because each worker has a network of its own."""

import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from judge.api import Json
from judge.cluster import API_PORT, CLUSTER_PORT, NATS_PORT
from judge.pairs.clients import SPACE, Client, PerThread
from judge.system import PATIENCE, TIED, until

SESSIONS = SPACE + "/sessions"


class HarmError(Exception):
    """The product has not done what it must."""


class Node(Client):
    def __init__(self, role: str, index: int, count: int, data: Path, logs: Path) -> None:
        super().__init__(API_PORT + index, resp=0)
        self.role, self.name = role, f"{role}-{index + 1}"
        self.data, self.log = data / self.name, logs / f"{self.name}.log"
        self.process: subprocess.Popen[bytes] | None = None
        self.flags = ["--name", self.name, "--api", f"127.0.0.1:{self.api}", "--clock.chrony", "off"]
        self.flags += ["--reserve", "0", "--erase-within", "10s", "--core-timeout", "30s"]
        if role == "edge":
            self.flags += ["--core", ""]
        else:
            self.flags += ["--nats", f"127.0.0.1:{NATS_PORT + index}", "--cluster", f"127.0.0.1:{CLUSTER_PORT + index}"]
        if count > 1:
            peers = ",".join(f"127.0.0.1:{CLUSTER_PORT + i}" for i in range(count))
            self.flags += ["--nodes", str(count), "--peers", peers]

    def launch(self, binary: Path, keys: list[str]) -> None:
        command = [*TIED, str(binary), self.role, "--data", str(self.data), *self.flags]
        if keys:
            ring = self.log.with_suffix(".key")
            ring.touch(0o600)
            ring.write_text("\n".join(keys))
            command += ["--store-key", f"file:{ring}"]
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.own = PerThread()

    def status(self) -> Json:
        if self.process and (code := self.process.poll()) is not None:
            raise HarmError(f"{self.name} has ended with status {code}: {self.log.read_text()[-400:].strip()}")
        code, status = self.http("GET", "/v1/status")
        return dict(status) if code == 200 else {}

    def modes(self) -> list[str]:
        return [mode["name"] for mode in self.status().get("degraded") or []]

    def ready(self) -> bool:
        core = self.status().get("core") or {"ready": self.role == "edge"}
        return bool(core.get("ready")) and self.http("GET", "/readyz")[0] == 200

    def compaction(self) -> Json:
        return dict(self.status().get("store", {}).get("compaction", {}))

    def calm(self) -> bool:
        """Whether the node has nothing left to erase or to encrypt."""
        state = self.compaction()
        return bool(state) and not any(state.get(work) for work in ("sessions", "running", "converting"))

    def must(self, method: str, path: str, body: Json | bytes | None = None, headers: Json | None = None) -> Json:
        code, answer = self.http(method, path, body, headers)
        if not 200 <= code < 300:
            raise HarmError(f"{self.name} answers {method} {path} with {code} {str(answer)[:200]} {self.modes()}")
        return dict(answer or {})

    def write(self, method: str, path: str, body: Json | None = None) -> None:
        """A write that must reach level core at a core node, and level local at an edge."""
        level = "core" if self.role == "core" else "local"
        answer = self.must(method, path, body, {"Causeway-Durability": level})
        if answer.get("durability") != level:
            raise HarmError(f"{method} {path} does not reach level {level} at {self.name}: {str(answer)[:300]}")

    def say(self, session: str, texts: list[str]) -> None:
        messages = [{"role": "user", "content": text} for text in texts]
        self.write("POST", f"{SESSIONS}/{session}/messages", {"messages": messages})

    def await_core(self, session: str) -> None:
        """Returns as soon as the node shows the last message of a session at level core."""

        def at_core() -> bool:
            (last,) = self.must("GET", f"{SESSIONS}/{session}/messages?tail=true&limit=1")["messages"]
            return bool(last["durability"] == "core")

        if not until(at_core, pause=0.002):
            raise HarmError(f"the session {session} does not reach level core at {self.name}: {self.modes()}")

    def said(self, session: str) -> Iterator[str]:
        after = ""
        while True:
            code, page = self.http("GET", f"{SESSIONS}/{session}/messages?limit=1000{after}")
            if code != 200:
                return
            yield from (message.get("content") for message in page["messages"])
            if not (page["messages"] and page.get("next")):
                return
            after = "&after=" + page["next"]


def start(nodes: list[Node], binary: Path, keys: list[str]) -> None:
    for node in nodes:
        node.launch(binary, keys)
    for node in nodes:
        if not until(node.ready):
            raise HarmError(f"{node.name} does not get ready: {[other.modes() for other in nodes]}")


def stop(nodes: list[Node], how: signal.Signals) -> None:
    processes = [node.process for node in nodes if node.process]
    for process in processes:
        process.send_signal(how)
    for process in processes:
        process.wait(PATIENCE)


@contextmanager
def group(role: str, count: int, data: Path, logs: Path, *flags: str) -> Iterator[list[Node]]:
    """Nodes that do not run yet, and that are killed at the end."""
    nodes = [Node(role, index, count, data, logs) for index in range(count)]
    for node in nodes:
        node.flags += flags
    try:
        yield nodes
    finally:
        stop(nodes, signal.SIGKILL)
