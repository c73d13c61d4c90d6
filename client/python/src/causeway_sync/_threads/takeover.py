"""Keeps a run with new input from starting while a person has the conversation."""

import uuid
from typing import Any

from langchain_core.messages import BaseMessage, convert_to_messages

from .._core import Steps
from .._takeover import refuse_answer
from .link import Link
from .merge import Rules
from .messages import name_of, role_of, to_stored


def refuse_run(link: Link, rules: Rules, given: Any) -> Steps[None]:
    """Appends the user's messages in a run's input, and raises ``taken_over``. The next run reads them."""
    update = given.get(rules.messages) if isinstance(given, dict) else getattr(given, rules.messages or "", None)
    questions = (one for one in _messages_in(update) if role_of(one) == "user" and rules.publish(one, []))
    named = (one if one.id else one.model_copy(update={"id": str(uuid.uuid4())}) for one in questions)
    stored = {name: to_stored(one, name) for one in named if (name := name_of(one.id or ""))}
    calls = yield from link.home.locate()
    if new := [one for name, one in stored.items() if name not in link.thread.conversation.lines]:
        yield from calls.ask("POST", "messages", body={"messages": new})
    yield from refuse_answer(calls, (yield from calls.marked_document()))


def _messages_in(update: Any) -> list[BaseMessage]:
    return [] if update is None else convert_to_messages(update if isinstance(update, list) else [update])
