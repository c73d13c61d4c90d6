"""Staff decide by one request, and the run goes on: with `serve` and LangGraph, and with the Agents SDK."""

import asyncio
import itertools
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from functools import partial
from typing import Any

import pytest
from agents import Agent, Runner, function_tool
from agents.testing import ScriptedModel, assistant_message, function_call
from causeway_sync import AsyncClient, Client, Problem, _gate
from causeway_sync.langgraph import CausewaySaver, GraphHandler, StaleResume, ToolClaims
from causeway_sync.openai_agents import CausewaySession
from langchain.agents.middleware import HumanInTheLoopMiddleware, wrap_tool_call
from langchain_core.messages import AIMessage
from langgraph.graph import END, START, MessagesState, StateGraph
from langgraph.prebuilt import ToolNode
from langgraph.types import Command, interrupt

from conftest import EDGES
from test_agents import Model, Shop, approvals, await_cut, keeper, listed, saver, served
from test_approvals import desk, say, say_and_wait
from test_langgraph import until
from test_serving import agent as serving
from test_threads import CLIENTS, apart, share_space, shown, thread

FORMS = ["tool", "review", "batched", "per_call"]


class Clerk(Model):
    """Makes one call for each word of a question like "pay:5 pay:6"."""

    def reply(self, messages: list[Any]) -> dict[str, Any]:
        self.prompts.append(messages)
        words = [word.partition(":") for word in messages[-1].text.split() if ":" in word]
        if messages[-1].type != "human" or not words:
            return {"content": "done"}
        calls = [{"name": tool, "args": {"what": what}, "id": f"call-{what}"} for tool, _, what in words]
        return {"content": "", "tool_calls": calls}


class Till(Shop):
    model = Clerk

    def sign(self, what: str) -> str:
        """Asks first, and pays whatever the answer is."""
        interrupt("sure?")
        return self.pay(what)

    def graph(self, form: str, own: Any, *middleware: Any) -> Any:
        if form != "review":
            asking = [] if form == "tool" else [HumanInTheLoopMiddleware({"pay": True}, interrupt_mode=form)]
            return self.agent(own, *asking, *middleware)

        def model(state: Any) -> Any:
            return {"messages": [Clerk(prompts=self.prompts).invoke(state["messages"])]}

        def review(state: Any) -> Any:
            last = state["messages"][-1]
            calls = [{**call, "args": interrupt(call["args"])} for call in last.tool_calls]
            return {"messages": [AIMessage("", id=last.id, tool_calls=calls)]}

        builder = StateGraph(MessagesState).add_node(model).add_node(review).add_node("tools", ToolNode([self.pay]))
        builder.add_edge(START, "model").add_edge("review", "tools").add_edge("tools", "model")
        builder.add_conditional_edges("model", lambda state: "review" if state["messages"][-1].tool_calls else END)
        return builder.compile(checkpointer=own)


def tool_of(form: str) -> str:
    return "sign" if form == "tool" else "pay"


def waiting(name: str, count: int = 1, site: int = 0) -> list[Any]:
    """Returns when so many approvals wait for a decision."""

    def found() -> list[Any]:
        page = CLIENTS[site].waiting_sessions(limit=1000)["waiting"]
        return [a for one in page if one["id"] == name for a in one.get("approvals", ()) if a["status"] == "waiting"]

    until(lambda: len(found()) == count)
    return found()


def record(name: str) -> list[tuple[Any, ...]]:
    """What was proposed, the verdict, the outcome and what was run, once no approval is open."""
    chat = CLIENTS[0].session(name)
    until(lambda: not chat.approvals(open=True) and "approval" not in listed(name))
    rows = [(a.get("arguments"), a.get("decision", {}).get("verdict"), a["outcome"]) for a in chat.approvals()]
    return [(proposed, verdict, outcome["state"], outcome.get("arguments")) for proposed, verdict, outcome in rows]


