// Finds the tool calls that are open where an interrupt was raised, in the root graph or a subgraph. It does no IO.

import { INTERRUPT, RESUME, TASKS } from "@langchain/langgraph-checkpoint";
import { placeOf } from "./archive.js";
import { fromStored, isMessage } from "./messages.js";

/** @typedef {import("./archive.js").Entry} Entry */
/** @typedef {import("./reader.js").Reader} Reader */

/**
 * @typedef {object} Pause the task that an interrupt has stopped, in the innermost graph that has open calls
 * @property {Entry} entry
 * @property {string[]} nodes the names of the nodes, from the root graph down to the task
 * @property {any[]} messages
 * @property {string} caller the id of the model's last message
 * @property {any[]} calls the open calls of that message, or those that a Send gave to the task
 * @property {Map<string, any>} results what the finished tasks of the checkpoint have written, by call
 */

/** The checkpoints from which a run may go on. @param {Reader} reader */
export const paused = (reader) => [...reader.thread.heads("").slice(0, 1), ...reader.waiting()];

/** A checkpoint and those before it, the earliest first. @param {Reader} reader @param {Entry} entry */
export const upTo = ({ thread: { archive } }, entry) => [...archive.ancestry([entry])].map((at) => archive.checkpoints.get(at)).sort((a, b) => (a.id < b.id ? -1 : 1));

/** Whether a checkpoint has its messages, which that of a DeltaChannel does not. @param {Reader} reader @param {Entry} entry */
export const hasList = ({ values, rules }, entry) => Array.isArray(values.resolve(entry.values[rules.messages] ?? {}));

/** The messages in the values of a state's channels. @param {any[]} values */
export const messagesIn = (values) => values.filter(Array.isArray).flat().filter(isMessage);

/** @param {Reader} reader @param {Entry} entry @returns {Promise<any[]>} */
export async function messagesOf(reader, entry) {
  const { values, rules, thread } = reader;
  if (entry.ns) { // a subgraph may keep its messages in a channel of another name
    for (const name of new Set([rules.messages, ...Object.keys(entry.values)])) {
      const messages = name in entry.values ? messagesIn([await values.decode(entry.values[name])]) : [];
      if (openCalls(messages).calls.length) return messages;
    }
    return [];
  }
  if (hasList(reader, entry)) return messagesIn([await values.decode(entry.values[rules.messages])]);
  return [...thread.conversation.lines.values()].filter(({ shown }) => shown).map((line) => fromStored(line.at()));
}

/** The id of the model's last message, and its calls that have no result. @param {any[]} messages */
export function openCalls(messages) {
  const at = messages.findLastIndex(({ type }) => type === "ai"), answered = new Set(messages.slice(at + 1).map((one) => one.tool_call_id));
  const { id, tool_calls: calls = [] } = messages[at] ?? {};
  return { caller: id ?? "", calls: calls.filter((call) => call.id && !answered.has(call.id)) };
}

/** @param {any} value of the channel for tasks */
export const sendsIn = (value) => [value ?? []].flat(2).filter((one) => one?.node);

/** The tool calls in the argument of a Send. @param {any} send */
export const callsIn = ({ args }) => [args?.lg_tool_call ?? args].flat().filter((one) => one?.id && one.name && one.args);

/** The latest writes of a task that have an interrupt. @param {Reader} reader @param {Entry} entry @param {string} task */
export const lastAsking = ({ thread }, entry, task) =>
  thread.archive.tasks(placeOf(entry)).findLast((one) => one.task === task && one.writes.some(([, channel]) => channel === INTERRUPT));

/** The live checkpoints of subgraphs, the innermost first. @param {Reader} reader */
const subgraphsOf = ({ thread: { archive, live } }) =>
  live.map((name) => archive.entry(name)).filter(({ kind, ns }) => kind === "checkpoint" && ns).sort((a, b) => b.ns.length - a.ns.length);

/** The unfinished tasks of a checkpoint that have stopped at an interrupt. @param {Reader} reader @param {Entry} entry @param {string} interrupt */
async function askersOf({ thread, values }, entry, interrupt) {
  const found = [];
  for (const { task, value } of thread.archive.interruptWrites(entry)) {
    if ([await values.decode(value)].flat().some(({ id }) => id === interrupt)) found.push(task);
  }
  return found;
}

/**
 * Whether a subgraph has taken an interrupt's answer since the root graph stored that interrupt.
 *
 * An agent can die before the root graph has stored the next question. LangGraph would then take a repeated answer for the
 * answer to that next question.
 * @param {Reader} reader @param {Entry} root @param {string} task @param {string} interrupt
 */
export async function isAnsweredInside(reader, root, task, interrupt) {
  const askedAt = lastAsking(reader, root, task).at;
  for (const entry of subgraphsOf(reader).filter(({ ns }) => ns.includes(task))) {
    const later = reader.thread.archive.tasks(placeOf(entry)).filter(({ at, writes }) => at > askedAt && writes.some(([, channel]) => channel === RESUME));
    const resumed = new Set(later.map((one) => one.task)), askers = await askersOf(reader, entry, interrupt);
    if (askers.length || resumed.size) return askers.every((one) => resumed.has(one));
  }
  return false;
}

/**
 * Each graph stores an interrupt that it passes on, so the subgraphs are found by the interrupt's id.
 * @param {Reader} reader @param {Entry} root @param {string} task @param {string} interrupt
 */
export async function pauseOf(reader, root, task, interrupt) {
  for (const entry of subgraphsOf(reader)) {
    for (const inner of await askersOf(reader, entry, interrupt)) {
      const pause = await pauseIn(reader, entry, lastAsking(reader, entry, inner).path);
      if (pause.calls.length) return pause;
    }
  }
  return pauseIn(reader, root, lastAsking(reader, root, task).path);
}

/**
 * The path of a task is like "~__pregel_pull, tools", or "~__pregel_push, 0000000001" after a Send.
 * @param {Reader} reader @param {Entry} entry @param {string} path
 * @returns {Promise<Pause>}
 */
export async function pauseIn(reader, entry, path) {
  const { thread: { archive }, values, rules } = reader, [kind, name] = path.split(", ");
  const messages = await messagesOf(reader, entry), { caller, calls } = openCalls(messages);
  const send = kind === "~__pregel_push" && entry.values[TASKS] && sendsIn(await values.decode(entry.values[TASKS]))[Number(name)];
  const sent = send ? calls.filter(({ id }) => callsIn(send).some((one) => one.id === id)) : [];
  const outer = entry.ns.split("|").filter((part) => !/^\d*$/.test(part)).map((part) => part.split(":")[0]);
  const written = (await Promise.all(archive.written(entry, rules.messages).map((one) => values.decode(one)))).flat();
  const results = new Map(written.filter((one) => one?.tool_call_id).map((one) => [one.tool_call_id, one]));
  return { entry, nodes: [...outer, send ? send.node : name], messages, caller, calls: sent.length ? sent : calls, results };
}
