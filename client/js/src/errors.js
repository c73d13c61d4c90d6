// The client's errors, and what the client does after each.

import { ACTIONS, BLAMES_WRITE, BY_STATUS } from "../actions.js";

export const ELSEWHERE = "space_elsewhere"; // the node's region does not serve the space

/** A node's refusal. Go by its code. */
export class Problem extends Error {
  status;
  code;
  title;

  constructor(body, status = body.status) {
    super(body.detail ? `${body.title}: ${body.detail}` : body.title);
    Object.assign(this, body, { name: "Problem", status });
  }
}

/** No node could answer; the same may succeed later. */
export class Unavailable extends Error {
  after;
  problem;
  /** @type {string | undefined} */ code;

  constructor(cause, after = 0, problem = undefined) {
    super(`no node can answer: ${cause?.message ?? cause}`, { cause });
    Object.assign(this, { name: "Unavailable", after, problem }); // after so many ms a node may take it
  }
}

/** An append is stored, but the conversation could not be read after it. */
export class ViewFailed extends Error {
  constructor(cause) {
    super(`the messages are stored, but the conversation could not be read: ${cause?.message ?? cause}`, { cause });
    this.name = "ViewFailed";
  }
}

/** A write is stored, but has not reached the level of durability that the caller named. */
export class NotDurable extends Error {
  answer;
  key;
  fallback;
  repeat;

  constructor({ durability, key }, answer, repeat) {
    const { fallback } = answer.spaces?.find(({ degraded }) => degraded) ?? answer;
    super(`the write is stored, but has not reached the level ${durability}${fallback ? ` (${fallback})` : ""}`);
    Object.assign(this, { name: "NotDurable", answer, key, fallback, repeat });
  }
}

/** Returns a NotDurable as a value, for code that must finish its work first, and throws any other error. @type {(error: any) => NotDurable} */
export function keepNotDurable(error) {
  if (error instanceof NotDurable) return error;
  throw error;
}

/** The errors that token functions have thrown. */
export const tokenErrors = new WeakSet();

/** Looks an error up in the table that all clients share. @type {(error: any) => string} */
export function actionFor(error) {
  if (tokenErrors.has(error)) return "token";
  if (Object.hasOwn(ACTIONS, error.code)) return ACTIONS[error.code];
  return error.status ? BY_STATUS[error.status] ?? "ask_others" : "failover";
}

/** Whether a node has refused, or a proxy that will never pass a request of this size. @type {(error: any) => boolean} */
export const isRefusal = (error) => error instanceof Problem || error.status === 413;

/** Whether that very write or its session is refused. @type {(error: any) => boolean} */
export const blamesWrite = (error) => (error instanceof Problem ? BLAMES_WRITE.has(error.code) : error.status === 413);

/** Picks the refusal that tells more: a node that lacks a message has at least the session. @type {(a: any, b: any) => any} */
export function clearer(a, b) {
  const rank = (error) => {
    if (error.status >= 500) return 4;
    if (blamesWrite(error)) return error.code === "session_not_found" ? 2 : 3;
    return error.code === ELSEWHERE ? 1 : 0;
  };
  return a && rank(a) >= rank(b) ? a : b;
}

/** Makes an error of an answer. An answer without a code is not a node's. @type {(body: any, status?: number, seconds?: number) => Error} */
export function refusal(body, status, seconds = 0) {
  const after = seconds * 1000;
  if (body?.code && typeof body.code === "string") return Object.assign(new Problem(body, status), { after });
  return Object.assign(new Error(`answer ${status} of something that is not a node`), { status, after });
}

/** Says why a write waits. @type {(error: any, nodes: string[]) => import("../causeway.js").Blocked} */
export function explain(error, nodes) {
  if (actionFor(error) === "token") return { reason: "token", message: `no valid token: ${error.message}`, error };
  if (error instanceof Problem) return { reason: "node", message: error.message, error };
  return { reason: "unreachable", message: `cannot reach ${nodes.join(" or ")}: ${networkFault(error)}`, error };
}

/** Says why a request got no answer of a node. Node gives a cause; browsers hide it from the page. */
function networkFault({ name, message, cause }) {
  if (name === "TimeoutError") return "no answer in time";
  if (name === "SyntaxError") return "something answers that is not a node";
  if (name !== "TypeError") return message;
  return cause?.message || cause?.code || "the node or the network is down, the certificate is not trusted, or allow_origins lacks this page";
}

/** Runs a callback of the program, and logs its failure. @type {(callback: () => unknown) => Promise<void>} */
export async function guarded(callback) {
  try {
    await callback();
  } catch (error) {
    if (globalThis.reportError) reportError(error);
    else console.error("causeway: a callback failed:", error);
  }
}
