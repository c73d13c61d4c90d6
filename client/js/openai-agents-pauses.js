// Stores the runs of the Agents SDK that wait for approvals, and resumes them: see docs/integrate/openai-agents.md.
//
// The RunState is in the metadata of the last calling message, which a customer's token cannot edit. The state refers to
// the items of the session and holds no copies, so that a redaction leaves no words in it.

import { isDeepStrictEqual } from "node:util";
import * as sdk from "@openai/agents-core"; // a program that pauses no run needs none of these names
import { codeOf } from "./adapter.js";
import { allowedArguments, approvalsOf, record, sameCall } from "./approvals.js";
import { Attempt, NOT_APPLICABLE, RUN_FAILED, isCutShort } from "./attempt.js";
import { takenOver } from "./causeway.js";
import { close } from "./gate.js";
import { cover, withGate } from "./openai-agents-gate.js";
import { checkWithin } from "./within.js";

/** @typedef {import("./causeway.js").Approval} Approval */

/**
 * @typedef {object} History
 * @property {import("./causeway.js").Session} session
 * @property {() => Promise<{ id: string, item: any, paused?: any }[]>} items each with the id of its message
 * @property {(value: any) => string} canonical
 */

const SAME_ID = "Two calls of the run have this id, so the decision cannot be tied to one. Drop the approval.";

class Silenced extends Error {} // a person has taken over

/** @param {{ callId?: string, id?: string }} item */
const callOf = ({ callId, id }) => callId ?? id;
const isCall = ({ type }) => /_call$/.test(type);
/** A call of an agent as a tool is not stored, but may have the id of a stored call. */
const makes = (item, { call, tool }) => isCall(item) && callOf(item) === call && tool.endsWith(item.name ?? "");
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
 * @param {History} history @param {any} result @param {{ within?: number }} options
 * @returns {Promise<Approval[]>}
 */
export async function pause(history, result, { within }) {
  checkWithin(within);
  await result.completed; // of a streamed run
  const open = Object.keys(result.runContext.toJSON().approvals).length ? await approvalsOf(history.session, true) ?? [] : [];
  for (const approval of open.filter(({ granted }) => !granted)) {
    const approved = result.runContext.isToolApproved({ toolName: approval.tool, callId: approval.call });
    if (approved === undefined || resultOf(await history.items(), approval) === undefined) continue;
    await record(history.session, approval, { given: { verdict: approved ? "approve" : "refuse" }, state: approved ? "handed" : "refused" });
  }
  return store(history, result, within);
}

