// Finds the approvals that a thread's interrupts ask for, and the tool calls that they are about. It does no IO.
//
// The name of each approval is stored beside the interrupt, in an entry of the kind "writes" that has no writes.

import { isDeepStrictEqual } from "node:util";
import { RESUME } from "@langchain/langgraph-checkpoint";
import { digest } from "../adapter.js";
import { NO_TASK } from "./approvals.js";
import { place, placeOf } from "./archive.js";
import { WORD, nameOf } from "./messages.js";
import { lastAsking, pauseOf } from "./pauses.js";

/** @typedef {import("./archive.js").Entry} Entry */
/** @typedef {import("./reader.js").Reader} Reader */
/** @typedef {import("../causeway.js").Approval} Approval */

/**
 * @typedef {object} Ask one approval of an interrupt; it holds no content, because a redaction does not reach the entries
 * @property {string} key the same whenever the task asks this question again
 * @property {string} checkpoint
 * @property {string} task
 * @property {string} interrupt
 * @property {number} round how many interrupts the task had passed; at the gate, how many approvals the call had
 * @property {number} at the thread's clock when the task asked
 * @property {"gate" | "batch" | "call" | "plain"} form the gate's, the two modes of humanInTheLoopMiddleware, or any other interrupt
 * @property {number} index in a batch
 * @property {string} toolCall empty if the interrupt is not tied to one call
 * @property {string} message empty if the session lacks the calling message
 * @property {string} name the approval's call
 * @property {string} caller the id of the calling message in the graph's state
 * @property {boolean} [alone] no other call of the task can take the answer
 */

/**
 * @typedef {object} Request an ask with what a person is shown
 * @property {Ask} ask
 * @property {string} [tool]
 * @property {any} [arguments]
 * @property {any} question
 * @property {import("./pauses.js").Pause} pause
 * @property {any} schema of the answer, if the interrupt has one
 * @property {number} [within]
 */

/** @typedef {{ ask: Ask, approval: Approval }} Asked */

export const GATE = "causeway.approval"; // the type of the interrupt by which toolClaims asks

/** @param {unknown} value */
export const asJson = (value) => JSON.parse(JSON.stringify(value ?? null));

/** Names a call among those that have left the gate without an interrupt. @param {string} caller @param {string} call */
export const endedKey = (caller, call) => JSON.stringify([caller, call]);

/** @param {Ask} ask @param {string} caller @param {string} call */
export const isAbout = (ask, caller, call) => ask.toolCall === call && (!ask.caller || nameOf(ask.caller) === nameOf(caller));

/** @param {Ask} ask @returns {(approval: Approval) => boolean} */
export const namedBy = ({ name, message }) => (approval) => approval.call === name && ["", approval.message].includes(message);

/** The earliest first. @param {Reader} reader @param {Entry[]} checkpoints @param {Approval[]} approvals */
export function asksWith({ thread }, checkpoints, approvals) {
  const stored = checkpoints.flatMap((entry) => thread.archive.tasks(placeOf(entry))).sort((a, b) => a.at - b.at).flatMap((one) => one.asks ?? []);
  /** @type {Map<string, Ask>} an ask of 0.8.0 has no caller */
  const asks = new Map(stored.map((ask) => [ask.key, { caller: ask.message, ...ask }]));
  return [...asks.values()].map((ask) => ({ ask, approval: approvals.findLast(namedBy(ask)) }));
}

/**
 * What the unfinished tasks of a checkpoint ask. A decision never answers a second question about one call.
 * @param {Reader} reader @param {Entry} entry @param {Approval[]} approvals @param {Set<string>} ended see endedKey
 */
export async function requestsOf(reader, entry, approvals = [], ended = new Set()) {
  const known = asksWith(reader, [entry], []).map(({ ask }) => ask), requests = await unnamedRequests(reader, entry, known, ended);
  for (const request of requests) {
    const { ask } = request, name = ask.message ? ask.toolCall : ask.interrupt;
    const taken = approvals.some(namedBy({ ...ask, name })) || requests.some((one) => one.ask.name === name);
    request.ask = known.find(({ key }) => key === ask.key) ?? { ...ask, name: taken || !WORD.test(name) ? ask.key : name };
  }
  return requests;
}

