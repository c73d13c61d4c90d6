// Gives a run the files that its messages name, and takes them out again before a checkpoint is stored.
//
// A message with such files lists the stored parts in additional_kwargs, by a digest of what took their place. So the way
// back needs no memory, and also works for a copy of the message.

import { digest } from "../adapter.js";
import { noteFor, storedFile } from "../file-parts.js";
import { isMessage, isObject, withId } from "./messages.js";

/** @typedef {import("./messages.js").Message} Message */

const STORED = "causeway_files"; // the key of additional_kwargs
const DEEPEST = 7; // levels at which messages are looked for

/** @param {unknown} part */
const digestOf = (part) => digest(JSON.stringify(part));

/**
 * Changes the messages in a value that was just decoded. Only a user's files are shown, as in the model view.
 * @param {import("./link.js").Link} link @param {unknown} value
 */
export async function insertFiles(link, value) {
  /** @type {Set<any>} */
  const found = new Set();
  mapMessages(value, (message) => {
    if (Array.isArray(message.content) && message.content.some(storedFile)) found.add(message);
    return message;
  });
  if (!found.size) return;
  const asked = [...found].filter(({ type }) => type === "human").flatMap(({ content }) => content.map(storedFile).filter(Boolean));
  const parts = await link.partsFor(asked);
  for (const message of found) {
    const listed = [];
    const content = message.content.map((/** @type {any} */ part) => {
      const file = storedFile(part);
      if (!file) return part;
      const shown = message.type === "human" ? parts.shift() : noteFor(file, `id ${file.id}`);
      listed.push({ shown: digestOf(shown), part });
      return shown;
    });
    setFields(message, { content, additional_kwargs: { ...message.additional_kwargs, [STORED]: listed } });
  }
}

/**
 * Undoes insertFiles in a copy. What has no such files is not copied.
 * @type {<T>(value: T) => T}
 */
export const withoutFiles = (value) => mapMessages(value, asStored);

/** @param {Message} message */
function asStored(message) {
  const { [STORED]: listed, ...others } = message.additional_kwargs ?? {};
  if (!Array.isArray(listed)) return message;
  const unused = listed.filter((one) => storedFile(one?.part));
  const stored = (/** @type {unknown} */ part) => {
    const own = digestOf(part), at = unused.findIndex(({ shown }) => shown === own);
    return at < 0 ? part : unused.splice(at, 1)[0].part;
  };
  const content = Array.isArray(message.content) ? message.content.map(stored) : message.content;
  return setFields(withId(message, message.id), { content, additional_kwargs: others });
}

/**
 * LangChain serializes lc_kwargs, so those change too.
 * @param {Message} message @param {Record<string, unknown>} fields
 */
export const setFields = (message, fields) => Object.assign(message, fields, { lc_kwargs: { ...message.lc_kwargs, ...fields } });

/**
 * The value with each message changed, or the very same value if no message has changed.
 * @param {any} value @param {(message: Message) => Message} change
 * @returns {any}
 */
export function mapMessages(value, change, depth = 0) {
  if (!value || typeof value !== "object" || depth > DEEPEST) return value;
  if (isMessage(value)) return change(value);
  if (Array.isArray(value)) {
    const mapped = value.map((one) => mapMessages(one, change, depth + 1));
    return mapped.some((one, i) => !Object.is(one, value[i])) ? mapped : value;
  }
  if (!isObject(value) && !["Send", "DeltaSnapshot"].includes(value.lg_name)) return value;
  const changed = Object.entries(value).map(([key, one]) => [key, mapMessages(one, change, depth + 1)]).filter(([key, one]) => !Object.is(one, value[key]));
  return changed.length ? Object.assign(Object.create(Object.getPrototypeOf(value)), value, Object.fromEntries(changed)) : value;
}
