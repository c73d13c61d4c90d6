"""Wakes the threads that wait for a node when their client is closed. Closing a socket does not do that."""

import socket
import threading
from collections.abc import Mapping
from contextlib import suppress
from typing import Any
from weakref import WeakSet


class Sockets:
    """The sockets that one pool of httpx2 has opened in this process."""

    def __init__(self) -> None:
        self.closed = threading.Event()
        self._open: WeakSet[socket.socket] = WeakSet()
        self._lock = threading.RLock()  # guards the set; a signal handler may close the client

    def trace(self, event: str, info: Mapping[str, Any]) -> None:
        """Notes each new socket. This is the ``trace`` extension of a request."""
        if not event.endswith((".connect_tcp.complete", ".start_tls.complete")):
            return
        if connection := info["return_value"].get_extra_info("socket"):
            with self._lock:
                self._open.add(connection)
        if self.closed.is_set():
            self.shut_down()

    def shut_down(self) -> None:
        """Ends all reads and writes, also those of sockets that are just being opened."""
        self.closed.set()
        with self._lock:
            connections = list(self._open)
        for connection in connections:
            with suppress(OSError):  # it is closed already
                # The method of a TLS socket would take its state away from the thread that reads.
                socket.socket.shutdown(connection, socket.SHUT_RDWR)
