"""The writes, cuts and heals that a run draws."""

import random

from judge.api import Json
from judge.backups.record import KEY, REMOVABLE, SESSIONS, Record, digest, noise
from judge.backups.sites import Sites, must, path
from judge.pairs.clients import SPACE

LARGE = 260_000, 320_000  # bytes; a value above 252 KiB lies in a file


class Steps:
    """No choice depends on an answer, so a seed always gives the same steps."""

    def __init__(self, sites: Sites, record: Record, rng: random.Random) -> None:
        self.sites, self.record, self.rng = sites, record, rng
        self.unnamed: list[tuple[str, str, str]] = []  # site, session and id of uploads

    def prepare(self) -> None:
        core = self.sites.core
        for session in (*SESSIONS, "ballast"):
            must(core, "POST", SPACE + "/sessions", {"id": session})
        for _ in range(6):  # more than a socket buffers, so that a slow reader holds a backup up before its files
            messages = [{"role": "user", "content": noise(self.rng, 100_000)} for _ in range(10)]
            must(core, "POST", path("ballast") + "/messages?brief=true", {"messages": messages})
        for session in SESSIONS:
            self.overwrite("C", session)
            self.attach("C", session)
        self.sites.settle(quiet=0.5)

    def draw(self) -> None:
        weights = {self.overwrite: 8, self.retry: 2, self.attach: 2, self.name_in_text: 2, self.upload: 2}
        weights |= {self.name_upload: 2, self.clear: 1, self.compact: 1, self.cut_or_heal: 2}
        (step,) = self.rng.choices(list(weights), list(weights.values()))
        step(self.rng.choice("ABC"), self.rng.choice(REMOVABLE if step in (self.clear, self.compact) else SESSIONS))

    def did(self, what: str, site: str, detail: str = "") -> None:
        self.record.count("steps: " + what)
        self.sites.note(f"{self.sites.sites[site].name} {what} {detail}")

    def large(self) -> str:
        return noise(self.rng, self.rng.randint(*LARGE))

    def patch(self, site: str, session: str, key: str, value: str, headers: Json | None = None) -> None:
        self.record.values[session, key].add(digest(value))
        must(self.sites.sites[site], "PATCH", path(session) + "/context", {key: value}, headers)
        self.did("keyed patch" if headers else "overwrite", site, f"{session}/{key} {value[:8]} of {len(value)} bytes")

    def overwrite(self, site: str, session: str) -> None:
        self.patch(site, session, KEY, self.large())

    def retry(self, site: str, session: str) -> None:
        """The retry replaces a large value, which counts again when the two tries meet."""
        second = self.rng.choice([other for other in "ABCC" if other != site])
        value = self.rng.choice([self.large(), noise(self.rng, 20)])
        headers = {"Idempotency-Key": self.rng.randbytes(8).hex()}
        self.patch(site, session, "retried", value, headers)
        self.patch(second, session, "retried", self.large())
        self.patch(second, session, "retried", value, headers)

    def store(self, site: str, session: str) -> str:
        content = noise(self.rng, self.rng.randint(20_000, 400_000))
        must(self.sites.sites[site], "POST", path(session) + "/files", content.encode())
        self.record.uploads.add((session, file := digest(content)))
        self.did("upload", site, f"{session} {file}")
        return file

    def say(self, site: str, session: str, file: str) -> None:
        part = {"type": "file", "file": {"file_id": file, "filename": "scan.txt"}}
        must(self.sites.sites[site], "POST", path(session) + "/messages", {"role": "user", "content": [part]})
        self.did("attachment", site, f"{session} {file}")

    def attach(self, site: str, session: str) -> None:
        self.say(site, session, self.store(site, session))

    def upload(self, site: str, session: str) -> None:
        self.unnamed.append((site, session, self.store(site, session)))

    def name_upload(self, site: str, session: str) -> None:
        """Sends the message of the oldest upload that has none."""
        if not self.unnamed:
            self.upload(site, session)
        self.say(*self.unnamed.pop(0))

    def name_in_text(self, site: str, session: str) -> None:
        file = self.store(site, session)
        edit = {"pos": 0, "ins": f"![scan](files/{file}) "}
        must(self.sites.sites[site], "POST", path(session) + "/texts/report/edits", {"edits": [edit]})
        self.did("file in a text", site, f"{session} {file}")

    def clear(self, site: str, session: str) -> None:
        self.record.cleared.add(session)
        must(self.sites.sites[site], "POST", path(session) + "/clear")
        self.did("clear", site, session)

    def compact(self, site: str, session: str) -> None:
        node, count = self.sites.sites[site], self.rng.randint(1, 3)
        read = must(node, "GET", path(session) + "/messages?missing=mark")["messages"]
        body = {"replaces": [m["id"] for m in read[:count]], "messages": [{"role": "user", "content": "summary"}]}
        status, _ = node.http("POST", path(session) + "/compact", body)
        refused = 400 <= status < 500  # the messages were cleared
        if not refused:
            self.record.cleared.add(session)
        self.did("compaction refused" if refused else "compaction", site, f"{session} {status}")

    def cut_or_heal(self, site: str, session: str) -> None:
        for edge in "AB" if site == "C" else site:
            self.set_link(edge, up=not self.sites.links[edge].open)

    def set_link(self, edge: str, up: bool) -> None:
        if up:
            self.sites.links[edge].open = True
        else:
            self.sites.links[edge].cut()
        self.did("heal" if up else "cut", edge)
