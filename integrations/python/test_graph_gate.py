"""The gate of a graph's tools: a call runs only as staff have decided, and the record has only what was seen."""

import asyncio
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date
from typing import Annotated, Any

import pytest
from causeway_sync import AsyncClient, CausewayError, _gate
from causeway_sync.langgraph import GraphHandler, ToolClaims
from langchain.agents import create_agent
from langchain.agents.middleware import HumanInTheLoopMiddleware, wrap_tool_call
from langchain_core.messages import AIMessage, ToolMessage
from langgraph.graph import END, START, MessagesState, StateGraph
from langgraph.prebuilt import InjectedState, ToolNode, tools_condition
from langgraph.types import Command, interrupt
from pydantic import BaseModel, Field

from conftest import EDGES
from test_agents import Model, await_cut, check_pairs, keeper, listed, saver, served
from test_decisions import record, waiting
from test_langgraph import until
from test_serving import agent as serving
from test_threads import CLIENTS, apart, share_space, shown, thread


class Cashier(Model):
    """Makes a call for each word like "refund:5", and repeats the results."""

    def reply(self, messages: list[Any]) -> dict[str, Any]:
        check_pairs(messages)
        if messages[-1].type == "tool":
            return {"content": "done: " + " ".join(one.text for one in messages if one.type == "tool")}
        words = [word.split(":") for word in messages[-1].text.split()]
        calls = [{"name": tool, "args": {"euros": int(n)}, "id": f"call-{n}"} for tool, n in words]
        return {"content": "", "tool_calls": calls}


class Dispatcher(Model):
    """Passes the question on to the tool `delegate`."""

    def reply(self, messages: list[Any]) -> dict[str, Any]:
        if messages[-1].type == "tool":
            return {"content": messages[-1].text}
        return {"content": "", "tool_calls": [{"name": "delegate", "args": {"task": messages[-1].text}, "id": "d"}]}


class Bank:
    def __init__(
        self, name: str, client: Any = CLIENTS[0], asks: Any = None, keeps: bool = True, **options: Any
    ) -> None:
        self.name, self.chat, self.paid, self.asks = name, CLIENTS[0].session(name), [], asks
        self.saver = (keeper if keeps else saver)(client)
        self.gate = ToolClaims(self.saver, ["refund"], **options)

    def refund(self, euros: int) -> str:
        """Pays."""
        if self.asks and not self.asks():
            return "declined"
        self.paid.append(euros)
        return f"paid {euros}"

    def stock(self, euros: int) -> str:
        """Needs no approval."""
        return "in stock"

    def agent(self, *middleware: Any, **options: Any) -> Any:
        return create_agent(Cashier(prompts=[]), [self.refund, self.stock], middleware=middleware, **options)

    def flat(self, review: Any = lambda _: None, gated: bool = True) -> Any:
        wrappers = {"wrap_tool_call": self.gate.wrap, "awrap_tool_call": self.gate.awrap} if gated else {}
        builder = StateGraph(MessagesState).add_node("tools", ToolNode([self.refund, self.stock], **wrappers))
        builder.add_node("model", lambda state: {"messages": [Cashier(prompts=[]).invoke(state["messages"])]})
        builder.add_node("review", review).add_edge(START, "model").add_edge("review", "tools")
        builder.add_conditional_edges("model", tools_condition, {"tools": "review", END: END})
        return builder.add_edge("tools", "model")

    def graph(self, shape: str, **options: Any) -> Any:
        gate = wrap_tool_call(self.gate.wrap)
        if shape == "agent":
            return self.agent(gate, checkpointer=self.saver)
        if shape == "delegate":
            inner = self.agent(gate)

            def delegate(task: str) -> str:
                """Asks another agent."""
                return inner.invoke({"messages": [task]})["messages"][-1].text

            return create_agent(Dispatcher(prompts=[]), [delegate], middleware=[gate], checkpointer=self.saver)
        builder = self.flat(**options)
        if shape == "subgraph":
            builder = StateGraph(MessagesState).add_node("money", builder.compile()).add_edge(START, "money")
        return builder.compile(checkpointer=self.saver)

    @contextmanager
    def asked(self, graph: Any, question: str) -> Iterator[None]:
        with served(self.name, GraphHandler(graph)):
            self.chat.append({"id": "q", "role": "user", "content": question})
            yield

    def decide(self, verdicts: dict[int, Any]) -> None:
        """Decides by the proposed amount. Any verdict but a word is the changed amount."""
        for one in waiting(self.name, len(verdicts)):
            verdict = verdicts[one["arguments"]["euros"]]
            self.chat.decide(
                one["call"], *([verdict] if verdict in ("approve", "refuse") else ["change", {"euros": verdict}])
            )

    def outcomes(self) -> dict[int, Any]:
        return {asked["euros"]: (state, ran and ran["euros"]) for asked, _, state, ran in record(self.name)}

    def answer(self) -> str:
        until(lambda: any(one["id"] == "answer-to-q" for one in self.chat.messages()))
        return self.chat.message("answer-to-q")["content"]

    def failure(self) -> str:
        until(lambda: "failed" in listed(self.name))
        return next(one["failure"]["reason"] for one in self.chat.approvals(open=True) if "failure" in one)