def what(text: str) -> dict[str, str]:
    return {"what": text}


@pytest.mark.parametrize("form", FORMS)
def test_serve_carries_out_each_verdict(name: str, form: str) -> None:
    till, chat, tool = Till(), CLIENTS[0].session(name), tool_of(form)
    with served(name, GraphHandler(till.graph(form, keeper()))):
        for amount, decision in ("1", ["approve"]), ("2", ["change", what("20")]), ("3", ["refuse", None, "too much"]):
            say(name, f"{tool}:{amount}")
            (asked,) = waiting(name)
            assert (asked["call"], asked["tool"], asked["arguments"]) == (f"call-{amount}", tool, what(amount))
            for _ in range(2):
                chat.decide(asked["call"], *decision)
            rows = record(name)
            assert chat.message(f"answer-to-{tool}:{amount}")["content"] == "done"
    assert till.ran == ["1", "20"]
    assert rows == [
        (what("1"), "approve", "handed", what("1")),
        (what("2"), "change", "handed", what("20")),
        (what("3"), "refuse", "refused", None),
    ]
    assert '"what": "20"' in str([(one.text, getattr(one, "tool_calls", "")) for one in till.prompts[-1]]).replace(
        "'", '"'
    )
    assert "too much" in till.prompts[-1][-1].text
    till.check_prompts()


@pytest.mark.parametrize("form", ["tool", "batched", "per_call"])
def test_calls_of_one_message_have_their_own_verdicts(name: str, form: str) -> None:
    till, chat, tool = Till(), CLIENTS[0].session(name), tool_of(form)
    with served(name, GraphHandler(till.graph(form, keeper()))):
        chat.append({"role": "user", "content": f"{tool}:1 {tool}:2 stock:tea"})
        waiting(name, 2)
        chat.decide("call-1", "refuse")
        chat.decide("call-2", "change", what("20"))
        rows = sorted(record(name), key=str)
    assert rows == [(what("1"), "refuse", "refused", None), (what("2"), "change", "handed", what("20"))]
    assert (till.ran, shown(name)[-1]) == (["20"], "done")
    assert "3 left" in [one.text for one in till.prompts[-1]]
    till.check_prompts()


def test_calls_that_ran_beside_a_refused_one_are_recorded(name: str) -> None:
    till, chat = Till(), CLIENTS[0].session(name)
    with served(name, GraphHandler(till.graph("tool", keeper()))):
        chat.append({"role": "user", "content": "sign:1 sign:2 sign:3"})
        waiting(name, 3)
        for call, verdict in ("call-1", "approve"), ("call-2", "refuse"), ("call-3", "approve"):
            chat.decide(call, verdict)
        assert [row[2] for row in sorted(record(name), key=str)] == ["handed", "refused", "handed"]
    assert sorted(till.ran) == ["1", "3"]


def test_a_question_during_the_pause_is_answered_after_a_refusal(name: str) -> None:
    till, chat = Till(), CLIENTS[0].session(name)
    with served(name, GraphHandler(till.graph("tool", keeper()))):
        say_and_wait(name, "sign:1")
        say_and_wait(name, "hello")
        chat.decide("call-1", "refuse")
        until(lambda: "answer-to-hello" in [one["id"] for one in chat.messages()])
    assert ["hello" in [one.text for one in prompt] for prompt in till.prompts] == [False, False, True]
    till.check_prompts()


class CarefulTill(Till):
    def sign(self, what: str) -> str:
        """Asks twice."""
        interrupt("really?")
        return super().sign(what)


