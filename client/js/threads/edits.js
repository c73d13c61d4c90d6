// Notices that a message has changed since a checkpoint, which has only the message's id. It does no IO.
//
// An unfinished checkpoint has the revision of each message that was edited or redacted before its run read it. A revision
// is the time of the edit. The time of a graph's own edit is not known when its checkpoint is written, so that edit puts a
// salt into the message, and the revision is a salted hash. A redaction removes the salt, so no revision confirms a guess.

import { isDeepStrictEqual } from "node:util";
import { digest } from "../adapter.js";
import { extrasOf, fromStored, isObject } from "./messages.js";

/** @typedef {import("./conversation.js").Line} Line */

export const REDACTED = "redacted";
export const LOST = "lost"; // the revision of a message that a redaction took from a paused run before an update
export const UNREAD = "unread"; // the same for an edit
const sortKeys = (_, value) => (isObject(value) ? Object.fromEntries(Object.keys(value).sort().map((key) => [key, value[key]])) : value);

/**
 * Returns "" for a message that nobody has changed.
 * @param {import("./messages.js").Stored} stored
 * @returns {string}
 */
export function revisionOf(stored) {
  if (stored.redacted) return REDACTED;
  const salt = extrasOf(stored)?.salt;
  return salt ? digest(JSON.stringify([salt, stored.content], sortKeys)) : stored.edited_at ?? "";
}

/** @param {import("./conversation.js").Conversation} conversation */
export function revisionsIn({ lines }) {
  return new Map([...lines].map(([name, { stored }]) => /** @type {const} */ ([name, revisionOf(stored)])).filter(([, revision]) => revision));
}

/**
 * The messages of a checkpoint's state whose content was edited or redacted after its run had read them.
 * @param {import("./reader.js").Reader} reader @param {import("./archive.js").Entry} entry
 */
export function editedSince(reader, entry) {
  const { conversation } = reader.thread, now = revisionsIn(conversation);
  if (entry.revisions) {
    const read = new Map(Object.entries(entry.revisions));
    const names = reader.inState(entry, [...now.keys()].filter((name) => ![now.get(name), LOST].includes(read.get(name))));
    if (names.length) reader.needHistory();
    const edited = names.filter((name) => !hasSameContent(conversation.line(name), read.get(name) ?? ""));
    return [...edited, ...[...read.keys()].filter((name) => read.get(name) === LOST)];
  }
  if (!entry.edits) return [];
  // Release 0.7.0 stored plain hashes, and only of users' messages.
  const revised = [...now.keys()].filter((name) => conversation.line(name).stored.role === "user");
  return reader.inState(entry, revised).filter((name) => !hasHash(conversation.line(name), entry.edits[name]));
}

/**
 * Reports whether a message has the content of an earlier revision, as after an edit of its metadata.
 * @param {Line} line @param {string} revision
 */
function hasSameContent({ earlier, stored, shown }, revision) {
  const former = earlier.find((one) => revisionOf(one) === revision);
  return Boolean(former) && shown && isDeepStrictEqual(former.content, stored.content);
}

/** @param {Line} line @param {string | undefined} hash */
const hasHash = (line, hash) => line.shown && hash === digest(JSON.stringify(fromStored(line.at()).content));
