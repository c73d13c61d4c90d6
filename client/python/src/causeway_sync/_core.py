"""Decides which node is asked when, and what its answers mean. It does no IO.

What takes time is written as generators: they yield what is to be done, such as `Ask` and `Pause`, are sent what came
of it, and return the result. `Client` and `AsyncClient` carry the same generators out.
"""

from __future__ import annotations

import json
import random
import re
import secrets
from collections.abc import Awaitable, Callable, Generator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from typing import Any, TypeAlias, TypeVar
from urllib.parse import urlsplit

from ._errors import CausewayError, Problem, Unreachable
from ._kept import HISTORY_BYTES, Histories

T = TypeVar("T")
Token: TypeAlias = str | Callable[[], str | Awaitable[str]] | None

FIRST_PAUSE = 0.05  # seconds
LONGEST_PAUSE = 2.0
LONGEST_ASKED = 5.0  # that a node may ask to wait
DOUBTED = 6  # rounds that a refusal is doubted while some node does not answer
UNSENDABLE = re.compile(r"[\x00-\x08\x0a-\x1f\x7f\ud800-\udfff]|^[ \t]|[ \t]$")  # in the value of a header
NO_NAME = re.compile(r"/(\.|%2[eE]){0,2}(/|\Z)")  # in a path


def check_path(path: str) -> None:
    """Refuses a path with a segment that is empty, "." or "..".

    An HTTP library or a proxy resolves such a segment, and the call would then act on something else, such as the
    session in place of one of its messages.
    """
    path = path.partition("?")[0]
    if path != "/" and NO_NAME.search(path):
        detail = f'a name in {path} is empty, "." or ".."'
        raise Problem(422, {"code": "bad_name", "title": "not a valid name", "detail": detail})


@dataclass(frozen=True, slots=True)
class Call:
    """One request to the API. A write without a key gets a random one. Bytes as the body are those of a file."""

    method: str
    path: str
    body: Any = None
    headers: Mapping[str, str] = field(default_factory=dict)
    key: str = ""
    seen: Seen | None = None
    doubted: int = DOUBTED
    file: bool = False
    """The answer is a file."""
    opens: bool = False
    """The caller opens the session if no node has it, also if it was seen at a node that is away now."""
    brief: bool = False
    """The write asks for no echo, so its version alone acknowledges it."""

    def problem(self, reply: Reply) -> Problem:
        """Reads an error answer.

        For a call that opens its session, a node that has waited in vain for the session counts like one that has not
        heard of it: the node that has it may be cut off for long, or gone for good.
        """
        problem = reply.problem()
        if self.opens and problem.code == "session_away" and reply.headers.get("causeway-behind"):
            title = "the session has not come"
            return Problem(404, {"code": "session_not_found", "title": title, "detail": str(problem)})
        return problem

    def check(self) -> None:
        """Refuses a call that cannot be sent, as a node would. An error of sending would be tried again and again."""
        for name, value in {**self.headers, "Idempotency-Key": self.key}.items():
            if UNSENDABLE.search(value):
                raise Problem(400, {"code": "bad_header", "title": "request header is not valid", "detail": name})

    def content(self) -> bytes | None:
        if isinstance(self.body, bytes):
            return self.body
        if self.body is None:
            return None
        # Half a character becomes an escape of JSON, as in JavaScript, and the node decides about it.
        return json.dumps(self.body, ensure_ascii=False, separators=(",", ":")).encode(errors="backslashreplace")


@dataclass(frozen=True, slots=True)
class Ask:
    """Make a request at one node; sent back is a `Reply` or a `CausewayError`."""

    node: str
    call: Call

    def headers(self) -> dict[str, str]:
        call = self.call
        found = {**call.headers, "Idempotency-Key": call.key}
        if call.body is not None:
            found["Content-Type"] = "application/octet-stream" if isinstance(call.body, bytes) else "application/json"
        if call.seen and call.seen.node != self.node:
            found["Causeway-Version"] = call.seen.version
        return {name: value for name, value in found.items() if value}


@dataclass(frozen=True, slots=True)
class Pause:
    seconds: float


@dataclass(frozen=True, slots=True)
class Reply:
    """An answer. ``after`` is how many seconds the node asks to wait; `Core.once` adds the JSON and the node."""

    status: int
    headers: Mapping[str, str]
    content: bytes
    after: float = 0.0
    value: Any = None
    node: str = ""

    def problem(self) -> Problem:
        try:
            body = json.loads(self.content)
            if isinstance(body, dict) and body.get("code"):
                return Problem(self.status, body)
        except ValueError:
            pass
        detail = self.content[:200].decode(errors="replace")
        return Problem(
            self.status, {"code": NOT_CAUSEWAY, "title": "answer of something that is no node", "detail": detail}
        )


