"""A stand-in for a model server."""

import http.server
import json
from typing import Any

from judge.pairs.markers import MARK


class Model(http.server.BaseHTTPRequestHandler):
    """Answers "echo" with all markers that it was sent, and a question with that question's second marker."""

    def do_POST(self) -> None:
        text = self.rfile.read(int(self.headers["Content-Length"])).decode()
        last = json.dumps(json.loads(text)["messages"][-1])
        words = (
            "seen " + " ".join(MARK.findall(text))
            if "echo" in last
            else "".join(m[:-2] + "bz" for m in MARK.findall(last)[-1:]) or "ok"
        )
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.end_headers()
        for delta, end in (({"role": "assistant", "content": words}, None), ({}, "stop")):
            self.wfile.write(
                b"data: %s\n\n"
                % json.dumps({"id": "c", "choices": [{"index": 0, "delta": delta, "finish_reason": end}]}).encode()
            )
        self.wfile.write(b"data: [DONE]\n\n")

    def log_message(self, format: str, *args: Any) -> None:
        pass
