// A checkpointer of LangGraph.js that keeps threads in causeway: see client/js/langgraph.md.
//
// A thread is a session. Each checkpoint, and what its tasks wrote, is a message named after its content, so that
// writing it again changes nothing. Long values are kept in parts: of a list that grows, only the end is written again.
// The saver remembers the threads that it has read, and asks the node for what came since.

import { BaseCheckpointSaver, TASKS, WRITES_IDX_MAP, compareWritesSortKeys, copyCheckpoint, getCheckpointId,
  maxChannelVersion, writesSortKey } from "@langchain/langgraph-checkpoint";
import { GONE, batches, codeOf, digest } from "./adapter.js";
import { Unavailable } from "./causeway.js";
import { locate, textOfId } from "./names.js";

const PREFIX = "lg:"; // of the sessions
const LABELS = { kind: "langgraph" };
const PART = 4_096; // UTF-16 units
const LONG = 200_000; // bytes of a message that has no room for ends of values
const REMEMBERED = 100; // threads
const LACKING = [...GONE, "unknown_parent", "message_exists"]; // the node has less than the saver knows, or more

/** What is known of a thread. */
class Thread {
  since = ""; // the version up to which it was read
  last = ""; // the latest message
  clock = 0; // orders what was written about one thing
  messages = new Map(); // by id
  checkpoints = new Map(); // by namespace, then by id
  values = new Map(); // by namespace, channel and version
  writes = new Map(); // by namespace and checkpoint, then by task and place
  parts = new Map(); // ids by text

  add({ id, role, content }) {
    if (this.messages.has(id)) return;
    this.messages.set(id, { id, role, content });
    this.last = id;
    if (role === "part") {
      this.parts.set(content, id);
      return;
    }
    this.clock = Math.max(this.clock, content.at);
    if (role === "checkpoint") this.#addCheckpoint(content);
    else if (role === "writes") this.#addWrites(content);
  }

  /** Whether changes are of another thread than the known one: they share no checkpoint or write. Parts are the same in any thread. */
  strangeTo(changes) {
    const own = changes.filter(({ message }) => message && message.role !== "part");
    return this.messages.size > 0 && own.length > 0 && !own.some(({ message }) => this.messages.has(message.id));
  }

  #addCheckpoint(content) {
    const { ns, id, at, values } = content, all = entry(this.checkpoints, ns);
    if (!(all.get(id)?.at > at)) all.set(id, content);
    for (const [channel, version, value] of values) this.values.set(name(ns, channel, version), value);
  }

  /** Of one task the first result counts, as with other savers, but the latest error, interrupt and answer to that. */
  #addWrites({ ns, checkpoint, task, path, at, writes }) {
    const all = entry(this.writes, name(ns, checkpoint));
    for (const [i, [channel, value]] of writes.entries()) {
      const place = WRITES_IDX_MAP[channel] ?? i, key = name(task, place), known = all.get(key);
      if (!known || (place < 0 ? at > known.at : at < known.at)) {
        all.set(key, { at, task, channel, value, order: writesSortKey(path, task, place) });
      }
    }
  }

  text({ parts, end }) {
    return parts.map((id) => {
      const part = this.messages.get(id);
      if (!part) throw new Error("a part of the thread has not reached this node yet");
      return part.content;
    }).join("") + end;
  }
}

export class CausewaySaver extends BaseCheckpointSaver {
  #client;
  #open;
  #timeout;
  #threads = new Map(); // by id, what was used last at the end: promises of threads

  constructor(client, { open = undefined, timeout = 60_000, serde = undefined } = {}) {
    super(serde);
    this.#client = client;
    this.#open = { order: "chat", ...open, labels: { ...open?.labels, ...LABELS } };
    this.#timeout = timeout;
  }

  /** Two nodes that are apart may both write the fifth version of a channel: the fraction tells them apart. */
  getNextVersion(current) { return Math.floor(current ?? 0) + 1 + Math.random(); }

  async getTuple(config) {
    const { thread_id: id, checkpoint_ns: ns = "" } = config.configurable ?? {};
    if (id === undefined) return undefined;
    return this.#tuple(await this.#read(id), id, ns, getCheckpointId(config));
  }

