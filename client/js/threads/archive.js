// The checkpoint data of a thread, as entries in the context of its session. It does no IO.
// _threads of the Python client has the same design, and its __init__.py describes the format.
//
// An entry never changes, and is named by its hash. It is a checkpoint, the writes of a task, or a long value. The
// context holds the entries of the latest state. Earlier ones are in the session's changes.

import { createHmac, timingSafeEqual } from "node:crypto";
import { deflateSync, inflateSync } from "node:zlib";
import { ERROR, INTERRUPT, RESUME, TASKS, compareWritesSortKeys, writesSortKey } from "@langchain/langgraph-checkpoint";

/** @typedef {Record<string, any>} Entry */

export const KEY = "langgraph"; // in the context
export const TRIGGER = "branch:to:"; // begins the channel that starts a node
export const KEPT = "k"; // begins the keys whose large values a node keeps after they have left the context
export const PIECE = 180_000; // characters; a node moves a longer value to a file, and one before 0.4.0 removes that file too early
const MOST_SPLIT = 2 << 20; // characters; a longer entry goes into a file all the same, as a context has at most 8 MiB
const FORMAT = "js1";
const HEADER = new RegExp(`^${FORMAT}:([\\w-]{16}):(\\d{1,2}):(\\d{1,2}):`);

/** A part of a thread is not among what was read. */
export class Lacking extends Error {}

/** The thread belongs to the checkpointer of the other language. */
export class Foreign extends Error {
  constructor() { super("the thread was written by the checkpointer for Python"); }
}

/**
 * Namespace and id of a checkpoint, as a key.
 * @type {(ns: string, id: string) => string}
 */
export const place = (ns, id) => JSON.stringify([ns, id]);

/** @param {Entry} entry */
export const placeOf = ({ ns, id }) => place(ns, id);

/**
 * The parent of a checkpoint, and the ends of other branches that the checkpoint has merged or replaced.
 * @param {Entry} checkpoint
 */
export const before = ({ ns, parent, merged = [], over = [] }) => [parent, ...merged, ...over].filter(Boolean).map((id) => place(ns, id));

/** @type {(a: Entry, b: Entry) => number} */
export const latestFirst = (a, b) => (a.id < b.id ? 1 : -1);

/** The entries that are known of a thread. */
export class Archive {
  /** @type {Map<string, Entry>} by name */
  entries = new Map();
  /** @type {Map<string, Entry>} by place */
  checkpoints = new Map();
  /** @type {Set<string>} places */
  continued = new Set();
  /** @type {Map<string, Map<string, Entry>>} by place and name */
  #tasks = new Map();
  /** @type {Map<string, string>} */
  #payloads = new Map();
  /** @type {Map<string, string[]>} of entries that are not whole yet */
  #pieces = new Map();
  #secret;

