// Keeps the record of the AI SDK's tool approvals, and runs the calls that are decided: see docs/integrate/ai-sdk.md.
//
// The SDK runs an approved call only in the last message, and as often as it gets that message. So the adapter calls the
// tool itself, under a claim, and stores the result before any model is asked.

import { callsIn, hasResult } from "./ai-sdk-stale.js";
import { PATIENCE, UNKNOWN, allowedArguments, approvalsOf, asDecided, conclude, isRefused, refusalOf, sameCall } from "./approvals.js";
import { claimDecided } from "./call-claims.js";
import { Problem } from "./causeway.js";

/** @typedef {import("./causeway.js").Approval} Approval */
/** @typedef {import("./causeway.js").Session} Session */
/** @typedef {{ id: string, content: any }} Stored a message, under its id in the session */

/**
 * The tool calls that a person decides. If a message uses a call's id again, the id of the SDK's approval names the call.
 * @param {Stored[]} messages
 */
const askedIn = (messages) => messages.flatMap(({ id, content }) => [...callsIn(content)]
  .filter(([, part]) => part.approval && !part.approval.isAutomatic)
  .map(([key, part]) => ({ call: key.startsWith("1 ") ? part.toolCallId : part.approval.id, message: id, part })));

/** @param {any[]} asked @param {{ call: string, message?: string }} name */
const partOf = (asked, name) => asked.find(sameCall(name))?.part;

/** The arguments as the model wrote them, before the tool's schema has transformed them. */
const inputOf = ({ approval, input }) => approval.inputSchemaInput ?? input;

/** @param {Stored[]} messages */
export const hasApprovals = (messages) => askedIn(messages).length > 0;

/**
 * Throws if a page approves a call that is decided already, because the SDK would run that call with the page's list.
 * @param {Session} session @param {Stored[]} stored @param {Stored[]} wanted
 */
export async function refuseDecided(session, stored, wanted) {
  const known = askedIn(stored), responds = (part) => part?.state === "approval-responded" && part.approval.approved;
  const approved = askedIn(wanted.slice(-1)).filter((one) => responds(one.part) && !responds(partOf(known, one)));
  if (!approved.length) return;
  const decided = (await approvalsOf(session))?.find((approval) => approval.decision && approved.some(sameCall(approval)));
  if (decided) throw new Problem({ status: 409, code: "already_decided", title: `the call ${decided.call} is decided already`, detail: "load the chat again" });
}

/**
 * Brings the record up to date after a save. A page's decision is stored with its outcome, so that runDecided never acts on it.
 * @param {Session} session @param {Stored[]} before @param {Stored[]} shown
 */
export async function recordApprovals(session, before, shown) {
  const approvals = await approvalsOf(session), earlier = askedIn(before), asked = askedIn(shown);
  if (!approvals) return;
  for (const one of asked) {
    const { call, message, part } = one, moved = partOf(earlier, one)?.state !== part.state;
    let approval = approvals.find(sameCall(one));
    if (!approval && (moved || message === shown.at(-1).id && !hasResult(part))) {
      const tool = part.toolName ?? part.type.replace(/^tool-/, "");
      approval = await session.askApproval(call, { tool, arguments: inputOf(partOf(earlier, one) ?? part), message, question: part.approval.requestReason });
    }
    if (!approval || !hasResult(part) || approval.outcome && !moved) continue;
    await conclude(session, approval, { state: part.state === "output-denied" ? "refused" : "ran", arguments: inputOf(part), reason: part.approval.reason });
  }
  const replaced = approvals.filter((approval) => !approval.outcome && partOf(earlier, approval) && !partOf(asked, approval));
  for (const approval of replaced) await conclude(session, approval, { state: "dropped" });
}

/**
 * Carries out the decisions of each message whose calls are all decided. It returns the ids of the messages that it has finished.
 * @param {Session} session
 * @param {{ shown: () => Promise<Stored[]>, write: (id: string, content: any[]) => Promise<void> }} chat
 * @param {Omit<import("./ai-sdk.js").Continuation, "chatId">} options
 */
export async function runDecided(session, chat, options) {
  const open = await approvalsOf(session, true) ?? [], finished = [];
  for (const id of new Set(open.map(({ message }) => message))) {
    const approvals = open.filter(({ message }) => message === id);
    if (approvals.some(({ decision }) => !decision)) continue;
    let ran = false;
    for (const approval of approvals) {
      ran = await carryOut(session, chat, approval, options);
      if (!ran) break; // whoever gets the last call goes on with the model
    }
    if (ran) finished.push(id);
  }
  return finished;
}

