"""The worker for Python: starts and stops programs as the tester says."""

import asyncio
import gc
import json
import logging
import sys
from collections.abc import Awaitable, Callable
from contextvars import ContextVar
from typing import Any

from causeway_sync import AsyncClient

from judge.agents.programs import agents_sdk, graphs, loop
from judge.agents.programs.life import Json, Life, answers, send

current: ContextVar[Life] = ContextVar("life")
lives: dict[str, tuple[Life, asyncio.Queue[Json], asyncio.Task[None]]] = {}


class Forwarder(logging.Handler):
    """Puts what the adapters log into the story of their program."""

    def emit(self, record: logging.LogRecord) -> None:
        text = record.getMessage() + (f": {record.exc_info[1]!r}" if record.exc_info else "")
        if life := current.get(None):
            life.tell("error", text=text)
        else:
            print(text, file=sys.stderr)


async def obey(life: Life, program: Any, commands: asyncio.Queue[Json]) -> None:
    """Gives the tester's commands to a program without `serve`, one at a time."""
    while (command := await commands.get()) and not life.dead.is_set():
        await reporting(life, lambda: program.ask(command["text"]) if command["do"] == "ask" else program.resume())


async def reporting(life: Life, work: Callable[[], Awaitable[object]]) -> None:
    try:
        await work()
    except Exception as error:
        life.tell("error", text=repr(error))


async def live(life: Life, commands: asyncio.Queue[Json]) -> None:
    current.set(life)
    async with AsyncClient(life.program.node, space=life.program.space, token=life.token) as client:
        match life.program.framework:
            case "langgraph":
                await reporting(life, lambda: graphs.serve(life, client))
            case "agents" if life.program.served:
                await reporting(life, lambda: agents_sdk.serve(life, client))
            case "agents":
                await obey(life, agents_sdk.Program(life, client), commands)
            case "http":
                await obey(life, loop.Program(life, client), commands)


def attend(command: Json) -> None:
    if command["do"] == "start":
        life, commands = Life(command["life"], command["program"]), asyncio.Queue[Json]()
        lives[life.name] = life, commands, asyncio.create_task(live(life, commands))
    elif command["life"] in lives:  # else it was killed with an earlier worker
        life, commands, _ = lives[command["life"]]
        if command["do"] == "fuse":
            life.fuse = command["requests"]
        elif command["do"] == "stop":
            life.dead.set()
            lives.pop(life.name)[2].cancel()
        elif command["do"] == "ask" or commands.empty():
            commands.put_nowait(command)


def listen(events: asyncio.AbstractEventLoop) -> None:
    for line in sys.stdin:
        command = json.loads(line)
        if command["do"] == "answer":
            answers.pop(command["id"]).set_result(command["answer"])
        else:
            events.call_soon_threadsafe(attend, command)


async def main() -> None:
    logging.getLogger().addHandler(Forwarder())
    gc.freeze()  # the frameworks have a million objects, which each full collection would visit
    send({"is": "ready"})
    await asyncio.to_thread(listen, asyncio.get_running_loop())


asyncio.run(main())
