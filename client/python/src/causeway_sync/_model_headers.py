"""Tells the node's OpenAI endpoint for which session a model is asked.

The endpoint then stores nothing, gives the model the session's pins, and notes an answer of a fallback in the session.
"""

from collections.abc import Callable
from typing import Any
from urllib.parse import quote

from ._both import Both
from ._core import Steps
from ._homes import Home


def model_headers(home: Home) -> Steps[dict[str, str]]:
    return {"Causeway-For-Session": quote((yield from home.locate()).id, safe="")}


def http_clients(both: Both, find_home: Callable[[], Home | None]) -> dict[str, Any]:
    """HTTP clients for OpenAI's SDK that name the present session in each request. Without one they store nothing."""
    import openai  # only a program that uses this function needs the package

    def steps() -> Steps[dict[str, str]]:
        home = find_home()
        return (yield from model_headers(home)) if home else {"Causeway-Task": "adapter"}

    def add(request: Any) -> None:
        request.headers.update(both.run(steps()))

    async def add_async(request: Any) -> None:
        request.headers.update(await both.run_async(steps()))

    return {
        "http_client": openai.DefaultHttpxClient(event_hooks={"request": [add]}),
        "http_async_client": openai.DefaultAsyncHttpxClient(event_hooks={"request": [add_async]}),
    }
