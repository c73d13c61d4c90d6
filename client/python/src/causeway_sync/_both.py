"""Carries the same steps out with and without an event loop, for adapters that offer both."""

import asyncio

from ._async_client import AsyncClient
from ._client import Client
from ._core import Core, Outcome, Pause, Steps


class Both:
    """Runs steps on the connections of one client, whatever its kind, so that they close with the client."""

    def __init__(self, client: Client | AsyncClient) -> None:
        self.core: Core = client._core
        self._client = client

    def run[T](self, steps: Steps[T]) -> T:
        client = self._client
        return (client if isinstance(client, Client) else client._blocking())._run(steps)

    async def run_async[T](self, steps: Steps[T]) -> T:
        client = self._client
        if isinstance(client, AsyncClient):
            return await client._run(steps)
        got: Outcome = None
        while True:  # each request of a Client is made in a thread, so the event loop goes on
            try:
                step = steps.send(got)
            except StopIteration as done:
                result: T = done.value
                return result
            got = await (
                asyncio.sleep(step.seconds) if isinstance(step, Pause) else asyncio.to_thread(client._do, step)
            )
