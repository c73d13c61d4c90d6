// What a client has seen of each session at each node, so that its messages are listed after that. An answer has a version in
// Causeway-After. A write lists the versions of the other nodes in the same header, and the node does not wait for them.

import { Recent } from "./recent.js";

const MOST_OF_NODE = 8; // versions that are kept of one node; only answers that overlap in time add up

/** @typedef {{ node: string, version: string, source: "answer" | "follower" | "worker" }} Sighting */

export class Sightings {
  #bySession = new Recent();

  /** Returns the sightings of a session, oldest first. @param {string} subject @returns {Sighting[]} */
  of(subject) { return this.#bySession.get(subject) ?? []; }

  /** Returns the value of Causeway-After for a write at a node. @param {string} subject @param {string} node */
  header(subject, node) {
    return [...new Set(this.of(subject).filter((one) => one.node !== node).map(({ version }) => version))].join(", ");
  }

  /**
   * Adds the version of an answer. That version covers what the node had shown before the request.
   * @param {string} subject
   * @param {string} node
   * @param {string} version
   * @param {Sighting[]} before
   */
  noteAnswer(subject, node, version, before) {
    this.#replace(subject, (old) => old.node === node && before.includes(old), [{ node, version, source: "answer" }]);
  }

  /** Adds the position of a follower. @param {string} subject @param {string} node @param {string} version */
  noteChange(subject, node, version) {
    this.#replace(subject, (old) => old.node === node && old.source === "follower", [{ node, version, source: "follower" }]);
  }

  /** Adds what another worker has seen, in place of what the workers had passed on before. @param {string} subject @param {Sighting[]} passed */
  adopt(subject, passed) {
    this.#replace(subject, (old) => old.source === "worker", passed.map(({ node, version }) => ({ node, version, source: "worker" })));
  }

  /** @param {string} subject @param {(old: Sighting) => boolean} covered @param {Sighting[]} added */
  #replace(subject, covered, added) {
    const kept = this.of(subject).filter((old) => !covered(old));
    for (const one of added) {
      const ofNode = kept.filter(({ node }) => node === one.node);
      if (ofNode.some(({ version }) => version === one.version)) continue;
      if (ofNode.length === MOST_OF_NODE) kept.splice(kept.indexOf(ofNode[0]), 1);
      kept.push(one);
    }
    this.#bySession.set(subject, kept);
  }
}
