// Builds LangGraph's checkpoints from a thread. It does no IO.

import { inspect } from "node:util";
import { INTERRUPT, TASKS, isDeltaSnapshot, maxChannelVersion } from "@langchain/langgraph-checkpoint";
import { digest } from "../adapter.js";
import { Lacking, place, placeOf } from "./archive.js";
import { openCaller, paired, unredacted, withRivals } from "./calls.js";
import { lineage } from "./deltas.js";
import { CONTROL, Merge } from "./merge.js";
import { fromStored, isMessage } from "./messages.js";
import { START } from "./publishing.js";
import { SEEN } from "./run.js";
import { mapValues } from "./values.js";

/** @typedef {import("./archive.js").Entry} Entry */
/** @typedef {import("@langchain/langgraph-checkpoint").CheckpointTuple} Tuple */

export const BEGINNING = "00000000-0000-6000-8000-"; // of the id of a state that has messages and no checkpoint yet
// Begins a key of channel_versions that says what the reader has merged into a state. LangGraph hands the key on to the
// next checkpoint, so the writer learns what this very run has seen, whatever has arrived since.
export const NOTE = "__causeway__";
export const READ = `${NOTE}read`; // begins another such key, which says what revisions of the messages were read; see edits.js
const UNIQUE = 16; // characters of an id that no other text has by chance
const WHOLE = { depth: null, maxArrayLength: null, maxStringLength: null };

export class Reader {
  /** @type {Set<string>} messages that stay out of the latest state */
  #deferred = new Set();

  /** @param {Pick<import("./link.js").Link, "id" | "thread" | "values">} link @param {import("./merge.js").Rules} rules */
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
    const messages = !now && !ns && checkpoint.channel_values[this.rules.messages];
    if (Array.isArray(messages)) {
      const { conversation } = this.thread;
      checkpoint.channel_values[this.rules.messages] = paired(unredacted(messages, conversation, entry.turn), conversation, new Set(entry.closed));
    }
    if (checkpoint.v < 4 && parent) { // checkpoints of old formats have the sends of their parent as a channel
      this.needHistory();
      const sends = this.thread.archive.writes(place(ns, parent)).filter(({ channel }) => channel === TASKS), versions = Object.values(entry.versions);
      checkpoint.channel_values[TASKS] = await Promise.all(sends.map(({ value }) => decode(value)));
      checkpoint.channel_versions[TASKS] = versions.length ? maxChannelVersion(...versions) : 1;
    }
    /** @type {Tuple["pendingWrites"]} */
    const pendingWrites = [];
    for (const { task, channel, value } of this.thread.archive.writes(placeOf(entry))) pendingWrites.push([task, channel, await decode(value)]);
    const metadata = await decode(entry.metadata);
    for (const name of ["unresolved", "turn"]) if (name in entry) metadata[name] = entry[name];
    return { config: config(id), checkpoint, metadata, pendingWrites, ...(parent && { parentConfig: config(parent) }) };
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

  /**
   * The messages that the latest checkpoint lacks, and that no branch has dropped.
   * @param {Set<string>} kept those whose removal does not count
   */
  unseen(kept = new Set()) {
    const heads = this.heads(), { values, thread } = this;
    if (!this.rules.messages || !heads.length) return [];
    const dropped = values.names(heads.map((head) => thread.archive.own(head)?.left)).filter((name) => !kept.has(name));
    const seen = new Set([...values.names(heads[0].values[this.rules.messages]), ...dropped]);
    const unseen = [...thread.conversation.lines].filter(([name, { shown }]) => shown && !seen.has(name)).map(([name]) => name);
    const pending = new Set(values.names([heads[0].values[START], thread.archive.writes(placeOf(heads[0])).map(({ value }) => value)]));
    return unseen.every((name) => pending.has(name)) ? [] : unseen; // LangGraph applies those itself when the run goes on
  }

