// Keeps a page of the AI SDK from deciding the calls of its own chat.
//
// The route gives the page's list to streamText, and the SDK runs each call that this list approves. So saveChat stores no
// approval of a page, and throws before the route reaches the SDK.

import { askedIn, partOf } from "./ai-sdk-approvals.js";
import { callsIn, hasResult } from "./ai-sdk-stale.js";
import { approvalsOf, sameCall } from "./approvals.js";
import { Problem } from "./causeway.js";

/** @typedef {import("./causeway.js").Session} Session */
/** @typedef {import("./ai-sdk-approvals.js").Stored} Stored */

const approves = (part) => Boolean(part?.approval?.approved);
const isWithheld = (part) => part?.providerExecuted && part.approval && !approves(part); // from a provider

/**
 * Throws if a page approves a call that is decided or closed.
 * @param {Session} session @param {Stored[]} stored @param {Stored[]} wanted
 */
export async function refuseDecided(session, stored, wanted) {
  const known = askedIn(stored), responds = (part) => part?.state === "approval-responded" && approves(part);
  const approved = askedIn(wanted.slice(-1)).filter((one) => responds(one.part) && !responds(partOf(known, one)));
  if (!approved.length) return;
  const decided = (await approvalsOf(session))?.find((approval) => approval.status !== "waiting" && approved.some(sameCall(approval)));
  if (decided) throw new Problem({ status: 409, code: "already_decided", title: `the call ${decided.call} is decided already`, detail: "load the chat again" });
}

/**
 * The parts of a page's message as they are stored. A call that waits stays as staff see it, until it has an answer.
 * A call that is withheld from a provider keeps the id of its approval, by which refuseUngated knows it.
 * @param {any[]} parts @param {any} stored the parts of the stored message, if there is one @param {boolean} pageApproves
 */
export function withoutPageApprovals(parts, stored, pageApproves) {
  const known = callsIn(stored), before = new Map([...callsIn(parts)].map(([key, part]) => [part, known.get(key)]));
  const removed = [...known.values()].filter((old) => !pageApproves && isWithheld(old) && !before.values().some((one) => one === old));
  return parts.map((part) => {
    const old = before.get(part), isOwn = !pageApproves && approves(part) && (!hasResult(part) || part.providerExecuted);
    if (!pageApproves && isWithheld(old) && !(isWithheld(part) && part.approval.id === old.approval.id)) return old;
    if (old?.state === "approval-requested" && (isOwn || !hasResult(part) && part.state !== "approval-responded")) return old;
    if (!isOwn || hasResult(part) || part.approval.isAutomatic) return part;
    return old?.approval ? old : { ...part, state: "approval-requested", approval: { ...part.approval, approved: undefined } };
  }).concat(removed);
}

/**
 * Throws if a list would have the SDK or a provider run a call that continueChat has not handed over.
 * @param {Session} session @param {Stored[]} stored @param {import("ai").UIMessage[]} messages
 */
export async function refuseUngated(session, stored, messages) {
  const approving = messages.flatMap(({ parts }) => /** @type {any[]} */ (parts)).filter(approves);
  if (!approving.length) return;
  // A provider gets each answer in the list, also of a call that has a result.
  const withheld = stored.flatMap(({ content }) => [...callsIn(content).values()]).filter(isWithheld);
  let call = withheld.find(({ approval }) => approving.some((part) => part.approval.id === approval.id));
  const local = await approvedCalls(messages);
  if (!call && local.length) { // continueChat hands over only tools that the SDK cannot run
    const handed = (await approvalsOf(session) ?? []).filter(({ granted, outcome }) => granted && outcome?.state === "handed");
    call = local.find(({ toolName }) => !handed.some(({ tool }) => tool === toolName));
  }
  if (!call) return;
  const detail = "staff decide it, and continueChat runs it. To let a page decide, set pageApproves in chatStore";
  throw new Problem({ status: 409, code: "approval_waits", title: `a page may not approve the call ${call.toolCallId}`, detail });
}

/**
 * The calls that the SDK may run before it asks the model. A page can use ids twice, so this looks at what the SDK gets,
 * with and without the option that leaves out incomplete calls.
 * @param {import("ai").UIMessage[]} messages
 */
async function approvedCalls(messages) {
  const { convertToModelMessages } = await import("ai"), found = [];
  for (const ignoreIncompleteToolCalls of [false, true]) {
    const converted = /** @type {any[]} */ (await convertToModelMessages(messages, { ignoreIncompleteToolCalls })), last = converted.at(-1);
    if (last?.role !== "tool") continue;
    const parts = converted.flatMap(({ content }) => (Array.isArray(content) ? content : []));
    const lastOf = (type, field, value) => parts.findLast((part) => part.type === type && String(part[field]) === String(value));
    const answered = last.content.filter(({ type }) => type === "tool-result").map(({ toolCallId }) => toolCallId);
    for (const { approvalId } of last.content.filter(({ type, approved }) => type === "tool-approval-response" && approved)) {
      const call = lastOf("tool-call", "toolCallId", lastOf("tool-approval-request", "approvalId", approvalId)?.toolCallId);
      if (call && !call.providerExecuted && !answered.includes(call.toolCallId)) found.push(call);
    }
  }
  return found;
}
