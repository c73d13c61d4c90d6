"""Follows a session or a space over several nodes. It does no IO; see `_core`."""

import json
from collections.abc import Generator
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlencode

from ._core import (
    AT_FAULT,
    LONGEST_PAUSE,
    Ask,
    Call,
    Core,
    Outcome,
    Pause,
    Refused,
    Reply,
    Tour,
    action,
    check_path,
    on_the_way,
    passes,
)
from ._errors import CausewayError, Problem, Unreachable
from ._repeats import Repeats
from ._said import Said
from ._session import SessionCalls, path_of
from ._sightings import Sightings
from ._types import Heard

SILENCE = 30.0  # seconds; a node sends something each 20 s
AWAITED = "5m"  # how long a node is to wait for a session that it does not have
BARRED_ROUNDS = 16  # that a refusal on the way to the nodes is waited out: a quarter of a minute
LONG_SINCE = 2000  # bytes of a version that goes into a body: proxies take addresses of 8,000 or less


@dataclass(frozen=True, slots=True)
class Listen:
    """Make a request whose answer are events; sent back is a `Reply`, without content if it is good, or an error."""

    node: str
    call: Call


@dataclass(frozen=True, slots=True)
class Hear:
    """Wait for the next event; sent back is an `Event`, or an error when the stream has ended."""


@dataclass(frozen=True, slots=True)
class Event:
    name: str
    data: str


@dataclass(frozen=True, slots=True)
class Found:
    """Hand a change or a signal over."""

    heard: Heard


type Following = Generator[Ask | Pause | Listen | Hear | Found, Outcome | Event]


class Silent(Unreachable):
    """A node took the request for events and said nothing for so long that none get through."""


class Follower:
    """One who follows.

    Invariant: ``since`` covers what was handed over and what was had before, and nothing else.
    """

    def __init__(
        self, core: Core, path: str, since: str, signals: bool = False, sightings: Sightings | None = None
    ) -> None:
        self.core, self.path, self.since = core, path, since
        self.sightings = sightings  # of the session, if one is followed
        self.tour = Tour(core, patient=True)
        self.heard = False  # an event came of the present stream
        self.polls = False  # events do not get through from the present node, so it is asked for changes
        self.barred = 0  # refusals by something before the nodes since one of these was heard
        self.repeats = Repeats()
        self.signals, self.said = signals, Said()

    @classmethod
    def of_session(cls, calls: SessionCalls, since: str, signals: bool = False) -> Follower:
        return cls(calls.core, path_of(calls.space, calls.id), since, signals, calls.sightings)

    def run(self) -> Following:
        check_path(self.path)
        while True:
            before, begun = self.since, self.core.clock()
            self.heard = False
            try:
                yield from self.poll() if self.polls else self.events()
            except Silent:
                self.polls = True
                continue
            except Refused as refused:
                error: CausewayError = refused.reply.problem()
            except CausewayError as failed:
                error = failed
            for signal in self.said.over():
                yield Found({"type": "signal", "signal": signal})
            self.polls = False
            lasted = self.core.clock() - begun
            if action(error) == "failover" and (self.since != before or (self.heard and lasted > LONGEST_PAUSE)):
                self.tour, self.barred = Tour(self.core, patient=True), 0  # begins again at the node in use
            else:
                end = self.end(error, self.tour.failed(error))
                if end:
                    raise end
            yield Pause(self.tour.pause())

    def end(self, error: CausewayError, stands: CausewayError | None) -> CausewayError | None:
        """The error that ends the changes, if one does: the last one, or that which stands for one call."""
        if on_the_way(error):
            self.barred += 1
            if self.barred >= BARRED_ROUNDS * len(self.core.nodes):
                return error
        elif isinstance(error, Problem):
            self.barred = 0
        if stands is None:
            return None
        if on_the_way(stands) and isinstance(stands, Problem) and stands.status in AT_FAULT:
            return stands
        if passes(stands) or (isinstance(stands, Problem) and stands.code == "session_not_found"):
            return None
        return stands

    def call(self, rest: str, query: dict[str, str]) -> Call:
        """Asks for what is behind since. A long version goes into the body."""
        if len(self.since) <= LONG_SINCE:
            return Call("GET", f"{self.path}/{rest}?{urlencode({**query, 'since': self.since})}")
        return Call("POST", f"{self.path}/{rest}?{urlencode(query)}", {"since": self.since})

    def events(self) -> Following:
        call = self.call("events", {"wait": AWAITED, "signals": str(self.signals).lower()})
        got = yield Listen(self.core.nodes[self.tour.node], call)
        if isinstance(got, CausewayError):
            raise got
        assert isinstance(got, Reply)
        if got.status != 200:
            raise Refused(got)
        while True:
            event = yield Hear()
            if isinstance(event, Silent) and self.heard:
                raise Unreachable(str(event)) from event
            if isinstance(event, CausewayError):
                raise event
            assert isinstance(event, Event)
            self.heard = True
            self.tour.admitted()
            if event.name == "signal" and self.signals:
                if not self.said.take(signal := parse(event.data)):
                    raise Unreachable("words of a stream are missing")  # a new connection gets them all
                yield Found({"type": "signal", "signal": signal})
            if event.name not in ("change", "problem"):
                continue
            data = parse(event.data)
            if event.name == "problem":
                raise Problem(data.get("status", 0), data)
            yield from self.take(data)

    def take(self, change: Any) -> Following:
        self.since = change["version"]
        if self.sightings:
            self.sightings.note_change(self.core.nodes[self.tour.node], self.since)
        self.said.changed(change)
        yield Found({"type": "change", "change": self.repeats.mark(change)})

    def poll(self) -> Following:
        """Asks for changes, and waits for them, until something fails."""
        while True:
            call = self.call("changes", {"wait": "20s", "limit": "500"})
            got = yield from self.core.once(self.tour.node, call)
            self.tour.admitted()
            for change in got.value["changes"]:
                yield from self.take(change)


def parse(text: str | bytes) -> Any:
    try:
        return json.loads(text)
    except ValueError as cut_off:
        raise Unreachable("half of an answer") from cut_off
