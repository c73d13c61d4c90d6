"""The final readings: all that one node shows when the cluster is well again."""

import hashlib
import re
import time
from collections.abc import Callable, Iterator
from functools import partial

from judge.api import Answer, Caller, Json, path, values
from judge.checks.apart import lacking
from judge.checks.facts import Facts
from judge.cluster import Node
from judge.content import Shown
from judge.history import Event, now
from judge.system import PATIENCE, NoVerdictError, until
from judge.world import TOOLS, World

BRIEF_WORD = re.compile(rb"c\d+\.\d+\.(briefc\d+x\d+z)")  # a word that was written to a brief session


def pages(get: Callable[[str], Answer], session: str) -> Iterator[Answer]:
    """The pages of a session's messages, up to the last one or to a refusal."""
    url = f"{path(session)}/messages?limit=1000&missing=mark"
    yield (page := get(url))
    while after := page.json.get("next"):
        yield (page := get(f"{url}&after={after}"))


class Reader:
    def __init__(self, world: World, node: Node, due: set[str]) -> None:
        """`due` has the files and large values that must come. The others may be lost, and are asked for once."""
        self.world = world
        self.due = due
        self.node = node
        self.caller = Caller(world.cluster, timeout=30)

    def read_all(self) -> None:
        deadline = now() + PATIENCE
        finals = [self.final(name, deadline) for name in self.world.sessions()]
        self.world.history.extend(finals)
        shown = {final.session for final in finals if final.ok}
        self.files([(session, file) for session, file in self.world.files if session in shown])
        self.backup({final.session for final in finals if final.status == 410})

    def get(self, url: str) -> Answer:
        """Asks until the node gives an answer other than "not now", or patience ends."""
        deadline = now() + PATIENCE
        while True:
            answer = self.caller.get(self.node, url)
            if (answer.status > 0 and answer.status != 503) or now() > deadline:
                return answer
            time.sleep(0.5)

    def part(self, url: str) -> Answer:
        """Reads what the node must have, since it has just shown the session."""
        answer = self.get(url)
        if answer.status != 200:
            raise NoVerdictError(f"{self.node.name} answers {url} with {answer.status} {answer.json}")
        return answer

    def read_without_edges(self, facts: Facts, sessions: list[str]) -> None:
        """Records each session once it shows all that a core node must show, or when patience ends."""
        deadline = now() + PATIENCE
        for session in sessions:
            while any(lacking(facts, reading := self.readable(session))) and now() < deadline:
                time.sleep(1)
            self.world.history.append(reading)

    def readable(self, session: str) -> Event:
        """Asks once which messages and large values of a session the node can show with their content."""
        event, words = Event("readable", node=self.node.name, session=session), Shown()
        answer = self.caller.get(self.node, f"{path(session)}?missing=mark")
        if answer.status == 200:
            words.add_context(answer.json)
            for page in pages(partial(self.caller.get, self.node), session):
                answer = page
                for message in page.json.get("messages") or []:
                    words.add_message(message)
        event.status, event.info = answer.status, {"words": sorted(words.whole)}
        return event

    def final(self, name: str, deadline: float) -> Event:
        """Reads a session until it has the large values that are due, and records those that stay missing."""
        while True:
            words = Shown()
            final = self.session(name, words)
            if not words.missing & self.due or now() > deadline:
                break
            time.sleep(0.5)
        self.world.history.extend([Event("final-missing", "", self.node.name, name, said) for said in words.missing])
        return final

    def session(self, name: str, words: Shown) -> Event:
        answer = self.get(f"{path(name)}?missing=mark")
        final = Event("final", node=self.node.name, session=name, status=answer.status)
        if final.ok:
            shown = answer.json
            words.add_context(shown)
            texts = {text: self.part(f"{path(name)}/texts/{text}").json for text in shown.get("texts", [])}
            final.info = {
                "messages": self.messages(name, words),
                "labels": shown.get("labels") or {},
                "state": shown["state"],
                "context": shown["context"],
                "conflicts": shown["conflicts"],
                "values": {key: values(shown, key) for key in shown["context"] if key.startswith("k")},
                "texts": {text: read["text"] for text, read in texts.items()},
                "text_conflicts": {text: read.get("conflicts", []) for text, read in texts.items()},
                "tools": {call: self.claims(call) for call in self.world.calls if name == TOOLS},
            }
        return final

    def messages(self, session: str, words: Shown) -> list[Json]:
        return [
            {"word": words.add_message(message), "id": message["id"], "parent": message.get("parent")}
            for page in pages(self.part, session)
            for message in page.json["messages"] or []
            if message["role"] != "tool"
        ]

    def claims(self, call: str) -> dict[str, str | None]:
        """Who has claimed a tool call, each with the result."""
        tool = self.get(f"{path(TOOLS)}/tools/{call}").json
        results = {other["by"]: other.get("result") for other in tool.get("others", [])}
        if claim := tool.get("claim"):
            results[claim["by"]] = claim.get("result", tool.get("result"))
        return results

    def files(self, files: list[tuple[str, str]]) -> None:
        """Reads all files, and in further rounds those that have not come yet."""
        deadline, waited = 0.0, False
        while files:
            away = []
            for session, file in files:
                answer = self.caller.get(self.node, f"{path(session)}/files/{file}")
                may_come = file in self.due and (answer.status <= 0 or answer.status == 503)
                if may_come and (not waited or now() < deadline):
                    away.append((session, file))
                    continue
                event = Event("final-file", node=self.node.name, session=session, value=file, status=answer.status)
                event.code = answer.json.get("code", "")
                event.info = {"sha": hashlib.sha256(answer.raw).hexdigest(), "waited": waited}
                self.world.history.append(event)
            if not waited:
                deadline, waited = now() + PATIENCE, True
            files = away
            time.sleep(0.5 if away else 0)

    def backup(self, erased: set[str]) -> None:
        """Records the brief sessions whose words are in a backup. Content is deleted some time after an erasure."""
        event = Event("backup", node=self.node.name)

        def clean() -> bool:
            sessions = {f"default/{name.decode()}" for name in BRIEF_WORD.findall(self.part("/v1/backup").raw)}
            event.info["sessions"], event.end = sorted(sessions), now()
            return not erased & sessions

        until(clean)  # if the words stay, the event says so
        self.world.history.append(event)
