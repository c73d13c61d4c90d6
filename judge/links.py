"""Measures files, messages and streams over bad links, with real TCP. Exit status 1: something never arrived."""

import argparse
import contextlib
import ctypes
import http.client
import http.server
import json
import os
import random
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

from judge.delay import Delay
from judge.network import CLONE_NEWNET, Network, check_machine
from judge.panics import exit_after
from judge.system import TIED, NoVerdictError, run, until

FILE_BYTES, API, WEB, SESSIONS = 3_000_000, 7101, 8080, "/v1/spaces/shop/sessions"


@dataclass(frozen=True)
class Shape:
    trip: float = 0.02  # seconds
    jitter: float = 0  # seconds, each way
    loss: float = 0  # share of the packets, each way
    rate: int = 2_500_000  # bytes a second, each way
    largest: int = 1500  # larger packets vanish


FILE_LINKS = {"mobile": Shape(0.08, jitter=0.015), "satellite": Shape(0.6, loss=0.01), "thin": Shape(0.08, rate=32_000)}
HARD_LINKS = {"far": Shape(3, jitter=0.1), "small-packets": Shape(largest=1400)}


class Line(Delay):
    """The line between the shop and the core. It keeps the order of the packets, and buffers two seconds of them."""

    def __init__(self, network: Network) -> None:
        super().__init__(network, [("shop", "core"), ("core", "shop")], 0, mtu=1500)
        self.shape, self.carried = Shape(), 0
        self.ways: dict[bytes, tuple[float, float]] = {}  # by sender: when the way is free, and its last arrival

    def arrival(self, packet: bytes) -> float | None:
        shape, now, sender = self.shape, time.monotonic(), packet[12:16]
        free, last = self.ways.get(sender, (now, now))
        self.carried += len(packet)
        if len(packet) > shape.largest or random.random() < shape.loss or free > now + 2:
            return None
        free = max(free, now) + len(packet) / shape.rate
        last = max(last + 1e-6, free + shape.trip / 2 + random.uniform(-shape.jitter, shape.jitter))
        self.ways[sender] = free, last
        return last


class Sink(http.server.BaseHTTPRequestHandler):
    """The reference: a plain web server that takes a file."""

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response_only(200)
        self.end_headers()


class Sites:
    """A core node and an edge with certificates. Each site has threads in its namespace, to call its loopback."""

    def __init__(self, binary: str, stack: contextlib.ExitStack) -> None:
        self.binary, self.stack, self.folder = binary, stack, stack.enter_context(tempfile.TemporaryDirectory())
        self.network = Network(["core", "shop"])
        self.line, self.core = Line(self.network), self.network.addresses["core"]
        threading.Thread(target=self.line.carry, args=[threading.Event()], daemon=True).start()
        self.at = {site: ThreadPoolExecutor(4, initializer=self.enter, initargs=(site,)) for site in ("core", "shop")}
        web = self.at["core"].submit(http.server.HTTPServer, (self.core, WEB), Sink).result()
        threading.Thread(target=web.serve_forever, daemon=True).start()
        run(*self.command("core", "cluster", "found", "acme", "--region", "eu", "--name", "core"))
        self.start("core", "core", "--nats", f"{self.core}:7201")

    def enter(self, site: str) -> None:
        if ctypes.CDLL(None).setns(os.open(self.network.namespaces[site], os.O_RDONLY), CLONE_NEWNET):
            raise NoVerdictError(f"cannot enter the namespace of {site}")

    def command(self, site: str, *args: str) -> list[str]:
        return [*self.network.inside(site), self.binary, *args, "--data", f"{self.folder}/{site}"]

    def start(self, site: str, role: str, *flags: str) -> None:
        flags += ("--name", site, "--api", f"127.0.0.1:{API}", "--core-timeout", "30s", "--log", "error")
        process = subprocess.Popen([*TIED, *self.command(site, role, *flags)], stdout=subprocess.DEVNULL)
        self.stack.enter_context(process)
        self.stack.callback(process.kill)
        wait(f"the start of {site}", lambda: self.call(site, "/readyz") is not None)

    def open_shop(self) -> None:
        invitation = run(*self.command("core", "cluster", "invite", "shop", "--spaces", "shop"))
        run(*self.command("shop", "cluster", "join", invitation))
        self.start("shop", "edge")
        for name in "files", "talk", "busy":
            self.call("shop", SESSIONS, {"id": name})
        wait("the first write", lambda: self.say("talk", "hello", "core")["durability"] == "core")

    def call(self, site: str, path: str, body: object = None, level: str = "local", to: str = "") -> Any:
        """Gives the answer, or None if the node is not there or cannot answer yet."""

        def exchange() -> Any:
            data = body if body is None or isinstance(body, bytes) else json.dumps(body)
            kind = "application/octet-stream" if isinstance(body, bytes) else "application/json"
            headers = {"Content-Type": kind, "Causeway-Durability": level} if body else {}
            with contextlib.closing(http.client.HTTPConnection(to or f"127.0.0.1:{API}", timeout=300)) as link:
                try:
                    link.request("POST" if body else "GET", path, data, headers)
                except ConnectionRefusedError:
                    return None
                answer = link.getresponse()
                text = answer.read()
            if answer.status in (404, 503) and not body:
                return None
            if answer.status >= 300:
                raise NoVerdictError(f"{path}: {answer.status} {text[:200]!r}")
            return json.loads(text) if "json" in answer.headers.get("Content-Type", "") else text

        return self.at[site].submit(exchange).result()

    def say(self, session: str, text: str, level: str = "local") -> Any:
        return self.call("shop", f"{SESSIONS}/{session}/messages", {"role": "user", "content": text}, level)

    def upload(self, size: int = FILE_BYTES) -> None:
        self.call("shop", f"{SESSIONS}/files/files", os.urandom(size))
        wait("the upload", lambda: self.call("shop", "/v1/status")["files"]["waiting"] == 0)

    def download(self, size: int = FILE_BYTES) -> None:
        data = os.urandom(size)
        name = self.call("core", f"{SESSIONS}/files/files", data)["id"]
        wait("the download", lambda: self.call("shop", f"{SESSIONS}/files/files/{name}") == data)


