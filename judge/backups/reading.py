"""Reads all that a node lists or names."""

import json
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from judge.api import Json
from judge.backups.record import FILE_ID, KEY, SESSIONS, Record, digest
from judge.backups.sites import listed, must, path
from judge.pairs.clients import SPACE
from judge.pairs.cluster import Node

PLACEHOLDER = "[causeway: this content has not arrived yet]"


class Reading:
    """One session at one node."""

    def __init__(self, node: Node, record: Record, session: str) -> None:
        self.node, self.record, self.session = node, record, session
        self.missing: dict[str, str] = {}  # what names each file that cannot be read
        self.wrong: list[str] = []  # nothing excuses these
        self.counts: Counter[str] = Counter()
        if state := self.get("?missing=mark"):
            self.counts["sessions"] += 1
            self.values(state)
            self.files(state)

    def get(self, rest: str) -> Any:
        status, answer = self.node.http("GET", path(self.session) + rest)
        if status != 200:
            self.wrong.append(f"GET {self.session}{rest} answers {status} {str(answer)[:200]}")
        return answer if status == 200 else {}

    def values(self, state: Json) -> None:
        self.missing |= dict.fromkeys(state.get("missing_files", []), "a large value")
        if not self.missing:
            self.get("?missing=fail")
        shown = list(state["context"].items())
        for conflict in state["conflicts"]:
            if conflict["kind"] == "context":
                shown += [(conflict["path"][1:], other["value"]) for other in conflict["others"] if other.get("value")]
        for key, value in shown:
            if digest(value) in self.record.values[self.session, key]:
                self.counts["large values" if len(value) > 252 << 10 else "small values"] += 1
            elif value != PLACEHOLDER or not self.missing:
                self.wrong.append(f"nobody wrote {str(value)[:50]!r} to {self.session}/{key}")
        if self.session in set(SESSIONS) - self.record.cleared and KEY not in state["context"]:
            self.wrong.append(f"{self.session}/{KEY} is gone")

    def files(self, state: Json) -> None:
        messages = self.get("/messages?view=tree&limit=1000&missing=mark")
        named = dict.fromkeys(FILE_ID.findall(json.dumps(messages)), "an attachment")
        for text in state.get("texts", []):
            named |= dict.fromkeys(FILE_ID.findall(self.get("/texts/" + text).get("text", "")), "named in a text")
        for file in sorted(listed(self.node, self.session) | set(named)):
            status, content = self.node.http("GET", f"{path(self.session)}/files/{file}")
            if status == 200 and digest(content) == file:
                self.counts["files"] += 1
            elif status not in (404, 503):
                self.wrong.append(f"{file} of {self.session} answers {status} without its content")
            elif file in named:
                self.missing[file] = named[file]
            elif file in listed(self.node, self.session):  # or else it was freed meanwhile
                self.wrong.append(f"{file} of {self.session} is listed, and answers {status}")


def read_all(node: Node, record: Record, at_once: int) -> list[Reading]:
    """All sessions are older than the first backup, so every node must have them."""
    names = {s["id"] for s in must(node, "GET", SPACE + "/sessions?missing=mark")["sessions"]}
    with ThreadPoolExecutor(at_once) as pool:
        readings = list(pool.map(lambda name: Reading(node, record, name), sorted(names | set(SESSIONS))))
    for reading in readings:
        if reading.session not in names:
            reading.wrong.append(f"{reading.session} is not listed")
    return readings