/** @param {Reader} reader @param {Entry} entry @param {Ask[]} known @param {Set<string>} ended @returns {Promise<Request[]>} */
async function unnamedRequests(reader, entry, known, ended) {
  const { thread: { archive, conversation }, values } = reader, requests = [];
  for (const { task, value: encoded } of archive.interruptWrites(entry)) {
    const last = lastAsking(reader, entry, task), given = last.writes.findLast(([, channel]) => channel === RESUME);
    const passed = given ? (await values.decode(given[2])).length : 0;
    for (const { id = "", value, response_schema: schema } of [await values.decode(encoded)].flat()) {
      const json = asJson(value), pause = await pauseOf(reader, entry, task, id);
      const unended = pause.calls.filter((one) => !ended.has(endedKey(pause.caller, one.id))), calls = unended.length ? unended : pause.calls;
      for (const [index, { form, call: found, question }] of subjectsOf(json, calls).entries()) {
        const [caller, round] = form === "gate" ? [found.of, found.round] : [pause.caller, passed];
        const key = digest(JSON.stringify(form === "gate" ? [caller, found.id, round] : [task, id, round, index, json]));
        const stored = form === "plain" && known.find((one) => one.key === key); // only the process that paused the run knows `ended`
        const call = stored ? pause.calls.find((one) => one.id === stored.toolCall) ?? {} : found, toolCall = call.id ?? "";
        const message = toolCall && caller && conversation.lines.get(nameOf(caller))?.shown ? nameOf(caller) : "";
        const ask = { key, checkpoint: entry.id, task, interrupt: id, round, at: last.at, form, index, toolCall, message, name: "", caller, alone: calls.length === 1 };
        requests.push({ ask, tool: call.name, arguments: call.args, question, pause, schema, within: call.within });
      }
    }
  }
  return requests;
}

/** Whether the task has taken an answer, and has failed afterwards. @param {Reader} reader @param {Ask} ask */
export async function isAnswered({ thread, values }, ask) {
  const given = thread.archive.writes(place("", ask.checkpoint)).find(({ task, channel }) => task === ask.task && channel === RESUME);
  return ask.form !== "gate" && Boolean(given) && (await values.decode(given.value)).length > ask.round;
}

/**
 * The form, the call and the question of each approval of an interrupt.
 * @param {any} value @param {any[]} calls
 * @returns {{ form: Ask["form"], call: any, question: any }[]}
 */
function subjectsOf(value, calls) {
  if (value?.type === GATE && Array.isArray(value.calls)) return value.calls.map((call) => ({ form: "gate", call, question: undefined }));
  if (Array.isArray(value?.actionRequests) && value.reviewConfigs?.length === value.actionRequests.length) {
    const left = new Set(calls);
    return value.actionRequests.map(({ name, args, description }, i) => {
      const own = [...left].find((one) => one.name === name && isDeepStrictEqual(one.args, args));
      left.delete(own);
      return { form: "batch", call: own ?? { name, args }, question: { description, allowed_decisions: value.reviewConfigs[i].allowedDecisions } };
    });
  }
  if (value?.type === "tool_approval" && value.tool_call_id) {
    const { tool_call_id: id, name, args, description } = value;
    return [{ form: "call", call: { id: calls.find((one) => one.id === id && one.name === name)?.id, name, args }, question: { description } }];
  }
  const text = JSON.stringify(value), named = calls.filter((one) => calls.length === 1 || isDeepStrictEqual(value, one.args) || text.includes(JSON.stringify(one.id)));
  return [{ form: "plain", call: named.length === 1 ? named[0] : {}, question: value }];
}

/**
 * The value with which an ask's interrupt was resumed, in a list that is empty if there is none.
 * The task of a subgraph does not store that value, so the Command's own write counts too.
 * @param {Reader} reader @param {Ask} ask
 */
export async function resumedWith({ thread, values }, ask) {
  for (const { task, at, writes } of thread.archive.tasks(place("", ask.checkpoint)).toReversed()) {
    const write = at > ask.at && [ask.task, ask.interrupt, NO_TASK].includes(task) && writes.findLast(([, channel]) => channel === RESUME);
    const value = write && await values.decode(write[2]);
    if (write && task === ask.task && value.length > ask.round) return [value[ask.round]];
    if (write && task !== ask.task) return task === NO_TASK ? [value] : [value].flat().slice(-1);
  }
  return [];
}
