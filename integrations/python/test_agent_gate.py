"""The gate of the Agents SDK: a tool runs only as staff have decided, and the record has only what was seen."""

import asyncio
from datetime import date

import pytest
from agents import (
    Agent,
    FunctionTool,
    RunContextWrapper,
    Runner,
    RunState,
    ToolGuardrailFunctionOutput,
    ToolInputGuardrailTripwireTriggered,
    UserError,
    function_tool,
    tool_input_guardrail,
    tool_output_guardrail,
)
from agents.testing import ScriptedModel, assistant_message, function_call
from causeway_sync import _approvals, _gate
from causeway_sync._gate import Ruling
from causeway_sync.langgraph import ToolClaims
from causeway_sync.openai_agents import CausewaySession

from test_agents import await_cut, keeper, listed
from test_langgraph import until
from test_threads import CLIENTS, apart, share_space

DONE = [assistant_message("done")]


def refunds(*amounts):
    return [function_call("refund", {"euros": euros}, call_id=f"c{euros}") for euros in amounts]


class Bank:
    """A session and its payments. Each run gets new agents, as after a restart."""

    def __init__(self, name, shape="plain", after=None, **options):
        self.name, self.shape, self.after, self.options = name, shape, after, options
        self.paid, self.chat, self.session = [], CLIENTS[0].session(name), CausewaySession(name, CLIENTS[0])

    def agent(self, *steps, first=False):
        @function_tool(needs_approval=True, **self.options)
        async def refund(euros: int, note: str = "", day: date | None = None, fee: float = 0) -> str:
            self.paid.append(euros)
            return await self.after() if self.after else "Paid."

        till = Agent(name="till", model=ScriptedModel(list(steps)), tools=[refund])
        if self.shape == "handoff":
            model = ScriptedModel([[function_call("transfer_to_till", {}, call_id="h")]] if first else [])
            return Agent(name="desk", model=model, handoffs=[till])
        if self.shape == "nested":  # the outer call has the id of an inner one
            model = ScriptedModel([[function_call("till", {"input": "Pay."}, call_id="c5")] if first else DONE])
            return Agent(name="desk", model=model, tools=[till.as_tool("till", "")])
        return till

    async def pause(self, *amounts, **options):
        self.result = await Runner.run(self.agent(refunds(*amounts), first=True), "It leaks.", session=self.session)
        self.asked = {one["arguments"]["euros"]: one for one in await self.session.pause(self.result, **options)}
        return self

    def decide(self, euros, *decision):
        self.chat.decide(self.asked[euros]["call"], *decision)

    async def resume(self, step=DONE, **options):
        result = await CausewaySession(self.name, CLIENTS[0]).resume(self.agent(step), claim=["refund"], **options)
        return result and result.final_output

    def states(self):
        return [one.get("outcome", {}).get("state") for one in self.chat.approvals()]

    async def told(self):
        return [item["output"] for item in await self.session.get_items() if "output" in item]


@pytest.mark.parametrize("shape", ["plain", "handoff", "nested"])
async def test_each_call_has_its_own_verdict(name, shape):
    bank = await Bank(name, shape).pause(5, 90, 900)
    bank.decide(5, "change", {"euros": 4})
    bank.decide(90, "approve")
    bank.decide(900, "refuse")
    assert (await bank.resume(), await bank.resume(), sorted(bank.paid)) == ("done", None, [4, 90])
    assert bank.states() == ["ran", "ran", "refused"]
    assert [one["outcome"].get("arguments") for one in bank.chat.approvals()] == [{"euros": 4}, {"euros": 90}, None]


@pytest.mark.parametrize("shape", ["plain", "nested"])
async def test_a_call_that_the_sdk_stops_is_dropped(name, shape):
    @tool_input_guardrail
    def cap(data):
        is_high = "900" in data.context.tool_arguments
        return ToolGuardrailFunctionOutput.reject_content("No.") if is_high else ToolGuardrailFunctionOutput.allow()

    bank = await Bank(name, shape, tool_input_guardrails=[cap]).pause(5, 90, 900)
    bank.decide(5, "change", {"euros": 4})
    bank.decide(90, "change", {"euros": "twenty"})
    bank.decide(900, "approve")
    assert (await bank.resume(), bank.paid, bank.states()) == ("done", [4], ["ran", "dropped", "dropped"])
    assert ["granted" in one for one in bank.chat.approvals()] == [True, False, False]


async def test_a_change_runs_exactly_or_not_at_all(name):
    bank = await Bank(name).pause(1, 2, 3, 4)
    bank.decide(1, "change", {"euros": True})
    bank.decide(2, "change", {"euros": 2, "notes": "late"})
    bank.decide(3, "change", {"euros": "30"})
    bank.decide(4, "change", {"euros": 40, "day": "2027-01-09", "fee": 1})
    assert (await bank.resume(), bank.paid, bank.states()) == ("done", [40], ["dropped"] * 3 + ["ran"])
    assert [text.split()[-1] for text in (await bank.told())[:3]] == ['"euros".', '"notes".', '"euros".']


