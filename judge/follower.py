"""Follows a space or a session, by events and by long polls in turn, at one node or at ever other ones."""

import json
import random
import time
from http.client import HTTPResponse

from judge.api import BROKEN, Answer, Caller, Json, headers_of, path
from judge.cluster import Node
from judge.content import ACTOR, word
from judge.history import Event, now
from judge.world import World

NAMED_BY_ACTOR = ("context", "adjust", "text", "transition", "labels")  # types of changes


class Follower:
    def __init__(self, world: World, name: str, seed: int, topic: str, home: Node | None = None) -> None:
        self.world = world
        self.name = name
        self.topic = topic
        self.home = home
        self.rng = random.Random(f"{seed} {name}")
        self.caller = Caller(world.cluster)
        self.since = ""

    def work(self) -> None:
        """Follows until the run has settled and a node has nothing more to tell."""
        ended = False
        while not ended:
            node = self.home or self.rng.choice(self.world.cluster.nodes)
            stay = Event("follow", self.name, node.name, self.topic)
            leave = now() + self.rng.uniform(0.2, 3)
            if self.world.settled.is_set():
                ended = self.read_to_end(node)
            elif self.rng.random() < 0.5:
                self.listen(node, leave)
            else:
                while now() < leave and self.poll(node) is not None:
                    time.sleep(0.05)
            stay.end = now()
            self.world.history.append(stay)

    def read_to_end(self, node: Node) -> bool:
        while told := self.poll(node):
            pass
        return told == 0

    def poll(self, node: Node) -> int | None:
        """Gives how many changes the node told; None if it did not answer with changes."""
        start = now()
        limit = self.rng.choice([3, 100, 1000])
        answer = self.caller.get(node, f"{path(self.topic)}/changes?since={self.since}&limit={limit}&wait=1s")
        if answer.status != 200:
            self.refused(node, start, answer)
            return None
        changes = answer.json["changes"] or []
        for change in changes:
            self.got(node, change, streamed=False, behind=answer.json.get("behind", False))
        self.since = answer.json["next"]
        return len(changes)

    def listen(self, node: Node, leave: float) -> None:
        start = now()
        url = f"{path(self.topic)}/events?since={self.since}"
        try:
            connection = self.caller.connect(node)
        except OSError:  # the node is down
            time.sleep(0.2)
            return
        try:
            connection.sock.settimeout(2)
            connection.request("GET", url, headers=self.world.cluster.login)
            with connection.getresponse() as reply:
                answer = Answer(reply.status, headers_of(reply), b"" if reply.status == 200 else reply.read())
                answer = self.caller.inspect(node, "GET", url, answer)
                if answer.status == 200:
                    self.read_events(node, reply, leave)
                else:
                    self.refused(node, start, answer)
        except BROKEN:  # silence or a fault: the follower goes on from the last whole event
            time.sleep(0.2)
        finally:
            connection.close()

    def read_events(self, node: Node, reply: HTTPResponse, leave: float) -> None:
        fields: dict[str, str] = {}
        while now() < leave and (line := reply.readline()).endswith(b"\n"):
            if line != b"\n":
                name, _, text = line.decode().rstrip("\n").partition(": ")
                fields[name] = text
                continue
            if fields.get("event") == "change":
                self.got(node, json.loads(fields["data"]), streamed=True)
            self.since = fields.get("id", self.since)
            fields = {}

    def refused(self, node: Node, start: float, answer: Answer) -> None:
        if answer.status >= 400:
            event = Event("unfollowed", self.name, node.name, self.topic, start=start, status=answer.status)
            event.code = answer.json.get("code", "")
            event.info = {"detail": answer.json.get("detail"), "versioned": bool(self.since)}
            self.world.history.append(event)
        time.sleep(0.2)

    def got(self, node: Node, change: Json, streamed: bool, behind: bool = False) -> None:
        """Records a change. Its value is the word of a message, or else names the write that made the change."""
        if change["type"] == "arrived":  # no write: the content of an earlier change has come
            return
        session = f"{self.topic.split('/')[0]}/{change.get('session')}"
        event = Event("got", self.name, node.name, session, behind=behind)
        event.info = {name: change.get(name) for name in ("op", "type", "key", "early")}
        event.info |= {"streamed": streamed, "id": None, "parent": None}
        message = change.get("message", {})
        if change["type"] == "message" and "content" in message and message["role"] != "tool":
            event.value = word(change | message)
            event.info |= {"id": message["id"], "parent": message.get("parent")}
        elif change["type"] in NAMED_BY_ACTOR and change.get("actor", "").startswith(ACTOR):
            event.value = change["actor"].removeprefix(ACTOR)
        self.world.history.append(event)
