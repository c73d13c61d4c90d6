"""One client: it keeps its versions, changes nodes, repeats writes, and records what it asked and got."""

import itertools
import random
import time
from dataclasses import dataclass, field, replace

from judge.api import OPENAI, Answer, Caller, Json, path
from judge.cluster import Node
from judge.content import ACTOR
from judge.history import UNSENT, Event, now
from judge.world import STEADY, TOOLS, World

TRIES = 4  # of a write with a key, while its outcome is unknown


@dataclass
class Request:
    kind: str
    session: str
    value: str = ""
    method: str = "GET"
    rest: str = ""  # of the address, behind the session; behind the space if it begins with OPENAI
    body: Json | bytes | None = None
    headers: dict[str, str] = field(default_factory=dict)
    info: Json = field(default_factory=dict)  # what the checks need to know of the request

    @property
    def at_endpoint(self) -> bool:
        """The OpenAI endpoint takes neither a version nor a level of durability."""
        return self.rest.startswith(OPENAI)

    def url(self) -> str:
        address = path(self.session.split("/")[0] if self.at_endpoint else self.session)
        return address.rpartition("/")[0] if self.kind == "open" else address + self.rest

    def repeated(self) -> Request:
        """The same request for another node, which may not have all that the client had seen."""
        return replace(self, info=self.info | {"after": []})


@dataclass
class View:
    """What a client knows of a session."""

    version: str = ""
    seen: list[str] = field(default_factory=list)  # words of some messages that the version covers
    mine: tuple[str, str] | None = None  # id and word of an own message that the version covers


class Client:
    def __init__(self, world: World, name: str, seed: int) -> None:
        self.world = world
        self.name = name
        self.rng = random.Random(f"{seed} {name}")
        self.caller = Caller(world.cluster)
        self.levels = ["local", "local", "core"]
        if len(world.cluster.regions) > 1:
            self.levels += ["local", "local", "remote"]
        self.numbers = itertools.count()
        self.node = self.rng.choice(world.cluster.edges)
        self.views: dict[str, View] = {}
        self.done: list[Request] = []  # acknowledged writes that may be sent again at any time
        self.spare = ""  # an active session whose state the client may change

    def chance(self, probability: float) -> bool:
        return self.rng.random() < probability

    def view(self, session: str) -> View:
        return self.views.setdefault(session, View())

    def move(self) -> None:
        self.node = self.rng.choice(self.world.cluster.edges * 3 + self.world.cluster.cores)

    def elsewhere(self) -> Node:
        """Another node than the client's, by preference one that a fault has hit."""
        troubled = [node for node in self.world.troubled() if node is not self.node]
        others = [node for node in self.world.cluster.nodes if node is not self.node]
        return self.rng.choice(troubled if troubled and self.chance(0.7) else others)

    def new(self, session: str) -> str:
        """A word that no other write has."""
        return f"{self.name}.{next(self.numbers)}.{session.split('/')[1]}"

    def send(self, request: Request, node: Node, version: str = "") -> tuple[Event, Answer]:
        """Sends a request once, and records it."""
        headers = request.headers | ({"Causeway-Version": version} if version else {})
        event = Event(request.kind, self.name, node.name, request.session, request.value)
        answer = self.caller.ask(node, request.method, request.url(), request.body, headers)
        event.end = now()
        event.status = answer.status
        refusal = answer.json.get("error") or answer.json
        event.code = refusal.get("code", "")
        event.level = answer.json.get("durability", "")
        event.behind = "causeway-behind" in answer.headers
        event.replayed = "causeway-replayed" in answer.headers
        event.info = request.info | {"versioned": bool(version)}
        if headers.get("Causeway-Durability") == "remote":
            event.info["short_of_remote"] = answer.json.get("fallback", "")
        if answer.status >= 400:
            event.info["detail"] = refusal.get("detail") or refusal.get("message")
        self.world.history.append(event)
        return event, answer

    def call(self, request: Request) -> tuple[Event, Answer]:
        """Sends a request once to the client's node, with the client's version."""
        view = self.view(request.session)
        event, answer = self.send(request, self.node, "" if request.at_endpoint else view.version)
        if event.behind or event.unknown or event.status == UNSENT:
            del self.views[request.session]
        elif event.fresh and request.method != "GET":
            view.version = answer.headers.get("causeway-version", view.version)
        return event, answer

    def sign(self, request: Request, keyed: bool = True) -> Request:
        """Gives a write its headers. By the actor, followers tell which write a change comes from."""
        headers = {"Causeway-Actor": ACTOR + request.value}
        if not request.at_endpoint:
            headers["Causeway-Durability"] = self.rng.choice(self.levels)
        if request.kind == "append" and request.info["after"]:  # every try names it, also one without the version
            headers["Causeway-After"] = self.view(request.session).version
        if keyed:
            headers["Idempotency-Key"] = request.value
        return replace(request, headers=headers | request.headers, info=request.info | {"keyed": keyed, "named": True})

    def write(self, request: Request) -> tuple[Event, Answer]:
        """Three writes of four have a key, and are tried until the outcome is known. The others are tried once."""
        keyed = self.chance(0.75)
        roams = keyed and request.session not in [*STEADY, TOOLS]
        request = self.sign(request, keyed)
        for _ in range(TRIES if keyed else 1):
            event, answer = self.call(request)
            ignored = roams and self.chance(0.05)  # as if the answer had not come
            if event.status != UNSENT and not event.unknown and not ignored:
                break
            request = request.repeated()
            if roams:
                self.move()
            else:
                time.sleep(0.3)
        if event.ok and roams:
            self.done.append(request.repeated())
        if not event.ok and self.chance(0.5):
            self.move()
        return event, answer

    def open(self, session: str, labels: dict[str, str] | None = None) -> bool:
        body: Json = {"id": session.split("/")[1], "order": "chat" if "chat" in session else "turns"}
        info = {"labels": labels} if labels else {}
        headers = {"Causeway-Durability": "core"}
        event, answer = self.call(Request("open", session, session, "POST", "", body | info, headers, info))
        if event.ok:
            self.world.opened.append((session, answer.headers["causeway-version"]))
        return event.ok
