"""What `langgraph.CausewaySaver` does, as steps that both kinds of client carry out; see `_core`."""

from __future__ import annotations

import threading
from collections import OrderedDict
from collections.abc import Iterator, Sequence
from collections.abc import Set as AbstractSet
from typing import Any, cast

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import (
    WRITES_IDX_MAP,
    ChannelVersions,
    Checkpoint,
    CheckpointMetadata,
    CheckpointTuple,
    DeltaChannelHistory,
    get_checkpoint_id,
    get_checkpoint_metadata,
)
from langgraph.checkpoint.serde.base import SerializerProtocol

from ._checkpoints import Content, Place, Record, Thread, messages, pack, place_of, unpack
from ._core import Steps
from ._errors import Problem
from ._homes import MISSING, Home, Homes

MOST_KEPT = 64 << 20  # characters of threads that are remembered


class Threads:
    """The sessions that hold threads, and what was read of them."""

    def __init__(self, homes: Homes) -> None:
        self.homes = homes
        self.threads: OrderedDict[str, tuple[Home, Thread]] = OrderedDict()  # the one used last at the end
        self.lock = threading.RLock()  # guards the threads; never held while a node is asked

    def get(self, given: object) -> tuple[Home, Thread]:
        """Takes an id of any type, such as a UUID. As with LangGraph's own savers, its text is what counts."""
        id = str(given)
        with self.lock:
            if id not in self.threads:
                self.threads[id] = Home(self.homes, id), Thread()
            self.threads.move_to_end(id)
            while len(self.threads) > 1 and sum(thread.size for _, thread in self.threads.values()) > MOST_KEPT:
                self.threads.popitem(last=False)
            return self.threads[id]

    def read(self, id: str) -> Steps[Thread]:
        """Reads what is new in a thread."""
        home, thread = self.get(id)
        calls = yield from home.locate()
        while True:
            since = thread.since
            try:
                page = yield from calls.changes(since)
            except Problem as problem:
                if since and problem.code == "version_away":  # the node cannot tell what was read, and may lack it
                    with self.lock:
                        thread.since = ""
                    continue
                if problem.code not in MISSING:
                    raise
                with self.lock:
                    thread.reset()
                return thread
            with self.lock:
                if thread.take(since, page) and not page["changes"]:  # pages are bounded in bytes too
                    return thread

    def store(self, id: str, role: str, content: Content) -> Steps[None]:
        home, _ = self.get(id)
        for batch in messages(role, content):
            yield from home.append(batch)


