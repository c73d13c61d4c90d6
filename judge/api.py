"""Requests to the HTTP API, and the form that every answer must have."""

import http.client
import json
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from judge.cluster import API_PORT, Cluster, Node
from judge.history import NO_ANSWER, UNSENT, Event

Json = dict[str, Any]
BROKEN = (OSError, http.client.HTTPException)  # what a connection raises
OPENAI = "/openai/"  # follows the space in the addresses of the OpenAI endpoint


@dataclass
class Answer:
    status: int
    headers: dict[str, str] = field(default_factory=dict)  # names in lower case
    raw: bytes = b""

    @cached_property
    def json(self) -> Json:
        """The body if it is a JSON object, else an empty one; `flaw` reports a success that should have one."""
        if "json" not in self.headers.get("content-type", ""):
            return {}
        try:
            body = json.loads(self.raw)
        except ValueError:
            return {}
        return body if isinstance(body, dict) else {}


def path(topic: str) -> str:
    """The address of SPACE or SPACE/SESSION."""
    return "/v1/spaces/" + topic.replace("/", "/sessions/")


def values(session: Json, key: str) -> list[str]:
    """All values that a session has under a key of its context: the one shown, and conflicts."""
    conflicts = [conflict for conflict in session["conflicts"] or [] if conflict["path"].endswith(key)]
    others = [other.get("value") for conflict in conflicts for other in conflict["others"]]
    return [value for value in [session["context"].get(key), *others] if value]


def flaw(method: str, url: str, answer: Answer) -> str:
    """The kind of event that records what is wrong with the form of an answer; empty if nothing is."""
    if answer.status == 503 and not answer.headers.get("retry-after", "").isdigit():
        return "no-retry-after"
    if not 200 <= answer.status < 300:
        return ""
    address = url.partition("?")[0]
    if address.endswith("/events"):
        whole = answer.headers.get("content-type", "").startswith("text/event-stream")
    elif "/files/" in address or address == "/v1/backup":
        whole = bool(answer.raw)
    elif method == "GET" or address.endswith("/files") or OPENAI in address:
        whole = bool(answer.json)
    elif address.endswith("/claim") and answer.status == 200:  # tells of an earlier claim, and writes nothing
        whole = "status" in answer.json
    else:
        whole = bool(answer.json and answer.headers.get("causeway-version"))
    return "" if whole else "empty"


def headers_of(reply: http.client.HTTPResponse) -> dict[str, str]:
    return {name.lower(): value for name, value in reply.getheaders()}


class Caller:
    """The HTTP connections of one thread. A caller never repeats a request by itself."""

    def __init__(self, cluster: Cluster, timeout: float = 8) -> None:
        self.cluster = cluster
        self.timeout = timeout
        self.kept: dict[str, http.client.HTTPConnection] = {}

    def connect(self, node: Node) -> http.client.HTTPConnection:
        connection: http.client.HTTPConnection
        if self.cluster.tls:
            connection = http.client.HTTPSConnection(node.ip, API_PORT, timeout=self.timeout, context=self.cluster.tls)
        else:
            connection = http.client.HTTPConnection(node.ip, API_PORT, timeout=self.timeout)
        connection.connect()
        return connection

    def get(self, node: Node, url: str) -> Answer:
        return self.ask(node, "GET", url)

    def ask(
        self, node: Node, method: str, url: str, body: Json | bytes | None = None, headers: dict[str, str] | None = None
    ) -> Answer:
        try:
            connection = self.kept.pop(node.name, None) or self.connect(node)
        except OSError:
            return Answer(UNSENT)
        payload = json.dumps(body).encode() if isinstance(body, dict) else body
        try:
            connection.request(method, url, payload, self.cluster.login | (headers or {}))
            reply = connection.getresponse()
            answer = Answer(reply.status, headers_of(reply), reply.read())
        except BROKEN:
            connection.close()
            return Answer(NO_ANSWER)
        self.kept[node.name] = connection
        return self.inspect(node, method, url, answer)

    def inspect(self, node: Node, method: str, url: str, answer: Answer) -> Answer:
        """Records a flaw of an answer. An empty success is a violation of its own, and no answer to other checks."""
        kind = flaw(method, url, answer)
        if kind:
            request = f"{method} {url.partition('?')[0]}"
            self.cluster.history.append(Event(kind, node=node.name, value=request, status=answer.status))
        return Answer(NO_ANSWER) if kind == "empty" else answer
