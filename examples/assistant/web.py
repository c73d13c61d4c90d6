"""Serves the page on loopback. Messages do not pass through here: the browser talks to its node."""

import socket
from pathlib import Path

import httpx2
import uvicorn
from starlette.applications import Starlette
from starlette.middleware.trustedhost import TrustedHostMiddleware
from starlette.requests import Request
from starlette.responses import JSONResponse, Response
from starlette.staticfiles import StaticFiles

import scripted

# Every node serves the JavaScript client and the console's Markdown renderer.
LIBRARIES = ("causeway.js", "markdown.js", "markdown-it.js", "markdown.css")


def listen(port: int) -> tuple[socket.socket, str]:
    """A listening socket and its URL."""
    try:
        listener = socket.create_server(("127.0.0.1", port))
    except (OSError, OverflowError) as error:
        raise SystemExit(f"Cannot use port {port}. Choose another with --port. ({error})") from error
    return listener, f"http://127.0.0.1:{listener.getsockname()[1]}"


async def serve(listener: socket.socket, dev: str, sites: dict[str, str]) -> None:
    """Serves until the process is told to stop."""
    http = httpx2.AsyncClient()

    def forward(method: str, path: str, to: str) -> None:
        async def handle(request: Request) -> Response:
            reply = await http.request(method, to + path, content=await request.body())
            return Response(reply.content, reply.status_code, media_type=reply.headers.get("content-type"))

        app.add_route(path, handle, [method])

    app = Starlette()
    app.add_middleware(TrustedHostMiddleware, allowed_hosts=["127.0.0.1", "localhost"])
    app.add_route("/config.json", lambda _: JSONResponse({"sites": sites}))
    app.add_route("/scripted/models", lambda _: JSONResponse({"data": []}))  # the nodes check that the server is up
    app.add_route("/scripted/chat/completions", scripted.complete, ["POST"])
    for site in sites:
        forward("PUT", f"/links/{site}", dev)  # the switch that cuts a site off
    for name in LIBRARIES:
        forward("GET", f"/{name}", f"{next(iter(sites.values()))}/console")
    app.mount("/", StaticFiles(directory=Path(__file__).with_name("page"), html=True))
    async with http:
        await uvicorn.Server(uvicorn.Config(app, log_level="warning", timeout_graceful_shutdown=1)).serve([listener])
