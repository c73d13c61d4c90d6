"""Decides which texts a LangGraph store embeds, and scores items. The caller runs the embedding function."""

from collections.abc import Generator, Sequence
from dataclasses import dataclass
from typing import Any

from langgraph.store.base import IndexConfig, ensure_embeddings, get_text_at_path

from ._store_cache import Cache
from ._store_item import Record
from ._store_vectors import Embedding, pack, similarity, unit

TEXTS_AT_ONCE = 96  # in one call of the embedding function


@dataclass(frozen=True)
class Embed:
    """Embed a query, or a list of documents; sent back is what the embedding function gave."""

    index: Index
    texts: str | list[str]

    def run(self) -> object:
        by = self.index.embeddings
        return by.embed_query(self.texts) if isinstance(self.texts, str) else by.embed_documents(self.texts)

    async def run_async(self) -> object:
        by = self.index.embeddings
        return await (by.aembed_query(self.texts) if isinstance(self.texts, str) else by.aembed_documents(self.texts))


class Index:
    """An embedding model, and the fields that the model is given."""

    def __init__(self, config: IndexConfig, model: str | None) -> None:
        embed, dims = config.get("embed"), config.get("dims")
        if not isinstance(dims, int) or dims < 1:
            raise ValueError(f'index["dims"] is {dims!r}, want how many numbers a vector has')
        names = (model, embed, getattr(embed, "model", None), getattr(embed, "model_name", None))
        self.embeddings = ensure_embeddings(embed)
        self._model = next((name for name in names if isinstance(name, str)), "")
        self._dims, self._fields = dims, paths(config.get("fields") or ["$"])
        self._cache: Cache[str] = Cache()  # packed vectors by text

    def fits(self, record: Record) -> bool:
        """Whether the record has the vectors that this index would make."""
        has, fields = record.get("embedding"), self._fields_of(record)
        if has is None:
            return not fields
        return (has["model"], has["dims"], has["fields"]) == (self._model, self._dims, fields)

    def embedded(self, records: Sequence[Record]) -> Generator[Embed, Any, list[Record]]:
        """The records with vectors that fit."""
        texts = {
            at: [text for field in self._fields_of(record) for text in get_text_at_path(record["value"], field)]
            for at, record in enumerate(records)
            if not self.fits(record)
        }
        vectors = {text: self._cache.get(text) or "" for own in texts.values() for text in own}
        lacking = [text for text, vector in vectors.items() if not vector]
        for start in range(0, len(lacking), TEXTS_AT_ONCE):
            lot = lacking[start : start + TEXTS_AT_ONCE]
            made = yield Embed(self, lot)
            if len(made) != len(lot):
                raise ValueError(f"the embedding function gave {len(made)} vectors for {len(lot)} texts")
            for text, vector in zip(lot, made, strict=True):
                vectors[text] = pack(unit(vector, self._dims))
                self._cache.put(text, vectors[text], len(text) + len(vectors[text]))
        done = list(records)
        for at, own in texts.items():
            fields, packed = self._fields_of(done[at]), [vectors[text] for text in own]
            embedding = Embedding(model=self._model, dims=self._dims, fields=fields, vectors=packed)
            done[at] = {**done[at], "embedding": embedding}
        return done

    def scores(self, query: str, records: Sequence[Record]) -> Generator[Embed, Any, list[float | None]]:
        """For each record the similarity of its nearest vector, or None if the record has no vector."""
        wanted = unit((yield Embed(self, query)), self._dims)
        vectors = (
            one["embedding"]["vectors"] if "embedding" in one else [] for one in (yield from self.embedded(records))
        )
        return [max((similarity(wanted, vector) for vector in own), default=None) for own in vectors]

    def _fields_of(self, record: Record) -> list[str]:
        return [] if record["value"] is None else record.get("index", self._fields) or []


def paths(given: object) -> list[str]:
    if not isinstance(given, list | tuple) or not all(isinstance(path, str) for path in given):
        raise TypeError(f'the fields to index are {given!r}, want a list such as ["text"]')
    return list(given)
