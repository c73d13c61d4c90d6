"""Servers that stand for nodes, and for others in their place."""

import json
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


@dataclass(frozen=True)
class Request:
    method: str
    path: str
    headers: dict[str, str]  # names in small letters
    body: bytes


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    take: Callable[[Handler, Request], None]

    def handle_one(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        headers = {name.lower(): value for name, value in self.headers.items()}
        type(self).take(self, Request(self.command, self.path, headers, body))

    do_GET = do_POST = do_PATCH = do_DELETE = handle_one

    def log_message(self, format: str, *args: object) -> None:
        pass

    def reply(self, status: int, content: bytes, media: str = "application/json", **headers: str) -> None:
        self.send_response(status)
        for name, value in {"Content-Type": media, "Content-Length": str(len(content)), **headers}.items():
            self.send_header(name.replace("_", "-"), value)
        self.end_headers()
        self.wfile.write(content)

    def scripted(self, answer: str) -> None:
        """Answers as the cases of attempts.json call it."""
        if answer == "lost":
            self.close_connection = True
        elif answer == "login":
            self.reply(200, b"<h1>Welcome! Please log in.</h1>", "text/html")
        elif answer == "empty":
            self.send_response(200)
            self.send_header("Content-Length", "0")
            self.end_headers()
        elif answer == "hollow":
            self.reply(200, b"")
        elif answer == "ok":
            self.reply(201, b'{"id": "m-1", "role": "user", "version": "AA"}')
        else:
            status, _, code = answer.partition(" ")
            body = {"status": int(status), "code": code, "title": code} if code else {}
            self.reply(int(status), json.dumps(body).encode(), "application/problem+json")


@contextmanager
def serve(take: Callable[[Handler, Request], None]) -> Iterator[str]:
    """A server on a free port of this machine; gives its address."""
    handler = type("Scripted", (Handler,), {"take": staticmethod(take)})
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
        thread.start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
            thread.join()
