"""A few fixed rules behind OpenAI's streaming API, so that the assistant runs without a model."""

import asyncio
import json
import re
from collections.abc import AsyncIterator
from typing import Any
from uuid import uuid4

from starlette.requests import Request
from starlette.responses import StreamingResponse

HELP = """I am a script, not a language model. Try:
- Where is parcel 17?
- Remember that I am allergic to nuts.
- What do you know about me?
- What did I say?
- What did I say about nuts?
- Count to 200."""


def decide(messages: list[dict[str, Any]]) -> str | dict[str, str]:
    """The text of the answer, or the function to call."""
    said = str(messages[-1]["content"])
    if messages[-1]["role"] == "tool":
        return f"**{said}**"
    if found := re.search(r"remember that (.+)", said, re.I):
        return {"name": "remember", "arguments": json.dumps({"fact": found[1]})}
    if found := re.search(r"say about (.+)", said, re.I):
        return {"name": "recall", "arguments": json.dumps({"words": found[1]})}
    if found := re.search(r"parcel (\d+)", said, re.I):
        return {"name": "find_parcel", "arguments": json.dumps({"number": found[1]})}
    if found := re.search(r"count to (\d{1,4})", said, re.I):
        return " ".join(str(n + 1) for n in range(int(found[1])))
    if "about me" in said.lower():
        facts = re.findall(r"told you: (.+)", messages[0]["content"])
        return "I know: " + " ".join(facts) if facts else "I know nothing about you."
    if "did i say" in said.lower():
        return "You said: " + " / ".join(str(one["content"]) for one in messages[:-1] if one["role"] == "user")
    return HELP


async def events(reply: str | dict[str, str]) -> AsyncIterator[str]:
    def event(finish: str | None = None, **delta: object) -> str:
        choice = {"index": 0, "delta": {"role": "assistant", **delta}, "finish_reason": finish}
        return f"data: {json.dumps({'object': 'chat.completion.chunk', 'choices': [choice]})}\n\n"

    if isinstance(reply, str):
        for word in re.findall(r"\S+\s*", f"(scripted) {reply}"):
            yield event(content=word)
            await asyncio.sleep(0.04)
        yield event("stop")
    else:
        yield event("tool_calls", tool_calls=[{"index": 0, "id": uuid4().hex, "type": "function", "function": reply}])
    yield "data: [DONE]\n\n"


async def complete(request: Request) -> StreamingResponse:
    return StreamingResponse(events(decide((await request.json())["messages"])), media_type="text/event-stream")