/** @param {History} history @param {any} result @param {number} [within] */
async function store(history, result, within) {
  const { session, canonical } = history, { interruptions = [] } = result;
  if (!interruptions.length) return [];
  const items = await history.items(), calls = items.filter(({ item }) => isCall(item));
  if (!calls.length) throw new sdk.UserError("the session lacks the call that needs an approval: give this session to the run");
  // The session may have the calls of other paused runs, whose messages hold those runs.
  const last = calls.findLast(({ item }) => result.newItems.some(({ rawItem }) => callOf(rawItem) === callOf(item))) ?? calls.at(-1);
  const asked = interruptions.map((one) => {
    const named = { call: callOf(one.rawItem), tool: one.name };
    const own = calls.findLast(({ id, item }) => makes(item, named) && !resultOf(items, { ...named, message: id }));
    return { ...named, message: (own ?? last).id, arguments: argumentsOf(one), within };
  });
  const references = new Map([...byReference(items)].map(([name, item]) => [canonical({ ...item, id: undefined }), name]));
  const refer = (value) => {
    const $stored = isItem(value) && references.get(canonical({ ...value, id: undefined }));
    return $stored ? { $stored, id: value.id } : undefined;
  };
  const json = JSON.parse(result.state.toString()), hasContext = Object.keys(json.context.context ?? {}).length > 0;
  const state = mapStates(json, (one) => mapObjects({ ...one, context: { ...one.context, context: {} } }, refer));
  await editMetadata(session, asked.at(-1).message, { paused: { state, hasContext, within, calls: asked.map(({ call, message }) => ({ call, message })) } });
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

/**
 * The stored result of a stored call.
 * @param {{ id: string, item: any }[]} items @param {{ call: string, tool?: string, message?: string }} approval
 */
function resultOf(items, { call, tool = "", message }) {
  const at = items.findIndex(({ id, item }) => id === message && makes(item, { call, tool }));
  const next = at < 0 ? undefined : items.slice(at + 1).find(({ item }) => item.callId === call)?.item;
  return next && !isCall(next) ? next : undefined;
}

/**
 * Whether all calls of a turn have results, up to the message that holds a paused run.
 * @param {{ id: string, item: any }[]} items @param {string} holder
 */
function isAnswered(items, holder) {
  const end = items.findLastIndex(({ id }) => id === holder), start = items.findLastIndex(({ item }, at) => at < end && item.role === "user");
  const calls = items.slice(start + 1, end + 1).filter(({ item }) => isCall(item) && item.callId);
  return calls.at(-1)?.id === holder && calls.every(({ id, item }) => resultOf(items, { call: item.callId, tool: item.name, message: id }));
}

/**
 * Goes on with the oldest paused run whose approvals are all decided or closed.
 * @param {History} history @param {any} agent @param {Record<string, any>} options those of the run, and of ResumeOptions
 */
export async function resume(history, agent, options) {
  checkWithin(options.within);
  const { session } = history, all = await approvalsOf(session) ?? [];
  const due = all.filter((one) => (one.outcome ? isCutShort([one]) : one.decision));
  const items = due.length ? await history.items() : [];
  for (const id of new Set(due.map(({ message }) => message))) {
    if (!items.some((one) => one.id === id)) await dropOrphans(session, due.filter(({ message, outcome }) => message === id && !outcome));
  }
  for (const [holder, paused] of new Map(items.filter((one) => one.paused).map((one) => [one.id, one.paused]))) {
    const approvals = paused.calls.map((one) => all.find(sameCall(one)));
    const asked = approvals.filter(Boolean);
    if (!asked.length || !asked.every((one) => one.decision || one.outcome)) continue;
    if (asked.length < approvals.length && await askForRest(session, agent, { paused, asked, items }, options.context)) continue;
    const isOpen = asked.some(({ outcome }) => !outcome);
    if (!isOpen && (!isCutShort(asked) || isAnswered(items, holder) || asked.some((one) => resultOf(items, one)))) continue;
    const result = await resumeRun(history, agent, { holder, paused, approvals: asked, items }, options);
    if (result) return result;
  }
  return null;
}

/**
 * Asks for the approvals that `pause` has not stored, because its program may have died. It returns false if the run's messages are gone.
 * @param {import("./causeway.js").Session} session @param {any} agent
 * @param {{ paused: any, asked: Approval[], items: { id: string, item: any }[] }} run @param {unknown} context
 */
async function askForRest(session, agent, { paused, asked, items }, context) {
  const state = await stateOf(agent, paused, items, [], context);
  for (const { call, message } of state ? paused.calls.filter((one) => !asked.some(sameCall(one))) : []) {
    const interruption = state.getInterruptions().find(({ rawItem }) => callOf(rawItem) === call);
    await session.askApproval(call, { tool: interruption.name, arguments: argumentsOf(interruption), message, within: paused.within });
  }
  return Boolean(state);
}

/**
 * Closes approvals if a compaction has removed their message, and the run's state with it.
 * @param {import("./causeway.js").Session} session @param {Approval[]} approvals
 */
async function dropOrphans(session, approvals) {
  for (const approval of approvals.filter(({ message }) => message)) {
    await session.message(approval.message).catch((error) => {
      if (codeOf(error) !== "message_not_found") throw error;
      return close(session, approval, approval.granted ? "unknown" : "dropped");
    });
  }
}

/**
 * @param {History} history @param {any} agent
 * @param {{ holder: string, paused: any, approvals: Approval[], items: { id: string, item: any }[] }} run
 * @param {Record<string, any>} given
 */
async function resumeRun(history, agent, { holder, paused, approvals, items }, { claim, patience, within, runner = { run: sdk.run }, context, ...options }) {
  const { session } = history, attempt = new Attempt(session, approvals, approvals, { claim, patience });
  if (options.stream) throw new sdk.UserError("resume cannot stream");
  const conclude = async () => {
    await showChanges(session, items, attempt.passages.filter(({ seen }) => seen).map(({ approval }) => approval));
    await attempt.conclude();
  };
  const answered = isAnswered(items, holder);
  for (const passage of attempt.passages) {
    const stored = resultOf(items, passage.approval);
    passage.hasResult = stored ? (stored.output?.text ?? stored.output) !== passage.refusal : answered;
  }
  let result;
  try {
    const state = answered ? undefined : await stateOf(agent, paused, items, approvals, context);
    if (!state && approvals.every(({ outcome }) => outcome)) return undefined;
    if (state && !await prepare(state, attempt)) return undefined;
    await attempt.hold({ runs: Boolean(state) });
    for (const passage of attempt.passages) {
      // A call that may have run must get its outcome from the ledger, whatever the guardrails say today.
      if (passage.approval.granted || state && !passage.tools.length && !passage.refusal) await attempt.ask(passage);
    }
    attempt.check();
    if (state) result = await runGated(session, attempt, state, (beforeModel) => runner.run(agent, state, { ...options, callModelInputFilter: async (call) => {
      await beforeModel();
      return (options.callModelInputFilter ?? runner.config?.callModelInputFilter)?.(call) ?? call.modelData;
    } }));
  } catch (error) {
    if (attempt.held && !attempt.halt && isAnswered(await history.items(), holder)) { // the tools have ended, and the model has failed
      await conclude();
      throw error;
    }
    await attempt.abandon();
    if (attempt.halt && !attempt.error) return attempt.wait();
    if (!["Problem", "Unavailable"].includes(error.name)) await noteFailure(attempt, error);
    throw error;
  }
  await attempt.release(true);
  if (result) await store(history, result, within);
  await conclude();
  return result;
}

/**
 * Puts the gate into the approved tools. It returns false, and stores why, if a decision cannot be applied.
 * @param {any} state @param {Attempt} attempt
 */
async function prepare(state, attempt) {
  const interruptions = state.getInterruptions();
  let ready = true;
  for (const interruption of interruptions) {
    const call = callOf(interruption.rawItem), passage = attempt.find(call);
    if (passage.refusal) continue;
    const isShared = interruptions.filter(({ rawItem }) => callOf(rawItem) === call).length > 1;
    if (isShared || !isDeepStrictEqual([interruption.name, argumentsOf(interruption)], [passage.approval.tool, allowedArguments(passage.approval)])) {
      await attempt.fail(passage, isShared ? SAME_ID : NOT_APPLICABLE);
      ready = false;
    } else {
      cover(passage, interruption);
    }
  }
  return ready;
}

/**
 * Gives the decisions to the SDK, and runs it. During a takeover it stops before the model, and gives nothing.
 * @param {import("./causeway.js").Session} session @param {Attempt} attempt @param {any} state
 * @param {(beforeModel: () => Promise<void>) => Promise<any>} run
 */
async function runGated(session, attempt, state, run) {
  for (const interruption of state.getInterruptions()) {
    const { refusal } = attempt.find(callOf(interruption.rawItem));
    if (refusal) state.reject(interruption, { message: refusal });
    else state.approve(interruption);
  }
  try {
    return await withGate(attempt, () => run(async () => {
      attempt.check();
      if (takenOver(await session.document({ missing: "mark" }))) throw new Silenced();
    }));
  } catch (error) {
    if (error instanceof Silenced || error.code === "taken_over") return undefined;
    throw error;
  }
}

/**
 * Stores why approved calls have not reached their tools. A call whose guardrail has ended the run is dropped.
 * @param {Attempt} attempt @param {any} error
 */
async function noteFailure(attempt, error) {
  const cause = error.error ?? error, tripped = cause instanceof sdk.ToolInputGuardrailTripwireTriggered && cause.result.guardrail.name;
  for (const passage of attempt.passages.filter(({ stage, refusal }) => stage === "outside" && !refusal)) {
    await attempt.fail(passage, RUN_FAILED); // by which serve knows a dropped call's run as unfinished
    if (passage.tools.some(({ inputGuardrails }) => inputGuardrails.some(({ name }) => name === tripped))) await close(attempt.session, passage.approval, "dropped");
  }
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
 * The paused state, with the session's items and the arguments that staff have changed. It gives nothing if a message of
 * the run was redacted or replaced.
 * @param {any} agent @param {any} paused @param {{ id: string, item: any }[]} items @param {Approval[]} approvals @param {unknown} context
 */
function stateOf(agent, paused, items, approvals, context) {
  const stored = byReference(items);
  let isWhole = true;
  const restore = (value) => {
    if (value.$stored && !stored.has(value.$stored)) isWhole = false;
    const item = value.$stored ? { ...stored.get(value.$stored), id: value.id } : value;
    const isAsked = (one) => makes(item, one) && (!value.$stored || value.$stored.startsWith(`${one.message} `));
    const approval = item.type === "function_call" && approvals.find(isAsked);
    if (approval && approval.decision?.verdict === "change") return { ...item, arguments: JSON.stringify(allowedArguments(approval)) };
    return value.$stored ? item : undefined;
  };
  const text = JSON.stringify(mapStates(paused.state, (one) => mapObjects(one, restore)));
  if (!isWhole) return undefined;
  if (paused.hasContext && context === undefined) throw new sdk.UserError("the paused run had a context, which is not stored: give it to resume");
  if (context === undefined) return sdk.RunState.fromString(agent, text);
  return sdk.RunState.fromStringWithContext(agent, text, context instanceof sdk.RunContext ? context : new sdk.RunContext(context));
}