async def test_a_tripwire_drops_its_call_and_the_run_goes_on(name):
    wire = tool_input_guardrail(lambda _: ToolGuardrailFunctionOutput.raise_exception())
    bank = await Bank(name, tool_input_guardrails=[wire]).pause(5)
    bank.decide(5, "approve")
    with pytest.raises(ToolInputGuardrailTripwireTriggered):
        await bank.resume()
    assert (await bank.resume(), bank.paid, bank.states(), listed(name)) == ("done", [], ["dropped"], [])


@pytest.mark.parametrize("fails", [True, False])
async def test_a_tool_that_has_paid_has_run_whatever_follows(name, fails):
    async def fail():
        raise ValueError

    hide = tool_output_guardrail(lambda _: ToolGuardrailFunctionOutput.reject_content("Hidden."))
    bank = await (Bank(name, after=fail) if fails else Bank(name, tool_output_guardrails=[hide])).pause(5)
    bank.decide(5, "approve")
    assert (await bank.resume(), bank.paid, bank.states()) == ("done", [5], ["ran"])


@pytest.mark.parametrize("shape", ["plain", "nested"])
async def test_an_interrupted_call_is_unknown(name, shape):
    entered = asyncio.Event()

    async def hang():
        entered.set()
        await asyncio.Event().wait()

    bank = await Bank(name, shape, after=hang).pause(5)
    bank.decide(5, "approve")
    first = asyncio.create_task(bank.resume())
    await entered.wait()
    assert await bank.resume() is None
    first.cancel()
    await asyncio.wait([first])
    assert bank.states() == ["unknown"]
    assert (await bank.resume(), await bank.resume(), bank.paid) == ("done", None, [5])


async def test_a_call_waits_if_the_link_breaks_at_the_gate(name, monkeypatch):
    claim = _gate.claim

    def only_first(calls, call, *arguments, **options):
        if call == "c90":
            return Ruling("no_arbiter", {"key": "", "status": "open"})
        return (yield from claim(calls, call, *arguments, **options))

    bank = await Bank(name).pause(5, 90)
    for euros in 5, 90:
        bank.decide(euros, "approve")
    with monkeypatch.context() as patch:
        patch.setattr(_gate, "claim", only_first)
        assert (await bank.resume(), await bank.told(), bank.states()) == (None, [], [None, None])
    assert (await bank.resume(), sorted(bank.paid), bank.states()) == ("done", [5, 90], ["ran", "ran"])


async def test_a_site_runs_a_call_that_it_has_stored_during_the_cut(name):
    share_space()
    CLIENTS[0].session(name).open()
    with apart(name):
        await_cut()
        bank = await Bank(name).pause(5)
        bank.decide(5, "approve")
        assert (await bank.resume(), bank.paid, bank.states()) == ("done", [5], ["ran"])


@pytest.mark.parametrize("shape", ["plain", "nested"])
async def test_a_run_goes_on_after_its_deadline(name, shape):
    bank = await Bank(name, shape).pause(5, within=0.001)
    until(lambda: bank.states() == ["expired"])
    assert (await bank.resume(), await bank.resume(), bank.paid) == ("done", None, [])
    assert shape == "nested" or await bank.told() == ["This call was not run, because its approval has expired."]


@pytest.mark.parametrize("within", ["30m", 0, -1, float("nan"), float("inf"), True])
async def test_a_bad_deadline_is_refused_where_it_is_given(name, within):
    bank = await Bank(name).pause(5, within=60)
    for step in bank.session.pause(bank.result, within=within), bank.resume(within=within):
        with pytest.raises(ValueError, match="number of seconds"):
            await step
    with pytest.raises(ValueError, match="number of seconds"):
        bank.chat.ask_approval("other", question="Go?", within=within)
    with pytest.raises(ValueError, match="number of seconds"):
        ToolClaims(keeper(CLIENTS[0]), approve=["refund"], within=within)
    assert ["deadline" in one for one in bank.chat.approvals()] == [True]


async def test_a_decision_that_cannot_be_applied_uses_nothing_up(name):
    bank = await Bank(name).pause(5)
    bank.decide(5, "approve")
    assert await bank.session.resume(Agent(name="till", model=ScriptedModel([]))) is None
    (approval,) = bank.chat.approvals(open=True)
    assert ("lacks this tool" in approval["failure"]["reason"], "granted" in approval) == (True, False)
    assert "failed" in listed(name)
    assert (await bank.resume(), bank.paid, listed(name)) == ("done", [5], [])


async def test_a_tool_without_the_gate_is_handed(name):
    class Catalog(Agent):
        async def get_all_tools(self, _):
            async def pay(*_):
                return bank.paid.append(5) or "Paid."

            return [FunctionTool("refund", "", {}, pay, needs_approval=True)]

    bank = await Bank(name).pause(5)
    bank.decide(5, "approve")
    await bank.session.resume(Catalog(name="till", model=ScriptedModel([DONE])))
    assert (bank.paid, bank.states()) == ([5], ["handed"])


