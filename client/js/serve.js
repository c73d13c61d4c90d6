// Finds the conversations of a space that may need an answer, and attends to each. See docs/develop/serving.md.

import { setTimeout as sleep } from "node:timers/promises";
import { WINDOW } from "./agenda.js";
import { Unavailable } from "./causeway.js";
import { readHistory } from "./history.js";
import { effect, openQuestions } from "./questions.js";
import { CHECK_SPACE, Conversation, RESUMES, RETRY_PAUSE, gone, unsyncedAtReply } from "./serve-conversation.js";
import { followPrefix } from "./serve-prefix.js";

const MOST_CONVERSATIONS = 1024; // in memory; further changes wait at the node
const LOOK_BACK = 7 * 24 * 3_600_000; // ms beyond maxAge, for questions that were asked while no agent ran
const DUE_POLL = 1_000; // ms

/** @type {typeof import("./serve.js").serve} */
export const serve = async (client, handler, { space = client.space, name = `agent-${crypto.randomUUID().slice(-12)}`, label = undefined,
  concurrency = 256, maxAge = 600_000, grace = 2_000, patience = 15_000, resumes = Boolean(handler?.[RESUMES]), signal, onError = console.error } = {}) => {
  if (typeof handler !== "function") throw new TypeError(`the handler is a function, not ${handler}`);
  for (const [option, value] of Object.entries({ concurrency, maxAge, grace, patience })) {
    if (typeof value !== "number" || !(value > 0)) throw new RangeError(`${option} is ${value}, want a number above 0`);
  }
  if (!name) throw new TypeError("name is empty");
  if (label === "" || label && !label.includes("=")) throw new TypeError(`label is "${label}", want KEY=VALUE`);
  handler[CHECK_SPACE]?.(space);
  await new Serving(client, { handler, space, name, label, concurrency, maxAge, grace, patience, resumes, onError }, signal).run();
};

/** What the spaces of one serve share. */
class Serving {
  room = new Slots(MOST_CONVERSATIONS);
  names = new Map(); // of nodes, by address
  #tasks = new Set();
  #end = new AbortController();
  #failure;

