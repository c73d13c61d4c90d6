// How the items of a LangGraph store lie in a session. _store_records.py of the Python client does the same, and
// describes the format. It is no part of what the package offers.

import { isDeepStrictEqual } from "node:util";
import { hashed } from "./names.js";
import { joined, replacedBy, withRivals } from "./store-rivals.js";

export const PREFIX = "lgs:"; // of the names of sessions
export const EARLIER_KIND = "langgraph-store"; // the label "kind" of a session that may lack labels for its prefixes; releases up to 0.7.0 gave it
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
 * @property {string} [id]
 * @property {string[]} [replaces]
 * @property {ItemRecord[]} [rivals]
 *
 * @typedef {"message" | "leaf"} Form Where a write puts a record.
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
 * The item and its rivals that have not expired, each value once.
 * @type {(record: ItemRecord, now: number) => ItemRecord[]}
 */
export const allValues = (record, now) => withRivals(record, [record, ...record.rivals ?? []].filter((one) => alive(one, now))).rivals ?? [];

/**
 * Dates a new record so that it follows the stored one, whatever the clock says. Gives nothing if nothing is to be written.
 * A put keeps the rivals, and a delete removes them. With `seen`, the record replaces exactly those values.
 * @type {(record: ItemRecord, before: ItemRecord | undefined, now: number, seen?: unknown[]) => ItemRecord | undefined}
 */
export function successor(record, before, now, seen) {
  if (record.value === null && !before?.value && !before?.rivals) return undefined;
  if (!before) return record;
  const unseen = seen
    ? allValues(before, now).filter((one) => !seen.some((value) => isDeepStrictEqual(value, one.value)))
    : (before.rivals ?? []).filter((one) => alive(one, now));
  const rivals = record.value === null ? [] : unseen;
  const later = new Date(Math.max(now, Date.parse(before.updated_at) + 1)).toISOString();
  const created = alive(before, now) ? before.created_at : later;
  return withRivals({ ...record, created_at: created, updated_at: later, replaces: replacedBy(before, rivals) }, rivals);
}

/**
 * Orders concurrent records. Upkeep leaves updated_at alone, so upkeep never undoes a put or a delete.
 * @param {ItemRecord} record
 */
const rank = ({ updated_at, expires_at = "" }) => updated_at + expires_at;

/**
 * Of records with equal rank, the last.
 * @param {ItemRecord[]} records
 */
const latest = (records) => records.reduce((best, one) => (rank(one) >= rank(best) ? one : best));

/** @type {(record: ItemRecord) => ItemRecord} */
const deleted = ({ key, created_at, updated_at }) => ({ key, value: null, created_at, updated_at });

/** @type {(key: string, number: number) => string} */
const idOf = (key, number) => `k-${hash(key)}-${number}`;

/** @type {(name: string, leaf: any[]) => ItemRecord} */
const ofLeaf = (name, [value, created_at, updated, long, rivals = []]) =>
  withRivals({ key: long ? JSON.parse(long) : name, value, created_at, updated_at: new Date(updated).toISOString() }, rivals);

/**
 * The item of a message that has a copy. A store without the role changes only the leaf, so the leaf decides.
 * @type {(leaf: ItemRecord | undefined, written: ItemRecord[]) => ItemRecord}
 */
function byLeaf(leaf, written) {
  if (!leaf) return deleted(latest(written));
  const same = written.filter(({ updated_at, value }) => updated_at === leaf.updated_at && isDeepStrictEqual(value, leaf.value));
  return same.length ? latest(same) : leaf;
}

/** What was read of the session of a namespace. */
export class Contents {
  /** @type {Map<string, ItemRecord>} by key */
  records;
  /** @type {Set<string>} keys whose message says that the context has a copy */
  copied = new Set();
  /** @type {Set<string>} keys with any other message */
  #uncopied = new Set();
  /** @type {Map<string, ItemRecord>} by key */
  #leaves = new Map();
  /** @type {Map<string, [string, string][]>} by key: where its leaves are */
  #places = new Map();
  /** @type {string[]} keys whose leaf was written as the copy of a message */
  #copies = [];
  /** @type {Map<string, ItemRecord[]>} by key: leaves that lost against a concurrent write */
  #displaced = new Map();
  /** @type {Map<string, boolean>} by id, for each message that was read */
  #redacted = new Map();
  #rivals;