THREE, VERDICTS = "refund:5 refund:900 refund:70 stock:1", {5: "approve", 900: "refuse", 70: 7}
OUTCOMES = {5: ("ran", 5), 900: ("refused", None), 70: ("ran", 7)}


def review_each(state: Any) -> None:
    for call in state["messages"][-1].tool_calls:
        interrupt(call["args"])


@pytest.mark.parametrize("shape", ["flat", "agent", "subgraph", "delegate"])
def test_each_call_follows_its_own_verdict(name: str, shape: str) -> None:
    bank = Bank(name, approve=["refund"])
    with bank.asked(bank.graph(shape), THREE):
        bank.decide(VERDICTS)
        assert (bank.outcomes(), sorted(bank.paid)) == (OUTCOMES, [5, 7])
        assert "refused" in bank.answer()


async def test_the_gate_asks_for_all_calls_of_an_async_node(name: str) -> None:
    async with AsyncClient(EDGES[0]) as client:
        bank = Bank(name, client, approve=["refund"])
        bank.chat.open(labels={"test": name})
        async with serving(0, name, GraphHandler(bank.graph("flat"))):
            bank.chat.append({"role": "user", "content": THREE})
            await asyncio.to_thread(bank.decide, VERDICTS)
            assert (await asyncio.to_thread(bank.outcomes), sorted(bank.paid)) == (OUTCOMES, [5, 7])


def test_the_value_of_a_resume_decides_nothing(name: str) -> None:
    bank = Bank(name, approve=["refund"])
    graph = bank.graph("flat")
    graph.invoke({"messages": ["refund:5"]}, thread(name))
    assert "__interrupt__" in graph.invoke(Command(resume="approve"), thread(name))
    bank.decide({5: 4})
    graph.invoke(None, thread(name))
    assert (bank.outcomes(), bank.paid) == ({5: ("ran", 4)}, [4])


def test_a_change_that_the_tool_rejects_has_not_run(name: str) -> None:
    bank = Bank(name, approve=["refund"])
    with bank.asked(bank.graph("flat"), "refund:200"):
        bank.decide({200: "20,50"})
        assert (bank.outcomes(), bank.paid) == ({200: ("dropped", None)}, [])


class Payee(BaseModel):
    name: str = Field(alias="fullName")
    share: float = 1


CHANGES = [  # each with the member that keeps it from running
    ({"euro": 1}, "euro"),
    ({"euros": True}, "euros"),
    ({"euros": "4"}, "euros"),
    ({"state": {}}, "state"),
    ({"to": [{"fullName": "Ann", "shares": 0.5}]}, "to.0.shares"),
    ({}, None),
    ({"euros": 4, "day": "2027-01-09", "to": [{"fullName": "Ann", "share": 2}]}, None),
]