  constructor(client, settings, signal) {
    this.client = client;
    this.settings = settings;
    this.workers = new Slots(settings.concurrency);
    this.signal = AbortSignal.any([this.#end.signal, signal].filter(Boolean));
  }

  async run() {
    const { space } = this.settings, agent = new Agent(this, space, Infinity);
    const following = space.endsWith("*") ? followPrefix(this, agent, (name) => new Agent(this, name, 0)) : agent.follow();
    await following.catch((error) => this.fail(error));
    this.#end.abort();
    while (this.#tasks.size) await Promise.all(this.#tasks);
    if (this.#failure) throw this.#failure;
  }

  /** Has run wait for some work, whose failure ends the serving. */
  start(work) {
    const task = work.catch((error) => this.fail(error)).finally(() => this.#tasks.delete(task));
    this.#tasks.add(task);
  }

  /** Calls a function once a second. */
  async repeat(work) {
    for (;;) {
      await sleep(DUE_POLL, undefined, { signal: this.signal });
      await work();
    }
  }

  fail(error) {
    if (!this.signal.aborted) this.#failure = error;
    this.#end.abort();
  }
}

class Agent {
  client;
  workers;
  signal;
  listed = new Map(); // sessions that wait for a person, and when a question becomes overdue
  active = new Map(); // conversations, by session
  #serving;
  #patience;

  /** patience is for how many ms a read of the space waits for a node. */
  constructor(serving, space, patience) {
    [this.#serving, this.#patience] = [serving, patience];
    [this.client, this.workers, this.signal] = [serving.client, serving.workers, serving.signal];
    this.settings = { ...serving.settings, space };
    this.path = `/v1/spaces/${encodeURIComponent(space)}`;
  }

  async follow() {
    const since = await this.visitRecent();
    this.#serving.start(this.visitOlder());
    this.#serving.start(this.#serving.repeat(() => this.visitDue()));
    for await (const { change } of this.client.follow({ space: this.settings.space, since, signal: this.signal })) await this.take(change);
  }

  async take(change) {
    const does = change && effect(change);
    if (does === "opens" || does && (this.active.has(change.session) || this.listed.has(change.session))) await this.#visit(change.session);
  }

  read(path) { return this.call("GET", path, {}, this.#patience); }

  /** Visits the sessions that may have an open question, and returns the version to follow from. */
  async visitRecent() {
    await this.read(`${this.path}/sessions?limit=1&missing=mark`); // fetches the space
    // The version is read before the list, so that no question falls between the list and the changes.
    const { version } = await this.read(`${this.path}/digest?limit=1`);
    for await (const { id } of this.#sessions(this.settings.label, this.settings.maxAge)) await this.#visit(id);
    return version;
  }

  /** The sessions that were written to within so many ms. */
  async *#sessions(label, within = Infinity) {
    const oldest = Date.now() - within;
    for (const query = new URLSearchParams({ missing: "mark", ...(label && { label }) }); ;) {
      const { sessions, next } = await this.read(`${this.path}/sessions?${query}`);
      for (const document of sessions) {
        if (Date.parse(document.updated_at) < oldest || this.signal.aborted) return;
        yield document;
      }
      if (!next) return;
      query.set("after", next);
    }
  }

  /** Reads one session at a time, so that new questions do not wait. */
  async visitOlder() {
    const { label, maxAge, resumes, onError } = this.settings;
    try {
      for (const waiting of [...resumes ? ["waiting.approval=yes"] : [], "waiting.failed=yes", "waiting.handoff=yes"]) {
        for await (const { id } of this.#sessions(waiting)) await this.#visit(id);
      }
      for await (const { id, state, updated_at: updated } of this.#sessions(label, maxAge + LOOK_BACK)) {
        if (Date.parse(updated) < Date.now() - maxAge && state !== "ended" && await this.#hasQuestions(id)) await this.#visit(id);
      }
    } catch (cause) {
      if (!this.signal.aborted) onError(new Error("older questions were not looked for", { cause }));
    }
  }

  async #hasQuestions(id) {
    try {
      const messages = await readHistory(this.client, { space: this.settings.space, id }, { last: WINDOW, signal: this.signal });
      return openQuestions(messages, await unsyncedAtReply(this, `${this.path}/sessions/${encodeURIComponent(id)}`, messages)).length > 0;
    } catch (error) {
      return !gone(error); // the visit tries again, and reports the error
    }
  }

  async visitDue() {
    for (const [id, due] of [...this.listed]) if (due < Date.now()) await this.#visit(id);
  }

  async #visit(id) {
    if (this.active.has(id)) return this.active.get(id).wake();
    await this.#serving.room.take();
    if (this.active.has(id)) { // another caller was faster
      this.#serving.room.give();
      return this.#visit(id);
    }
    const conversation = new Conversation(this, id);
    this.active.set(id, conversation);
    this.#serving.start(this.#attend(id, conversation));
  }

  async #attend(id, conversation) {
    do await conversation.run().catch((error) => this.#serving.fail(error));
    while (conversation.changed && !this.signal.aborted);
    this.active.delete(id);
    this.#serving.room.give();
  }

  /** Makes a call, and tries again for some ms while no node answers. Unlike a queued write, it ends with the agent. */
  call(method, path, options = {}, within = undefined) {
    return this.retry((signal) => this.client.call(method, path, { ...options, actor: this.settings.name, signal, timeout: 0 }), within);
  }

  async retry(attempt, within = 30_000) {
    for (const end = performance.now() + within; ;) {
      try {
        return await attempt(this.signal);
      } catch (error) {
        if (!(error instanceof Unavailable) || error.problem && within < Infinity || performance.now() > end) throw error;
        if (error.renews === false) throw error;
        this.settings.onError(error);
        await sleep(Math.max(RETRY_PAUSE, error.after), undefined, { signal: this.signal });
      }
    }
  }

  async isHere(origin) {
    if (!this.#serving.names.has(this.client.node)) {
      const { node } = await this.call("GET", "/v1/identity");
      this.#serving.names.set(this.client.node, node);
    }
    return origin.split("~")[0] === this.#serving.names.get(this.client.node);
  }
}

/** A semaphore. */
class Slots {
  #free;
  #waiting = [];

  constructor(count) { this.#free = count; }

  async take() { if (this.#free-- <= 0) await new Promise((resolve) => { this.#waiting.push(resolve); }); }

  give() {
    this.#free++;
    this.#waiting.shift()?.();
  }
}
