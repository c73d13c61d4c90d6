"""Finds the word of a write in what a node shows, also if the value is large or has not arrived."""

import hashlib
from dataclasses import dataclass, field

from judge.api import Json

ACTOR = "c:"  # the actor of a write is this and its value
LARGE = 300_000  # bytes; a node keeps a value of more than 252 KiB in a file
LARGE_KEY = "klarge-"  # the key of a large value in a context is this and its word
CLOSING = "+end"  # the word of the empty message that closes a turn is that of its question, and this
PLACEHOLDER = "[causeway: this content has not arrived yet]"


def padded(said: str, size: int = LARGE) -> str:
    """A word, a space, and `size` bytes that a reader can compute from the word."""
    return f"{said} {hashlib.shake_128(f'{said} {size}'.encode()).hexdigest(size // 2)}"


def unpadded(text: str) -> str:
    """The word of a text. Wrong padding gives a word that nobody wrote, which the checks report as a phantom."""
    said, space, padding = text.partition(" ")
    return said if not space or text == padded(said, len(padding)) else f"damaged:{said}"


def is_missing(holder: Json, value: object) -> bool:
    """Whether a value of a message or a session has not arrived, and is marked as the manual says."""
    return value in (PLACEHOLDER, None) and bool(holder.get("missing_files"))


def word(message: Json) -> str:
    """Each message has a word of its own: in its text, as the name of its file, or else in its actor."""
    content = message.get("content")
    if is_missing(message, content):
        return str(message["actor"]).removeprefix(ACTOR)
    if message.get("id", "").startswith("resp_cw"):
        return str(message["actor"]).removeprefix(ACTOR) + CLOSING
    if isinstance(content, list):
        return str(content[0].get("text") or content[0]["file"]["filename"])
    return unpadded(str(content))


@dataclass
class Shown:
    """The words of the messages and large values that a node has shown."""

    whole: set[str] = field(default_factory=set)
    missing: set[str] = field(default_factory=set)

    def add_message(self, message: Json) -> str:
        said = word(message)
        (self.missing if is_missing(message, message.get("content")) else self.whole).add(said)
        return said

    def add_context(self, session: Json) -> None:
        """Also replaces each large value in `session` by its word, which keeps the history small."""
        context = session["context"]
        for key in [key for key in context if key.startswith(LARGE_KEY)]:
            missing = is_missing(session, context[key])
            context[key] = key.removeprefix(LARGE_KEY) if missing else unpadded(str(context[key]))
            (self.missing if missing else self.whole).add(context[key])
