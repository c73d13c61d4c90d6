// The gate at which an adapter asks the node before a tool is entered: see docs/reference/approvals.md. It is no part of
// what the package offers.

import { randomUUID } from "node:crypto";
import { codeOf } from "./adapter.js";
import { OFFLINE, UNKNOWN, WAITS, allowedArguments, endingOf, refusalOf } from "./approvals.js";
import { isUndecided, sendClaim } from "./call-claims.js";

/** @typedef {import("./causeway.js").Approval} Approval */
/** @typedef {import("./causeway.js").Session} Session */

/**
 * The node's answer at the gate. Only the kind `run` lets the tool be entered.
 * @typedef {object} Ruling
 * @property {"run" | "done" | "begun" | "refused" | "waits" | "ended" | "no_arbiter"} kind
 * @property {import("./causeway.js").Tool} [tool] the ledger's entry; with `run`, its `arguments` are the decided ones if the call has an approval
 * @property {any} [result] what the model gets in place of a run
 * @property {boolean} [failed] whether that result is an error
 * @property {any} [error] the node's refusal
 */

const TOOL = "langgraph.call"; // in the ledger, for every framework; a node reads the calling message from the arguments of such a claim
const RUN = "causeway.resume";
const KINDS = { tool_claimed: "begun", approval_refused: "refused", approval_waits: "waits", approval_ended: "ended", no_arbiter: "no_arbiter" };
const TEXTS = { begun: UNKNOWN, waits: WAITS, no_arbiter: OFFLINE };
const STATES = { done: "ran", begun: "unknown", refused: "refused", ended: "dropped" };

// The results of failed claims. Sessions of 0.8.0 also have the second of each.
const GIVEN_BACK = ["paused", "unused"]; // the call may be claimed again
const INTERRUPTED = [UNKNOWN, "failed"];

/** @param {any} tool @param {string[]} results */
const failedWith = ({ failed, result }, results) => failed && results.includes(result);

/**
 * Claims the call of the message `of`. `approval` is needed if its name is not that of the call.
 * @param {Session} session
 * @param {{ call: string, of: any, fallback?: boolean, approval?: Approval, decides?: boolean }} claimed
 * @returns {Promise<Ruling>}
 */
export async function claim(session, { call, of, fallback, approval, decides }) {
  const named = approval && { call: approval.call, message: approval.message };
  const ruling = await ask(session, { tool: TOOL, arguments: { call, of }, fallback, approval: named, decides });
  // A read shows an expiry at once. A claim gets approval_waits until a node has stored that outcome.
  return ruling.kind === "waits" && approval?.outcome ? { ...ruling, kind: "ended", result: endingOf(approval) } : ruling;
}

/**
 * What has become of a call whose approval was granted. The call has a claim, so this one is not granted.
 * @param {Session} session @param {{ call: string, of: any, approval: Approval }} claimed
 */
export async function readState(session, { call, of, approval }) {
  const named = { call: approval.call, message: approval.message };
  const { kind, tool } = await ask(session, { tool: TOOL, arguments: { call, of }, fallback: true, approval: named }, false);
  if (tool && failedWith(tool, GIVEN_BACK)) return "dropped";
  return kind === "done" ? "ran" : "unknown";
}

/**
 * Claims the right to go on with a paused run. A claim that is older than `patience` ms is taken over.
 * @param {Session} session @param {any} run its name @param {{ fallback?: boolean, patience: number }} options
 */
export async function claimRun(session, run, { fallback, patience }) {
  const body = { tool: RUN, arguments: { run }, fallback }, ruling = await ask(session, body);
  if (ruling.kind !== "begun" || isRunning(ruling, patience)) return ruling;
  const { id: over, by } = ruling.tool.claim;
  // If the core has granted a claim that never arrived, there is nothing to replace. All programs claim its successor.
  return over ? ask(session, { ...body, over }) : claimRun(session, [run, by], { fallback, patience });
}

/**
 * Whether another program has the claim, and has had it for less than `patience` ms.
 * @param {Ruling} ruling @param {number} patience
 */
export function isRunning({ kind, tool }, patience) {
  if (kind !== "begun" || tool.status === "done") return false;
  return !tool.claim.at || Date.now() - Date.parse(String(tool.claim.at)) < patience;
}

/** @param {Session} session @param {Record<string, any>} claimed @returns {Promise<Ruling>} */
async function ask(session, claimed, takesBack = true) {
  const body = { ...claimed, by: `agent-gate-${randomUUID().slice(-12)}` };
  let tool;
  try {
    tool = await sendClaim(session, body);
    if (takesBack && failedWith(tool, GIVEN_BACK)) tool = await sendClaim(session, { ...body, over: tool.claim.id });
  } catch (error) {
    const code = isUndecided(error) ? "no_arbiter" : codeOf(error);
    if (!Object.hasOwn(KINDS, code)) throw error;
    const kind = KINDS[code];
    const result = kind === "refused" ? refusalOf(error.approval.decision) : kind === "ended" ? endingOf(error.approval) : TEXTS[kind];
    return { kind, tool: error.tool, result, failed: true, error };
  }
  if (tool.status !== "done") return { kind: "run", tool };
  if (failedWith(tool, INTERRUPTED)) return { kind: "begun", tool, result: UNKNOWN, failed: true };
  return { kind: "done", tool, result: tool.result, failed: Boolean(tool.failed) };
}

/**
 * Stores that the tool was entered and has ended. The result comes first: after a crash between the two writes, the next
 * claim finds the call done.
 * @param {Session} session @param {Ruling} ruling @param {any} result @param {boolean} failed @param {Approval} [approval]
 */
export async function finish(session, { tool }, result, failed, approval) {
  await session.complete(tool, result, failed);
  if (approval) await close(session, approval, "ran", tool.arguments);
}

/**
 * Stores that the tool was entered, and that nobody has seen it end.
 * @param {Session} session @param {Ruling} ruling @param {Approval} [approval]
 */
export async function interrupt(session, { tool }, approval) {
  await session.complete(tool, INTERRUPTED[0], true);
  if (approval) await close(session, approval, "unknown");
}

/**
 * Lets the call be claimed again. Its approval stays open.
 * @param {Session} session @param {Ruling} ruling
 */
export const giveBack = (session, { tool }) => session.complete(tool, GIVEN_BACK[0], true);

/**
 * Closes the approval of a call that the gate has kept out. One that waits, or lacks an arbiter, stays open.
 * @param {Session} session @param {Ruling} ruling @param {Approval} [approval]
 */
export async function settle(session, { kind }, approval) {
  if (approval && STATES[kind]) await close(session, approval, STATES[kind], kind === "done" ? allowedArguments(approval) : undefined);
}

/** @param {Session} session @param {Approval} approval @param {Parameters<Session["closeApproval"]>[1]} state @param {any} [ran] the arguments */
export const close = (session, { call, message }, state, ran) => session.closeApproval(call, state, { message, arguments: ran });
