"""Approvals that last, resumes that run or raise, and handlers that a user wrote."""

from typing import Any

import pytest
from causeway_sync import AsyncClient, Client, Problem
from causeway_sync.langgraph import AmbiguousResume, CausewaySaver, GraphHandler, StaleResume, ToolClaims
from langchain.agents import create_agent
from langchain.agents.middleware import wrap_tool_call
from langchain_core.messages import AIMessage, ToolMessage
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import Command, interrupt

from conftest import EDGES
from test_agents import Model, Shop, approvals, decide, keeper, listed, saver, served
from test_langgraph import until
from test_serving import agent as serving
from test_serving import ask, stored
from test_threads import CLIENTS, apart, share_space, shown, texts, thread

APPROVE = {"decisions": [{"type": "approve"}]}


def say(name: str, text: str) -> None:
    CLIENTS[0].session(name).append({"id": text, "role": "user", "content": text})


def say_and_wait(name: str, text: str) -> None:
    """Returns when the handler has put the question off."""
    say(name, text)
    until(lambda: text in CLIENTS[0].session(name).document()["context"].get("causeway_unanswered", {}))


def desk(checkpointer: Any) -> Any:
    def answer(state: Any) -> Any:
        last = state["messages"][-1].text
        return {"messages": [AIMessage(f"ordered {interrupt('sure?')}" if last == "order" else f"re {last}")]}

    return StateGraph(MessagesState).add_node(answer).add_edge(START, "answer").compile(checkpointer=checkpointer)


@pytest.mark.parametrize("kind", ["middleware", "tool", "node", "breakpoint"])
def test_an_approval_outlasts_messages_and_a_cut(name: str, kind: str) -> None:
    shop = Shop()

    def stopping(own: Any) -> Any:
        return create_agent(Model(prompts=shop.prompts), [shop.pay], checkpointer=own, interrupt_before=["tools"])

    build, question, decision, answer = {
        "middleware": (lambda own: shop.agent(own, approvals()), "pay:5", Command(resume=APPROVE), "re paid 5"),
        "tool": (shop.agent, "sign:5", Command(resume="yes"), "re paid 5 yes"),
        "node": (desk, "order", Command(resume="yes"), "ordered yes"),
        "breakpoint": (stopping, "pay:5", None, "re paid 5"),
    }[kind]
    office = build(saver(CLIENTS[1]))  # without the option
    with served(name, GraphHandler(build(keeper()))):
        say_and_wait(name, question)
        say_and_wait(name, "hello")
        with apart(name):
            say_and_wait(name, "anyone")
            assert (listed(name, 0), listed(name, 1)) == (["approval"], ["approval"])
            assert "hello" in texts(office.get_state(thread(name)).values)
            office.invoke(decision, thread(name))
            assert listed(name, 1) == []
        until(lambda: "re anyone" in shown(name))
    answers = {one["id"]: one["content"] for one in CLIENTS[0].session(name).messages() if "answer-to" in one["id"]}
    assert (answers, listed(name)) == ({f"answer-to-{question}": answer, "answer-to-hello": "re anyone"}, [])
    shop.check_prompts()


def test_a_label_that_was_lost_comes_back(name: str) -> None:
    with served(name, GraphHandler(desk(keeper()))):
        say_and_wait(name, "order")
        CLIENTS[0].session(name).set_waiting("approval", False)
        until(lambda: listed(name) == ["approval"])


def test_a_cancelled_approval_leaves_the_list(name: str) -> None:
    graph = desk(saver())
    with served(name, GraphHandler(graph)):
        say(name, "order")
        until(lambda: graph.get_state(thread(name)).interrupts)
        (asked,) = graph.get_state(thread(name)).interrupts
        assert listed(name) == ["approval"]
        say(name, "hello")
        until(lambda: "re hello" in shown(name))
    assert listed(name) == []
    with pytest.raises(StaleResume):
        graph.invoke(Command(resume={asked.id: "yes"}), thread(name))


@pytest.mark.parametrize(("question", "decision", "ran"), [("pay:5", APPROVE, "5"), ("sign:5", "yes", "5 yes")])
def test_an_outage_does_not_use_up_an_approval(name: str, question: str, decision: Any, ran: str) -> None:
    with Client(EDGES[0], timeout=5) as client:
        shop, own = Shop(), keeper(client)
        graph = shop.agent(own, approvals(), wrap_tool_call(ToolClaims(own).wrap))
        share_space()
        client.session(name).open()
        next(CLIENTS[1].session(name).follow())  # the core is reachable
        (asked,) = graph.invoke({"messages": [question]}, thread(name))["__interrupt__"]
        resume = Command(resume={asked.id: decision})
        with apart(name), pytest.raises(Problem, match="no_arbiter"):
            graph.invoke(resume, thread(name))
        assert (shop.ran, listed(name)) == ([], ["approval"])
        if decision == APPROVE:  # the middleware has taken the decision, so the run would pay
            with pytest.raises(StaleResume):
                decide(graph, thread(name), "reject")
        graph.invoke(resume, thread(name))
        assert (shop.ran, listed(name)) == ([ran], [])


async def test_a_resume_that_reaches_no_interrupt_raises(name: str) -> None:
    graph = desk(keeper())
    with pytest.raises(StaleResume):
        await graph.ainvoke(Command(resume="early"), thread(name))
    await graph.ainvoke({"messages": ["order"]}, thread(name))
    with pytest.raises(StaleResume):
        await graph.ainvoke(Command(resume={"f" * 32: "other"}), thread(name))
    await graph.ainvoke(Command(resume="yes"), thread(name))
    with pytest.raises(StaleResume):
        await graph.ainvoke(Command(resume="late"), thread(name))
    assert shown(name) == ["order", "ordered yes"]


def test_a_resume_by_the_id_of_another_branch_raises(name: str) -> None:
    one, two = (desk(CausewaySaver(client, prefix="")) for client in CLIENTS)
    one.invoke({"messages": ["hello"]}, thread(name))
    with apart(name):
        (asked,) = one.invoke({"messages": ["order"]}, thread(name))["__interrupt__"]
        two.invoke({"messages": ["thanks"]}, thread(name))
    with pytest.raises(AmbiguousResume) as refused:
        one.invoke(Command(resume={asked.id: "yes"}), thread(name))
    branch = {"configurable": {"thread_id": name, "checkpoint_id": refused.value.checkpoint_ids[0]}}
    assert texts(one.invoke(Command(resume={asked.id: "yes"}), branch))[-1] == "ordered yes"


@pytest.mark.parametrize(
    ("again", "answer"),
    [
        ({"messages": []}, "re This call has no res"),
        (None, "re 3 left"),
        ({"messages": [ToolMessage("none", tool_call_id="call-tea")]}, "re none"),
    ],
)
async def test_a_users_handler_after_a_failed_tool(name: str, again: Any, answer: str) -> None:
    shop = Shop()
    shop.failures, graph = 1, shop.agent(CausewaySaver(CLIENTS[0], prefix="", publish=lambda one, _: not one.text))

    async def handler(turn: Any) -> str:
        return texts(await graph.ainvoke({"messages": []} if turn.attempt == 1 else again, thread(name)))[-1]

    async with AsyncClient(EDGES[0]) as client, serving(0, name, handler):
        chat = client.session(name)
        await chat.open(labels={"test": name})
        await ask(chat, "stock:tea")
        assert (await stored(chat, "answer-to-stock:tea"))["content"] == answer
    shop.check_prompts()
