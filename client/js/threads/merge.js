// Merges the channels of branches that were written at the same time. It does no IO.

import { isDeepStrictEqual as same } from "node:util";
import { isDeltaSnapshot } from "@langchain/langgraph-checkpoint";
import { before, latestFirst, place, placeOf } from "./archive.js";
import { isMessage } from "./messages.js";

/** @typedef {import("./archive.js").Entry} Entry */
/**
 * @typedef {object} Rules what the application has said about its channels
 * @property {string | null} messages
 * @property {Record<string, any>} channels
 * @property {(conflict: import("../langgraph.js").Conflict) => unknown} [onConflict]
 * @property {(message: import("./messages.js").Message, upcoming: string[]) => boolean} publish
 * @property {boolean} [keepApprovals]
 */

export const CONTROL = /^(__|branch:|join:|start:)/; // the channels by which LangGraph decides what runs next

/** A three-way merge. Every site that has the same checkpoints gets the same result. */
export class Merge {
  /** @type {Set<string>} */
  conflicts = new Set();
  /** @type {Set<string>} the conflicts in which a reducer's updates may have been dropped */
  unmerged = new Set();
  /** @type {Set<string>} the DeltaChannels, which deltaHistory merges */
  deltas = new Set();
  /** @type {Set<string>} */
  #removed = new Set();
  /** @type {Set<string>} */
  #removedInVain = new Set();

  /** @param {string} threadId @param {import("./values.js").Values} values @param {Rules} rules */
  constructor(threadId, values, rules) {
    this.threadId = threadId;
    this.values = values;
    this.rules = rules;
  }

