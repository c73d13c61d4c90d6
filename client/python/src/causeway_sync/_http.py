"""What both clients do to requests and answers of httpx2."""

import os
import socket
import ssl
import sys
import time
from contextlib import suppress
from dataclasses import dataclass
from email.utils import parsedate_to_datetime
from functools import partial
from pathlib import Path
from types import FunctionType
from typing import Any

import httpx2

from ._core import LONGEST_ASKED, Ask, Core, Reply, Token
from ._deadline import Deadline
from ._errors import CausewayError, Unreachable
from ._follow import SILENCE, Event, Listen, Silent

MOST_EVENT = 16 << 20  # bytes
IDLE = 110.0  # seconds after which a connection is not used again; a node waits for 120
TIMEOUT = httpx2.Timeout(30, connect=5, pool=None)
STREAMING = httpx2.Timeout(SILENCE, connect=5, pool=None)
LIMITS = httpx2.Limits(max_connections=None, max_keepalive_connections=1024, keepalive_expiry=IDLE)
# The system closes a connection whose other end has acknowledged nothing for about 10 s. Each system has some of these.
TCP_OPTIONS = {
    "TCP_KEEPIDLE": 5,
    "TCP_KEEPALIVE": 5,  # the same on macOS
    "TCP_KEEPINTVL": 2,
    "TCP_KEEPCNT": 3,
    "TCP_USER_TIMEOUT": 10_000,  # milliseconds; also while a request is on its way
}
# Where mocks, recorders and tracers replace a part of httpx2, or give it a transport of their own.
PATCHED = (
    ("httpx2", "AsyncClient", "__init__"),
    ("httpx2", "AsyncClient", "send"),
    ("httpx2", "AsyncClient", "_send_single_request"),
    ("httpx2", "AsyncClient", "_transport_for_url"),
    ("httpx2", "AsyncHTTPTransport", "handle_async_request"),
    ("httpcore2", "AsyncConnectionPool", "handle_async_request"),
)


@dataclass(frozen=True)
class Setup:
    """What a client is made of; `Client` and `AsyncClient` may share one."""

    core: Core
    token: Token
    options: dict[str, Any]  # of an httpx2 client


def setup(
    nodes: tuple[str, ...],
    token: Token,
    timeout: float | None,
    trust: str | os.PathLike[str] | None,
    history_bytes: int,
    token_file: str | os.PathLike[str] | None = None,
    space: str = "default",
    actor: str = "",
) -> Setup:
    """Checks what a client is given. Nodes of this machine are never asked through a proxy."""
    if token_file is not None:
        if token is not None:
            raise TypeError("give token or token_file, not both")
        token = partial(_read_token, Path(token_file).absolute())
    core = Core(nodes, timeout, time.monotonic, history_bytes, space, callable(token), actor)
    verify: ssl.SSLContext | bool = False  # there is nothing to verify, and certificates take long to load
    if any(node.startswith("https") for node in core.nodes):
        verify = ssl.create_default_context()
        if trust is not None:
            _trust(verify, Path(trust))
    local = ("all://localhost", "all://127.0.0.1", "all://[::1]")
    options = {"verify": verify, "limits": LIMITS, "timeout": TIMEOUT, "mounts": dict.fromkeys(local)}
    return Setup(core, token, options)


class MalformedToken(Unreachable):
    """A token cannot be sent in a header. The call is not retried, and the message never includes the token."""


def _read_token(file: Path) -> str:
    """Reads a token file, which may be in UTF-16 or have a byte order mark."""
    try:
        token = file.read_bytes().replace(b"\0", b"").decode("ascii", "ignore").strip()
    except OSError as error:
        raise MalformedToken(f"token_file cannot be read: {error}") from error
    if not token:
        raise MalformedToken(f"token_file is empty: {file}")
    return token


def clean_token(token: str | None) -> str:
    """Strips blanks and a byte order mark, and refuses what a header cannot hold."""
    token = (token or "").strip(" \t\ufeff")
    if not (token.isascii() and token.isprintable()):
        raise MalformedToken("the token has a line break or is not printable ASCII; if it is from a file, use .strip()")
    return token


def _trust(context: ssl.SSLContext, file: Path) -> None:
    """Adds the certificates of a file in PEM, which may be in UTF-16 or have a byte order mark."""
    try:
        context.load_verify_locations(cafile=file)
    except ssl.SSLError:
        # PEM is ASCII. UTF-16 adds a zero byte to each character, and no byte of a mark is ASCII.
        text = file.read_bytes().replace(b"\0", b"").decode("ascii", "ignore")
        if "-----BEGIN" not in text:
            raise
        context.load_verify_locations(cadata=text)


def timeouts(deadline: Deadline) -> httpx2.Timeout:
    """How long a connection may be silent."""
    left = deadline.left()
    return httpx2.Timeout(min(left, TIMEOUT.read or left), connect=min(left, TIMEOUT.connect or left), pool=None)


def request(step: Ask | Listen, token: str | None, deadline: Deadline | None = None) -> dict[str, Any]:
    """Arguments of ``client.build_request``, except the content."""
    headers = {name: value.encode() for name, value in Ask(step.node, step.call).headers().items()}
    if token:
        headers["Authorization"] = b"Bearer " + token.encode()
    timeout = timeouts(deadline) if deadline else STREAMING
    return {"method": step.call.method, "url": step.node + step.call.path, "headers": headers, "timeout": timeout}


def is_patched() -> bool:
    """Whether the program has replaced a part of httpx2, and so expects calls to pass through it."""
    for module, kind, name in PATCHED:
        method = getattr(getattr(sys.modules.get(module), kind, None), name, None)
        if method and not (
            type(method) is FunctionType and method.__globals__.get("__name__", "").startswith(module + ".")
        ):
            return True
    return False


def keep_alive(connection: socket.socket) -> None:
    """Has the system notice a node that vanishes while the connection is kept."""
    with suppress(OSError):  # the connection is closed, or the system lacks an option; `TIMEOUT` still holds
        if connection.fileno() < 0 or connection.getsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE):
            return
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        for name, value in TCP_OPTIONS.items():
            if hasattr(socket, name):
                connection.setsockopt(socket.IPPROTO_TCP, getattr(socket, name), value)


def reply(response: httpx2.Response, content: bytes) -> Reply:
    # httpx2 takes socket options only with a transport, and would then ignore the proxies of the environment.
    stream = response.extensions.get("network_stream")
    if stream and response.is_closed and (connection := stream.get_extra_info("socket")):
        keep_alive(connection)
    return Reply(response.status_code, response.headers, content, retry_after(response.headers, time.time()))


def retry_after(headers: Any, now: float) -> float:
    """How many seconds a node, or a proxy, asks to wait: it says seconds or a date."""
    said = headers.get("retry-after", "")
    if not said:
        return 0.0
    try:
        wait = float(said) if said.isdecimal() else parsedate_to_datetime(said).timestamp() - now
    except ValueError:
        return 0.0
    return min(max(wait, 0.0), LONGEST_ASKED)


def failure(node: str, error: Exception) -> CausewayError:
    why = str(error) or type(error).__name__
    return Unreachable(f"{node}: {why}")


def silence(error: Exception) -> CausewayError:
    """Why there are no more events."""
    if isinstance(error, httpx2.ReadTimeout):
        return Silent("no events get through")
    return Unreachable(f"the stream of events ended: {error}")


def event(one: httpx2.ServerSentEvent | None) -> Event | CausewayError:
    return Event(one.event, one.data) if one else Unreachable("the stream of events ended")
