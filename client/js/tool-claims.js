// Claims a tool call of a graph before it runs, so that it runs once: see docs/integrate/langgraph.md.

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { ToolMessage } from "@langchain/core/messages";
import { codeOf } from "./adapter.js";
import { INSIDE } from "./graph-handler.js";
import { isJson } from "./threads/messages.js";

const TOOL = "langgraph.call"; // in the ledger; a node reads the calling message from the arguments of such a claim
// LangGraph stores the calling message in the background, and a claim must not overtake it, because its author may
// decide the claim. Each look waits for the writes under way. Some messages, such as those of a subgraph, do not come.
const LOOKS = 10, LOOK_PAUSE = 10; // ms
const ROUNDS = 3; // after which no_arbiter stands; so many failures also tell a node that it is cut off
const PAUSED = "paused"; // the result of a call that has stopped at an interrupt, and may be claimed again
const REFUSALS = {
  tool_claimed: "This call was not run here, because it was begun before. Its outcome is not known.",
  no_arbiter: "This call was not run, because the site is offline. Try again later.",
};

/** @type {typeof import("./langgraph.js").toolClaims} */
export const toolClaims = (saver, { tools, offline } = {}) => ({
  name: "ToolClaims",
  async wrapToolCall(request, run) {
    const { id, name, args } = request.toolCall;
    if (tools && !tools.includes(name)) return run(request);
    const { thread_id: thread } = request.runtime.configurable, session = await saver[INSIDE].sessionOf(thread);
    // A person may edit the arguments, and a model may use an id again. So the call's message names it.
    const caller = request.state?.messages?.findLast((message) => message.tool_calls?.some((call) => call.id === id));
    for (let looks = 0; !offline && caller?.id && looks < LOOKS && !await saver[INSIDE].hasStored(thread, caller.id); looks++) await sleep(LOOK_PAUSE);
    const body = { tool: TOOL, arguments: { call: id, of: caller?.id ?? args }, by: `agent-${randomUUID().slice(-12)}`, fallback: offline };
    const tool = await claim(session, body, () => saver[INSIDE].hasApproval(thread));
    if (tool.status === "done") return new ToolMessage({ content: tool.result, tool_call_id: id, name, status: tool.failed ? "error" : "success" });
    let outcome;
    try {
      outcome = await run(request);
    } catch (error) {
      await session.complete(tool, error?.is_bubble_up ? PAUSED : `This call failed with ${error?.name}. It may have taken effect.`, true);
      throw error;
    }
    await session.complete(tool, ToolMessage.isInstance(outcome) && isJson(outcome.content) ? outcome.content : "This call has run.", outcome?.status === "error");
    return outcome;
  },
});

/**
 * The ledger's entry. It is done if the call must not run.
 * @param {import("./causeway.js").Session} session
 * @param {Record<string, any>} body
 * @param {() => Promise<boolean>} approved whether the run has an approval that an outage must not use up
 * @returns {Promise<any>}
 */
async function claim(session, body, approved) {
  try {
    const tool = await ask(session, body);
    return tool.failed && tool.result === PAUSED ? await ask(session, { ...body, over: tool.claim.id }) : tool;
  } catch (error) {
    const code = isUndecided(error) ? "no_arbiter" : codeOf(error);
    if (!Object.hasOwn(REFUSALS, code) || code === "no_arbiter" && await approved()) throw error;
    return { status: "done", failed: true, result: REFUSALS[code] };
  }
}

const isUndecided = (error) => error.cause?.code === "no_arbiter";

/**
 * Sends a claim. It gives up after a few rounds of no_arbiter, and is as patient as any call with nodes that are away.
 * @param {import("./causeway.js").Session} session
 * @param {Record<string, any>} body
 */
async function ask(session, body) {
  const patient = { key: randomUUID(), timeout: undefined }, once = { ...patient, timeout: 0 };
  for (let rounds = 1; ; rounds++) {
    try {
      return await session.claim("-", body, once);
    } catch (error) {
      if (error.name !== "Unavailable" || isUndecided(error) && rounds === ROUNDS) throw error;
      if (!isUndecided(error)) return session.claim("-", body, patient);
      await sleep(error.after);
    }
  }
}
