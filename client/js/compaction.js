// Works out which messages a new history of items replaces, and which of them it keeps. It is no part of what the package offers.

const MOST_KEPT = 1024; // a node always has room for the order of so many messages

/**
 * @typedef {object} Stored a message of the session
 * @property {string} id
 * @property {string[]} marks the fingerprints of its items
 * @property {boolean} spent it is redacted, or only marks an operation
 */

/** The ids of the messages that an application has read, or added since. */
export class Known extends Set {
  partial = false; // a limit has cut off the beginning
}

/**
 * The messages that an application has read or added, and those before them, which a read with a limit has passed over.
 * @param {Stored[]} stored
 * @param {Known} known
 */
export function replacedOf(stored, known) {
  const first = known.partial ? stored.findIndex(({ id }) => known.has(id)) : 0;
  return stored.filter(({ id, spent }, i) => i < first || known.has(id) || spent);
}

/**
 * For each item, the id of a message that is this item, if there is one.
 * @param {{ mark: string, callId?: string }[]} items
 * @param {Stored[]} replaced
 */
export function keptOf(items, replaced) {
  /** @type {Map<string, string[]>} */
  const equal = new Map();
  for (const { id, marks } of items.length <= MOST_KEPT ? replaced : []) {
    if (marks.length === 1 && !equal.get(marks[0])?.push(id)) equal.set(marks[0], [id]);
  }
  const ids = [...items].reverse().map(({ mark }) => equal.get(mark)?.pop()).reverse();
  // A result belongs to the message with its call, so both are kept or neither is.
  const rewritten = new Set(items.filter(({ callId }, i) => callId && !ids[i]).map(({ callId }) => callId));
  return ids.map((id, i) => (rewritten.has(items[i].callId) ? undefined : id));
}
