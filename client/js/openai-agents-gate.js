// The gate in the tools of the Agents SDK, for the calls of a run that goes on after its approvals.
//
// No run option reaches the tools behind hand-offs and in agents as tools. So each approved tool gets a last input
// guardrail, which claims the call, and a first output guardrail, which sees it end. Outside `resume` both do nothing.

import { AsyncLocalStorage } from "node:async_hooks";
import * as sdk from "@openai/agents-core";
import { INVALID } from "./attempt.js";
import { misfitText } from "./changes.js";

/** @typedef {import("./attempt.js").Attempt} Attempt */

const NAME = "causeway"; // of the guardrails

/** @type {AsyncLocalStorage<Attempt>} */
const current = new AsyncLocalStorage();

/** Throws in a run that has to stop before it stores a result. */
export const checkGate = () => current.getStore()?.check();

/**
 * Lets the guardrails act. A tool without them counts as entered from now on.
 * @template T @param {Attempt} attempt @param {() => Promise<T>} run
 */
export async function withGate(attempt, run) {
  for (const passage of attempt.passages) if (passage.isGranted && !passage.tools.length) passage.stage = "entered";
  const result = await current.run(attempt, run);
  attempt.check();
  return result;
}

/**
 * Puts the gate into the tool of a call, if that is a function in `agent.tools`.
 * @param {import("./attempt.js").Passage} passage @param {any} interruption
 */
export function cover(passage, { agent, rawItem }) {
  if (rawItem.type !== "function_call" || agent.getAllTools !== sdk.Agent.prototype.getAllTools) return;
  passage.tools = agent.tools.filter(({ type, name }) => type === "function" && name === rawItem.name);
  for (const tool of passage.tools) install(tool);
}

/** The guardrails stay, because runs of other sessions may be using the tool. */
function install(tool) {
  const { allow, rejectContent } = sdk.ToolGuardrailFunctionOutputFactory;
  const passageOf = ({ callId }) => {
    const passage = current.getStore()?.find(callId);
    return passage?.tools.includes(tool) ? passage : undefined;
  };
  const before = async ({ toolCall }) => {
    const passage = passageOf(toolCall);
    if (passage?.stage !== "outside") return allow();
    const refusal = await misfitOf(tool, passage) ?? await current.getStore().enter(passage);
    return refusal ? rejectContent(refusal) : allow();
  };
  const after = async ({ toolCall }) => {
    const attempt = current.getStore(), passage = passageOf(toolCall);
    if (passage) await attempt.leave(passage).catch((error) => { attempt.error = error; });
    return allow();
  };
  const others = (guardrails = []) => guardrails.filter(({ name }) => name !== NAME);
  tool.inputGuardrails = [...others(tool.inputGuardrails), sdk.defineToolInputGuardrail({ name: NAME, run: before })];
  tool.outputGuardrails = [sdk.defineToolOutputGuardrail({ name: NAME, run: after }), ...others(tool.outputGuardrails)];
}

/**
 * What the model gets if the SDK would not call the tool's function, or would alter a change. The SDK refuses invalid arguments
 * after the guardrails, and reports that like an error of the function. Only its entry point for runners tells the two apart.
 * @param {any} tool @param {import("./attempt.js").Passage} passage
 */
async function misfitOf(tool, { approval, arguments: given }) {
  const { prepareFunctionToolInput } = await import("@openai/agents-core/utils/internal");
  const parsed = prepareFunctionToolInput(tool, JSON.stringify(given))?.result;
  if (!parsed) return undefined; // the tool has its own `invoke`
  return parsed.success ? misfitText(given, approval.arguments, parsed.value) : INVALID;
}
