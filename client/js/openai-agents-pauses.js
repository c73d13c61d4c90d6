// Stores the runs of the Agents SDK that wait for approvals, and resumes them: see docs/integrate/openai-agents.md.
//
// The RunState is in the metadata of the last calling message, which a customer's token cannot edit. The state refers to
// the items of the session and holds no copies, so that a redaction leaves no words in it.

import * as sdk from "@openai/agents-core"; // a program that pauses no run needs none of these names
import { PATIENCE, UNKNOWN, UNSUPPORTED, allowedArguments, approvalsOf, asDecided, conclude, isRefused, refusalOf, sameCall } from "./approvals.js";
import { claimDecided } from "./call-claims.js";
import { takenOver } from "./causeway.js";

/** @typedef {import("./causeway.js").Approval} Approval */

/**
 * @typedef {object} History
 * @property {import("./causeway.js").Session} session
 * @property {() => Promise<{ id: string, item: any }[]>} items each with the id of its message
 * @property {(value: any) => string} canonical
 */

class Unresumable extends Error {} // a message of the run was redacted or replaced
class Silenced extends Error {} // a person has taken over

/** @param {{ callId?: string, id?: string }} item */
const callOf = ({ callId, id }) => callId ?? id;
const isCall = ({ type }) => /_call$/.test(type);
const isItem = (value) => "role" in value || "callId" in value;

/** A model may write arguments that are no JSON. */
function argumentsOf({ arguments: text, rawItem }) {
  try {
    return JSON.parse(text);
  } catch {
    return text ?? rawItem.action ?? rawItem.operation;
  }
}

/** Copies JSON. An object for which replace gives a value becomes that value. */
function mapObjects(value, replace) {
  if (Array.isArray(value)) return value.map((one) => mapObjects(one, replace));
  if (!value || typeof value !== "object") return value;
  return replace(value) ?? Object.fromEntries(Object.entries(value).map(([name, one]) => [name, mapObjects(one, replace)]));
}

/** Applies a function to a state, and to the states of agents that run as tools, which the SDK keeps as text. */
function mapStates(state, change) {
  const nested = Object.entries(state.pendingAgentToolRuns ?? {}).map(([key, text]) => [key, JSON.stringify(mapStates(JSON.parse(text), change))]);
  return { ...change(state), pendingAgentToolRuns: Object.fromEntries(nested) };
}

/** The items by a name that a state can hold. One message may be several items. */
function byReference(items) {
  const named = new Map();
  for (const { id, item } of items) {
    let number = 0;
    while (named.has(`${id} ${number}`)) number++;
    named.set(`${id} ${number}`, item);
  }
  return named;
}

/** @param {import("./causeway.js").Session} session @param {string} id @param {Record<string, any>} fields */
async function editMetadata(session, id, fields) {
  const { content, metadata } = /** @type {any} */ (await session.message(id));
  await session.editMessage(id, { content: content ?? null, metadata: { ...metadata, ...fields } });
}

/**
 * Records the decisions that the program gave to a run, and the approvals at which the run has stopped.
 * @param {History} history @param {any} result
 * @returns {Promise<Approval[]>}
 */
