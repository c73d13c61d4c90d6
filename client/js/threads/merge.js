// Merges the channels of branches that were written at the same time. It does no IO.

import { isDeepStrictEqual as same } from "node:util";
import { INTERRUPT, isDeltaSnapshot } from "@langchain/langgraph-checkpoint";
import { before, latestFirst, place, placeOf } from "./archive.js";

/** @typedef {import("./archive.js").Entry} Entry */
/**
 * @typedef {object} Rules what the application has said about its channels
 * @property {string | null} messages
 * @property {Record<string, any>} channels
 * @property {(conflict: import("../langgraph.js").Conflict) => unknown} [onConflict]
 */

const CONTROL = /^(__|branch:|join:|start:)/; // the channels by which LangGraph decides what runs next

/** A three-way merge. Every site that has the same checkpoints gets the same result. */
export class Merge {
  /** @type {Set<string>} */
  conflicts = new Set();

  /** @param {string} threadId @param {import("./values.js").Values} values @param {Rules} rules */
  constructor(threadId, values, rules) {
    this.threadId = threadId;
    this.values = values;
    this.rules = rules;
  }

  /**
   * The values of the application's channels, except for the conversation.
   * @param {Entry[]} given
   * @returns {Promise<Map<string, any>>}
   */
  async of(given) {
    const { archive } = this.values, heads = given.toSorted(latestFirst).reverse(), merged = await this.#decoded(heads[0]);
    for (let at = 1; at < heads.length; at++) {
      const ours = archive.ancestry(heads.slice(0, at)), theirs = archive.ancestry([heads[at]]);
      const common = [...ours].filter((one) => theirs.has(one)).map((one) => archive.checkpoints.get(one));
      const older = new Set(common.flatMap(before)), bases = common.filter((one) => !older.has(placeOf(one)));
      const base = await new Merge(this.threadId, this.values, this.rules).of(bases);
      const branches = [[...ours].filter((one) => !theirs.has(one)), [...theirs].filter((one) => !ours.has(one))];
      for (const [channel, later] of await this.#decoded(heads[at])) {
        const sides = { threadId: this.threadId, channel, base: base.get(channel), earlier: merged.get(channel), later };
        merged.set(channel, await this.#channel(sides, branches));
      }
      await this.#noteLosses(heads[at - 1], bases);
    }
    return merged;
  }

  /** @param {Entry | undefined} entry */
  async #decoded(entry) {
    const found = new Map();
    for (const [channel, encoded] of Object.entries(entry?.values ?? {})) {
      if (CONTROL.test(channel) || channel === this.rules.messages && this.values.isConversation(encoded)) continue;
      const value = await this.values.decode(encoded);
      if (isDeltaSnapshot(value)) this.conflicts.add(channel);
      else found.set(channel, value);
    }
    return found;
  }

  /**
   * Notes what only the latest branch can keep: interrupts and DeltaChannels.
   * @param {Entry} head
   * @param {Entry[]} bases
   */
  async #noteLosses(head, bases) {
    if (this.values.archive.writes(placeOf(head)).some(({ channel }) => channel === INTERRUPT)) this.conflicts.add(INTERRUPT);
    for (const channel of Object.keys((await this.values.decode(head.metadata)).counters_since_delta_snapshot ?? {})) {
      if (![undefined, ...bases.map(({ versions }) => versions[channel])].includes(head.versions[channel])) this.conflicts.add(channel);
    }
  }

  /** @param {import("../langgraph.js").Conflict} sides @param {string[][]} branches */
  async #channel(sides, branches) {
    const { channel: name, base, earlier, later } = sides, channel = this.rules.channels[name];
    if (earlier === undefined || same(earlier, base)) return later;
    if (same(later, base)) return earlier;
    if (channel?.operator) {
      const [first, second] = await Promise.all(branches.map((branch) => this.#updates(name, branch)));
      // The reducer is sound if no task counts twice, and each side is the result of its updates alone.
      const apart = ![...first.keys()].some((task) => second.has(task));
      if (apart && same(await this.#reduce(channel, base, first), earlier) && same(await this.#reduce(channel, base, second), later)) {
        return this.#reduce(channel, earlier, second);
      }
    } else if (channel && same(earlier, later)) return later;
    if (this.rules.onConflict) return this.rules.onConflict(sides);
    this.conflicts.add(name);
    return later;
  }

  /**
   * What the tasks of a branch wrote to a channel, encoded and in their order.
   * @param {string} name
   * @param {string[]} branch
   */
  async #updates(name, branch) {
    const { archive } = this.values, found = new Map();
    for (const { ns, parent, metadata } of branch.toSorted().map((one) => archive.checkpoints.get(one))) {
      if (["input", "fork"].includes((await this.values.decode(metadata)).source)) continue;
      for (const { task, channel, value } of archive.writes(place(ns, parent))) {
        if (channel === name) found.set(`${parent} ${task}`, [...found.get(`${parent} ${task}`) ?? [], value]);
      }
    }
    return found;
  }

  /**
   * Applies updates to a copy as the graph does. Gives nothing if one goes around the reducer.
   * @param {any} channel
   * @param {unknown} value
   * @param {Map<string, any[]>} updates
   */
  async #reduce(channel, value, updates) {
    const { values } = this, state = channel.fromCheckpoint(value === undefined ? value : await values.decode(await values.dump(value)));
    for (const encoded of [...updates.values()].flat()) {
      const update = await values.decode(encoded);
      if ("__overwrite__" in Object(update) || update?.type === "__overwrite__") return undefined;
      state.update([update]);
    }
    return state.isAvailable() ? state.get() : undefined;
  }
}
