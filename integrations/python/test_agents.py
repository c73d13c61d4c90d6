"""Agents of LangChain's create_agent: served by one line, with claimed tools, and under random faults."""

import asyncio
import os
import random
import re
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from typing import Any
from uuid import uuid4

import pytest
from causeway_sync import AsyncClient, Client, Turn
from causeway_sync.langgraph import AmbiguousResume, CausewaySaver, GraphHandler, ToolClaims
from langchain.agents import create_agent
from langchain.agents.middleware import HumanInTheLoopMiddleware, SummarizationMiddleware, after_model, wrap_tool_call
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage, AIMessageChunk, HumanMessage, RemoveMessage
from langchain_core.outputs import ChatGeneration, ChatGenerationChunk, ChatResult
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import Command, interrupt

from conftest import EDGES, cut
from test_langgraph import until
from test_serving import agent as serving
from test_serving import ask, heard, ids, stored
from test_threads import CLIENTS, HTTP, apart, call, share_space, shown, texts, thread


def check_pairs(messages: list[Any]) -> None:
    """Refuses what providers refuse."""
    waiting: set[str] = set()
    for message in messages:
        if message.type == "tool":
            assert message.tool_call_id in waiting, "a result without its call"
            waiting.remove(message.tool_call_id)
        else:
            assert not waiting, "a call without its result"
            waiting = {call["id"] for call in getattr(message, "tool_calls", ())}
    assert not waiting, "a call without its result"


class Model(BaseChatModel):
    """Calls the tool T with X for the message "T:X", and answers anything else."""

    prompts: Any
    _llm_type = property(lambda self: "scripted")

    def bind_tools(self, tools: Any, **_: Any) -> Any:
        return self

    def reply(self, messages: list[Any]) -> dict[str, Any]:
        self.prompts.append(messages)
        tool, colon, what = messages[-1].text.partition(":")
        if colon and messages[-1].type == "human":
            return {"content": "", "tool_calls": [{"name": tool, "args": {"what": what}, "id": f"call-{what}"}]}
        return {"content": f"re {messages[-1].text[:20]}"}

    def _generate(self, messages: list[Any], *_: Any, **__: Any) -> ChatResult:
        return ChatResult(generations=[ChatGeneration(message=AIMessage(**self.reply(messages)))])

    def _stream(self, messages: list[Any], *_: Any, **__: Any) -> Any:
        yield ChatGenerationChunk(message=AIMessageChunk(**self.reply(messages)))


class Summarizer(Model):
    def reply(self, messages: list[Any]) -> dict[str, Any]:
        return {"content": " ".join(word for word in messages[-1].text.split() if "#" in word).replace(":", "-")}


class Shop:
    """Tools that note their runs."""

    model = Model

    def __init__(self) -> None:
        self.prompts, self.ran, self.failures = [], [], 0

    def pay(self, what: str) -> str:
        """Pays."""
        self.ran.append(what)
        return f"paid {what}"

    def stock(self, what: str) -> str:
        """Fails as often as it is told to."""
        self.failures -= 1
        if self.failures >= 0:
            raise TimeoutError
        return "3 left"

    def scan(self, what: str) -> str:
        """Gives a large value."""
        return random.Random(what).randbytes(200_000).hex()

    def sign(self, what: str) -> str:
        """Asks first."""
        return self.pay(f"{what} {interrupt('sure?')}")

    def agent(self, saver: Any, *middleware: Any) -> Any:
        tools = [self.pay, self.stock, self.scan, self.sign]
        return create_agent(self.model(prompts=self.prompts), tools, middleware=middleware, checkpointer=saver)

    def check_prompts(self) -> None:
        for prompt in self.prompts:
            check_pairs(prompt)


def saver(client: Any = CLIENTS[0]) -> CausewaySaver:
    return CausewaySaver(client, prefix="")


def keeper(client: Any = CLIENTS[0]) -> CausewaySaver:
    return CausewaySaver(client, prefix="", keep_approvals=True)


def listed(name: str, site: int = 0) -> list[str]:
    """Why a session is on the waiting list."""
    page = CLIENTS[site].waiting_sessions(limit=1000)
    return [reason for one in page["waiting"] if one["id"] == name for reason in one["reasons"]]


