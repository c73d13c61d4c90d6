// Decides what to record about the approvals that a run has left behind. It does no IO.
//
// Only the gate's claim shows that a call ran. A checkpoint shows no more than that the program got the decision.

import { isDeepStrictEqual } from "node:util";
import { allowedArguments, isRefused } from "../approvals.js";
import { decisionOf } from "./answers.js";
import { hasEnded } from "./approvals.js";
import { isAbout, requestsOf, resumedWith } from "./asks.js";
import { hasList, messagesOf, paused, upTo } from "./pauses.js";

/** @typedef {import("./asks.js").Ask} Ask */
/** @typedef {import("./asks.js").Asked} Asked */
/** @typedef {import("./archive.js").Entry} Entry */
/** @typedef {import("./reader.js").Reader} Reader */
/** @typedef {import("../approvals.js").Given} Given */
/** @typedef {"ran" | "unknown" | "handed" | "refused" | "dropped"} State */
/** @typedef {{ approval: Asked["approval"], given?: Given, state?: State, arguments?: any }} Closing what a record lacks */

/**
 * @param {Reader} reader
 * @param {Asked[]} asks those of the latest checkpoint and its ancestors
 * @param {Map<Ask, State>} claimed what their claims show
 */
export async function closings(reader, asks, claimed) {
  const [head] = reader.thread.heads(""), earlier = upTo(reader, head), ended = await hasEnded(reader, head);
  const pending = (await Promise.all(paused(reader).map((entry) => requestsOf(reader, entry)))).flat().map(({ ask }) => ask.key);
  const awaitsClaim = !pending.length && reader.thread.archive.interrupts(head).length > 0; // the gate has paused without a question
  /** @type {Closing[]} */
  const found = [];
  for (const { ask, approval } of asks.filter((one) => !one.approval.outcome && !pending.includes(one.ask.key))) {
    const later = await runAfter(reader, ask, earlier), said = await resumedWith(reader, ask), answered = await answeredIn(reader, ask, later);
    const given = approval.decision ? undefined : givenFor({ ask, approval }, said, answered?.args);
    const state = stateOf({ ask, approval }, given, claimed.get(ask) ?? (said.length && ask.form !== "gate" ? "handed" : "dropped"));
    const goesOn = !ended && (head.id === ask.checkpoint || later.includes(head));
    if (goesOn && (ask.toolCall || awaitsClaim) && !answered && state !== "ran") { // the call may still run
      found.push({ approval, given: given ?? (said.length ? { verdict: "approve" } : undefined) });
      continue;
    }
    const last = asks.findLast((one) => one.ask === ask || one.ask.toolCall && isAbout(one.ask, ask.caller, ask.toolCall));
    const args = given?.verdict === "change" ? given.arguments : allowedArguments(last.approval);
    found.push({ approval, given, state, arguments: ["ran", "handed"].includes(state) ? args : undefined });
  }
  return found;
}

/** @param {Asked} asked @param {Given | undefined} given @param {State} seen @returns {State} */
function stateOf({ ask, approval }, given, seen) {
  if (given?.verdict === "refuse") return ask.form === "plain" && ask.toolCall ? "handed" : "refused"; // only the middleware is known to heed a program's refusal
  return isRefused(approval) && !["ran", "unknown"].includes(seen) ? "refused" : seen;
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
 * The decision of a program that has resumed the run itself.
 * @param {Asked} asked @param {unknown[]} said @param {any} args of the call, in the state that has its result
 * @returns {Given | undefined}
 */
function givenFor({ ask, approval }, said, args) {
  const given = decisionOf(said[0], ask);
  if (ask.form !== "plain" || given && given.verdict !== "approve") return given;
  if (args && !isDeepStrictEqual(args, approval.arguments)) return { verdict: "change", arguments: args };
  return isDeepStrictEqual(said, [approval.arguments]) ? { verdict: "approve" } : given;
}

/**
 * An ask's call, if a state has its result. The arguments are left out unless the checkpoint has them.
 * @param {Reader} reader @param {Ask} ask @param {Entry[]} later
 */
async function answeredIn(reader, ask, later) {
  for (const entry of ask.toolCall ? later : []) {
    const messages = await messagesOf(reader, entry), callIn = (message) => message.tool_calls?.find(({ id }) => isAbout(ask, message.id ?? "", id));
    const at = messages.findLastIndex(callIn);
    if (at >= 0 && messages.slice(at).some((one) => one.tool_call_id === ask.toolCall)) return { args: hasList(reader, entry) && callIn(messages[at]).args };
  }
  return undefined;
}
