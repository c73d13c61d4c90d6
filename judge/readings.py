"""The final readings: all that one node shows when the cluster is well again."""

import hashlib
import re
import time

from judge.api import Answer, Caller, Json, path, values, word
from judge.cluster import Node
from judge.history import Event, now
from judge.system import PATIENCE, NoVerdictError, until
from judge.world import LASTING, TOOLS, World

BRIEF_WORD = re.compile(rb"c\d+\.\d+\.(briefc\d+x\d+z)")  # a word that was written to a brief session


class Reader:
    def __init__(self, world: World, node: Node, due: set[str]) -> None:
        """`due` has the files that must come. The others may have been lost with an edge, and are asked for once."""
        self.world = world
        self.due = due
        self.node = node
        self.caller = Caller(world.cluster, timeout=30)

    def read_all(self) -> None:
        finals = [self.session(name) for name in LASTING + self.world.brief + self.world.moved]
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

    def session(self, name: str) -> Event:
        answer = self.get(path(name))
        final = Event("final", node=self.node.name, session=name, status=answer.status)
        if final.ok:
            shown = answer.json
            final.info = {
                "messages": self.messages(name),
                "state": shown["state"],
                "context": shown["context"],
                "conflicts": shown["conflicts"],
                "values": {key: values(shown, key) for key in shown["context"] if key.startswith("k")},
                "texts": {
                    text: self.part(f"{path(name)}/texts/{text}").json["text"] for text in shown.get("texts", [])
                },
                "tools": {call: self.claims(call) for call in self.world.calls if name == TOOLS},
            }
        return final

    def messages(self, session: str) -> list[Json]:
        messages: list[Json] = []
        query = "limit=1000"
        while True:
            page = self.part(f"{path(session)}/messages?{query}").json
            for message in page["messages"] or []:
                if message["role"] != "tool":
                    messages.append({"word": word(message), "id": message["id"], "parent": message.get("parent")})
            if not page.get("next"):
                return messages
            query = f"limit=1000&after={page['next']}"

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
