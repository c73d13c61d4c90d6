// Keeps the record of the AI SDK's tool approvals in step with a saved chat: see docs/integrate/ai-sdk.md.

import { callsIn, hasResult } from "./ai-sdk-stale.js";
import { approvalsOf, record, sameCall } from "./approvals.js";

/** @typedef {{ id: string, content: any }} Stored a message, under its id in the session */

/**
 * The tool calls that a person decides. If a message uses a call's id again, the id of the SDK's approval names the call.
 * @param {Stored[]} messages
 */
export const askedIn = (messages) => messages.flatMap(({ id, content }) => [...callsIn(content)]
  .filter(([, part]) => part.approval && !part.approval.isAutomatic)
  .map(([key, part]) => ({ call: key.startsWith("1 ") ? part.toolCallId : part.approval.id, message: id, part })));

/** @param {any[]} asked @param {{ call: string, message?: string }} name */
export const partOf = (asked, name) => asked.find(sameCall(name))?.part;

/** @param {Stored[]} messages */
export const hasApprovals = (messages) => askedIn(messages).length > 0;

/**
 * Brings the record up to date after a save. A page's decision is stored with its outcome, so that continueChat never acts on it.
 * @param {import("./causeway.js").Session} session @param {Stored[]} before @param {Stored[]} shown
 * @param {import("./ai-sdk.js").StoreOptions} options
 */
export async function recordApprovals(session, before, shown, { within, pageApproves }) {
  const approvals = await approvalsOf(session), earlier = askedIn(before), asked = askedIn(shown);
  if (!approvals) return;
  for (const one of asked) {
    const { call, message, part } = one, moved = partOf(earlier, one)?.state !== part.state;
    let approval = approvals.find(sameCall(one));
    if (!approval && (moved || message === shown.at(-1).id && !hasResult(part))) {
      const tool = part.toolName ?? part.type.replace(/^tool-/, ""), { input } = partOf(earlier, one) ?? part;
      approval = await session.askApproval(call, { tool, arguments: input, message, question: part.approval.requestReason, within });
    }
    if (!approval || approval.granted || !hasResult(part) || approval.outcome && !moved) continue; // the gate closes what it has claimed
    const isDenied = part.state === "output-denied", { reason } = part.approval;
    // Unless pages may approve, a result says nothing of a decision: it is from another site, or the page has made it up.
    const given = isDenied || pageApproves ? { verdict: /** @type {"refuse" | "approve"} */ (isDenied ? "refuse" : "approve"), reason } : undefined;
    await record(session, approval, { given, state: isDenied ? "refused" : "handed" });
  }
  const replaced = approvals.filter((approval) => !approval.outcome && partOf(earlier, approval) && !partOf(asked, approval));
  for (const approval of replaced) await record(session, approval, { state: approval.granted ? "unknown" : "dropped" });
}