  /** @param {string} secret */
  constructor(secret) { this.#secret = secret; }

  /** @param {string} payload */
  #name(payload) { return createHmac("sha256", this.#secret).update(payload).digest("base64url").slice(0, 16); }

  /**
   * Keeps an entry and returns its name. It is part of the history only after index.
   * @param {Entry} entry
   */
  pack(entry) {
    const text = JSON.stringify(entry), payload = deflateSync(text).toString("base64"), name = this.#name(payload);
    if (!this.entries.has(name)) this.entries.set(name, JSON.parse(text));
    this.#payloads.set(name, payload);
    return name;
  }

  /**
   * Forgets an entry that was packed and not stored.
   * @param {string} name
   */
  discard(name) {
    this.entries.delete(name);
    this.#payloads.delete(name);
  }

  /**
   * The values of the context that hold an entry.
   * @param {string} name
   */
  pieces(name) {
    const payload = this.#payloads.get(name), size = payload.length <= MOST_SPLIT ? PIECE : payload.length;
    const length = Math.ceil(payload.length / size);
    return Array.from({ length }, (_, n) => `${FORMAT}:${name}:${n}:${length}:${payload.slice(n * size, (n + 1) * size)}`);
  }

  /**
   * Reads a value of the context, and returns the name of its entry.
   * @param {unknown} piece
   */
  take(piece) {
    if (typeof piece === "string" && /^py\d+:/.test(piece)) throw new Foreign();
    const header = typeof piece === "string" && HEADER.exec(piece);
    if (!header) throw new Error(`the context's key "${KEY}" has a value that the JavaScript checkpointer did not write`);
    const [start, name, n, count] = header;
    if (!this.entries.has(name)) {
      const found = this.#pieces.get(name) ?? [];
      found[Number(n)] = header.input.slice(start.length);
      this.#pieces.set(name, found);
      if (Object.keys(found).length < Number(count)) return name;
      this.#pieces.delete(name);
      const payload = found.join("");
      if (!timingSafeEqual(Buffer.from(name), Buffer.from(this.#name(payload)))) {
        throw new Error("a checkpoint was changed, or was written with another secret");
      }
      this.entries.set(name, JSON.parse(inflateSync(Buffer.from(payload, "base64")).toString()));
      this.#payloads.set(name, payload);
    }
    this.index(name, this.entries.get(name));
    return name;
  }

  /** @param {string} name @param {Entry} entry */
  index(name, entry) {
    const at = placeOf(entry);
    if (entry.kind === "writes") this.#tasks.set(at, (this.#tasks.get(at) ?? new Map()).set(name, entry));
    if (entry.kind !== "checkpoint") return;
    if (!(this.checkpoints.get(at)?.at > entry.at)) this.checkpoints.set(at, entry);
    for (const one of before(entry)) this.continued.add(one);
  }

  /** @param {string} name */
  entry(name) {
    if (!this.entries.has(name)) throw new Lacking("a value of the checkpoint is no longer stored");
    return this.entries.get(name);
  }

  history() { return [...this.checkpoints.values()].sort(latestFirst); }

  /**
   * Some checkpoints, and all known ones that they continue or replace.
   * @param {Entry[]} entries
   */
  ancestry(entries) {
    const found = new Set(entries.map(placeOf));
    for (const at of found) for (const one of before(this.checkpoints.get(at))) if (this.checkpoints.has(one)) found.add(one);
    return found;
  }

  /**
   * The entries of the kind "writes" at a place, the earliest first.
   * @param {string} at
   */
  tasks(at) { return [...this.#tasks.get(at) ?? []].sort(([x, a], [y, b]) => a.at - b.at || (x < y ? -1 : 1)).map(([, entry]) => entry); }

  /**
   * What the tasks of a checkpoint wrote, in the order in which a run applies it. Of one task the first result counts,
   * as with other savers, but the latest error, interrupt and answer to that.
   * @param {string} at
   * @returns {{ task: string, channel: string, value: any }[]}
   */
  writes(at) {
    const found = new Map();
    for (const { task, path, writes } of this.tasks(at)) {
      for (const [index, channel, value] of writes) {
        const key = `${index} ${task}`;
        if (index < 0 || !found.has(key)) found.set(key, { task, channel, value, order: writesSortKey(path, task, index) });
      }
    }
    return [...found.values()].sort((a, b) => compareWritesSortKeys(a.order, b.order));
  }

  /**
   * Whether a checkpoint waits at an interrupt, before a node or after a decision, and no run has gone on from it.
   * @param {Entry} entry
   */
  waits(entry) {
    const beforeNode = !this.writes(placeOf(entry)).length && !entry.legacy && hasNext(entry);
    return (beforeNode || entry.decided || this.interrupts(entry).length > 0) && ![...this.checkpoints.values()].some(({ parent }) => parent === entry.id);
  }

  /**
   * The encoded values by which the unfinished tasks of a checkpoint ask for a decision.
   * @param {Entry} entry
   */
  interrupts(entry) { return this.interruptWrites(entry).map(({ value }) => value); }

  /** @param {Entry} entry */
  interruptWrites(entry) {
    const writes = this.writes(placeOf(entry));
    const done = new Set(writes.filter(({ channel }) => ![INTERRUPT, RESUME, ERROR].includes(channel)).map(({ task }) => task));
    return writes.filter(({ task, channel }) => channel === INTERRUPT && !done.has(task));
  }

  /**
   * The encoded values that the tasks of a checkpoint wrote to a channel.
   * @param {Entry} entry @param {string} name
   */
  written(entry, name) { return this.writes(placeOf(entry)).filter(({ channel }) => channel === name).map(({ value }) => value); }

  /**
   * The nearest checkpoint of today's form at or before one. Only those know what the state has dropped.
   * @param {Entry | undefined} entry
   * @returns {Entry | undefined}
   */
  own(entry) {
    let found = entry;
    while (found?.legacy) found = this.checkpoints.get(place(found.ns, found.parent));
    return found;
  }

  /**
   * The long values that some entries need, and then these entries.
   * @param {string[]} names
   */
  withValues(names) {
    const found = new Set(names);
    for (const name of names) {
      const { left, woven, values = {}, writes = [] } = this.entries.get(name);
      for (const value of [left, woven, ...Object.values(values), ...writes.map((write) => write[2])]) {
        for (let ref = value?.ref; ref && !found.has(ref); ref = this.entry(ref).base) found.add(ref);
      }
    }
    return [...found].reverse();
  }
}

/**
 * Whether a checkpoint starts a node.
 * @param {Entry} checkpoint
 */
export function hasNext({ values }) {
  const sends = values[TASKS] && !["[]", '{"json":[]}'].includes(JSON.stringify(values[TASKS]));
  return sends || Object.keys(values).some((channel) => channel.startsWith(TRIGGER));
}
