// Claims a tool call of a graph before it runs, so that it runs once: see docs/integrate/langgraph.md.

import { randomUUID } from "node:crypto";
import { ToolMessage } from "@langchain/core/messages";
import { codeOf } from "./adapter.js";
import { INSIDE } from "./graph-handler.js";
import { isJson } from "./threads/messages.js";

const TOOL = "langgraph.call"; // in the ledger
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
    const tool = await session.claim("-", body);
    return tool.failed && tool.result === PAUSED ? await session.claim("-", { ...body, over: tool.claim.id }) : tool;
  } catch (error) {
    if (!Object.hasOwn(REFUSALS, codeOf(error)) || codeOf(error) === "no_arbiter" && await approved()) throw error;
    return { status: "done", failed: true, result: REFUSALS[codeOf(error)] };
  }
}
