// Gives a run with new input other messages than a run that resumes. It does no IO.
//
// LangGraph loads the state before it shows the input to a checkpointer. So a run gets the messages for a resume, and
// the checkpoint of the input corrects them. HAZARD: that needs the channel to keep the very array that it was given,
// and the checkpoint to be put before the first node runs. agents.test.mjs fails if LangGraph changes either.

import { running } from "../serve-turn.js";
import { hasEnded } from "./approvals.js";
import { openCaller } from "./calls.js";

/** @type {WeakMap<any[], { open: any[], closed: any[] }>} without and with stand-ins for the last calls */
const forInput = new WeakMap();

/**
 * Whether a config is that of a run, and not of getState or updateState.
 * @param {Record<string, any>} config
 */
export const isRun = (config) => typeof config.interrupt === "function";

/**
 * The latest state for a run that has not said whether it has input.
 * @param {import("./reader.js").Reader} reader @param {boolean} named
 */
export async function stateForRun(reader, named) {
  const listOf = (tuple) => tuple?.checkpoint.channel_values[reader.rules.messages];
  const [head] = reader.heads(), found = await reader.latest(named, false, true), list = listOf(found);
  if (!Array.isArray(list)) return found;
  const closes = running.getStore()?.signal && openCaller(list) && !await hasEnded(reader, head);
  if (closes || head.kept) {
    const open = head.kept ? listOf(await reader.latest(named, false)) : [...list];
    forInput.set(list, { open, closed: closes ? listOf(await reader.latest(named, true)) : open });
  }
  return found;
}

/**
 * Corrects a run's messages in place. Input that answers or removes tool calls gets no stand-ins.
 * @param {any} list @param {any} update
 */
export function takeInput(list, update) {
  const lists = forInput.get(list);
  if (!lists) return;
  forInput.delete(list);
  const repairs = [update].flat().some((one) => ["tool", "remove"].includes(one?.role ?? one?.type));
  list.length = 0;
  for (const message of repairs ? lists.open : lists.closed) list.push(message);
}