Outcome: TypeAlias = Reply | CausewayError | None
Steps: TypeAlias = Generator[Ask | Pause, Outcome, T]


@dataclass(slots=True)
class Seen:
    """What a program saw of a session last, and at which node. Another node waits until it has as much."""

    node: str = ""
    version: str = ""

    def note(self, node: str, headers: Mapping[str, str]) -> None:
        version = headers.get("causeway-version", "")
        if version or self.version:
            self.node, self.version = node, version or self.version


class Verdict(Enum):
    """What an error means for the same call at another time or node."""

    REFUSED = auto()  # by every node, at any time
    TOO_MANY = auto()  # the same node takes it later
    AWAY = auto()  # the node does not answer, or not now
    UNHEARD = auto()  # the node may not have heard yet of what the call is about, or cannot do it by itself


NOT_CAUSEWAY = "not_causeway"
ELSEWHERE = "space_elsewhere"
UNHEARD_CODES = {
    "space_not_found", "session_not_found", "file_not_found", "message_not_found", "text_not_found", "unknown_parent",
    "tool_call_unknown", "tool_claim_unknown", "base_unknown", "record_damaged", "internal", "disk_reserve",
    "version_away", ELSEWHERE, NOT_CAUSEWAY,
}  # fmt: skip
AT_FAULT = {400, 405, 406, 413, 414, 415, 431}  # statuses of a proxy that will say the same again


def judge(error: CausewayError) -> Verdict:
    if isinstance(error, Unreachable):
        return Verdict.AWAY
    if not isinstance(error, Problem):
        return Verdict.REFUSED
    if error.status == 429:
        return Verdict.TOO_MANY
    if error.status in (502, 503, 504) and error.code != "version_away":
        return Verdict.AWAY
    return Verdict.UNHEARD if error.code in UNHEARD_CODES else Verdict.REFUSED


def elsewhere(error: CausewayError) -> bool:
    """Whether the node's region does not serve the space."""
    return isinstance(error, Problem) and error.code == ELSEWHERE


def clearer(earlier: Problem | None, later: Problem) -> Problem:
    """The refusal that tells more, or else the later one. A node that serves the space knows most."""
    if earlier and earlier.code != "space_not_found" and later.code in ("space_not_found", ELSEWHERE):
        return earlier
    return later


def on_the_way(error: CausewayError) -> bool:
    """Whether something refused the request that stands before the node."""
    return (
        isinstance(error, Problem)
        and error.code == NOT_CAUSEWAY
        and 400 <= error.status < 500
        and error.status not in (408, 429)
    )


def passes(error: CausewayError) -> bool:
    """Whether who has time goes on: a node has a fault of its own, or one that is away may know more."""
    if isinstance(error, Problem):
        proxy = error.code == NOT_CAUSEWAY and error.status != 413  # what is too large for a proxy will stay so
        return error.unheard is not None or error.status >= 500 or proxy
    return isinstance(error, Unreachable)


def backoff(rounds: int) -> float:
    """A pause of between half and all of a bound that doubles."""
    bound = min(FIRST_PAUSE * 2 ** min(rounds, 10), LONGEST_PAUSE)
    return bound * random.uniform(0.5, 1)


