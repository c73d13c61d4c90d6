// Finds the conversations of a space that may need an answer, and attends to each. See docs/develop/serving.md.

import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Unavailable } from "./causeway.js";
import { effect } from "./questions.js";
import { CHECK_SPACE, Conversation, RETRY_PAUSE } from "./serve-conversation.js";

const MOST_CONVERSATIONS = 1024; // in memory; further changes wait at the node

/** @type {typeof import("./serve.js").serve} */
export const serve = async (client, handler, { space = client.space, name = `agent-${crypto.randomUUID().slice(-12)}`, label = "",
  concurrency = 16, maxAge = 600_000, grace = 2_000, patience = 15_000, signal, onError = console.error } = {}) => {
  if (typeof handler !== "function") throw new TypeError(`the handler is a function, not ${handler}`);
  for (const [option, value] of Object.entries({ concurrency, maxAge, grace, patience })) {
    if (typeof value !== "number" || !(value > 0)) throw new RangeError(`${option} is ${value}, want a number above 0`);
  }
  if (!name) throw new TypeError("name is empty");
  if (label && !label.includes("=")) throw new TypeError(`label is ${label}, want KEY=VALUE`);
  handler[CHECK_SPACE]?.(space);
  await new Agent(client, { handler, space, name, label, concurrency, maxAge, grace, patience, onError }, signal).run();
};

class Agent {
  #end = new AbortController();
  #failure;
  #room = new Slots(MOST_CONVERSATIONS);
  #active = new Map(); // by session: the conversation, and the promise of its end
  #names = new Map(); // of nodes, by address

  constructor(client, settings, signal) {
    this.client = client;
    this.settings = settings;
    this.workers = new Slots(settings.concurrency);
    this.signal = AbortSignal.any([this.#end.signal, signal].filter(Boolean));
    setMaxListeners(2 * MOST_CONVERSATIONS, this.signal);
    this.path = `/v1/spaces/${encodeURIComponent(settings.space)}`;
  }

  async run() {
    await this.#follow().catch((error) => this.#fail(error));
    this.#end.abort();
    await Promise.all([...this.#active.values()].map(({ ended }) => ended));
    if (this.#failure) throw this.#failure;
  }

  #fail(error) {
    if (!this.signal.aborted) this.#failure = error;
    this.#end.abort();
  }

  async #follow() {
    // The version is read before the list, so that no question falls between the list and the changes.
    const { version: since } = await this.call("GET", `${this.path}/digest?limit=1`, {}, Infinity);
    await this.#visitRecent();
    for await (const { change } of this.client.follow({ space: this.settings.space, since, signal: this.signal })) {
      const does = change && effect(change);
      if (does === "opens" || does && this.#active.has(change.session)) await this.#visit(change.session);
    }
  }

  async #visitRecent() {
    const { label, maxAge } = this.settings, oldest = Date.now() - maxAge;
    for (const query = new URLSearchParams(label ? { label } : {}); ;) {
      const { sessions, next } = await this.call("GET", `${this.path}/sessions?${query}`, {}, Infinity);
      for (const { id, updated_at: updated } of sessions) {
        if (Date.parse(updated) < oldest) return;
        await this.#visit(id);
      }
      if (!next) return;
      query.set("after", next);
    }
  }

  async #visit(id) {
    if (this.#active.has(id)) return this.#active.get(id).conversation.wake();
    await this.#room.take();
    const conversation = new Conversation(this, id);
    this.#active.set(id, { conversation, ended: this.#attend(id, conversation) });
  }

  async #attend(id, conversation) {
    do await conversation.run().catch((error) => this.#fail(error));
    while (conversation.changed && !this.signal.aborted);
    this.#active.delete(id);
    this.#room.give();
  }

  /** Makes a call, and tries again for some ms while no node answers. Unlike a queued write, it ends with the agent. */
  call(method, path, options = {}, within = undefined) {
    return this.retry((signal) => this.client.call(method, path, { ...options, actor: this.settings.name, signal }), within);
  }

  async retry(attempt, within = 30_000) {
    for (const end = performance.now() + within; ;) {
      try {
        return await attempt(this.signal);
      } catch (error) {
        if (!(error instanceof Unavailable) || error.problem && within < Infinity || performance.now() > end) throw error;
        this.settings.onError(error);
        await sleep(Math.max(RETRY_PAUSE, error.after), undefined, { signal: this.signal });
      }
    }
  }

  async askedHere({ origin }) {
    if (!this.#names.has(this.client.node)) {
      const { node } = await this.call("GET", "/v1/identity");
      this.#names.set(this.client.node, node);
    }
    return origin.split("~")[0] === this.#names.get(this.client.node);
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
