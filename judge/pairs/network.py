"""Ports on loopback, and links that can be cut."""

import contextlib
import random
import socket
import threading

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


class Link:
    def __init__(self, port: int, to: int) -> None:
        self.to, self.open = to, True
        self.sockets: list[socket.socket] = []
        self.server = socket.create_server(("127.0.0.1", port))
        self.url = f"nats://127.0.0.1:{port}"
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
            while data := a.recv(1 << 16):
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
