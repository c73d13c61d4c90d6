// Claims tool calls for the adapters, so that a call runs once. It is no part of what the package offers.

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";

const ROUNDS = 3; // after which no_arbiter stands; so many failures also tell a node that it is cut off

export const isUndecided = (error) => error.cause?.code === "no_arbiter";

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
