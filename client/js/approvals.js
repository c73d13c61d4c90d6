// What the adapters share to keep the record of approvals. It is no part of what the package offers.

import { GONE, codeOf } from "./adapter.js";

/** @typedef {import("./causeway.js").Approval} Approval */
/** @typedef {import("./causeway.js").Session} Session */
/** @typedef {Parameters<Session["closeApproval"]>[1]} State */
/** @typedef {{ verdict: import("./causeway.js").Decision["verdict"], arguments?: any, reason?: string, tool?: string }} Given a program's decision */

export const PATIENCE = 600_000; // ms after which a program that has begun a decided call counts as dead
export const UNKNOWN = "This call was not run here, because it was begun before. Its outcome is not known.";
export const OFFLINE = "This call was not run, because the site is offline. Try again later.";
export const REFUSED = "A reviewer refused this call, so it was not run.";
export const ENDED = "This call was not run, because its approval has ended.";
const ENDINGS = {
  expired: "This call was not run, because its approval has expired.",
  dropped: "This call was not run, because its approval was cancelled.",
};
export const WAITS = "This call was not run, because it waits for a reviewer.";

/**
 * What the model reads in place of the result of a refused call.
 * @param {import("./causeway.js").Decision} decision
 */
export const refusalOf = ({ reason }) => (reason ? `${REFUSED} Reason: ${reason}` : REFUSED);

/**
 * The same for an approval that has ended. One that was granted before its deadline expires without an outcome.
 * @param {Approval} approval
 */
export const endingOf = ({ outcome }) => ENDINGS[outcome?.state ?? "expired"] ?? ENDED;

/** @param {Approval} approval */
export const isRefused = ({ decision }) => decision?.verdict === "refuse";

/**
 * The arguments with which a call may run.
 * @param {Approval} approval
 * @returns {any}
 */
export const allowedArguments = (approval) => (approval.decision?.verdict === "change" ? approval.decision.arguments : approval.arguments);

/** @param {{ call: string, message?: string }} a @returns {(b: { call: string, message?: string }) => boolean} */
export const sameCall = (a) => (b) => a.call === b.call && a.message === b.message;

/**
 * Gives nothing if the session is gone.
 * @param {Session} session
 * @returns {Promise<Approval[] | undefined>}
 */
export async function approvalsOf(session, open = false, options = {}) {
  try {
    return await session.approvals({ ...options, open });
  } catch (error) {
    if (GONE.includes(codeOf(error))) return undefined;
    throw error;
  }
}

/**
 * Stores the decision of a program that has resumed a run itself, unless the approval has one, and then the outcome.
 * @param {Session} session
 * @param {Approval} approval
 * @param {{ given?: Given, state?: State, arguments?: any }} closing
 */
export async function record(session, approval, { given, state, arguments: ran }) {
  const { call, message } = approval;
  if (given && !approval.decision) {
    const reason = given.tool && given.tool !== approval.tool ? `The tool is ${given.tool}.` : given.reason;
    await session.decide(call, given.verdict, { message, reason, arguments: given.arguments }).catch((error) => {
      if (!["already_decided", "approval_ended", "session_ended"].includes(error.code)) throw error; // the outcome still says what happened
    });
  }
  if (state) await session.closeApproval(call, state, { message, arguments: ran });
}

/** The key of a function on an error that says whether the claim, for which an approved call waits, can be decided. */
export const CLAIMABLE = Symbol("claimable");

/**
 * Finds that function, also in an error that a framework has wrapped.
 * @param {any} error
 * @returns {(() => Promise<boolean>) | undefined}
 */
export const claimableIn = (error) => error && (error[CLAIMABLE] ?? claimableIn(error.cause ?? error.errors?.[0]));
