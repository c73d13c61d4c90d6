"""A search has its query in the body, and fails over."""

import json
from datetime import UTC, datetime
from typing import Any

import pytest
from fake import Handler, Request, serve

from causeway_sync import AsyncClient, Client


@pytest.mark.parametrize("blocking", [False, True])
async def test_search(blocking: bool) -> None:
    answer = {"hits": [], "complete": False, "omitted": ["budget"], "next": "n"}
    options: dict[str, Any] = {"label": "user=ann", "from_": datetime(2030, 1, 31, tzinfo=UTC), "after": None}
    calls = []

    def take(handler: Handler, request: Request) -> None:
        calls.append((request.method, request.path, json.loads(request.body)))
        handler.reply(200, json.dumps(answer).encode())

    with serve(lambda handler, _: handler.scripted("lost")) as away, serve(take) as url:
        if blocking:
            with Client(away, url) as client:
                assert client.search("北京", "shop", **options) == answer
        else:
            async with AsyncClient(away, url) as other:
                assert await other.search("北京", "shop", **options) == answer
    body = {"query": "北京", "label": "user=ann", "from": "2030-01-31T00:00:00+00:00"}
    assert calls == [("POST", "/v1/spaces/shop/search", body)]
