// The histories that a client has read last, within a bound on their memory. It is no part of what the package offers.

/**
 * @typedef {object} History The end of a conversation at a node. It never changes, so calls may share it.
 * @property {string} node empty if the pages came from nodes that may differ; such a history is not kept
 * @property {string} version the messages show all changes that it covers
 * @property {boolean} whole no message comes before the first
 * @property {{ id: string, json: string }[]} messages as text, from which each caller gets a copy
 * @property {number} bytes
 */

export class Histories {
  /** @type {Map<string, History>} the least recently read first */
  #kept = new Map();
  #bytes = 0;
  #most;

  /** @param {number} most bytes */
  constructor(most) { this.#most = most; }

  /** @param {string} key */
  get(key) { return this.#kept.get(key); }

  /** @param {string} key */
  drop(key) {
    this.#bytes -= this.#kept.get(key)?.bytes ?? 0;
    this.#kept.delete(key);
  }

  /**
   * Keeps a history, and drops others until all fit.
   * @param {string} key
   * @param {History} history
   */
  put(key, history) {
    this.drop(key);
    if (!history.node || history.bytes > this.#most) return;
    this.#kept.set(key, history);
    this.#bytes += history.bytes;
    for (const oldest of this.#kept.keys()) {
      if (this.#bytes <= this.#most) break;
      this.drop(oldest);
    }
  }
}
