"""A core node and an edge that require tokens."""

import http.client
import json
import signal
import ssl
import subprocess
import uuid
from contextlib import closing
from pathlib import Path

from judge.api import Json
from judge.pairs.network import Ports
from judge.powercut.namespaces import CLONE_NEWNET, system_call
from judge.system import PATIENCE, TIED, NoVerdictError, run, until

SESSIONS = "/v1/spaces/default/sessions"


def new_name() -> str:
    return uuid.uuid4().hex


def replace_file(path: Path, text: str) -> None:
    part = path.with_suffix(".part")
    part.write_text(text)
    part.replace(path)


class Node:
    def __init__(self, cluster: Cluster, role: str) -> None:
        self.cluster, self.role, self.name = cluster, role, role + "-1"
        self.data = cluster.directory / self.name
        self.port = cluster.ports.take()
        self.url = f"{'https' if cluster.certificate else 'http'}://127.0.0.1:{self.port}"
        self.process: subprocess.Popen[bytes] | None = None
        self.config: Json = {"node": self.name, "data": str(self.data), "api": f"127.0.0.1:{self.port}"}
        self.config |= {"clock": {"chrony": "off"}, "tokens": {"require": "always"}}
        if role == "core":
            self.config |= {key: f"127.0.0.1:{cluster.ports.take()}" for key in ("nats", "cluster")}
        if cluster.certificate:
            self.config["api"] = f"0.0.0.0:{self.port}"

    def start(self) -> None:
        """Call it from the main thread: the node ends with the thread that started it."""
        config, log = self.data.with_suffix(".yaml"), self.data.with_suffix(".log")
        config.write_text(json.dumps(self.config))
        command = [*TIED, str(self.cluster.binary), self.role, "--config", str(config)]
        with log.open("ab") as out:
            process = self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=out, stderr=out)
        in_time = until(lambda: process.poll() is not None or self.ask("GET", "/readyz")[0] == 200)
        if not in_time or process.poll() is not None:
            raise NoVerdictError(f"{self.name} did not start: {log.read_text()[-300:]}")

    def stop(self, how: signal.Signals = signal.SIGKILL) -> None:
        if self.process:
            self.process.send_signal(how)
            self.process.wait(PATIENCE)

    def ask(self, method: str, path: str, body: Json | None = None, token: str = "") -> tuple[int, Json]:
        """Returns the status and the answer. The status is 0 if the node does not answer."""
        link = http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)
        if self.cluster.certificate:
            trust = ssl.create_default_context(cafile=self.cluster.certificate)
            link = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=PATIENCE, context=trust)
        headers = {"Content-Type": "application/json", "Authorization": f"Bearer {token or self.cluster.admin}"}
        with closing(link):
            try:
                link.request(method, path, None if body is None else json.dumps(body).encode(), headers)
                answer = link.getresponse()
                return answer.status, json.load(answer) if "json" in answer.getheader("Content-Type", "") else {}
            except (OSError, http.client.HTTPException) as error:
                return 0, {"error": str(error)}

    def must(self, method: str, path: str, body: Json | None = None) -> Json:
        status, answer = self.ask(method, path, body)
        if not 200 <= status < 300:
            raise NoVerdictError(f"{self.name} answers {method} {path} with {status} {answer}")
        return answer

    def texts(self, session: str) -> list[str]:
        """Returns the first 1,000 messages of a session, or none if the session does not exist."""
        status, page = self.ask("GET", f"{SESSIONS}/{session}/messages?limit=1000")
        if status not in (200, 404):
            raise NoVerdictError(f"{self.name} answers a read with {status} {page}")
        return [message["content"] for message in page.get("messages", [])]


class Cluster:
    def __init__(self, binary: Path, directory: Path, first_port: int, https: bool) -> None:
        self.binary, self.directory, self.ports = binary, directory, Ports(first_port)
        self.certificate = directory / "root.crt" if https else None
        self.core, self.edge = Node(self, "core"), Node(self, "edge")
        self.entrance = self.edge.port  # where the proxies of the clients lead
        self.admin = self.valid_token = self.expired_token = ""
        self.edge_token_file = directory / "edge.token"  # valid only at the edge
        entry = {"path": str(self.edge_token_file), "subject": "backend", "scope": "write:default"}
        self.edge.config["tokens"]["files"] = [entry]

    def start(self) -> None:
        run(self.binary, "cluster", "found", "acme", "--data", self.core.data, "--name", self.core.name)
        if self.certificate:
            # A node speaks HTTPS only if it listens beyond loopback, so the run gets a network of its own.
            system_call("unshare", CLONE_NEWNET)
            run("ip", "link", "set", "lo", "up")
            self.certificate.write_text(run(self.binary, "cluster", "root", "show", "--data", self.core.data))
        self.core.start()
        self.expired_token = self.token("1s")
        self.valid_token = self.token("12h")
        self.admin = self.token("12h", "admin")
        invitation = run(self.binary, "cluster", "invite", self.edge.name, "--data", self.core.data)
        run(self.binary, "cluster", "join", invitation, "--data", self.edge.data)
        self.edge.start()
        if not until(lambda: self.edge_token_file.exists() and self.edge.ask("GET", SESSIONS)[0] == 200):
            raise NoVerdictError("the edge does not take up tokens")
        self.await_expiry(self.expired_token)

    def token(self, life: str, scope: str = "write:default") -> str:
        return run(self.binary, "token", "create", "backend", "--scope", scope, "--for", life, "--data", self.core.data)

    def await_expiry(self, token: str) -> None:
        if not until(lambda: self.edge.ask("GET", SESSIONS, token=token)[0] == 401):
            raise NoVerdictError("a token does not expire")

    def close(self) -> None:
        self.edge.stop()
        self.core.stop()
