"""Keeps the state of LangGraph's graphs in causeway: a thread is a session, and goes on at any node."""

from __future__ import annotations

import random
from collections.abc import AsyncIterator, Iterator, Mapping, Sequence
from typing import Any

from langchain_core.runnables import RunnableConfig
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
from ._homes import Homes
from ._saver import SaverSteps, Threads
from ._store import CausewayStore as CausewayStore


class CausewaySaver(BaseCheckpointSaver[str]):
    """A checkpoint saver: ``builder.compile(checkpointer=CausewaySaver(client))``.

    It works with ``invoke`` and ``ainvoke``, whatever kind the client is of. Thread T is the session ``lg:T``. What was
    read of a thread is remembered, so that only what is new is asked for. A new thread gets the ``labels``, and expires
    after ``ttl``, such as "720h", without a write.
    """

    def __init__(
        self,
        client: Client | AsyncClient,
        *,
        space: str = "default",
        serde: SerializerProtocol | None = None,
        labels: Mapping[str, str] | None = None,
        ttl: str | None = None,
    ) -> None:
        super().__init__(serde=serde)
        self._both = Both(client)
        self._threads = Threads(
            Homes(self._both.core, space, {**(labels or {}), "kind": "langgraph"}, ttl, "lg:", doubted=1)
        )

    @property
    def _steps(self) -> SaverSteps:
        return SaverSteps(self._threads, self.serde)

    def get_tuple(self, config: RunnableConfig) -> CheckpointTuple | None:
        return self._both.run(self._steps.get(config))

    async def aget_tuple(self, config: RunnableConfig) -> CheckpointTuple | None:
        return await self._both.run_async(self._steps.get(config))

    def list(
        self,
        config: RunnableConfig | None,
        *,
        filter: dict[str, Any] | None = None,
        before: RunnableConfig | None = None,
        limit: int | None = None,
    ) -> Iterator[CheckpointTuple]:
        yield from self._both.run(self._steps.list(config, filter, before, limit))

    async def alist(
        self,
        config: RunnableConfig | None,
        *,
        filter: dict[str, Any] | None = None,
        before: RunnableConfig | None = None,
        limit: int | None = None,
    ) -> AsyncIterator[CheckpointTuple]:
        for found in await self._both.run_async(self._steps.list(config, filter, before, limit)):
            yield found

    def put(
        self,
        config: RunnableConfig,
        checkpoint: Checkpoint,
        metadata: CheckpointMetadata,
        new_versions: ChannelVersions,
    ) -> RunnableConfig:
        return self._both.run(self._steps.put(config, checkpoint, metadata, new_versions))

    async def aput(
        self,
        config: RunnableConfig,
        checkpoint: Checkpoint,
        metadata: CheckpointMetadata,
        new_versions: ChannelVersions,
    ) -> RunnableConfig:
        return await self._both.run_async(self._steps.put(config, checkpoint, metadata, new_versions))

    def put_writes(
        self, config: RunnableConfig, writes: Sequence[tuple[str, Any]], task_id: str, task_path: str = ""
    ) -> None:
        self._both.run(self._steps.put_writes(config, writes, task_id, task_path))

    async def aput_writes(
        self, config: RunnableConfig, writes: Sequence[tuple[str, Any]], task_id: str, task_path: str = ""
    ) -> None:
        await self._both.run_async(self._steps.put_writes(config, writes, task_id, task_path))

    def delete_thread(self, thread_id: str) -> None:
        self._both.run(self._steps.delete(thread_id))

    async def adelete_thread(self, thread_id: str) -> None:
        await self._both.run_async(self._steps.delete(thread_id))

    def delete_for_runs(self, run_ids: Sequence[str]) -> None:
        self._both.run(self._steps.delete_runs(run_ids))

    async def adelete_for_runs(self, run_ids: Sequence[str]) -> None:
        await self._both.run_async(self._steps.delete_runs(run_ids))

    def copy_thread(self, source_thread_id: str, target_thread_id: str) -> None:
        self._both.run(self._steps.copy(source_thread_id, target_thread_id))

    async def acopy_thread(self, source_thread_id: str, target_thread_id: str) -> None:
        await self._both.run_async(self._steps.copy(source_thread_id, target_thread_id))

    def prune(self, thread_ids: Sequence[str], *, strategy: str = "keep_latest") -> None:
        self._both.run(self._steps.prune(thread_ids, strategy))

    async def aprune(self, thread_ids: Sequence[str], *, strategy: str = "keep_latest") -> None:
        await self._both.run_async(self._steps.prune(thread_ids, strategy))

    def get_delta_channel_history(
        self, *, config: RunnableConfig, channels: Sequence[str]
    ) -> Mapping[str, DeltaChannelHistory]:
        return self._both.run(self._steps.history(config, channels))

    async def aget_delta_channel_history(
        self, *, config: RunnableConfig, channels: Sequence[str]
    ) -> Mapping[str, DeltaChannelHistory]:
        return await self._both.run_async(self._steps.history(config, channels))

    def branches(self, config: RunnableConfig) -> Sequence[CheckpointTuple]:
        """The last checkpoint of each branch of a thread, the one that `get_tuple` gives first.

        There are several after it went on at sites that were apart, or was run again from an earlier checkpoint.
        """
        return self._both.run(self._steps.branches(config))

    async def abranches(self, config: RunnableConfig) -> Sequence[CheckpointTuple]:
        return await self._both.run_async(self._steps.branches(config))

    def get_next_version(self, current: str | None, channel: None) -> str:
        """Versions that are made at two sites at the same time differ."""
        number = int(str(current).partition(".")[0]) if current is not None else 0
        return f"{number + 1:032}.{random.random():.16f}"
