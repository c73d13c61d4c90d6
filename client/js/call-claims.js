// Claims tool calls for the adapters, so that a call runs once. It is no part of what the package offers.

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { codeOf } from "./adapter.js";

const TOOL = "langgraph.call"; // in the ledger, for every framework; a node reads the calling message from the arguments of such a claim
const ROUNDS = 3; // after which no_arbiter stands; so many failures also tell a node that it is cut off

export const isUndecided = (error) => error.cause?.code === "no_arbiter";

/**
 * The body of a claim, under a name that no other executor has.
 * @param {string} call @param {any} of the id of the calling message @param {boolean | undefined} fallback
 */
export const claimOf = (call, of, fallback) => ({ tool: TOOL, arguments: { call, of }, by: `agent-${randomUUID().slice(-12)}`, fallback });

/**
 * Sends a claim. It gives up after a few rounds of no_arbiter, and is as patient as any call with nodes that are away.
 * @param {import("./causeway.js").Session} session
 * @param {Record<string, any>} body
 */
export async function sendClaim(session, body) {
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

/**
 * Claims the right to go on after a decision. It gives nothing if another program has that right, or no node can grant it.
 * `begun` says that an earlier program has failed, or has been silent for `patience` ms, so the tool may have run.
 * @param {import("./causeway.js").Session} session
 * @param {import("./causeway.js").Approval} approval
 * @param {{ strict: boolean, patience: number }} options without strict, a cut-off node grants the claim
 */
export async function claimDecided(session, { call, message }, { strict, patience }) {
  const body = claimOf(call, message, strict ? undefined : true);
  const attempt = (over) => sendClaim(session, { ...body, over }).catch((error) => {
    if (codeOf(error) === "tool_claimed") return error.tool;
    if (!isUndecided(error)) throw error;
  });
  const isMine = (tool) => tool?.status === "claimed" && tool.claim.by === body.by;
  const first = await attempt(undefined);
  if (isMine(first)) return { tool: first, begun: false };
  if (!first?.claim?.id) return undefined;
  const abandoned = first.status === "done" ? first.failed : Date.now() - Date.parse(first.claim.at) >= patience;
  const second = abandoned && await attempt(first.claim.id);
  return isMine(second) ? { tool: second, begun: true } : undefined;
}