def wait(what: str, condition: Callable[[], object]) -> None:
    if not until(condition, 300):
        sys.exit(f"{what} did not finish")


def timed(do: Callable[[], object]) -> float:
    began = time.monotonic()
    do()
    return time.monotonic() - began


@contextlib.contextmanager
def repeating(do: Callable[[], object], every: float) -> Iterator[list[float]]:
    """Does something again and again, and collects how long it took."""
    times, over = [timed(do)], threading.Event()

    def repeat() -> None:
        while not over.wait(every - times[-1]):
            times.append(timed(do))

    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(repeat)
        try:
            yield times
        finally:
            over.set()
            running.result()


def measure_files(sites: Sites) -> None:
    def message() -> None:
        sites.say("talk", "hello", "core")

    idle = statistics.median(timed(message) for _ in range(5))
    plain = timed(lambda: sites.call("shop", "/", os.urandom(FILE_BYTES), to=f"{sites.core}:{WEB}"))
    print(f"plain HTTP {plain:.1f} s; a write at level core takes {idle * 1000:.0f} ms")
    for name, move in ("upload", sites.upload), ("download", sites.download), ("upload, busy edge", sites.upload):
        others = repeating(lambda: sites.say("busy", "more"), 1 / 40) if "busy" in name else contextlib.nullcontext()
        with others, repeating(message, 0.25) as times:
            took = timed(move)
        median, worst = (1000 * (seconds - idle) for seconds in (statistics.median(times), max(times)))
        print(f"{name} {took:.1f} s ({took / plain:.1f} x); writes take {median:.0f} ms longer, at worst {worst:.0f}")


def measure_streams(sites: Sites, answers: int = 10) -> None:
    """Both kinds of answer take the same time, so that both counts have the same idle traffic."""
    for kind in "whole", "streamed":
        before = sites.line.carried
        for number in range(answers):
            name, words = f"{kind}-{number}", [" " + os.urandom(2).hex() for _ in range(150)]
            for word in words:
                if kind == "streamed":
                    sites.call("shop", f"{SESSIONS}/talk/signals", {"stream": name, "delta": word})
                time.sleep(0.03)
            answer = {"id": name, "role": "assistant", "content": "".join(words)}
            sites.call("shop", f"{SESSIONS}/talk/messages", answer, "core")
        print(f"a {kind} answer of 150 words: {(sites.line.carried - before) // answers} bytes with packet headers")


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m judge.links", description=__doc__)
    parser.add_argument("binary", type=os.path.abspath)
    parser.add_argument("trial", choices=[*FILE_LINKS, *HARD_LINKS, "streams"])
    args = parser.parse_args()
    check_machine()
    with contextlib.ExitStack() as stack:
        sites = Sites(args.binary, stack)
        sites.line.shape = {**FILE_LINKS, **HARD_LINKS}.get(args.trial, Shape())
        print(f"{args.trial}: joined and synced after {timed(sites.open_shop):.0f} s")
        if args.trial in FILE_LINKS:
            measure_files(sites)
        elif args.trial in HARD_LINKS:
            up, down = timed(lambda: sites.upload(100_000)), timed(lambda: sites.download(100_000))
            print(f"a file of 100 kB: up {up:.1f} s, down {down:.1f} s")
        else:
            measure_streams(sites)


if __name__ == "__main__":
    exit_after(main)
