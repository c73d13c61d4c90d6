// Notices that a user's message has changed since a checkpoint, which has only the message's id. It does no IO.

import { digest } from "../adapter.js";
import { fromStored } from "./messages.js";

/** @typedef {import("./conversation.js").Conversation} Conversation */

/** @param {import("./messages.js").Message} message */
const digestOf = ({ content }) => digest(JSON.stringify(content));

/**
 * A hash of what a run has read, for each user's message that was edited before.
 * @param {[string | undefined, import("./messages.js").Message][]} state ids and messages
 * @param {Conversation} conversation
 */
export function editsIn(state, { lines }) {
  const isEdited = (line) => line?.stored.role === "user" && (line.earlier.length > 0 || line.stored.edited_at);
  return Object.fromEntries(state.filter(([name]) => isEdited(lines.get(name))).map(([name, message]) => [name, digestOf(message)]));
}

/**
 * Whether this is a user's message that was edited or redacted after editsIn gave edits.
 * @param {string} name @param {Record<string, string>} edits @param {Conversation} conversation
 */
export function hasChanged(name, edits, { lines }) {
  const line = lines.get(name);
  if (line?.stored.role !== "user") return false;
  return Boolean(line.stored.redacted || line.stored.edited_at && edits[name] !== digestOf(fromStored(line.at())));
}
