"""Remembers the threads that were used last, and lets the calls for each thread run one after the other."""

import asyncio
import threading
from collections import OrderedDict
from collections.abc import Callable
from concurrent.futures import Future

from .._both import Both
from .._core import Steps
from .link import Link

MOST_SIZE = 64 << 20  # characters of all threads, about
MOST_THREADS = 1000


class Pool:
    def __init__(self, both: Both, make: Callable[[str], Link]) -> None:
        self.both, self.make = both, make
        self.links: OrderedDict[str, Link] = OrderedDict()  # the one used last at the end
        self._last: dict[str, Future[None]] = {}  # ends with the last call that waits for a thread
        self._lock = threading.Lock()  # never held while a node is asked

    def run[T](self, id: str, steps: Callable[[Link], Steps[T]]) -> T:
        link, ahead, leave = self._enter(id)
        try:
            if not ahead.done() and _in_event_loop():
                link = self.make(id)  # the call ahead may need the loop that this call blocks
            else:
                ahead.result()
            return self.both.run(steps(link))
        finally:
            ahead.add_done_callback(leave)

    async def run_async[T](self, id: str, steps: Callable[[Link], Steps[T]]) -> T:
        link, ahead, leave = self._enter(id)
        try:
            if not ahead.done():
                await asyncio.wrap_future(ahead)
            started = steps(link)
            try:
                return await self.both.run_async(started)
            finally:
                started.close()  # a cancelled write takes its draft back before the next call begins
        finally:
            ahead.add_done_callback(leave)

    def _enter(self, id: str) -> tuple[Link, Future[None], Callable[[object], None]]:
        own: Future[None] = Future()
        own.set_running_or_notify_cancel()  # so that a cancelled waiter cannot cancel it
        with self._lock:
            if id not in self.links:
                self._trim()
                self.links[id] = self.make(id)
            self.links.move_to_end(id)
            link, ahead = self.links[id], self._last.get(id)
            self._last[id] = own
        if not ahead:
            ahead = Future()
            ahead.set_result(None)

        def leave(_: object) -> None:
            with self._lock:
                if self._last[id] is own:
                    del self._last[id]
            own.set_result(None)

        return link, ahead, leave

    def _trim(self) -> None:
        sizes = {id: link.size for id, link in self.links.items()}
        total = sum(sizes.values())
        for id, size in sizes.items():
            if total <= MOST_SIZE and len(self.links) < MOST_THREADS:
                return
            if id not in self._last and not self.links[id].early:
                del self.links[id]
                total -= size


def _in_event_loop() -> bool:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True
