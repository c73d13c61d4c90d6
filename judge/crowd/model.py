"""A scripted server of Chat Completions that streams slowly."""

import asyncio
import json
from contextlib import closing, suppress

from judge.api import Json

QUESTION = "Question"  # begins what customers ask. Any other request is a probe, and is answered at once.


def chunk(text: str, finish: str | None = None) -> bytes:
    choice = {"index": 0, "delta": {"content": text}, "finish_reason": finish}
    return f"data: {json.dumps({'choices': [choice]})}\n\n".encode()


async def read_head(reader: asyncio.StreamReader) -> tuple[list[str], dict[str, str]]:
    """Returns the words of the first line of a request or an answer, and its headers in lower case."""
    first, *lines = (await reader.readuntil(b"\r\n\r\n")).decode().strip().split("\r\n")
    return first.split(), dict(line.lower().split(": ", 1) for line in lines)


class Model:
    """Says its name, and then the same word in several bursts."""

    def __init__(self, name: str, port: int, bursts: int, words: int, pause: float) -> None:
        self.name, self.port, self.bursts, self.words, self.pause = name, port, bursts, words, pause
        self.answer = name + " word" * bursts * words
        self.flowing = asyncio.Event()  # while it is clear, answers stop after the name
        self.flowing.set()
        self.config: Json = {"url": f"http://127.0.0.1:{port}/v1", "api": "chat", "model": name, "spaces": ["*"]}

    async def listen(self) -> asyncio.Server:
        return await asyncio.start_server(self.serve, "127.0.0.1", self.port, backlog=1024)

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with closing(writer), suppress(ConnectionError, asyncio.IncompleteReadError):  # the node ends calls in a cut
            _, headers = await read_head(reader)
            body = await reader.readexactly(int(headers.get("content-length", 0)))
            writer.write(b"HTTP/1.0 200 OK\r\nContent-Type: text/event-stream\r\n\r\n" + chunk(self.name))
            if QUESTION.encode() in body:
                await self.flowing.wait()
                for _ in range(self.bursts):
                    await asyncio.sleep(self.pause)
                    writer.write(chunk(" word") * self.words)
                    await writer.drain()
            writer.write(chunk("", "stop") + b"data: [DONE]\n\n")
