"""Ports on loopback, and links that can be cut."""

import contextlib
import queue
import random
import socket
import threading
import time
from collections.abc import Iterator

from judge.system import NoVerdictError

PORTS = 100  # that one run may use


class Ports:
    def __init__(self, first: int) -> None:
        self.left = random.SystemRandom().sample(range(first, first + PORTS), PORTS)

    def take(self) -> int:
        while self.left:
            port = self.left.pop()
            with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
                return port
        raise NoVerdictError("no port is free; choose another --first-port")


def received(source: socket.socket) -> Iterator[bytes]:
    """Yields what arrives, until the connection ends or fails."""
    with contextlib.suppress(OSError):
        while data := source.recv(1 << 16):
            yield data


def delayed(chunks: Iterator[bytes], seconds: float) -> Iterator[bytes]:
    """Yields each chunk some time after its arrival, without limiting the rate."""
    held: queue.SimpleQueue[tuple[float, bytes] | None] = queue.SimpleQueue()

    def hold() -> None:
        for data in chunks:
            held.put((time.monotonic() + seconds, data))
        held.put(None)

    threading.Thread(target=hold, daemon=True).start()
    for due, data in iter(held.get, None):
        time.sleep(max(0, due - time.monotonic()))
        yield data


class Link:
    def __init__(self, port: int, to: int, host: str = "127.0.0.1", delay: float = 0) -> None:
        self.to, self.open, self.delay = to, True, delay
        self.sockets: list[socket.socket] = []
        self.server = socket.create_server((host, port))
        self.url = f"nats://{host}:{port}"
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                near, _ = self.server.accept()
                far = socket.socket()
                if not self.open or far.connect_ex(("127.0.0.1", self.to)):
                    near.close()
                    far.close()
                    continue
                self.sockets += [near, far]
                for ends in ((near, far), (far, near)):
                    ends[0].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    threading.Thread(target=self.pump, args=ends, daemon=True).start()

    def pump(self, a: socket.socket, b: socket.socket) -> None:
        with contextlib.suppress(OSError):
            for data in delayed(received(a), self.delay) if self.delay else received(a):
                b.sendall(data)
        self.end(a, b)

    def end(self, *sockets: socket.socket) -> None:
        for s in sockets:
            with contextlib.suppress(OSError):
                s.shutdown(socket.SHUT_RDWR)

    def cut(self) -> None:
        self.open = False
        self.end(*self.sockets)
        self.sockets = []

    def close(self) -> None:
        self.cut()
        self.end(self.server)
        self.server.close()
