import { refusal } from "./errors.js";
import { Entries, pageStorage } from "./storage.js";

const MOST = 100;
const MOST_BYTES = 16 << 20;
const MOST_BYTES_IN_PAGE = 1 << 20; // localStorage holds about 5 MB, and waiting writes need the room

/** Copies of the last refused writes. */
export class Refused {
  #entries;
  #bytes;

  /** @param {import("../causeway.js").WriteStorage} storage @param {string} queue */
  constructor(storage, queue) {
    this.#entries = new Entries(storage, `refused/${queue}`);
    this.#bytes = storage === pageStorage() ? MOST_BYTES_IN_PAGE : MOST_BYTES;
  }

  /** @param {any} write @param {any} error */
  add(write, { status, code, title, detail, message }) {
    this.#entries.write(this.#entries.nameOf(write), { write, problem: { status, code, title: title ?? message, detail } });
    this.#entries.trim(MOST, this.#bytes);
  }

  /** @returns {{ write: any, problem: any }[]} oldest first */
  list() {
    return this.#entries.names().map((name) => this.#entries.read(name)).filter(Boolean)
      .map(({ write, problem }) => ({ write, problem: refusal(problem, problem.status) }));
  }

  /** @param {(write: any) => boolean} matches */
  discard(matches) {
    for (const { write } of this.list()) if (matches(write)) this.#entries.remove(this.#entries.nameOf(write));
  }
}
