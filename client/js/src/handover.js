import { random } from "./paths.js";

/**
 * Passes a session's last version to the other tabs of a storage, one of which may send the next write to another node. The record
 * exists only while further writes of the session wait.
 */
export class TabHandover {
  #storage;
  #prefix;
  #hasNext;
  #tab = random();

  /**
   * @param {import("../causeway.js").WriteStorage} storage
   * @param {string} queue its name
   * @param {(subject: string) => boolean} hasNext whether another write waits behind the one that was just sent
   */
  constructor(storage, queue, hasNext) { [this.#storage, this.#prefix, this.#hasNext] = [storage, `versions/${queue}`, hasNext]; }

  /** Returns the record of the session's last write, if another tab has sent that write. @param {string} subject */
  read(subject) {
    const record = JSON.parse(this.#storage.getItem(this.#prefix + subject) ?? "null");
    return record && record.tab !== this.#tab ? record : undefined;
  }

  /** @param {string} subject @param {{ node: string, version: string, sightings: object[] }} last */
  write(subject, { node, version, sightings }) {
    if (this.#hasNext(subject)) this.#storage.setItem(this.#prefix + subject, JSON.stringify({ tab: this.#tab, node, version, sightings }));
    else this.#storage.removeItem(this.#prefix + subject);
  }
}
