import { monotonicOf } from "./age.js";
import { TabHandover } from "./handover.js";
import { random, subjectOf } from "./paths.js";
import { Refused } from "./refused.js";
import { Entries, MemoryStorage, tolerant } from "./storage.js";

const MOST_MARKS = 100;

/** The waiting writes of all clients that share a storage, in order for each session. */
export class Queue {
  /** Whether the writes outlast the client. */
  kept;
  refused;
  /** Counts the writes that came and went. */
  changes = 0;
  #entries;
  #handover; // if the client has several nodes
  #marks; // of the last clearings and erasures
  #most;
  #nodes;
  #known = new Map(); // by name: the write, or null if it is for other nodes
  #sessions = new Map(); // by subject: the writes, oldest first
  #own = new Map(); // by write that this client took: when, by the monotonic clock
  #counted; // writes that count towards most: own ones, and those found at the start
  #latest = 0; // of the times of all writes seen

  /**
   * @param {import("../causeway.js").WriteStorage | undefined} storage
   * @param {string} name
   * @param {number} most
   * @param {string[]} nodes
   */
  constructor(storage, name, most, nodes) {
    this.kept = Boolean(storage);
    storage ||= new MemoryStorage();
    this.#entries = new Entries(storage, name);
    this.#marks = new Entries(storage, `cleared/${name}`);
    this.refused = new Refused(storage, name);
    if (this.kept && nodes.length > 1) {
      this.#handover = /** @type {any} */ (storage).handover ?? new TabHandover(storage, name, (subject) => this.#hasSecond(subject));
    }
    this.#most = most;
    this.#nodes = nodes;
    this.refresh();
    this.#counted = new Set(this.writes);
  }

  /** Oldest first. */
  get writes() { return [...this.#sessions.values()].flat().sort(byAge); }

  get subjects() { return [...this.#sessions.keys()]; }

  /** @param {string} subject @returns {any[]} */
  of(subject) { return this.#sessions.get(subject) ?? []; }

  /** Finds the writes that other clients have added. It reads only entries with new names. */
  refresh() {
    if (!this.kept) return;
    const unknown = () => this.#entries.names().filter((name) => !this.#known.has(name));
    const newest = unknown().at(-1);
    if (!newest) return;
    // A listing is not atomic, so it can show a write and miss the one before. A second listing has both.
    for (const name of unknown().filter((one) => one <= newest)) {
      const write = { nodes: this.#nodes, ...this.#entries.read(name) }; // writes of earlier versions name no nodes
      delete write.signal; // earlier versions saved one as {}
      if (write.path && write.nodes.some((node) => this.#nodes.includes(node))) this.#insert(write);
      else if (write.path) this.#known.set(name, null);
    }
  }

  /** Returns a time after that of every waiting write, even if the clock has stepped back. */
  now() {
    tolerant(() => this.refresh());
    this.#latest = Math.max(Date.now(), this.#latest + 1);
    return this.#latest;
  }

  /** @param {any} write @param {string} [version] of the session, as far as the client knows */
  add(write, version) {
    if (this.#counted.size >= this.#most) throw new RangeError(`${this.#most} writes wait already`);
    write.at = this.now();
    // An opening clears an expired session. A write behind a clearing is older than that clearing, but is no retry.
    write.behindClear = this.of(subjectOf(write)).some((other) => other.clears || other.type === "open");
    // An opening may begin the next session of the name, so neither it nor the writes behind it name a session.
    if (![...this.of(subjectOf(write)), write].some((one) => one.type === "open")) write.madeFor = version;
    if (this.kept) this.#entries.write(this.#entries.nameOf(write), write);
    this.#own.set(write, performance.now());
    this.#counted.add(write);
    this.#insert(write);
  }

  /**
   * Dates a write. The wall clock can jump, so it serves only for the writes that another client took.
   * @param {any} write
   * @param {number} start of this client's attempts
   * @returns {import("./age.js").Age}
   */
  ageOf(write, start) {
    // The writes behind an opening need their session, so an opening without content is as young as the last of them.
    const bare = write.type === "open" && !JSON.parse(write.body).context;
    const dated = bare ? this.of(subjectOf(write)).at(-1) : write;
    const made = this.#own.get(dated) ?? monotonicOf(dated.at);
    const tried = write.behindClear === false ? made : start; // writes of earlier versions do not say
    return { made, tried, version: write.madeFor };
  }

  /** @param {any} write */
  #insert(write) {
    const subject = subjectOf(write), writes = this.of(subject);
    writes.splice(writes.findLastIndex((other) => byAge(other, write) < 0) + 1, 0, write);
    this.#sessions.set(subject, writes);
    this.#known.set(this.#entries.nameOf(write), write);
    this.#latest = Math.max(this.#latest, write.at);
    this.changes++;
  }

  /** @param {any} write */
  remove(write) {
    const subject = subjectOf(write), name = this.#entries.nameOf(write), rest = this.of(subject).filter((other) => other !== write);
    if (rest.length) this.#sessions.set(subject, rest);
    else this.#sessions.delete(subject);
    this.#own.delete(write);
    this.#counted.delete(write);
    this.changes++;
    tolerant(() => {
      this.#entries.remove(name);
      this.#known.delete(name); // an entry that stays is not sent again
    });
  }

  /** The node and the version of the session's last write, if another worker has sent that write. @param {string} subject */
  handedOver(subject) { return tolerant(() => this.#handover?.read(subject)); }

  /** Passes a write's version to the other workers, unless one of them has finished the write. @param {any} write @param {any} last */
  handOver(write, last) {
    tolerant(() => {
      if (this.#handover && last && this.#entries.has(this.#entries.nameOf(write))) this.#handover.write(subjectOf(write), last);
    });
  }

  /** Whether a write waits behind the session's first one, also a write of another tab. @param {string} subject */
  #hasSecond(subject) {
    if (this.of(subject).length < 2) this.refresh();
    return this.of(subject).length > 1;
  }

  /** Tells the other clients that the session's writes before a time are void. @param {string} subject @param {number} at */
  markCleared(subject, at) {
    if (!this.kept) return;
    this.#marks.write(this.#marks.nameOf({ at, key: random() }), { subject, at });
    this.#marks.trim(MOST_MARKS);
  }

  /**
   * Whether another client has finished the write. The client that took a write repeats it to get the answer. It must not do
   * so after a clearing, because nodes may then refuse the key.
   * @param {any} write
   */
  finished(write) {
    if (!this.kept || this.#entries.has(this.#entries.nameOf(write))) return false;
    if (!this.#own.has(write)) return true;
    return this.#marks.names().map((name) => this.#marks.read(name)).some((mark) => mark?.subject === subjectOf(write) && mark.at > write.at);
  }
}

/** @type {(a: any, b: any) => number} */
const byAge = (a, b) => a.at - b.at || (a.key < b.key ? -1 : 1);
