import inspect
import json
from annotationlib import Format
from email.utils import formatdate

import pytest
from fake import Handler, Request, serve

from causeway_sync import AsyncClient, AsyncSession, Client, Problem, Session, Unreachable, _http


def test_both_clients_have_the_same_methods() -> None:
    for one, other in ((Client, AsyncClient), (Session, AsyncSession)):
        methods = [{name for name in vars(kind) if not name.startswith("_")} for kind in (one, other)]
        assert methods[0] - {"close"} == methods[1] - {"aclose"}
        for name in methods[0] - {"close", "node", "id"}:
            signatures = [
                inspect.signature(getattr(kind, name), annotation_format=Format.STRING) for kind in (one, other)
            ]
            taken = [list(signature.parameters.values()) for signature in signatures]
            assert taken[0] == taken[1], name


@pytest.mark.filterwarnings("ignore:coroutine")  # that Client does not await
async def test_a_token_is_asked_for_each_try() -> None:
    given = iter(["old", "new"])
    shown: list[str] = []

    def take(handler: Handler, request: Request) -> None:
        shown.append(request.headers["authorization"])
        handler.scripted("ok" if len(shown) > 1 else "503 unavailable")

    async def token() -> str:
        return next(given)

    with serve(take) as url:
        async with AsyncClient(url, token=token) as client:
            await client.session("s").append({"role": "user", "content": "hello"})
        with Client(url, token=token) as client, pytest.raises(TypeError):  # type: ignore[arg-type]
            client.session("s").document()
    assert shown == ["Bearer old", "Bearer new"]


def test_the_time_is_over() -> None:
    with Client("http://127.0.0.1:1", timeout=0.05) as client, pytest.raises(Unreachable):
        client.session("s").document()


def test_a_refusal_is_doubted_while_a_node_is_away() -> None:
    def take(handler: Handler, request: Request) -> None:
        handler.scripted("404 text_not_found")

    with serve(take) as url:
        assert Client(url).session("s").text("note") == {"name": "note", "text": "", "version": ""}
        with pytest.raises(Problem) as refused:
            Client(url, "http://127.0.0.1:1").session("s").text("note")
    assert refused.value.unheard


def test_another_node_is_told_what_was_seen() -> None:
    seen: list[tuple[str, str | None]] = []

    def node(name: str, up: list[bool]) -> object:
        def take(handler: Handler, request: Request) -> None:
            seen.append((name, request.headers.get("causeway-version")))
            if up.pop(0):
                handler.reply(200, json.dumps({"id": "m"}).encode(), Causeway_Version="V" + name)
            else:
                handler.scripted("503 unavailable")

        return take

    with serve(node("1", [True, True, False])) as one, serve(node("2", [True, True])) as two:  # type: ignore[arg-type]
        session = Client(one, two).session("s")
        for _ in range(4):
            session.document()
    assert seen == [("1", None), ("1", None), ("1", None), ("2", "V1"), ("2", None)]


@pytest.mark.parametrize("bad", [(), ("127.0.0.1:7101",), ("ftp://x",), ("http://",)])
def test_addresses_are_checked(bad: tuple[str, ...]) -> None:
    with pytest.raises(ValueError, match="address"):
        Client(*bad)


def test_retry_after() -> None:
    now = 1_797_000_000.0
    said = {"": 0, "3": 3, "-3": 0, "99999999999": 5, "soon": 0, "\u00b2": 0}
    said |= {formatdate(now + more, usegmt=True): want for more, want in ((2, 2), (-9, 0), (9000, 5))}
    assert {text: _http.retry_after({"retry-after": text}, now) for text in said} == said


def test_wrong_arguments_are_told() -> None:
    client = Client("http://127.0.0.1:1")
    with pytest.raises(TypeError, match="name of a session is a string, not 42"):
        client.session(42)  # type: ignore[arg-type]
    with pytest.raises(TypeError, match="a message is a dictionary"):
        client.session("s").append("hi")  # type: ignore[arg-type]


async def test_aiohttp_sends_what_httpx2_sends() -> None:
    asked = []

    def take(handler: Handler, request: Request) -> None:
        names = ("authorization", "causeway-actor", "content-type", "idempotency-key")
        asked.append((request.path, request.body, [request.headers[name] for name in names]))
        handler.scripted("ok")

    with serve(take) as url:
        for aiohttp in (False, True):
            async with AsyncClient(url, token="t", aiohttp=aiohttp) as client:
                await client.session("a/b ü%2F?", actor="Zoë").append({"id": "m", "role": "user", "content": "ü"})
    assert asked[0] == asked[1]
