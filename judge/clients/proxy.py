"""An HTTP proxy that makes faults between one client and one node."""

import json
import socket
import threading
from contextlib import suppress
from dataclasses import dataclass
from enum import Enum
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Break(Enum):
    CLOSED = "a closed connection"
    SILENT = "silence"
    LOST = "a lost answer"
    HALF = "half an answer"
    STALLED = "an answer that stalls"

    def __str__(self) -> str:
        return self.value


@dataclass(frozen=True)
class Answer:
    """An answer that the proxy gives in place of the node."""

    status: int
    name: str = "page"
    content_type: str = "text/html"
    body: str = "<p>This is a gateway.</p>"

    def __str__(self) -> str:
        return f"{self.status} {self.name}"


def problem(status: int, code: str) -> Answer:
    return Answer(status, code, "application/problem+json", json.dumps({"status": status, "code": code, "title": code}))


Fault = Break | Answer


class Proxy(ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self, node_port: int) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.node_port = node_port
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.requests: list[bytes] = []
        self.links: set[socket.socket] = set()
        self.frozen: set[socket.socket] = set()
        self.lock = threading.Lock()
        self.fail(None)
        threading.Thread(target=self.serve_forever, args=(0.1,), daemon=True).start()

    def fail(self, fault: Fault | None, times: int | None = None, containing: str = "") -> None:
        """Applies a fault to the next requests that contain a text. `hits` counts those requests."""
        with self.lock:
            self.fault, self.times, self.containing = fault, times, containing.encode()
            self.hits = 0

    def heal(self) -> None:
        self.fail(None)

    def fault_for(self, request: bytes) -> Fault | None:
        with self.lock:
            if request.startswith(b"GET /v1/identity"):  # a client's probe must not use up the fault of a call
                return None
            self.requests.append(request)
            if self.fault is None or self.hits == self.times or self.containing not in request:
                return None
            self.hits += 1
            return self.fault

    def freeze(self) -> None:
        """Leaves the current connections open, but forwards nothing more on them."""
        self.frozen = self.links.copy()

    def cut(self) -> None:
        for link in self.links.copy():
            with suppress(OSError):  # the connection has just ended
                link.shutdown(socket.SHUT_RDWR)

    def close(self) -> None:
        self.shutdown()
        self.cut()
        self.server_close()


class Handler(BaseHTTPRequestHandler):
    """Handles one request for each connection."""

    server: Proxy

    def handle(self) -> None:
        self.server.links.add(self.connection)
        with suppress(ConnectionError):  # clients give up, and are killed
            super().handle()
        self.server.links.discard(self.connection)

    def do_GET(self) -> None:
        headers = [f"{name}: {value}" for name, value in self.headers.items() if name.lower() != "connection"]
        request = "\r\n".join([self.requestline, *headers, "Connection: close", "", ""]).encode()
        request += self.rfile.read(int(self.headers.get("Content-Length", 0)))
        fault = self.server.fault_for(request)
        if isinstance(fault, Answer):
            self.answer(fault)
        elif fault not in (Break.CLOSED, Break.SILENT):
            self.forward(request, fault)
        if fault in (Break.SILENT, Break.STALLED) or self.connection in self.server.frozen:
            self.rfile.read()  # until the client gives up

    do_POST = do_PUT = do_PATCH = do_DELETE = do_HEAD = do_GET

    def answer(self, answer: Answer) -> None:
        self.send_response_only(answer.status)
        self.send_header("Content-Type", answer.content_type)
        self.send_header("Content-Length", str(len(answer.body)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(answer.body.encode())

    def forward(self, request: bytes, fault: Break | None) -> None:
        with socket.create_connection(("127.0.0.1", self.server.node_port)) as node:
            node.sendall(request)
            withheld = b""
            while data := node.recv(1 << 16):
                if fault or self.connection in self.server.frozen:
                    withheld += data
                else:
                    self.wfile.write(data)
        if fault in (Break.HALF, Break.STALLED):
            body_start = withheld.index(b"\r\n\r\n") + 4
            self.wfile.write(withheld[: (body_start + len(withheld)) // 2])
