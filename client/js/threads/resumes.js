// Decides how a paused run goes on after the decisions that its session has. It does no IO.

import { AIMessage, ToolMessage } from "@langchain/core/messages";
import { TASKS } from "@langchain/langgraph-checkpoint";
import { allowedArguments } from "../approvals.js";
import { REJECTED, middlewareAnswer, plainAnswer, stopText } from "./answers.js";
import { hasEnded } from "./approvals.js";
import { placeOf } from "./archive.js";
import { asksWith, isAbout, isAnswered, requestsOf } from "./asks.js";
import { setFields } from "./attachments.js";
import { NO_RESULT } from "./calls.js";
import { editedSince } from "./edits.js";
import { callsIn, hasList, isAnsweredInside, messagesIn, openCalls, pauseIn, paused, sendsIn, upTo } from "./pauses.js";

/** @typedef {import("./asks.js").Ask} Ask */
/** @typedef {import("./asks.js").Asked} Asked */
/** @typedef {import("./asks.js").Request} Request */
/** @typedef {import("./archive.js").Entry} Entry */
/** @typedef {import("./pauses.js").Pause} Pause */
/** @typedef {import("./reader.js").Reader} Reader */
/** @typedef {import("../causeway.js").Approval} Approval */

/**
 * @typedef {object} Policy what a turn of serve allows
 * @property {((approval: Approval) => unknown) | undefined} valueFor the user's own values for interrupts
 * @property {boolean} silenced a person has taken over, so tools run and models do not
 * @property {boolean} givesUp the last attempt tells the model of the failure
 * @property {boolean} breakpoints the graph has some, so a run that has stopped between nodes may wait for a program
 * @property {string} turn the id for the answer of a run that has none
 * @property {(nodes: string[]) => boolean} runsTools whether the node at this path may run tools
 */

/**
 * @typedef {object} Action one call of the graph
 * @property {"resume" | "continue" | "answer" | "restart" | "end" | "fail"} action
 * @property {Record<string, unknown>} [values] of a resume, by interrupt
 * @property {any[]} [results] the input that answers the open calls
 * @property {{ ask: Ask, reason: string }[]} [failures] of a resume: to store if LangGraph rejects a value
 * @property {boolean} [mayRetry] of a failure: a run without answers stops at the same interrupts, unless they are gone
 */

// The reasons of failures. Customers can read them.
const USE_GATE = "Let the tool claims ask instead, with their option approve.";
const SHARED = `The node runs several calls, so another call could take the answer to this interrupt. ${USE_GATE}`;
const UNCHANGEABLE = `The changed arguments cannot be given to the call from this interrupt. ${USE_GATE}`;
const MIXED = `This call cannot run without another one that must not run. ${USE_GATE}`;

/** @param {Request[]} requests @param {Ask} ask */
const isAmong = (requests, { key }) => requests.some(({ ask }) => ask.key === key);

/**
 * Gives nothing if no run can go on. `named` says that several branches wait. `keys` are those of the asks that are carried out.
 * @param {Reader} reader @param {Approval[]} approvals also the closed ones @param {Policy} policy
 */
