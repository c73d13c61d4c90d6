"""Has eight customers with long chats ask llama.cpp at once, three times, while the cloud is away.

Usage: crowd.py CAUSEWAY LLAMA_SERVER MODEL.gguf. The server gets the guide's options, and then those without `-np`,
with which its slots share one context.
"""

import json
import re
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import yaml

from offline import CLOUD, HOST, LLAMA, SHOP, client, get, running
from offline_ollama import from_guide

CUSTOMERS, ROUNDS = 8, 3
WORDS = "Please tell me once more when my parcel with the red lamp and the two chairs will come to our house. "


def open_chat(customer: int) -> str:
    """Stores a chat that is longer than the fallback's `tokens`. No two chats begin alike, so no cache serves both."""
    conversations = client(SHOP).conversations
    chat = conversations.create().id
    for _ in range(5):
        question = {"role": "user", "content": f"I am customer {customer}. {WORDS * 4}"}
        conversations.items.create(chat, items=[question, {"role": "assistant", "content": WORDS * 2}] * 10)
    return chat


def ask(chat: str, stream: bool) -> int:
    """Asks without the SDK's retries, and returns how many tokens the model has read."""
    responses = client(SHOP).with_options(max_retries=0).responses
    turn = {"model": "assistant", "conversation": chat, "input": "Where is my parcel?", "max_output_tokens": 16}
    reply = list(responses.create(**turn, stream=True))[-1].response if stream else responses.create(**turn)
    assert reply.model == "local" and reply.output_text and not reply.error, reply
    return reply.usage.input_tokens


def check_crowd() -> None:
    chats = [open_chat(customer) for customer in range(CUSTOMERS)]
    alone = ask(open_chat(CUSTOMERS), stream=False)
    context = get(LLAMA, "/props")["default_generation_settings"]["n_ctx"]
    assert 4 * alone > context, "the chats are too short to fill a context that four slots share"
    began = time.monotonic()
    with ThreadPoolExecutor(CUSTOMERS) as pool:
        turns = []
        for _ in range(ROUNDS):
            asked = [pool.submit(ask, chat, stream=i % 2 == 0) for i, chat in enumerate(chats)]
            turns += [turn.exception() or turn.result() for turn in asked]
    read = [tokens for tokens in turns if isinstance(tokens, int)]
    print(f"  {len(read)} of {len(turns)} turns answered in {time.monotonic() - began:.0f} s", flush=True)
    assert read == turns, turns
    print(f"  The model has read {min(read)} to {max(read)} tokens a turn, and {alone} without a crowd.", flush=True)
    assert min(read) > alone * 3 / 4, "a chat was shortened"
    status = get(SHOP, "/v1/status")["models"][1]
    assert not status.get("failures") and "down_since" not in status, status


def main(causeway: str, llama_server: str, model: str) -> None:
    cloud, site = yaml.safe_load(from_guide(r"```yaml\n(.*?)```"))["models"]["assistant"]
    del cloud["key"]
    cloud["url"], site["url"] = f"http://{HOST}:{CLOUD}/v1", f"http://{HOST}:{LLAMA}/v1"  # nobody listens at the first
    guide = from_guide(r"`llama-server -m MODEL.gguf ([^`]*)`")
    for options in guide, re.sub(r"-np \d+ ?", "", guide):
        print(f"llama-server {options}", flush=True)
        server = [llama_server, "-m", model, "--host", HOST, "--port", LLAMA, "-t", 1, *options.split()]
        with tempfile.TemporaryDirectory() as data:
            config = Path(data, "edge.yaml")
            config.write_text(json.dumps({"api": f"{HOST}:{SHOP}", "models": {"assistant": [cloud, site]}}))
            edge = [causeway, "edge", "--config", config, "--data", Path(data, "shop"), "--core", ""]
            with running(LLAMA, "/health", *server), running(SHOP, "/healthz", *edge):
                check_crowd()


if __name__ == "__main__":
    main(*sys.argv[1:])