@contextmanager
def served(name: str, *handlers: Any, **more: Any) -> Iterator[None]:
    """Opens a session, and serves it with one handler for each site."""
    CLIENTS[0].session(name).open(labels={"test": name})
    stop = threading.Event()
    with ThreadPoolExecutor() as pool:
        options = {"stop": stop, "label": f"test={name}", **more}
        agents = [pool.submit(CLIENTS[n].serve, one, name=f"agent-{n}", **options) for n, one in enumerate(handlers)]
        try:
            yield
        finally:
            stop.set()
            for agent in agents:
                agent.result()


def approvals() -> Any:
    return HumanInTheLoopMiddleware({"pay": True})


def decide(graph: Any, config: Any, decision: str) -> Any:
    return graph.invoke(Command(resume={"decisions": [{"type": decision}]}), config)


def settled(change: Any) -> bool:
    return change.get("type") == "complete"


@pytest.mark.parametrize(("failures", "answer"), [(1, "re 3 left"), (9, "re This call has no res")])
async def test_the_handler_outlasts_a_tool_that_fails(name: str, failures: int, answer: str) -> None:
    shop = Shop()
    shop.failures = failures
    async with AsyncClient(EDGES[0]) as client, serving(0, name, GraphHandler(shop.agent(saver(client)))):
        chat = client.session(name)
        await chat.open(labels={"test": name})
        await ask(chat, "stock:tea")
        assert (await stored(chat, "answer-to-stock:tea"))["content"] == answer
        await ask(chat, "hello")
        assert (await stored(chat, "answer-to-hello"))["content"] == "re hello"
    shop.check_prompts()


async def test_the_handler_answers_waiting_messages_together(name: str) -> None:
    shop = Shop()
    async with AsyncClient(EDGES[0]) as client:
        chat = client.session(name)
        await chat.open(labels={"test": name})
        for question in "abc":
            await ask(chat, question)
        async with serving(0, name, GraphHandler(shop.agent(saver(client)))):
            await heard(chat, settled, times=3)
        assert await ids(chat) == ["a", "b", "c", "answer-to-a"]
    assert [texts({"messages": prompt}) for prompt in shop.prompts] == [["a", "b", "c"]]


async def test_a_message_while_an_approval_waits(name: str) -> None:
    shop = Shop()
    async with AsyncClient(EDGES[0]) as client, serving(0, name, GraphHandler(shop.agent(saver(client), approvals()))):
        chat = client.session(name)
        await chat.open(labels={"test": name})
        await ask(chat, "pay:5")
        await heard(chat, settled)
        await ask(chat, "hello")
        assert (await stored(chat, "answer-to-hello"))["content"] == "re hello"
    assert shop.ran == []
    shop.check_prompts()


@pytest.mark.parametrize("checked", [False, True])
def test_the_handler_streams_unless_a_node_checks_answers(name: str, checked: bool) -> None:
    @after_model
    def guardrail(state: Any, runtime: Any) -> Any:
        return {"messages": [RemoveMessage(state["messages"][-1].id), AIMessage("no comment")]}

    def handler(turn: Any) -> str:
        turn.write = words.append
        return answer(turn)

    answer, words, stop = GraphHandler(Shop().agent(saver(), *[guardrail] * checked)), [], threading.Event()
    chat = CLIENTS[0].session(name)
    chat.open(labels={"test": name})
    chat.append({"id": "q", "role": "user", "content": "hello"})
    with Client(EDGES[0]) as client:
        agent = threading.Thread(target=lambda: client.serve(handler, stop=stop, label=f"test={name}"))
        agent.start()
        try:
            until(lambda: len(shown(name)) == 2)
        finally:
            stop.set()
            agent.join()
    assert ("".join(words), shown(name)[1]) == (("", "no comment") if checked else ("re hello", "re hello"))
    assert chat.tail(1)[0]["id"] == "answer-to-q"


def test_a_handler_in_a_thread_stores_no_answer_after_a_takeover(name: str) -> None:
    turns, stop, chat = [], threading.Event(), CLIENTS[0].session(name)

    @after_model
    def take_over(state: Any, runtime: Any) -> None:
        chat.take_over("Bea")
        until(lambda: turns[0].stopped)

    def handler(turn: Any) -> None:
        turns.append(turn)
        try:
            Shop().agent(saver(), take_over).invoke({"messages": []}, thread(name))
        finally:
            stop.set()

    chat.open(labels={"test": name})
    chat.append({"role": "user", "content": "hello"})
    CLIENTS[0].serve(handler, stop=stop, label=f"test={name}")
    assert shown(name) == ["hello"]


