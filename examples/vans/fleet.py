"""Runs a founded core node and vans on loopback, with tokens, and with links that can be cut."""

import socket
import subprocess
import threading
import time
from contextlib import suppress
from pathlib import Path

from causeway_sync import CausewayError, Client


class Link:
    """Passes connections on to a port while it is up."""

    def __init__(self, port: int) -> None:
        self.port, self.is_up = port, True
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self.listener.getsockname()[1]}"
        self.ends: list[socket.socket] = []
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        while True:
            near, _ = self.listener.accept()
            if not self.is_up:
                near.close()
                continue
            far = socket.create_connection(("127.0.0.1", self.port))
            self.ends += [near, far]
            for ends in ((near, far), (far, near)):
                threading.Thread(target=self.copy, args=ends, daemon=True).start()

    def copy(self, source: socket.socket, target: socket.socket) -> None:
        with suppress(OSError):  # the link was cut, or a node has stopped
            while data := source.recv(65536):
                target.sendall(data)
        with suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)

    def cut(self) -> None:
        self.is_up = False
        for end in self.ends:
            with suppress(OSError):  # it is closed already
                end.shutdown(socket.SHUT_RDWR)


class Fleet:
    """The nodes listen on the four ports behind ``base``."""

    def __init__(self, causeway: str, data: Path, base: int) -> None:
        self.causeway, self.data, self.nats = causeway, data, base + 1
        self.apis = {name: f"127.0.0.1:{base + 2 + i}" for i, name in enumerate(("core", "van-1", "van-2"))}
        self.links: dict[str, Link] = {}
        self.processes: dict[str, subprocess.Popen[bytes]] = {}

    def command(self, node: str, *words: str) -> str:
        command = [self.causeway, *words, "--data", str(self.data / node)]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode:
            raise RuntimeError(f"causeway {words[0]}: {done.stdout}{done.stderr}")
        return done.stdout.strip()

    def token(self, subject: str, scope: str) -> str:
        return self.command("core", "token", "create", subject, "--scope", scope, "--actors", "agent-*")

    def found(self) -> None:
        self.command("core", "cluster", "found", "vans", "--name", "core")
        self.start("core")

    def add_van(self, name: str) -> None:
        link = self.links[name] = Link(self.nats)
        spaces = f"{name},driver-*"
        invitation = self.command("core", "cluster", "invite", name, "--spaces", spaces, "--at", link.address)
        self.command(name, "cluster", "join", invitation)
        self.start(name)

    def start(self, name: str) -> None:
        role = ["core", "--nats", f"127.0.0.1:{self.nats}"] if name == "core" else ["edge"]
        if link := self.links.get(name):
            role += ["--core", f"nats://{link.address}"]  # or the edge would learn the way around its link
        flags = ["--api", self.apis[name], "--data", str(self.data / name), "--tokens.require", "always"]
        with (self.data / f"{name}.log").open("ab") as log:
            self.processes[name] = subprocess.Popen([self.causeway, *role, *flags], stdout=log, stderr=log)
        with Client(f"http://{self.apis[name]}", timeout=0) as client:
            while self.processes[name].poll() is None:
                with suppress(CausewayError):  # the node does not listen yet
                    client.call("GET", "/readyz")
                    return
                time.sleep(0.1)
        raise RuntimeError(f"{name} did not start: {(self.data / f'{name}.log').read_text()}")

    def kill(self, name: str) -> None:
        process = self.processes.pop(name)
        process.kill()
        process.wait()

    def close(self) -> None:
        for name in list(self.processes):
            self.kill(name)
