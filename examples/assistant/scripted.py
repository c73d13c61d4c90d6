"""A few fixed rules behind OpenAI's streaming API, so that the assistant runs without a model."""

import asyncio
import json
import re
from base64 import b64decode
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
- Refund 200 euros.
- Which model are you?
- Count to 200."""


def text_of(message: dict[str, Any]) -> str:
    content = message["content"]
    return content if isinstance(content, str) else " ".join(part.get("text", "(a photo)") for part in content)


def is_photo(part: object) -> bool:
    return isinstance(part, dict) and part["type"] == "image_url"


def decide(model: str, messages: list[dict[str, Any]]) -> str | dict[str, str]:
    """The text of the answer, or the function to call."""
    said = text_of(messages[-1])
    if messages[-1]["role"] == "tool":
        return f"**{said}**"
    if photo := next((part["image_url"] for part in messages[-1]["content"] if is_photo(part)), None):
        return f"I got a photo of {len(b64decode(photo['url'].partition(',')[2]))} bytes."
    if found := re.search(r"refund (\d+)", said, re.I):
        return {"name": "refund", "arguments": json.dumps({"euros": int(found[1])})}
    if found := re.search(r"remember that (.+)", said, re.I):
        return {"name": "remember", "arguments": json.dumps({"fact": found[1]})}
    if found := re.search(r"say about (.+)", said, re.I):
        return {"name": "recall", "arguments": json.dumps({"words": found[1]})}
    if found := re.search(r"parcel (\d+)", said, re.I):
        return {"name": "find_parcel", "arguments": json.dumps({"number": found[1]})}
    if found := re.search(r"count to (\d{1,4})", said, re.I):
        return " ".join(str(n + 1) for n in range(int(found[1])))
    if "which model" in said.lower():
        return f"I stand in for the {model}'s model."
    if "about me" in said.lower():
        facts = re.findall(r"told you: (.+)", text_of(messages[0]))
        return "I know: " + " ".join(facts) if facts else "I know nothing about you."
    if "did i say" in said.lower():
        return "You said: " + " / ".join(text_of(one) for one in messages[:-1] if one["role"] == "user")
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
    body = await request.json()
    return StreamingResponse(events(decide(body["model"], body["messages"])), media_type="text/event-stream")
