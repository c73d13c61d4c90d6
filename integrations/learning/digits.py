"""Ten edges learn to read digits together, three of them cut off for a while.

Each edge has about three of the ten digits. It trains the version that its node gives it, and sends the update there.
What the core makes of the updates is compared with Flower's own aggregation. The pictures are those of scikit-learn,
from E. Alpaydin and C. Kaynak, Optical Recognition of Handwritten Digits, UCI Machine Learning Repository.
"""

import json
import os
import threading
import time
from typing import Any
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import numpy as np
from flwr.server.strategy.aggregate import aggregate
from numpy.typing import NDArray
from safetensors.numpy import load, save
from sklearn.datasets import load_digits

Model = dict[str, NDArray[np.float32]]

EDGES = os.environ["CAUSEWAY_EDGES"].split()
SPACE = "/v1/spaces/default"
ROLLOUT = SPACE + "/rollouts/digits"
SESSION = SPACE + "/sessions/rollout%3Adigits"
ROUNDS = 21
CUT = range(7, 14)  # rounds while three edges are cut off
WANTED = 0.90

chance = np.random.default_rng(1)
pictures, digits = load_digits(return_X_y=True)
order = chance.permutation(len(pictures))
pictures, digits = (pictures[order] / 16).astype(np.float32), digits[order]
TEST = 360  # pictures that nobody trains with

sent: dict[str, dict[str, tuple[Model, int]]] = {}  # by version and edge: what was learned, from how many examples


def call(node: str, path: str, body: bytes | None = None, method: str = "", **headers: str) -> bytes:
    kind = "application/json" if body and body[:1] == b"{" else "application/octet-stream"
    request = Request(node + path, data=body, method=method or None, headers={"Content-Type": kind, **headers})
    with urlopen(request, timeout=60) as answer:
        return bytes(answer.read())


def ask(node: str, path: str, body: Any = None, **more: str) -> Any:
    return json.loads(call(node, path, json.dumps(body).encode() if body else None, **more))


def fresh() -> Model:
    start = np.random.default_rng(0)
    sizes = {"hidden": (64, 32), "hidden bias": (32,), "out": (32, 10), "out bias": (10,)}
    return {name: (start.normal(size=size) * 0.15).astype(np.float32) for name, size in sizes.items()}


def forward(model: Model, rows: NDArray[np.float32]) -> tuple[NDArray[np.float32], NDArray[np.float32]]:
    hidden = np.maximum(rows @ model["hidden"] + model["hidden bias"], 0)
    out = np.exp(hidden @ model["out"] + model["out bias"])
    return hidden, out / out.sum(1, keepdims=True)


def train(model: Model, mine: NDArray[np.int64], epochs: int = 4, rate: float = 0.5) -> Model:
    for _ in range(epochs):
        for part in np.array_split(chance.permutation(mine), len(mine) // 16):
            rows, wanted = pictures[part], np.eye(10, dtype=np.float32)[digits[part]]
            hidden, out = forward(model, rows)
            off = (out - wanted) / len(part)
            back = (off @ model["out"].T) * (hidden > 0)
            steps = {"out": hidden.T @ off, "out bias": off.sum(0), "hidden": rows.T @ back, "hidden bias": back.sum(0)}
            model = {name: (values - rate * steps[name]).astype(np.float32) for name, values in model.items()}
    return model


def accuracy(model: Model) -> float:
    return float((forward(model, pictures[:TEST])[1].argmax(1) == digits[:TEST]).mean())


def fetch(node: str, content: Any) -> Model:
    return dict(load(call(node, f"{SESSION}/files/{content[0]['file']['file_id']}")))


def learn(name: str, node: str, mine: NDArray[np.int64]) -> None:
    """The trainer beside an edge: it knows nothing but its node."""
    version = ""
    while True:
        try:
            got = ask(node, ROLLOUT + "/version?wait=30s", **{"If-None-Match": f'"{version}"'})
            model = train(fetch(node, got["content"]), mine)
            version = got["version"]
            sent.setdefault(version, {})[name] = model, len(mine)
            call(node, f"{ROLLOUT}/updates?base={version}&examples={len(mine)}", save(model))
        except HTTPError as refused:
            if refused.code not in (304, 404, 503):  # nothing new; nothing yet; not here while the link is cut
                print(name, refused, refused.read().decode(), flush=True)
            time.sleep(0.1)


def cut(up: bool) -> None:
    for edge in (1, 2, 3):
        call(os.environ["CAUSEWAY_CONTROL"], f"/links/edge-{edge}", json.dumps({"up": up}).encode(), "PUT")


def main() -> None:
    node = EDGES[-1]
    ask(node, SPACE + "/sessions", {"id": "rollout:digits", "order": "chat"})
    file = json.loads(call(node, SESSION + "/files", save(fresh())))
    plan = {"steps": [{"share": 100, "hold": "100ms"}], "silent": True, "learn": {"updates": 7, "within": "1m"}}
    ask(node, ROLLOUT, {"content": [{"type": "file", "file": {"file_id": file["id"]}}], **plan}, method="PUT")
    by_digit = np.array_split(TEST + np.argsort(digits[TEST:], kind="stable"), 2 * len(EDGES))
    dealt = chance.permutation(2 * len(EDGES))
    for i, edge in enumerate(EDGES):
        mine = np.concatenate([by_digit[dealt[2 * i]], by_digit[dealt[2 * i + 1]]])
        threading.Thread(target=learn, args=(f"edge-{i + 1}", edge, mine), daemon=True).start()

    version, best = "", 0.0
    for count in range(ROUNDS):
        while (newest := ask(node, ROLLOUT)["versions"][0])["id"] == version:
            time.sleep(0.1)
        version = newest["id"]
        model = fetch(node, ask(node, f"{SESSION}/messages/{version}")["content"])
        learned = newest.get("learned", {"by": []})
        if learned["by"]:
            updates = [sent[learned["from"]][edge] for edge in learned["by"]]
            theirs = aggregate([([update[name] for name in model], examples) for update, examples in updates])
            for name, mean in zip(model, theirs, strict=True):
                assert np.abs(model[name] - mean).max() < 1e-6, f"{name} of {version} is not what Flower makes of it"
        best = max(best, accuracy(model))
        print(f"version {count} of {len(learned['by'])} edges: {accuracy(model):.3f}", flush=True)
        if count in (CUT.start, CUT.stop):
            cut(up=count == CUT.stop)
    assert best >= WANTED, f"accuracy {best:.3f}, want {WANTED}"


if __name__ == "__main__":
    main()