  /** The checkpoints of other branches that wait at an interrupt. The latest state does not have their tasks. */
  waiting() {
    const { archive } = this.thread, heads = this.heads(), listed = heads.flatMap(({ unresolved }) => unresolved?.[INTERRUPT] ?? []);
    if (listed.length) this.needHistory();
    return [...new Set([...heads.slice(1), ...listed.flatMap((id) => archive.checkpoints.get(place("", id)) ?? [])])].filter((one) => archive.waits(one));
  }

  needHistory() {
    if (this.thread.version && !this.thread.whole) throw new Lacking("the earlier checkpoints are not read");
  }

  /**
   * The latest checkpoint, with what other sites and other programs have added to the thread.
   * @param {boolean} named the caller has asked for this very checkpoint, and not for the latest one
   * @param {boolean} hasInput
   * @param {object} unfinished what to do if the latest run has not ended
   * @param {boolean} [unfinished.alone] leave other branches to the next run
   * @param {"defer" | "note"} [unfinished.later] leave later messages to the next run, or list them in the note
   */
  async latest(named, hasInput, { alone, later } = {}) {
    const heads = alone ? this.heads().slice(0, 1) : this.heads(), note = {}, merge = new Merge(this.id, this.values, this.rules);
    if (!heads.length) return undefined;
    const found = await this.stored(heads[0], true), { channel_values: values, channel_versions: versions } = found.checkpoint;
    if (heads.length > 1) {
      for (const [channel, value] of await merge.of(heads)) {
        values[channel] = value;
        versions[channel] ??= 0;
      }
      for (const channel of [...merge.deltas].filter((name) => heads.some((head) => name in head.versions))) {
        delete values[channel]; // LangGraph then asks for the writes of all branches
        versions[channel] ??= 0;
      }
      note.merged = heads.slice(1).map(({ id }) => id);
      if (merge.unmerged.size) note.unmerged = [...merge.unmerged].sort();
    }
    const deferred = later === "defer" ? [...this.thread.conversation.lines] : [], names = later ? this.later() : [];
    this.#deferred = new Set(deferred.filter(([, { stored }]) => stored.role !== "tool").map(([name]) => name));
    if (names.length) note[later === "defer" ? "deferred" : "later"] = this.values.encodeNames(names);
    if (this.rules.messages) await this.#weave(heads, values, merge, note, hasInput);
    if (note.seen) versions[this.rules.messages] ??= 0;
    const waiting = this.waiting();
    if (heads.length > 1 || waiting.length || heads[0].unresolved) this.#listConflicts(found.metadata, heads, merge.conflicts, waiting, note);
    if (waiting.length && !named) this.#guard(found, heads[0], waiting, note);
    if (Object.keys(note).length) versions[NOTE + JSON.stringify({ of: heads[0].id, ...note })] = 0;
    const told = Object.entries(note).filter(([key]) => ["merged", "unmerged", "woven", "waiting", "later", "deferred"].includes(key));
    if (told.length) found.config.configurable[SEEN] = JSON.stringify({ of: heads[0].id, ...Object.fromEntries(told) });
    return found;
  }

  /** The messages that a paused run resumes without. It does get the results of its tool calls. */
  later() {
    const [head] = this.heads(), unseen = this.unseen();
    const isDelta = unseen.length > 0 && !Array.isArray(this.values.resolve(head.values[this.rules.messages] ?? {}));
    const known = isDelta ? this.#inDelta([head]) : new Set();
    return unseen.filter((name) => !known.has(name) && this.thread.conversation.line(name).stored.role !== "tool");
  }

  /**
   * Those of some messages that a run from a checkpoint reads.
   * @param {Entry} entry @param {string[]} names
   */
  inState(entry, names) {
    if (!names.length) return [];
    const channel = this.rules.messages, list = this.values.resolve(entry.values[channel] ?? {});
    const known = Array.isArray(list) ? new Set(this.values.names([list, entry.values[START], this.thread.archive.written(entry, channel)])) : this.#inDelta([entry]);
    return names.filter((name) => known.has(name));
  }

