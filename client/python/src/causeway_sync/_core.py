"""Decides which node is asked when, and what its answers mean. It does no IO.

What takes time is written as generators: they yield what is to be done, such as `Ask` and `Pause`, are sent what came
of it, and return the result. `Client` and `AsyncClient` carry the same generators out.
"""

import json
import logging
import math
import random
import re
import secrets
from collections.abc import Awaitable, Callable, Generator, Mapping, Sequence
from contextvars import ContextVar
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Any, Protocol
from urllib.parse import urlsplit
from weakref import WeakSet

from ._actions import ACTIONS, BLAMES_WRITE, BY_STATUS
from ._age import Age
from ._deadline import USUAL_TIMEOUT, Deadline, requested_wait, share
from ._errors import CausewayError, Problem, Unreachable
from ._kept import HISTORY_BYTES, Histories
from ._seen import MOST_SESSIONS, Latest, Seen
from ._sightings import Sightings

log = logging.getLogger("causeway_sync")

type Token = str | Callable[[], str | Awaitable[str]] | None

FIRST_PAUSE = 0.05  # seconds
LONGEST_PAUSE = 2.0
LONGEST_ASKED = 5.0  # that a node may ask to wait
DOUBTED = 6  # rounds that a refusal is doubted while some node does not answer
FINAL_ROUNDS = 3  # after which `Call.final` stands; so many failures also tell a node that it is cut off
TOKEN_ROUNDS = 200  # that follow and serve wait for a new token: about five minutes
RETURN_AFTER = 30.0  # seconds after which the first node is used again
UNSENDABLE = re.compile(r"[\x00-\x08\x0a-\x1f\x7f\ud800-\udfff]|^[ \t]|[ \t]$")  # in the value of a header
NO_NAME = re.compile(r"/(\.|%2[eE]){0,2}(/|\Z)")  # in a path

passive_path: ContextVar[str] = ContextVar("passive_path", default="")
"""The path of the space that ``serve`` works on for a prefix. Requests below it neither begin nor renew a visit."""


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
    sightings: Sightings | None = None
    file: bool = False
    """The answer is a file."""
    opens: bool = False
    """The caller opens the session if no node has it, also if it was seen at a node that is away now."""
    brief: bool = False
    """The write asks for no echo, so its version alone acknowledges it."""
    age: Age | None = None
    """Of a write. By default only a retry states an age, which counts from the first attempt."""
    final: str = ""
    """The code of an error that stands after a few rounds, although the call has time left."""
    queued: bool = False
    """An outbox makes the call, and counts a stored write as delivered."""

    def check_level(self, reply: Reply) -> None:
        """Reads an answer with status 202, and raises `NotDurable` if the write lacks a level that the caller named."""
        level = self.headers.get("Causeway-Durability") or "local"
        if level == "local" or self.queued or "causeway-version" not in reply.headers:  # a signal has no version
            return
        answer = reply.value or {}
        if answer.get("durability") != level:  # a claim is degraded too if the core has it, but did not decide
            raise NotDurable(replace(self, seen=None, sightings=None), answer)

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
    seconds: float = USUAL_TIMEOUT

    def deadline(self) -> Deadline:
        return Deadline(self.seconds + requested_wait(self.call.path, self.headers()))

    def headers(self) -> dict[str, str]:
        call = self.call
        found = {**call.headers, "Idempotency-Key": call.key}
        if call.body is not None:
            found["Content-Type"] = "application/octet-stream" if isinstance(call.body, bytes) else "application/json"
        if call.age and not isinstance(call.body, bytes):
            found.update(call.age.headers())
        if call.seen:
            found["Causeway-Version"] = call.seen.version_for(self.node)
        if call.sightings and call.method != "GET":
            found["Causeway-After"] = call.sightings.header(self.node)
        if (space := passive_path.get()) and call.path.startswith(space + "/"):
            found["Causeway-Visit"] = "none"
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
            if isinstance(body, dict) and body.get("code") and isinstance(body["code"], str):
                return Problem(self.status, body)
        except ValueError:
            pass
        detail = self.content[:200].decode(errors="replace")
        return Problem(
            self.status, {"code": NOT_CAUSEWAY, "title": "answer of something that is no node", "detail": detail}
        )


type Outcome = Reply | CausewayError | None
type Steps[T] = Generator[Ask | Pause, Outcome, T]


