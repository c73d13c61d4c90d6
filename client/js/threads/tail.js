// Finds the newest checkpoints of a thread in the last changes of its session. It does no IO.
//
// The order of the changes is not the order of a list: branches arrive late, and a failover stores earlier checkpoints
// again. So a tail follows the references from each checkpoint to those before it, and throws Lacking where it cannot
// tell what comes next.

import { Lacking, before, placeOf } from "./archive.js";
import { Thread } from "./thread.js";

/** The latest state of a thread, and the entries in its last changes. */
export class Tail extends Thread {
  /** @type {Set<string>} the places of the checkpoints of which the tail has all writes */
  #complete = new Set();
  /** @type {Set<string>} the places that the patches so far have continued */
  #passed = new Set();

  /** @param {Thread} thread @param {string} secret @param {number} count of the changes */
  constructor(thread, secret, count) {
    super(secret);
    this.version = thread.version;
    this.conversation = thread.conversation;
    this.count = count;
    for (const piece of thread.live.flatMap((name) => thread.archive.pieces(name))) this.archive.take(piece);
  }

  /**
   * Takes the keys and names of a patch's entries, in the order of the changes.
   * The writes of a checkpoint follow the patch that makes it the latest one, unless that patch is a late duplicate.
   * @param {string[][]} names
   */
  noteEntries(names) {
    for (const [key, name] of names) {
      const entry = this.archive.entries.get(name);
      if (entry?.kind !== "checkpoint" || key.includes("-")) continue;
      if (!this.#passed.has(placeOf(entry))) this.#complete.add(placeOf(entry));
      for (const at of before(entry)) this.#passed.add(at);
    }
  }

  /** Never ends without Lacking, because the session has earlier changes. */
  *newestFirst() {
    const replacedAt = this.conversation.lastReplacement();
    for (const entry of super.newestFirst()) {
      if (!this.#complete.has(placeOf(entry)) || entry.id < replacedAt) break;
      yield entry;
      if (!before(entry).every((at) => this.#complete.has(at))) break;
    }
    throw new Lacking("the earlier checkpoints are not read");
  }
}
