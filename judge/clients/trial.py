"""What one client has in one situation: a session, two proxies, a token file and a directory for its outbox."""

from collections.abc import Callable
from contextlib import ExitStack
from dataclasses import dataclass
from typing import NamedTuple

from judge.clients.nodes import SESSIONS, Cluster, new_name, replace_file
from judge.clients.program import Drivers, Process, Program, ViolationError
from judge.clients.proxy import Proxy
from judge.system import PATIENCE, until


def expect(what: str, got: object, wanted: object) -> None:
    if got != wanted:
        raise ViolationError(f"{what}: got {got!r}, wanted {wanted!r}")


def eventually(what: str, condition: Callable[[], object]) -> None:
    if not until(condition):
        raise ViolationError(f"waited {PATIENCE} s for {what}")


class SharedProcesses(NamedTuple):
    """Outboxes have their own process, so that their disk writes cannot delay a plain call until it fails over."""

    calls: Process
    outboxes: Process


class Trial(ExitStack):
    def __init__(self, cluster: Cluster, drivers: Drivers, kind: str, shared: SharedProcesses) -> None:
        super().__init__()
        self.cluster, self.drivers, self.kind, self.shared = cluster, drivers, kind, shared
        self.edge = cluster.edge
        self.session = new_name()
        self.path = f"{SESSIONS}/{self.session}"
        self.directory = cluster.directory / self.session
        self.token_file = self.directory.with_suffix(".token")
        self.renew_token()
        self.first, self.spare = Proxy(cluster.entrance), Proxy(cluster.entrance)
        self.callback(self.first.close)
        self.callback(self.spare.close)

    def client(self, spare: bool = False, own_process: bool = False, **options: object) -> Program:
        nodes = [self.first.url, self.spare.url] if spare else [self.first.url]
        options = {"nodes": nodes, "token_file": str(self.token_file), **options}
        if own_process:
            process = Process(self.drivers, self.kind)
            self.callback(process.kill)
            return Program(process, self.session, options)
        program = Program(self.shared.outboxes if "outbox" in options else self.shared.calls, self.session, options)
        self.callback(program.do, "close")
        return program

    def outbox(self, own_process: bool = False, **options: object) -> Program:
        return self.client(False, own_process, outbox=str(self.directory), **options)

    def open_session(self) -> None:
        self.edge.must("POST", SESSIONS, {"id": self.session})

    def say(self, text: str) -> None:
        self.edge.must("POST", self.path + "/messages", {"role": "user", "content": text})

    def expire_token(self) -> None:
        replace_file(self.token_file, self.cluster.expired_token)

    def renew_token(self) -> None:
        replace_file(self.token_file, self.cluster.valid_token)

    def expired_requests(self) -> int:
        return sum(self.cluster.expired_token.encode() in request for request in self.first.requests)

    def expect_stored(self, *texts: str) -> None:
        expect("stored messages", self.edge.texts(self.session), list(texts))

    def expect_delivered(self, program: Program, *texts: str) -> None:
        eventually("the delivery", lambda: len(self.edge.texts(self.session)) >= len(texts) or program.do("told"))
        eventually("an empty outbox", lambda: program.do("waiting") == 0)
        self.expect_stored(*texts)


@dataclass(frozen=True)
class Situation:
    name: str
    check: Callable[[Trial], None]
    short: bool = True  # whether it runs at each landing
