import { actionFor, isRefusal } from "./errors.js";
import { ANSWER, identify } from "./http.js";
import { Scope, every, onAbort } from "./time.js";

export const RETURN = 30_000; // ms after which the first node is tried again

/** Which node is in use, and the pauses between attempts. */
export class Nodes {
  all;
  closed;
  #current = 0; // index in all
  #failed = new Set(); // nodes that failed since one answered
  #met = false; // a node has answered
  #changed;
  /** @type {Scope | undefined} lasts while another node than the first is in use */ #detour;
  #woken = new AbortController();

  /** @param {string[]} all @param {AbortSignal} closed @param {() => void} changed */
  constructor(all, closed, changed) {
    this.all = [...new Set(all)];
    this.closed = closed;
    this.#changed = changed;
  }

  get current() { return this.all[this.#current]; }
  get connected() { return this.#met && this.#failed.size < this.all.length; }

  /** Aborts when the client returns to its first node. */
  get returned() { return this.#detour?.signal; }

  inOrder() { return [...this.all.slice(this.#current), ...this.all.slice(0, this.#current)]; }

  heard() {
    this.#met = true;
    this.#failed.clear();
    this.#changed();
  }

  /** Notes the error of an attempt, and returns the action for it. @param {string} node @param {any} error */
  failed(node, error) {
    const action = actionFor(error);
    if (action === "give_up") this.heard();
    else if (action === "failover" || action === "ask_others" && !isRefusal(error)) this.leave(node);
    else if (action === "token" && node === this.current && this.#current > 0) this.#use(this.#current + 1);
    return action;
  }

  /** @param {string} node */
  leave(node) {
    this.#failed.add(node);
    if (this.#failed.size === this.all.length) this.#use(0); // the nearest is as good as any
    else if (node === this.current) this.#use(this.#current + 1);
  }

  /** @param {number} index */
  #use(index) {
    this.#current = index % this.all.length;
    if (this.#current === 0) {
      this.#detour?.end();
      this.#detour = undefined;
    } else if (!this.#detour) {
      this.#detour = new Scope([this.closed]);
      every(RETURN, this.returned, () => this.#tryFirst());
    }
    this.#changed();
  }

  /** Asks the first node in the background, so that no call waits for a node that is still frozen. */
  async #tryFirst() {
    const probe = new Scope([this.returned], ANSWER).run(({ signal }) => identify(this.all[0], signal));
    if (await probe.then(() => true, () => false)) this.#use(0);
  }

  /** Pauses until the time is over, the signal aborts or wake is called. @param {number} ms @param {AbortSignal} signal */
  pause(ms, signal = this.closed) {
    return new Scope([signal, this.#woken.signal], ms).run((scope) => new Promise((resolve) => {
      onAbort(scope.signal, () => resolve(undefined));
    }));
  }

  wake() {
    this.#woken.abort();
    this.#woken = new AbortController();
  }
}
