"""Uses a space with marks in all that is written, and searches nodes for these marks."""

import base64
import os
import threading
from collections.abc import Iterator

from judge.api import BROKEN, Caller, Json, path
from judge.cluster import Cluster, Node
from judge.disaster.load import LARGE
from judge.stored import data_of, readable
from judge.system import NoVerdictError

BEFORE, AFTER = "before", "after"  # the failover
KINDS = ("space", "session", "text", "file", "large value", "tool call")


class MarkedSpace:
    """Each kind of content begins with a random mark of its own."""

    def __init__(self, cluster: Cluster, prefix: str) -> None:
        self.cluster = cluster
        self.marks = {kind: os.urandom(8).hex() for kind in KINDS}
        self.name = prefix + self.marks["space"]
        self.followed: dict[str, bytes] = {}  # for each edge, the last text that its follower was told

    def session(self, edge: Node, stage: str) -> str:
        return f"{self.marks['session']}-{edge.name}-{stage}"

    def first(self, edge: Node) -> str:
        return path(f"{self.name}/{self.session(edge, BEFORE)}")

    def text(self, edge: Node, stage: str) -> bytes:
        return f"{self.marks['text']}-{edge.name}-{stage}".encode()

    def use(self, edge: Node, stage: str) -> str:
        """Writes one of each kind to a new session, and a message to the first one. Gives the level of that."""
        caller, marks = Caller(self.cluster, timeout=30), self.marks

        def post(url: str, body: Json | bytes, level: str = "local") -> Json:
            answer = caller.ask(edge, "POST", url, body, {"Causeway-Durability": level})
            if not 200 <= answer.status < 300:
                raise NoVerdictError(f"{edge.name} answers {url} with {answer.status} {answer.json}")
            return answer.json

        post(path(self.name) + "/sessions", {"id": self.session(edge, stage)})
        url, call = path(f"{self.name}/{self.session(edge, stage)}"), marks["tool call"]
        file = post(url + "/files", marks["file"].encode() + os.urandom(2000))["id"]
        post(url + "/messages", {"role": "user", "content": [{"type": "file", "file": {"file_id": file}}]})
        post(url + "/messages", {"role": "user", "content": marks["large value"] + os.urandom(LARGE // 2).hex()})
        post(url + "/messages", {"role": "assistant", "content": "", "tool_calls": [{"id": call, "name": "pay"}]})
        post(f"{url}/tools/{call}/claim", {"by": "judge"})
        message = {"role": "user", "content": self.text(edge, stage).decode()}
        return str(post(self.first(edge) + "/messages", message, "remote")["durability"])

    def follow(self, edge: Node, over: threading.Event) -> None:
        """Follows the edge's first session and its signals, for which the edge subscribes at its core node."""
        url = self.first(edge) + "/events?since=&signals=true"
        while not over.wait(0.1):
            connection = Caller(self.cluster, timeout=3).connect(edge)
            try:
                connection.request("GET", url, headers=self.cluster.login)
                with connection.getresponse() as reply:
                    while reply.status == 200 and not over.is_set() and (line := reply.readline()):
                        if self.marks["text"].encode() in line:
                            self.followed[edge.name] = line
            except BROKEN:  # silence; the run fails if the follower is not told of the last message
                continue
            finally:
                connection.close()

    def without_rights(self, content: bytes) -> bytes:
        """Takes out the right to this space as a certificate spells it."""
        for form in forms(f"/space/{self.name}?write".encode()):
            content = content.replace(form, b"")
        return content

    def found_in(self, content: bytes) -> set[str]:
        return {kind for kind, mark in self.marks.items() if any(form in content for form in forms(mark.encode()))}


def forms(mark: bytes) -> list[bytes]:
    """A mark as it is, and within base64 at each of the three offsets."""
    tails = [mark[offset:] for offset in range(3)]
    return [mark, *(base64.b64encode(tail[: len(tail) // 3 * 3]) for tail in tails)]


def files_of(cluster: Cluster, node: Node) -> Iterator[tuple[str, bytes]]:
    """The log and each entry of the directory of a node that does not run: the name, and name and content together."""
    for entry in [cluster.home / f"{node.name}.log", *node.data.rglob("*")]:
        name = str(entry.relative_to(cluster.home))
        yield name, name.encode() + (readable(data_of(entry)) if entry.is_file() else b"")
