"""The request and the answer of a search. docs/develop/search.md has the rules."""

from datetime import UTC, datetime
from typing import Literal, NotRequired, TypedDict


class SearchOptions(TypedDict, total=False):
    """The fields beside the query. A datetime without a time zone is local time."""

    match: Literal["all", "any"]
    order: Literal["recent", "relevance"]
    label: str | None
    session: str | None
    roles: list[str] | None
    except_roles: list[str] | None
    from_: datetime | str | None
    until: datetime | str | None
    around: int
    limit: int
    after: str | None


class SearchNeighbour(TypedDict):
    """A message beside a hit, with its first 500 characters."""

    message: str
    role: str
    at: str
    text: str


class SearchHit(TypedDict):
    """A message that has a term of the query."""

    session: str
    message: NotRequired[str]  # absent for a tool's result that no message has asked for
    role: str
    at: str
    score: float
    snippet: str  # as it was written: escape it for HTML and terminals
    ranges: list[list[int]]  # each [start, end] is the match snippet[start:end]
    before: NotRequired[list[SearchNeighbour]]
    after: NotRequired[list[SearchNeighbour]]


class SearchPage(TypedDict):
    """One page of a search. A page before the end may have no hits."""

    hits: list[SearchHit]
    next: NotRequired[str]
    complete: bool
    omitted: NotRequired[list[str]]  # why text was not searched, such as "history_away"


def search_body(query: str, options: SearchOptions) -> dict[str, object]:
    return {
        name.removesuffix("_"): value.astimezone(UTC).isoformat() if isinstance(value, datetime) else value
        for name, value in {"query": query, **options}.items()
        if value is not None
    }
