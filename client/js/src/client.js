import { Calls } from "./calls.js";
import { NotDurable, guarded, keepNotDurable } from "./errors.js";
import { download, upload } from "./files.js";
import { follow } from "./follow.js";
import { Http } from "./http.js";
import { Nodes } from "./nodes.js";
import { checkPath, followedPath, queryOf, random, sessionPath, spacePath, subjectOf } from "./paths.js";
import { Queue } from "./queue.js";
import { Sender } from "./sender.js";
import { Session } from "./session.js";
import { pageStorage } from "./storage.js";
import { Scope, checkTimeout } from "./time.js";

/** Gives a stored write the form in which programs see it. @type {(write: any) => any} */
const shown = (write) => ({ ...write, body: write.body && JSON.parse(write.body) });

export class Client extends EventTarget {
  space;
  actor;
  historyBytes;
  /** serve replaces it. It gives the path of the space whose visit the present call must not begin or renew. */
  passivePath = () => "";
  #timeout;
  #nodes;
  #http;
  #calls;
  #queue;
  #sender;
  #closed = new AbortController();
  #listeners = new WeakMap(); // the guarded form of each listener
  #told = ""; // the state at the last event "change"

  /** @param {import("../causeway.js").ClientOptions} options */
  constructor({ nodes, space = "default", actor = "", token = "", storage = pageStorage(), queue = "causeway", most = 1000,
    historyBytes = 64 << 20, timeout = undefined }) {
    super();
    const urls = [nodes].flat().map((node) => new URL(node).href.replace(/\/$/, "")), closed = this.#closed.signal;
    if (!urls.length) throw new TypeError("nodes is empty");
    if (!(historyBytes >= 0)) throw new RangeError(`historyBytes is ${historyBytes}, want 0 or more`);
    checkTimeout(timeout);
    Object.assign(this, { space, actor, historyBytes });
    this.#timeout = timeout;
    this.#http = new Http(token);
    this.#nodes = new Nodes(urls, closed, () => this.#tell());
    this.#calls = new Calls(this.#nodes, this.#http);
    this.#queue = new Queue(storage, queue, most, urls);
    this.#sender = new Sender(this.#queue, this.#calls, (type, detail) => {
      if (type) this.dispatchEvent(new CustomEvent(type, { detail }));
      this.#tell();
    });
    const signs = { online: globalThis, visibilitychange: globalThis.document };
    for (const event in signs) signs[event]?.addEventListener?.(event, () => this.retry(), { signal: closed });
  }

  get node() { return this.#nodes.current; }
  get connected() { return this.#nodes.connected; }
  get waiting() { return this.#queue.writes.map((write) => ({ ...shown(write), blocked: this.#sender.blocked(write) })); }
  get blocked() { return this.#sender.blocked(); }
  get refused() { return this.#queue.refused.list().map(({ write, problem }) => ({ write: shown(write), problem })); }

  discardRefused(key = undefined) { this.#queue.refused.discard((write) => key === undefined || write.key === key); }

  session(id, { space = this.space, open = undefined } = {}) { return new Session(this, space, id, open); }

  retry() { this.#nodes.wake(); }

  close() { this.#closed.abort(new Error("the client was closed")); }

  /** Guards the listener, because Node ends the process, and so the sender, if a listener throws. */
  addEventListener(type, listener, options = undefined) {
    if (listener && !this.#listeners.has(listener)) {
      const call = (event) => (typeof listener === "function" ? listener.call(this, event) : listener.handleEvent(event));
      this.#listeners.set(listener, (event) => guarded(() => call(event)));
    }
    super.addEventListener(type, this.#listeners.get(listener) ?? listener, options);
  }

  removeEventListener(type, listener, options = undefined) {
    super.removeEventListener(type, this.#listeners.get(listener) ?? listener, options);
  }

  status() { return this.call("GET", "/v1/status"); }

  search(query, { space = this.space, signal = undefined, timeout = undefined, ...fields } = {}) {
    const request = { body: { ...fields, query }, signal, timeout, retries: true };
    return this.call("POST", `/v1/spaces/${encodeURIComponent(space)}/search`, request);
  }

  eraseLabel(label, { space = this.space, ...options } = {}) {
    return this.#eraseLabel(`/v1/spaces/${encodeURIComponent(space)}/erasures`, label, space, options);
  }

  eraseLabelEverywhere(label, { permitted = false, ...options } = {}) {
    return this.#eraseLabel(`/v1/erasures${permitted ? "?permitted=true" : ""}`, label, undefined, options);
  }

  async #eraseLabel(path, label, space, options) {
    const before = this.#queue.now();
    const answer = await this.call("POST", path, { body: { label }, key: random(), ...options }).catch(keepNotDurable);
    const [name, value] = label.split(/=(.*)/s);
    const held = [...this.#queue.writes, ...this.#queue.refused.list().map(({ write }) => write)]
      .filter((write) => write.session && (!space || write.space === space));
    const labelled = held.filter((write) => (write.type === "open" ? shown(write).body : write.open)?.labels?.[name] === value);
    for (const subject of new Set(labelled.map(subjectOf))) this.#sender.erased(subject, before);
    // Only a node knows the labels of the other sessions. Reading an erased session drops its copies.
    const others = new Set(this.#queue.refused.list().map(({ write }) => subjectOf(write)));
    await Promise.allSettled([...others].map((subject) => this.call("GET", `${subject}?missing=mark`, { timeout: 0 })));
    if (answer instanceof NotDurable) throw answer;
    return answer;
  }

  async memories({ user = undefined, space = this.space, ...options } = {}) {
    return (await this.call("GET", `${spacePath(space)}/memories${queryOf({ user })}`, options)).memories;
  }

  async forget(memory, { user = undefined, space = this.space, ...options } = {}) {
    await this.call("DELETE", `${spacePath(space)}/memories/${encodeURIComponent(memory)}${queryOf({ user })}`, { retries: true, ...options });
  }

  async endVisit(space, { wait = 0, ...options } = {}) {
    return (await this.call("DELETE", `${spacePath(space)}/visit?wait=${wait}ms`, { retries: true, ...options })).deleted;
  }

  waitingSessions({ limit = undefined, ...options } = {}) {
    return this.call("GET", "/v1/waiting" + (limit === undefined ? "" : `?limit=${limit}`), options);
  }

  /** @type {(method: string, path: string, options?: any) => Promise<any>} */
  async call(method, path, { body = undefined, timeout = this.#timeout, ...rest } = {}) {
    const call = { method, path, body: body && JSON.stringify(body), actor: this.actor, timeout, ...this.#visitOf(path), ...rest };
    const subject = subjectOf(call), erasedBefore = method === "DELETE" && path === subject && this.#queue.now();
    try {
      const answer = await this.#calls.make(call);
      if (erasedBefore) this.#sender.erased(subject, erasedBefore);
      return answer;
    } catch (error) {
      if (erasedBefore && error instanceof NotDurable) this.#sender.erased(subject, erasedBefore);
      if (error.code === "session_erased") this.#sender.erased(subject);
      throw error;
    }
  }

  /** Makes a write as soon as a node takes it, behind those that wait for the same session. @param {any} write */
  write({ signal, timeout = this.#timeout, body, open, ...rest }) {
    try {
      checkTimeout(timeout);
      signal?.throwIfAborted();
      const copies = { body: body && JSON.stringify(body), open: open && JSON.parse(JSON.stringify(open)) };
      return this.#sender.take({ key: random(), actor: this.actor, ...this.#visitOf(rest.path), ...rest, ...copies, nodes: this.#nodes.all }, { signal, timeout });
    } catch (error) {
      return Promise.reject(error);
    }
  }

  upload(path, blob, options = {}) { return upload(this.#calls, path, blob, { timeout: this.#timeout, ...options }); }

  download(path, options = {}) { return download(this.#calls, path, { timeout: this.#timeout, ...options }); }

  async *follow({ space = this.space, session = undefined, since = "", signals = true, signal = undefined } = {}) {
    checkPath(followedPath(space, session));
    const scope = new Scope([this.#closed.signal, signal]);
    try {
      for await (const event of follow(this.#nodes, this.#http, { space, session, since, signals }, scope.signal, this.#calls.sightings)) {
        if (event.change?.type === "erase" && !event.change.cleared) this.#sender.erased(sessionPath(space, event.change.session));
        yield event;
      }
    } catch (error) {
      if (error.code === "session_erased") this.#sender.erased(sessionPath(space, session));
      throw error;
    } finally {
      scope.end();
    }
  }

  #visitOf(path) {
    const space = this.passivePath();
    return space && path.startsWith(`${space}/`) ? { passive: true } : {};
  }

  #tell() {
    const state = [this.connected && this.node, this.#queue.changes, this.blocked?.message].join();
    if (state === this.#told) return;
    this.#told = state;
    this.dispatchEvent(new Event("change"));
  }
}
