// Keeps a model from answering while a person has the conversation. It is no part of what the package offers.

import { GONE, codeOf } from "./adapter.js";
import { Problem, takenOver } from "./causeway.js";
import { running } from "./serve-turn.js";

export const takenOverError = () =>
  new Problem({ status: 409, code: "taken_over", title: "a person has taken over the conversation, so no model answers" });

/**
 * Whether a person has taken over a session. It is false in a handler of serve, which heeds takeovers itself.
 * @param {import("./causeway.js").Session} session
 */
export async function isSilenced(session) {
  if (running.getStore()?.signal) return false;
  try {
    return Boolean(takenOver(await session.document({ missing: "mark" })));
  } catch (error) {
    if (GONE.includes(codeOf(error))) return false;
    throw error;
  }
}

/**
 * Throws taken_over, and lists the session as waiting. An adapter calls it when the question is stored.
 * @param {import("./causeway.js").Session} session
 * @returns {Promise<never>}
 */
export async function refuseAnswer(session) {
  try {
    const document = await session.document({ missing: "mark" });
    await session.setWaiting("handoff", Boolean(takenOver(document)), document);
  } catch (error) { // the question is stored, so the caller must not send it again
    console.warn(`causeway: the waiting list was not updated for session ${session.id}: ${error.message}`);
  }
  throw takenOverError();
}
