"""What a history proves about each write: who had it, and whether a fault may have taken it away."""

from judge.history import READS, WRITES, Event, History, group

# Seconds after a fault in which nodes may still be apart.
AFTERMATH = 20


class Facts:
    def __init__(self, history: History) -> None:
        ordered = sorted(history, key=lambda event: event.end)
        self.of = group(ordered, lambda event: event.kind)
        self.requests = [event for event in ordered if event.kind in WRITES or event.kind in READS]
        writes = [event for event in ordered if event.kind in WRITES and event.value]
        self.by_value = dict(group(writes, lambda event: event.value))
        self.by_session = group(writes, lambda event: (event.kind, event.session))
        self.statuses = group(self.of["status"], lambda event: event.node)
        self.losses = group(self.of["loss"], lambda event: event.node)
        self.batches = {word: event.value for event in self.of["append"] for word in event.info["words"]}
        self.holders = self.find_holders()

    def find_holders(self) -> dict[str, list[Event]]:
        """For each write, the answers which show that a node had it."""
        holders = {value: [event for event in tries if event.ok] for value, tries in self.by_value.items()}
        for event in self.of["got"] + self.of["read"] + self.of["own"] + self.of["fetch"]:
            if event.ok:
                for word in event.info.get("words", [event.value]):
                    if self.write_of(word) in holders:
                        holders[self.write_of(word)].append(event)
        return holders

    def write_of(self, word: str) -> str:
        """The value of the write that has this word. A batch has several words."""
        return self.batches.get(word, word)

    def tries(self, word: str) -> list[Event]:
        return self.by_value.get(self.write_of(word), [])

    def writes(self, kind: str, session: str) -> dict[str, Event]:
        """The first try of each write of a kind in a session, by value and in order."""
        first: dict[str, Event] = {}
        for event in self.by_session[kind, session]:
            first.setdefault(event.value, event)
        return first

    def story(self, word: str) -> str:
        return ", ".join(f"{e.node} at {e.start:.2f}: {e.status} {e.level or e.code}" for e in self.tries(word))

    def possible(self, word: str) -> bool:
        return any(event.ok or event.unknown for event in self.tries(word))

    def acknowledged(self, word: str) -> Event | None:
        return next((event for event in self.tries(word) if event.ok), None)

    def undone(self, event: Event, before: float = float("inf")) -> Event | None:
        """The loss of a directory that took away what this request left or found at its node."""
        for loss in self.losses[event.node]:
            if loss.start < event.end and event.start < loss.end < before:
                return loss
        return None

    def safe(self, word: str) -> bool:
        """The core had the write, or a node that did not lose its directory afterwards."""
        for event in self.holders.get(self.write_of(word), []):
            loss = self.undone(event)
            waiting = "files" if event.kind == "file" else "ops"
            if event.at_core or loss is None or (event.kind in WRITES and self.sent(event, loss, waiting)):
                return True
        return False

    def content_safe(self, word: str) -> bool:
        """The same for the content of a large value, which travels as a file behind its op."""
        for event in self.tries(word):
            loss = self.undone(event)
            if event.at_core or (event.ok and not event.replayed and (loss is None or self.sent(event, loss, "files"))):
                return True
        return False

    def may_be_erased(self, session: str) -> bool:
        by_label = [event.value for event in self.of["erase-label"] if session in event.info["labelled"]]
        return any(self.possible(value) for value in [*self.writes("erase", session), *by_label])

    def sent(self, write: Event, loss: Event, waiting: str) -> bool:
        """The node said between a write and the loss of its directory that it had no "ops", or "files", to send."""
        return any(
            write.end < status.start < loss.end and status.info[waiting] == 0 for status in self.statuses[write.node]
        )

    def near_fault(self, start: float, end: float) -> bool:
        """Nodes may have been apart in this time. A fault is recorded up to a second after it has begun."""
        return any(fault.start - 1 < end and start < fault.end + AFTERMATH for fault in self.of["fault"])

    def restored_at(self, word: str) -> set[str]:
        """The nodes that took the write and then lost it."""
        return {event.node for event in self.tries(word) if self.undone(event)}

    def sites(self, word: str) -> int:
        """How many nodes, or lives of one node, may have taken the write as new."""
        taken = [event for event in self.tries(word) if event.unknown or (event.ok and not event.replayed)]
        return len({(e.node, sum(loss.end < e.end for loss in self.losses[e.node])) for e in taken})