def answer_turn(graph: Any, name: str, question: str, attempt: int = 1) -> None:
    """Runs the handler as `serve` does."""
    session = CLIENTS[0].session(name)
    session.open()
    if attempt == 1 and question not in shown(name):
        session.append({"id": question, "role": "user", "content": question})
    GraphHandler(graph)(Turn({"id": question}, {}, f"answer-to-{question}", attempt, print, session))


def test_the_handler_publishes_an_answer_whose_last_checkpoint_was_lost(name: str) -> None:
    class Failing(CausewaySaver):
        def put(self, config: Any, checkpoint: Any, *more: Any) -> Any:
            if "re hello" in texts(checkpoint["channel_values"]):
                raise ConnectionError
            return super().put(config, checkpoint, *more)

    shop = Shop()
    with pytest.raises(ConnectionError):
        answer_turn(shop.agent(Failing(CLIENTS[0], prefix="")), name, "hello")
    answer_turn(shop.agent(saver()), name, "hello", attempt=2)
    assert (shown(name), len(shop.prompts)) == (["hello", "re hello"], 1)


def test_the_handler_passes_no_breakpoint(name: str) -> None:
    shop = Shop()
    graph = create_agent(Model(prompts=[]), [shop.pay], checkpointer=saver(), interrupt_before=["tools"])
    for attempt in (1, 2):
        answer_turn(graph, name, "pay:5", attempt)
    assert (shop.ran, graph.get_state(thread(name)).next) == ([], ("tools",))


def test_a_question_during_a_run_with_a_working_message(name: str) -> None:
    def draft(state: Any) -> Any:
        if "b" not in shown(name):
            CLIENTS[0].session(name).append({"id": "b", "role": "user", "content": "b"})
        return {"messages": [AIMessage("draft")]}

    def review(state: Any) -> Any:
        return {"messages": [AIMessage("re " + state["messages"][-2].text)]}

    builder = StateGraph(MessagesState).add_node(draft).add_node("idle", lambda _: {}).add_node(review, defer=True)
    builder.add_edge(START, "draft").add_edge(START, "idle").add_edge(["draft", "idle"], "review")
    for question in "ab":
        answer_turn(builder.compile(checkpointer=saver()), name, question)
    assert shown(name) == ["a", "b", "re a", "re b"]
    CLIENTS[0].session(name).redact("answer-to-b")
    history = builder.compile(checkpointer=saver()).get_state_history(thread(name))
    assert not any("re b" in texts(one.values) for one in history)


def claiming(shop: Shop, site: int, *middleware: Any, **options: Any) -> Any:
    own = saver(CLIENTS[site])
    return shop.agent(own, *middleware, wrap_tool_call(ToolClaims(own, **options).wrap))


def test_a_claimed_call_runs_once(name: str) -> None:
    shop = Shop()
    one, two = (claiming(shop, site, approvals()) for site in (0, 1))
    one.invoke({"messages": ["pay:5"]}, thread(name))
    seen = one.get_state(thread(name)).config
    until(lambda: two.get_state(thread(name)).interrupts)
    assert texts(decide(one, seen, "approve"))[-2] == "paid 5"
    edit = {"type": "edit", "edited_action": {"name": "pay", "args": {"what": "900"}}}
    assert texts(two.invoke(Command(resume={"decisions": [edit]}), seen))[-2].split("\n")[-1] in (
        "paid 5",
        "This call was not run here, because it was begun before. Its outcome is not known.",
    )
    assert shop.ran == ["5"]


def test_a_claimed_call_that_failed_does_not_run_again(name: str) -> None:
    shop = Shop()
    shop.failures, graph = 1, claiming(shop, 0)
    with pytest.raises(TimeoutError):
        graph.invoke({"messages": ["stock:tea"]}, thread(name))
    assert "failed with TimeoutError" in texts(graph.invoke(None, thread(name)))[-2]


async def test_a_claimed_call_goes_on_after_its_interrupt(name: str) -> None:
    shop, own = Shop(), saver()
    graph = shop.agent(own, wrap_tool_call(ToolClaims(own).awrap))
    await graph.ainvoke({"messages": ["sign:5"]}, thread(name))
    await graph.ainvoke(Command(resume="yes"), thread(name))
    assert shop.ran == ["5 yes"]


def await_cut() -> None:
    until(lambda: HTTP.get(f"{EDGES[0]}/v1/status").json()["link"]["state"] != "attached")