  /** The messages that a branch has removed in vain. */
  get kept() { return new Set([...this.#removedInVain].filter((name) => !this.#removed.has(name))); }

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
      const lost = [[], []];
      for (const [channel, later] of await this.#decoded(heads[at])) {
        const sides = { threadId: this.threadId, channel, base: base.get(channel), earlier: merged.get(channel), later };
        const combined = await this.#combined(sides, branches);
        merged.set(channel, combined ? combined.value : await this.#chosen(sides, branches));
        for (const [i, side] of [sides.earlier, later].entries()) if (!combined && !same(side, merged.get(channel))) lost[i].push(channel);
      }
      this.#noteRemovals(branches[0], lost[0], false);
      this.#noteRemovals(branches[1], lost[1], true);
      await this.#checkDeltas(branches);
    }
    return merged;
  }

  /** @param {Entry | undefined} entry */
  async #decoded(entry) {
    const found = new Map();
    if (!entry) return found;
    for (const channel of Object.keys((await this.values.decode(entry.metadata)).counters_since_delta_snapshot ?? {})) this.deltas.add(channel);
    for (const [channel, encoded] of Object.entries(entry.values)) {
      const talks = channel === this.rules.messages;
      if (CONTROL.test(channel) || talks && this.values.isConversation(encoded)) continue;
      const value = await this.values.decode(encoded);
      if (isDeltaSnapshot(value)) this.deltas.add(channel);
      else if (!(talks && entry.legacy && Array.isArray(value) && value.every(isMessage))) found.set(channel, value);
    }
    return found;
  }

  /**
   * A removal does not count if its step wrote something which the merge drops, such as a summary.
   * @param {string[]} branch
   * @param {string[]} lost the channels whose values of this branch are dropped
   * @param {boolean} asidesStay
   */
  #noteRemovals(branch, lost, asidesStay) {
    const { values } = this, { checkpoints } = values.archive, asides = (entry) => values.asides(entry.values[this.rules.messages]);
    for (const entry of branch.map((one) => checkpoints.get(one))) {
      const parent = checkpoints.get(place(entry.ns, entry.parent));
      if (!parent || same(entry.left, parent.left)) continue;
      const had = asides(parent), left = new Set(values.names(parent.left));
      const added = [...asides(entry)].some(([name, item]) => !same(had.get(name), item));
      const counts = lost.every((one) => entry.versions[one] === parent.versions[one]) && (asidesStay || !added);
      for (const name of values.names(entry.left)) if (!left.has(name)) (counts ? this.#removed : this.#removedInVain).add(name);
    }
  }

  /**
   * The writes of both branches are applied in turn. That loses some if one replaces all, or a task ran twice.
   * An update of the earlier branch is lost too, except for its new messages: updateState stores a snapshot and no writes.
   * @param {string[][]} branches
   */
  async #checkDeltas(branches) {
    for (const channel of this.deltas) {
      const [first, second] = await Promise.all(branches.map((branch) => this.#updates(channel, branch)));
      const later = await Promise.all([...second.values()].flat().map((one) => this.values.decode(one)));
      const snapshots = branches[0].map((one) => this.values.archive.checkpoints.get(one)).filter(({ values }) => channel in values);
      const updated = (await Promise.all(snapshots.map(({ metadata }) => this.values.decode(metadata)))).some(({ source }) => source === "update");
      if (updated || first.size && later.some(overwrites) || [...first.keys()].some((task) => second.has(task))) this.conflicts.add(channel);
      if (this.conflicts.has(channel) && channel !== this.rules.messages) this.unmerged.add(channel); // the session has all messages
    }
  }

  /**
   * The value that has the changes of both sides; nothing in a conflict.
   * @param {import("../langgraph.js").Conflict} sides
   * @param {string[][]} branches
   */
  async #combined({ channel: name, base, earlier, later }, branches) {
    const channel = this.rules.channels[name];
    if (earlier === undefined || same(earlier, base)) return { value: later };
    if (same(later, base)) return { value: earlier };
    // A worker of 0.2.0 makes a branch without any cut, and its program names no channels. Most reducers add.
    const old = this.#hasLegacy(branches);
    if (channel?.operator || old && !channel && (Array.isArray(base) ? base.length : typeof base === "number" && base)) {
      const reduce = (value, updates) => (channel ? this.#reduce(channel, value, updates) : this.#add(value, updates));
      const [first, second] = await Promise.all(branches.map((branch) => this.#updates(name, branch)));
      // The reducer is sound if no task counts twice, and each side is the result of its updates alone.
      const apart = ![...first.keys()].some((task) => second.has(task));
      if (apart && same(await reduce(base, first), earlier) && same(await reduce(base, second), later)) return { value: await reduce(earlier, second) };
    } else if ((channel || same(later, {})) && same(earlier, later)) return { value: later };
    return undefined;
  }

  /** @param {string[][]} branches */
  #hasLegacy(branches) { return branches.flat().some((one) => this.values.archive.checkpoints.get(one).legacy); }

  /** @param {import("../langgraph.js").Conflict} sides @param {string[][]} branches */
  #chosen(sides, branches) {
    if (this.rules.onConflict) return this.rules.onConflict(sides);
    this.conflicts.add(sides.channel);
    const { channels } = this.rules, mayReduce = channels[sides.channel]?.operator || !Object.keys(channels).length;
    if (mayReduce && !this.#hasLegacy(branches)) this.unmerged.add(sides.channel);
    return sides.later;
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
   * Applies updates as a reducer does that joins lists or adds numbers.
   * @param {any} value
   * @param {Map<string, any[]>} updates
   */
  async #add(value, updates) {
    const all = await Promise.all([...updates.values()].flat().map((one) => this.values.decode(one)));
    return all.reduce((sum, update) => (Array.isArray(sum) ? sum.concat(update) : sum + update), value);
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
      if (overwrites(update)) return undefined;
      state.update([update]);
    }
    return state.isAvailable() ? state.get() : undefined;
  }
}

/**
 * Whether an update replaces the whole value.
 * @param {any} update
 */
function overwrites(update) {
  if (Array.isArray(update)) return update.some((one) => one?.type === "remove" && one.id === "__remove_all__");
  return "__overwrite__" in Object(update) || update?.type === "__overwrite__";
}
