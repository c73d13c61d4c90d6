// What a run tells the checkpointer through its config, and what the checkpointer tells itself there.

import { running } from "../serve-turn.js";

// Keys of configurable.
export const TURN = "__causeway_turn"; // the id of the answer that the run is to give
export const RESUMED_TURN = "__causeway_resumed_turn"; // the same, unless the run turns out to have new input
export const INPUT = "new_input"; // the run begins with new input, so calls without a result get none
export const ASK_AGAIN = "__causeway_ask_again"; // the questions that serve is to take up when the run has ended
export const EDITED = "__causeway_edited"; // the id of a checkpoint that must not be resumed, because its messages have changed
export const DECIDED = "__causeway_decided"; // the run carries out the decisions that the session has
export const CHANNELS = "__causeway_channels"; // the channels of the graph that runs
export const SEEN = "__causeway_seen"; // the reader's note on the state from which the run goes on

/**
 * @typedef {object} Run
 * @property {string | undefined} turn
 * @property {string | undefined} resumedTurn
 * @property {boolean} hasInput
 * @property {string | undefined} resolved the name of a conflict that the application has dealt with
 * @property {boolean} serving the run belongs to a handler of serve
 * @property {boolean} stopped the run belongs to a handler whose answer is no longer wanted
 * @property {Record<string, any>} note the reader's note, if it is about the checkpoint of the config
 */

/** @type {(config: import("@langchain/core/runnables").RunnableConfig) => Run} */
export function runOf({ configurable: given = {} }) {
  const note = JSON.parse(given[SEEN] ?? "{}"), current = !given.checkpoint_ns && note.of === given.checkpoint_id;
  const signal = running.getStore()?.signal, serving = Boolean(signal), stopped = Boolean(signal?.aborted);
  const turns = { turn: given[TURN], resumedTurn: given[RESUMED_TURN] };
  return { ...turns, hasInput: Boolean(given[INPUT]), resolved: given.resolved, serving, stopped, note: current ? note : {} };
}
