// Gives a run with new input other messages than a run that resumes. It does no IO.
//
// LangGraph loads the state before it shows the input to a checkpointer. So a run gets the messages for a resume, and
// the checkpoint of the input corrects them. HAZARD: that needs the channel to keep the very array that it was given,
// and the checkpoint to be put before the first node runs. Approvals depend on neither.

import { AsyncLocalStorage } from "node:async_hooks";
import { hasEnded, leavingOpen } from "./approvals.js";
import { place } from "./archive.js";
import { openCaller } from "./calls.js";
import { editedSince, revisionsIn } from "./edits.js";
import { CONTROL } from "./merge.js";
import { READ } from "./reader.js";
import { DECIDED, EDITED, runOf } from "./run.js";

/** @type {WeakMap<any[], { open: any[], closed: any[] }>} without and with stand-ins for the last calls */
const forInput = new WeakMap();
/** @type {AsyncLocalStorage<boolean>} whether a run has called the method of a subclass */
const calledByRun = new AsyncLocalStorage();

/**
 * Whether a config is that of a run, and not of getState or updateState.
 * @param {Record<string, any>} config
 */
export const isRun = (config) => typeof config.interrupt === "function" || Boolean(calledByRun.getStore());

/**
 * Wraps a method of a subclass, which may hand on another config than it got.
 * @param {Function} method
 */
export const notingCaller = (method) => function (config, ...rest) {
  return calledByRun.run(isRun(config), () => method.call(this, config, ...rest));
};

/**
 * The latest state. A run that may resume an unfinished one gets the state at which that one stopped.
 * @param {import("./reader.js").Reader} reader @param {boolean} named @param {Record<string, any>} config
 */
export async function latestFor(reader, named, config) {
  const [head] = reader.heads(), run = runOf(config);
  if (!head || await hasEnded(reader, head)) return reader.latest(named, run.hasInput);
  if (!isRun(config) || run.hasInput) return reader.latest(named, run.hasInput, { later: "note" });
  const alone = named || !reader.waiting().length; // otherwise a resume is ambiguous, and runs nothing
  const listOf = (tuple) => tuple.checkpoint.channel_values[reader.rules.messages];
  const found = await reader.latest(named, false, { alone, later: "defer" }), list = listOf(found);
  Object.assign(found.config.configurable, leavingOpen(reader, run));
  if (Array.isArray(list) && !(DECIDED in config.configurable)) { // the input of such a run only answers its calls
    const open = listOf(await reader.latest(named, false, { alone }));
    forInput.set(list, { open, closed: run.serving && openCaller(list) ? listOf(await reader.latest(named, true, { alone })) : open });
  }
  return found;
}

/**
 * The lists that takeInput may put in the place of a state's messages.
 * @param {any} list
 */
export const listsForInput = (list) => Object.values(forInput.get(list) ?? {});

/**
 * Keeps a run from resuming if its messages have changed, and tells the writer which revisions were read.
 * LangGraph shows a checkpointer nothing of the input null, so the state loses its next nodes. New input needs none.
 * @param {import("./reader.js").Reader} reader
 * @param {import("./reader.js").Tuple} found
 * @param {Record<string, any>} config
 * @param {boolean} travels the checkpoint is an earlier one, from which a run starts anew
 */
export function guardEdits(reader, found, config, travels) {
  const { id, channel_values: values, channel_versions: versions } = found.checkpoint, { archive, conversation } = reader.thread;
  const entry = archive.checkpoints.get(place("", id)), edited = entry && !travels ? editedSince(reader, entry) : [], revisions = revisionsIn(conversation);
  if (revisions.size) versions[READ + JSON.stringify({ of: id, revisions: Object.fromEntries(revisions), edited })] = 0;
  if (!edited.length) return;
  Object.assign(found.metadata, { edited });
  if (!isRun(config)) return;
  found.config.configurable[EDITED] = id;
  for (const channel of Object.keys(values)) if (CONTROL.test(channel)) delete values[channel];
}

/**
 * Refuses a decision for a state that has messages which came after the run paused.
 * @param {Record<string, any>} config
 */
export function checkUnchanged(config) {
  if (!runOf(config).note.later) return;
  throw new Error("the checkpointer could not see that this run resumes, and the decision must not cover later messages. Resume without new_input, " +
    "let wrappers hand the whole config to getTuple, and use a version of @langchain/langgraph that @causeway-sync/client declares");
}

/**
 * Corrects a run's messages in place. Input that answers or removes tool calls gets no stand-ins.
 * @param {any} list @param {any} update @param {import("./run.js").Run} run
 */
export function takeInput(list, update, run) {
  const lists = forInput.get(list);
  if (!lists && run.note.deferred && ![update ?? []].flat().length) {
    throw new Error("the checkpointer could not see that this run has new input, and left out the messages that came after the last run paused: " +
      "put new_input: true into configurable");
  }
  if (!lists) return;
  forInput.delete(list);
  const repairs = [update].flat().some((one) => ["tool", "remove"].includes(one?.role ?? one?.type));
  list.length = 0;
  for (const message of repairs ? lists.open : lists.closed) list.push(message);
}
