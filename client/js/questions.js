// Decides which messages wait for an answer. It does no IO, and is no part of what the package offers.
// ../testdata/serving.json holds the clients of all languages to the same rules.

import { digest } from "./adapter.js";

const PREFIX = "answer-to-";
const MOST_ID = 128;

/** The id that every agent gives to the answer to a question. */
export const answerId = (question) => PREFIX + ((PREFIX + question).length <= MOST_ID ? question : digest(question));

/** The questions without an answer, in the order of the messages. */
export function openQuestions(messages) {
  const ids = new Set(messages.map(({ id }) => id)), replies = messages.filter(isReply);
  const human = lastHumanReply(replies);
  // A reply whose id names no question answers all its ancestors.
  const answered = new Set(replies.map(({ id }) => id).filter((id) => !id.startsWith(PREFIX)));
  for (const { id, parent } of messages.toReversed()) if (answered.has(id)) answered.add(parent);
  return messages.filter(isQuestion).filter(({ id, at }) => !ids.has(answerId(id)) && !answered.has(id) && Date.parse(at) >= human);
}

/** When a person last replied, or -Infinity. */
export const lastHumanReply = (messages) => Math.max(...messages.filter((one) => one.metadata?.human === true && isReply(one)).map(({ at }) => Date.parse(at)));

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
