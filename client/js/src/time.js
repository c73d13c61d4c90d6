// Deadlines, cancellation and the length of pauses.

const FIRST_PAUSE = 100; // ms, before all nodes are tried a second time; it doubles up to
const LONGEST_PAUSE = 10_000;
const LONGEST_TIMER = 2 ** 31 - 1; // ms; a longer timer fires at once
const ENDED = new DOMException("the work has ended", "AbortError");

/** @type {(tries: number, atLeast?: number) => number} */
export const backoff = (tries, atLeast = 0) => Math.max(atLeast, Math.min(FIRST_PAUSE * 2 ** tries, LONGEST_PAUSE) * (0.5 + Math.random() / 2));

/** @param {unknown} timeout */
export function checkTimeout(timeout) {
  if (timeout === undefined || typeof timeout === "number" && timeout >= 0) return;
  throw new RangeError(`timeout is ${timeout}, want 0 or more milliseconds`);
}

/**
 * Calls back when the signal aborts, or at once if it has aborted. Returns a function that cancels the callback.
 * @type {(signal: AbortSignal, callback: () => void) => () => void}
 */
export function onAbort(signal, callback) {
  if (signal.aborted) callback();
  else signal.addEventListener("abort", callback, { once: true });
  return () => signal.removeEventListener("abort", callback);
}

/** Waits for a promise until the signal aborts. @type {<T>(promise: T | Promise<T>, signal: AbortSignal) => Promise<T>} */
export function until(promise, signal) {
  return new Promise((resolve, reject) => {
    const cancel = onAbort(signal, () => reject(signal.reason));
    Promise.resolve(promise).then(resolve, reject).finally(cancel);
  });
}

/** Repeats work until the signal aborts, without keeping Node running. @type {(ms: number, signal: AbortSignal, work: () => void) => void} */
export function every(ms, signal, work) {
  const timer = setInterval(work, ms);
  timer.unref?.();
  onAbort(signal, () => clearInterval(timer));
}

/** A signal that aborts with any of its parents, at a deadline, or when the scope is ended. */
export class Scope {
  #controller = new AbortController();
  signal = this.#controller.signal;
  #cancels;
  #timer;
  #limit;
  #deadline;

  /** @param {(AbortSignal | undefined)[]} parents @param {number} limit in ms */
  constructor(parents, limit = Infinity) {
    this.#limit = limit;
    this.#cancels = parents.filter(Boolean).map((parent) => onAbort(parent, () => this.#controller.abort(parent.reason)));
    this.#expireIn(limit);
  }

  /** The ms until the deadline. */
  get left() { return this.#deadline - performance.now(); }

  /** Moves the deadline, but never further ahead than it was at the start. @param {number} ms */
  extend(ms) { this.#expireIn(Math.min(this.left + ms, this.#limit)); }

  /** @param {number} ms */
  #expireIn(ms) {
    clearTimeout(this.#timer);
    this.#deadline = performance.now() + ms;
    if (ms > LONGEST_TIMER) return;
    this.#timer = setTimeout(() => this.#controller.abort(new DOMException("no answer in time", "TimeoutError")), Math.max(ms, 0));
  }

  end() {
    this.#release();
    this.#controller.abort(ENDED);
  }

  #release() {
    clearTimeout(this.#timer);
    for (const cancel of this.#cancels) cancel();
  }

  /** Runs work, and then frees the timer and the parents. @type {<T>(work: (scope: Scope) => Promise<T>) => Promise<T>} */
  async run(work) {
    try {
      return await work(this);
    } finally {
      this.#release();
    }
  }
}
