// Tells an older copy of a chat from news: a page that was not reloaded sends its whole list, and an answer is saved long
// after its list was read. It does no IO, and is no part of what the package offers.

import { digest, textsIn } from "./adapter.js";

const MOST_CHATS = 10_000; // of which a client remembers something
// The states of a tool call, each later than those before it. What a tool really gave counts for more than a denial.
const STATES = ["input-streaming", "input-available", "approval-requested", "approval-responded", "output-denied", "preliminary",
  "output-error", "output-available"];

const stageOf = ({ state, preliminary }) => STATES.indexOf(state === "output-available" && preliminary ? "preliminary" : state);
export const hasResult = (call) => stageOf(call) >= STATES.indexOf("output-denied");

/** The tool calls among parts, by a key. Some providers use an id again in each step. */
export function callsIn(parts) {
  const calls = new Map(), counts = new Map();
  for (const part of Array.isArray(parts) ? parts : []) {
    if (!part?.toolCallId) continue;
    counts.set(part.toolCallId, (counts.get(part.toolCallId) ?? 0) + 1);
    calls.set(`${counts.get(part.toolCallId)} ${part.toolCallId}`, part);
  }
  return calls;
}

/** Whether parts are an older copy of the stored ones: a call is at an earlier state, or a result or what follows it is missing. */
export function isOlder(parts, stored) {
  const given = callsIn(parts), known = [...callsIn(stored)];
  if (known.some(([key, call]) => given.has(key) && stageOf(given.get(key)) < stageOf(call))) return true;
  const results = known.filter(([, call]) => hasResult(call)).map(([key]) => key);
  if (results.some((key) => !given.has(key)) && known.some(([key]) => given.has(key))) return true;
  return results.length > 0 && parts.length < stored.length && parts.every((part, i) => begins(part, stored[i]));
}

const begins = (part, whole) =>
  part.type === whole.type && part.toolCallId === whole.toolCallId && (whole.text ?? "").startsWith(part.text ?? "");

/** The stored parts, with the tool calls that have got further in an older copy, or that only this copy has. */
export function withCallsOf(older, stored) {
  const known = callsIn(stored), parts = [...stored];
  for (const [key, call] of callsIn(older)) {
    if (!known.has(key)) parts.push(call);
    else if (stageOf(call) > stageOf(known.get(key))) parts[stored.indexOf(known.get(key))] = call;
  }
  return parts;
}

/** Whether another site may have got further with a message than the edit that a node shows. */
export const mayLag = ({ edited_at: edited, content }) =>
  Boolean(edited) && [...callsIn(content).values()].some((call) => stageOf(call) < STATES.length - 1);

/** A message with its tool calls as far as any site has got. Of concurrent edits a node shows the later one, and lists the others. */
export function furthest(message, conflicts) {
  const others = conflicts.find(({ kind, path }) => kind === "message" && path === message.id)?.others ?? [];
  const content = others.map(({ value }) => value).filter(Array.isArray)
    .reduce((shown, other) => (isOlder(shown, other) ? withCallsOf(shown, other) : shown), message.content);
  return { ...message, content };
}

const isAnswer = ({ role }) => role === "assistant";
const isQuestion = ({ role }) => role === "user";

/** Stands for the first question of a list, and keeps none of its words. */
function signOf(messages) {
  const first = messages.find(isQuestion);
  return first && digest(JSON.stringify([first.id, textsIn(first.parts)]));
}

/** What was seen of the chats that were used last. A new process has seen nothing, and goes by the list alone. */
class Seen {
  #chats = new Map(); // the least recently used first

  #of(id) {
    const chat = this.#chats.get(id) ?? { questions: new Set(), loaded: false };
    this.#chats.delete(id);
    this.#chats.set(id, chat);
    if (this.#chats.size > MOST_CHATS) this.#chats.delete(this.#chats.keys().next().value);
    return chat;
  }

  /** Notes the messages that a chat holds. */
  holds(id, messages) {
    const chat = this.#of(id), sign = signOf(messages);
    if (sign) chat.questions.add(sign);
  }

  /** Notes what the program was given. */
  loaded(id, messages) {
    this.holds(id, messages);
    this.#of(id).loaded = true;
  }

  /**
   * Whether a list that has none of the stored messages belongs to an earlier conversation, if the chat was erased.
   * begun says that a new conversation is stored already.
   */
  isOfEarlier(id, messages, begun) {
    const { questions, loaded } = this.#of(id), first = messages.findIndex(isQuestion);
    if (first < 0) return !begun && messages.some(isAnswer);
    if (questions.has(signOf(messages))) return true;
    const answer = messages.findIndex((message, at) => at > first && isAnswer(message));
    if (answer < 0) return false;
    return messages.slice(answer).some(isQuestion) || (begun && !loaded);
  }
}

const seenBy = new WeakMap();

/** What the stores of a client have seen. Programs may make a store for each request. */
export function seenOf(client) {
  if (!seenBy.has(client)) seenBy.set(client, new Seen());
  return seenBy.get(client);
}
