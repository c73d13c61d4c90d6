"""Packs and compares the vectors of a LangGraph store. It does no IO."""

import base64
import math
import struct
from collections.abc import Sequence
from typing import TypedDict


class Embedding(TypedDict):
    """The vectors of an item, and what made them."""

    model: str
    dims: int
    fields: list[str]
    vectors: list[str]


def unit(vector: Sequence[float], dims: int) -> list[float]:
    """Checks what an embedding function gave, and scales it to the length 1. A vector of zeros stays as it is."""
    if len(vector) != dims:
        raise ValueError(f'the embedding function gave a vector of {len(vector)} numbers, but index["dims"] is {dims}')
    length = math.hypot(*vector)
    if not math.isfinite(length):
        raise ValueError("the embedding function gave a number that is not finite")
    return [float(number) / (length or 1) for number in vector]


def pack(vector: Sequence[float]) -> str:
    return base64.b64encode(struct.pack(f"<{len(vector)}f", *vector)).decode()


def similarity(query: Sequence[float], packed: str) -> float:
    """The cosine between two vectors of the length 1."""
    return math.sumprod(query, struct.unpack(f"<{len(query)}f", base64.b64decode(packed)))