async def test_a_cut_off_site_runs_the_calls_of_its_own_agent(name: str) -> None:
    shop, own = Shop(), saver()
    share_space()
    with cut("links/edge-1"):
        await_cut()
        await asyncio.to_thread(claiming(shop, 0).invoke, {"messages": ["pay:5"]}, thread(name))
        await shop.agent(own, wrap_tool_call(ToolClaims(own).awrap)).ainvoke({"messages": ["pay:6"]}, thread(name))
    assert shop.ran == ["5", "6"]


@pytest.mark.parametrize(("options", "ran"), [({}, ["5"]), ({"offline": True}, ["5", "5"])])
def test_a_call_that_both_sites_have_runs_twice_only_on_request(name: str, options: Any, ran: list[str]) -> None:
    share_space()
    with Client(EDGES[0], timeout=None) as client:  # so no timeout ends the claim
        shop, own = Shop(), saver(client)
        one = shop.agent(own, approvals(), wrap_tool_call(ToolClaims(own, **options).wrap))
        one.invoke({"messages": ["pay:5"]}, thread(name))
        with apart(name):
            await_cut()
            decide(claiming(shop, 1, approvals(), **options), thread(name), "approve")
            found = decide(one, thread(name), "approve")
    assert (shop.ran, "offline" in texts(found)[-2]) == (ran, not options)


def test_a_call_that_an_earlier_release_claimed_does_not_run(name: str) -> None:
    shop = Shop()
    graph = claiming(shop, 0, approvals())
    caller = graph.invoke({"messages": ["pay:5"]}, thread(name))["messages"][-1]
    body = {"tool": "langgraph.call", "arguments": {"call": "call-5", "of": caller.id}, "fallback": True}
    body["by"] = "agent-0123456789abcdef"
    call("POST", f"{name}/tools/-/claim", body)
    assert ("begun before" in texts(decide(graph, thread(name), "approve"))[-2], shop.ran) == (True, [])


SEEDS = [int(os.environ.get("RAPID_SEED", "1")) + n for n in range(2)]


class Walk:
    """Random turns of one customer. Each question has a mark, such as #3, which summaries keep."""

    def __init__(self, seed: int) -> None:
        self.random, self.shop, self.config = random.Random(seed), Shop(), thread(uuid4().hex)
        self.asked, self.approved = [], set()

    def worker(self, saver: Any) -> Any:
        summaries = SummarizationMiddleware(
            Summarizer(prompts=[]), trigger=("messages", 8), keep=("messages", 3), trim_tokens_to_summarize=None
        )
        return self.shop.agent(saver, approvals(), summaries)

    def step(self, graph: Any, abandons: bool) -> None:
        state, decision = graph.get_state(self.config), self.random.choice(["approve", "reject"])
        waiting = (state.metadata or {}).get("unresolved", {}).get("__interrupt__")
        try:
            if (waiting or state.interrupts) and not (abandons and self.random.random() < 0.2):
                self.resume(graph, waiting, decision)
            else:
                self.asked.append(f"#{len(self.asked)}#")
                tool = self.random.choice(["", "", "pay:", "pay:", "stock:", "scan:"])
                self.shop.failures = self.random.choice([0, 1])
                config = {"configurable": {**self.config["configurable"], "new_input": True}}
                graph.invoke({"messages": [HumanMessage(tool + self.asked[-1])]}, config)
        except TimeoutError:
            graph.invoke(None, self.config)

    def resume(self, graph: Any, waiting: list[str] | None, decision: str) -> None:
        config = self.config
        if waiting:
            with pytest.raises((AmbiguousResume, RuntimeError), match=r"decision may be meant|interrupt id"):
                decide(graph, config, "approve")
            config = {"configurable": {**config["configurable"], "checkpoint_id": self.random.choice(waiting)}}
        if decision == "approve":
            self.approved.add(graph.get_state(config).interrupts[0].value["action_requests"][0]["args"]["what"])
        decide(graph, config, decision)


@pytest.mark.parametrize("seed", SEEDS)
def test_random_turns_give_the_states_of_langgraphs_own_saver(seed: int) -> None:
    ours, theirs, memory = Walk(seed), Walk(seed), InMemorySaver()
    for _ in range(12):
        states = []
        for walk, graph in (ours, ours.worker(saver())), (theirs, theirs.worker(memory)):
            walk.step(graph, abandons=False)
            state = graph.get_state(walk.config)
            messages = [one.model_dump(exclude={"id"}) for one in state.values["messages"]]
            states.append((messages, state.next, [one.value for one in state.interrupts], walk.shop.ran))
        assert states[0] == states[1]