  async *list(config, { limit = Infinity, before = undefined, filter = {} } = {}) {
    const { thread_id: only, checkpoint_ns: ns, checkpoint_id: checkpoint } = config.configurable ?? {};
    const bound = before && getCheckpointId(before);
    for await (const id of only === undefined ? this.#ids() : [only]) {
      const thread = await this.#read(id);
      const found = [...thread.checkpoints].filter(([its]) => ns === undefined || its === ns)
        .flatMap(([, all]) => [...all.values()])
        .filter((one) => (!checkpoint || one.id === checkpoint) && (!bound || one.id < bound))
        .sort((a, b) => (a.id < b.id ? 1 : -1));
      for (const one of found) {
        if (limit <= 0) return;
        const tuple = await this.#tuple(thread, id, one.ns, one.id);
        if (!Object.entries(filter).every(([key, value]) => tuple.metadata[key] === value)) continue;
        limit--;
        yield tuple;
      }
    }
  }

  /** Gives the ends of a thread's branches, the latest first. */
  async branches(config) {
    const { thread_id: id, checkpoint_ns: ns = "" } = config.configurable;
    const thread = await this.#read(id), all = [...thread.checkpoints.get(ns)?.values() ?? []];
    const continued = new Set(all.map(({ parent }) => parent));
    const ends = all.filter((one) => !continued.has(one.id)).sort((a, b) => (a.id < b.id ? 1 : -1));
    return Promise.all(ends.map((one) => this.#tuple(thread, id, ns, one.id)));
  }

  async put(config, checkpoint, metadata, newVersions) {
    const { thread_id, checkpoint_ns: ns = "", checkpoint_id: parent } = needed(config, "thread_id");
    const { channel_values: values, ...rest } = copyCheckpoint(checkpoint);
    const stored = Object.entries(newVersions).filter(([channel]) => values[channel] !== undefined);
    const [head, told, ...texts] = await Promise.all([rest, metadata, ...stored.map(([channel]) => values[channel])]
      .map((value) => this.#dump(value)));
    await this.#write(thread_id, "checkpoint", (keep) => ({
      ns, id: checkpoint.id, parent, checkpoint: keep(head), metadata: keep(told),
      values: stored.map(([channel, version], i) => [channel, version, keep(texts[i])]),
    }));
    return { configurable: { thread_id, checkpoint_ns: ns, checkpoint_id: checkpoint.id } };
  }

  async putWrites(config, writes, task, path = "") {
    const { thread_id, checkpoint_ns: ns = "", checkpoint_id: checkpoint } =
      needed(config, "thread_id", "checkpoint_id");
    const texts = await Promise.all(writes.map(([, value]) => this.#dump(value)));
    await this.#write(thread_id, "writes", (keep) => ({
      ns, checkpoint, task, path, writes: writes.map(([channel], i) => [channel, keep(texts[i])]),
    }));
  }

