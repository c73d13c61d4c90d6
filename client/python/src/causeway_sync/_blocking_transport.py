"""Carries out requests, pauses and event streams with blocking calls."""

import os
import threading
import time
from collections.abc import Generator, Iterator
from concurrent.futures import Future, wait
from contextlib import closing

import httpx2

from . import _http
from ._core import Ask, Outcome, Pause, Reply, Steps, log
from ._deadline import Deadline
from ._errors import CausewayError, Unreachable
from ._follow import Event, Following, Found, Hear, Listen
from ._http import Setup
from ._sockets import Sockets
from ._types import Change, Heard


class BlockingTransport:
    """The connections of `Client`."""

    def __init__(self, setup: Setup) -> None:
        self._setup, self._core = setup, setup.core
        self._pool, self._process = httpx2.Client(**setup.options), os.getpid()
        self._sockets = Sockets()

    @property
    def _http(self) -> httpx2.Client:
        """The connections of this process. After a fork, a child must not read the answers to its parent."""
        if self._process != os.getpid() and not self._pool.is_closed:
            self._sockets = Sockets()
            self._pool, self._process = httpx2.Client(**self._setup.options), os.getpid()
        return self._pool

    def _close(self) -> None:
        pool = self._http  # first, because a child must not shut down the sockets of its parent
        self._sockets.shut_down()
        pool.close()

    def _open(self, request: httpx2.Request) -> httpx2.Response:
        """Sends a request, and returns when the headers of the answer have come."""
        pool = self._http
        request.extensions["trace"] = self._sockets.trace
        return pool.send(request, stream=True)

    def _run[T](self, steps: Steps[T]) -> T:
        got: Outcome = None
        while True:
            try:
                step = steps.send(got)
            except StopIteration as done:
                result: T = done.value
                return result
            got = self._do(step)

    def _do(self, step: Ask | Pause, own_thread: bool = False) -> Outcome:
        """``own_thread`` says that the caller is a thread of this package, whose state no token function needs."""
        if isinstance(step, Pause):
            time.sleep(step.seconds)
            return None
        try:
            deadline, content = step.deadline(), step.call.content()
            token = self._token_within(deadline.left()) if own_thread and self._core.renews else self._token()
            deadline.allow(content)
            request = self._http.build_request(**_http.request(step, token, deadline), content=content)
            return self._send(request, deadline)
        except (httpx2.HTTPError, TimeoutError) as error:
            return _http.failure(step.node, error)

    def _send(self, request: httpx2.Request, deadline: Deadline) -> Reply:
        with closing(self._open(request)) as response:
            return _http.reply(response, b"".join(map(deadline.received, response.iter_bytes())))

    def _token_within(self, seconds: float) -> str:
        """Asks for the token in a thread that is left behind if it hangs."""
        token: Future[str] = Future()

        def ask() -> None:
            try:
                token.set_result(self._token())
            except BaseException as error:
                token.set_exception(error)

        threading.Thread(target=ask, name="causeway token", daemon=True).start()
        if not wait([token], seconds).done:
            raise Unreachable("the token function does not return")
        return token.result()

    def _token(self) -> str:
        token = self._setup.token() if callable(self._setup.token) else self._setup.token
        if token is not None and not isinstance(token, str):
            raise TypeError("the function that gives tokens is to be awaited: use AsyncClient")
        return _http.clean_token(token)

    def _request(self, step: Listen) -> httpx2.Request:
        return self._http.build_request(**_http.request(step, self._token()), content=step.call.content())

    def _follow(self, steps: Following) -> Iterator[Change]:
        with closing(self._listen(steps)) as events:
            for event in events:
                if event["type"] == "change":
                    yield event["change"]

    def _listen(self, steps: Following) -> Generator[Heard]:
        got: Outcome | Event = None
        stream = _Stream(self)
        try:
            while True:
                if self._sockets.closed.is_set():
                    raise RuntimeError("the client was closed")  # httpx2 raises this kind for other calls
                step = steps.send(got)
                got = None
                if isinstance(step, Found):
                    yield step.heard
                elif isinstance(step, Listen):
                    got = stream.open(step)
                elif isinstance(step, Hear):
                    got = stream.next()
                elif isinstance(step, Pause):
                    stream.close()
                    self._sockets.closed.wait(step.seconds)
                else:
                    stream.close()
                    got = self._do(step)
        finally:
            stream.close()


class _Stream:
    """The events of one request at a time."""

    def __init__(self, client: BlockingTransport) -> None:
        self.client = client
        self.opened = False  # the source of tokens has worked, so it may work again
        self.response: httpx2.Response | None = None
        self.events: Iterator[httpx2.ServerSentEvent] = iter(())

    def open(self, step: Listen) -> Outcome:
        self.close()
        try:
            self.response = self.client._open(self.client._request(step))
            self.opened = True
            good = self.response.status_code == 200
            self.events = iter(httpx2.EventSource(self.response, _http.MOST_EVENT))
            return _http.reply(self.response, b"" if good else self.response.read())
        except _http.MalformedToken as error:
            if not self.opened:
                raise
            log.warning("waiting for a new token: %s", error)
            return error
        except httpx2.HTTPError as error:
            return _http.silence(error)

    def next(self) -> Event | CausewayError:
        try:
            return _http.event(next(self.events, None))
        except httpx2.HTTPError as error:
            return _http.silence(error)

    def close(self) -> None:
        if self.response:
            self.response.close()
            self.response = None