export async function pause(history, result) {
  await result.completed; // of a streamed run
  const { session, canonical } = history, { interruptions = [] } = result;
  if (!interruptions.length && !Object.keys(result.runContext.toJSON().approvals).length) return [];
  const items = await history.items(), calls = items.filter(({ item }) => isCall(item)), open = await approvalsOf(session, true);
  if (interruptions.length && !calls.length) throw new sdk.UserError("the session lacks the call that needs an approval: give this session to the run");
  if (!open) {
    if (interruptions.length) console.warn(`causeway: session ${session.id} is gone, so its run is not stored`);
    return [];
  }
  for (const approval of open.filter((one) => hasResult(items, one))) {
    const approved = result.runContext.isToolApproved({ toolName: approval.tool, callId: approval.call });
    const ran = result.newItems.findLast(({ rawItem }) => rawItem.type === "function_call" && rawItem.callId === approval.call)?.rawItem;
    if (approved !== undefined) await conclude(session, approval, { state: approved ? "ran" : "refused", arguments: ran ? argumentsOf(ran) : approval.arguments });
  }
  if (!interruptions.length) return [];
  // The call of an agent that runs as a tool is not in the session.
  const asked = interruptions.map((one) => {
    const call = callOf(one.rawItem);
    return { call, message: (calls.findLast(({ item }) => callOf(item) === call) ?? calls.at(-1)).id, tool: one.name, arguments: argumentsOf(one) };
  });
  const references = new Map([...byReference(items)].map(([name, item]) => [canonical({ ...item, id: undefined }), name]));
  const refer = (value) => {
    const $stored = isItem(value) && references.get(canonical({ ...value, id: undefined }));
    return $stored ? { $stored, id: value.id } : undefined;
  };
  const json = JSON.parse(result.state.toString()), hasContext = Object.keys(json.context.context ?? {}).length > 0;
  const state = mapStates(json, (one) => mapObjects({ ...one, context: { ...one.context, context: {} } }, refer));
  await editMetadata(session, asked.at(-1).message, { paused: { state, hasContext, calls: asked.map(({ call, message }) => ({ call, message })) } });
  const approvals = [];
  for (const { call, ...body } of asked) approvals.push(await session.askApproval(call, body));
  return approvals;
}

/**
 * Moves the results of a paused run before the questions that came during the pause. Models want a result behind its call.
 * @template {{ id: string, item: any, paused?: unknown }} Entry
 * @param {Entry[]} items
 */
export function withLateResults(items) {
  const ordered = [...items];
  for (const holder of items.filter(({ paused }) => paused)) {
    const start = ordered.indexOf(holder), before = ordered.findLastIndex(({ item }, at) => at < start && item.role === "user");
    let end = ordered.findIndex(({ item }, at) => at > start && item.role === "user");
    for (const call of end < 0 ? [] : ordered.slice(before + 1, end).filter(({ item }) => isCall(item) && item.callId)) {
      const from = ordered.indexOf(call), next = ordered.findIndex(({ item }, at) => at > from && item.callId === call.item.callId);
      if (next > end && !isCall(ordered[next].item)) ordered.splice(end++, 0, ...ordered.splice(next, 1));
    }
  }
  return ordered;
}

/** @param {{ id: string, item: any }[]} items @param {Approval} approval */
function hasResult(items, { call, message }) {
  const at = items.findIndex(({ id }) => id === message), next = at >= 0 && items.slice(at + 1).find(({ item }) => item.callId === call);
  return Boolean(next) && !isCall(next.item);
}

/**
 * Goes on with the oldest paused run whose approvals are all decided.
 * @param {History} history @param {any} agent @param {Record<string, any>} options those of the run, and of ResumeOptions
 */
export async function resume(history, agent, options) {
  const { session } = history, open = await approvalsOf(session, true) ?? [];
  for (const id of new Set(open.filter(({ decision }) => decision).map(({ message }) => message))) {
    const { paused } = /** @type {any} */ (await session.message(id)).metadata ?? {};
    const approvals = paused && await approvalsIn(session, paused);
    if (!approvals?.every((one) => one?.decision || one?.outcome)) continue;
    const result = await resumeRun(history, agent, paused, approvals, options);
    if (result) return result;
  }
  return null;
}

/** @param {import("./causeway.js").Session} session @param {{ calls: Approval[] }} paused */
async function approvalsIn(session, { calls }) {
  const all = await approvalsOf(session) ?? [];
  return calls.map((one) => all.find(sameCall(one)));
}

