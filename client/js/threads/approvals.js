// Decides whether a thread waits for a person, and whether a decision fits. It does no IO.
//
// A checkpoint is "kept" if it belongs to an unfinished run with keepApprovals. It is also "decided" if that run has
// passed an interrupt. It is "served" if a user's own handler of serve began the run. The marks are stored, so they hold
// in whichever program resumes the run.

import { isDeepStrictEqual } from "node:util";
import { ERROR, INTERRUPT, RESUME } from "@langchain/langgraph-checkpoint";
import { answerId, openQuestions } from "../questions.js";
import { hasNext, place } from "./archive.js";
import { CONTROL } from "./merge.js";
import { atRest } from "./publishing.js";
import { ASK_AGAIN, RESUMED_TURN } from "./run.js";
import { mapValues } from "./values.js";

/** @typedef {import("./archive.js").Entry} Entry */
/** @typedef {import("./reader.js").Reader} Reader */
/** @typedef {(id: string, value: unknown) => boolean} Fits gets a decision; the id is "" if it names no interrupt */

export const NO_TASK = "00000000-0000-0000-0000-000000000000"; // LangGraph's id for the writes of a Command
const INTERRUPT_ID = /^[0-9a-f]{32}$/;

/**
 * The checkpoints that wait for a decision, or whose run has not ended since the decision.
 * A breakpoint leaves no trace in a checkpoint. It counts if the session has the label, or if stopped says so.
 * @param {Reader} reader
 */
export function awaited(reader, stopped = false) {
  const { thread } = reader;
  return [...thread.heads("").slice(0, 1), ...reader.waiting()]
    .filter((one) => one.decided || thread.archive.written(one, INTERRUPT).length || (stopped || thread.labelled) && hasNext(one));
}

/**
 * Whether a finished run has had the message in its state.
 * @param {Reader} reader @param {string} message
 */
export function wasRead(reader, message) {
  const ends = reader.heads().filter((one) => !hasNext(one));
  return reader.values.names(ends.map((one) => [one.values[reader.rules.messages], one.left])).includes(message);
}

/**
 * Whether nothing can run from a checkpoint without new input.
 * @param {Reader} reader @param {Entry} entry
 */
export async function hasEnded({ thread: { archive }, values }, entry) {
  const control = Object.fromEntries(Object.entries(entry.values).filter(([channel]) => CONTROL.test(channel)));
  return atRest(await mapValues(control, (one) => values.decode(one))) && ![INTERRUPT, ERROR].some((channel) => archive.written(entry, channel).length);
}

/**
 * The config with which another program finishes a run of serve, and leaves later questions to serve.
 * An answer without a turn's id would count as the answer to those questions too.
 * @param {Reader} reader @param {import("./run.js").Run} run
 */
export function leavingOpen(reader, run) {
  const [head] = reader.heads();
  if (run.serving || !head.turn && !head.served) return {};
  const questions = openQuestions([...reader.thread.conversation.lines.values()].map(({ stored }) => stored)).map(({ id }) => id);
  const later = reader.later().filter((id) => questions.includes(id));
  if (!later.length) return {};
  return { [RESUMED_TURN]: head.turn ?? answerId(questions.find((id) => !later.includes(id)) ?? head.id), [ASK_AGAIN]: later };
}

/**
 * The decision in the writes of a Command, as arguments for Fits.
 * @param {string} task @param {[string, any][]} writes
 * @returns {[string, unknown] | undefined}
 */
export function decisionIn(task, writes) {
  const write = writes.find(([channel]) => channel === RESUME);
  if (write && task === NO_TASK) return ["", write[1]];
  return write && INTERRUPT_ID.test(task) ? [task, [write[1]].flat().at(-1)] : undefined;
}

/**
 * Which decisions a run from a checkpoint takes.
 * @param {Reader} reader @param {Entry} entry
 * @returns {Promise<Fits>}
 */
export async function fitting(reader, entry) {
  const pending = await ids(reader, reader.thread.archive.interrupts(entry)), ended = await hasEnded(reader, entry);
  if (entry.decided && !pending.length) return repeating(reader, entry);
  if (reader.rules.keepApprovals || entry.kept) return (id) => !ended && (!id || pending.includes(id));
  return (id) => !ended || !id; // LangGraph's own tests want an unknown id to be ignored while other interrupts wait
}

/** @param {Reader} reader @param {any[]} writes */
const decoded = ({ values }, writes) => Promise.all(writes.map((one) => values.decode(one)));

/** @param {Reader} reader @param {any[]} writes */
const ids = async (reader, writes) => (await decoded(reader, writes)).flat().map((one) => one?.id);

/**
 * A run that has failed after a decision takes that very decision again.
 * @param {Reader} reader @param {Entry} entry
 * @returns {Promise<Fits>}
 */
async function repeating(reader, entry) {
  const { archive } = reader.thread;
  if (!archive.written(entry, ERROR).length) return () => false;
  reader.needHistory();
  let asked = entry;
  while (asked && !archive.written(asked, INTERRUPT).length) asked = archive.checkpoints.get(place("", asked.parent));
  if (!asked) return () => false;
  const known = await ids(reader, archive.written(asked, INTERRUPT)), given = await decoded(reader, archive.written(asked, RESUME));
  return (id, value) => (!id || known.includes(id)) && given.some((some) => Array.isArray(some) && isDeepStrictEqual(some.at(-1), value));
}