export async function nextStep(reader, approvals, policy) {
  const { archive, conversation } = reader.thread, entries = paused(reader);
  for (const entry of entries) {
    const known = asksWith(reader, upTo(reader, entry), approvals).filter(({ approval }) => approval), requests = [];
    let inSubgraph = false;
    for (const request of await requestsOf(reader, entry)) {
      const { ask, pause } = request;
      if (await isAnswered(reader, ask)) continue;
      const isTaken = ask.form !== "gate" && await isAnsweredInside(reader, entry, ask.task, ask.interrupt);
      if (!isTaken) requests.push(request);
      inSubgraph ||= isTaken || Boolean(pause.entry.ns);
    }
    const open = known.filter(({ approval }) => !approval.outcome), asks = known.filter((one) => open.includes(one) || isAmong(requests, one.ask));
    const hasWork = open.length || asks.length && asks.every(({ ask }) => ask.form === "gate"); // the gate tells of an ended approval
    const decided = open.every(({ approval }) => approval.decision) && requests.every((one) => asks.some(({ ask }) => ask.key === one.ask.key));
    // A takeover stops the root graph between its nodes, but cannot stop a subgraph before its model.
    const needsModel = policy.silenced && (inSubgraph || asks.some(({ ask }) => !ask.toolCall));
    const halted = policy.breakpoints && !archive.writes(placeOf(entry)).length;
    if (!hasWork || !decided || needsModel || halted || await hasEnded(reader, entry)) continue;
    const turn = entry.turn ?? policy.turn, about = { keys: open.map(({ ask }) => ask.key), hasFailed: open.some(({ approval }) => approval.failure) };
    const action = actionOf(reader, await pauseIn(reader, entry, ""), known, requests, policy);
    return { ...action, ...about, checkpoint: entry.id, turn: conversation.lines.has(turn) ? undefined : turn, named: entries.length > 1 };
  }
  return undefined;
}

/**
 * @param {Reader} reader @param {Pause} root @param {Asked[]} asks @param {Request[]} requests @param {Policy} policy
 * @returns {Action}
 */
function actionOf(reader, root, asks, requests, policy) {
  if (policy.silenced && !root.calls.length) return { action: "end" };
  if (policy.givesUp || editedSince(reader, root.entry).length) return { action: "restart", results: [] };
  // A refusal from another site can arrive after the run has passed its interrupt. Any run would then start the call.
  const passed = asks.filter(({ ask }) => !isAmong(requests, ask)), isLate = stoppedIn(root, passed, []).length > 0;
  const answers = requests.filter(({ ask }) => ask.form !== "gate").map((one) => ({ ...one, ...answerTo(reader, one, asks, requests, policy) }));
  const failures = answers.filter(({ obstacle }) => obstacle).map(({ ask, obstacle }) => ({ ask, reason: obstacle }));
  if (failures.length) {
    const hasAnswers = failures.some((one) => one.reason === SHARED && passed.some(({ ask }) => ask.task === one.ask.task));
    return { action: "fail", failures, mayRetry: !isLate && !hasAnswers };
  }
  const groups = [...Map.groupBy(answers, ({ ask }) => ask.interrupt)].filter(([, group]) => group.every(({ value }) => value !== undefined));
  if (!isLate && groups.length) {
    const values = groups.map(([id, group]) => [id, group[0].ask.form === "batch" ? { decisions: group.map(({ value }) => value) } : group[0].value]);
    const checked = groups.flatMap(([, group]) => group).filter(({ schema }) => schema);
    return { action: "resume", values: Object.fromEntries(values), failures: checked.map(({ ask }) => ({ ask, reason: REJECTED })) };
  }
  if (!isLate && (!requests.length || requests.some(({ ask }) => ask.form === "gate"))) return { action: "continue" };
  const pauses = [root, ...requests.map(({ pause }) => pause)], stopped = new Map(pauses.flatMap((pause) => stoppedIn(pause, asks, requests)));
  const isUnrun = (ask) => !stopped.has(ask.toolCall) && pauses.some((pause) => unrun(pause).some((id) => isAbout(ask, pause.caller, id)));
  const left = asks.filter(({ ask, approval }) => approval.status === "decided" && isUnrun(ask));
  if (left.length) return { action: "fail", failures: left.map(({ ask }) => ({ ask, reason: MIXED })), mayRetry: !isLate };
  return { action: "answer", results: resultsFor(root, pauses.at(-1), stopped) };
}

/** @param {Pause} pause @returns {string[]} */
const unrun = ({ calls, results }) => calls.map(({ id }) => id).filter((id) => !results.has(id));

/**
 * The open calls that must not run, each with its text for the model. The gate stops its own calls.
 * A pending question that is tied to no call is about all calls of its task.
 * @param {Pause} pause @param {Asked[]} asks @param {Request[]} requests
 * @returns {[string, string][]}
 */
