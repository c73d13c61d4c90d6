"""Measures who answers a turn, and when, if the line to the cloud is dead, lossy or slow. Exit status 1: a miss."""

import argparse
import contextlib
import ctypes
import http.client
import http.server
import json
import os
import ssl
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path
from typing import Any

from judge.crowd.model import QUESTION, chunk
from judge.links import Line, Shape, wait
from judge.network import CLONE_NEWNET, Network, check_machine
from judge.panics import PANIC_FILE, exit_after
from judge.system import PATIENCE, TIED, NoVerdictError, run

API, MODEL_PORT = "127.0.0.1:7101", 8443
DEAD_SECONDS = 3  # that a dead link may cost a turn
THINKING_SECONDS = 4  # longer, so that each turn could be taken for one that has met a dead link
DEAD = Shape(loss=1)


class Model(http.server.ThreadingHTTPServer):
    """A server of Chat Completions whose answer is its name. It sends nothing while it thinks."""

    request_queue_size = 128

    def __init__(self, name: str, address: str, tls: ssl.SSLContext | None = None) -> None:
        super().__init__((address, MODEL_PORT), Handler)
        self.name, self.thinking, self.keeps_connections = name, 0.0, True
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        url = f"{'https' if tls else 'http'}://{address}:{MODEL_PORT}/v1"
        self.config = {"url": url, "api": "chat", "model": name, "spaces": ["*"]}
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def server_bind(self) -> None:
        self.socket.bind(self.server_address)  # without the usual lookup of the name, because there is no DNS


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Model

    def handle(self) -> None:
        with contextlib.suppress(OSError):  # the node ends calls, and its link checks are empty connections
            super().handle()

    def do_GET(self) -> None:
        self.answer(json.dumps({"data": [{"id": self.server.name}]}).encode())

    def do_POST(self) -> None:
        if QUESTION.encode() in self.rfile.read(int(self.headers["Content-Length"])):
            time.sleep(self.server.thinking)
        self.answer(chunk(self.server.name, "stop") + b"data: [DONE]\n\n")

    def answer(self, body: bytes) -> None:
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Connection", "keep-alive" if self.server.keeps_connections else "close")
        self.end_headers()
        self.wfile.write(body)


