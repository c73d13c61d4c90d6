"""Cuts an edge off at the moment at which it reports itself in sync, and reads everything there."""

from collections.abc import Iterator

from judge import load, workloads, writes
from judge.api import Answer, Caller, path
from judge.client import Client
from judge.cluster import SPACES, Node
from judge.content import PLACEHOLDER
from judge.faults import Faults, both_ways
from judge.history import Event
from judge.system import until

ENOUGH = 3  # failed reads at one edge; each may take as long as the edge waits for the core


def write_news(client: Client) -> tuple[str, str]:
    """Writes large values and a file at a core node, and then opens a marker session there.

    The marker shows that the ops have reached an edge. Reading the values would make the edge fetch them.
    """
    core = client.rng.choice(client.world.cluster.cores)
    news, marker = workloads.brief_name(client), workloads.brief_name(client)
    load.succeed(client, core, "open", lambda: load.exists(client, news))
    load.succeed(client, core, "say_large", lambda: workloads.say_large(client, news))
    load.succeed(client, core, "store_file", lambda: workloads.store_file(client, news))
    load.succeed(client, core, "put_large", lambda: client.call(client.sign(writes.put_large(client, news)))[0].ok)
    load.succeed(client, core, "open", lambda: load.exists(client, marker))
    client.world.others.insert(0, news)
    return news, marker


class Offline:
    def __init__(self, client: Client, edge: Node) -> None:
        self.edge = edge
        self.world = client.world
        self.caller = Caller(self.world.cluster, timeout=40)
        self.faults = Faults(self.world, f"offline_{edge.name}", client.rng, edge.region)
        self.incomplete: set[str] = set()  # sessions for which the edge's status promises no content

    def run(self, news: str, marker: str) -> None:
        """The cluster must have settled before `write_news`, and no client may have written since."""
        reported = until(lambda: self.caller.get(self.edge, path(marker)).status == 200 and self.reports(news))
        self.faults.expect(self.edge, reported, "does not report itself in sync")
        if not reported:
            return
        with self.faults.cut([self.edge], both_ways([self.edge], self.world.cluster.nodes)):
            failed = 0
            for read in self.reads():
                failed += not read.ok
                if failed == ENOUGH:
                    break

    def reports(self, news: str) -> bool:
        """After a file was lost with a directory, no edge is in sync. Its status then names the sessions concerned."""
        status = self.caller.get(self.edge, "/v1/status").json
        if status["in_sync"]:
            return True
        if "incomplete" not in status or not any(event.kind == "loss" for event in self.world.history):
            return False
        named = {f"{entry['space']}/{entry['session']}" for entry in status["incomplete"]["list"] or []}
        if not named or news in named or status["files_to_come"].get("checking"):
            return False
        self.incomplete = named
        return True

    def read(self, topic: str, rest: str) -> tuple[Event, Answer]:
        answer = self.caller.get(self.edge, path(topic) + rest)
        event = Event("offline", node=self.edge.name, session=topic, value=rest, status=answer.status)
        event.code = answer.json.get("code", "")
        announced = any(topic in (session, session.split("/")[0]) for session in self.incomplete)
        event.info = {"marked": PLACEHOLDER.encode() in answer.raw, "announced": announced}
        self.world.history.append(event)
        return event, answer

    def reads(self) -> Iterator[Event]:
        """Makes and records one read at each step."""
        core = self.world.cluster.cores_of(self.edge.region)[0]
        for session in self.world.sessions():
            if self.caller.get(core, f"{path(session)}?missing=mark").status in (404, 410):  # lost or erased
                continue
            yield self.read(session, "?missing=mark")[0]
            yield self.read(session, "/messages?view=model&last=20&missing=mark")[0]
            yield from self.messages(session)
        for space in SPACES:
            yield self.read(space, "/sessions?missing=mark")[0]
            yield self.read(space, "/changes?limit=1000&missing=mark")[0]

    def messages(self, session: str) -> Iterator[Event]:
        after = ""
        while True:
            event, page = self.read(session, f"/messages?limit=1000&missing=mark{after}")
            yield event
            for message in page.json.get("messages") or []:
                if (
                    isinstance(content := message.get("content"), list)
                    and session not in self.incomplete
                    and "file" in content[0]
                ):
                    yield self.read(session, f"/files/{content[0]['file']['file_id']}")[0]
            if not page.json.get("next"):
                return
            after = f"&after={page.json['next']}"
