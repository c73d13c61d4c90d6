"""Keeps the state of LangGraph's graphs in causeway: a thread is a session, and goes on at any node."""

import secrets
from collections.abc import AsyncIterator, Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from types import EllipsisType
from typing import Any, Concatenate

from langchain_core.messages import BaseMessage
from langchain_core.runnables import RunnableConfig, ensure_config
from langgraph.checkpoint.base import (
    BaseCheckpointSaver,
    ChannelVersions,
    Checkpoint,
    CheckpointMetadata,
    CheckpointTuple,
    DeltaChannelHistory,
)
from langgraph.checkpoint.serde.base import SerializerProtocol

from ._async_client import AsyncClient
from ._both import Both
from ._client import Client
from ._core import Steps
from ._errors import AmbiguousResume, StaleResume, UnmergedChannels
from ._graph_handler import GraphHandler
from ._homes import Home, Homes
from ._model_headers import http_clients
from ._saver import SaverSteps
from ._store import CausewayStore as CausewayStore
from ._threads.link import Link
from ._threads.merge import Conflict, Rules
from ._threads.pool import Pool
from ._threads.publishing import published
from ._threads.start import caller_of, noting_caller, with_channels
from ._threads.values import is_plain
from ._threads.writer import Task
from ._tool_claims import ToolClaims

__all__ = [
    "AmbiguousResume",
    "CausewaySaver",
    "CausewayStore",
    "Conflict",
    "GraphHandler",
    "StaleResume",
    "ToolClaims",
    "UnmergedChannels",
    "published",
]

type Method[**P, T] = Callable[Concatenate[SaverSteps, P], Steps[T]]


def _thread(config: RunnableConfig) -> object:
    return config["configurable"]["thread_id"]


