"""The store of LangGraph: see docs/integrate/langgraph.md."""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from langgraph.store.base import BaseStore, IndexConfig, Item, Op, PutOp, Result, TTLConfig

from ._async_client import AsyncClient
from ._both import Both
from ._client import Client
from ._store_index import Embed, Index
from ._store_ops import Operations, Plan
from ._store_records import Namespace
from ._store_sessions import Sessions


class CausewayStore(BaseStore):
    """Memory that threads share: ``builder.compile(store=CausewayStore(client))``.

    Namespace ``("users", "ann")`` is the session ``lgs:users.ann``. With ``index`` the store searches by meaning.
    ``model`` names the embedding model, so that vectors of different models are never compared. A new namespace gets
    the ``labels``, which may be a function of the namespace. A ``ttl`` such as "720h" has a whole namespace expire
    after so long without a write; LangGraph's ``TTLConfig`` has single items expire. Without a ``ttl`` nothing
    expires, whatever the node's ``session_ttl``.
    """

    supports_ttl = True

    def __init__(
        self,
        client: Client | AsyncClient,
        *,
        space: str | None = None,
        index: IndexConfig | None = None,
        model: str | None = None,
        labels: Mapping[str, str] | Callable[[Namespace], Mapping[str, str]] | None = None,
        ttl: str | TTLConfig | None = None,
    ) -> None:
        if isinstance(ttl, dict):
            if ttl.get("sweep_interval_minutes"):
                raise ValueError("sweep_interval_minutes is not supported: call sweep_ttl() from a job of your own")
            self.ttl_config, ttl = ttl, None
        elif not isinstance(ttl, str | None):
            raise TypeError(f'ttl is {ttl!r}, want a duration such as "720h", or {{"default_ttl": MINUTES}}')
        self.index_config = index
        self._both = Both(client)
        space = self._both.core.space_or(space)
        sessions = Sessions(self._both.core, space, labels if callable(labels) else lambda _: labels or {}, ttl)
        self._operations = Operations(sessions, Index(index, model) if index else None)

    def batch(self, ops: Iterable[Op]) -> list[Result]:
        return self._run(self._operations.batch(ops))

    async def abatch(self, ops: Iterable[Op]) -> list[Result]:
        return await self._run_async(self._operations.batch(ops))

    def get_all(self, namespace: Namespace, key: str) -> list[Item]:
        """The item that `get` returns, and then the other values that sites gave the key while they were apart."""
        return self._run(self._operations.get_all(_checked(namespace), str(key)))

    async def aget_all(self, namespace: Namespace, key: str) -> list[Item]:
        return await self._run_async(self._operations.get_all(_checked(namespace), str(key)))

    def resolve(self, namespace: Namespace, key: str, value: dict[str, Any], seen: Iterable[Item]) -> None:
        """Puts a value in place of the items that `get_all` has returned. Values that have arrived since then stay."""
        self._run(self._resolution(namespace, key, value, seen))

    async def aresolve(self, namespace: Namespace, key: str, value: dict[str, Any], seen: Iterable[Item]) -> None:
        await self._run_async(self._resolution(namespace, key, value, seen))

    def _resolution(self, namespace: Namespace, key: str, value: dict[str, Any], seen: Iterable[Item]) -> Plan[None]:
        ttl = self.ttl_config.get("default_ttl") if self.ttl_config else None
        put = PutOp(_checked(namespace), str(key), dict(value), ttl=ttl)
        return self._operations.resolve(put, [item.value for item in seen])

    def migrate(self, prefix: Namespace = ()) -> int:
        """Gives the namespaces under a prefix this store's format, labels and vectors. Counts the items written."""
        return self._run(self._operations.migrate(_checked(prefix)))

    async def amigrate(self, prefix: Namespace = ()) -> int:
        return await self._run_async(self._operations.migrate(_checked(prefix)))

    def sweep_ttl(self, prefix: Namespace = ()) -> int:
        """Deletes the expired items under a prefix, and counts them. Reads leave expired items out in any case."""
        return self._run(self._operations.sweep(_checked(prefix)))

    async def asweep_ttl(self, prefix: Namespace = ()) -> int:
        return await self._run_async(self._operations.sweep(_checked(prefix)))

    def _run[T](self, plan: Plan[T]) -> T:
        got = None
        while True:
            try:
                step = plan.send(got)
            except StopIteration as done:
                result: T = done.value
                return result
            got = step.run() if isinstance(step, Embed) else self._both.run(step)

    async def _run_async[T](self, plan: Plan[T]) -> T:
        got = None
        while True:
            try:
                step = plan.send(got)
            except StopIteration as done:
                result: T = done.value
                return result
            got = await (step.run_async() if isinstance(step, Embed) else self._both.run_async(step))


def _checked(prefix: Namespace) -> Namespace:
    if not isinstance(prefix, tuple):
        raise TypeError(f'a namespace or prefix is a tuple such as ("memories",), not {prefix!r}')
    return prefix