  /** @param {Partial<Head>} head Nothing if there is no session. */
  constructor({ version = "", context = {}, conflicts = [] } = {}) {
    this.version = version;
    this.#rivals = new Map(conflicts.filter(({ kind }) => kind === "message").map(({ path, others }) => [path, others]));
    for (const part of ["hashed_items", "items"]) {
      for (const [name, leaf] of Object.entries(context[part] ?? {})) {
        const record = ofLeaf(name, leaf);
        this.#leaves.set(record.key, record);
        this.#places.set(record.key, [...this.#places.get(record.key) ?? [], [part, name]]);
        if (leaf[2].endsWith("Z")) this.#copies.push(record.key);
      }
    }
    for (const { kind, path, others } of conflicts) {
      if (kind !== "context" || !path.startsWith("/items/")) continue;
      const key = path.slice("/items/".length).replaceAll("~1", "/").replaceAll("~0", "~");
      const displaced = others.flatMap(({ value }) => (value ? ofLeaf(key, value) : [])), leaf = this.#leaves.get(key);
      this.#displaced.set(key, displaced);
      if (leaf) this.#leaves.set(key, joined(leaf, [...displaced, leaf]));
    }
    this.records = new Map(this.#leaves);
  }

  /** @param {{ id: string, role: string, content?: any, redacted?: boolean }} message */
  add({ id, role, content, redacted = false }) {
    this.#redacted.set(id, redacted);
    if (redacted) {
      const copy = this.#copies.flatMap((key) => this.#leaves.get(key) ?? [])
        .find((one) => this.records.get(one.key) === one && !this.copied.has(one.key) && idOf(one.key, 0) === id);
      if (copy) this.records.set(copy.key, deleted(copy));
    } else if (role === ROLE) {
      // A new message is empty until its first edit.
      const filled = [...(this.#rivals.get(id) ?? []).map(({ value }) => value), content].filter((one) => one?.updated_at);
      if (filled.length) this.#take(filled);
    }
  }

  /**
   * Takes the concurrent contents of one message.
   * @param {any[]} contents
   */
  #take(contents) {
    const written = contents.map(({ key_json, ...record }) => (key_json ? { ...record, key: JSON.parse(key_json) } : record));
    const { key } = written.at(-1), known = this.records.get(key);
    let winner;
    if (contents.every((one) => "key" in one && "key_json" in one)) {
      this.copied.add(key);
      winner = byLeaf(this.#leaves.get(key), written);
    } else {
      this.#uncopied.add(key);
      winner = latest([...this.#displaced.get(key) ?? [], ...known ? [known] : [], ...written]);
    }
    this.records.set(key, written.includes(winner) ? joined(winner, written) : winner);
  }

  /**
   * Whether the context has more of the key than a copy of its message.
   * @param {string} key
   */
  unmoved(key) { return this.copied.has(key) ? this.records.get(key) === this.#leaves.get(key) : this.#leaves.has(key); }

  /**
   * The id of the message of a key. A redacted message takes no edits, so the next number stands in for it.
   * @param {string} key
   */
  messageOf(key) {
    for (let number = 0; ; number++) {
      const id = idOf(key, number);
      if (!this.#redacted.get(id)) return id;
    }
  }

  /**
   * The writes of a batch that store records: at most two for each, and one more.
   * @param {ItemRecord[]} records
   * @param {Form} form
   * @returns {object[]}
   */
  writes(records, form) {
    const writes = [], body = /** @type {Record<string, object>} */ ({});
    /** @type {(part: string, name: string, leaf: unknown) => void} */
    const set = (part, name, leaf) => { body[part] = { ...body[part], [name]: leaf }; };
    for (const record of records) {
      const { key, value, created_at, updated_at } = record;
      for (const [part, name] of this.#places.get(key) ?? []) set(part, name, null);
      if (form === "message") {
        writes.push(...this.#edits(record));
        continue;
      }
      // The form of the time tells a leaf that stands alone from a copy.
      const times = [created_at, updated_at.replace("Z", "+00:00")];
      set("items", key, value && [value, ...times, ...record.rivals ? [JSON.stringify(key), record.rivals] : []]);
      if (!value && this.#uncopied.has(key)) set("hashed_items", hash(key), [null, ...times, JSON.stringify(key)]);
    }
    return Object.keys(body).length ? [...writes, { type: "patch", body }] : writes;
  }

  /** @type {(record: ItemRecord) => object[]} */
  #edits({ key, ...rest }) {
    const id = this.messageOf(key);
    const named = key.isWellFormed() ? { key } : { key_json: JSON.stringify(key) }; // a node refuses half a character
    const edit = { type: "edit", message: id, body: { content: { ...named, ...rest } } };
    // Two sites that append different contents under one id leave a conflict that no later write removes.
    return this.#redacted.has(id) ? [edit] : [{ type: "append", body: { id, role: ROLE, content: {} } }, edit];
  }
}
