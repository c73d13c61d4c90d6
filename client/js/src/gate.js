const AT_ONCE = 64; // writes in flight
const OUTAGE = 3; // sessions that fail in a row before the nodes count as away
const PROBE_GAP = 250; // ms between attempts while the nodes are away

/** Bounds the writes in flight, and slows all sessions together while no node answers. */
export class Gate {
  #nodes;
  #flying = 0;
  #failing = new Set(); // sessions that failed since a write was answered
  #pausing = false;
  /** @type {{ tries: number, admit: (value?: unknown) => void }[]} */ #waiting = [];

  /** @param {import("./nodes.js").Nodes} nodes */
  constructor(nodes) { this.#nodes = nodes; }

  /** Waits for a turn. Writes with fewer failed tries go first. @param {number} tries */
  enter(tries) {
    return new Promise((admit) => {
      this.#waiting.splice(this.#waiting.findLastIndex((other) => other.tries <= tries) + 1, 0, { tries, admit });
      this.#admit();
    });
  }

  /** @param {string} subject @param {boolean} failed */
  leave(subject, failed) {
    this.#flying--;
    if (!failed) this.#failing.clear();
    else if (this.#failing.size < OUTAGE) this.#failing.add(subject);
    this.#admit();
  }

  #admit() {
    while (this.#waiting.length && this.#flying < AT_ONCE) {
      if (this.#failing.size >= OUTAGE) {
        if (this.#pausing) return;
        this.#pause();
      }
      this.#flying++;
      this.#waiting.shift().admit();
    }
  }

  async #pause() {
    this.#pausing = true;
    await this.#nodes.pause(PROBE_GAP);
    this.#pausing = false;
    this.#admit();
  }
}
