"""Remote control of the programs in drivers/. README.md has their protocol."""

import itertools
import json
import os
import subprocess
import sys
import threading
from concurrent.futures import Future
from contextlib import suppress
from pathlib import Path
from typing import Any

from judge.api import Json
from judge.clients.nodes import Cluster, new_name
from judge.system import PATIENCE, TIED

KINDS = ("python", "async", "js", "go")
DRIVERS = Path(__file__).resolve().parent / "drivers"


class ViolationError(Exception):
    """A client has not done what it must."""


class CallError(ViolationError):
    """A call has failed. The text is the error's code, if it has one."""


class EndedError(ViolationError):
    """The process ended before it answered."""


class Drivers:
    """The commands that run the drivers with the client libraries of a source tree."""

    def __init__(self, source: Path, cluster: Cluster, kinds: list[str]) -> None:
        self.directory, self.kinds = cluster.directory, kinds
        self.commands: dict[str, list[str | Path]] = {
            "python": [sys.executable, DRIVERS / "driver.py", "blocking"],
            "async": [sys.executable, DRIVERS / "driver.py", "async"],
            "js": ["node", DRIVERS / "driver.mjs", source / "client/js"],
            "go": [self.directory / "driver"],
        }
        self.environment = os.environ | {"PYTHONPATH": str(source / "client/python/src")}
        if cluster.certificate:
            self.environment["NODE_EXTRA_CA_CERTS"] = str(cluster.certificate)
        if "go" in kinds:
            build = ["go", "build", "-trimpath", "-o", str(self.directory / "driver"), str(DRIVERS / "driver.go")]
            subprocess.run(build, cwd=source, env=os.environ | {"CGO_ENABLED": "0"}, check=True)


class Process:
    """A running driver. It ends with the thread that started it."""

    def __init__(self, drivers: Drivers, kind: str) -> None:
        self.pending: dict[int, Future[Any]] = {}
        self.numbers = itertools.count()
        self.lock = threading.Lock()
        with (drivers.directory / f"{kind}.log").open("ab") as log:
            command = [*TIED, *drivers.commands[kind]]
            pipe = subprocess.PIPE
            self.process = subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=log, env=drivers.environment)
        threading.Thread(target=self.read_answers, daemon=True).start()

    def send(self, command: Json) -> Future[Any]:
        assert self.process.stdin
        result: Future[Any] = Future()
        with self.lock:
            if self.process.poll() is not None:
                raise EndedError("the process has ended")
            number = next(self.numbers)
            self.pending[number] = result
            with suppress(BrokenPipeError):  # read_answers reports the end
                os.write(self.process.stdin.fileno(), json.dumps({"id": number, **command}).encode() + b"\n")
        return result

    def read_answers(self) -> None:
        assert self.process.stdout
        for line in self.process.stdout:
            answer = json.loads(line)
            result = self.pending.pop(answer["id"])
            if "error" in answer:
                result.set_exception(CallError(answer["error"]))
            else:
                result.set_result(answer.get("value"))
        status = self.process.wait()
        with self.lock:
            for result in self.pending.values():
                result.set_exception(EndedError(f"the process has ended with status {status}"))

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()


class Program:
    """One client in a process, with its outbox if the options name a directory."""

    def __init__(self, process: Process, session: str, options: Json) -> None:
        self.process, self.session, self.name = process, session, new_name()
        self.do("create", options=options)

    def begin(self, op: str, text: str = "", **fields: object) -> Future[Any]:
        return self.process.send({"program": self.name, "op": op, "session": self.session, "text": text, **fields})

    def do(self, op: str, text: str = "", **fields: object) -> Any:
        try:
            return self.begin(op, text, **fields).result(PATIENCE)
        except TimeoutError:
            raise ViolationError(f"{op} has not returned after {PATIENCE} s") from None

    def error_of(self, op: str, text: str = "") -> str | None:
        try:
            self.do(op, text)
        except CallError as error:
            return str(error)
        return None
