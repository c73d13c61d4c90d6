// Marks the pinned messages of a state during a run, so that the node's OpenAI endpoint keeps them in a short history.
// LangChain sends a message's name to the model's server, and the endpoint takes this name away.

import { mapMessages, setFields } from "./attachments.js";
import { nameOf, withId } from "./messages.js";

const PINNED = "causeway-pinned";

/**
 * Changes the messages in a value that was just decoded.
 * @param {import("./conversation.js").Conversation} conversation @param {unknown} value
 */
export function markPins(conversation, value) {
  mapMessages(value, (message) => {
    const isPinned = message.id && conversation.lines.get(nameOf(message.id))?.stored.metadata?.pinned === true;
    return isPinned && !message.name ? setFields(message, { name: PINNED }) : message;
  });
}

/**
 * Undoes markPins in a copy. What has no mark is not copied.
 * @type {<T>(value: T) => T}
 */
export const withoutPinMarks = (value) =>
  mapMessages(value, (message) => (message.name === PINNED ? setFields(withId(message, message.id), { name: undefined }) : message));
