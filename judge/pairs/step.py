"""One step of a script, and the form of an operation."""

import random
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any

from judge.api import Json
from judge.pairs.clients import SPACE, Client, Command
from judge.pairs.markers import marks
from judge.pairs.script import CUT, Script, Slot
from judge.system import until


class SkipError(Exception):
    """The step has no target at its site."""


class Step:
    """What an operation works with, and afterwards the record of what it did."""

    def __init__(self, script: Script, n: int, node: Client) -> None:
        self.round, self.site, self.op, number = script.steps[n]
        self.script, self.n, self.node = script, n, node
        self.rng, self.key = random.Random(number), f"k{script.number}-{n}"
        self.name, self.path, self.openai = script.name, script.path, script.openai
        self.before: Json = {}  # what its site showed
        self.after: Json = {}
        self.wrote: dict[str, tuple[str, Slot]] = {}
        self.removed: list[tuple[str, Slot]] = []  # how, and where
        self.kept: set[Slot] = set()  # the messages that its removal spares
        self.request: tuple[Any, ...] = ()  # a method of Client, and its arguments
        self.sent: set[str] = set()
        self.status = 0
        self.answer: Any = None
        self.keyed = False  # it has an idempotency key
        self.idle = False  # it must change nothing
        self.first: Step | None = None  # the step that it retries
        self.began = self.answered = time.monotonic()
        self.made_by: float | None = (
            None  # of a retry with an age: the latest time that the node can take for its making
        )
        self.renewed = False  # a retry that was a new write, because its key was free again
        self.kept_question: set[str] = set()  # of a turn that a takeover refused: the markers that it stored
        self.fork: tuple[str, str] | None = None  # the parent and the role of a reply that names its parent
        self.history: list[Json] = []  # the earlier messages that it resent
        self.copied: list[str] = []  # their markers that it stored again, because its site or its chain lacked them
        self.sent_ids = False  # the answers in that history had their item ids, if the program knows them
        self.turn: list[Json] = []  # the messages that it added to a program's own history
        self.line: list[Step] = []  # in a chain: the turns that lead to its response, and itself
        self.speaker = ""  # in a shop: whose token it used; in a visit: who asks, or is erased
        self.session = ""  # in a shop: the session that it changed

    @property
    def original(self) -> Step:
        return self.first or self

    @property
    def asks_model(self) -> bool:
        return self.op in ("respond", "resend", "resend_stored")

    @property
    def history_away(self) -> bool:
        """Whether its site had dropped the session's messages, and could not fetch them."""
        return bool(self.before.get("messages", {}).get("code") == "history_away")

    @property
    def can_say_age(self) -> bool:
        """Whether it adds content by a route of the client libraries."""
        if self.request[0] != "http" or not self.wrote or self.op in ("replace", "label", "edit"):
            return False
        return bool(self.request[2].endswith(("/messages", "/context", "/context/ops", "/edits", "/batch")))

    def stored(self, mark: str) -> bool:
        """Whether it was an attempt that wrote this marker."""
        return mark in self.kept_question or (self.status // 100 == 2 and not self.idle and mark in self.original.wrote)

    def does(self, how: str) -> bool:
        """Whether it removed something in this way."""
        return not self.idle and any(way == how for way, _ in self.original.removed)

    def beside(self, others: Iterable[Step]) -> bool:
        """Whether one of the others is concurrent with it."""
        return any(e is not self and not self.saw(e) and not e.saw(self) for e in others)

    def saw(self, other: Step) -> bool:
        """Exact, because sites are either cut off or take turns, and all sync between rounds."""
        return other.round < self.round or ((other.round, other.site) == (self.round, self.site) and other.n < self.n)

    def mark(self, part: str = "a") -> str:
        return f"q{self.script.number:04}x{self.n:02}{part}z"

    def writes(self, kind: str, name: str = "", part: str = "a", slot: str = "") -> str:
        mark = self.mark(part)
        self.wrote[mark] = kind, (slot or kind, name or mark)
        return mark

    def amount(self) -> int:
        """A counter holds markers too: each step has a digit of its own."""
        self.writes("addition")
        return 1 << 2 * self.n

    def removes(self, how: str, *slot: str) -> None:
        self.removed.append((how, slot))

    def base(self, value: object) -> str:
        """The first marker of the message that a value shows."""
        return next((self.script.slots[m][1][1] for m in marks(value) if m in self.script.slots), "")

    def messages(self) -> list[tuple[Json, str]]:
        return [(m, base) for m in self.before["messages"].get("messages", []) if (base := self.base(m))]

    def pick(self, some: object) -> Any:
        if not some or not isinstance(some, list):
            raise SkipError
        return some[-1 - int(self.rng.random() ** 2 * len(some))]

    def send(self, *request: Any, keyed: bool = False) -> Any:
        self.request, self.keyed = request, keyed
        self.status, self.answer = getattr(self.node, request[0])(*request[1:])
        self.answered = time.monotonic()
        return self.answer

    def http(self, method: str, path: str, body: Json | None = None, headers: Json | None = None) -> None:
        keyed = self.rng.random() < 0.8
        key = {"Idempotency-Key": self.key} if keyed else {}
        self.send("http", method, path, body, key | (headers or {}), keyed=keyed)

    def redis(self, *commands: Command) -> Any:
        return self.send("redis", *commands)

    def batch(self, *writes: Json) -> None:
        self.node.own.sent.update("batch " + w["type"] for w in writes)
        self.http("POST", SPACE + "/batch", {"writes": [{"session": self.name, **w} for w in writes]})

    def write(self, kind: str | None, method: str, rest: str, body: Json | None = None, message: str = "") -> None:
        """Sends a write by its own route, in a batch or over a WebSocket."""
        door = self.rng.randrange(4)
        write = {k: v for k, v in {"type": kind, "body": body, "message": message}.items() if v}
        if door == 0 and kind:
            self.batch(write)
        elif door == 1 and kind in ("append", "move", "patch", "adjust", "edit", "redact"):
            self.send("websocket", {"session": self.name, "key": self.key, **write}, keyed=True)
        else:
            self.http(method, self.path + rest, body)

    def repeat(self, first: Step) -> None:
        self.first, self.idle = first, any(self.saw(e) for e in self.script.done if first in (e, e.first))
        says_age = self.script.says_age and first.can_say_age and self.rng.random() < 0.8

        def is_answered() -> bool:
            """A connected node that is still fetching tells its client to ask again."""
            self.send_again(first, says_age)
            return self.round in CUT or self.status != 503 or "_away" not in str(self.answer)

        until(is_answered)

    def send_again(self, first: Step, says_age: bool) -> None:
        if not says_age:
            self.send(*first.request)
            return
        *request, headers = first.request
        age = time.monotonic() - first.answered
        self.send(*request, headers | {"Content-Type": f"application/json; age={int(age * 1000)}"})
        self.made_by = self.answered - age

    def far_seconds(self) -> str:
        """A time to live that outlasts the run, and differs for each step.

        A node writes nothing for a deadline that a key has already. With one time to live, the changes of a key would
        depend on whether two steps fall into the same millisecond.
        """
        return str(200_000 + self.n)

    def await_expiry(self) -> None:
        time.sleep(0.05)
        if self.site == "C":
            return
        if until(lambda: self.node.http("GET", self.path)[0] == 410, 15):
            # Reads are refused before the sweep has written the expiry. A refused write has it written at once.
            self.node.http("DELETE", self.path + "/messages/absent")
        elif self.script.box == "chat":
            self.script.fail("does not expire", "")


@dataclass(frozen=True)
class Op:
    send: Callable[[Step], None]
    family: str
    weight: int
    box: str  # "chat", "shop", "chain", "visit", a type of Redis key, or "key" for all those types


def op(family: str, weight: int = 1, box: str = "chat") -> Callable[[Callable[[Step], None]], Op]:
    """Makes a function an operation. It sends a write, and says which markers that adds and removes."""
    return lambda send: Op(send, family, weight, box)