/**
 * Returns whether this program has brought the call to an end.
 * @param {Session} session @param {Parameters<typeof runDecided>[1]} chat @param {Approval} listed @param {Parameters<typeof runDecided>[2]} options
 */
async function carryOut(session, chat, listed, options) {
  const { tools, claim = [], patience = PATIENCE } = options, shown = await chat.shown(), part = partOf(askedIn(shown), listed);
  if (!part) return false; // another program's approval
  if (hasResult(part)) { // its program has yet to store the outcome, or has died
    await conclude(session, listed, { state: part.state === "output-denied" ? "refused" : "ran", arguments: inputOf(part) });
    return false;
  }
  const byPage = part.state !== "approval-requested";
  if (byPage && Date.now() - Date.parse(listed.decision.at) < patience) return false;
  if (!part.providerExecuted && !isRefused(listed) && !Object.hasOwn(tools, listed.tool)) throw new TypeError(`tools lacks the approved tool ${listed.tool}`);
  const held = await claimDecided(session, listed, { strict: !isRefused(listed) && claim.includes(listed.tool), patience });
  if (!held) return false;
  const approval = (await approvalsOf(session, true))?.find(sameCall(listed)); // a refusal or a redaction may have come meanwhile
  if (approval) {
    const unknown = { fields: { state: "output-error", errorText: UNKNOWN, approval: { approved: true } }, end: { state: /** @type {const} */ ("ran") } };
    const at = shown.findIndex(({ id }) => id === listed.message);
    const { fields, end } = held.begun || byPage ? unknown : await resultOf(approval, part, shown.slice(0, at), options);
    const next = { ...part, ...fields, approval: { ...part.approval, ...fields.approval } };
    await chat.write(listed.message, shown[at].content.map((one) => (one === part ? next : one)));
    if (end) await conclude(session, approval, end);
  }
  await session.complete(held.tool, "handled");
  return Boolean(approval);
}

/**
 * Runs a decided call, and gives the new fields of its part. `end` is missing if the provider or the page runs the tool.
 * @param {Approval} approval @param {any} part @param {any[]} before @param {Parameters<typeof runDecided>[2]} options
 * @returns {Promise<{ fields: Record<string, any>, end?: Parameters<typeof conclude>[2] }>}
 */
async function resultOf(approval, part, before, { tools, toolsContext, abortSignal }) {
  const tool = part.providerExecuted ? undefined : tools[approval.tool], given = allowedArguments(approval);
  if (isRefused(approval) || part.providerExecuted && approval.decision.verdict === "change") { // a provider runs only its own arguments
    const denial = { approved: false, reason: refusalOf(approval.decision) };
    return part.providerExecuted ? { fields: { state: "approval-responded", approval: denial } } : { fields: { state: "output-denied", approval: denial }, end: { state: "refused" } };
  }
  const approved = { approved: true, ...(approval.decision.reason && { reason: approval.decision.reason }), ...("inputSchemaInput" in part.approval && { inputSchemaInput: given }) };
  if (!tool?.execute) return { fields: { state: "approval-responded", input: given, approval: approved } };
  const { asSchema, convertToModelMessages } = await import("ai");
  const checked = await asSchema(tool.inputSchema).validate?.(given) ?? { success: true, value: given };
  if ("error" in checked) {
    const errorText = `This call was not run, because the reviewer's arguments are invalid: ${checked.error.message}`;
    return { fields: { state: "output-error", errorText, approval: { approved: true } }, end: { state: "dropped" } };
  }
  const fields = { input: checked.value, approval: approved }, end = asDecided(approval);
  const ofSdk = before.filter(({ metadata }) => metadata?.ui).map(({ role, content }) => ({ role, parts: content }));
  const messages = await convertToModelMessages(ofSdk, { tools, ignoreIncompleteToolCalls: true });
  try {
    const output = await lastOf(tool.execute(checked.value, { toolCallId: part.toolCallId, messages, abortSignal, context: toolsContext?.[approval.tool] }));
    return { fields: { ...fields, state: "output-available", output: output ?? null }, end };
  } catch (error) { // its text may be private, and the customer reads the chat
    console.error(`causeway: the tool ${approval.tool} failed:`, error);
    return { fields: { ...fields, state: "output-error", errorText: `This call failed with ${error?.name}. It may have taken effect.` }, end };
  }
}

/** A tool gives its output, or yields preliminary ones and then the final one. */
async function lastOf(result) {
  if (!result?.[Symbol.asyncIterator]) return result;
  let last;
  for await (const output of result) last = output;
  return last;
}
