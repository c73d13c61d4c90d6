"""A stand-in for a model server."""

import json
import threading
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

MODEL = "echo"
ANSWER = "+re"  # the word of an answer is that of its question, and this


class Model(BaseHTTPRequestHandler):
    def answer(self, request: str) -> str:
        content = json.loads(request)["messages"][-1]["content"]
        text: str = content if isinstance(content, str) else content[-1]["text"]
        return text.split()[-1] + ANSWER

    def handle(self) -> None:
        with suppress(ConnectionError, json.JSONDecodeError):  # the node was killed
            super().handle()

    def do_GET(self) -> None:
        """Answers a probe."""
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"data": [{"id": MODEL}]}).encode())

    def do_POST(self) -> None:
        words = self.answer(self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.end_headers()
        for delta, end in (({"role": "assistant", "content": words}, None), ({}, "stop")):
            chunk = {"id": "c", "choices": [{"index": 0, "delta": delta, "finish_reason": end}]}
            self.wfile.write(b"data: %s\n\n" % json.dumps(chunk).encode())
        self.wfile.write(b"data: [DONE]\n\n")

    def log_message(self, format: str, *args: Any) -> None:
        pass


def serve(model: type[Model], address: tuple[str, int], config: Path) -> ThreadingHTTPServer:
    """Starts a server, and writes the configuration with which a node calls it."""
    server = ThreadingHTTPServer(address, model)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    entry = {"url": f"http://{address[0]}:{server.server_port}/v1", "api": "chat", "model": MODEL, "spaces": ["*"]}
    config.write_text(json.dumps({"models": {MODEL: [entry]}}))
    return server
