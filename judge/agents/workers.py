"""The processes that run the programs. Each line of their input and output is a JSON object."""

import json
import os
import subprocess
import threading
import time
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from judge.agents.facts import Facts, Life
from judge.api import Json
from judge.system import PATIENCE, TIED, NoVerdictError

ROOT = Path(__file__).parents[2]
COMMANDS = {
    "python": (str(ROOT / "integrations/python/.venv/bin/python"), "-m", "judge.agents.programs"),
    "javascript": ("node", "judge/agents/programs/worker.mjs"),
}
NO_TRACING = {"OPENAI_AGENTS_DISABLE_TRACING": "1", "LANGSMITH_TRACING": "false", "LANGCHAIN_TRACING_V2": "false"}


class Worker:
    def __init__(self, language: str, clients: Path, folder: Path) -> None:
        self.language, self.clients, self.log = language, clients, folder / f"{language}.log"
        self.lives: dict[str, tuple[Facts, Life]] = {}
        self.doomed = False  # the next tool that is entered kills the process
        self.kills = 0
        self.writing = threading.Lock()
        self.launch()

    def launch(self) -> None:
        """Call it from the main thread: the process ends with the thread that started it."""
        paths = {"PYTHONPATH": str(self.clients / "python/src"), "CAUSEWAY_CLIENTS": str(self.clients)}
        self.ready, self.killed = threading.Event(), False
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(
                [*TIED, *COMMANDS[self.language]],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
                cwd=ROOT,
                env=os.environ | paths | NO_TRACING,
            )
        self.reader = threading.Thread(target=self.listen, args=(self.process.stdout,), daemon=True)
        self.reader.start()

    def keep_running(self) -> None:
        """Starts a killed worker again, and waits until it has imported the frameworks."""
        if self.killed:
            self.close()
            for facts, life in self.lives.values():
                if not life.died:
                    life.died = time.time()
                    facts.note(f"{life.name} is killed with its worker")
            self.launch()
        deadline = time.monotonic() + PATIENCE
        while not self.ready.wait(0.2) and self.reader.is_alive() and time.monotonic() < deadline:
            pass
        if not (self.ready.is_set() and self.reader.is_alive()) and not self.killed:
            raise NoVerdictError(f"the worker for {self.language} does not run: {self.log.read_text()[-1500:]}")

    def send(self, message: Json) -> None:
        assert self.process.stdin
        with self.writing, suppress(BrokenPipeError):  # keep_running deals with a worker that has ended
            os.write(self.process.stdin.fileno(), json.dumps(message).encode() + b"\n")

    def start(self, facts: Facts, life: Life, program: Json) -> None:
        self.lives[life.name] = facts, life
        self.send({"do": "start", "life": life.name, "program": program})

    def listen(self, output: Iterable[bytes]) -> None:
        for line in output:
            message = json.loads(line)
            if message["is"] == "ready":
                self.ready.set()
                continue
            answer = self.attend(*self.lives[message["life"]], message)
            if self.killed:
                return
            if "id" in message:
                self.send({"do": "answer", "id": message["id"], "answer": answer})

    def attend(self, facts: Facts, life: Life, message: Json) -> Json | None:
        """Answers a program. Without an answer the program is dead."""
        if life.died:
            return None
        match message["is"]:
            case "model":
                return facts.ask_model(life, message["history"], message["tools"])
            case "pay" if facts.enter_tool(life, message["arguments"], self.doomed):
                return {"text": "Paid."}
            case "pay" if self.doomed:
                self.process.kill()
                self.killed, self.doomed, self.kills = True, False, self.kills + 1
            case "page_served":
                life.serves_page = False
            case "error":
                facts.note_error(f"{life.name}: {' '.join(message['text'].split())[:300]}")
            case _:
                life.died = time.time()
                facts.note(f"{life.name} has died")
        return None

    def close(self) -> None:
        self.process.kill()
        self.reader.join()
        self.process.communicate()