class Shop:
    """An edge with a model of its own, and a line to the cloud's model. The calling thread ends up in the shop."""

    def __init__(self, binary: str, stack: contextlib.ExitStack) -> None:
        self.binary, self.folder = binary, Path(stack.enter_context(tempfile.TemporaryDirectory()))
        self.network = Network(["core", "shop"])
        self.line = Line(self.network)
        threading.Thread(target=self.line.carry, args=[threading.Event()], daemon=True).start()
        address, key = self.network.addresses["core"], self.folder / "key.pem"
        self.certificate = self.folder / "cloud.pem"
        request = f"req -x509 -newkey rsa:2048 -nodes -subj /CN=cloud -addext subjectAltName=IP:{address}"
        run("openssl", *request.split(), "-keyout", key, "-out", self.certificate)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.certificate, key)
        self.enter("core")
        self.cloud = Model("cloud", address, tls)
        self.enter("shop")
        self.site = Model("site", "127.0.0.1")

    def enter(self, site: str) -> None:
        if ctypes.CDLL(None).setns(os.open(self.network.namespaces[site], os.O_RDONLY), CLONE_NEWNET):
            raise NoVerdictError(f"cannot enter the namespace of {site}")

    def start_edge(self, shape: Shape) -> contextlib.ExitStack:
        """Starts a new edge behind a line, and has the cloud answer one turn. The result stops the edge."""
        self.line.shape, self.cloud.thinking = shape, 0
        folder = Path(tempfile.mkdtemp(dir=self.folder))
        config = folder / "edge.yaml"
        config.write_text(json.dumps({"models": {"assistant": [self.cloud.config, self.site.config]}}))
        flags = ["--name", "shop", "--core", "", "--api", API, "--log", "error", "--data", str(folder / "data")]
        command = [*TIED, self.binary, "edge", "--config", str(config), *flags]
        environment = {"PATH": os.environ["PATH"], "SSL_CERT_FILE": str(self.certificate)}
        environment[PANIC_FILE] = os.environ[PANIC_FILE]
        with contextlib.ExitStack() as stack:
            process = stack.enter_context(subprocess.Popen(command, stdout=subprocess.DEVNULL, env=environment))
            stack.callback(process.kill)
            wait("the start of the edge", self.cloud_is_up)
            wait("the first turn of the cloud", lambda: self.ask()[0] == "cloud")
            time.sleep(2)  # for the edge's first checks of its servers
            return stack.pop_all()

    def cloud_is_up(self) -> bool:
        with contextlib.closing(http.client.HTTPConnection(API)) as edge, contextlib.suppress(ConnectionRefusedError):
            edge.request("GET", "/v1/status")
            answer = edge.getresponse()
            return answer.status == 200 and json.load(answer)["models"][0]["state"] == "answering"
        return False

    def ask(self, size: int = 0) -> tuple[str, float]:
        """Returns who has answered a streamed turn, and the seconds to the first token."""
        message = {"role": "user", "content": QUESTION + " word" * (size // 5)}
        body: dict[str, Any] = {"model": "assistant", "stream": True, "messages": [message]}
        with contextlib.closing(http.client.HTTPConnection(API, timeout=PATIENCE)) as edge:
            began, path = time.monotonic(), "/v1/spaces/default/openai/chat/completions"
            edge.request("POST", path, json.dumps(body), {"Content-Type": "application/json"})
            answer = edge.getresponse()
            for line in answer:
                for model in self.cloud, self.site:
                    if f'"content":"{model.name}"'.encode() in line:
                        seconds = time.monotonic() - began
                        answer.read()
                        return model.name, seconds
        raise NoVerdictError(f"a turn has ended with status {answer.status}, and without a token")


def measure_dead(shop: Shop) -> bool:
    passed = True
    for what, kept, size, cut_after in (
        ("a kept connection", True, 0, 0),
        ("a new connection", False, 0, 0),
        ("a request of 200 kB", True, 200_000, 0),
        ("a cut while the cloud thinks", True, 0, 2),
    ):
        shop.cloud.keeps_connections = kept
        with shop.start_edge(Shape()):
            shop.cloud.thinking = THINKING_SECONDS
            cut = threading.Timer(cut_after, setattr, [shop.line, "shape", DEAD])
            cut.start()
            if not cut_after:
                cut.join()
            who, seconds = shop.ask(size)
        print(f"{what}: the first token came from the {who}, {seconds - cut_after:.1f} s after the cut")
        passed &= who == "site" and seconds - cut_after <= DEAD_SECONDS
    return passed


def count_cloud_turns(shop: Shop, before: Shape, shape: Shape, turns: int, size: int = 2000) -> int:
    """Asks one turn after the other. Half of them need a new connection."""
    count = 0
    with shop.start_edge(before):
        shop.line.shape, shop.cloud.thinking = shape, THINKING_SECONDS
        for turn in range(turns):
            wait("the return of the cloud", shop.cloud_is_up)  # so that one wrong verdict counts once
            shop.cloud.keeps_connections = turn % 4 < 2
            count += shop.ask(size)[0] == "cloud"
    print(f"{shape}, requests of {size} bytes: the cloud answered {count} of {turns} turns")
    return count


def measure_lossy(shop: Shop, trip: float) -> bool:
    return count_cloud_turns(shop, Shape(), Shape(trip, loss=0.03), 50) >= 49


def measure_slow(shop: Shop) -> bool:
    far, thin = Shape(3), Shape(0.08, rate=16_000)
    return count_cloud_turns(shop, far, far, 4) + count_cloud_turns(shop, Shape(), thin, 2, 200_000) == 6


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m judge.fallback", description=__doc__)
    parser.add_argument("binary", type=os.path.abspath)
    parser.add_argument("trial", choices=["dead", "lossy", "slow"])
    parser.add_argument("--round-trip", type=int, default=600, help="of the lossy line, in milliseconds")
    args = parser.parse_args()
    check_machine()
    with contextlib.ExitStack() as stack:
        shop = Shop(args.binary, stack)
        if args.trial == "lossy":
            passed = measure_lossy(shop, args.round_trip / 1000)
        else:
            passed = measure_dead(shop) if args.trial == "dead" else measure_slow(shop)
    sys.exit(not passed)


if __name__ == "__main__":
    exit_after(main)
