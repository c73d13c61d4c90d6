"""The end of a run: an edge carries the only copy of a dead neighbour's writes, and is then retired or lost."""

import json
from concurrent.futures import ThreadPoolExecutor

from judge import load, workloads, writes
from judge.api import path
from judge.client import Client, Request
from judge.cluster import Node
from judge.faults import Faults, both_ways
from judge.history import Event
from judge.readings import Reader
from judge.system import NoVerdictError, until

# The neighbour's backlog takes some seconds on the carrier's link, so the carrier's own write reaches the core first.
BANDWIDTH = "64KB"
BATCHES, BATCH_MESSAGES, MESSAGE_BYTES = 6, 50, 2000


class Shop:
    """Two edges of one region. They are started as neighbours, whatever the options are; all other edges stay down."""

    def __init__(self, client: Client, author: Node, carrier: Node) -> None:
        self.client = client
        self.author = author
        self.carrier = carrier
        self.world = client.world
        self.cluster = client.world.cluster
        self.faults = Faults(self.world, "shop", client.rng, carrier.region)
        self.sessions = [workloads.brief_name(client) for _ in range(3)]
        self.backlog, self.document, self.talk = self.sessions

    def request(self, request: Request, level: str) -> Request:
        request.headers["Causeway-Durability"] = level
        return self.client.sign(request)

    def write(self, node: Node, request: Request) -> None:
        load.succeed(self.client, node, request.kind, lambda: self.client.send(request, node)[0].ok)

    def outage(self, *more: Request) -> None:
        """Without the core, the author writes `more`, a backlog and a question. It dies once the carrier has all."""
        client, pair = self.client, [self.author, self.carrier]
        self.cluster.kill(self.cluster.edges)
        self.faults.drop(both_ways(pair, self.cluster.cores))
        self.author.neighbour, self.carrier.neighbour = self.carrier.ip, self.author.ip
        self.carrier.bandwidth = BANDWIDTH
        for edge in pair:
            self.cluster.start(edge)
        opens = [Request("open", name, name, "POST", body={"id": name.split("/")[1]}) for name in self.sessions]
        backlog = [writes.append_padded(client, self.backlog, MESSAGE_BYTES, BATCH_MESSAGES) for _ in range(BATCHES)]
        question = writes.append(client, self.talk)
        for request in [*opens, *more, *backlog, question]:
            self.write(self.author, self.request(request, "local"))
        if not until(lambda: client.caller.get(self.carrier, path(self.talk)).json.get("message_count")):
            raise NoVerdictError(f"{self.carrier.name} does not get the writes of its neighbour {self.author.name}")
        self.cluster.kill([self.author])

    def retire_carrier(self) -> None:
        """Retires the carrier, and ends it as soon as the manual allows. Records what the carrier had shown."""
        self.outage()
        self.write(self.carrier, self.request(writes.append(self.client, self.talk), "local"))
        reader = Reader(self.world, self.carrier, set())
        shown = {session: reader.readable(session).info["words"] for session in self.sessions}
        core = self.cluster.cores_of(self.carrier.region)[0]
        self.cluster.administer(core, "cluster", "retire", self.carrier.name)
        self.cluster.network.heal(self.faults.table)

        def has_left() -> bool:
            nodes = json.loads(self.cluster.administer(core, "cluster", "nodes", "--json"))
            return any(node["node"] == self.carrier.name and node.get("state") == "revoked" for node in nodes)

        left = until(has_left)
        self.cluster.kill([self.carrier])
        self.faults.expect(self.carrier, left, "is retired, and does not leave the cluster")
        if left:
            for session, words in shown.items():
                self.world.history.append(Event("retired", "", self.carrier.name, session, info={"words": words}))

    def is_attached(self) -> bool:
        link = self.client.caller.get(self.carrier, "/v1/status").json.get("link", {})
        return bool(link.get("state") == "attached")

    def lose_carrier(self) -> None:
        """Kills the carrier when its reply has level core. Meanwhile a client retries the author's large message."""
        large = writes.append_padded(self.client, self.document)
        self.outage(large)
        self.cluster.network.heal(self.faults.table)
        reply = self.request(writes.append(self.client, self.talk), "core")
        retry = self.request(large, "core")  # the carrier has the op of this message, but not its content
        second = Client(self.world, self.client.name, 0)  # for a connection of its own
        # Earlier tries would open the edge's circuit breaker, which delays the acknowledgement.
        self.faults.expect(self.carrier, until(self.is_attached), "does not attach")
        with ThreadPoolExecutor() as pool:
            retries = pool.submit(
                until, lambda: not self.carrier.process or second.send(retry, self.carrier)[0].at_core
            )
            confirmed = until(lambda: self.client.send(reply, self.carrier)[0].at_core)
            self.cluster.kill([self.carrier])
            retries.result()
        self.faults.expect(self.carrier, confirmed, "does not reach level core for a reply to a dead neighbour")