  /** @param {Record<string, any>} metadata @param {Entry[]} heads @param {Set<string>} found @param {Entry[]} waiting @param {Record<string, any>} note */
  #listConflicts(metadata, heads, found, waiting, note) {
    const names = heads.length > 1 ? [...found, ...this.thread.splitSubgraphs(), ...waiting.length ? [INTERRUPT] : []] : [];
    if (names.length) metadata.conflicts = note.conflicts = Object.fromEntries(names.sort().map((name) => [name, heads.map(({ id }) => id)]));
    const all = new Map();
    for (const [name, sides] of [...heads.map(({ unresolved }) => unresolved), note.conflicts].flatMap((listed) => Object.entries(listed ?? {}))) {
      all.set(name, [...new Set([...all.get(name) ?? [], ...sides])].sort().reverse());
    }
    all.set(INTERRUPT, waiting.map(({ id }) => id));
    note.unresolved = Object.fromEntries([...all.keys()].sort().filter((name) => all.get(name).length).map((name) => [name, all.get(name)]));
    delete metadata.unresolved;
    if (Object.keys(note.unresolved).length) metadata.unresolved = { ...note.unresolved };
  }

  /**
   * Keeps a decision that names no checkpoint from reaching a task. It may be meant for another branch.
   * @param {any} found @param {Entry} head @param {Entry[]} waiting @param {Record<string, any>} note
   */
  #guard({ checkpoint: { channel_values: values }, metadata }, head, waiting, note) {
    note.waiting = metadata.unresolved[INTERRUPT] = [...this.thread.archive.waits(head) ? [head] : [], ...waiting].map(({ id }) => id);
    for (const channel of Object.keys(values)) if (CONTROL.test(channel)) delete values[channel];
  }

  /**
   * Completes the conversation in the values. The note gets the messages that were added, or that other heads dropped.
   * @param {Entry[]} heads @param {Record<string, any>} values @param {Merge} merge @param {Record<string, any>} note @param {boolean} fresh
   */
  async #weave(heads, values, merge, note, fresh) {
    const channel = this.rules.messages, { conversation } = this.thread, [head, ...others] = heads;
    if (merge.deltas.has(channel) || (channel in values ? isDeltaSnapshot(values[channel]) : channel in head.versions)) {
      this.#weaveDelta(heads, values, note, fresh);
      return;
    }
    if (channel in values && !Array.isArray(values[channel])) return;
    const { kept } = merge, dropped = new Set(this.values.names(others.map(({ left }) => left)).filter((name) => !kept.has(name)));
    let messages = (values[channel] ?? []).filter((one) => !dropped.has(this.values.name(one)));
    const names = messages.map((one) => this.values.name(one)), present = new Set(names), caller = openCaller(messages);
    const closed = new Set([...heads.flatMap((one) => one.closed ?? []), ...fresh && caller ? [caller] : []]);
    const unseen = this.unseen(kept).filter((name) => !present.has(name) && !this.#deferred.has(name)), seen = new Set(dropped);
    // An old worker's turns are not in the session, and follow those of the earlier branch.
    if (others.length && head.legacy) names.length = names.findLastIndex(Boolean) + 1;
    if (unseen.length) {
      const state = messages, placed = conversation.weave(names, unseen, others.length ? this.#fixed(names, values) : 0, closed.has(caller));
      messages = placed.flatMap((some, at) => [...some.map((name) => fromStored(conversation.line(name).at())), ...state.slice(at, at + 1)]);
      messages.push(...state.slice(placed.length));
      if (others.length) messages = this.#behindNamed(messages, new Set(names), others, values, caller);
      for (const name of placed.flat()) seen.add(name);
      const unplaced = new Set(unseen.filter((name) => !seen.has(name)));
      for (const id of unplaced.size ? withRivals(messages, conversation, unplaced) : []) merge.conflicts.add(`call:${id}`);
    }
    if (!caller) messages.push(...await this.#saidInLegacy(others, messages));
    if (messages.length || channel in values) values[channel] = paired(messages, conversation, closed);
    if (seen.size) note.seen = this.values.encodeNames(seen);
    if (seen.size && !(channel in head.values)) note.woven = note.seen; // the channel may turn out to be a DeltaChannel
  }

  /**
   * How many messages at the beginning take no others between them. These are a summary, and all up to a message that
   * another channel names, such as the last summarized one.
   * @param {(string | undefined)[]} names
   * @param {Record<string, any>} values
   */
  #fixed(names, values) {
    const others = inspect(Object.entries(values).filter(([name]) => name !== this.rules.messages && !CONTROL.test(name)), WHOLE);
    const first = names.findIndex(Boolean);
    return Math.max(first < 0 ? names.length : first, names.findLastIndex((name) => name?.length >= UNIQUE && others.includes(name)) + 1);
  }

  /**
   * If a channel names a message of an earlier branch, moves the turns which that branch lacks behind it.
   * @param {any[]} messages
   * @param {Set<string | undefined>} present
   * @param {Entry[]} others
   * @param {Record<string, any>} values
   * @param {string | undefined} caller
   */
  #behindNamed(messages, present, others, values, caller) {
    const names = messages.map((one) => this.values.name(one)), fixed = this.#fixed(names, values), named = names[fixed - 1];
    const known = others.map((other) => new Set(this.values.names(other.values[this.rules.messages] ?? []))).find((one) => one.has(named));
    if (!known || present.has(named)) return messages;
    const asks = names.map((name) => this.thread.conversation.lines.get(name)?.stored.role === "user");
    const next = names.findIndex((name, at) => at >= fixed && (asks[at] || (caller && name === caller))), end = next < 0 ? names.length : next;
    const stay = [], moved = [];
    for (let at = 0, moves = false; at < end; at++) {
      moves = !known.has(names[at]) && (asks[at] || moves);
      (moves ? moved : stay).push(messages[at]);
    }
    return [...stay, ...moved, ...messages.slice(end)];
  }

  /**
   * The messages that workers of release 0.2.0 have added in other branches. The session does not have those.
   * @param {Entry[]} others
   * @param {any[]} state
   */
  async #saidInLegacy(others, state) {
    const lists = await Promise.all(others.filter(({ legacy }) => legacy).map(({ values }) => this.values.decode(values[this.rules.messages] ?? [])));
    return lists.flat().filter((one) => isMessage(one) && !this.values.name(one) && !state.some((known) => known?.id === one.id));
  }

  /**
   * The messages that a DeltaChannel has had.
   * @param {Entry[]} heads
   */
  #inDelta(heads) {
    this.needHistory();
    const { archive } = this.thread, visited = new Set();
    const writes = heads.flatMap((head) => [...lineage(archive, head, visited)]).flatMap((entry) => archive.writes(placeOf(entry)));
    const written = writes.filter(({ channel }) => channel === this.rules.messages).map(({ value }) => value);
    return new Set(this.values.names([written, heads.map((head) => [head.left, head.values[START]])]));
  }

  /**
   * Notes the messages that no task has written. They are added at the end; see deltaHistory.
   * @param {Entry[]} heads @param {Record<string, any>} values @param {Record<string, any>} note @param {boolean} fresh
   */
  #weaveDelta(heads, values, note, fresh) {
    const { conversation } = this.thread, channel = this.rules.messages, known = this.#inDelta(heads), all = [...conversation.lines.keys()];
    const unseen = all.filter((name) => !known.has(name) && !this.#deferred.has(name) && conversation.line(name).shown);
    const lastCalls = conversation.results().get(conversation.caller(all.findLast((name) => known.has(name))));
    const names = fresh || [...lastCalls?.values() ?? []].every((results) => results.length) ? conversation.weave([], unseen, 0, true)[0] : [];
    if (!names.length) return;
    Object.assign(note, { seen: this.values.encodeNames(names), woven: names.map((name) => ({ span: [name, name] })) });
    delete values[channel];
  }
}