@pytest.mark.parametrize("form", ["tool", "batched"])
def test_a_second_question_shows_the_changed_arguments(name: str, form: str) -> None:
    till, chat = CarefulTill() if form == "tool" else Till(), CLIENTS[0].session(name)
    asking = [] if form == "tool" else [HumanInTheLoopMiddleware({"sign": True})]
    with served(name, GraphHandler(till.agent(keeper(), *asking))):
        say(name, "sign:1")
        chat.decide(waiting(name)[0]["call"], "change", what("10"))
        (second,) = waiting(name)
        assert second["arguments"] == what("10")
        chat.decide(second["call"], "approve")
        assert record(name) == [
            (what("1"), "change", "handed", what("10")),
            (what("10"), "approve", "handed", what("10")),
        ]
    assert till.ran == ["10"]


def serve_across_death(name: str, writes: int, build: Callable[[Client], Any], is_done: Callable[[], bool]) -> bool:
    """Serves a question until ``is_done``. Returns whether the first agent has died.

    The first agent dies after so many writes of its saver, and a second agent goes on.
    """
    chat, dying, written = CLIENTS[0].session(name), Client(EDGES[0]), list[Any]()
    call_node, stop_first, stop_second = dying._core.call, threading.Event(), threading.Event()

    def call_until_death(call: Any, *args: Any, **options: Any) -> Any:
        if len(written) == writes:
            raise RuntimeError("the agent is dead")
        reply = yield from call_node(call, *args, **options)
        if call.method != "GET":
            written.append(call)
        if len(written) == writes:
            stop_first.set()
        return reply

    def run_agents() -> None:
        for client, stop in (dying, stop_first), (CLIENTS[0], stop_second):
            CLIENTS[0].serve(GraphHandler(build(client)), name="agent", label=f"test={name}", stop=stop)

    chat.open(labels={"test": name})
    say(name, "sign:1")
    with pytest.MonkeyPatch.context() as patch, ThreadPoolExecutor() as pool:
        patch.setattr(dying._core, "call", call_until_death)
        agents = pool.submit(run_agents)
        try:
            until(is_done)
        finally:
            stop_first.set()
            stop_second.set()
            agents.result()
    return len(written) == writes


def approve_and_check_end(name: str) -> bool:
    chat = CLIENTS[0].session(name)
    still_open = chat.approvals(open=True)
    for one in still_open:
        if "decision" not in one:
            chat.decide(one["call"], "approve")
    return not still_open and shown(name)[-1] == "done"


@pytest.mark.parametrize("keep_approvals", [True, False])
def test_a_run_ends_after_whichever_write_its_agent_dies(name: str, keep_approvals: bool) -> None:
    def build(client: Client) -> Any:
        return CarefulTill().agent(CausewaySaver(client, prefix="", keep_approvals=keep_approvals))

    for writes in itertools.count(1):
        id = f"{name}-{writes}"
        has_died = serve_across_death(id, writes, build, partial(approve_and_check_end, id))
        steps = [(one["decision"]["verdict"], one["outcome"]["state"]) for one in CLIENTS[0].session(id).approvals()]
        assert steps == [("approve", "handed")] * 2
        if not has_died:
            break
    assert writes > 10


def test_a_gated_call_runs_at_most_once_after_whichever_write_its_agent_dies(name: str) -> None:
    class PlainTill(Till):
        def sign(self, what: str) -> str:
            """Pays without a question of its own."""
            return self.pay(what)

    def build(till: Till, client: Client) -> Any:
        own = keeper(client)
        return till.agent(own, wrap_tool_call(ToolClaims(own, approve=["sign"]).wrap))

    for writes in itertools.count(1):
        id, till = f"{name}-{writes}", PlainTill()
        has_died = serve_across_death(id, writes, partial(build, till), partial(approve_and_check_end, id))
        (approval,) = CLIENTS[0].session(id).approvals()
        assert (approval["outcome"]["state"], till.ran) in [("ran", ["1"]), ("unknown", ["1"]), ("unknown", [])]
        if not has_died:
            break
    assert writes > 10


