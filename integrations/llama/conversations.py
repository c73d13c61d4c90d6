"""Seeded conversations in the shapes that chat templates refuse."""

import json
import random
from dataclasses import dataclass
from typing import Any

Item = dict[str, Any]

PICTURE = (
    "data:image/png;base64,"
    "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg=="
)
TOOL = {
    "name": "stock",
    "description": "Counts an article.",
    "parameters": {"type": "object", "properties": {"article": {"type": "string"}}},
}


@dataclass
class Conversation:
    opening: list[Item]  # both edges have it before the cut
    sides: list[list[list[Item]]]  # the writes of each edge during the cut
    turn: list[Item]  # the input after the merge
    instructions: str | None
    tools: bool
    stream: bool
    needed: list[str]  # texts that the prompt must have, however short it becomes


def say(role: str, content: str | list[Item]) -> Item:
    return {"type": "message", "role": role, "content": content}


def text(rng: random.Random, kind: str) -> str:
    return f"{kind} {rng.randrange(1000)} about the {rng.choice(['kettle', 'lamp', 'chair', 'order'])}."


def call(rng: random.Random, arguments: str = '{"article":"kettle"}') -> tuple[Item, Item]:
    """Returns a tool call and its result."""
    name = f"call_{rng.getrandbits(32):x}"
    return (
        {"type": "function_call", "call_id": name, "name": TOOL["name"], "arguments": arguments},
        {"type": "function_call_output", "call_id": name, "output": text(rng, "Result")},
    )


def figures(rng: random.Random) -> list[Item]:
    """Returns turns that cost a token for each byte, which is three times the node's estimate."""
    return [say(role, json.dumps(rng.sample(range(10**6), 15))) for role in ["user", "assistant"] * rng.randint(6, 15)]


def episode(rng: random.Random) -> list[Item]:
    question, answer = say("user", text(rng, "Question")), say("assistant", text(rng, "Answer"))
    (first, first_result), (second, second_result) = call(rng), call(rng)
    picture = [{"type": "input_text", "text": "Look."}, {"type": "input_image", "image_url": PICTURE, "detail": "low"}]
    return rng.choice(
        [
            [question, answer],
            [question],
            [answer],
            [question, say("assistant", "")],
            [say("developer", text(rng, "Note")), question, answer],
            [say("user", picture), answer],
            [question, first],
            [question, first, first_result],
            [question, say("assistant", "I will look."), first, first_result, answer],
            [question, first, second, second_result, first_result, answer],
            [question, first, second, first_result],
            [question, *call(rng, rng.choice(["", '{"artic'])), answer],
            figures(rng),
        ]
    )


def generate(seed: int) -> Conversation:
    rng = random.Random(seed)
    rules = [say(rng.choice(["system", "developer"]), text(rng, "Leading rule")) for _ in range(rng.randint(0, 2))]
    opening = rules + ([say("assistant", "Welcome!")] if rng.random() < 0.4 else []) + episode(rng)
    sides = [[episode(rng) for _ in range(rng.randint(1, 3))] for _ in range(2)]
    if rng.random() < 0.2:  # both edges answer the same call
        asked, result = call(rng)
        opening += [say("user", text(rng, "Question")), asked]
        for side in sides:
            side.insert(0, [result | {"output": text(rng, "Result")}])
    turn = [say("developer", text(rng, "Current rule"))] if rng.random() < 0.3 else []
    turn.append(say("user", text(rng, "Last question")))
    calls = [call(rng) for _ in range(rng.choice([0, 0, 0, 1, 2]))]
    instructions = text(rng, "Instruction") if rng.random() < 0.5 else None
    needed = [item["content"] for item in rules + turn] + [result["output"] for _, result in calls]
    return Conversation(
        opening=opening,
        sides=sides,
        turn=turn + [asked for asked, _ in calls] + [result for _, result in calls],
        instructions=instructions,
        tools=bool(calls) or rng.random() < 0.3,
        stream=rng.random() < 0.5,
        needed=needed + ([instructions] if instructions else []),
    )


def chat_part(part: Item) -> Item:
    if part["type"] == "input_image":
        return {"type": "image_url", "image_url": {"url": part["image_url"], "detail": part["detail"]}}
    return {"type": "text", "text": part["text"]}


def chat_messages(items: list[Item]) -> list[Item]:
    """Translates items to messages of Chat Completions, without repairing their order."""
    messages: list[Item] = []
    for item in items:
        if item["type"] == "function_call":
            if messages[-1]["role"] != "assistant":
                messages.append({"role": "assistant", "content": None})
            function = {"name": item["name"], "arguments": item["arguments"]}
            calls = messages[-1].setdefault("tool_calls", [])
            calls.append({"id": item["call_id"], "type": "function", "function": function})
        elif item["type"] == "function_call_output":
            messages.append({"role": "tool", "tool_call_id": item["call_id"], "content": item["output"]})
        elif isinstance(item["content"], str):
            messages.append({"role": item["role"], "content": item["content"]})
        else:
            messages.append({"role": item["role"], "content": [chat_part(part) for part in item["content"]] or ""})
    return messages