  async deleteThread(id) {
    try {
      await (await this.#session(id)).erase();
    } catch (error) {
      if (!GONE.includes(error.code)) throw error;
    }
    this.#threads.delete(textOfId(id));
  }

  /** As the framework does it, but the thread is read once and not for each checkpoint. */
  async getDeltaChannelHistory(options) {
    const { thread_id: id } = needed(options.config, "thread_id"), thread = await this.#read(id);
    const getTuple = ({ configurable: { checkpoint_ns: ns = "", checkpoint_id } }) =>
      this.#tuple(thread, id, ns, checkpoint_id);
    return super.getDeltaChannelHistory.call({ getTuple }, options);
  }

  /** @returns {Promise<import("@langchain/langgraph-checkpoint").CheckpointTuple | undefined>} */
  async #tuple(thread, thread_id, ns, wanted) {
    const all = thread.checkpoints.get(ns) ?? new Map();
    const record = all.get(wanted || [...all.keys()].reduce((a, b) => (a > b ? a : b), ""));
    if (!record) return undefined;
    const at = (checkpoint_id) => ({ configurable: { thread_id, checkpoint_ns: ns, checkpoint_id } });
    const checkpoint = await this.#load(thread, record.checkpoint);
    const stored = Object.entries(checkpoint.channel_versions).map(([channel, version]) =>
      [channel, thread.values.get(name(ns, channel, version))]).filter(([, value]) => value);
    checkpoint.channel_values = Object.fromEntries(await Promise.all(stored.map(async ([channel, value]) =>
      [channel, await this.#load(thread, value)])));
    if (checkpoint.v < 4 && record.parent) await this.#takeSends(thread, checkpoint, ns, record.parent);
    return {
      config: at(record.id), checkpoint, metadata: await this.#load(thread, record.metadata),
      pendingWrites: await this.#pending(thread, ns, record.id),
      ...(record.parent && { parentConfig: at(record.parent) }),
    };
  }

  /**
   * Gives what the tasks of a checkpoint wrote, in the order in which a run applies it.
   * @returns {Promise<import("@langchain/langgraph-checkpoint").CheckpointPendingWrite[]>}
   */
  async #pending(thread, ns, checkpoint) {
    const all = [...thread.writes.get(name(ns, checkpoint))?.values() ?? []]
      .sort((a, b) => compareWritesSortKeys(a.order, b.order));
    return Promise.all(all.map(async ({ task, channel, value }) => [task, channel, await this.#load(thread, value)]));
  }

  /** Checkpoints of old formats have the sends of their parent as a channel. */
  async #takeSends(thread, { channel_values: values, channel_versions: versions }, ns, parent) {
    const sends = (await this.#pending(thread, ns, parent)).filter(([, channel]) => channel === TASKS);
    values[TASKS] = sends.map(([, , value]) => value);
    const others = Object.values(versions);
    versions[TASKS] = others.length ? maxChannelVersion(...others) : this.getNextVersion(undefined);
  }

  /** Text and type of a value; what is no text, as base64. */
  async #dump(value) {
    const [type, bytes] = await this.serde.dumpsTyped(value);
    try {
      return { type, text: new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes) };
    } catch {
      return { type, text: Buffer.from(bytes).toString("base64"), base64: true };
    }
  }

  async #load(thread, value) {
    const bytes = Buffer.from(thread.text(value), value.base64 ? "base64" : "utf8");
    return this.serde.loadsTyped(value.type, new Uint8Array(bytes));
  }

  #session(id) { return locate(this.#client, PREFIX + textOfId(id)); }
  async #path(id) { return `${this.#sessions()}/${encodeURIComponent((await this.#session(id)).id)}`; }
  #sessions() { return `/v1/spaces/${encodeURIComponent(this.#client.space)}/sessions`; }

  async *#ids() {
    for (let after = ""; after !== undefined;) {
      const query = new URLSearchParams({ label: "kind=langgraph", sort: "name", limit: "1000" });
      if (after) query.set("after", after);
      const page = await this.#client.call("GET", `${this.#sessions()}?${query}`);
      yield* page.sessions.map(({ id, context }) => (context?.id_json ? JSON.parse(context.id_json) : id.slice(PREFIX.length)));
      after = page.next;
    }
  }

  /** Reads what came to a thread; one reader after the other. */
  #read(given) {
    const id = textOfId(given);
    const known = this.#threads.get(id) ?? Promise.resolve(new Thread());
    const thread = known.then((before) => this.#update(id, before));
    this.#threads.delete(id);
    this.#threads.set(id, thread.catch(() => known)); // a failed read changes nothing
    if (this.#threads.size > REMEMBERED) this.#threads.delete(this.#threads.keys().next().value);
    return thread;
  }

  async #update(id, thread) {
    for (;;) {
      let page;
      try {
        page = await this.#client.call("GET", `${await this.#path(id)}/changes?limit=1000&since=${thread.since}`);
      } catch (error) {
        if (GONE.includes(error.code)) return new Thread();
        if (codeOf(error) === "session_not_found") return thread; // the node that has it is away
        if (codeOf(error) !== "version_away" || !thread.since) throw error;
        thread.since = ""; // this node cannot tell what was read, and may lack it
        continue;
      }
      if (!thread.since && thread.strangeTo(page.changes)) thread = new Thread(); // it was deleted and began anew
      if (thread.since && !page.behind && page.changes.some(({ type }) => type === "open")) {
        thread = new Thread(); // it was deleted and began anew, or began at two nodes
        continue;
      }
      for (const { message } of page.changes) if (message) thread.add(message);
      thread.since = page.next;
      if (!page.changes.length) return thread;
    }
  }

  /** Appends what make gives, until a node has taken it. */
  async #write(id, role, make) {
    const end = Date.now() + this.#timeout;
    let thread = await (this.#threads.get(textOfId(id)) ?? this.#read(id)), lacking;
    const at = thread.clock = Math.max(Date.now(), thread.clock + 1);
    for (let pause = 5; ; pause = Math.min(pause * 2, 2_000)) {
      try {
        if (lacking) thread = await this.#mend(id, lacking);
        lacking = undefined;
        return await this.#append(id, thread, messagesOf(thread, role, at, make));
      } catch (error) {
        const code = codeOf(error);
        if (LACKING.includes(code)) lacking = code;
        else if (!(error instanceof Unavailable)) throw error;
        if (Date.now() > end) throw error;
        await new Promise((resolve) => { setTimeout(resolve, pause); });
      }
    }
  }

  /** Appends messages behind those that are known: a node that lacks these refuses. */
  async #append(id, thread, messages) {
    for (const batch of batches(messages)) {
      const body = { messages: batch.map((one, i) => ({ ...one, ...(!i && thread.last && { parent: thread.last }) })) };
      await this.#client.call("POST", `${await this.#path(id)}/messages`, { body, key: digest(JSON.stringify(body)) });
      for (const message of batch) thread.add(message);
    }
  }

  /** Opens a thread where there is none, and brings a node what it lacks of it, since the one that has it is away. */
  async #mend(id, code) {
    if (GONE.includes(code)) {
      const text = textOfId(id), body = { ...this.#open, id: (await this.#session(id)).id };
      // A hashed name does not tell the id, which list needs. As JSON text, the context takes any id.
      if (body.id !== PREFIX + text) body.context = { ...body.context, id_json: JSON.stringify(text) };
      try {
        await this.#client.call("POST", this.#sessions(), { body });
      } catch (error) {
        if (error.code !== "session_exists") throw error;
      }
    }
    const known = await this.#read(id);
    if (code === "unknown_parent") {
      const there = await this.#update(id, new Thread());
      await this.#append(id, there, [...known.messages.values()].filter((one) => !there.messages.has(one.id)));
    }
    return known;
  }
}

/** Makes a message, behind the parts of its values that the thread does not have yet. */
function messagesOf(thread, role, at, make) {
  for (const room of [PART, 0]) {
    const parts = new Map();
    const keep = ({ text, ...how }) => {
      const ids = [];
      let from = 0;
      while (text.length - from > room) {
        let to = from + PART;
        if (/[\uD800-\uDBFF]/.test(text[to - 1]) && to < text.length) to--; // no half characters
        const part = text.slice(from, to), id = thread.parts.get(part) ?? digest(part);
        if (!thread.parts.has(part)) parts.set(id, { id, role: "part", content: part });
        ids.push(id);
        from = to;
      }
      return { ...how, parts: ids, end: text.slice(from) };
    };
    const content = { at, ...make(keep) }, text = JSON.stringify(content);
    if (room && Buffer.byteLength(text) > LONG) continue;
    const message = { id: digest(role + text), role, content: JSON.parse(text) };
    return [...parts.values(), message].filter(({ id }) => !thread.messages.has(id));
  }
}

const name = (...parts) => JSON.stringify(parts);

/** The map under a key, made if there is none. */
function entry(map, key) {
  if (!map.has(key)) map.set(key, new Map());
  return map.get(key);
}

/**
 * What the framework must say.
 * @returns {Record<string, any>}
 */
function needed({ configurable = {} }, ...keys) {
  for (const key of keys) if (configurable[key] === undefined) throw new Error(`config.configurable has no ${key}`);
  return configurable;
}

export { CausewayStore } from "./store.js";
