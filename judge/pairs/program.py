"""A chat program that keeps its own history, and sends it to the OpenAI endpoint with each question."""

import base64
import random

from judge.api import Json
from judge.pairs.clients import SPACE
from judge.pairs.model import REPORT
from judge.pairs.step import Step

RESPONSES, COMPLETIONS = SPACE + "/openai/responses", SPACE + "/openai/chat/completions"
WRAPPED = "Earlier: "  # begins a reworded text


def question(t: Step) -> Json:
    mark = t.writes("message")
    t.writes("message", part="b")
    return {"role": "user", "content": f"{REPORT} {mark}"}


def trimmed(history: list[Json], rng: random.Random) -> list[Json]:
    """Drops messages at the start or in the middle. The last answer stays."""
    if not history:
        return []
    start = rng.randrange(len(history))
    if history[start]["role"] == "user" and start >= 2 and rng.random() < 0.5:
        return history[:2] + history[start:]
    return history[start:]


def reworded(history: list[Json], rng: random.Random) -> list[Json]:
    """Changes some texts, as programs do that cut an interrupted answer or wrap a question. The markers stay."""

    def reword(message: Json) -> Json:
        text = message["content"]
        shortened = text.split()[0 if message["role"] == "assistant" else -1]
        return message | {"content": rng.choice([text, text.replace(" ", " \n"), shortened, WRAPPED + text])}

    return [reword(message) for message in history]


def resent(t: Step, turns: list[Step], chance: float) -> list[Json]:
    """The history that the program sends. It is trimmed, and reworded, each with this chance."""
    history = [m for e in turns for m in e.turn]
    if t.rng.random() < chance:
        history = trimmed(history, t.rng)
    if len(history) == 1:  # a lone answer stays as it is: the last release stores a reworded one again
        return history
    return reworded(history, t.rng) if t.rng.random() < chance else history


def body_for(path: str, messages: list[Json], ids: bool) -> Json:
    """The body of a request. Only Responses can carry the ids of items."""
    if path == COMPLETIONS or not ids:
        messages = [{"role": m["role"], "content": m["content"]} for m in messages]
    return {"model": "echo", "messages" if path == COMPLETIONS else "input": messages}


def answer_of(t: Step) -> Json:
    """The model's answer, as a message of the program's history."""
    if "choices" in t.answer:
        return {"role": "assistant", "content": t.answer["choices"][0]["message"]["content"]}
    item = t.answer["output"][0]
    return {"type": "message", "id": item["id"], "role": "assistant", "content": item["content"][0]["text"]}


def session_of(t: Step) -> str:
    """The session that has the step's response. The id of a response ends with its session."""
    return base64.urlsafe_b64decode(t.answer["id"].split("_", 2)[2] + "==").decode()
