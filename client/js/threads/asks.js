// Finds the approvals that a thread's interrupts ask for, and the tool calls that they are about. It does no IO.
//
// The name of each approval is stored beside the interrupt, in an entry of the kind "writes" that has no writes.

import { isDeepStrictEqual } from "node:util";
import { INTERRUPT, RESUME, TASKS } from "@langchain/langgraph-checkpoint";
import { digest } from "../adapter.js";
import { NO_TASK } from "./approvals.js";
import { place, placeOf } from "./archive.js";
import { WORD, fromStored, isMessage, nameOf } from "./messages.js";

/** @typedef {import("./archive.js").Entry} Entry */
/** @typedef {import("./reader.js").Reader} Reader */
/** @typedef {import("../causeway.js").Approval} Approval */

/**
 * @typedef {object} Ask one approval of an interrupt; it holds no content, because a redaction does not reach the entries
 * @property {string} key the same whenever the task asks this question again
 * @property {string} checkpoint
 * @property {string} task
 * @property {string} interrupt
 * @property {number} round how many interrupts the task had passed
 * @property {number} at the thread's clock when the task asked
 * @property {"batch" | "call" | "plain"} form the two modes of humanInTheLoopMiddleware, or any other interrupt
 * @property {number} index in a batch
 * @property {string} toolCall empty if the root graph's state has no such call
 * @property {string} message empty if the session lacks the calling message
 * @property {string} name the approval's call
 */

/** @typedef {{ ask: Ask, tool?: string, arguments?: any, question: any }} Request an ask with what a person is shown */

/** @param {Ask} ask @returns {(approval: Approval) => boolean} */
export const namedBy = ({ name, message }) => (approval) => approval.call === name && ["", approval.message].includes(message);

/** @param {Reader} reader @param {Entry[]} checkpoints @param {Approval[]} approvals */
export function asksWith({ thread }, checkpoints, approvals) {
  /** @type {Map<string, Ask>} */
  const asks = new Map(checkpoints.flatMap((entry) => thread.archive.tasks(placeOf(entry))).flatMap((one) => one.asks ?? []).map((ask) => [ask.key, ask]));
  return [...asks.values()].map((ask) => ({ ask, approval: approvals.findLast(namedBy(ask)) }));
}

/** The checkpoints from which a run may go on. @param {Reader} reader */
export const paused = (reader) => [...reader.thread.heads("").slice(0, 1), ...reader.waiting()];

/** A checkpoint and those before it, the earliest first. @param {Reader} reader @param {Entry} entry */
export const upTo = ({ thread: { archive } }, entry) => [...archive.ancestry([entry])].map((at) => archive.checkpoints.get(at)).sort((a, b) => (a.id < b.id ? -1 : 1));

/** Whether a checkpoint has its messages, which that of a DeltaChannel does not. @param {Reader} reader @param {Entry} entry */
export const hasList = ({ values, rules }, entry) => Array.isArray(values.resolve(entry.values[rules.messages] ?? {}));

/** @param {Reader} reader @param {Entry} entry @returns {Promise<any[]>} */
export async function messagesOf(reader, entry) {
  if (hasList(reader, entry)) return (await reader.values.decode(entry.values[reader.rules.messages])).filter(isMessage);
  return [...reader.thread.conversation.lines.values()].filter(({ shown }) => shown).map((line) => fromStored(line.at()));
}

/** The name of the model's last message, and its calls that have no result. @param {any[]} messages */
export function openCalls(messages) {
  const at = messages.findLastIndex(({ type }) => type === "ai"), answered = new Set(messages.slice(at + 1).map((one) => one.tool_call_id));
  const { id, tool_calls: calls = [] } = messages[at] ?? {};
  return { caller: id ? nameOf(id) : "", calls: calls.filter((call) => call.id && !answered.has(call.id)) };
}

/** The tool calls in the argument of a Send. @param {any} send */
export const callsIn = ({ args }) => [args?.lg_tool_call ?? args].flat().filter((one) => one?.id && one.name && one.args);

/**
 * What the unfinished tasks of a checkpoint ask. A decision never answers a second question about one call.
 * @param {Reader} reader @param {Entry} entry @param {Approval[]} approvals
 */
export async function requestsOf(reader, entry, approvals = []) {
  const known = asksWith(reader, [entry], []).map(({ ask }) => ask), requests = await unnamedRequests(reader, entry);
  for (const request of requests) {
    const { ask } = request, name = ask.message ? ask.toolCall : ask.interrupt;
    const taken = approvals.some(namedBy({ ...ask, name })) || requests.some((one) => one.ask.name === name);
    request.ask = known.find(({ key }) => key === ask.key) ?? { ...ask, name: taken || !WORD.test(name) ? ask.key : name };
  }
  return requests;
}

/** @param {Reader} reader @param {Entry} entry @returns {Promise<Request[]>} */
async function unnamedRequests(reader, entry) {
  const { thread: { archive, conversation }, values } = reader, pending = archive.interruptWrites(entry), requests = [];
  if (!pending.length) return [];
  const { caller, calls } = openCalls(await messagesOf(reader, entry)), message = conversation.lines.get(caller)?.shown ? caller : "";
  for (const { task, value: encoded } of pending) {
    const last = archive.tasks(placeOf(entry)).findLast((one) => one.task === task && one.writes.some(([, channel]) => channel === INTERRUPT));
    const passed = last.writes.findLast(([, channel]) => channel === RESUME), round = passed ? (await values.decode(passed[2])).length : 0;
    const sent = await sentCalls(reader, entry, last.path, calls);
    for (const { id = "", value = null } of [await values.decode(encoded)].flat()) {
      const json = JSON.parse(JSON.stringify(value));
      for (const [index, { form, call, question }] of subjectsOf(json, sent.length ? sent : calls).entries()) {
        const key = digest(JSON.stringify([task, id, round, index, json])), toolCall = call.id ?? "";
        const ask = { key, checkpoint: entry.id, task, interrupt: id, round, at: last.at, form, index, toolCall, message: toolCall && message, name: "" };
        requests.push({ ask, tool: call.name, arguments: call.args, question });
      }
    }
  }
  return requests;
}

/**
 * The calls that a Send gave to a task. The path of such a task is like "~__pregel_push, 0000000001".
 * @param {Reader} reader @param {Entry} entry @param {string} path @param {any[]} calls
 */
async function sentCalls({ values }, entry, path, calls) {
  const index = /^~__pregel_push, (\d+)/.exec(path)?.[1];
  const send = index && entry.values[TASKS] && sendsIn(await values.decode(entry.values[TASKS]))[Number(index)];
  return send ? calls.filter(({ id }) => callsIn(send).some((one) => one.id === id)) : [];
}

/** @param {any} value of the channel for tasks */
export const sendsIn = (value) => [value ?? []].flat(2).filter((one) => one?.node);

/**
 * The form, the call and the question of each approval of an interrupt. A subgraph's call has no id here.
 * @param {any} value @param {any[]} calls
 * @returns {{ form: Ask["form"], call: any, question: any }[]}
 */
function subjectsOf(value, calls) {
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
    return [{ form: "call", call: calls.find((one) => one.id === id && one.name === name) ?? { name, args }, question: { description } }];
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