def test_a_graph_with_a_breakpoint_asks_after_whichever_write_its_agent_dies(name: str) -> None:
    def build(client: Client) -> Any:
        builder = StateGraph(MessagesState).add_node("ask", lambda _: interrupt("sure?")).add_node("pay", lambda _: {})
        builder.add_edge(START, "ask").add_edge("ask", "pay")
        return builder.compile(checkpointer=keeper(client), interrupt_before=["pay"])

    def has_asked(id: str) -> bool:
        return bool(CLIENTS[0].session(id).approvals(open=True))

    for writes in itertools.count(1):
        id = f"{name}-{writes}"
        has_died = serve_across_death(id, writes, build, partial(has_asked, id))
        if not has_died:
            break
    assert writes > 4


def test_a_refused_label_does_not_fail_the_run(name: str) -> None:
    chat = CLIENTS[0].session(name)
    chat.open(labels={f"k{n}": "v" for n in range(64)})  # no further label fits
    graph = desk(keeper())
    graph.invoke({"messages": ["order"]}, thread(name))
    assert graph.get_state(thread(name)).interrupts
    assert "waiting.approval" not in chat.document()["labels"]


def test_a_decision_answers_no_second_question(name: str) -> None:
    till, chat = Till(), CLIENTS[0].session(name)
    with served(name, GraphHandler(till.agent(keeper(), HumanInTheLoopMiddleware({"sign": True})))):
        say(name, "sign:1")
        chat.decide(waiting(name)[0]["call"], "approve")
        (second,) = waiting(name)
        assert (second["question"], second["tool"], till.ran) == ("sure?", "sign", [])
        chat.decide(second["call"], "approve")
        assert [row[2] for row in record(name)] == ["handed", "handed"]
    assert till.ran == ["1"]


@pytest.mark.parametrize(
    ("resume", "answer"), [(None, "ordered False"), (lambda one: one["question"], "ordered sure?")]
)
def test_a_question_without_a_call(name: str, resume: Any, answer: str) -> None:
    with served(name, GraphHandler(desk(keeper()), resume=resume)):
        say(name, "order")
        CLIENTS[0].session(name).decide(waiting(name)[0]["call"], "refuse")
        assert record(name) == [(None, "refuse", "refused", None)]
    assert shown(name) == ["order", answer]


async def test_a_decision_while_no_agent_runs(name: str) -> None:
    till, chat = Till(), CLIENTS[0].session(name)
    chat.open(labels={"test": name})
    till.graph("tool", saver()).invoke({"messages": ["sign:1"]}, thread(name))
    chat.decide("call-1", "change", what("10"))
    async with AsyncClient(EDGES[0]) as client, serving(0, name, GraphHandler(till.graph("tool", saver(client)))):
        assert await asyncio.to_thread(record, name) == [(what("1"), "change", "handed", what("10"))]
    assert (till.ran, shown(name)[-1]) == (["10"], "done")


def test_two_agents_run_the_tool_once(name: str) -> None:
    till = Till()
    with served(name, *(GraphHandler(till.graph("batched", keeper(client))) for client in CLIENTS)):
        say(name, "pay:1")
        waiting(name, site=1)
        say(name, "hello")
        for client in CLIENTS:
            client.session(name).decide("call-1", "approve")
        record(name)
        until(lambda: shown(name).count("done") == 2)
    assert till.ran == ["1"]


def test_at_a_cut_off_site_only_a_claimed_tool_waits(name: str) -> None:
    till, chat, own = Till(), CLIENTS[0].session(name), keeper()
    graph = till.graph("batched", own, wrap_tool_call(ToolClaims(own, ["pay"]).wrap))
    share_space()
    with served(name, GraphHandler(graph)):
        say(name, "pay:1")
        waiting(name, site=1)
        with apart(name):
            await_cut()
            chat.decide("call-1", "change", what("10"))
            until(lambda: any(task.error for task in graph.get_state(thread(name)).tasks))
            assert (till.ran, listed(name)) == ([], ["approval"])
        assert record(name) == [(what("1"), "change", "ran", what("10"))]
        with apart(name):
            await_cut()
            say(name, "sign:2")
            chat.decide(waiting(name)[0]["call"], "approve")
            assert record(name)[-1] == (what("2"), "approve", "ran", what("2"))
    assert till.ran == ["10", "2"]