/** @param {History} history @param {any} agent @param {any} paused @param {Approval[]} listed @param {Record<string, any>} given */
async function resumeRun(history, agent, paused, listed, { claim = [], patience = PATIENCE, runner = { run: sdk.run }, context, ...options }) {
  const { session } = history, items = await history.items();
  if (options.stream) throw new sdk.UserError("resume cannot stream");
  if (paused.hasContext && context === undefined) throw new sdk.UserError("the paused run had a context, which is not stored: give it to resume");
  const close = async (approvals, endOf) => {
    for (const approval of approvals.filter(({ outcome }) => !outcome)) await conclude(session, approval, endOf(approval));
  };
  if (listed.every((one) => hasResult(items, one))) return close(listed, asDecided); // its program has yet to store the outcomes, or has died
  let state;
  try {
    state = await stateOf(agent, paused, items, listed, context);
  } catch (error) {
    if (!(error instanceof Unresumable)) throw error;
    return close(listed, () => ({ state: "dropped" }));
  }
  const held = await claimDecided(session, listed.at(-1), { strict: listed.some((one) => !isRefused(one) && claim.includes(one.tool)), patience });
  if (!held) return undefined;
  let result, approvals = listed;
  try {
    approvals = await approvalsIn(session, paused); // another site's decision may have come meanwhile
    state = await stateOf(agent, paused, items, approvals, context);
    for (const interruption of state.getInterruptions()) {
      const approval = approvals.find(({ call }) => call === callOf(interruption.rawItem));
      if (isRefused(approval)) state.reject(interruption, { message: refusalOf(approval.decision) });
      else if (held.begun || approval.outcome) state.reject(interruption, { message: UNKNOWN });
      else if (approval.decision.verdict === "change" && interruption.rawItem.type !== "function_call") state.reject(interruption, { message: UNSUPPORTED });
      else state.approve(interruption);
    }
    if (held.begun) await close(approvals, (one) => ({ state: isRefused(one) ? "refused" : "ran" }));
    else await showChanges(session, items, approvals);
    result = await runner.run(agent, state, { ...options, callModelInputFilter: async (call) => {
      await close(approvals, asDecided); // the tools have run, whatever becomes of the model's call
      approvals = [];
      if (takenOver(await session.document({ missing: "mark" }))) throw new Silenced();
      return (options.callModelInputFilter ?? runner.config?.callModelInputFilter)?.(call) ?? call.modelData;
    } });
  } catch (error) {
    const silenced = error instanceof Silenced || error.code === "taken_over";
    await session.complete(held.tool, silenced ? "handled" : "failed", !silenced);
    if (silenced) return undefined;
    throw error;
  }
  await close(approvals, asDecided);
  await session.complete(held.tool, "handled");
  await pause(history, result);
  return result;
}

/**
 * Has later runs read changed calls with the arguments that were run. The messages keep the proposed ones.
 * @param {import("./causeway.js").Session} session @param {{ id: string, item: any }[]} items @param {Approval[]} approvals
 */
async function showChanges(session, items, approvals) {
  for (const approval of approvals.filter(({ decision }) => decision?.verdict === "change")) {
    const isStored = items.some(({ id, item }) => id === approval.message && item.type === "function_call" && item.callId === approval.call);
    if (isStored) await editMetadata(session, approval.message, { changed_arguments: JSON.stringify(allowedArguments(approval)) });
  }
}

/**
 * The paused state, with the session's items and the arguments that staff have changed.
 * @param {any} agent @param {any} paused @param {{ id: string, item: any }[]} items @param {Approval[]} approvals @param {unknown} context
 */
function stateOf(agent, paused, items, approvals, context) {
  const stored = byReference(items);
  const restore = (value) => {
    if (value.$stored && !stored.has(value.$stored)) throw new Unresumable();
    const item = value.$stored ? { ...stored.get(value.$stored), id: value.id } : value;
    const isAsked = (one) => one.call === item.callId && (!value.$stored || value.$stored.startsWith(`${one.message} `));
    const approval = item.type === "function_call" && approvals.find(isAsked);
    if (approval && approval.decision?.verdict === "change") return { ...item, arguments: JSON.stringify(allowedArguments(approval)) };
    return value.$stored ? item : undefined;
  };
  const text = JSON.stringify(mapStates(paused.state, (one) => mapObjects(one, restore)));
  if (context === undefined) return sdk.RunState.fromString(agent, text);
  return sdk.RunState.fromStringWithContext(agent, text, context instanceof sdk.RunContext ? context : new sdk.RunContext(context));
}