class Core:
    """The nodes of a cluster and which of them is in use."""

    def __init__(
        self,
        nodes: Sequence[str],
        timeout: float | None,
        clock: Callable[[], float],
        history_bytes: int = HISTORY_BYTES,
        space: str = "default",
        renews: bool = False,
        actor: str = "",
    ) -> None:
        if not nodes:
            raise ValueError("no address of a node")
        for node in nodes:
            parts = urlsplit(node)
            if parts.scheme not in ("http", "https") or not parts.hostname:
                raise ValueError(f"node address is {node!r}, want http://HOST:PORT")
        self.nodes = [node.rstrip("/") for node in nodes]
        self.timeout = timeout
        self.clock = clock
        self.at = 0  # the node in use
        self.histories = Histories(history_bytes)
        self.space, self.actor = space, actor
        self.renews = renews  # the next try may have another token
        self.warned: set[str] = set()  # codes of the refusals that are logged only once

    def space_or(self, named: str | None) -> str:
        """The space that a call names, or else that of the client."""
        return self.space if named is None else named

    def leave(self, node: int) -> None:
        """Has everybody who uses the node use the next one."""
        if self.at == node:
            self.at = self.after(node)

    def after(self, node: int) -> int:
        return (node + 1) % len(self.nodes)

    def once(self, node: int, call: Call) -> Steps[Reply]:
        """One try."""
        check_path(call.path)
        got = yield Ask(self.nodes[node], call)
        if isinstance(got, CausewayError):
            raise got
        assert got is not None
        if got.status >= 400:
            raise Refused(got)
        kind = got.headers.get("content-type", "")
        # Neither the login page of a guest network nor the empty answer of an earlier version that is stopping must
        # pass for a node that took a write, or for a file. A node gives each file a media type, and never HTML.
        expected = kind and not kind.startswith("text/html") if call.file else kind.startswith("application/json")
        acknowledged = call.brief and "causeway-version" in got.headers
        if got.status >= 300 or not (expected or acknowledged):
            raise Unreachable(f"{self.nodes[node]}: answer {got.status} of something that is no node")
        if not acknowledged and not call.file and call.method != "HEAD":
            try:
                got = replace(got, value=json.loads(got.content), node=self.nodes[node])
            except ValueError as broken:
                raise Unreachable(f"{self.nodes[node]}: answer {got.status} is not JSON") from broken
        if call.seen:
            call.seen.note(self.nodes[node], got.headers)
        return got

    def call(self, call: Call, forever: bool = False, tries: int | None = None) -> Steps[Reply]:
        """Makes a call at one node after another until one carries it out, all refuse it, or time or tries are over."""
        call.check()
        if call.method != "GET" and not call.key:
            call = replace(call, key=secrets.token_hex(16))
        tour = Tour(self, call.doubted)
        end = None if forever or self.timeout is None else self.clock() + self.timeout
        tried = 0
        while True:
            after, tried = 0.0, tried + 1
            try:
                return (yield from self.once(tour.node, call))
            except Refused as refused:
                error: CausewayError = call.problem(refused.reply)
                after = refused.reply.after
            except CausewayError as failed:
                error = failed
            stands = tour.failed(error)
            if stands:
                raise stands
            pause = tour.pause_after(error, after)
            if tried == tries or (end is not None and self.clock() + pause > end):
                raise error
            yield Pause(pause)


class Refused(CausewayError):
    """An error answer on its way from `Core.once` to who makes a `Problem` of it."""

    def __init__(self, reply: Reply) -> None:
        super().__init__(reply.status)
        self.reply = reply


class Tour:
    """The way of one call, or of one who follows, from node to node."""

    def __init__(self, core: Core, doubted: int = DOUBTED, node: int | None = None) -> None:
        self.core, self.doubted = core, doubted
        self.node = core.at if node is None else node
        self.asked = 0  # nodes in this round
        self.rounds = 0  # that have ended since something last went well
        self.unheard: Problem | None = None
        self.away: CausewayError | None = None
        self.after = 0.0  # the longest wait that a node of this round asked for
        self.renewed = False  # a try was repeated because its token had expired

    def failed(self, error: CausewayError) -> CausewayError | None:
        """Notes an error of the present node and goes on to the next. It returns the error that stands, if one does."""
        if self.core.renews and not self.renewed and isinstance(error, Problem) and error.code == "token_expired":
            self.renewed = True
            return None
        verdict = judge(error)
        if verdict is Verdict.REFUSED:
            return error
        if verdict is Verdict.TOO_MANY:
            self.rounds += 1
            return None
        if verdict is Verdict.AWAY:
            self.away = error
            self.core.leave(self.node)
        elif isinstance(error, Problem):
            self.unheard = clearer(self.unheard, error)
        self.node = self.core.after(self.node)
        self.asked += 1
        if self.asked < len(self.core.nodes):
            return None
        self.rounds += 1
        stands, away = self.unheard, self.away
        self.asked, self.unheard, self.away = 0, None, None
        if stands and away:
            if self.rounds < self.doubted:
                return None
            stands.unheard = away if isinstance(away, Unreachable) else Unreachable(str(away))
        return stands

    def pause(self) -> float:
        """Short before the next node, longer before all are asked again."""
        return backoff(0 if self.asked else self.rounds)

    def pause_after(self, error: CausewayError, asked: float) -> float:
        """`pause` after an error with which the node asked to wait. That holds for the node only: others come first."""
        self.after = max(self.after, asked)
        if self.asked and elsewhere(error):
            return 0.0  # nothing has failed, and each call for the space comes this way
        if self.asked and judge(error) is not Verdict.TOO_MANY:
            return self.pause()
        asked, self.after = self.after, 0.0
        return max(asked, self.pause())
