// Reads and writes the session of one thread.

import { randomUUID } from "node:crypto";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { GONE, codeOf } from "../adapter.js";
import { Problem, Unavailable, takenOver } from "../causeway.js";
import { partsFor } from "../file-parts.js";
import { locate } from "../names.js";
import { KEY, Lacking } from "./archive.js";
import { Line } from "./conversation.js";
import { isLegacy, legacyEntries } from "./legacy.js";
import { asFirstNamed, isObject } from "./messages.js";
import { Tail } from "./tail.js";
import { Draft, Thread, lots } from "./thread.js";
import { Values } from "./values.js";

/**
 * @typedef {object} Setup what all threads of a saver share
 * @property {import("../causeway.js").Client} client
 * @property {string} prefix
 * @property {(id: string) => import("../causeway.js").Opening} opening
 * @property {number} timeout
 * @property {string} secret
 * @property {import("./values.js").Serde} serde
 * @property {boolean} plain
 */

const PAGE = "limit=1000&brief=true&missing=fail"; // a state is whole, or an error
const CHANGES_PER_CHECKPOINT = 4; // a guess: the checkpoint, the writes of its tasks, and their messages
const LONGEST_TAIL = 10_000; // changes; beyond that the whole history is read, which a saver then keeps up to date
const BATCH = { writes: 64, bytes: 1 << 20 };
const LABEL = "waiting.approval";
const MOVED = ["version_moved", ...GONE];
const REFUSED = ["tool_call_unknown", "tool_call_answered", "scope_missing", "role_not_allowed"];

let warned = false;
function warnOnce() {
  if (warned) return;
  warned = true;
  console.warn("causeway: the token lacks the role of a message, so new messages of such threads stay inside their checkpoints. " +
    "Give the token the roles checkpoint, user, assistant, tool and system");
}

/** Keeps a Thread and its session alike. */
export class Link {
  /** @type {Map<string, import("./writer.js").Task[]>} by place: writes that came before their checkpoint */
  early = new Map();
  /** @type {Set<string>} the checkpoints from which runs may be going on */
  handed = new Set();
  /** @type {Set<string>} those of them that belong to an erased session */
  erased = new Set();
  /** @type {WeakMap<object, import("./approvals.js").Fits>} the decisions that a run from a checkpoint takes */
  fits = new WeakMap();
  /** @type {Set<string>} the calls of the run under way that have left the gate without an interrupt; see endedKey */
  ended = new Set();
  /** @type {Set<string>} the input checkpoints of runs that a takeover keeps from starting */
  refused = new Set();
  /** @type {Tail | undefined} of the last list */
  #tail;
  #setup;
  #inline = false; // see Manner
  #calls = 0;
  /** @type {Promise<unknown>} */
  #last = Promise.resolve();

  /** @param {string} id @param {Setup} setup */
  constructor(id, setup) {
    this.id = id;
    this.#setup = setup;
    this.thread = new Thread(setup.secret);
  }

