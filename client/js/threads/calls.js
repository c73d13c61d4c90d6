// Gives each tool call of a state one true result. It does no IO; client/testdata/threads.json has the cases.
//
// What this module adds is never stored. Each read derives it anew, so a result that arrives later takes its place.

import { ToolMessage } from "@langchain/core/messages";
import { isOutput } from "./items.js";
import { SEVERAL, fromStored, isMessage, nameOf } from "./messages.js";
import { isAnswer } from "./publishing.js";

/** @typedef {import("./conversation.js").Conversation} Conversation */

const STAND_IN = "no-result-"; // begins the id of a message that stands in for a result
export const NO_RESULT = "This call has no result: it was interrupted, or its result was removed. It may have taken effect.";

/** @param {any} value */
const isResult = (value) => isMessage(value) && value.type === "tool";

/** @param {any} value */
export const isStandIn = (value) => isResult(value) && Boolean(value.id?.startsWith(STAND_IN));

/**
 * Takes a checkpoint's own copies of redacted messages out of a list. The answer to the checkpoint's turn has another id
 * there. So if that is redacted, the answers go that are only there.
 * @param {any} value
 * @param {Conversation} conversation
 * @param {string} [turn]
 */
export function unredacted(value, { lines }, turn) {
  const stays = (one) => !isMessage(one) || !one.id || !lines.get(!lines.has(nameOf(one.id)) && isAnswer(one) ? turn : nameOf(one.id))?.stored.redacted;
  return Array.isArray(value) ? value.filter(stays) : stays(value) ? value : [];
}

/**
 * The messages of a list that have a stand-in among the results of their calls.
 * @param {any[]} messages
 */
export const withStandIns = (messages) =>
  messages.flatMap((one, at) => (isStandIn(one) ? [nameOf(messages.slice(0, at).findLast((other) => !isResult(other))?.id ?? "")] : []));

/**
 * The message at the end of a list whose tool calls do not all have a result yet.
 * @param {any[]} messages
 */
export function openCaller(messages) {
  const at = messages.findLastIndex((one) => !isResult(one)), caller = messages[at];
  const answered = new Set(messages.slice(at + 1).map(({ tool_call_id: id }) => id));
  return isMessage(caller) && caller.id && caller.tool_calls?.some(({ id }) => !answered.has(id)) ? nameOf(caller.id) : undefined;
}

/**
 * Leaves out the results of redacted calls. Stand-ins replace redacted results, and those that the calls of the closed messages lack.
 * Calls in items count as closed, because no run of the graph waits for them.
 * @param {any[]} messages
 * @param {Conversation} conversation
 * @param {Set<string>} given the closed messages
 */
export function paired(messages, conversation, given) {
  const redacted = [...conversation.lines.values()].map(({ stored }) => stored).filter((stored) => stored.redacted);
  const inItems = [...conversation.lines.values()].filter(({ calls, stored }) => calls.length || isOutput(stored)).map(({ stored }) => stored.id);
  if (!redacted.length && !given.size && !inItems.length) return messages;
  const closed = new Set([...given, ...inItems, ...redacted.filter(({ role }) => role === "tool").map(({ id }) => conversation.caller(id))]);
  const found = [], gone = new Set(redacted.map(({ id }) => id));
  let asked = []; // the last calls
  let waiting = new Set(); // those that get a stand-in, while they lack a result
  const lacksCall = ({ id, tool_call_id: call }) => // the parent of an item need not be its call
    (isOutput(conversation.lines.get(id)?.stored ?? {}) ? !asked.includes(call) : gone.has(conversation.caller(nameOf(id ?? ""))));
  for (const message of [...unredacted(messages, conversation), undefined]) {
    if (!isResult(message)) {
      for (const id of waiting) found.push(new ToolMessage({ content: NO_RESULT, id: STAND_IN + id, tool_call_id: id, status: "error" }));
      asked = isMessage(message) && message.tool_calls?.map(({ id }) => id) || [];
      waiting = new Set(asked.length && closed.has(nameOf(message.id ?? "")) ? asked : []);
    } else if (!waiting.delete(message.tool_call_id) && lacksCall(message)) continue;
    found.push(message);
  }
  return found.slice(0, -1);
}

/**
 * Puts all results into the message of a call that several sites have answered. Returns the ids of such calls.
 * @param {any[]} messages
 * @param {Conversation} conversation
 * @param {Set<string>} unplaced
 */
export function withRivals(messages, conversation, unplaced) {
  const found = [];
  for (const [call, names] of [...conversation.results().values()].flatMap((calls) => [...calls])) {
    const at = names.some((name) => unplaced.has(name)) ? messages.findIndex((one) => isResult(one) && names.includes(nameOf(one.id ?? ""))) : -1;
    if (at < 0) continue;
    const { id, name, tool_call_id } = messages[at], all = names.filter((one) => one === nameOf(id) || unplaced.has(one));
    const content = [SEVERAL, ...all.map((one, i) => `${i + 1}. ${fromStored(conversation.line(one).at()).text}`)].join("\n");
    messages[at] = new ToolMessage({ id, name, tool_call_id, content, status: "success" });
    found.push(call);
  }
  return found;
}
