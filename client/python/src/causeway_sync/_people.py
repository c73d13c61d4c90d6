"""Memories, visits and sites, as steps that either client carries out. See docs/develop/people-who-move.md."""

from typing import Literal, NotRequired, TypedDict, cast
from urllib.parse import quote

from ._core import Call, Core, Steps
from ._session import SessionCalls, path_of, with_query


class MemorySource(TypedDict):
    """The message that a memory copies."""

    session: str
    message: str
    role: str
    at: str


class Memory(TypedDict):
    """A message that is pinned for its person."""

    id: str
    text: str
    source: MemorySource
    left_out: NotRequired[bool]  # the model does not get it, because her memories exceed the limit


class SiteCopy(TypedDict):
    """Whether an edge has a write."""

    node: str
    site: NotRequired[str]
    state: Literal["stored", "not_yet", "unknown"]


def duration(seconds: float) -> str:
    return f"{round(seconds * 1000)}ms"


def memories(core: Core, space: str, user: str | None) -> Steps[list[Memory]]:
    reply = yield from core.call(Call("GET", with_query(path_of(space, "", "memories"), {"user": user})))
    return cast(list[Memory], reply.value["memories"])


def forget(core: Core, space: str, user: str | None, memory: str) -> Steps[None]:
    path = with_query(f"{path_of(space, '', 'memories')}/{quote(memory, safe='')}", {"user": user})
    yield from core.call(Call("DELETE", path, headers={"Causeway-Actor": core.actor}))


def end_visit(core: Core, space: str, wait: float) -> Steps[bool]:
    reply = yield from core.call(Call("DELETE", with_query(path_of(space, "", "visit"), {"wait": duration(wait)})))
    return bool(reply.value["deleted"])


def sites(calls: SessionCalls, version: str | None, site: str | None, wait: float) -> Steps[list[SiteCopy]]:
    query = {"version": version, "site": site, "wait": duration(wait)}
    status: dict[str, list[SiteCopy]] = yield from calls.ask("GET", "status", query=query)
    return status["sites"]
