"""Runs the stories of client/testdata/threads.json, which the checkpointer for JavaScript runs too."""

import json
import operator
from pathlib import Path
from typing import Annotated, Any, TypedDict

import pytest
from causeway_sync.langgraph import AmbiguousResume, CausewaySaver
from langchain_core.messages import AIMessage, HumanMessage, RemoveMessage, ToolMessage
from langgraph.channels import DeltaChannel
from langgraph.graph import END, START, StateGraph, add_messages
from langgraph.types import Command, interrupt

from test_threads import CLIENTS, apart, shown, thread

STORIES = json.loads((Path(__file__).parents[2] / "client/testdata/threads.json").read_text())["stories"]


def model(state: Any) -> Any:
    """Answers the last message. "buy X" calls a tool, "mood X" sets a channel, "sum" and "brief" summarize."""
    *old, last = state["messages"]
    command, _, what = last.text.partition(" ")
    if command == "buy":
        return {"messages": [AIMessage(f"call {what}", tool_calls=[{"name": "t", "args": {}, "id": f"c-{what}"}])]}
    answer, summary = AIMessage(f"re {last.text}"), " ".join(one.text for one in old if one.type == "human")
    if command == "sum":
        return {"summary": summary, "messages": [*(RemoveMessage(one.id) for one in old), answer]}
    if command == "mark":  # as langmem notes the last message of its summary
        return {what: last.id, "messages": [answer]}
    if command == "brief":
        first = HumanMessage(f"summary of {summary}", additional_kwargs={"lc_source": "summarization"})
        return {"messages": [RemoveMessage("__remove_all__"), first, last, answer]}
    return {"messages": [answer], **({"mood": what} if command == "mood" else {})}


def check(state: Any) -> Any:
    last = state["messages"][-1]
    return {"messages": [RemoveMessage(last.id), AIMessage("no comment")]} if last.text == "re secret" else {}


def route(state: Any) -> str:
    last = state["messages"][-1]
    return "tool" if last.tool_calls else "notes" if last.text.startswith("re note") else END


def fold(messages: Any, updates: Any) -> Any:
    for update in updates:
        messages = add_messages(messages, update)
    return messages


def with_calls(message: Any) -> str:
    """The text of a message, and the calls that it makes or answers."""
    if message.type == "tool":
        return f"{message.tool_call_id}={'no result' if 'has no result' in message.text else message.text}"
    return message.text + "".join(f"[{call['id']}]" for call in getattr(message, "tool_calls", ()))


class Notes(TypedDict):
    count: Annotated[int, operator.add]


class Story:
    def __init__(self, name: str, delta: int | None, before: list[str] | None) -> None:
        self.name, self.ran, self.before = name, [], before
        reducer = DeltaChannel(fold, snapshot_frequency=delta) if delta else add_messages
        state = TypedDict("state", {"messages": Annotated[list, reducer], "mood": str, "summary": str})  # noqa: UP013
        notes = StateGraph(Notes).add_node("add", lambda _: {"count": 1}).add_edge(START, "add")
        self.builder = StateGraph(state).add_sequence([("model", model), ("check.after_model", check)])
        self.builder.add_node("tool", self.tool).add_node("notes", notes.compile(checkpointer=True))
        self.builder.add_edge(START, "model").add_conditional_edges("check.after_model", route)
        self.builder.add_edge("tool", "model")

    def tool(self, state: Any) -> Any:
        call = state["messages"][-1].tool_calls[0]["id"]
        self.ran.append(f"{call[2:]}: {interrupt(call[2:])}")
        return {"messages": [ToolMessage(self.ran[-1], tool_call_id=call)]}

    def run(self, step: dict[str, Any], site: int = 0) -> None:
        """Each step has a new worker."""
        graph = self.builder.compile(checkpointer=CausewaySaver(CLIENTS[site], prefix=""), interrupt_before=self.before)
        config, session = thread(self.name), CLIENTS[site].session(self.name)
        if "resolved" in step:
            config["configurable"]["resolved"] = step["resolved"]
        match step:
            case {"say": text}:
                graph.invoke({"messages": [HumanMessage(text)]}, config)
            case {"ask": text}:
                session.open()
                session.append({"role": "user", "content": text})
                graph.invoke({"messages": []}, config)
            case {"items": items}:
                session.open()
                for item in items:
                    session.append(item)
            case {"redact_id": id}:
                session.redact(id)
            case {"resume": answer, "raises": True}:
                with pytest.raises((AmbiguousResume, RuntimeError), match=r"decision may be meant|interrupt id"):
                    graph.invoke(Command(resume=answer), config)
            case {"resume": answer, "asked": asked}:
                ids = (graph.get_state(config).metadata.get("unresolved") or {"__interrupt__": [None]})["__interrupt__"]
                configs = (self.at(id) for id in ids)
                graph.invoke(Command(resume=answer), next(c for c in configs if self.asks(graph, c) == [asked]))
            case {"resume": answer}:
                graph.invoke(Command(resume=answer), config)
            case {"update": values}:
                graph.update_state(config, values)
            case {"copy": _}:
                changed = next(one for one in graph.get_state_history(config) if one.next == ("check.after_model",))
                graph.update_state(changed.config, None, as_node="__copy__")
            case {"redact": text}:
                session.redact(next(one["id"] for one in session.messages() if one.get("content") == text))
            case {"cut": sides}:
                with apart(self.name):
                    for other, steps in enumerate(sides):
                        for one in steps:
                            self.run(one, other)
            case _:
                self.expect(graph, step)

    def at(self, id: str | None) -> Any:
        return {"configurable": {"thread_id": self.name, **({"checkpoint_id": id} if id else {})}}

    def asks(self, graph: Any, config: Any) -> list[str]:
        return [one.value for one in graph.get_state(config).interrupts]

    def expect(self, graph: Any, want: dict[str, Any]) -> None:
        state = graph.get_state(thread(self.name))
        said = ["no result" if "has no result" in one.text else one.text for one in state.values["messages"]]
        lines, unresolved = "\n".join(said).split("\n"), state.metadata.get("unresolved", {})
        found = {
            "state": lambda _: said,
            "pairs": lambda _: [with_calls(one) for one in state.values["messages"]],
            "stored": lambda _: len(list(CLIENTS[0].session(self.name).messages())),
            "shown": lambda _: shown(self.name),
            "has": lambda some: [text for text in some if text in lines],
            "lacks": lambda some: [text for text in some if text not in lines],
            "hides": lambda some: [text for text in some if text not in str(shown(self.name))],
            "ran": lambda _: self.ran,
            "values": lambda some: {key: state.values.get(key) for key in some},
            "unresolved": lambda _: list(unresolved),
            "sides": lambda some: {
                key: [graph.get_state(self.at(id)).values[key] for id in unresolved[key]] for key in some
            },
        }
        assert {key: found[key](value) for key, value in want.items()} == want, said


@pytest.mark.parametrize("given", STORIES, ids=lambda one: one["name"])
def test_story(name: str, given: dict[str, Any]) -> None:
    story = Story(name, given.get("delta"), given.get("before"))
    for step in given["steps"]:
        story.run(step)
