// What is known of a thread, and which writes bring its session up to date. It does no IO.

import { randomBytes } from "node:crypto";
import { batches } from "../adapter.js";
import { Archive, KEPT, KEY, PIECE, before, latestFirst, place, placeOf } from "./archive.js";
import { Conversation } from "./conversation.js";
import { itemMembers } from "./items.js";
import { idOfCopy } from "./messages.js";

/** @typedef {{ heads: string[], seen: any[] }} Visit the heads and the encoded messages that a fork would replace */
/**
 * @typedef {object} Manner how a draft is written; a refusal by a node changes the manner
 * @property {boolean} cautious write them so that they close no call, and replace or edit nothing
 * @property {boolean} inline the token may not append them: keep new ones inside the entries
 * @property {boolean} bulk the context is full: write the whole state in large patches, which a node keeps in files
 * @property {boolean} withLabel put the session on the waiting list in the same batch. A label that a dead program had stored
 *   without its interrupt would count as a breakpoint
 */

const MOST_VALUES = 256; // in one patch
const BULK = 32 << 20; // bytes of a patch that is meant to go into a file
const newWriter = () => KEPT + randomBytes(4).toString("hex");

/**
 * The order of a list: the entry of the higher rank comes first.
 * @type {(a: import("./archive.js").Entry, b: import("./archive.js").Entry) => number}
 */
export const byRank = (a, b) => b.at - a.at || (a.id === b.id ? 0 : latestFirst(a, b));

/** What one call adds to a thread. The messages are in the conversation already; Thread.undo takes them out. */
export class Draft {
  /** @type {string[]} */
  entries = [];
  /** @type {string[]} */
  appended = [];
  /** @type {Map<string, import("./messages.js").Stored>} as they were before */
  edited = new Map();

  /** @param {Manner} manner */
  constructor({ cautious, inline }) {
    this.cautious = cautious;
    this.inline = inline;
  }
}

/** One session, as of a version. */
export class Thread {
  conversation = new Conversation();
  version = ""; // empty if the node has no such session
  labelled = false; // the session has the label waiting.approval
  takenOver = false; // by a person
  whole = false; // the history was read
  /** @type {Map<string, string>} what the context holds; "" for a key with a conflict */
  slots = new Map();
  /** @type {string[]} the entries of the latest state */
  live = [];
  /** @type {Map<string, import("./archive.js").Entry>} */
  legacy = new Map();
  /** @type {Set<string>} known from another node */
  unsentMessages = new Set();
  /** @type {Set<string>} */
  unsentEntries = new Set();
  /** @type {Map<string, Visit>} by the id of an earlier checkpoint that was asked for */
  visited = new Map();
  #writer = newWriter(); // begins the keys that this copy writes, so no other site overwrites them
  #clock = 0;

  /** @param {string} secret */
  constructor(secret) { this.archive = new Archive(secret); }

