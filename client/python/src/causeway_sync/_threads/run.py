"""What a run tells the checkpointer through its config, and what the checkpointer tells itself there."""

import json
from dataclasses import dataclass
from typing import Any

from langchain_core.runnables import RunnableConfig

from .._turn import is_serving, is_stopped

# Keys of "configurable". LangGraph keeps those that begin with two underscores out of a checkpoint's metadata.
TURN = "__causeway_turn"  # the id of the answer that the run is to give
INPUT = "new_input"  # the run begins with new input, so calls without a result get none
SEEN = "__causeway_seen"  # the reader's note on the state from which the run goes on
ASK_AGAIN = "__causeway_ask_again"  # the questions that `serve` is to take up when the run has ended
DECIDED = "__causeway_decided"  # the run carries out the decisions that the session has
RESOLVED = "resolved"  # the name of a conflict that the application has dealt with
STRICT = "__pregel_strict_resume"


@dataclass(frozen=True)
class Run:
    turn: str
    has_input: bool
    resolved: str
    stopped: bool
    """The run belongs to a handler whose answer is no longer wanted."""
    note: dict[str, Any]
    """The reader's note, if it is about the checkpoint of the config."""
    strict: bool
    """LangGraph checks the ids of a resume itself."""
    serving: bool
    """The run belongs to a handler of `serve`."""


def run_of(config: RunnableConfig) -> Run:
    given = config["configurable"]
    note = json.loads(given.get(SEEN) or "{}")
    current = not given.get("checkpoint_ns") and note.get("of") == given.get("checkpoint_id")
    turn, resolved = given.get(TURN, ""), str(given.get(RESOLVED, ""))
    has_input, strict = bool(given.get(INPUT)), bool(given.get(STRICT))
    return Run(turn, has_input, resolved, is_stopped(), note if current else {}, strict, is_serving())