class Backlog(Protocol):
    """What the calls of a client need of its outboxes."""

    def clear_in_turn(self, space: str, session: str, headers: Mapping[str, str]) -> Steps[str]: ...
    def forget_session(self, space: str, session: str) -> None: ...
    def forget_label(self, space: str | None, label: str) -> Steps[None]: ...


NOT_CAUSEWAY = "not_causeway"
ELSEWHERE = "space_elsewhere"
AT_FAULT = {400, 405, 406, 413, 414, 415, 431}  # statuses of a proxy that will say the same again


def action(error: CausewayError) -> str:
    """What a client does after an error: "retry", "failover", "ask_others", "token" or "give_up"."""
    if isinstance(error, Problem):
        return ACTIONS.get(error.code) or BY_STATUS.get(error.status, "ask_others")
    return "failover" if isinstance(error, Unreachable) else "give_up"


def blames_write(problem: Problem) -> bool:
    """Whether that very write or its session is refused, and no node that is away may know better."""
    if problem.code not in ACTIONS:
        return problem.status == 413  # what is too large for a proxy will stay so
    return problem.code in BLAMES_WRITE and not problem.unheard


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
        self._at = 0
        self._returns = 0.0  # when the first node is used again
        self.latest: Callable[[str, str], Latest] = lru_cache(MOST_SESSIONS)(lambda space, session: Latest())
        self.outboxes: WeakSet[Backlog] = WeakSet()
        self.histories = Histories(history_bytes)
        self.space, self.actor = space, actor
        self.renews = renews  # the next try may have another token
        self.warned: set[str] = set()  # codes of the refusals that are logged only once
        self.streaming: set[object] = set()  # the answers that are sending words, or pausing after that

    @property
    def at(self) -> int:
        """The node in use."""
        return self._at if self.clock() < self._returns else 0

    def space_or(self, named: str | None) -> str:
        """The space that a call names, or else that of the client."""
        return self.space if named is None else named

    def leave(self, node: int) -> None:
        """Has everybody who uses the node use the next one."""
        if self.at == node:
            self._at, self._returns = self.after(node), self.clock() + RETURN_AFTER

    def after(self, node: int) -> int:
        return (node + 1) % len(self.nodes)

    def once(self, node: int, call: Call, within: float = math.inf) -> Steps[Reply]:
        """One try."""
        check_path(call.path)
        sighted = call.sightings.all if call.sightings else ()
        got = yield Ask(self.nodes[node], call, min(within, share(self.timeout, len(self.nodes))))
        if isinstance(got, CausewayError):
            raise got
        assert got is not None
        if got.status >= 400:
            raise Refused(got)
        kind = got.headers.get("content-type", "")
        # Neither the login page of a guest network nor an empty answer must pass for a node that took a write, or for
        # a file. A node gives each file a media type, and never HTML.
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
        if call.sightings and "causeway-after" in got.headers:
            call.sightings.note_answer(self.nodes[node], got.headers["causeway-after"], sighted)
        return got

    def call(
        self, call: Call, forever: bool = False, tries: int | None = None, rounds: int | None = None
    ) -> Steps[Reply]:
        """Makes a call at one node after another until one carries it out, all refuse it, or time or tries are over.

        ``rounds`` takes the place of the timeout: all nodes are asked so often, or until a doubted refusal stands.
        """
        call.check()
        age = None
        if call.method != "GET":
            call = replace(call, key=call.key or secrets.token_hex(16))
            age = call.age or Age()
        tour = Tour(self, call.doubted, patient=forever)
        end = math.inf if forever or rounds or self.timeout is None else self.clock() + self.timeout
        tried = 0
        answers: dict[int, Problem] = {}  # the last of each node
        while True:
            after, tried = 0.0, tried + 1
            try:
                reply = yield from self.once(tour.node, call, end - self.clock() if tour.rounds else math.inf)
                break
            except Refused as refused:
                answers[tour.node] = problem = call.problem(refused.reply)
                if call.seen and problem.status == 503 and refused.reply.headers.get("causeway-behind"):
                    call.seen.latest.behind.add(self.nodes[tour.node])
                error: CausewayError = problem
                after = refused.reply.after
            except CausewayError as failed:
                if self.clock() >= end and tour.node in answers:  # tells more than an attempt that was cut short
                    raise answers[tour.node] from failed
                error = failed
            stands = tour.failed(error)
            if stands:
                raise stands
            if isinstance(error, Problem) and error.code == call.final and tour.rounds >= FINAL_ROUNDS:
                raise error
            pause = tour.pause_after(error, after)
            late = self.clock() + pause > end and (tour.rounds or not self.timeout)  # each node gets one attempt
            if late or tried == tries or (rounds and tour.rounds >= rounds and not tour.doubts):
                raise error
            call = replace(call, age=age)
            yield Pause(pause)
        if reply.status == 202:
            replace(call, age=age).check_level(reply)
        return reply