@pytest.mark.parametrize(("change", "member"), CHANGES)
def test_a_change_runs_exactly_or_not_at_all(name: str, change: Any, member: str | None) -> None:
    def refund(
        state: Annotated[Any, InjectedState], euros: int = 500, day: date | None = None, to: tuple[Payee, ...] = ()
    ) -> str:
        """Pays."""
        bank.paid.append(euros)
        return "paid"

    bank = Bank(name, approve=["refund"])
    bank.refund = refund
    with bank.asked(bank.graph("subgraph"), "refund:1"):
        bank.chat.decide(waiting(name)[0]["call"], "change", change)
        assert (f'alter "{member}"' if member else "done: paid") in bank.answer()
        assert (record(name)[0][2], bank.paid) == (("dropped", []) if member else ("ran", [change.get("euros", 500)]))


@pytest.mark.parametrize(("error", "outcome"), [(TimeoutError, ("ran", 5)), (KeyboardInterrupt, ("unknown", None))])
def test_a_tool_that_fails_has_run_and_one_that_is_killed_is_unknown(name: str, error: Any, outcome: Any) -> None:
    def fail() -> None:
        raise error

    bank = Bank(name, asks=fail, approve=["refund"])
    graph = bank.graph("flat")
    graph.invoke({"messages": ["refund:5"]}, thread(name))
    bank.decide({5: "approve"})
    with pytest.raises(error):
        graph.invoke(None, thread(name))
    graph.invoke(None, thread(name))
    assert bank.outcomes() == {5: outcome}


@pytest.mark.parametrize(("keeps", "approves_one"), [(True, False), (True, True), (False, False)])
def test_the_run_goes_on_after_a_deadline(name: str, keeps: bool, approves_one: bool) -> None:
    bank = Bank(name, keeps=keeps, approve=["refund"], within=1.5)
    with bank.asked(bank.graph("flat"), "refund:5 refund:6"):
        waiting(name, 2)
        if approves_one:
            bank.chat.decide("call-5", "approve")
        assert bank.answer().count("its approval has expired") == 2
        assert (bank.outcomes(), bank.paid) == ({5: ("expired", None), 6: ("expired", None)}, [])


def test_a_run_past_its_deadline_is_answered_although_its_agent_died_after_the_tools(name: str, monkeypatch) -> None:
    bank = Bank(name, approve=["refund"], within=0.001)
    graph = bank.graph("flat")
    bank.chat.open(labels={"test": name})
    graph.invoke({"messages": ["refund:5"]}, thread(name))
    assert bank.outcomes() == {5: ("expired", None)}
    with monkeypatch.context() as patch, pytest.raises(ZeroDivisionError):
        patch.setattr(bank.saver, "put", lambda *_: 1 / 0)
        graph.invoke(None, thread(name), durability="sync")
    with bank.asked(graph, "stock:1"):
        assert "in stock" in bank.answer()


def test_an_approval_that_was_read_as_expired_does_not_wait_until_that_is_stored(name: str) -> None:
    chat = CLIENTS[0].session(name)
    chat.open()
    approval = chat.ask_approval("c", tool="refund", arguments={}, within=60)

    def told(**more: Any) -> str:
        return chat._run(_gate.claim(chat._calls, "c", "m", fallback=None, approval={**approval, **more})).result

    assert "has expired" in told(outcome={"state": "expired"})
    assert "waits for a reviewer" in told()
    chat.close_approval("c", "dropped")
    assert "was cancelled" in told()


@wrap_tool_call
def cap(request: Any, run: Any) -> Any:
    call = request.tool_call
    return run(request.override(tool_call={**call, "args": {"euros": min(call["args"]["euros"], 50)}}))


def test_staff_see_what_a_middleware_lets_through(name: str) -> None:
    bank = Bank(name, approve=["refund"])
    with bank.asked(bank.agent(cap, wrap_tool_call(bank.gate.wrap), checkpointer=bank.saver), "refund:900"):
        bank.decide({50: 500})
        bank.decide({50: "approve"})
        assert (bank.answer(), bank.paid) == ("done: paid 50", [50])


