// A cache of bounded size. It is no part of what the package offers.

const MOST_BYTES = 64 << 20;

/**
 * Drops what was not used for the longest time.
 * @template T
 */
export class Cache {
  /** @type {Map<string, { value: T, size: number }>} what was used last is at the end */
  #entries = new Map();
  #used = 0;

  /** @param {string} key */
  get(key) {
    const entry = this.#entries.get(key);
    if (entry) this.put(key, entry.value, entry.size);
    return entry?.value;
  }

  /** @type {(key: string, value: T, size: number) => void} */
  put(key, value, size) {
    this.#drop(key);
    if (size > MOST_BYTES) return;
    this.#entries.set(key, { value, size });
    this.#used += size;
    for (const oldest of this.#entries.keys()) {
      if (this.#used <= MOST_BYTES) break;
      this.#drop(oldest);
    }
  }

  /** @param {string} key */
  #drop(key) {
    this.#used -= this.#entries.get(key)?.size ?? 0;
    this.#entries.delete(key);
  }
}