  /** Orders an entry after those of the latest state, also if the clock of an earlier writer was ahead. */
  tick() {
    const known = this.live.reduce((most, name) => Math.max(most, this.archive.entry(name).at ?? 0), this.#clock);
    return this.#clock = Math.max(Date.now(), known + 1);
  }

  /**
   * The checkpoints that nothing continues or replaces, the latest first.
   * @param {string} ns
   */
  heads(ns) {
    const { archive } = this, own = (one) => one.kind === "checkpoint" && one.ns === ns;
    const live = this.live.map((name) => archive.entry(name)).filter(own);
    // Earlier releases did not tell a cut from time travel: the latest checkpoint counts.
    const latest = [...live, ...this.legacy.values()].filter(own).sort(latestFirst).slice(0, 1);
    return [...new Set([...live, ...latest].map(placeOf))].filter((at) => !archive.continued.has(at))
      .map((at) => archive.checkpoints.get(at)).sort(latestFirst);
  }

  /** All checkpoints. tick puts a child before its parent, whatever their ids are. */
  *newestFirst() { yield* [...this.archive.checkpoints.values()].sort(byRank); }

  /**
   * What newestFirst gives after a checkpoint. An id that the thread lacks is compared with the others.
   * @param {string} id
   */
  *olderThan(id) {
    let passed = false;
    for (const entry of this.newestFirst()) {
      if (passed) yield entry;
      passed ||= entry.id === id;
    }
    if (!passed) yield* this.newestFirst().filter((entry) => entry.id < id);
  }

  /** Whether there is history to read, the node has all that is known of it, and the thread is ranked. */
  mayUseTail() { return Boolean(this.version) && !this.whole && !this.unsentEntries.size && this.heads("").some(({ ranked }) => ranked); }

  /** The subgraphs with a memory of their own that have several branches. Those are not merged. */
  splitSubgraphs() {
    return [...new Set(this.live.map((name) => this.archive.entry(name).ns))].filter((ns) => ns && !ns.includes(":") && this.heads(ns).length > 1);
  }

  /** Prepares for a node that lacks some of what is known. */
  move() {
    [this.#writer, this.version, this.slots] = [newWriter(), "", new Map()];
    this.unsentMessages = new Set(this.conversation.lines.keys());
    this.unsentEntries = new Set(this.archive.entries.keys());
  }

  /** @param {Draft} draft */
  undo(draft) {
    for (const [name, stored] of draft.edited) {
      const line = this.conversation.line(name);
      line.revise(stored);
      line.earlier.splice(-2);
    }
    for (const name of draft.appended) this.conversation.lines.delete(name);
    for (const name of draft.entries) this.archive.discard(name);
  }

  /**
   * The entries that the context must hold: the heads, the writes of their tasks, and the values of both.
   * @param {string[]} added
   */
  liveAfter(added) {
    const { archive } = this, names = [...this.live, ...added], ofKind = (kind) => names.filter((name) => archive.entry(name).kind === kind);
    const at = (name) => placeOf(archive.entry(name)), heads = new Map(ofKind("checkpoint").map((name) => [at(name), name]));
    const ended = new Set([...heads.values()].flatMap((name) => before(archive.entry(name))));
    const over = (one) => ended.has(one) || archive.continued.has(one);
    // One call of a subgraph is over with the step of the root graph that made the call. The newest checkpoint stays
    // all the same, because tick and tail.js rely on finding that checkpoint in the context.
    const older = [...heads.values()].map((name) => archive.entry(name)).sort(byRank).slice(1);
    for (const entry of older) if (over(place("", entry.root))) ended.add(placeOf(entry));
    const tasks = ofKind("writes").filter((name) => heads.has(at(name)) || archive.checkpoints.get(at(name))?.legacy);
    return archive.withValues([...tasks, ...heads.values()].filter((name) => !over(at(name))));
  }

  /** @param {Draft} draft @returns {Generator<object>} */
  *messageWrites(draft) {
    const { conversation } = this, names = new Set(), stored = (name) => conversation.line(name).stored;
    for (const name of this.unsentMessages) { // each one after its parent
      const chain = [];
      for (let up = name; this.unsentMessages.has(up) && !names.has(up); up = conversation.parent(up)) chain.unshift(up);
      for (const one of chain) names.add(one);
    }
    const held = (name) => stored(name).held ?? name;
    const bodies = [...names, ...draft.appended].map(stored).map((one) => {
      const item = itemMembers(one), { role, content = item ? undefined : "", name, tool_calls, tool_call_id, parent } = one, id = idOfCopy(one.id);
      if (id !== one.id) one.held = id;
      const metadata = one.metadata ?? (one.held && { langchain: {} }); // the mark keeps a copy from being a new question
      return { ...item, id, role, content, name, tool_calls, tool_call_id, metadata, ...(conversation.lines.has(parent) && { parent: held(parent) }) };
    });
    for (const messages of batches(bodies)) yield { type: "append", body: { messages } };
    for (const { id, content, metadata } of [...draft.edited.keys()].map(stored)) yield { type: "edit", message: held(id), body: { content, metadata } };
    for (const name of names) if (stored(name).redacted) yield { type: "redact", message: held(name) };
  }

  /**
   * The patches that store some entries and leave the live ones, and the context after these patches.
   *
   * Other nodes may see the patches one by one. So values come before checkpoints, and removals last. Keys are used again,
   * because a node keeps a record of each key that was removed. An entry that is only for the history passes through a key with "-".
   * @param {string[]} live
   * @param {string[]} added
   * @param {boolean} bulk see Manner
   */
  contextWrites(live, added, bulk) {
    const pieces = (names) => new Set(names.flatMap((name) => this.archive.pieces(name)));
    const held = new Set(this.slots.values()), wanted = pieces(live), fresh = [];
    let n = 0;
    for (const piece of wanted) {
      while (this.slots.has(this.#writer + n)) n++;
      if (!held.has(piece)) fresh.push([this.#writer + n++, piece]);
    }
    const passing = [...lots([...pieces(added)].filter((piece) => !wanted.has(piece) && !held.has(piece)), 16, PIECE)]
      .map((lot) => lot.map((piece, i) => [`${this.#writer}-${i}`, piece]));
    const unwanted = [...this.slots].filter(([, piece]) => !wanted.has(piece));
    const gone = [...new Map([...passing.flat(), ...unwanted].map(([key]) => [key, null]))];
    // To remove a key that is not shown does nothing, so a conflict is first settled by a write.
    const settled = unwanted.filter(([, piece]) => !piece), slots = new Map([...this.slots].filter(([, piece]) => wanted.has(piece)));
    const written = [...bulk ? slots : [], ...fresh], stages = settled.length ? [[...written, ...settled], gone] : [[...written, ...gone]];
    const patches = [...passing, ...stages.flatMap((stage) => [...lots(stage, MOST_VALUES, bulk ? BULK : PIECE)])];
    for (const [key, piece] of fresh) slots.set(key, piece);
    return { patches: patches.map((patch) => ({ type: "patch", body: { [KEY]: Object.fromEntries(patch) } })), slots };
  }
}

/**
 * Splits items into lots of at most a count and about a size in bytes. A larger item comes alone.
 * @template T
 * @param {T[]} items
 * @param {number} count
 * @param {number} size
 * @returns {Generator<T[]>}
 */
export function* lots(items, count, size) {
  let lot = [], used = 0;
  for (const item of items) {
    const needs = Buffer.byteLength(JSON.stringify(item));
    if (lot.length && (lot.length === count || used + needs > size)) {
      yield lot;
      [lot, used] = [[], 0];
    }
    lot.push(item);
    used += needs;
  }
  if (lot.length) yield lot;
}