def test_a_middleware_behind_the_gate_cannot_change_the_call(name: str) -> None:
    bank = Bank(name, approve=["refund"])
    with bank.asked(
        bank.agent(wrap_tool_call(bank.gate.wrap, name="gate"), cap, checkpointer=bank.saver), "refund:900"
    ):
        bank.decide({900: "approve"})
        assert ("last middleware" in bank.failure(), bank.paid) == (True, [])


def test_a_call_that_a_later_middleware_stops_has_not_run(name: str) -> None:
    bank = Bank(name, approve=["refund"])
    guard = wrap_tool_call(lambda request, _: ToolMessage("no", tool_call_id=request.tool_call["id"]), name="guard")
    with bank.asked(bank.agent(wrap_tool_call(bank.gate.wrap), guard, checkpointer=bank.saver), "refund:5"):
        bank.decide({5: "approve"})
        assert bank.outcomes() == {5: ("dropped", None)}


def test_a_refusal_needs_no_core(name: str) -> None:
    bank = Bank(name, approve=["refund"])
    share_space()
    with bank.asked(bank.graph("flat"), "refund:5"):
        waiting(name, site=1)
        with apart(name):
            await_cut()
            bank.decide({5: "refuse"})
            assert "refused" in bank.answer()


def test_interrupts_in_parallel_tools_fail_until_the_gate_asks(name: str) -> None:
    bank = Bank(name, asks=lambda: interrupt("Refund?") == "approve")
    with bank.asked(bank.graph("flat"), "refund:5 refund:900"):
        bank.chat.decide(waiting(name)[0]["call"], "approve")
        assert ("option approve" in bank.failure(), bank.paid) == (True, [])
    mended = Bank(name, approve=["refund"])
    with served(name, GraphHandler(mended.graph("flat"))):
        mended.decide({5: "approve", 900: "refuse"})
        assert ("paid 5" in mended.answer(), mended.paid) == (True, [5])
        assert sorted(row[2] for row in record(name)) == ["dropped", "ran", "refused"]


def test_a_program_is_told_of_interrupts_in_parallel_tools(name: str) -> None:
    async def ask() -> None:
        graph = Bank(name, asks=lambda: interrupt("Refund?")).graph("flat")
        await graph.ainvoke({"messages": ["refund:5 refund:900"]}, thread(name))

    with pytest.raises(CausewayError, match="option approve"):
        asyncio.run(ask())


def test_the_only_call_of_a_node_that_asks_gets_its_answer(name: str) -> None:
    bank = Bank(name, asks=lambda: interrupt("Refund?") == "approve")
    with bank.asked(bank.graph("flat"), "stock:1 refund:5"):
        bank.decide({5: 4})
        assert (bank.outcomes(), bank.paid) == ({5: ("ran", 4)}, [4])


@pytest.mark.parametrize("gated", [False, True])
@pytest.mark.parametrize(("verdict", "paid"), [("refuse", []), (5, [5])])
def test_a_review_in_a_subgraph(name: str, gated: bool, verdict: Any, paid: list[int]) -> None:
    bank = Bank(name)
    with bank.asked(bank.graph("subgraph", review=review_each, gated=gated), "refund:90"):
        bank.decide({90: verdict})
        outcome = ("ran" if gated else "handed", 5) if paid else ("refused", None)
        assert (bank.outcomes(), bank.paid) == ({90: outcome}, paid)
        assert ("paid 5" if paid else "refused") in bank.answer()


@pytest.mark.parametrize(("verdict", "paid", "state"), [("approve", [5, 6], "handed"), ("refuse", [], "refused")])
def test_a_review_of_all_calls(name: str, verdict: Any, paid: list[int], state: str) -> None:
    bank = Bank(name)
    with bank.asked(bank.graph("subgraph", review=lambda _: interrupt("All?") and None), "refund:5 refund:6"):
        bank.chat.decide(waiting(name)[0]["call"], verdict)
        assert (record(name)[0][2], sorted(bank.paid)) == (state, paid)