@contextmanager
def refused_elsewhere(name: str, call: str, claimer: Any, method: str) -> Iterator[None]:
    """The first site approves during a cut, and gets the other site's refusal just as it claims the call."""
    waiting(name, site=1)
    with ExitStack() as cut, pytest.MonkeyPatch.context() as patch:
        cut.enter_context(apart(name))
        CLIENTS[0].session(name).decide(call, "approve")
        CLIENTS[1].session(name).decide(call, "refuse")
        claim = getattr(claimer, method)

        def after_cut(*arguments: Any, **options: Any) -> Any:
            cut.close()
            return claim(*arguments, **options)

        patch.setattr(claimer, method, after_cut)
        yield


def test_a_refusal_that_comes_with_the_claim_stops_the_tool(name: str) -> None:
    till, own = Till(), keeper()
    graph = till.graph("batched", own, wrap_tool_call(ToolClaims(own, ["pay"]).wrap))
    graph.invoke({"messages": ["pay:1"]}, thread(name))
    with refused_elsewhere(name, "call-1", ToolClaims, "_acquire"):
        graph.invoke(Command(resume={"decisions": [{"type": "approve"}]}), thread(name))
    assert (till.ran, record(name)) == ([], [(what("1"), "refuse", "refused", None)])


@pytest.mark.parametrize(("form", "verdict"), [("batched", "approve"), ("review", "approve"), ("tool", "refuse")])
def test_during_a_takeover_the_tool_runs_and_the_model_does_not(name: str, form: str, verdict: Any) -> None:
    till, chat = Till(), CLIENTS[0].session(name)
    with served(name, GraphHandler(till.graph(form, keeper()))):
        say(name, f"{tool_of(form)}:1")
        waiting(name)
        chat.take_over("Ann")
        chat.reply("I will look.")
        chat.decide("call-1", verdict)
        assert record(name)[0][2] == ("handed" if verdict == "approve" else "refused")
        assert (till.ran, len(till.prompts)) == (["1"] * (verdict == "approve"), 1)
        say(name, "hello")
        chat.hand_back("Ann")
        until(lambda: shown(name)[-1] == "done")
    assert "hello" in [one.text for one in till.prompts[-1]]
    till.check_prompts()


@pytest.mark.parametrize(
    ("form", "value", "row"),
    [
        ("review", what("10"), ("change", "handed", what("10"))),
        ("review", what("1"), ("approve", "handed", what("1"))),
        ("tool", "approve", ("approve", "handed", what("1"))),
        ("tool", "on Monday", (None, "handed", what("1"))),
        ("batched", {"decisions": [{"type": "reject"}]}, ("refuse", "refused", None)),
        (
            "per_call",
            {"type": "edit", "edited_action": {"name": "pay", "args": what("10")}},
            ("change", "handed", what("10")),
        ),
    ],
)
def test_a_program_that_resumes_leaves_the_same_record(name: str, form: str, value: Any, row: Any) -> None:
    Till().graph(form, saver()).invoke({"messages": [f"{tool_of(form)}:1"]}, thread(name))
    Till().graph(form, saver()).invoke(Command(resume=value), thread(name))
    assert record(name) == [(what("1"), *row)]


def test_a_program_cannot_resume_against_a_refusal(name: str) -> None:
    till = Till()
    graph = till.agent(saver(), approvals())
    graph.invoke({"messages": ["pay:1"]}, thread(name))
    CLIENTS[0].session(name).decide("call-1", "refuse")
    with pytest.raises(StaleResume):
        graph.invoke(Command(resume={"decisions": [{"type": "approve"}]}), thread(name))
    assert till.ran == []