@pytest.mark.parametrize("seed", SEEDS)
def test_random_turns_at_two_sites(seed: int) -> None:
    walk = Walk(seed)
    name = walk.config["configurable"]["thread_id"]
    sites = [walk.worker(saver(client)) for client in CLIENTS]
    walk.step(sites[0], abandons=True)
    for _ in range(3):
        with apart(name):
            for _ in range(walk.random.randrange(2, 6)):
                walk.step(walk.random.choice(sites), abandons=True)
        graph = walk.random.choice(sites)
        for _ in range(walk.random.randrange(3)):
            walk.step(graph, abandons=True)
        said = " ".join(texts(graph.get_state(walk.config).values))
        assert [mark for mark in walk.asked if mark not in said] == []
    assert set(walk.shop.ran) <= walk.approved
    walk.shop.check_prompts()


class Clerk(Model):
    """Names in each answer the marks of all questions that it has read."""

    def reply(self, messages: list[Any]) -> dict[str, Any]:
        reply, marks = super().reply(messages), re.findall(r"#\d+#", " ".join(one.text for one in messages))
        return reply if "tool_calls" in reply else {"content": " ".join(sorted(set(marks)))}


class ServedWalk(Walk):
    """The customer writes into the session, also while an approval waits. Each site has an agent and a manager."""

    def __init__(self, seed: int) -> None:
        super().__init__(seed)
        self.shop.model, self.name = Clerk, self.config["configurable"]["thread_id"]
        self.managers = [self.worker(keeper(client)) for client in CLIENTS]

    def ask(self, site: int, tool: str) -> None:
        self.asked.append(f"#{len(self.asked)}#")
        self.shop.failures = self.random.choice([0, 1])
        CLIENTS[site].session(self.name).append({"role": "user", "content": tool + self.asked[-1]})

    def unanswered(self, site: int) -> list[str]:
        messages = list(CLIENTS[site].session(self.name).messages())
        asked, said = (str([m.get("content") for m in messages if m["role"] == role]) for role in ("user", "assistant"))
        return [mark for mark in self.asked if mark in asked and mark not in said]

    def settle(self, site: int) -> bool:
        """The law: every question ends answered, or on the list. Returns whether an approval waits."""

        def holds() -> bool:
            waits = self.branches(site) or self.managers[site].get_state(self.config).interrupts
            return listed(self.name, site) == (["approval"] if waits else []) and bool(
                waits or not self.unanswered(site)
            )

        until(holds)
        return bool(listed(self.name, site))

    def branches(self, site: int) -> list[str] | None:
        return (self.managers[site].get_state(self.config).metadata or {}).get("unresolved", {}).get("__interrupt__")

    def decide(self, site: int) -> None:
        self.resume(self.managers[site], self.branches(site), self.random.choice(["approve", "reject"]))

    def move(self, site: int) -> None:
        if self.settle(site) and self.random.random() < 0.5:
            self.decide(site)
        else:
            self.ask(site, self.random.choice(["", "", "pay:", "pay:", "stock:"]))
        self.settle(site)


@pytest.mark.parametrize("seed", SEEDS)
def test_random_questions_end_answered_or_on_the_list(seed: int) -> None:
    walk = ServedWalk(seed)
    with served(walk.name, *(GraphHandler(walk.worker(keeper(client))) for client in CLIENTS)):
        for tool in ("pay:", ""):
            walk.ask(0, tool)
            assert walk.settle(0)
        for _ in range(2):
            with apart(walk.name):
                for _ in range(walk.random.randrange(3, 7)):
                    walk.move(walk.random.randrange(2))
            walk.move(0)
        while walk.settle(0):
            walk.decide(0)
        until(lambda: not listed(walk.name, 1))
    assert walk.unanswered(0) == []
    assert set(walk.shop.ran) == walk.approved
    messages = list(CLIENTS[0].session(walk.name).messages())
    calls = {call["id"] for one in messages for call in one.get("tool_calls", ()) if call["function"]["name"] == "pay"}
    assert calls <= {one.get("tool_call_id") for one in messages}, "an approval was cancelled"
    walk.shop.check_prompts()
