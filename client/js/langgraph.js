// A checkpointer of LangGraph.js that keeps each thread as a conversation in causeway: see docs/integrate/langgraph.md.

import { ensureConfig } from "@langchain/core/runnables";
import { BaseCheckpointSaver, INTERRUPT, RESUME, copyCheckpoint, getCheckpointId } from "@langchain/langgraph-checkpoint";
import { modelHeadersOf } from "./adapter.js";
import { AFTER_APPROVALS } from "./agenda.js";
import { INSIDE } from "./graph-handler.js";
import { locate, textOfId } from "./names.js";
import { takenOverError } from "./takeover.js";
import { NO_TASK, awaited, decisionIn, fitting, wasRead } from "./threads/approvals.js";
import { Foreign, place } from "./threads/archive.js";
import { endedKey } from "./threads/asks.js";
import { insertFiles, withoutFiles } from "./threads/attachments.js";
import { deltaHistory } from "./threads/deltas.js";
import { Link } from "./threads/link.js";
import { giveIds, nameOf } from "./threads/messages.js";
import { markPins, withoutPinMarks } from "./threads/pins.js";
import { START, atRest, published } from "./threads/publishing.js";
import { BEGINNING, Reader } from "./threads/reader.js";
import { Recorder } from "./threads/recorder.js";
import { ASK_AGAIN, CHANNELS, DECIDED, EDITED, SEEN, runOf } from "./threads/run.js";
import { checkUnchanged, guardEdits, isRun, latestFor, listsForInput, notingCaller, takeInput } from "./threads/start.js";
import { refuseRun } from "./threads/takeover.js";
import { Writer, split } from "./threads/writer.js";

export { graphHandler } from "./graph-handler.js";
export { CausewayStore } from "./store.js";
export { toolClaims } from "./tool-claims.js";
export { published };

const REMEMBERED = 100; // threads

export class AmbiguousResume extends Error {
  name = "AmbiguousResume";

  /** @param {string} threadId @param {string[]} checkpointIds */
  constructor(threadId, checkpointIds) {
    super(`the thread ${threadId} went on at several sites, so the decision may be meant for another call. These checkpoints wait for one: ` +
      `${checkpointIds.join(", ")}. Put one of them into the config as checkpoint_id, show its interrupt, and resume with that config`);
    this.threadId = threadId;
    this.checkpointIds = checkpointIds;
  }
}

export class UnmergedChannels extends Error {
  name = "UnmergedChannels";

  /** @param {string} threadId @param {string[]} channels */
  constructor(threadId, channels) {
    super(`the thread ${threadId} went on at several sites, and a merge would drop one site's updates of: ${channels.join(", ")}. ` +
      "Give CausewaySaver channels: builder.channels to merge them by their reducers, and onConflict for those that a reducer cannot merge. " +
      "For this thread alone, or for a DeltaChannel, write these channels with updateState");
    this.threadId = threadId;
    this.channels = channels;
  }
}

/**
 * Refuses to go on from a merge that drops a reducer's updates, unless the caller has settled that channel.
 * @param {string} threadId @param {Record<string, any>} note @param {(string | undefined)[]} settled
 */
function checkMerge(threadId, note, settled) {
  const unmerged = (note.unmerged ?? []).filter((name) => !settled.includes(name));
  if (unmerged.length) throw new UnmergedChannels(threadId, unmerged);
}

export class StaleResume extends Error {
  name = "StaleResume";

  /** @param {string} threadId */
  constructor(threadId) {
    super(`the thread ${threadId} does not wait for this decision: the interrupt was decided or cancelled, or has not reached this node. ` +
      "Read the state again. Continue a decided run with the input null. " +
      "If a message was edited or redacted while the run waited, give new input to ask again");
    this.threadId = threadId;
  }
}

export class CausewaySaver extends BaseCheckpointSaver {
  /** @type {import("./threads/link.js").Setup} */
  #setup;
  /** @type {import("./threads/merge.js").Rules} */
  #rules;
  /** @type {Map<string, Link>} the one used last at the end */
  #links = new Map();

