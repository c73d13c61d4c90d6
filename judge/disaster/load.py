"""Writers that stay at one node and one level, and the reading of what they were promised."""

import os
import random
import threading
from dataclasses import dataclass

from judge.api import Caller, path
from judge.cluster import Cluster, Node
from judge.history import now
from judge.system import NoVerdictError

SMALL, LARGE = 32, 300 * 1024  # bytes; a node stores a value of more than 252 KiB in a file
PAUSE = {SMALL: 0.05, LARGE: 2.0}  # seconds between two writes, on average


@dataclass
class Write:
    writer: Writer
    id: str
    content: str
    level: str  # that the answer names
    start: float
    end: float


class Writer:
    """Appends messages to a session of its own, and keeps those that were acknowledged."""

    def __init__(self, cluster: Cluster, node: Node, level: str, size: int) -> None:
        self.cluster, self.node, self.level, self.size = cluster, node, level, size
        self.name = f"{node.name}-{level}-{size}"
        self.url = path(f"default/{self.name}")
        self.caller = Caller(cluster, timeout=30)
        self.writes: list[Write] = []

    def open(self) -> bool:
        return self.caller.ask(self.node, "POST", path("default") + "/sessions", {"id": self.name}).status in (200, 201)

    def work(self, over: threading.Event) -> None:
        while not over.wait(random.uniform(0, 2) * PAUSE[self.size]) and self.node.process:
            content, start = os.urandom(self.size // 2).hex(), now()
            body, headers = {"role": "user", "content": content}, {"Causeway-Durability": self.level}
            answer = self.caller.ask(self.node, "POST", self.url + "/messages", body, headers)
            if 200 <= answer.status < 300:
                self.writes.append(Write(self, answer.json["id"], content, answer.json["durability"], start, now()))
            elif answer.status > 0 and answer.status != 503:
                raise NoVerdictError(f"{self.name} is answered {answer.status} {answer.json}")

    def served(self, since: float, level: str = "") -> bool:
        """A write that began after `since` has reached this level, or else the writer's own."""
        return any(write.start > since and write.level == (level or self.level) for write in self.writes)

    def missing(self, node: Node) -> list[Write]:
        """The writes that a node does not serve with their content."""
        caller = Caller(self.cluster, timeout=60)
        due = self.writes
        if self.size == LARGE:  # one by one: a list fails as a whole if one file is away
            return [w for w in due if caller.get(node, f"{self.url}/messages/{w.id}").json.get("content") != w.content]
        shown, query = set[str](), "limit=1000"
        while True:
            page = caller.get(node, f"{self.url}/messages?{query}")
            if page.status != 200:
                raise NoVerdictError(f"{node.name} answers a reading of {self.name} with {page.status} {page.json}")
            shown |= {message["content"] for message in page.json["messages"] or []}
            if not page.json.get("next"):
                return [write for write in due if write.content not in shown]
            query = f"limit=1000&after={page.json['next']}"