  get values() { return this.valuesOf(this.thread); }
  get idle() { return !this.#calls && !this.early.size; }

  /** @param {Thread} thread */
  valuesOf(thread) { return new Values(thread, this.#setup.serde, this.#setup.plain); }

  /**
   * Runs one call after the other.
   * @template T
   * @param {() => Promise<T>} call
   */
  inTurn(call) {
    this.#calls++;
    const done = this.#last.then(call).finally(() => this.#calls--);
    this.#last = Promise.allSettled([done]);
    return done;
  }

  /** Waits until no call is left. LangGraph hands over its next checkpoint only after the last one is stored. */
  async waitForCalls() {
    do {
      await this.#last;
      await setImmediate();
    } while (this.#calls);
  }

  #session() { return locate(this.#setup.client, this.#setup.prefix + this.id); }

  /** @param {string} method @param {string} path @param {object} [body] @returns {Promise<any>} */
  #call(method, path, body) {
    const { client } = this.#setup;
    return client.call(method, `/v1/spaces/${encodeURIComponent(client.space)}/${path}`, { body, timeout: 0 });
  }

  async #get(rest = "") { return this.#call("GET", `sessions/${encodeURIComponent((await this.#session()).id)}${rest}`); }

  /** The thread's session. It is opened if it never was, because LangGraph stores its checkpoints in the background. */
  async opened() {
    if (!this.thread.version && !this.erased.size) await this.#open();
    return this.#session();
  }

  /** @param {import("../file-parts.js").StoredFile[]} files */
  async partsFor(files) { return partsFor(this.#setup.client, await this.#session(), files); }

  /**
   * Puts the session on the waiting list, or takes it off.
   * @param {boolean} waits
   */
  async label(waits) {
    if (!this.thread.version || this.thread.labelled === waits) return;
    await (await this.#session()).setWaiting("approval", waits);
    await this.refresh();
  }

  /**
   * Has serve ask a question again when the wait is over.
   * @param {string} question
   * @param {string} prefix of the retry
   */
  async defer(question, prefix = "") {
    await this.#call("PATCH", `sessions/${encodeURIComponent((await this.#session()).id)}/context`, { causeway_unanswered: { [question]: { retry: prefix + randomUUID() } } });
  }

  async erase() {
    try {
      await (await this.#session()).erase();
    } catch (error) {
      if (!GONE.includes(error.code)) throw error;
    }
    this.#forget();
  }

  /** The session is gone. Runs that are under way must not bring it back. */
  #forget() {
    for (const id of this.handed) this.erased.add(id);
    this.#tail = undefined;
    [this.thread, this.early, this.handed] = [new Thread(this.#setup.secret), new Map(), new Set()];
  }

  /** Reads the latest state, or what is new in it. */
  async refresh() {
    try {
      await (this.thread.version ? this.#follow() : this.#load(true));
    } catch (error) {
      if (!GONE.includes(codeOf(error))) throw error;
      if (codeOf(error) === "session_not_found" && (error instanceof Unavailable || !this.thread.version)) this.thread.move();
      else this.#forget();
    }
    if (this.thread.legacy.size || this.thread.heads("").length > 1) await this.readHistory();
  }

  async #follow() {
    for (const { thread } = this; ;) {
      const page = await this.#get(`/changes?${PAGE}&since=${thread.version}`).catch((error) => {
        if (codeOf(error) !== "version_away") throw error;
        return { behind: true };
      });
      if (page.behind || page.changes.some(({ type }) => ["open", "clear", "order"].includes(type))) {
        thread.move();
        return this.#load(Boolean(page.behind));
      }
      // Only the node knows what stands after concurrent changes, so such parts are read anew.
      let patched = false, revised = false;
      for (const { type, context, labels, message: given } of page.changes) {
        const message = given && asFirstNamed(given);
        patched ||= KEY in (context ?? {}) || LABEL in (labels ?? {});
        patched ||= "takeovers" in (context ?? {});
        take(context, thread);
        if (!message) continue;
        revised ||= type !== "message" || thread.conversation.lines.has(message.id) || isLegacy(message);
        if (!revised) thread.conversation.add(message);
      }
      if (patched) this.#takeDocument(await this.#get());
      if (revised) await this.relist();
      thread.version = page.next;
      if (!page.changes.length) return undefined;
    }
  }

  /**
   * Reads the session anew. What is known from another node stays, if it is of the same session.
   * @param {boolean} behind
   */
  async #load(behind) {
    const { unsentEntries, unsentMessages, legacy } = this.thread, document = await this.#get(), messages = await this.#list();
    if (unsentEntries.size || unsentMessages.size || legacy.size) {
      let same = messages.some(({ id }) => unsentMessages.has(id) || legacy.has(id));
      for (const name of takeHistory((await this.#readChanges()).changes, new Thread(this.#setup.secret))) {
        if (unsentEntries.delete(name) && this.thread.archive.entry(name).kind !== "value") same = true;
      }
      if (!same && behind) this.thread = new Thread(this.#setup.secret);
      else if (!same) this.#forget();
    }
    this.#takeDocument(document);
    await this.#takeMessages(messages);
    [this.thread.version, this.thread.whole] = [document.version, false];
  }

  /** @param {{ context: Record<string, any>, conflicts: any[], labels: Record<string, string> }} document */
  #takeDocument({ context, conflicts, labels }) {
    const { thread } = this, found = take(context, thread);
    thread.labelled = labels[LABEL] === "yes";
    thread.takenOver = Boolean(takenOver({ context }));
    thread.slots = new Map(Object.entries(context[KEY] ?? {}));
    for (const { kind, path, others } of conflicts) { // one site has used a key again while another site removed the key
      if (kind !== "context" || !path.startsWith(`/${KEY}/`)) continue;
      const key = path.slice(`/${KEY}/`.length);
      thread.slots.set(key, "");
      for (const { value } of others) if (value) found.push([key, thread.archive.take(value)]);
    }
    const names = found.filter(([key, name]) => !key.includes("-") && thread.archive.entries.has(name)).map(([, name]) => name);
    thread.live = [...new Set([...names, ...thread.live.filter((name) => thread.unsentEntries.has(name))])];
  }

  async #list() {
    const messages = [];
    for (let after = ""; after !== undefined;) {
      const page = await this.#get(`/messages?${PAGE}${after && `&after=${encodeURIComponent(after)}`}`);
      messages.push(...page.messages.map(asFirstNamed));
      after = page.next;
    }
    return messages;
  }

  async relist() { await this.#takeMessages(await this.#list()); }

  /** @param {import("./messages.js").Stored[]} messages */
  async #takeMessages(messages) {
    const { thread, values } = this, old = messages.filter((one) => isLegacy(one) && !one.redacted);
    if (old.length && this.#setup.secret) throw new Error("the thread has unsigned checkpoints of release 0.2.0, which a secret forbids");
    thread.unsentMessages = thread.conversation.relist(messages.filter((one) => !isLegacy(one)));
    thread.legacy = await legacyEntries(old, (one) => values.decode(one));
    for (const [name, entry] of thread.legacy) thread.archive.index(name, entry);
  }

  /** Reads the earlier checkpoints, once. From then on refresh sees each new one. */
  async readHistory() {
    if (!this.thread.whole && this.thread.version) await this.#readEarlier();
  }

  /**
   * Reads the last changes as the tail, or as the history if the session has no others.
   * @param {number} [count] of the changes; without it, all
   */
  async #readEarlier(count) {
    const { changes, earlier } = await this.#readChanges(count);
    if (earlier) {
      const tail = new Tail(this.thread, this.#setup.secret, count);
      for (const { context } of changes) {
        tail.noteEntries(take(context, tail));
        tail.noteKeys(context?.[KEY] ?? {});
      }
      this.#tail = tail;
    } else {
      takeHistory(changes, this.thread);
      [this.thread.whole, this.#tail] = [true, undefined];
    }
    await this.refresh(); // the changes may have gone beyond the state
  }

  /**
   * Returns the first page, with the changes of all further pages added.
   * @param {number} [last]
   */
  async #readChanges(last) {
    const first = await this.#get(`/changes?${PAGE}${last ? `&last=${last}` : ""}`);
    for (let page = first; page.changes.length && !page.caught_up;) {
      page = await this.#get(`/changes?${PAGE}&since=${page.next}`);
      first.changes.push(...page.changes);
    }
    return first;
  }

  /**
   * Reads with ever longer tails until one has enough checkpoints, and at last with the history.
   * @template T
   * @param {number} limit how many checkpoints are wanted
   * @param {(thread: Thread) => Promise<T>} read
   */
  async readingNewest(limit, read) {
    await this.refresh();
    if (this.#tail?.version !== this.thread.version) this.#tail = undefined;
    for (let count = CHANGES_PER_CHECKPOINT * (Math.ceil(limit) + 1); count <= LONGEST_TAIL && this.thread.mayUseTail();) {
      if (!this.#tail || this.#tail.count < count) await this.#readEarlier(count);
      if (!this.#tail || !this.thread.mayUseTail()) continue;
      try {
        return await read(this.#tail);
      } catch (error) {
        if (!(error instanceof Lacking)) throw error;
        count = 4 * this.#tail.count;
      }
    }
    await this.readHistory();
    return read(this.thread);
  }

  /**
   * Reads, and again with the history if another site has taken a value out of the context.
   * @template T
   * @param {() => T | Promise<T>} read
   */
  async reading(read) {
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof Lacking)) throw error;
    }
    await this.readHistory();
    return read();
  }

  /**
   * Tries a write until a node takes it. If the session has changed, it is read first.
   * @param {(manner: import("./thread.js").Manner) => Promise<void>} write
   * @param {boolean} withLabel see Manner
   */
  async persist(write, withLabel = false) {
    const end = Date.now() + this.#setup.timeout;
    for (let tries = 0, cautious = false, inline = this.#inline, bulk = false; ; tries++) {
      try {
        if (tries || !this.thread.version) await this.refresh();
        return await this.reading(() => write({ cautious, inline, bulk, withLabel }));
      } catch (error) {
        const away = error instanceof Unavailable;
        const refused = error instanceof Problem && error.status < 500 && !MOVED.includes(error.code);
        if (withLabel && refused) withLabel = false; // a refused label must not fail the run; label() reports the refusal later
        else if (REFUSED.includes(error.code) && !cautious) cautious = true;
        else if (error.code === "role_not_allowed" && !inline) inline = true;
        else if (error.code === "too_large" && !bulk) bulk = true;
        else if (error instanceof Erased || !away && !MOVED.includes(error.code) || Date.now() > end) throw error;
        if (tries > 1) await sleep(away ? Math.min(5 * 2 ** tries, 2_000) : 50 * Math.random());
      }
    }
  }

  /**
   * Stores what a plan drafts, after a checkpoint.
   * @param {(draft: Draft) => Promise<void>} plan
   * @param {string} continues
   * @param {import("./thread.js").Manner} manner
   */
  async commit(plan, continues, manner) {
    if (this.erased.has(continues)) throw new Erased({ status: 410, code: "session_erased", title: "the thread was erased during the run" });
    if (!this.thread.version) await this.#open();
    const { thread } = this, draft = new Draft(manner), { id: session } = await this.#session();
    try {
      await plan(draft);
      const live = thread.liveAfter(draft.entries);
      const { patches, slots } = thread.contextWrites(live, [...thread.unsentEntries, ...thread.archive.withValues(draft.entries)], manner.bulk);
      const labels = manner.withLabel && !thread.labelled ? [{ type: "labels", body: { [LABEL]: "yes" } }] : [];
      let { version } = thread;
      for (const lot of lots([...thread.messageWrites(draft), ...patches, ...labels], BATCH.writes, BATCH.bytes)) {
        const writes = lot.map((write, i) => ({ session, ...write, ...(!i && { if_match: version }) }));
        ({ version } = (await this.#call("POST", "batch", { writes })).writes.at(-1));
      }
      Object.assign(thread, { version, slots, live, unsentEntries: new Set(), unsentMessages: new Set() });
      thread.labelled ||= manner.withLabel;
    } catch (error) {
      thread.undo(draft); // the next read finds what the node has taken
      throw error;
    }
    for (const name of draft.entries) thread.archive.index(name, thread.archive.entry(name));
    this.#inline = draft.inline;
    if (draft.inline) warnOnce();
  }

  async #open() {
    const body = { ...this.#setup.opening(this.id), id: (await this.#session()).id };
    // A hashed name does not tell the id, which list needs. As JSON text, the context takes any id.
    if (body.id !== this.#setup.prefix + this.id) body.context = { ...body.context, id_json: JSON.stringify(this.id) };
    try {
      [this.thread.version, this.thread.whole] = [(await this.#call("POST", "sessions", body)).version, true];
    } catch (error) {
      if (error.code !== "session_exists") throw error;
      await this.#load(true);
    }
  }
}

/** Ends a run for good, unlike a node's refusal with the same code. */
class Erased extends Problem {}

/**
 * Reads the entries in a context or a patch, and returns keys and names.
 * @param {Record<string, any> | undefined} context
 * @param {Thread} thread
 */
function take(context, thread) {
  const slots = context?.[KEY] ?? {};
  if (!isObject(slots)) throw new Error(`the context's key "${KEY}" is reserved for checkpoints`);
  return Object.entries(slots).filter(([, piece]) => piece).map(([key, piece]) => [key, thread.archive.take(piece)]);
}

/**
 * Reads the entries and the earlier versions of messages in all changes of a session, and returns the entries' names.
 * @param {Record<string, any>[]} changes
 * @param {Thread} thread
 */
function takeHistory(changes, thread) {
  const names = [], lines = new Map();
  for (const { type, at, context, message: given } of changes) {
    const message = given && asFirstNamed(given);
    names.push(...take(context, thread).map(([, name]) => name));
    const line = lines.get(message?.id);
    if (type === "message" && !line) lines.set(message.id, new Line(message));
    if (type === "edit") line?.revise({ ...line.stored, ...message, role: line.stored.role, edited_at: at });
  }
  for (const [name, known] of thread.conversation.lines) {
    lines.get(name)?.revise(known.stored);
    known.earlier = (lines.get(name) ?? known).earlier;
  }
  return names;
}