class NotDurable(CausewayError):
    """A write is stored, but has not reached the session's ``durability``. The node goes on sending it.

    Pass the error to `Session.repeat` to wait again. Calling the method again may write twice.
    """

    def __init__(self, call: Call, answer: dict[str, Any]) -> None:
        self._call = call
        self.key = call.key
        """The idempotency key of the write."""
        self.answer = answer
        """The node's answer, such as the stored message. It is empty if the call asked for no echo."""
        self.fallback: str = answer.get("fallback", "")
        """The reason, such as ``core_timeout``, if the answer has one."""
        text = f"the write is stored, but has not reached the level {call.headers['Causeway-Durability']}"
        super().__init__(f"{text} ({self.fallback})" if self.fallback else text)


class Refused(CausewayError):
    """An error answer on its way from `Core.once` to who makes a `Problem` of it."""

    def __init__(self, reply: Reply) -> None:
        super().__init__(reply.status)
        self.reply = reply


class Tour:
    """The way of one call, or of one who follows, from node to node."""

    def __init__(self, core: Core, doubted: int = DOUBTED, node: int | None = None, patient: bool = False) -> None:
        self.core, self.doubted = core, doubted
        self.patient = patient and core.renews  # waits for a new token
        self.node = core.at if node is None else node
        self.asked = 0  # nodes in this round
        self.rounds = 0  # that have ended since something last went well
        self.unheard: Problem | None = None
        self.away: CausewayError | None = None
        self.after = 0.0  # the longest wait that a node of this round asked for
        self.denied: dict[int, CausewayError] = {}  # the nodes of this round that refused the token
        self.doubts = False  # the last round had a refusal, and a node that was away
        self.renewed = False  # a try was repeated because its token was refused
        self.denied_rounds = 0

    def admitted(self) -> None:
        """Notes that a node has accepted the token."""
        self.renewed, self.denied_rounds = False, 0

    def failed(self, error: CausewayError) -> CausewayError | None:
        """Notes an error of the present node and goes on to the next. It returns the error that stands, if one does."""
        match action(error):
            case "give_up":
                return error
            case "retry":
                self.rounds += 1
                self.doubts = False
                return None
            case "token" if self.core.renews and not self.renewed:
                self.renewed = True
                return None
            case "token":
                self.denied[self.node] = error
                if self.node:  # a spare does not stay in use
                    self.core.leave(self.node)
            case "failover":
                self.away = error
                self.core.leave(self.node)
            case _:
                assert isinstance(error, Problem)
                self.unheard = clearer(self.unheard, error)
        self.node = self.core.after(self.node)
        self.asked += 1
        return self.end_round() if self.asked == len(self.core.nodes) else None

    def end_round(self) -> CausewayError | None:
        """Returns the error that stands now that all nodes were asked, if one does."""
        self.rounds += 1
        stands, away, denied = self.unheard, self.away, self.denied
        self.asked, self.unheard, self.away, self.denied = 0, None, None, {}
        self.doubts = bool(stands and away)
        if len(denied) == len(self.core.nodes):
            return None if self.waits_for_token(denied[0]) else denied[0]
        if self.doubts and self.rounds < self.doubted:
            return None
        if stands and (unasked := away or denied.get(0)):
            stands.unheard = unasked if isinstance(unasked, Unreachable) else Unreachable(str(unasked))
        return stands

    def waits_for_token(self, error: CausewayError) -> bool:
        if self.patient and not self.denied_rounds:
            log.warning("waiting for a new token: %s", error)
        self.denied_rounds += 1
        return self.patient and self.denied_rounds < TOKEN_ROUNDS

    def pause(self) -> float:
        """Short before the next node, longer before all are asked again."""
        return backoff(0 if self.asked else self.rounds)

    def pause_after(self, error: CausewayError, asked: float) -> float:
        """`pause` after an error with which the node asked to wait. That holds for the node only: others come first."""
        self.after = max(self.after, asked)
        if self.asked and elsewhere(error):
            return 0.0  # nothing has failed, and each call for the space comes this way
        if self.asked and action(error) != "retry":
            return self.pause()
        asked, self.after = self.after, 0.0
        return max(asked, self.pause())
