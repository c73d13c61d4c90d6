"""Cuts a site off from the core and the cloud model, and checks that llama.cpp answers from the history.

Usage: offline.py CAUSEWAY LLAMA_SERVER MODEL.gguf TEMPLATE.jinja. The chat template must have tools.
`causeway dev` is the core, the cloud stand-in and the other site.
"""

import json
import select
import socket
import socketserver
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any
from urllib.request import urlopen

from openai import APIStatusError, OpenAI

HOST = "127.0.0.1"
BASE = 18000
CLOUD, OFFICE, SHOP, CORE, LLAMA = BASE, BASE + 101, BASE + 150, BASE + 201, BASE + 80


@contextmanager
def link(port: int, cut: threading.Event) -> Iterator[str]:
    """Yields an address that leads to a port. During a cut, connections stay open and nothing passes."""

    class Forward(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with socket.create_connection((HOST, port)) as far, suppress(ConnectionError):
                other = {self.request: far, far: self.request}
                while True:
                    source = select.select(list(other), [], [])[0][0]
                    if not (data := source.recv(65536)):
                        return
                    while cut.is_set():
                        time.sleep(0.05)
                    other[source].sendall(data)

    with socketserver.ThreadingTCPServer((HOST, 0), Forward) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"{HOST}:{server.server_address[1]}"
        finally:
            server.shutdown()


def get(port: int, path: str) -> Any:
    with urlopen(f"http://{HOST}:{port}{path}", timeout=10) as answer:
        return json.load(answer)


def wait(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 120
    while time.monotonic() < deadline:
        with suppress(OSError, APIStatusError):  # the server is still starting, or lacks the conversation
            if condition():
                return
        time.sleep(0.2)
    raise TimeoutError(f"waited in vain for {what}")


@contextmanager
def running(port: int, health: str, *command: object) -> Iterator[None]:
    """Runs a server, and shows the end of its log if the check fails."""
    with (
        tempfile.TemporaryFile() as log,
        subprocess.Popen([str(a) for a in command], stdout=log, stderr=log) as process,
    ):
        try:
            wait(str(command[0]), lambda: process.poll() is not None or get(port, health))
            assert process.poll() is None, f"{command[0]} has ended"
            yield
        except Exception:
            log.seek(0)
            sys.stderr.buffer.write(log.read()[-2000:])
            raise
        finally:
            process.terminate()


def client(port: int) -> OpenAI:
    return OpenAI(base_url=f"http://{HOST}:{port}/v1/spaces/default/openai", api_key="none")


def check_tool_choice(shop: OpenAI) -> None:
    """A named tool is called, also for structured output, and none forbids each call."""
    shape = {"type": "object", "properties": {"urgent": {"type": "boolean"}}, "required": ["urgent"]}
    tools: Any = [
        {"type": "function", "function": {"name": name, "parameters": shape}} for name in ("triage", "refund")
    ]

    def calls(choice: Any) -> list[tuple[str, Any]]:
        question: Any = [{"role": "user", "content": "Call refund. I want my money."}]
        reply = shop.chat.completions.create(
            model="assistant", messages=question, tools=tools, tool_choice=choice, temperature=0, max_tokens=200
        )
        print(f"tool_choice {choice}\n  {reply.choices[0].finish_reason}: {reply.choices[0].message.tool_calls}")
        made = reply.choices[0].message.tool_calls or []
        return [(call.function.name, json.loads(call.function.arguments)) for call in made if call.type == "function"]

    assert calls("none") == []
    ((name, arguments),) = calls({"type": "function", "function": {"name": "triage"}})
    assert name == "triage" and isinstance(arguments["urgent"], bool)


def check(cut: threading.Event) -> None:
    shop, office = client(SHOP), client(OFFICE)
    # The history has no scripted answer, which a model this small would imitate.
    chat = office.conversations.create(
        items=[{"role": "user", "content": "My dog is called Biscuit."}, {"role": "assistant", "content": "Nice!"}]
    ).id

    def ask(question: str, model: str) -> str:
        began = time.monotonic()
        with shop.responses.stream(
            model="assistant", conversation=chat, input=question, temperature=0, max_output_tokens=100
        ) as stream:
            reply = stream.get_final_response()
        print(f"{question}\n  {reply.model}, {time.monotonic() - began:.1f} s: {reply.output_text}", flush=True)
        assert reply.model == model
        return reply.output_text

    def items(site: OpenAI) -> list[object]:
        return list(site.conversations.items.list(chat))

    assert shop.responses.create(model="assistant", input="Hello", store=False).model == "cloud"
    wait("the history from the other site", lambda: len(items(shop)) == 2)
    cut.set()
    print("The core and the cloud model are cut off.")
    assert "Biscuit" in ask("What is my dog called?", "smollm2")
    ask("Say the name again.", "smollm2")
    cloud, local = get(SHOP, "/v1/status")["models"]
    assert (cloud["failures"], local["fallbacks"]) == (1, 2), "only one turn may wait for the cloud"
    assert (len(items(shop)), len(items(office))) == (6, 2)
    cut.clear()
    wait("the offline turns at the other site", lambda: items(office) == items(shop))
    print("The link is back, and the other site has both turns.")
    wait("the cloud model", lambda: "down_since" not in get(SHOP, "/v1/status")["models"][0])
    assert "Say the name again." in ask("Thank you.", "cloud")


@contextmanager
def sites(causeway: str, cut: threading.Event, cloud: dict[str, Any], fallback: dict[str, Any]) -> Iterator[None]:
    """Runs the nodes. cloud and fallback are further settings of the shop's two model servers."""
    with ExitStack() as stack:
        enter = stack.enter_context
        data = Path(enter(tempfile.TemporaryDirectory()))
        enter(running(OFFICE, "/healthz", causeway, "dev", "--edges", 1, "--base-port", BASE, "--data", data / "dev"))
        url = f"http://{enter(link(CLOUD, cut))}/scripted/cloud/shop"
        servers = [
            {"url": url, "api": "responses", "model": "cloud", "spaces": ["*"]} | cloud,
            fallback | {"url": f"http://{HOST}:{LLAMA}/v1", "api": "chat", "model": "smollm2", "spaces": ["*"]},
        ]
        config = {
            "node": "shop",
            "data": str(data / "shop"),
            "api": f"{HOST}:{SHOP}",
            "core": [f"nats://{enter(link(CORE, cut))}"],
            "models": {"assistant": servers},
        }
        (data / "shop.yaml").write_text(json.dumps(config))
        enter(running(SHOP, "/healthz", causeway, "edge", "--config", data / "shop.yaml"))
        yield


def main(causeway: str, llama_server: str, model: str, template: str) -> None:
    cut = threading.Event()
    options = ("--host", HOST, "--port", LLAMA, "-c", 2048, "-t", 1, "--chat-template-file", template)
    with (
        running(LLAMA, "/health", llama_server, "-m", model, *options),
        sites(causeway, cut, {"silence": "2s"}, {"silence": "2m"}),
    ):
        check(cut)
        cut.set()
        check_tool_choice(client(SHOP))
        cut.clear()


if __name__ == "__main__":
    main(*sys.argv[1:])
