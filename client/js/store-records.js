// How the items of a LangGraph store lie in a session. _store_records.py of the Python client does the same, and
// docs/reference/memory-format.md describes the format. It is no part of what the package offers.

import { hashed } from "./names.js";

export const PREFIX = "lgs:"; // of the names of sessions
export const EARLIER_KIND = "langgraph-store"; // the label "kind" of a session that an earlier release opened
const KIND = "langgraph-memory"; // the same of a session that has labels for its prefixes
const ROLE = "memory";
const LABELLED = 8; // parts of the longest prefix that gets a label

/**
 * @typedef {object} ItemRecord An item with its vectors, which is written as a whole.
 * @property {string} key
 * @property {Record<string, any> | null} value Null if the item was deleted.
 * @property {string} created_at
 * @property {string} updated_at
 * @property {string[] | false} [index]
 * @property {{ model: string, dims: number, fields: string[], vectors: string[] }} [embedding]
 * @property {string} [expires_at]
 *
 * @typedef {object} Head What the store needs of a session's document.
 * @property {string} id
 * @property {string} version
 * @property {string} [listedBy] The node whose list had the document.
 * @property {number} message_count
 * @property {Record<string, string>} labels
 * @property {Record<string, any>} context
 * @property {{ kind: string, path: string, others: { value?: any }[] }[]} conflicts
 */

/** @param {string} text */
const hash = (text) => hashed(text).slice(-24);

/** @type {(a: string, b: string) => number} */
export const compare = (a, b) => Number(a > b) - Number(a < b);

/** @type {(head: Head) => string[]} */
export function namespaceOf({ id, context }) {
  const text = "id_json" in context ? JSON.parse(context.id_json) : id.slice(PREFIX.length);
  return text.startsWith("\0") ? JSON.parse(text.slice(1)) : text.split(".");
}

/**
 * The labels by which a namespace is found. The last one is the most selective.
 * @param {string[]} namespace
 */
export const labelsOf = (namespace) => [["kind", KIND],
  ...namespace.slice(0, LABELLED).map((_, at) => [`prefix-${at + 1}`, hash(namespace.slice(0, at + 1).join("."))])];

/** @type {(record: ItemRecord, now: number) => boolean} */
export const alive = ({ value, expires_at }, now) => value !== null && (!expires_at || Date.parse(expires_at) > now);

/**
 * Dates a new record so that it follows the stored one, whatever the clock says. Gives nothing if nothing is to be written.
 * @type {(record: ItemRecord, before: ItemRecord | undefined, now: number) => ItemRecord | undefined}
 */
export function successor(record, before, now) {
  if (record.value === null && !before?.value) return undefined;
  if (!before) return record;
  const later = new Date(Math.max(now, Date.parse(before.updated_at) + 1)).toISOString();
  return { ...record, created_at: alive(before, now) ? before.created_at : later, updated_at: later };
}

/**
 * Orders concurrent records. Upkeep leaves updated_at alone, so upkeep never undoes a put or a delete.
 * @param {ItemRecord} record
 */
const rank = ({ updated_at, expires_at = "" }) => updated_at + expires_at;

/** What was read of the session of a namespace. */
export class Contents {
  /** @type {Map<string, ItemRecord>} by key */
  records = new Map();
  /** @type {Map<string, [string, string]>} by key: where an earlier release put the item in the context */
  leaves = new Map();
  /** @type {Map<string, boolean>} by id, for each message that was read */
  #redacted = new Map();
  #rivals;

  /** @param {Partial<Head>} head Nothing if there is no session. */
  constructor({ version = "", context = {}, conflicts = [] } = {}) {
    this.version = version;
    this.#rivals = new Map(conflicts.filter(({ kind }) => kind === "message").map(({ path, others }) => [path, others]));
    for (const part of ["items", "hashed_items"]) {
      for (const [name, [value, created_at, updated, long]] of Object.entries(context[part] ?? {})) {
        const key = long ? JSON.parse(long) : name;
        this.records.set(key, { key, value, created_at, updated_at: new Date(updated).toISOString() });
        this.leaves.set(key, [part, name]);
      }
    }
  }

  /** @param {{ id: string, role: string, content?: any, redacted?: boolean }} message */
  add({ id, role, content, redacted = false }) {
    this.#redacted.set(id, redacted);
    if (role !== ROLE || redacted) return;
    for (const one of [...(this.#rivals.get(id) ?? []).map(({ value }) => value), content]) {
      if (!one?.updated_at) continue; // a new message is empty until its first edit
      const { key_json, ...record } = one;
      if (key_json) record.key = JSON.parse(key_json);
      const known = this.records.get(record.key);
      if (!known || rank(record) >= rank(known)) this.records.set(record.key, record);
    }
  }

  /**
   * The id of the message of a key. A redacted message takes no edits, so the next number stands in for it.
   * @param {string} key
   */
  messageOf(key) {
    for (let number = 0; ; number++) {
      const id = `k-${hash(key)}-${number}`;
      if (!this.#redacted.get(id)) return id;
    }
  }

  /**
   * The writes of a batch that store records: at most two for each, and one more.
   * @param {ItemRecord[]} records
   * @returns {object[]}
   */
  writes(records) {
    const writes = [], moved = /** @type {Record<string, Record<string, null>>} */ ({});
    for (const { key, ...rest } of records) {
      const id = this.messageOf(key), leaf = this.leaves.get(key);
      const named = key.isWellFormed() ? { key } : { key_json: JSON.stringify(key) }; // a node refuses half a character
      // Two sites that append different contents under one id leave a conflict that no later write removes.
      if (!this.#redacted.has(id)) writes.push({ type: "append", body: { id, role: ROLE, content: {} } });
      writes.push({ type: "edit", message: id, body: { content: { ...named, ...rest } } });
      if (leaf) moved[leaf[0]] = { ...moved[leaf[0]], [leaf[1]]: null };
    }
    return Object.keys(moved).length ? [...writes, { type: "patch", body: moved }] : writes;
  }
}
