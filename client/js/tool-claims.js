// Claims a tool call of a graph before it runs, so that it runs once: see docs/integrate/langgraph.md.

import { setTimeout as sleep } from "node:timers/promises";
import { ToolMessage } from "@langchain/core/messages";
import { codeOf } from "./adapter.js";
import { CLAIMABLE, OFFLINE, UNKNOWN, approvalsOf, isRefused, refusalOf, sameCall } from "./approvals.js";
import { claimOf, isUndecided, sendClaim } from "./call-claims.js";
import { INSIDE } from "./graph-handler.js";
import { isJson } from "./threads/messages.js";

// LangGraph stores the calling message in the background, and a claim must not overtake it, because its author may
// decide the claim. Each look waits for the writes under way. Some messages, such as those of a subgraph, do not come.
const LOOKS = 10, LOOK_PAUSE = 10; // ms
const PAUSED = "paused"; // the result of a call that has stopped at an interrupt, and may be claimed again
const REFUSALS = { tool_claimed: UNKNOWN, no_arbiter: OFFLINE };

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
    const body = claimOf(id, caller?.id ?? args, offline);
    const decided = caller?.id && await saver[INSIDE].decided(thread, id, caller.id);
    const refusal = (approval) => new ToolMessage({ content: refusalOf(approval.decision), tool_call_id: id, name, status: "error" });
    if (decided && isRefused(decided)) return refusal(decided);
    const tool = await claim(session, body, async () => Boolean(decided) || saver[INSIDE].hasApproval(thread));
    if (tool.status === "done") return new ToolMessage({ content: tool.result, tool_call_id: id, name, status: tool.failed ? "error" : "success" });
    const latest = decided && (await approvalsOf(session))?.find(sameCall(decided)); // another site's refusal may have come with the claim
    if (latest && isRefused(latest)) {
      await session.complete(tool, refusalOf(latest.decision), true);
      return refusal(latest);
    }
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
    return await acquire(session, body);
  } catch (error) {
    const code = isUndecided(error) ? "no_arbiter" : codeOf(error);
    if (code === "no_arbiter" && await approved()) throw Object.assign(error, { [CLAIMABLE]: () => isClaimable(session, body) });
    if (!Object.hasOwn(REFUSALS, code)) throw error;
    return { status: "done", failed: true, result: REFUSALS[code] };
  }
}

/** @param {import("./causeway.js").Session} session @param {Record<string, any>} body */
async function acquire(session, body) {
  const tool = await sendClaim(session, body);
  return tool.failed && tool.result === PAUSED ? sendClaim(session, { ...body, over: tool.claim.id }) : tool;
}

/**
 * Whether the claim can be decided. A claim that is granted is given back for the next run.
 * @param {import("./causeway.js").Session} session @param {Record<string, any>} body
 */
async function isClaimable(session, body) {
  try {
    const tool = await acquire(session, body);
    if (tool.status !== "done") await session.complete(tool, PAUSED, true);
    return true;
  } catch (error) {
    if (!isUndecided(error) && codeOf(error) !== "tool_claimed") throw error;
    return !isUndecided(error);
  }
}