@pytest.mark.parametrize("is_deferred", [False, True])
@pytest.mark.parametrize("redacts", [False, True])
def test_an_approval_that_nobody_can_decide_holds_up_no_question(name: str, redacts: bool, is_deferred: bool) -> None:
    till, chat = Till(), CLIENTS[0].session(name)
    with served(name, GraphHandler(till.graph("batched", keeper()))):
        say_and_wait(name, "pay:1")
        if is_deferred:
            say_and_wait(name, "hello")
        else:
            say(name, "hello")
        (asked,) = waiting(name)
        if redacts:
            chat.redact(asked["message"])
        else:
            chat.close_approval(asked["call"], "dropped")
        until(lambda: "done" in shown(name) and not listed(name))
    assert till.ran == []
    till.check_prompts()


@pytest.mark.parametrize("redacts", [False, True])
def test_a_run_that_has_passed_its_interrupt_ends_with_its_approval(name: str, redacts: bool) -> None:
    till, chat = Till(), CLIENTS[0].session(name)
    graph = till.graph("batched", keeper())
    with served(name, GraphHandler(graph)):
        say_and_wait(name, "pay:1")
        (asked,) = waiting(name)
        graph.invoke(Command(resume={"decisions": [{"type": "approve"}]}), thread(name), interrupt_before=["tools"])
        say_and_wait(name, "hello")
        if redacts:
            chat.redact(asked["message"])
        else:
            chat.close_approval(asked["call"], "dropped")
        until(lambda: "done" in shown(name) and not listed(name))
    assert till.ran == []


def test_a_question_is_answered_after_two_sites_have_each_dropped_one_approval(name: str) -> None:
    till = Till()
    with served(name, GraphHandler(till.graph("batched", keeper()))):
        CLIENTS[0].session(name).append({"id": "q", "role": "user", "content": "pay:1 pay:2"})
        asked = waiting(name, 2)
        say_and_wait(name, "hello")
        with apart(name):
            for client, approval in zip(CLIENTS, asked, strict=True):
                client.session(name).close_approval(approval["call"], "dropped")
        until(lambda: "done" in shown(name) and not listed(name))
    assert till.ran == []


def test_new_input_drops_an_approval(name: str) -> None:
    graph = Till().graph("tool", saver())
    for text in "sign:1", "hello":
        graph.invoke({"messages": [text]}, thread(name))
    assert record(name) == [(what("1"), None, "dropped", None)]
    with pytest.raises(Problem, match="already_decided"):
        CLIENTS[0].session(name).decide("call-1", "approve")


class Ward:
    """An agent of the Agents SDK, whose model orders 4750 mg and then answers."""

    def __init__(self, name: str, *answers: Any) -> None:
        @function_tool(needs_approval=True)
        def order(mg: int) -> str:
            self.ran.append(mg)
            return "Ordered."

        self.name, self.ran, self.chat = name, [], CLIENTS[0].session(name)
        self.model = ScriptedModel([[function_call("order", {"mg": 4750}, call_id="c1")], *answers])
        self.agent = Agent(name="ward", model=self.model, tools=[order])

    def session(self, client: Client = CLIENTS[0]) -> CausewaySession:
        return CausewaySession(self.name, client)

    async def pause(self) -> None:
        session = self.session()
        (asked,) = await session.pause(await Runner.run(self.agent, "Paracetamol, please.", session=session))
        assert (asked["call"], asked["tool"], asked["arguments"]) == ("c1", "order", {"mg": 4750})

    async def resume(self, **options: Any) -> Any:
        result = await self.session().resume(self.agent, **options)
        return result and result.final_output


DONE = [assistant_message("done")]