function stoppedIn(pause, asks, requests) {
  const aboutAll = requests.filter((one) => !one.ask.toolCall && one.pause === pause);
  const stopping = asks.filter(({ ask, approval }) => ask.form !== "gate" && stopText(approval));
  return unrun(pause).flatMap((id) => stopping.filter(({ ask }) => isAmong(aboutAll, ask) || isAbout(ask, pause.caller, id))
    .map(({ approval }) => /** @type {[string, string]} */ ([id, stopText(approval)])));
}

/**
 * @param {Reader} reader @param {Request} request @param {Asked[]} asks @param {Request[]} requests @param {Policy} policy
 * @returns {import("./answers.js").Answer}
 */
function answerTo(reader, request, asks, requests, { runsTools, valueFor }) {
  const { ask, pause } = request, { approval } = asks.find((one) => one.ask.key === ask.key);
  if (ask.form !== "plain") return middlewareAnswer(request, approval);
  if (approval.outcome) return {};
  // LangGraph gives a task's answers out in the order in which its calls reach an interrupt.
  if (pause.calls.length > 1 && !ask.alone && runsTools(pause.nodes)) return { obstacle: SHARED };
  if (stoppedIn(pause, asks, requests).length || ask.toolCall && stopText(approval)) return {};
  const canChange = ask.toolCall && (pause.entry.ns || hasList(reader, pause.entry));
  if (approval.decision.verdict === "change" && pause.calls.length && !canChange) return { obstacle: UNCHANGEABLE };
  return plainAnswer(request, approval, valueFor);
}

/**
 * A result for each open call. New input discards what finished tasks wrote, so it has their results too.
 * New input also ends a subgraph, so its messages go into the root graph. If the root graph waits for a tool that runs the
 * subgraph, that tool's call is answered instead.
 * @param {Pause} root @param {Pause} pause @param {Map<string, string>} stopped
 */
function resultsFor(root, pause, stopped) {
  const lifts = !root.calls.length && pause.calls.length > 0, { caller, calls } = lifts ? openCalls(pause.messages) : root;
  const isKnown = (message) => root.messages.some(({ id }) => id === message.id);
  const own = new AIMessage({ content: "", id: caller || undefined, tool_calls: calls }); // the words of a separate state are not public
  const lifted = pause.messages.some(isKnown) ? pause.messages.filter((one) => !isKnown(one)) : [own];
  const results = new Map([...root.results, ...pause.results]), isOuter = pause.entry.ns && caller !== pause.caller && unrun(root).length === 1;
  const inner = pause.calls.filter(({ id }) => stopped.has(id)).map(({ id, name }) => `Its call of ${name}: ${stopped.get(id)}`);
  const otherwise = isOuter ? ["This tool was stopped.", ...inner].join(" ") : NO_RESULT;
  const standIn = ({ id, name }, at) =>
    new ToolMessage({ content: stopped.get(id) ?? otherwise, id: `not-run-${root.entry.id}-${at}`, tool_call_id: id, name, status: "error" });
  return [...lifts ? lifted : [], ...calls.map((call, at) => results.get(call.id) ?? standIn(call, at))];
}

/**
 * Gives the calls of a paused state the arguments that people have decided. The middleware does that itself.
 * @param {Record<string, any>} values @param {Asked[]} asks
 */
export function applyChanges(values, asks) {
  for (const { ask, approval } of asks.filter((one) => ["plain", "gate"].includes(one.ask.form) && one.approval.decision?.verdict === "change")) {
    const callers = messagesIn(Object.values(values)).filter((one) => one.tool_calls?.some(({ id }) => id === ask.toolCall));
    const caller = callers.findLast((one) => isAbout(ask, one.id ?? "", ask.toolCall));
    if (!caller) continue;
    const change = (call) => (call.id === ask.toolCall ? { ...call, args: allowedArguments(approval) } : call);
    setFields(caller, { tool_calls: caller.tool_calls.map(change) });
    if (caller !== callers.at(-1)) continue; // the model has used the id again, and the sent calls are the later ones
    for (const call of sendsIn(values[TASKS]).flatMap(callsIn)) Object.assign(call, change(call));
  }
}
