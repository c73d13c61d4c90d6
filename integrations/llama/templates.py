"""Checks that llama.cpp, as a fallback, answers merged conversations under strict chat templates."""

import argparse
import json
import sys
import tempfile
import threading
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from openai import APIError, OpenAI

from conversations import TOOL, Conversation, Item, chat_messages, generate, say
from offline import BASE, CORE, HOST, LLAMA, OFFICE, SHOP, get, link, running, wait

TEMPLATES = ["qwen3_5_think", "gemma3", "llama3_2"]
EDGES = [SHOP, SHOP + 1]
CONTEXT, TOKENS = 1024, 750  # an eighth of the manual's 8192 and 6000


@dataclass
class Attempt:
    """A request of an edge to llama.cpp."""

    body: bytes
    status: int
    answer: bytes


def llama(method: str, path: str, body: bytes) -> tuple[int, str, bytes]:
    with closing(HTTPConnection(HOST, LLAMA, timeout=120)) as connection:
        connection.request(method, path, body)
        answer = connection.getresponse()
        return answer.status, answer.headers["Content-Type"], answer.read()


@contextmanager
def recorder(attempts: list[Attempt]) -> Iterator[str]:
    """Yields a URL. Its path /v1 leads to llama.cpp, and /cloud is a server that is down."""

    class Forward(BaseHTTPRequestHandler):
        def forward(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if self.path.startswith("/cloud"):
                self.send_error(503)
                return
            status, kind, answer = llama(self.command, self.path, body)
            if body and b"Say OK." not in body:  # not a probe
                attempts.append(Attempt(body, status, answer))
            self.send_response(status)
            self.send_header("Content-Type", kind)
            self.end_headers()
            self.wfile.write(answer)

        do_GET = do_POST = forward

        def log_message(self, *_: object) -> None:
            pass

    with ThreadingHTTPServer((HOST, 0), Forward) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://{HOST}:{server.server_port}"
        finally:
            server.shutdown()


@contextmanager
def cluster(causeway: str, url: str, cut: threading.Event) -> Iterator[list[OpenAI]]:
    """Runs a core and two edges, and yields a client of each edge."""
    common = {"api": "chat", "spaces": ["*"], "silence": "2m"}
    servers = [
        common | {"url": f"{url}/cloud", "model": "cloud"},
        common | {"url": f"{url}/v1", "model": "local", "tokens": TOKENS, "media": "none"},
    ]
    with ExitStack() as stack:
        enter = stack.enter_context
        data = Path(enter(tempfile.TemporaryDirectory()))
        enter(running(OFFICE, "/healthz", causeway, "dev", "--edges", 1, "--base-port", BASE, "--data", data / "dev"))
        for port in EDGES:
            config = {
                "node": f"shop-{port}",
                "data": str(data / str(port)),
                "api": f"{HOST}:{port}",
                "core": [f"nats://{enter(link(CORE, cut))}"],
                "models": {"assistant": servers},
            }
            file = data / f"{port}.yaml"
            file.write_text(json.dumps(config))
            enter(running(port, "/healthz", causeway, "edge", "--config", file))
        yield [
            OpenAI(base_url=f"http://{HOST}:{port}/v1/spaces/default/openai", api_key="none", max_retries=0)
            for port in EDGES
        ]


def items(edge: OpenAI, name: str) -> list[Item]:
    found: list[Item] = []
    while True:  # the SDK's typed pages take longer than the model
        after = {"after": found[-1]["id"]} if found else {}
        page = json.loads(edge.conversations.items.with_raw_response.list(name, order="asc", limit=100, **after).text)
        found += page["data"]
        if not page["has_more"]:
            return found


def merge(edges: list[OpenAI], cut: threading.Event, chats: list[Conversation]) -> list[str]:
    """Writes the conversations on both sides of a cut, and returns their names once the edges agree."""
    names = [edges[0].conversations.create(extra_body={"items": chat.opening}).id for chat in chats]

    def agree(name: str) -> bool:
        return items(edges[0], name) == items(edges[1], name)

    for name in names:
        wait("the opening at both edges", lambda name=name: agree(name))
    cut.set()
    for name, chat in zip(names, chats, strict=True):
        for edge, side in zip(edges, chat.sides, strict=True):
            for write in side:
                edge.post(f"/conversations/{name}/items", body={"items": write}, cast_to=object)
    assert not any(map(agree, names)), "the cut has let writes pass"
    cut.clear()
    for name in names:
        wait("the merge", lambda name=name: agree(name))
    return names


def ask_chat(edge: OpenAI, name: str, chat: Conversation) -> None:
    instructions = [say("system", chat.instructions)] if chat.instructions else []
    reply = edge.chat.completions.create(
        model="assistant",
        messages=chat_messages(instructions + items(edge, name) + chat.turn),
        max_tokens=1,
        temperature=0,
        stream=chat.stream,
        **({"tools": [{"type": "function", "function": TOOL}]} if chat.tools else {}),
    )
    ends = [choice.finish_reason for chunk in (reply if chat.stream else [reply]) for choice in chunk.choices]
    assert {"stop", "length"} & set(ends), f"the answer has ended with {ends}"


def ask_responses(edge: OpenAI, name: str, chat: Conversation) -> None:
    reply = edge.responses.create(
        model="assistant",
        conversation=name,
        input=chat.turn,
        instructions=chat.instructions,
        max_output_tokens=1,
        temperature=0,
        stream=chat.stream,
        **({"tools": [{"type": "function", **TOOL}]} if chat.tools else {}),
    )
    response = list(reply)[-1].response if chat.stream else reply
    assert response.status in ("completed", "incomplete"), response.error


def check_prompt(attempts: list[Attempt], needed: list[str]) -> None:
    assert attempts and attempts[-1].status == 200, "the answer is not from llama.cpp"
    prompt = json.loads(llama("POST", "/apply-template", attempts[-1].body)[2])["prompt"]
    lost = [text for text in needed if text not in prompt]
    assert not lost, f"the prompt lacks {lost}"


def check(causeway: str, template: str, seeds: range) -> Counter[str]:
    """Asks each conversation on both routes. Prints the turns that fail, and returns what has happened."""
    counts = Counter({"answered": 0, "failed": 0, "retried for shape": 0, "retried for length": 0})
    cut, chats = threading.Event(), [generate(seed) for seed in seeds]
    attempts: list[Attempt] = []
    with recorder(attempts) as url, cluster(causeway, url, cut) as edges:
        for seed, chat, name in zip(seeds, chats, merge(edges, cut, chats), strict=True):
            for ask in (ask_chat, ask_responses):  # the first stores nothing, so both have the same history
                attempts.clear()
                try:
                    ask(edges[seed % 2], name, chat)
                    check_prompt(attempts, chat.needed)
                except (APIError, AssertionError) as error:
                    counts["failed"] += 1
                    print(f"FAIL {template}, seed {seed}, {ask.__name__}: {error}", flush=True)
                    for attempt in attempts:
                        print(f"  {attempt.status} for {attempt.body.decode().strip()}")
                else:
                    counts["answered"] += 1
                    overflows = {b"exceed_context_size" in attempt.answer for attempt in attempts[:-1]}
                    counts.update("retried for length" if overflow else "retried for shape" for overflow in overflows)
        counts["server failures"] = sum(get(port, "/v1/status")["models"][1]["failures"] for port in EDGES)
    return counts


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("causeway")
    parser.add_argument("llama_server")
    parser.add_argument("model", help="a GGUF file")
    parser.add_argument("folder", type=Path, help="has the templates as NAME.jinja")
    parser.add_argument("--templates", nargs="+", default=TEMPLATES, metavar="NAME")
    parser.add_argument("--first-seed", type=int, default=1)
    parser.add_argument("--seeds", type=int, default=100)
    args = parser.parse_args()
    files = [args.folder / f"{name}.jinja" for name in args.templates]
    if missing := [file.name for file in files if not file.is_file()]:
        parser.error(f"{args.folder} lacks {', '.join(missing)}: see LLAMA_TEMPLATES in integrations/llama/README.md")
    server = [args.llama_server, "-m", args.model, "--host", HOST, "--port", LLAMA, "-c", CONTEXT, "-t", 1, "-np", 1]
    total: Counter[str] = Counter()
    for file in files:
        with running(LLAMA, "/health", *server, "--jinja", "--chat-template-file", file):
            counts = check(args.causeway, file.stem, range(args.first_seed, args.first_seed + args.seeds))
        print(f"{file.stem}: " + ", ".join(f"{n} {what}" for what, n in counts.items()), flush=True)
        total += counts
    if total["failed"] or total["server failures"]:
        sys.exit(1)
    if args.seeds >= parser.get_default("seeds") and not total["retried for length"]:
        sys.exit("no history has overflowed the context, so this run shows nothing about length")


if __name__ == "__main__":
    main()
