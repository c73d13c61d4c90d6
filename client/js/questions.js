// Decides which messages wait for an answer. It does no IO, and is no part of what the package offers.
// ../testdata/serving.json holds the clients of all languages to the same rules.

import { digest } from "./adapter.js";

const PREFIX = "answer-to-";
const MOST_ID = 128;

/** The id that every agent gives to the answer to a question. */
export const answerId = (question) => PREFIX + ((PREFIX + question).length <= MOST_ID ? question : digest(question));

/** The questions without an answer, in the order of the messages. `unsynced` is from unsyncedAtReply. */
export function openQuestions(messages, unsynced = []) {
  const ids = new Set(messages.map(({ id }) => id));
  // A reply whose id names no question answers all its ancestors.
  const answered = ancestors(messages, (one) => isReply(one) && !isHumanReply(one) && !one.id.startsWith(PREFIX));
  return unseenByStaff(messages, unsynced).filter(isQuestion).filter(({ id }) => !ids.has(answerId(id)) && !answered.has(id));
}

/** The messages that no person has replied to. The last reply covers the earlier ones that it has not missed. */
export function unseenByStaff(messages, unsynced) {
  const last = lastHumanReply(messages), missed = missedByReply(messages, unsynced);
  if (!last) return messages;
  const aboveLast = ancestors(messages, (one) => one === last);
  const aboveOthers = ancestors(messages, (one) => one !== last && isHumanReply(one));
  const covered = ({ id, at }) => !missed.has(id) && (aboveLast.has(id) || Date.parse(at) < Date.parse(last.at));
  return messages.filter((one) => !aboveOthers.has(one.id) && !covered(one));
}

/**
 * The ids of the earlier messages that the last reply of a person had not seen. Its node lacked them, or they are behind the
 * message that the reply names as the last one on the person's page.
 */
export function missedByReply(messages, unsynced) {
  const last = lastHumanReply(messages);
  if (!last) return new Set();
  const saw = messages.findIndex(({ id }) => id === last.metadata.saw);
  const behind = saw < 0 ? [] : messages.slice(saw + 1, messages.indexOf(last));
  const missed = [...behind, ...messages.filter(({ id }) => unsynced.includes(id))];
  return new Set(missed.filter(({ at }) => Date.parse(at) <= Date.parse(last.at)).map(({ id }) => id));
}

/** The latest reply of a person, or undefined. */
export const lastHumanReply = (messages) => messages.filter(isHumanReply).toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at)).at(-1);

/** Whether some message does not reply to the one before it. Only then can two messages be concurrent. */
export const hasBranches = (messages) => messages.slice(1).some(({ parent }, i) => parent !== messages[i].id);

/** The ids of the messages above those that match. */
function ancestors(messages, matches) {
  const above = new Set();
  for (const one of messages.toReversed()) if (above.has(one.id) || matches(one)) above.add(one.parent);
  return above;
}

const isHumanReply = (message) => message.metadata?.human === true && isReply(message);

/** The last message that descends from the question. Behind that message, an answer replaces no tool call. */
export function parentFor(question, messages) {
  const family = new Set([question]);
  for (const { id, parent } of messages) if (family.has(parent)) family.add(id);
  return [...family].at(-1);
}

/** Whether a change may give an agent work ("opens"), or may end the work that an agent has ("closes"). */
export function effect({ type, message = undefined, context = undefined, labels = undefined }) {
  const role = type === "message" && message.role;
  if (role === "user" || type === "transition") return "opens";
  if (type === "context" && ["takeovers", "causeway_unanswered"].some((key) => context?.[key] !== undefined)) return "opens";
  if (type === "labels" && ["waiting.failed", "waiting.handoff", "waiting.approval"].some((key) => labels?.[key] !== undefined)) return "opens";
  return role === "assistant" || ["complete", "redact", "clear", "erase", "expire"].includes(type) ? "closes" : "";
}

/** A model answers what was written through the OpenAI endpoint. */
const viaOpenAI = (id, metadata) => id.startsWith("msg_cw") && metadata?.via === "openai";

const isQuestion = ({ id, role, redacted, content, metadata }) =>
  role === "user" && !redacted && !hasToolPart(content) && !bySaver(metadata) && !viaOpenAI(id, metadata);

/** Whether this is an empty message in which the OpenAI endpoint keeps the status of a response. */
export const isClosing = (message) => /^(resp|run)_cw[a-z0-9]{16}$/.test(message.id);

/** Whether a LangGraph saver appended the message with this metadata. The saver sets "foreign" when it edits another program's. */
export function bySaver(metadata) {
  const extras = metadata?.langchain;
  return Boolean(extras) && typeof extras === "object" && !Array.isArray(extras) && extras.foreign !== true;
}

export const isReply = ({ role, redacted, content, tool_calls: calls }) =>
  role === "assistant" && (redacted || (content ?? "").length !== 0) && !calls?.length && !hasToolPart(content);

/** Anthropic's form has tool calls and their results inside the content. */
const hasToolPart = (content) => Array.isArray(content) && content.some((part) => ["tool_use", "tool_result"].includes(part?.type));
