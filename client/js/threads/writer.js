// Turns checkpoints and the writes of tasks into messages and entries. It does no IO.

import { isDeepStrictEqual } from "node:util";
import { WRITES_IDX_MAP } from "@langchain/langgraph-checkpoint";
import { bySaver } from "../questions.js";
import { place, placeOf } from "./archive.js";
import { equal, fromStored, isChunk, isMessage, isObject, nameOf, toStored } from "./messages.js";
import { BEGINNING, NOTE, START } from "./reader.js";

/** @typedef {{ task: string, path: string, writes: [string, unknown][] }} Task what a task wrote */
/** @typedef {import("./archive.js").Entry} Entry */
/** @typedef {import("./messages.js").Message} Message */
/** @typedef {import("@langchain/langgraph-checkpoint").Checkpoint} Checkpoint */

/** Fills one draft. */
export class Writer {
  /** @type {string[]} the messages that a new one follows */
  #state = [];
  /** @type {Set<string>} the messages that the state has dropped */
  #left = new Set();

  /**
   * @param {import("./link.js").Link} link
   * @param {string | null} channel of the conversation
   * @param {import("./thread.js").Draft} draft
   */
  constructor({ thread, values }, channel, draft) {
    this.thread = thread;
    this.values = values;
    this.channel = channel;
    this.draft = draft;
  }

  /**
   * Adds a checkpoint after a parent in a namespace.
   * @param {string} ns
   * @param {string | undefined} parentId
   * @param {Checkpoint} checkpoint
   * @param {Record<string, any>} metadata
   * @param {Record<string, unknown>} changed
   * @param {import("./thread.js").Visit} [fork]
   */
  async checkpoint(ns, parentId, checkpoint, metadata, changed, fork) {
    const { thread, values } = this, parent = thread.archive.checkpoints.get(place(ns, parentId));
    const { note, versions, rest } = split(checkpoint), merges = note.merged && note.of === parentId;
    const over = (ns || !parentId ? thread.heads(ns).map(({ id }) => id) : fork?.heads ?? []).filter((id) => id !== parentId && id !== checkpoint.id);
    /** @type {Entry} */
    const entry = {
      kind: "checkpoint", ns, id: checkpoint.id, at: thread.tick(), parent: parentId?.startsWith(BEGINNING) ? undefined : parentId,
      checkpoint: await values.dump(rest), versions, values: {},
      metadata: await values.dump(merges && note.conflicts ? { ...metadata, conflicts: note.conflicts } : metadata),
      ...(merges && { merged: note.merged }), ...(over.length && { over }), ...(ns.includes(":") && { root: metadata.parents?.[""] }),
    };
    const speaks = this.channel && !ns;
    if (speaks) this.#conversation(entry, checkpoint.channel_values, parent, [...note.seen ?? [], ...fork?.seen ?? []]);
    for (const [channel, value] of Object.entries(checkpoint.channel_values)) {
      if (value === undefined || !parentId && !(channel in changed)) continue;
      const former = parent?.values[channel], stays = former && !(channel in changed || merges || parent.legacy || speaks && channel === this.channel);
      entry.values[channel] = stays ? former : values.shorten(await values.encode(value), former);
    }
    this.draft.entries.push(thread.archive.pack(entry));
  }

