"""Small clients for HTTP, MCP, Redis and WebSocket. Each returns a status as HTTP would have it, and the content."""

import base64
import json
import re
import socket
import struct
import threading
import time
from io import BufferedRWPair
from typing import Any

from judge.api import Json
from judge.pairs.markers import unpadded

SPACE = "/v1/spaces/default"
Reply = tuple[int, Any]  # status 0: no answer
Command = list[Any]


class PerThread(threading.local):
    def __init__(self) -> None:
        self.streams: dict[str, tuple[BufferedRWPair, float]] = {}  # each with the time at which it is replaced
        self.sent: set[str] = set()  # in the terms of writes.txt


class Client:
    def __init__(self, api: int, resp: int) -> None:
        self.api, self.resp, self.own = api, resp, PerThread()

    def stream(self, name: str, port: int) -> tuple[BufferedRWPair, bool]:
        """A connection, and whether it is new. It is replaced early, because these clients answer no pings."""
        streams = self.own.streams
        fresh = name not in streams or time.monotonic() > streams[name][1]
        if fresh:
            streams[name] = socket.create_connection(("127.0.0.1", port), 60).makefile("rwb"), time.monotonic() + 20
        return streams[name][0], fresh

    def http(self, method: str, path: str, body: Json | bytes | None = None, headers: Json | None = None) -> Reply:
        """Does without http.client, which would take most of a run's time."""
        self.own.sent.add(f"{method} {path.partition('?')[0]}")
        data = body if isinstance(body, bytes) else b"" if body is None else json.dumps(body).encode()
        kind = "application/octet-stream" if isinstance(body, bytes) else "application/json"
        head = {"Host": "127.0.0.1", "Content-Type": kind, "Content-Length": len(data), **(headers or {})}
        lines = [f"{method} {path} HTTP/1.1", *(f"{k}: {v}" for k, v in head.items()), "", ""]
        for _ in range(2 if method == "GET" else 1):
            try:
                return self.exchange("\r\n".join(lines).encode() + data)
            except OSError, ValueError:
                self.own.streams.pop("http", None)
        return 0, {}

    def exchange(self, request: bytes) -> Reply:
        f, _ = self.stream("http", self.api)
        f.write(request)
        f.flush()
        status, head = int(f.readline()[9:12]), {}
        while line := f.readline().strip().lower():
            name, _colon, value = line.partition(b": ")
            head[name] = value
        body = f.read(int(head.get(b"content-length", 0)))
        while b"transfer-encoding" in head and (part := f.read(int(f.readline(), 16) + 2)[:-2]):
            body += part
        if head.get(b"connection") == b"close":
            del self.own.streams["http"]
        text = unpadded(body)
        return status, json.loads(text) if text and b"json" in head.get(b"content-type", b"") else text

    def mcp(self, tool: str, arguments: Json, headers: Json | None = None) -> Reply:
        self.own.sent.add("mcp " + tool)
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": tool, "arguments": arguments}}
        status, answer = self.http(
            "POST", "/mcp", call, {"Accept": "application/json, text/event-stream", **(headers or {})}
        )
        result = answer.get("result", {"isError": True}) if status == 200 else {}
        return (400, answer) if result.get("isError") else (status, result.get("structuredContent", result))

    def redis(self, *commands: Command, link: str = "redis") -> Reply:
        """Sends commands in one go, and returns the last reply."""
        f, _ = self.stream(link, self.resp)
        for command in commands:
            words = [str(word).encode() for word in command]
            f.write(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words))
        f.flush()
        last = [redis_reply(f) for _ in commands][-1]
        return 500 if "-ERR internal" in str(last) else 400 if re.match(r"(\[')?-[A-Z]", str(last)) else 200, last

    def websocket(self, message: Json) -> Reply:
        f, fresh = self.stream("ws", self.api)
        if fresh:
            f.write(
                b"GET /v1/stream HTTP/1.1\r\nHost: 127.0.0.1\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                b"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: %s\r\n\r\n" % base64.b64encode(bytes(16))
            )
            f.flush()
            while f.readline().strip():
                pass
        text = json.dumps({"space": "default", "ref": "r", **message}).encode().ljust(126)
        f.write(struct.pack("!BBHI", 0x81, 0xFE, len(text), 0) + text)  # a text frame with a mask of zeros
        f.flush()
        whole = b""
        while True:
            head, n = f.read(2)
            data = f.read(n if n < 126 else int.from_bytes(f.read(2 if n == 126 else 8), "big"))
            whole += data if head & 15 < 2 else b""
            if head in (0x80, 0x81):  # the last frame of a text
                answer = json.loads(unpadded(whole))
                return (200 if answer["type"] == "ack" else answer.get("problem", answer).get("status", 400)), answer


def redis_reply(f: BufferedRWPair) -> Any:
    line = f.readline().decode().rstrip()
    if line[:1] in "+-":
        return line or "-ERR internal: the connection ended"
    n = int(line[1:])
    if line[0] == "*":
        return [redis_reply(f) for _ in range(n)]
    return n if line[0] == ":" else None if n < 0 else unpadded(f.read(n + 2)[:-2])
