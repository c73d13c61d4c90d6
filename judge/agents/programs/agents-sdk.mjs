// The programs of the OpenAI Agents SDK.

import { Agent, ToolGuardrailFunctionOutputFactory as Guardrail, run, setTracingDisabled, tool } from "@openai/agents-core";
import { ScriptedModel, assistantMessage, functionCall, modelResponder } from "@openai/agents-core/testing";
import { z } from "zod";
import { CausewaySession } from "@causeway-sync/client/openai-agents";
import { serve } from "@causeway-sync/client/serve";

/** @typedef {import("./life.mjs").Life} Life */

setTracingDisabled(true);

const MOST_STEPS = 30; // of a model
const Refund = z.object({ ticket: z.string(), euros: z.number(), account: z.string() });

/** @param {Life} life @param {string} name of the model's tool */
const modelOf = (life, name) => new ScriptedModel(Array(MOST_STEPS).fill(modelResponder(async ({ request }) => {
  const { text, calls } = await life.model(request.input, name);
  return text ? [assistantMessage(text)] : calls.map((call) => functionCall(call.name, call.arguments, { callId: call.id }));
})));

/** @param {Life} life */
function build(life) {
  const { safeguard, limit, nesting } = life.program;
  // The SDK hides invalid arguments from a guardrail.
  const check = async ({ toolCall }) => (JSON.parse(toolCall.arguments || "{}").euros > limit ? Guardrail.rejectContent("That is too much.") : Guardrail.allow());
  const refund = tool({ name: "refund", description: "Pays money back.", parameters: Refund, needsApproval: true,
    inputGuardrails: safeguard ? [{ name: "limit", run: check }] : [], execute: (given) => life.pay(given) });
  const till = new Agent({ name: "till", model: modelOf(life, "refund"), tools: [refund] });
  if (nesting === "handoff") return new Agent({ name: "desk", model: modelOf(life, "transfer_to_till"), handoffs: [till] });
  if (nesting === "as_tool") return new Agent({ name: "desk", model: modelOf(life, "ask_till"), tools: [till.asTool({ toolName: "ask_till", toolDescription: "Asks." })] });
  return till;
}

/** @param {Life} life @param {any} client */
export function start(life, client) {
  const agent = build(life), session = new CausewaySession(client, life.program.session);
  const program = {
    ask: async (text) => session.pause(await run(agent, text, { session, sessionInputCallback: session.checkTakeover }), life.deadline),
    async resume() {
      while (await session.resume(agent, { claim: life.claimed, patience: life.patience, ...life.deadline }));
    },
  };
  if (!life.program.served) return program;
  return serve(client, async (turn) => void await (turn.approvals?.length ? program.resume() : program.ask([])), { resumes: true, ...life.serving });
}
