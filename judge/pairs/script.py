"""A script is the story of one conversation, shop or Redis key: its plan, and the record of its run."""

import traceback
from collections import Counter
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from typing import TYPE_CHECKING, Any, NamedTuple
from urllib.parse import quote

from judge.api import Json
from judge.pairs.clients import SPACE, Client, Reply
from judge.pairs.excuses import Excuse

if TYPE_CHECKING:
    from judge.pairs.step import Step

ROUNDS = 5
CUT = (1, 3)  # the rounds in which all links are cut
LONG = 4  # a style: the conversation is long enough for an edge with history to drop it
CHAINED = 8  # a style: a visit uses Responses, and names no session
VISITORS = ("guest", "ann", "ben")  # the askers of a visit
CUSTOMERS, BACKEND = ("ann", "ben"), "backend"  # the speakers of a shop
Slot = tuple[str, ...]  # where a marker lies: a kind and a name. A removal names the beginning of slots.


class Planned(NamedTuple):
    round: int
    site: str
    op: str
    seed: int


class Script:
    def __init__(self, box: str, style: int, steps: Iterable[Iterable[Any]]) -> None:
        self.box = box  # "chat", "shop", "chain", "visit", or the type of a Redis key
        self.style = style  # a sum of 1: a name that must be escaped; 2: the order "chat"; LONG; CHAINED
        self.steps = [Planned(*step) for step in steps]
        self.ran: list[Step] = []
        self.done: list[Step] = []  # the steps that succeeded
        self.found_gone: list[Step] = []  # the steps whose site had no readable session
        self.slots: dict[str, tuple[str, Slot]] = {}  # the kind and the slot of each marker
        self.unsure: set[str] = set()  # markers that are not judged, because a failure has left their fate open
        self.refused: set[str] = set()
        self.files: list[str] = []
        self.removed_files: set[str] = set()  # that a retry has named again, without uploading them
        self.calls: list[str] = []
        self.logins: dict[str, Json] = {}  # in a shop: the header with the token of each speaker
        self.since = ""  # the position of the session's follower
        self.followed: dict[str, bool] = {}  # its message ids; False if redacted
        self.mirror: dict[str, bool] = {}  # the same for the space's follower
        self.errors_in_cut: set[str] = set()  # the error codes that the set-ups allow, while links are cut
        self.says_age = False  # most retries say how long they have waited, as those of the client libraries do
        self.final: Json = {}
        self.failures: dict[str, str] = {}  # details by law
        self.judged: Counter[str] = Counter()  # how often each law was judged
        self.excused: set[tuple[Excuse, str]] = set()  # each with the write that it covers
        self.error = ""  # the traceback of an exception
        self.log: list[str] = []

    def begin(self, number: int) -> None:
        self.number, self.name = number, f"s{number:04}" + "@example.org" * (self.style & 1)
        self.path = f"{SPACE}/sessions/{quote(self.name)}"
        self.openai = f"{SPACE}/openai/conversations/{quote(self.name)}"

    def subject(self, speaker: str) -> str:
        """The subject of a speaker's token. The names of a customer's sessions begin with it."""
        return f"s{self.number:04}-{speaker}"

    def fail(self, law: str, detail: str) -> None:
        self.failures.setdefault(law, detail)

    def excuse(self, excuse: Excuse, *writes: str) -> None:
        self.excused.update((excuse, write) for write in writes)

    def is_away(self, content: object) -> bool:
        return any(code in str(content) for code in self.errors_in_cut)

    def get(self, door: str, answer: Reply) -> Any:
        """The content of an answer, which must not be a server's error."""
        status, content = answer
        self.judged["an answer is no server's error"] += 1
        if door == "response_delete" and "session_away" in str(content):  # a cut-off node does not know the response
            return content
        if self.is_away(content):
            return content
        if status == 0 or (
            status >= 500
            and not (isinstance(content, dict) and content.get("code") in ("file_away", "history_away", "overloaded"))
        ):
            self.fail(f"status {status}: {door}", str(content)[:300])
        return content

    def open(self, node: Client) -> None:
        node.http(
            "POST",
            SPACE + "/sessions",
            {"id": self.name, "labels": {"user": self.name}, "order": "chat" if self.style & 2 else "turns"},
        )


def each(work: Callable[[Script], None], scripts: list[Script]) -> None:
    def guarded(s: Script) -> None:
        try:
            if not s.error:
                work(s)
        except Exception:  # one odd answer ends only its script; the run reports it
            s.error = traceback.format_exc()

    with ThreadPoolExecutor(32) as pool:
        list(pool.map(guarded, scripts))
