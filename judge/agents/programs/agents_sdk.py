"""The programs of the OpenAI Agents SDK."""

import json
import secrets
from typing import Any

from agents import Agent, Runner, ToolGuardrailFunctionOutput, ToolInputGuardrail, function_tool
from agents.testing.model import ModelCall, ModelStep, ScriptedModel, assistant_message, function_call
from causeway_sync import AsyncClient, AsyncTurn
from causeway_sync.openai_agents import CausewaySession

from judge.agents.programs.life import Life

MOST_STEPS = 30  # of a model


def model_of(life: Life, tool: str) -> ScriptedModel:
    def respond(request: ModelCall) -> Any:
        said = life.model(request.input, [tool])
        calls = [function_call(call["name"], call["arguments"], call_id=call["id"]) for call in said["calls"]]
        return calls or [assistant_message(said["text"], item_id=secrets.token_hex(8))]

    return ScriptedModel([ModelStep.respond(respond)] * MOST_STEPS)


def build(life: Life) -> Agent[Any]:
    def check(data: Any) -> ToolGuardrailFunctionOutput:
        euros = json.loads(data.context.tool_arguments)["euros"]
        if isinstance(euros, int) and euros > life.program.limit:
            return ToolGuardrailFunctionOutput.reject_content("That is too much.")
        return ToolGuardrailFunctionOutput.allow()

    guardrails: list[ToolInputGuardrail[Any]] = [ToolInputGuardrail(check)] if life.program.safeguard else []

    @function_tool(needs_approval=True, tool_input_guardrails=guardrails)
    def refund(ticket: str, euros: int, account: str) -> str:
        return life.pay(ticket, euros, account)

    till = Agent[Any](name="till", model=model_of(life, "refund"), tools=[refund])
    match life.program.nesting:
        case "handoff":
            return Agent(name="desk", model=model_of(life, "transfer_to_till"), handoffs=[till])
        case "as_tool":
            return Agent(name="desk", model=model_of(life, "ask_till"), tools=[till.as_tool("ask_till", "Asks.")])
    return till


class Program:
    def __init__(self, life: Life, client: AsyncClient) -> None:
        self.life, self.agent = life, build(life)
        self.session = CausewaySession(life.program.session, client)
        self.deadline: Any = {"within": life.program.within} if life.program.within else {}

    async def ask(self, text: str | list[Any]) -> None:
        await self.session.pause(await Runner.run(self.agent, text, session=self.session), **self.deadline)

    async def resume(self) -> None:
        patience = self.life.program.patience
        while await self.session.resume(self.agent, claim=self.life.claimed, patience=patience, **self.deadline):
            pass


async def serve(life: Life, client: AsyncClient) -> None:
    program = Program(life, client)

    async def handle(turn: AsyncTurn) -> None:
        await (program.resume() if turn.approvals else program.ask([]))

    await client.serve(handle, resumes=True, **life.serving)
