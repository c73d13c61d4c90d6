// Decides how a paused run goes on after the decisions that its session has. It does no IO.

import { isDeepStrictEqual } from "node:util";
import { ToolMessage } from "@langchain/core/messages";
import { TASKS } from "@langchain/langgraph-checkpoint";
import { UNSUPPORTED, allowedArguments, isRefused, refusalOf } from "../approvals.js";
import { hasEnded } from "./approvals.js";
import { placeOf } from "./archive.js";
import { asksWith, callsIn, hasList, messagesOf, openCalls, paused, requestsOf, sendsIn, upTo } from "./asks.js";
import { setFields } from "./attachments.js";
import { NO_RESULT } from "./calls.js";
import { editedSince } from "./edits.js";
import { nameOf } from "./messages.js";
import { decisionOf } from "./outcomes.js";

/** @typedef {import("./asks.js").Ask} Ask */
/** @typedef {import("./asks.js").Request} Request */
/** @typedef {import("./archive.js").Entry} Entry */
/** @typedef {import("./reader.js").Reader} Reader */
/** @typedef {import("../causeway.js").Approval} Approval */
/** @typedef {{ ask: Ask, approval: Approval }} Asked */

/**
 * @typedef {object} Policy what a turn of serve allows
 * @property {((approval: Approval) => unknown) | undefined} valueFor the user's own values for interrupts
 * @property {boolean} silenced a person has taken over, so tools run and models do not
 * @property {boolean} givesUp the last attempt tells the model of the failure
 * @property {boolean} breakpoints the graph has some, so a run that has stopped between nodes may wait for a program
 * @property {string} turn the id for the answer of a run that has none
 */

/**
 * @typedef {object} Action one call of the graph
 * @property {"resume" | "continue" | "answer" | "restart" | "end"} action
 * @property {Record<string, unknown>} [values] of a resume, by interrupt
 * @property {ToolMessage[]} [results] the input that answers the open calls
 */

const MIDDLEWARE = { approve: "approve", change: "edit", refuse: "reject" }; // the verdicts of humanInTheLoopMiddleware

/**
 * Gives nothing if no run can go on with these open approvals. `named` says that several branches wait.
 * @param {Reader} reader @param {Approval[]} approvals @param {Policy} policy
 */
export async function nextStep(reader, approvals, policy) {
  const { archive, conversation } = reader.thread, entries = paused(reader);
  for (const entry of entries) {
    const asks = asksWith(reader, upTo(reader, entry), approvals).filter(({ approval }) => approval), requests = await requestsOf(reader, entry);
    const decided = asks.every(({ approval }) => approval.decision) && requests.every((one) => asks.some(({ ask }) => ask.key === one.ask.key));
    const needsModel = policy.silenced && asks.some(({ ask }) => !ask.toolCall), halted = policy.breakpoints && !archive.writes(placeOf(entry)).length;
    if (!asks.length || !decided || needsModel || halted || await hasEnded(reader, entry)) continue;
    const turn = entry.turn ?? policy.turn;
    return { ...await actionOf(reader, entry, asks, requests, policy), checkpoint: entry.id, turn: conversation.lines.has(turn) ? undefined : turn, named: entries.length > 1 };
  }
  return undefined;
}

/**
 * @param {Reader} reader @param {Entry} entry @param {Asked[]} asks @param {Request[]} requests @param {Policy} policy
 * @returns {Promise<Action>}
 */
async function actionOf(reader, entry, asks, requests, policy) {
  const { caller, calls } = openCalls(await messagesOf(reader, entry));
  /** @type {Record<string, unknown>} */
  const values = {};
  if (policy.silenced && !calls.length) return { action: "end" };
  if (policy.givesUp || editedSince(reader, entry).length) return { action: "restart", results: [] };
  // A refusal from another site can arrive after the run has passed its interrupt.
  const refused = asks.filter(({ ask, approval }) => isRefused(approval) && ["", caller].includes(ask.message));
  const stopped = new Map(refused.map(({ ask, approval }) => [ask.toolCall, refusalOf(approval.decision)]));
  for (const interrupt of new Set(requests.map(({ ask }) => ask.interrupt))) {
    const group = requests.filter(({ ask }) => ask.interrupt === interrupt);
    const found = group.map((one) => valueOf(reader, entry, one, asks.find(({ ask }) => ask.key === one.ask.key).approval, policy));
    if (!found.includes(undefined)) values[interrupt] = group[0].ask.form === "batch" ? { decisions: found } : found[0];
    else for (const { ask } of group) stopped.set(ask.toolCall, stopped.get(ask.toolCall) ?? UNSUPPORTED);
  }
  if (Object.keys(values).length) return { action: "resume", values };
  if (!requests.length && !calls.some(({ id }) => stopped.has(id))) return { action: "continue" };
  return { action: "answer", results: await resultsFor(reader, entry, calls, stopped) };
}

