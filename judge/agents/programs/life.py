"""A program's line to the tester, which is its model and its bank."""

import itertools
import json
import os
import threading
from concurrent.futures import Future
from types import SimpleNamespace
from typing import Any

Json = dict[str, Any]

answers: dict[int, Future[Json | None]] = {}
numbers, writing = itertools.count(), threading.Lock()


def send(message: Json) -> None:
    with writing:
        os.write(1, json.dumps(message).encode() + b"\n")


class DeadError(Exception):
    """A dead program has tried to do something."""


class Life:
    """A program from its start to its death. A dead program reaches neither the node nor the bank."""

    def __init__(self, name: str, program: Json) -> None:
        self.name, self.program = name, SimpleNamespace(**program)
        self.dead = threading.Event()
        self.fuse: int | None = None  # the requests that are left before the program dies

    def tell(self, what: str, **fields: object) -> None:
        send({"is": what, "life": self.name, **fields})

    def ask(self, what: str, **fields: object) -> Json:
        number = next(numbers)
        answer = answers[number] = Future()
        self.tell(what, id=number, **fields)
        if (given := answer.result()) is None:
            self.dead.set()
            raise DeadError
        return given

    def token(self) -> str:
        """The clients call this before each request. The nodes need no token."""
        if self.fuse is not None:
            self.fuse -= 1
            if self.fuse == 0:
                self.dead.set()
                self.tell("died")
        if self.dead.is_set():
            raise DeadError
        return ""

    def model(self, history: object, tools: list[str]) -> Json:
        return self.ask("model", history=str(history), tools=tools)

    def pay(self, ticket: str, euros: int, account: str) -> str:
        return str(self.ask("pay", arguments={"ticket": ticket, "euros": euros, "account": account})["text"])

    @property
    def serving(self) -> Any:
        """The options of `serve`."""
        program = self.program
        return {"name": program.agent, "label": program.label, "grace": 0.3, "patience": program.patience}

    @property
    def claimed(self) -> list[str]:
        return ["refund"] if self.program.guard == "claim" else []