  /**
   * Stores the messages of the state, and notes which of the session's messages the state has dropped.
   * @param {Entry} entry
   * @param {Record<string, any>} given
   * @param {Entry | undefined} parent
   * @param {any[]} seen
   */
  #conversation(entry, given, parent, seen) {
    const { values, channel } = this, { lines } = this.thread.conversation;
    const known = [parent?.left, seen.filter(({ span }) => lines.has(span[1]))];
    // New input discards the writes of an unfinished step, but their messages were said.
    if (parent && Array.isArray(given[channel])) known.push(parent.values[channel], given[START] ? [] : this.#written(parent));
    const messages = Array.isArray(given[channel]) ? given[channel].filter(isMessage) : [];
    this.#state = messages.flatMap((one) => values.name(one) ?? []);
    this.#left = new Set(values.names(known));
    for (const name of this.#state) this.#left.delete(name);
    for (const message of messages) {
      if (values.name(message)) this.#replace(message, entry.id);
      else this.#append(message);
    }
    this.#publish(given[START]?.[channel]);
    if (this.#left.size) entry.left = values.shorten(values.encodeNames(this.#left), parent?.left);
  }

  /** @param {Entry} checkpoint */
  #written(checkpoint) {
    return this.thread.archive.writes(placeOf(checkpoint)).filter(({ channel }) => channel === this.channel).map(({ value }) => value);
  }

  /**
   * Has new messages follow those of a stored checkpoint and its finished tasks.
   * @param {Entry} checkpoint
   */
  resume(checkpoint) {
    this.#state = this.values.names([checkpoint.values[this.channel], checkpoint.values[START], this.#written(checkpoint)]);
    this.#left = new Set(this.values.names(checkpoint.left));
  }

  /** @param {string} ns @param {string} id @param {Task} given @param {boolean} publish */
  async task(ns, id, { task, path, writes: given }, publish) {
    const writes = [];
    for (const [i, [channel, value]] of given.entries()) {
      if (publish && channel === this.channel && !ns) this.#publish(value);
      writes.push([WRITES_IDX_MAP[channel] ?? i, channel, this.values.shorten(await this.values.encode(value))]);
    }
    this.draft.entries.push(this.thread.archive.pack({ kind: "writes", ns, id, at: this.thread.tick(), task, path, writes }));
  }

  /**
   * Appends the new messages of an update, up to the first one that the reducer has yet to complete.
   * @param {any} update
   */
  #publish(update) {
    for (const value of [update].flat().filter((one) => one?.type !== "remove")) {
      if (!isMessage(value) || isChunk(value)) return;
      if (!this.values.name(value)) this.#append(value);
    }
  }

  /** @param {Message} message */
  #append(message) {
    if (this.draft.inline) return;
    const stored = toStored(message), { conversation } = this.thread, { cautious } = this.draft, call = stored.tool_call_id;
    // A node refuses a second result, as after time travel, and one without a call.
    if (call && (cautious || ![...conversation.results().values()].some((calls) => calls.get(call)?.length === 0))) {
      stored.metadata.langchain.tool_call_id = call;
      delete stored.tool_call_id;
    }
    stored.parent = conversation.parentFor(cautious ? undefined : this.#state.at(-1), this.#left);
    conversation.add(stored);
    this.draft.appended.push(stored.id);
    this.#state.push(stored.id);
  }

  /**
   * Edits a message that the state has replaced. What an edit cannot change stays in the checkpoint.
   * @param {Message} message
   * @param {string} checkpoint
   */
  #replace(message, checkpoint) {
    const name = nameOf(message.id), line = this.thread.conversation.line(name), { draft } = this, { stored } = line;
    if (line.standsFor(message) || draft.cautious || !line.shown || draft.edited.has(name) || draft.appended.includes(name)) return;
    const now = toStored(message), langchain = { ...now.metadata.langchain, checkpoint, ...(!bySaver(stored.metadata) && { foreign: true }) };
    for (const key of ["name", "tool_call_id"]) if (key in now && now[key] !== stored[key]) langchain[key] = now[key];
    const edited = { ...stored, content: now.content, metadata: { ...(isObject(stored.metadata) && stored.metadata), langchain } };
    if (isDeepStrictEqual(now.content, stored.content) && !equal(fromStored(edited), message)) return;
    draft.edited.set(name, stored);
    line.revise(edited);
  }
}

/**
 * The reader's note, the versions of the channels, and the other fields except for the values.
 * @param {Checkpoint} checkpoint
 */
function split({ channel_versions: versions = {}, versions_seen: seen = {}, ...rest }) {
  const real = (some) => Object.fromEntries(Object.entries(some).filter(([key]) => !key.startsWith(NOTE)));
  const note = JSON.parse(Object.keys(versions).find((key) => key.startsWith(NOTE))?.slice(NOTE.length) ?? "{}");
  delete rest.channel_values;
  const versions_seen = Object.fromEntries(Object.entries(seen).map(([node, some]) => [node, real(some)]));
  return { note, versions: real(versions), rest: { ...rest, versions_seen } };
}