/**
 * What the interrupt is to return, or nothing if its task must not go on.
 * @param {Reader} reader @param {Entry} entry @param {Request} request @param {Approval} approval @param {Policy} policy
 */
function valueOf(reader, entry, { ask, tool, question, arguments: proposed }, approval, { valueFor }) {
  const { verdict } = approval.decision, args = allowedArguments(approval), type = MIDDLEWARE[verdict];
  if (ask.form !== "plain") {
    if (question.allowed_decisions?.includes(type) === false) return undefined;
    if (verdict === "change") return { type, [ask.form === "batch" ? "editedAction" : "edited_action"]: { name: tool, args } };
    return verdict === "refuse" ? { type, message: refusalOf(approval.decision) } : { type };
  }
  if (valueFor) return valueFor(approval);
  if (!ask.toolCall) return { approve: "approve", change: args, refuse: false }[verdict];
  if (verdict === "refuse") return undefined;
  if (isDeepStrictEqual(question, proposed)) return args;
  return verdict === "approve" || canChange(reader, entry, ask) ? "approve" : undefined;
}

/**
 * Whether applyChanges reaches the arguments. A subgraph has its own copy.
 * @param {Reader} reader @param {Entry} entry @param {Ask} ask
 */
const canChange = (reader, entry, ask) => hasList(reader, entry) && ![...reader.thread.archive.checkpoints.values()].some(({ ns }) => ns.endsWith(`:${ask.task}`));

/**
 * A result for each open call. New input discards what finished tasks wrote, so it has their results too.
 * @param {Reader} reader @param {Entry} entry @param {any[]} calls @param {Map<string, string>} stopped
 */
async function resultsFor({ thread, values, rules }, entry, calls, stopped) {
  const written = (await Promise.all(thread.archive.written(entry, rules.messages).map((one) => values.decode(one)))).flat();
  return calls.map(({ id, name }, at) => written.find((one) => one?.tool_call_id === id) ??
    new ToolMessage({ content: stopped.get(id) ?? NO_RESULT, id: `not-run-${entry.id}-${at}`, tool_call_id: id, name, status: "error" }));
}

/**
 * Gives the calls of a paused state the arguments that people have decided. The middleware does that itself.
 * @param {Record<string, any>} values @param {string} channel @param {Asked[]} asks
 */
export function applyChanges(values, channel, asks) {
  const messages = Array.isArray(values[channel]) ? values[channel] : [];
  for (const { ask, approval } of asks.filter((one) => one.ask.form === "plain" && one.approval.decision?.verdict === "change")) {
    const caller = messages.findLast((one) => one?.type === "ai" && ["", nameOf(one.id ?? "")].includes(ask.message));
    const change = (call) => (call.id === ask.toolCall ? { ...call, args: allowedArguments(approval) } : call);
    if (caller?.tool_calls) setFields(caller, { tool_calls: caller.tool_calls.map(change) });
    for (const call of sendsIn(values[TASKS]).flatMap(callsIn)) Object.assign(call, change(call));
  }
}

/**
 * Whether a program's own resume would run what a person has refused or changed.
 * @param {unknown} value @param {Asked} asked
 */
export function contradicts(value, { ask, approval }) {
  const given = decisionOf(value, ask);
  if (approval.status !== "decided" || given?.verdict === "refuse") return false;
  if (approval.decision.verdict === "change" && ask.form !== "plain") return !isDeepStrictEqual(given?.arguments, allowedArguments(approval));
  return isRefused(approval);
}
