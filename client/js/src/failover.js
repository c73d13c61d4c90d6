// The way of one call from node to node.

import { Unavailable, clearer, isRefusal, tokenErrors } from "./errors.js";
import { ANSWER, pollTime } from "./http.js";
import { checkPath } from "./paths.js";
import { Scope, backoff, checkTimeout } from "./time.js";

export const DOUBTED = 6; // rounds for which a refusal of a write or a file is doubted while another node is away
const PATIENCE = 30_000; // ms for which a call without a timeout is retried
const BRIEFLY = 1_000; // ms within which a call that must not keep anybody waiting is retried, once
const LONGEST_PAUSE = 2_000; // ms between the rounds of a call

/**
 * @typedef {{ nodes: import("./nodes.js").Nodes, http: import("./http.js").Http }} Link
 * @typedef {{ path: string, timeout?: number, signal?: AbortSignal, nodes?: string[], durability?: string }} Call
 * @typedef {{ signal: AbortSignal, left: number }} Budget left is the ms that the nodes of a round share
 */

/**
 * Asks each node once, and returns the first answer. It throws a refusal that stands, or else Unavailable.
 * @template T
 * @param {Link} link
 * @param {Call} call
 * @param {Budget} budget
 * @param {(attempt: import("./http.js").Attempt) => Promise<T>} ask
 */
export async function round({ nodes, http }, call, budget, ask) {
  checkPath(call.path);
  const order = nodes.inOrder().filter((node) => call.nodes?.includes(node) ?? true);
  const { signal } = budget, waitsForCore = call.durability && call.durability !== "local";
  /** @type {any} the 401 to report; an expired token comes first, because a new token may pass */
  let denied;
  let away, clearest, after = 0;
  for (const [index, node] of order.entries()) {
    const attempt = { node, signal, limit: Math.min(ANSWER, budget.left / (waitsForCore ? 1 : order.length - index)) };
    try {
      const answer = await ask(attempt).catch((error) => {
        if (error.status === 401 && http.renews) return ask(attempt);
        throw error;
      });
      nodes.heard();
      return answer;
    } catch (error) {
      nodes.closed.throwIfAborted();
      call.signal?.throwIfAborted();
      const action = nodes.failed(node, error);
      if (action === "give_up") throw error;
      if (action === "token" && !tokenErrors.has(error)) denied = denied?.code === "token_expired" ? denied : error;
      else if (action === "ask_others" && isRefusal(error)) clearest = clearer(clearest, error);
      else away = error;
      after = Math.max(after, error.after ?? 0);
      // Other nodes are not there to get round a limit, and a node that was not asked leaves every refusal open.
      if (action === "retry" || tokenErrors.has(error)) throw new Unavailable(error, after);
      if (signal.aborted) break;
    }
  }
  if (away) throw new Unavailable(away, after, clearest);
  if (clearest && denied?.code !== "token_expired") {
    nodes.heard();
    throw clearest;
  }
  if (denied && !http.hasToken) throw denied;
  throw Object.assign(new Unavailable(denied), { code: denied?.code, renews: http.renews });
}

/**
 * Whether a call gets another round.
 * @param {any} error of the last round
 * @param {number} rounds made so far
 * @param {number} elapsed ms from the start of the call to the next round
 * @param {number} [timeout]
 */
export function worthRetrying(error, rounds, elapsed, timeout) {
  if (!(error instanceof Unavailable) || error.code || elapsed >= (timeout ?? PATIENCE)) return false;
  // A page must show at once that it is offline, and an offline site must not wait for its spare at each new session.
  const inBrowser = globalThis.document || globalThis.WorkerGlobalScope;
  return error.problem || inBrowser && timeout === undefined ? rounds < 2 && elapsed < BRIEFLY : true;
}

/**
 * Makes rounds until one succeeds, the call's timeout ends, or again says no.
 * @template T
 * @param {Link} link
 * @param {Call} call
 * @param {typeof worthRetrying} again
 * @param {(budget: Budget) => Promise<T>} makeRound
 */
export async function retry({ nodes }, { path, timeout, signal }, again, makeRound) {
  checkTimeout(timeout);
  const start = performance.now();
  return new Scope([nodes.closed, signal], (timeout || Infinity) + pollTime(path)).run(async (scope) => {
    for (let rounds = 1; ; rounds++) {
      try {
        return await makeRound(scope);
      } catch (error) {
        const pause = Math.max(Math.min(backoff(rounds - 1), LONGEST_PAUSE), error.after ?? 0);
        if (scope.signal.aborted || !again(error, rounds, performance.now() - start + pause, timeout)) throw error;
        await nodes.pause(pause, scope.signal);
      }
    }
  });
}
