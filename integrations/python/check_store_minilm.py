"""Compares searches by meaning with LangGraph's InMemoryStore, with all-MiniLM-L6-v2, at an edge whose link is cut.

Needs a running `causeway dev`, and: pip install onnxruntime "tokenizers>=1" huggingface_hub
CAUSEWAY_EDGES and CAUSEWAY_CONTROL name the cluster's two edges and its control address.
"""

import time
from collections.abc import Sequence
from functools import cache
from uuid import uuid4

import numpy
import onnxruntime
from causeway_sync import Client
from causeway_sync.langgraph import CausewayStore
from huggingface_hub import hf_hub_download
from langgraph.store.base import IndexConfig, PutOp
from langgraph.store.memory import InMemoryStore
from tokenizers import Tokenizer

from conftest import EDGES, cut

MODEL = "Xenova/all-MiniLM-L6-v2"
PEOPLE = ["Ann", "Her son", "Her mother", "Her boss", "Her neighbour", "Her husband", "Her doctor", "Her best friend"]
FACTS = {
    "is allergic to nuts": "Which food is dangerous?",
    "cycles to work": "How do they commute?",
    "has two cats": "Any pets?",
    "plays the violin": "Who makes music?",
    "was born in March": "When is the birthday?",
    "speaks Portuguese": "Which languages?",
    "pays by credit card": "How is the bill settled?",
    "wears size 39 boots": "Which shoes fit?",
    "spends summers in Greece": "Where do they go on holiday?",
    "drinks espresso": "Tea or coffee?",
    "uses a wheelchair": "Are stairs a problem?",
    "reads crime novels": "Which book would be a good gift?",
    "returned a broken kettle": "Was a product faulty?",
    "grows tomatoes": "Who has a garden?",
    "runs marathons": "Which sport?",
}


def main() -> None:
    settings = Tokenizer.from_file(hf_hub_download(MODEL, "tokenizer.json"))
    settings.padding = None
    tokenizer = settings.compile()
    network = onnxruntime.InferenceSession(hf_hub_download(MODEL, "onnx/model.onnx"))
    asked: list[str] = []

    @cache
    def vector(text: str) -> list[float]:
        ids = numpy.array([tokenizer.encode(text).ids], dtype=numpy.int64)
        inputs = {"input_ids": ids, "attention_mask": numpy.ones_like(ids), "token_type_ids": numpy.zeros_like(ids)}
        return [float(number) for number in network.run(None, inputs)[0][0].mean(axis=0)]

    def embed(texts: Sequence[str]) -> list[list[float]]:
        asked.extend(texts)
        return [vector(text) for text in texts]

    index: IndexConfig = {"embed": embed, "dims": 384, "fields": ["text"]}
    namespace, texts = ("memories", uuid4().hex), [f"{who} {fact}." for who in PEOPLE for fact in FACTS]
    puts = [PutOp(namespace, text, {"text": text}) for text in texts]
    here, there = (CausewayStore(Client(edge), index=index, model=MODEL) for edge in EDGES)
    reference = InMemoryStore(index=index)
    reference.batch(puts)
    there.batch(puts[::2])
    end = time.monotonic() + 60
    while len(here.search(namespace, limit=len(puts))) < len(puts[::2]):
        assert time.monotonic() < end, "the memories have not reached the first edge"
        time.sleep(0.1)
    with cut("links/edge-1"):
        here.batch(puts[1::2])
        asked.clear()
        worst = 0.0
        for query in FACTS.values():
            got, want = here.search(namespace, query=query), reference.search(namespace, query=query)
            assert [item.key for item in got] == [item.key for item in want], query
            worst = max(worst, *(abs((a.score or 0) - (b.score or 0)) for a, b in zip(got, want, strict=True)))
            print(f"{query:35}{got[0].key}")
        assert set(asked) == set(FACTS.values()), "stored vectors were made again"
        assert len(there.search(namespace, limit=len(puts))) == len(puts[::2]), "the link was not cut"
    print(f"{len(puts)} memories, {len(FACTS)} queries: the same top 10; scores differ by at most {worst:.0e}")


if __name__ == "__main__":
    main()
