"""An edge with a memory limit gets ten times as many turns as fit."""

import asyncio
import json
import ssl
from contextlib import closing
from pathlib import Path

from judge.clients.nodes import Cluster, Node, new_name
from judge.clients.program import ViolationError
from judge.crowd.model import QUESTION, Model, read_head
from judge.system import NoVerdictError

LIMIT_MIB = 512
LEAST_FITTING = 50
HISTORY = [{"role": role, "content": "Some words" * 50} for role in ("user", "assistant") * 25]


class Backend:
    """Asks without an SDK, which would be too slow to overload a node."""

    def __init__(self, cluster: Cluster, model: Model) -> None:
        self.edge, self.model = cluster.edge, model
        self.token = cluster.token("1h", "write:default ask:assistant")
        self.trust = ssl.create_default_context(cafile=cluster.certificate)
        self.asking = asyncio.Semaphore(100)  # with more at once, this process is too slow for its TLS handshakes
        self.answers: list[asyncio.Task[None]] = []

    async def ask(self) -> bool:
        """Returns whether a turn is admitted. Its answer is then read in the background."""
        messages = [*HISTORY, {"role": "user", "content": QUESTION}]
        body = json.dumps({"model": "assistant", "stream": True, "messages": messages})
        request = (
            "POST /v1/spaces/default/openai/chat/completions HTTP/1.0\r\nHost: 127.0.0.1\r\n"
            f"Authorization: Bearer {self.token}\r\nCauseway-Session: {new_name()}\r\n"
            f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n{body}"
        )
        async with self.asking:
            reader, writer = await asyncio.open_connection("127.0.0.1", self.edge.port, ssl=self.trust)
            writer.write(request.encode())
            (_, status, *_), headers = await read_head(reader)
        if status == "200":
            self.answers.append(asyncio.create_task(self.read_answer(reader, writer)))
            return True
        with closing(writer):
            if status not in ("429", "503") or "retry-after" not in headers:
                raise ViolationError(f"a turn got {status} with {headers}: {await reader.read()!r}")
        return False

    async def read_answer(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with closing(writer):
            text = (await reader.read()).decode()
        if text.count(" word") != self.model.answer.count(" word") or '"finish_reason":"stop"' not in text:
            raise ViolationError(f"an answer broke off: {text[-400:]}")

    async def finish(self) -> int:
        """Lets the model finish the admitted turns, and returns their number."""
        answers, self.answers = self.answers, []
        self.model.flowing.set()
        await asyncio.gather(*answers)
        self.model.flowing.clear()
        return len(answers)


def peak_mib(node: Node) -> int:
    """Returns the largest resident memory that a node has had, including its mapped files."""
    if not node.process or node.process.poll() is not None:
        raise ViolationError(f"{node.name} has ended")
    status = Path(f"/proc/{node.process.pid}/status").read_text()
    return int(status.split("VmHWM:")[1].split()[0]) // 1024


async def trial(cluster: Cluster) -> None:
    model = Model("cloud", cluster.ports.take(), bursts=20, words=50, pause=0.2)
    model.flowing.clear()
    models = {"assistant": [model.config | {"silence": "9m"}]}  # the model holds its answers until all have asked
    cluster.edge.config |= {"models": models, "limits": {"memory": f"{LIMIT_MIB}MiB"}}
    async with await model.listen(), asyncio.timeout(600):
        cluster.edge.start()
        backend = Backend(cluster, model)
        while await backend.ask():
            if peak_mib(cluster.edge) > LIMIT_MIB:
                raise ViolationError("the edge admits turns beyond its memory limit")
        fitting = await backend.finish()
        await asyncio.gather(*(backend.ask() for _ in range(10 * fitting)))
        admitted = await backend.finish()
        peak = peak_mib(cluster.edge)
        print(f"{fitting} turns fit. Of {10 * fitting}, {admitted} were admitted and finished. Peak: {peak} MiB.")
        if peak > LIMIT_MIB or min(fitting, admitted) < LEAST_FITTING:
            raise ViolationError(f"want at least {LEAST_FITTING} answers within {LIMIT_MIB} MiB")
        if admitted == 10 * fitting:
            raise NoVerdictError("the edge was not overloaded")
        if not await backend.ask():
            raise ViolationError("the edge refuses a turn after the overload")
        await backend.finish()
