"""Checks that the installed LangGraph has the private parts which the checkpointer uses."""

from functools import cache
from importlib.metadata import version
from pkgutil import resolve_name

from .._errors import CausewayError
from .archive import ERROR, INTERRUPT, RESUME, TRIGGER
from .run import STRICT


def unsupported(part: str) -> CausewayError:
    return CausewayError(
        f"LangGraph {version('langgraph')} lacks {part}, which CausewaySaver needs: "
        "install a tested version, such as langgraph~=1.3.7"
    )


def _find(name: str) -> object:
    try:
        return resolve_name(name)
    except (ImportError, AttributeError) as error:
        raise unsupported(name) from error


@cache
def check_internals() -> None:
    """Raises if a class, a key or a channel that the checkpointer knows by name has been renamed."""
    from langgraph.graph import MessagesState, StateGraph  # a program that only reads checkpoints may lack this package

    _find("langgraph.checkpoint.serde.types:_DeltaSnapshot")
    _find("langgraph.errors:is_invalid_resume")
    keys = vars(_find("langgraph._internal._constants")).values()
    for key in (ERROR, INTERRUPT, RESUME, STRICT):
        if key not in keys:
            raise unsupported(f"the key {key}")
    builder = StateGraph(MessagesState)
    for node in ("a", "b", "c"):
        builder.add_node(node, lambda state: state)
    channels = builder.set_entry_point("a").add_edge(["a", "b"], "c").compile().channels
    for prefix in (TRIGGER, "join:", "__pregel_tasks"):
        if not any(channel.startswith(prefix) for channel in channels):
            raise unsupported(f"the channel {prefix}")
