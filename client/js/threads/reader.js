// Builds LangGraph's checkpoints from a thread. It does no IO.

import { TASKS, maxChannelVersion } from "@langchain/langgraph-checkpoint";
import { digest } from "../adapter.js";
import { Lacking, place, placeOf } from "./archive.js";
import { Merge } from "./merge.js";
import { fromStored } from "./messages.js";
import { mapValues } from "./values.js";

/** @typedef {import("./archive.js").Entry} Entry */
/** @typedef {import("@langchain/langgraph-checkpoint").CheckpointTuple} Tuple */

export const START = "__start__";
export const BEGINNING = "00000000-0000-6000-8000-"; // of the id of a state that has messages and no checkpoint yet
// Begins a key of channel_versions that says what the reader has merged into a state. LangGraph hands the key on to the
// next checkpoint, so the writer learns what this very run has seen, whatever has arrived since.
export const NOTE = "__causeway__";

export class Reader {
  /** @param {import("./link.js").Link} link @param {import("./merge.js").Rules} rules */
  constructor({ id, thread, values }, rules) {
    this.id = id;
    this.thread = thread;
    this.values = values;
    this.rules = rules;
  }

  /**
   * A checkpoint as it was written, or with its messages as they are now.
   * @param {Entry} entry
   * @returns {Promise<Tuple>}
   */
  async stored(entry, now = false) {
    const { ns, id, parent } = entry, decode = (value) => this.values.decode(value, now ? undefined : id);
    const config = (checkpoint_id) => ({ configurable: { thread_id: this.id, checkpoint_ns: ns, checkpoint_id } });
    const checkpoint = { ...await decode(entry.checkpoint), channel_versions: { ...entry.versions }, channel_values: await mapValues(entry.values, decode) };
    if (checkpoint.v < 4 && parent) { // checkpoints of old formats have the sends of their parent as a channel
      const sends = this.thread.archive.writes(place(ns, parent)).filter(({ channel }) => channel === TASKS), versions = Object.values(entry.versions);
      checkpoint.channel_values[TASKS] = await Promise.all(sends.map(({ value }) => decode(value)));
      checkpoint.channel_versions[TASKS] = versions.length ? maxChannelVersion(...versions) : 1;
    }
    /** @type {Tuple["pendingWrites"]} */
    const pendingWrites = [];
    for (const { task, channel, value } of this.thread.archive.writes(placeOf(entry))) pendingWrites.push([task, channel, await decode(value)]);
    return { config: config(id), checkpoint, metadata: await decode(entry.metadata), pendingWrites, ...(parent && { parentConfig: config(parent) }) };
  }

  /**
   * The heads of the root graph. A conversation without checkpoints has an empty one.
   * @returns {Entry[]}
   */
  heads() {
    const heads = this.thread.heads("");
    const first = !heads.length && this.rules.messages && [...this.thread.conversation.lines.values()].find(({ shown }) => shown)?.stored;
    if (!first) return heads;
    const id = BEGINNING + digest(`${first.id} ${first.at}`).slice(0, 12);
    const checkpoint = { json: { v: 4, id, ts: first.at, versions_seen: {} } };
    return [{ ns: "", id, versions: {}, values: {}, checkpoint, metadata: { json: { step: -2, parents: {} } } }];
  }

  /** @returns {import("./thread.js").Visit} */
  visit() { return { heads: this.thread.heads("").map(({ id }) => id), seen: this.values.encodeNames(this.thread.conversation.lines.keys()) }; }

  /** The messages that the latest checkpoint lacks, and that no branch has dropped. */
  unseen() {
    const heads = this.heads(), { values, thread } = this;
    if (!this.rules.messages || !heads.length) return [];
    const seen = new Set(values.names([heads[0].values[this.rules.messages], heads.map(({ left }) => left)]));
    const unseen = [...thread.conversation.lines].filter(([name, { shown }]) => shown && !seen.has(name)).map(([name]) => name);
    const pending = new Set(values.names([heads[0].values[START], thread.archive.writes(placeOf(heads[0])).map(({ value }) => value)]));
    return unseen.every((name) => pending.has(name)) ? [] : unseen; // LangGraph applies those itself when the run goes on
  }

  /** The latest checkpoint, with what other sites and other programs have added to the thread. */
  async latest() {
    const heads = this.heads(), note = {};
    if (!heads.length) return undefined;
    const found = await this.stored(heads[0], true), { channel_values: values, channel_versions: versions } = found.checkpoint;
    if (heads.length > 1) {
      const merge = new Merge(this.id, this.values, this.rules), ids = heads.map(({ id }) => id);
      for (const [channel, value] of await merge.of(heads)) {
        values[channel] = value;
        versions[channel] ??= 0;
      }
      Object.assign(note, { of: ids[0], merged: ids.slice(1) });
      if (merge.conflicts.size) {
        note.conflicts = Object.fromEntries([...merge.conflicts].sort().map((channel) => [channel, ids]));
        Object.assign(found.metadata, { conflicts: note.conflicts });
      }
    }
    const seen = this.rules.messages ? this.#weave(heads, values) : [];
    if (seen.length) {
      note.seen = this.values.encodeNames(seen);
      versions[this.rules.messages] ??= 0;
    }
    if (Object.keys(note).length) versions[NOTE + JSON.stringify(note)] = 0;
    return found;
  }

  /**
   * Completes the conversation in the values. Returns the messages that were added, or that other heads dropped.
   * @param {Entry[]} heads
   * @param {Record<string, any>} values
   */
  #weave([head, ...others], values) {
    const channel = this.rules.messages, { conversation } = this.thread;
    if (channel in values ? !Array.isArray(values[channel]) : channel in head.versions) return []; // a DeltaChannel, for example
    const dropped = new Set(this.values.names(others.map(({ left }) => left))), unseen = this.unseen();
    if (!dropped.size && !unseen.length) return [];
    const state = (values[channel] ?? []).filter((one) => !dropped.has(this.values.name(one)));
    const placed = conversation.weave(state.map((one) => this.values.name(one)), unseen);
    values[channel] = placed.flatMap((names, at) => [...names.map((name) => fromStored(conversation.line(name).stored)), ...state.slice(at, at + 1)]);
    return [...dropped, ...placed.flat()];
  }

  /**
   * What DeltaChannels are built of: the last stored value, and the writes since, the oldest first.
   * @param {Entry | undefined} last
   * @param {string[]} channels
   */
  async deltas(last, channels) {
    const { archive } = this.thread, missing = new Set(channels);
    /** @type {Record<string, { writes: Tuple["pendingWrites"], seed?: unknown }>} */
    const found = Object.fromEntries(channels.map((channel) => [channel, { writes: [] }]));
    for (let entry = last; missing.size && entry?.parent;) {
      const at = place(entry.ns, entry.parent), { versions } = entry;
      entry = archive.checkpoints.get(at);
      if (!entry && [...missing].some((channel) => channel in versions)) throw new Lacking("a DeltaChannel needs earlier checkpoints, which the session does not have");
      for (const { task, channel, value } of archive.writes(at).reverse()) {
        if (missing.has(channel)) found[channel].writes.unshift([task, channel, await this.values.decode(value)]);
      }
      for (const [channel, value] of Object.entries(entry?.values ?? {})) if (missing.delete(channel)) found[channel].seed = await this.values.decode(value);
    }
    return found;
  }
}