def test_an_approved_call_behind_a_refused_one_is_listed(name: str) -> None:
    bank = Bank(name)
    with bank.asked(bank.graph("flat", review=review_each, gated=False), "refund:5 refund:900"):
        bank.decide({5: "approve"})
        bank.decide({900: "refuse"})
        assert "option approve" in bank.failure()
        bank.chat.close_approval("call-5", "dropped")
        assert ("refused" in bank.answer(), bank.paid) == (True, [])


@pytest.mark.parametrize(("schema", "verdict", "answer"), [(None, "refuse", "False"), (bool, "approve", "True")])
def test_a_plain_question_of_a_subgraph(name: str, schema: Any, verdict: Any, answer: str) -> None:
    inner = StateGraph(MessagesState).add_edge(START, "ask")
    inner.add_node("ask", lambda _: {"messages": [AIMessage(str(interrupt("Send?", response_schema=schema)))]})
    bank, outer = Bank(name), StateGraph(MessagesState).add_node("inner", inner.compile()).add_edge(START, "inner")
    with bank.asked(outer.compile(checkpointer=bank.saver), "report"):
        bank.chat.decide(waiting(name)[0]["call"], verdict)
        assert bank.answer() == answer


class Review(BaseModel):
    approved: bool


def test_an_answer_of_another_shape_uses_nothing_up(name: str) -> None:
    bank = Bank(name, asks=lambda: interrupt("Refund?", response_schema=Review).approved)
    with bank.asked(bank.graph("agent"), "refund:5"):
        bank.decide({5: "approve"})
        assert "option resume" in bank.failure()
    with served(name, GraphHandler(bank.graph("agent"), resume=lambda _: {"approved": True})):
        assert (bank.outcomes(), bank.paid) == ({5: ("ran", 5)}, [5])


@pytest.mark.parametrize("mode", ["batched", "per_call"])
def test_a_forbidden_change_uses_nothing_up(name: str, mode: Any) -> None:
    bank = Bank(name)
    fixed = HumanInTheLoopMiddleware({"refund": {"allowed_decisions": ["approve", "reject"]}}, interrupt_mode=mode)
    with bank.asked(bank.agent(fixed, checkpointer=bank.saver), "refund:200"):
        bank.decide({200: 20})
        assert "allow" in bank.failure()
    assert (bank.paid, shown(name)[-1]) == ([], "")


def test_a_claim_with_the_question_covers_only_that_question(name: str) -> None:
    chat = CLIENTS[0].session(name)
    chat.open()

    def order(question: str) -> Any:
        return chat.claim("-", by="till", tool="order", arguments={"question": question, "item": "coffee"})

    chat.complete(order("monday"), "ordered")
    assert (order("monday")["status"], order("tuesday")["status"]) == ("done", "claimed")


def test_a_call_without_the_gate_is_closed_with_its_failed_sibling(name: str) -> None:
    bank, asking = Bank(name), HumanInTheLoopMiddleware({"refund": True}, interrupt_mode="per_call")
    with bank.asked(bank.agent(asking, checkpointer=bank.saver), "refund:5 refund:200"):
        bank.decide({5: "approve", 200: "20,50"})
        bank.failure()
        bank.chat.close_approval("call-200", "dropped")
        assert (bank.outcomes(), bank.paid) == ({5: ("handed", 5), 200: ("dropped", None)}, [5])


def test_a_paid_call_of_an_agent_as_a_tool_is_not_dropped_with_a_later_one(name: str) -> None:
    def graph() -> Any:
        def delegate(task: str) -> str:
            """Asks another agent, once for each word."""
            return " ".join(inner.invoke({"messages": [word]})["messages"][-1].text for word in task.split())

        inner = bank.agent()
        return create_agent(Dispatcher(prompts=[]), [delegate], checkpointer=keeper(CLIENTS[0]))

    bank = Bank(name, asks=lambda: interrupt("Refund?") == "approve")
    with bank.asked(graph(), "refund:5 refund:900"):
        bank.decide({5: "approve"})
        until(lambda: len(bank.chat.approvals()) == 2)
    with served(name, GraphHandler(graph())):  # after a restart, only the checkpoints tell of the first answer
        bank.chat.decide(bank.chat.approvals()[1]["call"], "refuse")
        assert (bank.outcomes(), bank.paid) == ({5: ("handed", 5), 900: ("refused", None)}, [5])