@pytest.mark.parametrize("euros", [5, 900])
async def test_an_approval_covers_no_later_call_with_its_id(name, euros):
    bank = await Bank(name).pause(5)
    bank.decide(5, "approve")
    again = [function_call("refund", {"euros": euros}, call_id="c5")]
    await asyncio.gather(bank.session.resume(bank.agent(again, DONE)), return_exceptions=True)
    assert bank.paid == [5]


@pytest.mark.parametrize(("verdict", "tells"), [("approve", True), ("approve", False), ("reject", True)])
async def test_a_program_that_decides_by_itself(name, verdict, tells):
    bank = await Bank(name).pause(5)
    agent = bank.agent(DONE)
    state = await RunState.from_json(agent, bank.result.to_state().to_json())
    getattr(state, verdict)(state.get_interruptions()[0])
    result = await Runner.run(agent, state, session=bank.session)
    if tells:
        await bank.session.pause(result)
    else:
        bank.decide(5, "approve")
    assert await bank.resume() is None
    assert (bank.paid, bank.states()) == (([5], ["handed"]) if verdict == "approve" else ([], ["refused"]))


class Teller:
    async def __call__(self, context: RunContextWrapper[list[int]], euros: int) -> str:
        return context.context.append(euros) or "Paid."

    def pay(self, context: RunContextWrapper[list[int]], euros: int) -> str:
        return context.context.append(euros) or "Paid."


@pytest.mark.parametrize("function", [Teller(), Teller().pay])
async def test_any_callable_is_validated(name, function):
    tool, bank = function_tool(function, name_override="refund", needs_approval=True), Bank(name)
    agent = Agent(name="till", model=ScriptedModel([refunds(5, 90), DONE]), tools=[tool])
    await bank.session.pause(await Runner.run(agent, "It leaks.", session=bank.session, context=bank.paid))
    bank.chat.decide("c5", "approve")
    bank.chat.decide("c90", "change", {"euros": "twenty"})
    await bank.session.resume(agent, context=bank.paid)
    assert (bank.paid, bank.states()) == ([5], ["ran", "dropped"])


@pytest.mark.parametrize("shape", ["plain", "nested"])
async def test_resume_asks_for_the_calls_that_a_broken_pause_has_left(name, shape, monkeypatch):
    ask = _approvals.ask

    def only_first(calls, call, *arguments, **fields):
        if fields["arguments"] != {"euros": 5}:
            raise ConnectionError
        return ask(calls, call, *arguments, **fields)

    bank = Bank(name, shape)
    with monkeypatch.context() as patch, pytest.raises(ConnectionError):
        patch.setattr(_approvals, "ask", only_first)
        await bank.pause(5, 90, within=3600)
    (first,) = bank.chat.approvals()
    bank.chat.decide(first["call"], "change", {"euros": 4})
    assert (await bank.resume(), bank.paid) == (None, [])
    _, second = bank.chat.approvals()
    assert (second["arguments"], "deadline" in second) == ({"euros": 90}, True)
    bank.chat.decide(second["call"], "approve")
    assert (await bank.resume(), sorted(bank.paid), bank.states()) == ("done", [4, 90], ["ran", "ran"])


async def test_two_paused_runs_of_an_agent_as_a_tool_keep_their_own_states(name):
    bank = await Bank(name, "nested").pause(6)
    later = bank.agent(refunds(90), first=True).clone(
        model=ScriptedModel([[function_call("till", {"input": "Pay."}, call_id="later")]])
    )
    await bank.session.pause(await Runner.run(later, "Mine too.", session=bank.session))
    bank.decide(6, "approve")
    assert await bank.resume(refunds(7)) is None  # the first run pauses again
    for one in bank.chat.approvals(open=True):
        bank.chat.decide(one["call"], "approve")
    assert (await bank.resume(), await bank.resume(), sorted(bank.paid)) == ("done", "done", [6, 7, 90])


async def test_a_run_with_a_context_goes_on_only_with_one(name):
    bank = Bank(name)
    paused = await Runner.run(bank.agent(refunds(5)), "It leaks.", session=bank.session, context={"till": 3})
    (asked,) = await bank.session.pause(paused)
    bank.chat.decide(asked["call"], "approve")
    with pytest.raises(UserError, match="had a context"):
        await bank.resume()
    assert (await bank.resume(context={"till": 3}), bank.paid) == ("done", [5])


async def test_a_run_goes_on_after_a_grant_that_never_arrived(name, monkeypatch):
    claim = _gate._claim

    def first_is_lost(calls, body, **options):
        if isinstance(body["arguments"].get("run"), str):
            lost = {"by": "gone", "at": "2026-01-01T10:00:00Z"}
            return Ruling("begun", {"key": "", "status": "claimed", "claim": lost})
        return (yield from claim(calls, body, **options))

    bank = await Bank(name).pause(5)
    bank.decide(5, "approve")
    monkeypatch.setattr(_gate, "_claim", first_is_lost)
    assert (await bank.resume(patience=1e10), await bank.resume(), bank.paid) == (None, "done", [5])
