"""Threads that the releases 0.2.0 and 0.7.0 wrote, and tokens that lack roles."""

import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from causeway_sync import CausewayError, Problem
from causeway_sync._threads import link
from langchain_core.messages import RemoveMessage
from langgraph.types import Command

from test_threads import agent, builder, call, say, shown, state, texts, thread

RELEASE_0_2_0, RELEASE_0_7_0 = "0d759e8", "d9b1fa8"


def released(name: str, tmp_path: Path, program: str, commit: str = RELEASE_0_2_0) -> str:
    """Runs a program that has a graph with the adapter of a release, and gives what it prints."""
    here = Path(__file__).parent
    command = ["git", "archive", f"--prefix={commit}/", f"{commit}:client/python/src"]
    subprocess.run(["tar", "-x"], input=subprocess.check_output(command, cwd=here.parents[1]), cwd=tmp_path, check=True)
    start = f"""from test_threads import *
name, graph = {name!r}, builder().compile(checkpointer=CausewaySaver(CLIENTS[0]))
"""
    env = {**os.environ, "PYTHONPATH": str(tmp_path / commit)}
    return subprocess.check_output([sys.executable, "-c", start + program], env=env, cwd=here, text=True)


def as_released(name: str, tmp_path: Path) -> None:
    """The adapter of 0d759e8 writes a thread up to an interrupt."""
    released(name, tmp_path, 'say(graph, name, "hello", mood=os.urandom(200_000).hex()); say(graph, name, "buy1")')
    assert call("GET", f"lg:{name}/messages?limit=1")["messages"][0]["role"] in ("part", "checkpoint", "writes")


def test_a_thread_with_mirrors_is_continued(name: str, tmp_path: Path) -> None:
    """0.7.0 repeated its checkpoints for workers of 0.2.0, whose later checkpoints take values from those mirrors."""
    released(name, tmp_path, 'say(graph, name, "tea", cart=["tea"], visits=1)')
    graph = agent(prefix="lg:")
    say(graph, name, "salt", cart=["salt"], visits=1)
    released(name, tmp_path, 'say(graph, name, "oil", cart=["oil"], visits=1)')
    released(name, tmp_path, 'say(graph, name, "buy1", cart=["milk"], mood=os.urandom(200_000).hex())', RELEASE_0_7_0)
    released(name, tmp_path, 'graph.invoke(Command(resume="yes"), thread(name))')
    mirrors = mirrors_in(name)
    assert say(graph, name, "jam", cart=["jam"])[::2] == ["tea", "salt", "oil", "buy1", "yes", "jam"]
    found = graph.get_state(thread(name)).values
    assert (found["cart"], found["visits"], len(found["mood"])) == (["tea", "salt", "oil", "milk", "jam"], 3, 400_000)
    assert mirrors_in(name) == mirrors > 0
    program = 'print(say(graph, name, "on")[-4:])'
    assert released(name, tmp_path, program, RELEASE_0_7_0) == "['jam', 're jam', 'on', 're on']\n"
    assert state(f"lg:{name}")[-4:] == ["jam", "re jam", "on", "re on"]


def mirrors_in(name: str) -> int:
    return sum(one["id"].startswith("mirror-") for one in call("GET", f"lg:{name}/messages?limit=1000")["messages"])


def test_a_turn_of_an_old_worker_undoes_no_removal_or_redaction(name: str, tmp_path: Path) -> None:
    graph = agent(prefix="lg:")
    say(graph, name, "first")
    released(name, tmp_path, 'say(graph, name, "tea")')
    say(graph, name, "milk")
    tea, milk = (one for one in graph.get_state(thread(name)).values["messages"] if one.text in ("tea", "milk"))
    graph.update_state(thread(name), {"messages": [RemoveMessage(tea.id)]})
    call("DELETE", f"lg:{name}/messages/{milk.id}")
    released(name, tmp_path, 'say(graph, name, "jam")')
    assert [text for text in say(graph, name, "on") if not text.startswith("re ")] == ["first", "jam", "on"]


def test_an_old_worker_in_a_new_thread_loses_no_turn(name: str, tmp_path: Path) -> None:
    graph = agent(prefix="lg:", channels=builder().channels)
    say(graph, name, "tea", cart=["tea"])
    released(name, tmp_path, 'say(graph, name, "milk", cart=["milk"])')
    assert say(graph, name, "jam") == ["tea", "re tea", "milk", "re milk", "jam", "re jam"]
    assert graph.get_state(thread(name)).values["cart"] == ["tea", "milk"]


def test_threads_of_the_release(name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    as_released(name, tmp_path)
    graph, want = agent(prefix="lg:"), ["hello", "re hello", "buy1", "re buy1", "yes", "re yes"]
    assert texts(graph.invoke(Command(resume="yes"), thread(name))) == want
    assert len(list(agent(prefix="lg:").get_state_history(thread(name)))) == 8
    batch = link.Link._batch

    def interrupted(self: link.Link, writes: Any, version: str) -> Any:
        if writes[0]["type"] != "redact":
            return (yield from batch(self, writes, version))
        yield from batch(self, writes[:1], version)
        raise InterruptedError

    monkeypatch.setattr(link.Link, "_batch", interrupted)
    for _ in range(len(shown(f"lg:{name}")) - len(want)):
        with pytest.raises(InterruptedError):
            graph.checkpointer.prune([name])
        assert state(f"lg:{name}") == want
    graph.checkpointer.prune([name])
    assert shown(f"lg:{name}", "?view=model&for=openai") == want
    found = agent(prefix="lg:").invoke({"messages": ["on"]}, thread(name))
    assert (texts(found), len(found["mood"])) == ([*want, "on", "re on"], 400_000)


def test_a_secret_refuses_the_unsigned_form(name: str) -> None:
    graph = agent(secret="s")
    say(graph, name, "hello")
    call("POST", f"{name}/messages", {"role": "checkpoint", "content": {"ns": "", "id": "z", "versions": {}}})
    for worker in (graph, graph, agent(secret="s")):
        with pytest.raises(CausewayError, match="unsigned"):
            worker.get_state(thread(name))


def test_a_token_without_the_roles(
    name: str, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    batch, refused = link.Link._batch, {"append"}

    def narrow(self: link.Link, writes: Any, version: str) -> Any:
        if any(write["type"] in refused for write in writes):
            raise Problem(403, {"code": "role_not_allowed", "title": "refused"})
        return batch(self, writes, version)

    monkeypatch.setattr(link.Link, "_batch", narrow)
    said = [*say(agent(), name, "find1"), "on", "re on"]
    assert say(agent(), name, "on") == state(name) == said
    assert (shown(name), caplog.text.count("lacks the role")) == ([], 1)
    answer = agent().get_state(thread(name)).values["messages"][-1]
    call("POST", f"{name}/messages", {"id": answer.id, "role": "assistant", "content": answer.content})
    assert state(name) == said, "an answer that the serving helper stores is there once"
    refused.add("patch")
    with pytest.raises(Problem, match="refused"):
        say(agent(), name, "lost")
    refused.clear()
    assert say(agent(), name, "last") == state(name) == [*said, "last", "re last"]
    assert sorted(shown(name)) == sorted(state(name))