def test_a_handler_learns_of_an_approval_that_has_expired_before_its_turn_ended(name: str) -> None:
    bank = Bank(name)

    def handler(turn: Any) -> str | None:
        if turn.approvals:
            return turn.approvals[0]["outcome"]["state"]
        bank.chat.ask_approval("order", question="Order?", within=0.001)
        until(lambda: "outcome" in bank.chat.approvals()[0])

    with served(name, handler, resumes=True):
        bank.chat.append({"id": "q", "role": "user", "content": "Order it."})
        assert bank.answer() == "expired"


def test_a_change_does_not_reach_a_later_call_with_its_id_in_a_subgraph(name: str) -> None:
    class Twice(Model):
        def reply(self, messages: list[Any]) -> dict[str, Any]:
            made = sum(one.type == "tool" for one in messages)
            return {
                "content": "",
                "tool_calls": [{"name": "refund", "args": {"euros": 5 + made}, "id": "c"}][made // 2 :],
            }

    bank = Bank(name, asks=lambda: interrupt("Refund?") == "approve")
    outer = StateGraph(MessagesState).add_node("money", create_agent(Twice(prompts=[]), [bank.refund]))
    with bank.asked(outer.add_edge(START, "money").compile(checkpointer=bank.saver), "Twice."):
        bank.decide({5: 2})
        until(lambda: len(bank.chat.approvals()) == 2)
        bank.chat.decide(bank.chat.approvals()[1]["call"], "approve")
        assert (bank.outcomes(), bank.paid) == ({5: ("handed", 2), 6: ("handed", 6)}, [2, 6])


def test_a_subgraph_does_not_get_an_answer_twice_after_a_crash(name: str, monkeypatch) -> None:
    bank = Bank(name)
    graph, put_writes = bank.graph("subgraph", review=review_each), bank.saver.put_writes
    with bank.asked(graph, "refund:5 refund:900"):
        (first,) = waiting(name)
    bank.chat.decide(first["call"], "approve")
    with monkeypatch.context() as patch:  # the subgraph stores its next question, and the root graph does not
        patch.setattr(bank.saver, "put_writes", lambda c, *a: c["configurable"]["checkpoint_ns"] and put_writes(c, *a))
        graph.invoke(Command(resume={graph.get_state(thread(name)).interrupts[0].id: "approve"}), thread(name))
    handler, turns = GraphHandler(Bank(name).graph("subgraph", review=review_each)), []
    bank.chat.take_over("Ann")
    with served(name, lambda turn: turns.append(handler(turn)), resumes=True):
        until(lambda: turns)
        bank.chat.hand_back("Ann")  # the run has waited, because a subgraph cannot be stopped before its model
        until(lambda: len(bank.chat.approvals()) == 2 or "outcome" in bank.chat.approvals()[0])
        assert [one["arguments"]["euros"] for one in bank.chat.approvals(open=True)] == [5, 900]


def test_a_handler_gets_a_decision_again_when_a_further_approval_has_expired(name: str) -> None:
    chat = CLIENTS[0].session(name)

    def handler(_: Any) -> None:
        if len(chat.approvals()) == 2:
            chat.close_approval("first", "refused")
        else:
            chat.ask_approval("second", question="And this?", within=0.001)
            until(lambda: "outcome" in chat.approvals()[1])

    with served(name, handler, resumes=True):
        chat.append({"role": "assistant", "content": "I will order both."})
        chat.ask_approval("first", question="Order?")
        chat.decide("first", "refuse")
        until(lambda: "outcome" in chat.approvals()[0])