class CausewaySaver(BaseCheckpointSaver[str]):
    """A checkpoint saver: ``builder.compile(checkpointer=CausewaySaver(client))``.

    It works with ``invoke`` and ``ainvoke``, with either kind of client. Thread T is the session ``prefix + T``. A new
    thread gets the ``labels``, which may depend on T, and expires after ``ttl``, such as "720h", without a write.

    The channel named by ``messages`` is the session's conversation. By default that is "messages", but with a ``serde``
    of another class, which may encrypt, it is none. After a cut, other channels merge by the reducers of the graph that
    reads them, or by those in ``channels``, or else get the value that ``on_conflict`` returns. A run that would drop a
    reducer's updates raises `UnmergedChannels`.

    With a ``secret``, checkpoints are signed, so that others who may write to the session cannot make any. ``publish``
    gets a new message and the nodes that run next, and says whether the message goes into the conversation now.

    With ``keep_approvals``, a run that waits at an interrupt lasts until somebody decides: `GraphHandler` answers
    further messages afterwards, and `ToolClaims` does not give up an approved call while the core is away.
    """

    def __init__(
        self,
        client: Client | AsyncClient,
        *,
        space: str | None = None,
        serde: SerializerProtocol | None = None,
        labels: Mapping[str, str] | Callable[[str], Mapping[str, str]] | None = None,
        ttl: str | None = None,
        prefix: str = "lg:",
        messages: str | EllipsisType | None = ...,
        channels: Mapping[str, Any] | None = None,
        on_conflict: Callable[[Conflict], Any] | None = None,
        secret: str = "",
        publish: Callable[[BaseMessage, Sequence[str]], bool] = published,
        keep_approvals: bool = False,
    ) -> None:
        super().__init__(serde=serde)
        if isinstance(messages, EllipsisType):
            messages = "messages" if is_plain(self.serde) else None
        self._rules = Rules(messages, {} if channels is None else channels, on_conflict, publish, keep_approvals)
        self._both = Both(client)
        space = self._both.core.space_or(space)
        self._homes = homes = Homes(self._both.core, space, {"kind": "langgraph"}, ttl, prefix, doubted=1)

        def link(id: str) -> Link:
            own = labels(id) if callable(labels) else labels or {}
            return Link(Home(replace(homes, labels={**own, **homes.labels}), id), secret.encode())

        self._pool = Pool(self._both, link)

    def __init_subclass__(cls, **kwargs: Any) -> None:
        super().__init_subclass__(**kwargs)
        for name in ("get_tuple", "aget_tuple"):
            if (method := getattr(cls, name)) is not getattr(CausewaySaver, name):
                setattr(cls, name, noting_caller(method))

    def model_options(self) -> dict[str, Any]:
        """Options for a ``ChatOpenAI`` that asks a node: ``ChatOpenAI(base_url=…, **saver.model_options())``.

        The node then stores no request, and the model gets the thread's pins also after the graph has trimmed them.
        """

        def find_home() -> Home | None:
            thread = ensure_config().get("configurable", {}).get("thread_id")
            return None if thread is None else Home(self._homes, str(thread))

        return http_clients(self._both, find_home)

    def _run[**P, T](self, thread: object, method: Method[P, T], /, *args: P.args, **kwargs: P.kwargs) -> T:
        """Takes an id of any type, such as a UUID. As with LangGraph's own savers, its text is what counts."""
        return self._pool.run(str(thread), lambda link: method(self._steps(link), *args, **kwargs))

    async def _arun[**P, T](self, thread: object, method: Method[P, T], /, *args: P.args, **kwargs: P.kwargs) -> T:
        return await self._pool.run_async(str(thread), lambda link: method(self._steps(link), *args, **kwargs))

    def _steps(self, link: Link) -> SaverSteps:
        return SaverSteps(link, self.serde, self._rules)

    def _ids(self, config: RunnableConfig | None) -> Steps[Sequence[object]]:
        if config and "thread_id" in config["configurable"]:
            return [_thread(config)]
        return (yield from self._homes.ids())

    def get_tuple(self, config: RunnableConfig) -> CheckpointTuple | None:
        return self._run(_thread(config), SaverSteps.get, with_channels(config), caller_of(config))

    async def aget_tuple(self, config: RunnableConfig) -> CheckpointTuple | None:
        return await self._arun(_thread(config), SaverSteps.get, with_channels(config), caller_of(config))

    def list(
        self,
        config: RunnableConfig | None,
        *,
        filter: dict[str, Any] | None = None,
        before: RunnableConfig | None = None,
        limit: int | None = None,
    ) -> Iterator[CheckpointTuple]:
        for id in self._both.run(self._ids(config)):
            if limit is not None and limit <= 0:
                return
            found = self._run(id, SaverSteps.search, config, filter or {}, before, limit)
            limit = None if limit is None else limit - len(found)
            yield from found

    async def alist(
        self,
        config: RunnableConfig | None,
        *,
        filter: dict[str, Any] | None = None,
        before: RunnableConfig | None = None,
        limit: int | None = None,
    ) -> AsyncIterator[CheckpointTuple]:
        for id in await self._both.run_async(self._ids(config)):
            if limit is not None and limit <= 0:
                return
            found = await self._arun(id, SaverSteps.search, config, filter or {}, before, limit)
            limit = None if limit is None else limit - len(found)
            for one in found:
                yield one

    def put(
        self,
        config: RunnableConfig,
        checkpoint: Checkpoint,
        metadata: CheckpointMetadata,
        new_versions: ChannelVersions,
    ) -> RunnableConfig:
        return self._run(_thread(config), SaverSteps.put, config, checkpoint, metadata, new_versions)

    async def aput(
        self,
        config: RunnableConfig,
        checkpoint: Checkpoint,
        metadata: CheckpointMetadata,
        new_versions: ChannelVersions,
    ) -> RunnableConfig:
        return await self._arun(_thread(config), SaverSteps.put, config, checkpoint, metadata, new_versions)

    def put_writes(
        self, config: RunnableConfig, writes: Sequence[tuple[str, Any]], task_id: str, task_path: str = ""
    ) -> None:
        self._run(_thread(config), SaverSteps.put_writes, config, Task(task_id, task_path, tuple(writes)))

    async def aput_writes(
        self, config: RunnableConfig, writes: Sequence[tuple[str, Any]], task_id: str, task_path: str = ""
    ) -> None:
        await self._arun(_thread(config), SaverSteps.put_writes, config, Task(task_id, task_path, tuple(writes)))

    def delete_thread(self, thread_id: str) -> None:
        self._run(thread_id, SaverSteps.delete)

    async def adelete_thread(self, thread_id: str) -> None:
        await self._arun(thread_id, SaverSteps.delete)

    def delete_for_runs(self, run_ids: Sequence[str]) -> None:
        for id in self._both.run(self._ids(None)) if run_ids else ():
            self._run(id, SaverSteps.delete_runs, run_ids)

    async def adelete_for_runs(self, run_ids: Sequence[str]) -> None:
        for id in await self._both.run_async(self._ids(None)) if run_ids else ():
            await self._arun(id, SaverSteps.delete_runs, run_ids)

    def copy_thread(self, source_thread_id: str, target_thread_id: str) -> None:
        self._run(target_thread_id, SaverSteps.copy, *self._run(source_thread_id, SaverSteps.export))

    async def acopy_thread(self, source_thread_id: str, target_thread_id: str) -> None:
        await self._arun(target_thread_id, SaverSteps.copy, *await self._arun(source_thread_id, SaverSteps.export))

    def prune(self, thread_ids: Sequence[str], *, strategy: str = "keep_latest") -> None:
        for id in thread_ids:
            self._run(id, SaverSteps.prune, strategy)

    async def aprune(self, thread_ids: Sequence[str], *, strategy: str = "keep_latest") -> None:
        for id in thread_ids:
            await self._arun(id, SaverSteps.prune, strategy)

    def get_delta_channel_history(
        self, *, config: RunnableConfig, channels: Sequence[str]
    ) -> Mapping[str, DeltaChannelHistory]:
        return self._run(_thread(config), SaverSteps.history, config, channels)

    async def aget_delta_channel_history(
        self, *, config: RunnableConfig, channels: Sequence[str]
    ) -> Mapping[str, DeltaChannelHistory]:
        return await self._arun(_thread(config), SaverSteps.history, config, channels)

    def branches(self, config: RunnableConfig) -> Sequence[CheckpointTuple]:
        """The last checkpoint of each branch of a thread, as it was written, the latest first.

        There are several after time travel, and after a cut until the next run has stored the merged state.
        """
        return self._run(_thread(config), SaverSteps.branches, config)

    async def abranches(self, config: RunnableConfig) -> Sequence[CheckpointTuple]:
        return await self._arun(_thread(config), SaverSteps.branches, config)

    def get_next_version(self, current: str | None, channel: None) -> str:
        """Versions that are made at two sites at the same time differ."""
        number = int(str(current).partition(".")[0]) if current is not None else 0
        return f"{number + 1:032}.{secrets.token_hex(4)}"
