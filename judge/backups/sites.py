"""The nodes of a run."""

import shutil
import time
from pathlib import Path
from typing import Any

from judge.api import Json
from judge.backups.record import SESSIONS, File
from judge.pairs.clients import SPACE
from judge.pairs.cluster import Cluster, Node
from judge.pairs.network import Link
from judge.system import NoVerdictError

CACHED = "B"
SMALL_CACHE = ("--file-cache", "2MiB")


def path(session: str) -> str:
    return f"{SPACE}/sessions/{session}"


def must(node: Node, method: str, url: str, body: Json | bytes | None = None, headers: Json | None = None) -> Any:
    status, answer = node.http(method, url, body, headers)
    if not 200 <= status < 300:
        raise NoVerdictError(f"{node.name}: {method} {url}: {status} {str(answer)[:300]}")
    return answer


def listed(node: Node, session: str) -> set[str]:
    return {file["id"] for file in must(node, "GET", path(session) + "/files")["files"]}


def held(node: Node) -> set[File]:
    return {(session, file) for session in SESSIONS for file in listed(node, session)}


class Sites(Cluster):
    """The core node C, the edges A and B behind links, and for each a spare node that reaches nobody."""

    def __init__(self, binary: str, folder: str, first_port: int) -> None:
        super().__init__(binary, folder, first_port)
        self.spares: dict[str, Node] = {}
        self.dead_end = Link(self.ports.take(), self.core.nats)
        self.dead_end.cut()

    def found(self, *flags_of_b: str) -> None:
        self.run("cluster", "found", "acme", "--data", self.core.data, "--name", self.core.name)
        self.core.start()
        for site, flags in (("A", ()), ("B", flags_of_b)):
            self.links[site] = Link(self.ports.take(), self.core.nats)
            self.sites[site] = self.edge("till-" + site.lower(), "--core", self.links[site].url, *flags)
        self.heal()
        for site, node in self.sites.items():
            self.run("cluster", "keys", f"{self.dir}/{node.name}.keys", "--data", node.data)
            self.spares[site] = Node(self, node.role, node.name)
            self.spares[site].data += "-restored"

    def restore(self, node: Node, chain: list[Path]) -> str:
        """Replaces the directory of a stopped node, and returns the summary as JSON."""
        shutil.rmtree(node.data, ignore_errors=True)
        increments = [word for file in chain[1:] for word in ("--increment", str(file))]
        keys = f"{self.dir}/{node.name}.keys"
        return self.run("restore", "--json", "--keys", keys, *increments, str(chain[0]), node.data)

    def start_spare(self, site: str) -> None:
        """Without a file_cache, so that the node keeps all that the backup has."""
        self.spares[site].start(*(() if site == "C" else ("--core", self.dead_end.url)))

    def note(self, line: str) -> None:
        with open(self.dir + "/steps.log", "a") as log:
            print(time.strftime("%T"), line, file=log)

    def close(self) -> None:
        super().close()
        self.dead_end.close()
