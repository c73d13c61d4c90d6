// Lets the adapters in a handler of serve learn that its answer is no longer wanted. It is no part of what the package offers.

import { AsyncLocalStorage } from "node:async_hooks";

/** @type {AsyncLocalStorage<{ signal?: AbortSignal }>} the signal is taken away when the handler ends */
export const running = new AsyncLocalStorage();

/**
 * @param {(turn: import("./serve.js").Turn) => unknown} handler
 * @param {import("./serve.js").Turn} turn
 */
export async function runHandler(handler, turn) {
  const state = { signal: turn.signal };
  try {
    return await running.run(state, handler, turn);
  } finally {
    delete state.signal;
  }
}