  /** @type {typeof fetch} */
  modelFetch = async (url, init) => {
    const thread = ensureConfig().configurable?.thread_id, { client, prefix } = this.#setup;
    const own = thread === undefined ? { "Causeway-Task": "adapter" } : modelHeadersOf(await locate(client, prefix + textOfId(thread)));
    return fetch(url, { ...init, headers: { ...Object.fromEntries(new Headers(init?.headers)), ...own } });
  };

  /** @param {import("./causeway.js").Client} client @param {import("./langgraph.js").SaverOptions} options */
  constructor(client, { open, labels, timeout = 60_000, serde, prefix = "lg:", messages = serde ? null : "messages", channels = {}, onConflict, secret = "",
    publish = published, keepApprovals = false } = {}) {
    super(serde);
    const opening = (id) => ({ ...open, labels: { ...open?.labels, ...labels?.(id), kind: "langgraph" } });
    this.#setup = { client, prefix, opening, timeout, secret, serde: this.serde, plain: !serde };
    this.#rules = { messages, channels, onConflict, publish, keepApprovals };
    for (const name of ["getTuple", "putWrites"]) {
      if (this[name] !== CausewaySaver.prototype[name]) this[name] = notingCaller(this[name]);
    }
    this[INSIDE] = {
      client, prefix, channel: messages, publish, keepApprovals,
      sessionOf: (id) => this.#with(id, (link) => link.opened()),
      attend: (id, question, atBreakpoint) => this.#with(id, (link) => this.#attend(link, question, atBreakpoint)),
      waitForCalls: (id) => this.#links.get(textOfId(id))?.waitForCalls(),
      hasStored: (id, message) => this.#with(id, async (link) => link.thread.conversation.lines.has(nameOf(message))),
      nextStep: (id, policy) => this.#with(id, (link) => this.#recorder(link).nextStep(policy)),
      fail: (id, step) => this.#with(id, (link) => this.#recorder(link).fail(step)),
      askedAbout: (id, caller, call) => this.#with(id, async (link) =>
        ({ isKept: (await this.#awaited(link)).some(({ kept }) => kept || keepApprovals), asks: await this.#recorder(link).askedAbout(caller, call) })),
      noteEnded: (id, caller, call) => this.#with(id, async (link) => link.ended.add(endedKey(caller, call))),
    };
  }

  /** Two nodes that are apart may both write the fifth version of a channel: the fraction tells them apart. */
  getNextVersion(current) { return Math.floor(current ?? 0) + 1 + Math.random(); }

  async getTuple(config) {
    const { thread_id, checkpoint_ns: ns = "" } = config.configurable ?? {}, id = getCheckpointId(config);
    if (thread_id === undefined) return undefined;
    return this.#with(thread_id, async (link) => {
      await link.refresh();
      const latest = !ns && (!id || id === this.#reader(link).heads()[0]?.id), entry = !latest && await find(link, config);
      const found = await link.reading(() => (latest ? this.#latest(link, Boolean(id), config) : entry && this.#reader(link).stored(entry)));
      if (!found) return undefined;
      // A run from a named checkpoint also looks whether that is the latest one, with a checkpoint_id that is undefined.
      const onlyLooks = !id && "checkpoint_id" in config.configurable;
      if (isRun(config) && !onlyLooks) checkMerge(link.id, runOf(found.config).note, [runOf(config).resolved]);
      if (SEEN in config.configurable) found.config.configurable[SEEN] ??= "{}"; // LangGraph would otherwise hand the caller's old note on
      const unmerged = () => [...link.thread.heads(""), ...this.#reader(link).waiting()];
      if (latest || (await link.reading(unmerged)).includes(entry)) link.thread.visited.delete(found.checkpoint.id);
      else if (!ns) link.thread.visited.set(id, this.#reader(link).visit()); // what continues this checkpoint is a fork by time travel
      if (!ns && this.#rules.messages) await link.reading(() => guardEdits(this.#reader(link), found, config, link.thread.visited.has(found.checkpoint.id)));
      const start = !ns && isRun(config) && link.thread.archive.checkpoints.get(place("", found.checkpoint.id));
      const agrees = !link.thread.visited.has(found.checkpoint.id) ? await this.#recorder(link).prepare(found) : () => true;
      if (start) {
        const fits = await link.reading(() => fitting(this.#reader(link), start));
        link.fits.set(start, (interrupt, value) => fits(interrupt, value) && (DECIDED in config.configurable || agrees(interrupt, value)));
      }
      link.handed.add(found.checkpoint.id);
      link.erased.delete(found.checkpoint.id);
      const values = found.checkpoint.channel_values;
      const states = isRun(config) ? [[values, found.pendingWrites], ...listsForInput(values[this.#rules.messages])] : [];
      for (const state of states) await insertFiles(link, state);
      for (const state of states) markPins(link.thread.conversation, state);
      return found;
    });
  }

  /** @param {Link} link @param {boolean} hasId @param {import("@langchain/core/runnables").RunnableConfig} config */
  async #latest(link, hasId, config) {
    const named = hasId && !runOf(config).note.waiting;
    if (link.thread.version && !link.thread.conversation.ordered && this.#reader(link).unseen().length) await link.relist();
    const channels = { ...config.configurable[CHANNELS], ...this.#rules.channels };
    return latestFor(new Reader(link, { ...this.#rules, channels }), named, config);
  }

  async *list(config, { limit = Infinity, before = undefined, filter = {} } = {}) {
    const { thread_id: only, checkpoint_ns: ns, checkpoint_id: checkpoint } = config.configurable ?? {};
    const search = { ns, checkpoint, filter, bound: before && getCheckpointId(before) };
    for await (const id of only === undefined ? this.#ids() : [only]) {
      if (limit <= 0) return;
      const found = await this.#with(id, (link) => link.readingNewest(limit, async (thread) => {
        const tuples = matching(new Reader({ id: link.id, thread, values: link.valuesOf(thread) }, this.#rules), search, limit);
        if (thread.whole) return tuples;
        const decoded = []; // a tail must show now whether it is long enough
        for await (const tuple of tuples) decoded.push(tuple);
        return decoded;
      })).catch((error) => {
        if (only === undefined && error instanceof Foreign) return []; // none of this saver's threads
        throw error;
      });
      for await (const tuple of found) {
        limit--;
        yield tuple;
      }
    }
  }

  /** Gives the ends of a thread's branches, the latest first. */
  async branches(config) {
    const { thread_id, checkpoint_ns: ns = "" } = needed(config, "thread_id");
    return this.#withHistory(thread_id, (link) => {
      const all = link.thread.archive.history().filter((one) => one.ns === ns);
      const continued = new Set(all.flatMap(({ parent, merged = [] }) => [parent, ...merged]));
      return Promise.all(all.filter(({ id }) => !continued.has(id)).map((one) => this.#reader(link).stored(one)));
    });
  }

  async put(config, given, metadata, newVersions) {
    const { thread_id, checkpoint_ns: ns = "", checkpoint_id: parent } = needed(config, "thread_id");
    const checkpoint = copyCheckpoint(given), { id, channel_values: values } = checkpoint, channel = this.#rules.messages, run = runOf(config);
    const { note } = split(checkpoint), updated = metadata.source === "update" ? Object.keys(newVersions) : [];
    if (note.of === parent) checkMerge(textOfId(thread_id), note, [run.resolved, ...updated]); // getTuple refuses only the runs that it recognises
    if (metadata.source === "input") takeInput(values[channel], values[START]?.[channel], run);
    if (channel && !ns) for (const update of [values[channel], values[START]?.[channel]]) giveIds(update);
    const known = this.#links.get(textOfId(thread_id)), asks = metadata.source === "input" && isRun(config) && channel && !ns;
    if (asks && known?.thread.takenOver && !run.serving) { // serve heeds takeovers itself
      known.refused.add(id);
      return this.#with(thread_id, (link) => refuseRun(link, this.#rules, values[START]?.[channel]));
    }
    await this.#with(thread_id, async (link) => {
      checkpoint.channel_values = withoutPinMarks(withoutFiles(values));
      const copies = !ns && metadata.source === "fork" && link.thread.archive.continued.has(place(ns, parent));
      const fork = link.thread.visited.get(parent) ?? (copies ? this.#reader(link).visit() : undefined);
      const tasks = link.early.get(place(ns, id)) ?? [], continues = parent ?? metadata.parents?.[""];
      link.thread.visited.delete(parent);
      link.early.delete(place(ns, id));
      await this.#persist(link, config, id, tasks, async (manner) => {
        if (parent && !parent.startsWith(BEGINNING)) await lookFor(link, ns, parent);
        await link.commit(async (draft) => {
          const writer = new Writer(link, this.#rules, run, draft);
          await writer.checkpoint(ns, parent, checkpoint, metadata, newVersions, fork);
          for (const task of tasks) await writer.task(ns, id, task, true);
        }, continues, manner);
      }).finally(() => {
        link.erased.delete(id);
        (link.erased.has(continues) ? link.erased : link.handed).add(id);
      });
      if (!ns && atRest(values) && link.thread.archive.checkpoints.get(place(ns, parent))?.served) {
        for (const question of config.configurable[ASK_AGAIN] ?? []) await link.defer(question).catch(unlisted(link));
      }
      const cancels = metadata.source === "input" && !(DECIDED in config.configurable);
      if (!ns && (cancels || atRest(values))) {
        link.ended.clear();
        await this.#recorder(link).close().catch(unlisted(link));
      }
      if (link.thread.labelled && !ns) await this.#relabel(link).catch(unlisted(link));
    });
    return { configurable: { thread_id, checkpoint_ns: ns, checkpoint_id: id } };
  }

  /** It is not async: LangGraph does not wait for the result, so only an immediate error keeps a run from starting. */
  putWrites(config, writes, taskId, path = "") {
    const decision = decisionIn(taskId, writes);
    const { thread_id, checkpoint_id: id, [EDITED]: edited } = config.configurable ?? {};
    if (thread_id !== undefined && this.#links.get(textOfId(thread_id))?.refused.delete(id)) throw takenOverError();
    if (edited && edited === id && (decision || taskId === NO_TASK)) throw new StaleResume(textOfId(thread_id));
    if (decision) checkUnchanged(config);
    if (decision && isRun(config) && !this.#takes(config, ...decision)) throw new StaleResume(textOfId(thread_id));
    return this.#putWrites(config, writes, taskId, path);
  }

  /** Whether a decision can reach the interrupt that it names. */
  #takes(config, interrupt, value) {
    const { thread_id, checkpoint_ns: ns, checkpoint_id: id } = config.configurable, link = this.#links.get(textOfId(thread_id));
    if (ns || !link || runOf(config).note.waiting) return true;
    if (!link.thread.heads("").length) return !interrupt && !this.#rules.keepApprovals;
    return link.fits.get(link.thread.archive.checkpoints.get(place("", id)))?.(interrupt, value) ?? true;
  }

  async #putWrites(config, writes, taskId, path) {
    const { thread_id, checkpoint_ns: ns = "", checkpoint_id: id } = needed(config, "thread_id", "checkpoint_id");
    const task = { task: taskId, path, writes: [...writes] }, run = runOf(config);
    if (run.note.waiting && writes.some(([channel]) => channel === RESUME)) throw new AmbiguousResume(textOfId(thread_id), run.note.waiting);
    checkMerge(textOfId(thread_id), run.note, [run.resolved, ...writes.map(([channel]) => channel)]); // an update stores its writes first
    for (const [channel, update] of writes) if (channel === this.#rules.messages && !ns) giveIds(update);
    task.writes = withoutPinMarks(withoutFiles(task.writes));
    await this.#with(thread_id, (link) => this.#persist(link, config, id, [task], async (manner) => {
      const entry = await lookFor(link, ns, id);
      if (!entry && !link.erased.has(id)) {
        // LangGraph stores in the background, so writes can overtake their checkpoint. Nothing can read them without it,
        // and their messages belong after its messages: put stores both. The beginning is never stored.
        if (!id.startsWith(BEGINNING)) link.early.set(place(ns, id), [...link.early.get(place(ns, id)) ?? [], task]);
        return;
      }
      await link.commit(async (draft) => {
        const writer = new Writer(link, this.#rules, run, draft);
        writer.resume(entry);
        await writer.task(ns, id, task, !entry.legacy && link.thread.heads(ns).includes(entry));
      }, id, manner);
    }));
  }

  /**
   * Stores a step of a run, and lists the session as waiting if a task asks for a decision.
   * @param {Link} link
   * @param {import("@langchain/core/runnables").RunnableConfig} config
   * @param {string} checkpoint of the tasks
   * @param {import("./threads/writer.js").Task[]} tasks
   * @param {Parameters<Link["persist"]>[0]} write
   */
  async #persist(link, config, checkpoint, tasks, write) {
    const { checkpoint_ns: ns } = config.configurable;
    const asks = !ns && tasks.some(({ writes }) => writes.some(([channel]) => channel === INTERRUPT));
    const listed = asks && Boolean(this.#rules.keepApprovals || runOf(config).turn || DECIDED in config.configurable);
    await link.persist(write, listed);
    if (asks && link.thread.archive.checkpoints.has(place("", checkpoint))) await this.#recorder(link).ask(listed).catch(unlisted(link));
    if (listed) await this.#relabel(link).catch(unlisted(link));
  }

  /**
   * Returns whether the thread waits. It looks again after a write, because another run may have gone on.
   * @param {Link} link
   */
  async #relabel(link, stopped = false) {
    for (let written; ;) {
      const waits = (await this.#awaited(link, stopped)).length > 0;
      if (waits === written) return waits;
      written = waits;
      if (waits || !(await this.#recorder(link).openApprovals()).length) await link.label(waits); // else the last outcome removes the label
    }
  }

  /** @param {Link} link */
  #awaited(link, stopped = false) { return link.reading(() => awaited(this.#reader(link), stopped)); }

  /**
   * Repairs the waiting list, and defers a question while an approval is kept.
   * @param {Link} link @param {string} question @param {boolean} atBreakpoint
   */
  async #attend(link, question, atBreakpoint) {
    await link.refresh();
    const recorder = this.#recorder(link);
    if (link.thread.heads("").some((head) => link.thread.archive.interrupts(head).length)) await recorder.ask(true).catch(unlisted(link));
    const known = await recorder.readIfAsked(), hasOpen = known.some(({ outcome }) => !outcome);
    if (await recorder.isDropped(known)) {
      if (!hasOpen) await link.label(false); // during the next run, a label that is left would count as a breakpoint
      return { waits: false, read: false, dropped: true };
    }
    const waits = await this.#relabel(link, atBreakpoint);
    if (waits && this.#rules.keepApprovals && link.thread.labelled) await link.defer(question, hasOpen ? AFTER_APPROVALS : "");
    return { waits, read: await link.reading(() => wasRead(this.#reader(link), question)) };
  }

  async deleteThread(id) { await this.#with(id, (link) => link.erase()); }

  async getDeltaChannelHistory({ config, channels }) {
    return this.#withHistory(needed(config, "thread_id").thread_id, async (link) => {
      const found = await find(link, config), { note } = runOf(config);
      // With a note, the state is that of a checkpoint which the next run will store.
      const entry = found && note.of ? { ...found, id: "", parent: found.id, reading: true, merged: note.merged, woven: note.woven } : found;
      const of = async (channel) => [channel, entry ? await deltaHistory(link.values, entry, channel, this.#rules.messages) : { writes: [] }];
      const histories = Object.fromEntries(await Promise.all(channels.map(of)));
      await insertFiles(link, histories);
      markPins(link.thread.conversation, histories);
      return histories;
    });
  }

  /** @param {Link} link */
  #reader(link) { return new Reader(link, this.#rules); }

  /** @param {Link} link */
  #recorder(link) { return new Recorder(link, this.#rules); }

  /**
   * Makes a call when the earlier calls for its thread are done.
   * @template T
   * @param {unknown} given
   * @param {(link: Link) => Promise<T>} call
   */
  #with(given, call) {
    const id = textOfId(given), link = this.#links.get(id) ?? new Link(id, this.#setup);
    this.#links.delete(id);
    for (const [other, { idle }] of this.#links) if (idle && this.#links.size >= REMEMBERED) this.#links.delete(other);
    this.#links.set(id, link);
    return link.inTurn(() => call(link));
  }

  /**
   * @template T
   * @param {unknown} id
   * @param {(link: Link) => Promise<T>} call
   */
  #withHistory(id, call) {
    return this.#with(id, async (link) => {
      await link.refresh();
      await link.readHistory();
      return call(link);
    });
  }

  async *#ids() {
    const { client, prefix } = this.#setup;
    for (let after = ""; after !== undefined;) {
      const query = new URLSearchParams({ label: "kind=langgraph", sort: "name", limit: "1000", missing: "mark" });
      if (after) query.set("after", after);
      const page = await client.call("GET", `/v1/spaces/${encodeURIComponent(client.space)}/sessions?${query}`);
      for (const { id, context } of page.sessions) {
        if (context?.id_json) yield JSON.parse(context.id_json);
        else if (id.startsWith(prefix)) yield id.slice(prefix.length);
      }
      after = page.next;
    }
  }
}

/**
 * A label or an approval that cannot be written must not fail the run.
 * @param {Link} link
 */
const unlisted = ({ id }) => (error) => console.warn(`causeway: the waiting list was not updated for thread ${id}: ${error.message}`);

/**
 * The checkpoints that a list gives of one thread.
 * @param {Reader} reader
 * @param {{ ns?: string, checkpoint?: string, bound?: string, filter: Record<string, unknown> }} search
 * @param {number} limit
 */
async function* matching(reader, { ns, checkpoint, bound, filter }, limit) {
  for (const entry of bound ? reader.thread.olderThan(bound) : reader.thread.newestFirst()) {
    if (entry.ns !== (ns ?? entry.ns) || checkpoint && entry.id !== checkpoint) continue;
    const metadata = await reader.values.decode(entry.metadata);
    if (!Object.entries(filter).every(([key, value]) => metadata[key] === value)) continue;
    yield await reader.stored(entry);
    limit--;
    if (limit <= 0) return;
  }
}

/**
 * The checkpoint that a config means.
 * @param {Link} link
 * @param {import("@langchain/core/runnables").RunnableConfig} config
 */
async function find(link, config) {
  const { checkpoint_ns: ns = "", checkpoint_map: map } = config.configurable, id = getCheckpointId(config), [head] = link.thread.heads(ns);
  if (!id && head) return head;
  if (id || !link.thread.heads("").some((root) => map?.[""] >= root.id)) await link.readHistory(); // else a new call of a subgraph
  const { archive } = link.thread;
  return id ? archive.checkpoints.get(place(ns, id)) : archive.history().find((one) => one.ns === ns);
}

/**
 * A checkpoint that another program may have stored.
 * @param {Link} link
 * @param {string} ns
 * @param {string} id
 */
async function lookFor(link, ns, id) {
  const known = () => link.thread.archive.checkpoints.get(place(ns, id));
  if (!known()) await link.refresh();
  if (!known() && [...link.thread.heads(""), ...link.thread.heads(ns)].some((head) => id < head.id)) await link.readHistory();
  return known();
}

/**
 * What the framework must say.
 * @returns {Record<string, any>}
 */
function needed({ configurable = {} }, ...keys) {
  for (const key of keys) if (configurable[key] === undefined) throw new Error(`config.configurable has no ${key}`);
  return configurable;
}
