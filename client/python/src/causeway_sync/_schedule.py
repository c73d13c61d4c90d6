"""Decides which queues of an outbox are sent when. It does no IO."""

import threading

MOST_SENDING = 16  # queues at a time
MOST_RETRYING = 8  # leaves room for the sessions that have no trouble
OUTAGE = 8  # queues that fail with no success between them; then one queue at a time probes the nodes


class Schedule:
    """The queues that have work. Each is ready, being sent, or resting after a failure. Threads may share it."""

    def __init__(self, pause: float) -> None:
        self.pause = pause
        self.lock = threading.Lock()
        self.ready: dict[str, None] = {}  # in order
        self.sending: dict[str, bool] = {}  # whether more has come meanwhile
        self.resting: dict[str, float] = {}  # until when, in order
        self.failed: set[str] = set()
        self.next_probe = 0.0

    def add(self, queue: str) -> None:
        with self.lock:
            if queue in self.sending:
                self.sending[queue] = True
            elif queue not in self.resting:
                self.ready[queue] = None

    def take(self, now: float) -> str | None:
        """The next queue to send, if one is due."""
        with self.lock:
            if len(self.sending) >= MOST_SENDING or (len(self.failed) >= OUTAGE and now < self.next_probe):
                return None
            if queue := next(iter(self.ready), None):
                del self.ready[queue]
            else:
                queue = next(iter(self.resting), None)
                if not queue or self.resting[queue] > now or len(self.sending) >= MOST_RETRYING:
                    return None
                del self.resting[queue]
            self.sending[queue] = False
            self.next_probe = now + self.pause / 2
            return queue

    def succeeded(self) -> None:
        """Notes that a node has answered a write for good."""
        with self.lock:
            self.failed.clear()

    def release(self, queue: str, now: float, failed: bool) -> None:
        with self.lock:
            more = self.sending.pop(queue)
            if failed:
                self.failed.add(queue)
                self.resting[queue] = now + self.pause
            elif more:
                self.ready[queue] = None
