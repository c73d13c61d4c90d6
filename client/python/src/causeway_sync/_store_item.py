"""An item of a LangGraph store as it is stored. _store_records.py describes the members."""

from typing import Any, Literal, NotRequired, TypedDict

from ._store_vectors import Embedding

Json = dict[str, Any]


class Record(TypedDict):
    """An item with its vectors. A record is written as a whole, and has no value if the item was deleted."""

    key: str
    value: Json | None
    created_at: str
    updated_at: str
    index: NotRequired[list[str] | Literal[False]]
    embedding: NotRequired[Embedding]
    ttl: NotRequired[float]
    expires_at: NotRequired[str]
    id: NotRequired[str]
    replaces: NotRequired[list[str]]
    rivals: NotRequired[list[Record]]
