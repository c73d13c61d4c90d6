// Finds the newest checkpoints of a thread in the last changes of its session. It does no IO.
//
// The order of the changes is not the order of a list: branches arrive late, and a failover stores earlier checkpoints
// again. So a tail follows the references from each checkpoint to those before it, and throws Lacking where it cannot
// tell what comes next.
//
// No reference leads to a subgraph's checkpoints. But the context always has an entry whose rank no checkpoint exceeds,
// and whoever removes that entry has stored a newer one. So a tail lists only checkpoints that outrank all that the
// context held where the tail begins. Release 0.7.0 did not keep that rule: the field "ranked" of a root checkpoint
// says that the writers of the whole thread have kept it.

import { Lacking, before, placeOf } from "./archive.js";
import { Thread, byRank } from "./thread.js";

/** @typedef {import("./archive.js").Entry} Entry */

/** The latest state of a thread, and the entries in its last changes. */
export class Tail extends Thread {
  /** @type {Set<string>} the places of the checkpoints of which the tail has all writes */
  #complete = new Set();
  /** @type {Set<string>} the places that the patches so far have continued */
  #passed = new Set();
  /** @type {Set<string>} the keys that the patches so far have given a value */
  #setKeys = new Set();
  /** @type {Entry} the entry of the highest rank so far */
  #newest = { at: 0, id: "" };
  /** @type {Entry} an entry that no unread checkpoint outranks */
  #floor = this.#newest;
  /** @type {Map<string, Entry>} the checkpoints and writes of the latest state, by key */
  #liveEntries = new Map();

  /** @param {Thread} thread @param {string} secret @param {number} count of the changes */
  constructor(thread, secret, count) {
    super(secret);
    this.version = thread.version;
    this.conversation = thread.conversation;
    this.count = count;
    const keys = new Map([...thread.slots].map(([key, piece]) => [piece, key]));
    for (const piece of thread.live.flatMap((name) => thread.archive.pieces(name))) {
      const entry = thread.archive.entry(this.archive.take(piece));
      if (entry.at) this.#liveEntries.set(keys.get(piece) ?? piece, entry); // no key shows the loser of a conflict
    }
  }

  /**
   * Takes the keys and names of a patch's entries, in the order of the changes.
   * The writes of a checkpoint follow the patch that makes it the latest one, unless that patch is a late duplicate.
   * @param {string[][]} names
   */
  noteEntries(names) {
    for (const [key, name] of names) {
      const entry = this.archive.entries.get(name);
      if (entry?.at && byRank(entry, this.#newest) < 0) this.#newest = entry;
      if (entry?.kind !== "checkpoint" || key.includes("-")) continue;
      if (!this.#passed.has(placeOf(entry))) this.#complete.add(placeOf(entry));
      for (const at of before(entry)) this.#passed.add(at);
    }
  }

  /**
   * Takes a patch after its entries. If the patch removes an unread entry, that one may be the next newest.
   * @param {Record<string, string | null>} slots
   */
  noteKeys(slots) {
    if (Object.entries(slots).some(([key, piece]) => !piece && !this.#setKeys.has(key))) this.#floor = this.#newest;
    for (const [key, piece] of Object.entries(slots)) if (piece) this.#setKeys.add(key);
  }

  /** Never ends without Lacking, because the session has earlier changes. */
  *newestFirst() {
    const replacedAt = this.conversation.lastReplacement();
    const earlier = [...this.#liveEntries].filter(([key]) => !this.#setKeys.has(key)).map(([, entry]) => entry);
    const [floor] = [this.#floor, ...earlier].sort(byRank);
    for (const entry of super.newestFirst()) {
      if (byRank(entry, floor) > 0 || !this.#complete.has(placeOf(entry)) || entry.id < replacedAt) break;
      yield entry;
      if (!before(entry).every((at) => this.#complete.has(at))) break;
    }
    throw new Lacking("the earlier checkpoints are not read");
  }
}
