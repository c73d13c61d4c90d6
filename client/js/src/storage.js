// Entries in a storage that other tabs or processes use at the same time. Each entry has its own name, and is never rewritten.

/** @typedef {import("../causeway.js").WriteStorage} WriteStorage */

/** The entries of one kind. Their names sort by time. */
export class Entries {
  #storage;
  #prefix;
  #damaged = new Set(); // names that were reported

  /** @param {WriteStorage} storage @param {string} prefix */
  constructor(storage, prefix) { [this.#storage, this.#prefix] = [storage, prefix]; }

  /** @param {{ at: number, key: string }} write */
  nameOf({ at, key }) { return `${this.#prefix}:${String(at).padStart(15, "0")}:${key}`; }

  /** Oldest first. */
  names() {
    const all = Array.from({ length: this.#storage.length }, (_, i) => this.#storage.key(i));
    return all.filter((name) => name?.startsWith(this.#prefix) && /^:\d{15}:/.test(name.slice(this.#prefix.length))).sort();
  }

  /** @param {string} name */
  has(name) { return Boolean(this.#storage.getItem(name)); }

  /** Returns null for an entry that is gone or damaged. @param {string} name */
  read(name) {
    try {
      return JSON.parse(this.#storage.getItem(name));
    } catch (error) {
      if (!this.#damaged.has(name)) console.warn(`causeway: ${name} stays in the storage, because it cannot be read: ${error.name}`);
      this.#damaged.add(name);
      return null;
    }
  }

  /** @param {string} name @param {object} value */
  write(name, value) { this.#storage.setItem(name, JSON.stringify(value)); }

  /** @param {string} name */
  remove(name) { this.#storage.removeItem(name); }

  /** Keeps the newest entries that fit both bounds. @param {number} count @param {number} bytes */
  trim(count, bytes = Infinity) {
    for (const name of this.names().reverse()) {
      const { length } = new TextEncoder().encode(this.#storage.getItem(name) ?? "");
      if (count > 0 && length <= bytes) {
        count--;
        bytes -= length;
      } else this.remove(name);
    }
  }
}

/** The storage of a client that was given none. */
export class MemoryStorage {
  #items = new Map();
  #names = []; // as of the last reading of length

  get length() {
    this.#names = [...this.#items.keys()];
    return this.#names.length;
  }

  /** @param {number} index */
  key(index) { return this.#names[index]; }
  /** @param {string} name */
  getItem(name) { return this.#items.get(name) ?? null; }
  /** @param {string} name @param {string} value */
  setItem(name, value) { this.#items.set(name, value); }
  /** @param {string} name */
  removeItem(name) { this.#items.delete(name); }
}

/** Runs housekeeping whose failure must not end the sender or fail a write. @type {<T>(work: () => T) => T | undefined} */
export function tolerant(work) {
  try {
    return work();
  } catch (error) {
    console.warn(`causeway: the storage of waiting writes failed: ${error.message}`);
    return undefined;
  }
}

/** What the page may keep; nothing if it is no page or may not. */
export function pageStorage() {
  try {
    return globalThis.document && globalThis.localStorage;
  } catch {
    return undefined;
  }
}
