"""Runs commands with a Python client. The argument is "blocking" or "async". ../README.md has the protocol."""

import asyncio
import json
import os
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from causeway_sync import AsyncClient, AsyncOutbox, Client, Outbox

ASYNC = sys.argv[1] == "async"


async def call(function: Callable[..., Any], *args: object, **keywords: object) -> Any:
    if ASYNC:
        return await function(*args, **keywords)
    return await asyncio.to_thread(function, *args, **keywords)


class Program:
    def __init__(self, options: dict[str, Any]) -> None:
        settings: dict[str, Any] = {key: options[key] for key in ("token", "timeout", "trust") if key in options}
        if options.get("token_function"):
            settings["token"] = Path(options["token_file"]).read_text
        elif "token" not in options:
            settings["token_file"] = options["token_file"]
        client_class: Any = AsyncClient if ASYNC else Client
        self.client = client_class(*options["nodes"], **settings)
        self.heard: list[str] = []
        self.told = 0
        self.outbox: Any = None
        if "outbox" in options:
            self.outbox = (AsyncOutbox if ASYNC else Outbox)(self.client, options["outbox"], on_sent=self.on_sent)

    def on_sent(self, sent: Any) -> None:
        if sent.error:
            self.told += 1

    def hear(self, change: dict[str, Any]) -> None:
        if change["type"] == "message":
            self.heard.append(change["message"]["content"])

    def follow_blocking(self, session: Any) -> None:
        for change in session.follow():
            self.hear(change)

    async def run(self, command: dict[str, Any]) -> object:
        session = self.client.session(command["session"])
        message = {"role": "user", "content": command["text"]}
        labels = {"labels": command["labels"]} if "labels" in command else {}
        match command["op"]:
            case "create":
                if self.outbox is not None:
                    await call(self.outbox.__aenter__ if ASYNC else self.outbox.__enter__)
            case "open":
                await call(session.open, **labels)
            case "append":
                await call(session.append, message)
            case "history":
                return [stored["content"] for stored in await call(session.history)]
            case "upload":
                await call(session.put_file, command["text"].encode())
            case "follow" if ASYNC:
                async for change in session.follow():
                    self.hear(change)
            case "follow":
                await call(self.follow_blocking, session)
            case "heard":
                return self.heard
            case "queue":
                await call(self.outbox.append, session, message, **labels)
            case "waiting":
                return len(self.outbox)
            case "told":
                return self.told
            case "refused":
                return json.dumps([refusal.message for refusal in self.outbox.refused()])
            case "close":
                if self.outbox is not None:
                    await call(self.outbox.__aexit__ if ASYNC else self.outbox.__exit__, None, None, None)
                    self.outbox = None
                await call(self.client.aclose if ASYNC else self.client.close)
            case unknown:
                raise ValueError(f"unknown op {unknown}")
        return None


async def answer(programs: dict[str, Program], command: dict[str, Any]) -> None:
    try:
        if command["op"] == "create":
            programs[command["program"]] = Program(command["options"])
        outcome = {"value": await programs[command["program"]].run(command)}
    except Exception as error:
        outcome = {"error": getattr(error, "code", None) or repr(error)}
    print(json.dumps({"id": command["id"], **outcome}), flush=True)


async def main() -> None:
    asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(100))
    programs: dict[str, Program] = {}
    async with asyncio.TaskGroup() as tasks:
        while line := await asyncio.to_thread(sys.stdin.readline):
            tasks.create_task(answer(programs, json.loads(line)))
        os._exit(0)  # calls may still be waiting


if __name__ == "__main__":
    asyncio.run(main())