@pytest.mark.parametrize(
    ("decision", "ran", "told"),
    [
        (["approve"], [4750], "Ordered."),
        (["change", {"mg": 125}], [125], "125"),
        (["refuse", None, "a child"], [], "a child"),
    ],
)
async def test_the_agents_sdk_carries_out_a_verdict_once(name: str, decision: Any, ran: list[int], told: str) -> None:
    ward = Ward(name, DONE)
    await ward.pause()
    assert (await ward.resume(), listed(name)) == (None, ["approval"])
    assert str(ward.chat.history()).count("Paracetamol") == 1
    ward.chat.decide("c1", *decision)
    assert set(await asyncio.gather(ward.resume(), ward.resume())) == {"done", None}
    assert (await ward.resume(), ward.ran) == (None, ran)
    assert record(name) == [({"mg": 4750}, decision[0], *(("ran", {"mg": ran[0]}) if ran else ("refused", None)))]
    _, call, output, _ = await ward.session().get_items()
    assert ("4750" in call["arguments"], told in output["output"]) == (True, True)


async def test_the_agents_sdk_runs_no_tool_again_after_a_failure(name: str) -> None:
    ward = Ward(name, TimeoutError(), DONE)
    await ward.pause()
    ward.chat.decide("c1", "approve")
    with pytest.raises(TimeoutError):
        await ward.resume()
    assert (await ward.resume(), ward.ran, record(name)[0][2]) == ("done", [4750], "ran")


async def test_the_agents_sdk_heeds_a_refusal_that_comes_with_the_claim(name: str) -> None:
    ward = Ward(name, DONE)
    await ward.pause()
    with refused_elsewhere(name, "c1", _gate, "claim_run"):
        assert (await ward.resume(claim=["order"]), ward.ran, record(name)[0][2]) == ("done", [], "refused")


async def test_the_agents_sdk_drops_a_call_after_a_redaction(name: str) -> None:
    ward = Ward(name, DONE)
    await ward.pause()
    ward.chat.redact(ward.chat.history()[0]["id"])
    ward.chat.decide("c1", "approve")
    assert (await ward.resume(), ward.ran, record(name)[0][2]) == ("done", [], "dropped")


async def test_the_agents_sdk_keeps_its_run_out_of_the_context(name: str) -> None:
    """A customer's token may write the context."""
    ward = Ward(name, DONE)
    await ward.pause()
    for key in ward.chat.document()["context"]:
        ward.chat.patch({key: None})
    ward.chat.decide("c1", "approve")
    assert (await ward.resume(), ward.ran) == ("done", [4750])
    _, call, _, _ = await ward.session().get_items()
    assert call.keys() <= {"type", "id", "call_id", "name", "arguments", "status"}


async def test_the_agents_sdk_drops_a_call_after_a_compaction(name: str) -> None:
    ward = Ward(name, DONE)
    await ward.pause()
    await ward.session().replace_items([{"role": "user", "content": "A summary."}])
    ward.chat.decide("c1", "approve")
    assert (await ward.resume(), ward.ran, record(name)[0][2]) == ("done", [], "dropped")


async def test_the_agents_sdk_during_a_takeover(name: str) -> None:
    ward = Ward(name)
    await ward.pause()
    ward.chat.take_over("Ann")
    ward.chat.reply("I will look.")
    ward.chat.decide("c1", "change", {"mg": 125})
    assert (await ward.resume(), ward.ran, record(name)[0][2]) == (None, [125], "ran")
    assert "Ordered." in str(await ward.session().get_items())


async def test_the_agents_sdk_at_a_cut_off_site(name: str) -> None:
    free, claimed = Ward(name, DONE), Ward(name + "-claimed", DONE)
    share_space()
    for ward in free, claimed:
        await ward.pause()
        waiting(ward.name, site=1)
    with apart(name):
        await_cut()
        for ward in free, claimed:
            ward.chat.decide("c1", "approve")
        assert (await free.resume(), await claimed.resume(claim=["order"])) == ("done", None)
        assert (claimed.ran, listed(claimed.name)) == ([], ["approval"])
    assert (await claimed.resume(claim=["order"]), claimed.ran) == ("done", [4750])