class SaverSteps:
    """The methods of a checkpoint saver."""

    def __init__(self, threads: Threads, serde: SerializerProtocol) -> None:
        self.threads, self.serde = threads, serde

    def get(self, config: RunnableConfig) -> Steps[CheckpointTuple | None]:
        id, ns = _place(config)
        thread = yield from self.threads.read(id)
        with self.threads.lock:
            found = {key: record for key, record in thread.checkpoints().items() if key[0] == ns}
            wanted = get_checkpoint_id(config) or max((key[1] for key in found), default="")
            return self._tuple(id, thread, found[ns, wanted]) if (ns, wanted) in found else None

    def history(self, config: RunnableConfig, channels: Sequence[str]) -> Steps[dict[str, DeltaChannelHistory]]:
        """What a DeltaChannel is built of: its last stored value, and the writes since, the oldest first."""
        id, ns = _place(config)
        thread = yield from self.threads.read(id)
        found: dict[str, DeltaChannelHistory] = {channel: {"writes": []} for channel in channels}
        with self.threads.lock:
            checkpoints = thread.checkpoints()
            last = get_checkpoint_id(config) or max((one for space, one in checkpoints if space == ns), default="")
            missing = set(channels)
            while missing and (ns, last) in checkpoints:
                last = thread.whole(checkpoints[ns, last])["parent"]
                if (ns, last) not in checkpoints:
                    break
                for task, channel, blob in reversed(thread.writes((ns, last))):
                    if channel in missing:
                        found[channel]["writes"].append((task, channel, self._load(blob)))
                values = thread.values(checkpoints[ns, last])
                for channel in missing & values.keys():
                    found[channel]["seed"] = self._load(values[channel])
                missing -= values.keys()
        for one in found.values():
            one["writes"].reverse()
        return found

    def branches(self, config: RunnableConfig) -> Steps[list[CheckpointTuple]]:
        id, ns = _place(config)
        thread = yield from self.threads.read(id)
        with self.threads.lock:
            own = {one: record for (space, one), record in thread.checkpoints().items() if space == ns}
            ends = own.keys() - {thread.whole(record)["parent"] for record in own.values()}
            return [self._tuple(id, thread, own[one]) for one in sorted(ends, reverse=True)]

    def _tuple(self, id: str, thread: Thread, record: Record) -> CheckpointTuple:
        content, load = thread.whole(record), self._load
        ns, writes = content["ns"], thread.writes(place_of(record))
        checkpoint: Checkpoint = load(content["checkpoint"])
        checkpoint["channel_versions"] = content["versions"]
        checkpoint["channel_values"] = {channel: load(blob) for channel, blob in thread.values(record).items()}
        return CheckpointTuple(
            config=_config(id, ns, content["id"]),
            checkpoint=checkpoint,
            metadata=load(content["metadata"]),
            parent_config=_config(id, ns, content["parent"]) if content["parent"] else None,
            pending_writes=[(task, channel, load(blob)) for task, channel, blob in writes],
        )

    def _load(self, blob: dict[str, str]) -> Any:
        return self.serde.loads_typed(unpack(blob))

    def _dump(self, value: Any) -> dict[str, str]:
        return pack(self.serde.dumps_typed(value))

    def list(
        self,
        config: RunnableConfig | None,
        filter: dict[str, Any] | None,
        before: RunnableConfig | None,
        limit: int | None,
    ) -> Steps[list[CheckpointTuple]]:
        given = config["configurable"] if config else {}
        ids = [str(given["thread_id"])] if "thread_id" in given else (yield from self.threads.homes.ids())
        last = get_checkpoint_id(before) if before else None
        found: list[CheckpointTuple] = []
        for id in ids:
            thread = yield from self.threads.read(id)
            with self.threads.lock:
                for (ns, one), record in sorted(
                    thread.checkpoints().items(), key=lambda item: item[0][1], reverse=True
                ):
                    if limit is not None and len(found) >= limit:
                        return found
                    if ns != given.get("checkpoint_ns", ns) or one != (given.get("checkpoint_id") or one):
                        continue
                    if last and one >= last:
                        continue
                    metadata = self._metadata(thread, record)
                    if all(metadata.get(name) == value for name, value in (filter or {}).items()):
                        found.append(self._tuple(id, thread, record))
        return found

    def put(
        self,
        config: RunnableConfig,
        checkpoint: Checkpoint,
        metadata: CheckpointMetadata,
        new_versions: ChannelVersions,
    ) -> Steps[RunnableConfig]:
        id, ns = _place(config)
        values = checkpoint["channel_values"]
        rest = {name: value for name, value in checkpoint.items() if name not in ("channel_values", "channel_versions")}
        content = {
            "ns": ns,
            "id": checkpoint["id"],
            "parent": get_checkpoint_id(config),
            "checkpoint": self._dump(rest),
            "versions": checkpoint["channel_versions"],
            "metadata": self._dump(get_checkpoint_metadata(config, metadata)),
            "values": {
                channel: [version, self._dump(values[channel]) if channel in values else None]
                for channel, version in new_versions.items()
            },
        }
        yield from self.threads.store(id, "checkpoint", content)
        return _config(id, ns, checkpoint["id"])

    def put_writes(
        self, config: RunnableConfig, writes: Sequence[tuple[str, Any]], task_id: str, task_path: str
    ) -> Steps[None]:
        id, ns = _place(config)
        stored = [[WRITES_IDX_MAP.get(name, at), name, self._dump(value)] for at, (name, value) in enumerate(writes)]
        content = {"ns": ns, "id": get_checkpoint_id(config), "task": task_id, "path": task_path, "writes": stored}
        yield from self.threads.store(id, "writes", content)

    def delete(self, id: str) -> Steps[None]:
        home, thread = self.threads.get(id)
        calls = yield from home.locate()
        try:
            yield from calls.ask("DELETE")
        except Problem as problem:
            if problem.code not in MISSING:
                raise
        with self.threads.lock:
            thread.reset()

    def copy(self, source: str, target: str) -> Steps[None]:
        thread = yield from self.threads.read(source)
        with self.threads.lock:
            records = sorted(thread.records.values(), key=lambda record: record.stamp)
            stored = [(one.role, thread.whole(one)) for one in records]
        for role, content in stored:
            yield from self.threads.store(target, role, content)

    def delete_runs(self, run_ids: Sequence[str]) -> Steps[None]:
        runs = {str(run) for run in run_ids}
        for id in (yield from self.threads.homes.ids()) if run_ids else ():
            thread = yield from self.threads.read(id)
            with self.threads.lock:
                found = thread.checkpoints().items()
                gone = {place for place, record in found if str(self._metadata(thread, record).get("run_id")) in runs}
            yield from self._drop(id, gone)

    def prune(self, ids: Sequence[str], strategy: str) -> Steps[None]:
        if strategy not in ("keep_latest", "delete"):
            raise ValueError(f"strategy is {strategy!r}, want keep_latest or delete")
        for id in ids:
            if strategy == "delete":
                yield from self.delete(id)
                continue
            thread = yield from self.threads.read(id)
            with self.threads.lock:
                latest = {ns: (ns, one) for ns, one in sorted(thread.checkpoints())}
                kept = {place for last in latest.values() for place in self._needed(thread, last)}
                gone = thread.checkpoints().keys() - kept
            yield from self._drop(id, gone)

    def _needed(self, thread: Thread, place: Place) -> Iterator[Place]:
        """A checkpoint and those before it of which a DeltaChannel is built: back to where its value is stored."""
        yield place
        checkpoints = thread.checkpoints()
        record = checkpoints[place]
        missing = set(self._metadata(thread, record).get("counters_since_delta_snapshot", ()))
        missing -= thread.values(record).keys()
        while missing:
            place = place[0], thread.whole(record)["parent"]
            if place not in checkpoints:
                return
            record = checkpoints[place]
            missing -= thread.values(record).keys()
            yield place

    def _metadata(self, thread: Thread, record: Record) -> dict[str, Any]:
        found: dict[str, Any] = self._load(thread.whole(record)["metadata"])
        return found

    def _drop(self, id: str, gone: AbstractSet[Place]) -> Steps[None]:
        """Deletes checkpoints of a thread and the writes behind them."""
        home, thread = self.threads.get(id)
        calls = yield from home.locate()
        with self.threads.lock:
            again, messages = thread.without(gone)
        for content in again:
            yield from self.threads.store(id, "checkpoint", content)
        for message in messages:
            try:
                yield from calls.ask("DELETE", "messages", message)
            except Problem as problem:
                if problem.code != "message_redacted":
                    raise


def _place(config: RunnableConfig) -> tuple[str, str]:
    """Thread and namespace."""
    given = config["configurable"]
    return str(given["thread_id"]), given.get("checkpoint_ns", "")


def _config(thread: str, ns: str, id: str) -> RunnableConfig:
    return cast(RunnableConfig, {"configurable": {"thread_id": thread, "checkpoint_ns": ns, "checkpoint_id": id}})
