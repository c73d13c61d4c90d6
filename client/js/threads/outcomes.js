// Reads from a thread's checkpoints what was decided and what was run. It does no IO.

import { isDeepStrictEqual } from "node:util";
import { OFFLINE, REFUSED, UNKNOWN, allowedArguments, isRefused } from "../approvals.js";
import { hasEnded } from "./approvals.js";
import { place } from "./archive.js";
import { asksWith, hasList, messagesOf, openCalls, paused, requestsOf, resumedWith, upTo } from "./asks.js";
import { isMessage, nameOf } from "./messages.js";

/** @typedef {import("./asks.js").Ask} Ask */
/** @typedef {import("./archive.js").Entry} Entry */
/** @typedef {import("./reader.js").Reader} Reader */
/** @typedef {import("../causeway.js").Approval} Approval */
/** @typedef {import("../approvals.js").Given} Given */
/** @typedef {{ given?: Given, state?: import("../causeway.js").Outcome["state"], arguments?: any }} Closing what a record lacks */

const YES = ["approve", "approved", "accept", "accepted", "allow", "confirm", "continue", "ok", "y", "yes"];
const NO = ["refuse", "refused", "reject", "rejected", "decline", "declined", "deny", "denied", "cancel", "n", "no"];
const ANSWERS = ["respond", "response", "feedback", "ignore"]; // a person answers in place of the tool

/**
 * The decision in the value of a resume. It gives nothing for a value that only the program understands.
 * @param {any} value @param {Ask} ask
 * @returns {Given | undefined}
 */
export function decisionOf(value, ask) {
  if (typeof value === "boolean") return { verdict: value ? "approve" : "refuse" };
  if (typeof value === "string") {
    const word = value.toLowerCase();
    return [...YES, ...NO, ...ANSWERS].includes(word) ? decisionOf(YES.includes(word), ask) : undefined;
  }
  if (!value || typeof value !== "object") return undefined;
  if (ask.form === "batch" && Array.isArray(value.decisions)) return decisionOf(value.decisions[ask.index], ask);
  const edited = value.type === "edit" && (value.editedAction ?? value.edited_action);
  if (edited) return { verdict: "change", arguments: edited.args, tool: edited.name };
  const given = decisionOf(value.type ?? value.action ?? value.decision ?? value.approved, ask), reason = value.message ?? value.reason;
  return given && typeof reason === "string" ? { ...given, reason } : given;
}

/**
 * What to record about the open approvals that the latest run has left behind.
 * @param {Reader} reader @param {Approval[]} approvals
 */
export async function closings(reader, approvals) {
  const [head] = reader.thread.heads("");
  if (!head) return [];
  const earlier = upTo(reader, head), ended = await hasEnded(reader, head), found = [];
  const pending = (await Promise.all(paused(reader).map((entry) => requestsOf(reader, entry)))).flat().map(({ ask }) => ask.key);
  for (const { ask, approval } of asksWith(reader, earlier, approvals)) {
    if (!approval || pending.includes(ask.key)) continue;
    const later = await runAfter(reader, ask, earlier), goesOn = !ended && (head.id === ask.checkpoint || later.includes(head));
    found.push({ approval, ...await closingOf(reader, ask, approval, later, goesOn) });
  }
  return found;
}

/**
 * The checkpoints that continue an ask's, up to the next input.
 * @param {Reader} reader @param {Ask} ask @param {Entry[]} checkpoints
 */
async function runAfter({ values }, ask, checkpoints) {
  const found = [], ids = new Set([ask.checkpoint]);
  for (const entry of checkpoints) {
    if (!ids.has(entry.parent) || (await values.decode(entry.metadata)).source === "input") continue;
    found.push(entry);
    ids.add(entry.id);
  }
  return found;
}

/**
 * @param {Reader} reader @param {Ask} ask @param {Approval} approval @param {Entry[]} later @param {boolean} goesOn
 * @returns {Promise<Closing>}
 */
async function closingOf(reader, ask, approval, later, goesOn) {
  const said = await resumedWith(reader, ask), given = decisionOf(said[0], ask), unused = isRefused(approval) ? "refused" : "dropped";
  if (given?.verdict === "refuse") return { given, state: "refused" };
  if (!ask.toolCall) {
    if (!said.length || unused === "refused" && !given) return { state: unused };
    return { given, state: "ran", arguments: given?.arguments ?? allowedArguments(approval) };
  }
  const { result, args } = await resultOf(reader, ask, later);
  if (!result) return said.length && goesOn ? { given: given ?? { verdict: "approve" } } : { given, state: unused }; // it may wait at a further interrupt
  if (result.text.startsWith(REFUSED) || [OFFLINE, UNKNOWN].some((text) => result.text.endsWith(text))) return { given, state: unused };
  if (given?.verdict === "change") return { given, state: "ran", arguments: given.arguments };
  if (!args) return { given, state: "ran", arguments: approval.decision && allowedArguments(approval) };
  if (!isDeepStrictEqual(args, approval.arguments)) return { given: { verdict: "change", arguments: args }, state: "ran", arguments: args };
  return { given: isDeepStrictEqual(said, [args]) ? { verdict: "approve" } : given, state: "ran", arguments: args };
}

/**
 * The result of an ask's call, and the call's arguments in the first state that has that result, if the state shows them.
 * @param {Reader} reader @param {Ask} ask @param {Entry[]} later
 */
async function resultOf(reader, ask, later) {
  for (const entry of later) {
    const messages = await messagesOf(reader, entry), isAsked = ({ id }) => id === ask.toolCall;
    const at = messages.findLastIndex((one) => one.tool_calls?.some(isAsked) && ["", nameOf(one.id ?? "")].includes(ask.message));
    const result = at >= 0 && messages.slice(at).find((one) => one.tool_call_id === ask.toolCall);
    if (result) return { result, args: hasList(reader, entry) && messages[at].tool_calls.find(isAsked).args };
  }
  // A task may have finished in a step that new input has ended.
  const { thread: { archive }, values, rules } = reader, steps = [archive.checkpoints.get(place("", ask.checkpoint)), ...later];
  for (const entry of steps) {
    const written = (await Promise.all(archive.written(entry, rules.messages).map((one) => values.decode(one)))).flat();
    const result = written.find((one) => isMessage(one) && one.tool_call_id === ask.toolCall);
    if (result && ["", openCalls(await messagesOf(reader, entry)).caller].includes(ask.message)) return { result, args: undefined };
  }
  return {};
}
