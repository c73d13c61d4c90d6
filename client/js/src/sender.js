import { monotonicOf } from "./age.js";
import { ELSEWHERE, NotDurable, Problem, Unavailable, actionFor, blamesWrite, explain, keepNotDurable } from "./errors.js";
import { DOUBTED, worthRetrying } from "./failover.js";
import { Gate } from "./gate.js";
import { random, subjectOf } from "./paths.js";
import { tolerant } from "./storage.js";
import { Scope, backoff, every, onAbort } from "./time.js";

const POLL = 1_000; // ms between looks for writes that other clients have left
const CHECK = 3_600_000; // ms between questions whether an erasure covers the copies of refused writes
const CHECK_AGAIN = 60_000; // if no node has told
const NO_VERSION = '""'; // no session is at the empty version

/** Sends the writes of a queue: one at a time for each session, and the sessions side by side. */
export class Sender {
  #queue;
  #calls;
  #nodes;
  #gate;
  #tell;
  #nextCheck = 0;
  #sending = new Set(); // subjects
  #callers = new Map(); // by write: who waits for the answer
  #blocked = new Map(); // by write, in the order of their first failures

  /**
   * @param {import("./queue.js").Queue} queue
   * @param {import("./calls.js").Calls} calls
   * @param {(event?: string, detail?: object) => void} tell is called after each change
   */
  constructor(queue, calls, tell) {
    this.#queue = queue;
    this.#calls = calls;
    this.#nodes = calls.nodes;
    this.#gate = new Gate(calls.nodes);
    this.#tell = tell;
    this.#sendAll();
    this.#checkCopies();
    every(CHECK_AGAIN, this.#nodes.closed, () => this.#checkCopies());
    if (!queue.kept) return;
    every(POLL, this.#nodes.closed, () => {
      this.#sendAll(); // before the refresh, so that a live client has time to send its own writes
      tolerant(() => queue.refresh());
      tell();
    });
  }

  /** Why a write waits; by default the write that has failed for longest. @param {any} [write] */
  blocked(write) { return write ? this.#blocked.get(write) : this.#blocked.values().next().value; }

  /**
   * Queues a write, and returns the promise of its answer.
   * @param {any} write
   * @param {{ signal?: AbortSignal, timeout?: number }} options end the waiting, but not the write
   * @returns {Promise<any>}
   */
  take(write, { signal, timeout }) {
    this.#queue.add(write, this.#calls.lastWrite(subjectOf(write))?.version);
    const subject = subjectOf(write), closed = this.#queue.kept ? undefined : this.#nodes.closed;
    // A clear with no write before it fails like a plain call. Sent much later, it would remove what others wrote meanwhile.
    const plain = write.clears && this.#queue.of(subject).length === 1;
    const scope = new Scope([signal, closed], timeout || Infinity);
    const caller = { timeout, plain, promise: undefined };
    caller.promise = scope.run(() => new Promise((resolve, reject) => Object.assign(caller, { resolve, reject })));
    this.#callers.set(write, caller);
    onAbort(scope.signal, () => {
      const { reason } = scope.signal, timedOut = !signal?.aborted && !closed?.aborted;
      this.#release(write, timedOut ? stillQueued(new Unavailable(this.blocked(this.#queue.of(subject)[0])?.error ?? reason)) : reason);
    });
    this.#tell();
    this.#send(subject);
    return caller.promise;
  }

  /** Drops the copies of an erased session, and its writes before a time. @param {string} subject @param {number} before */
  erased(subject, before = 0) {
    this.#calls.erased(subject);
    this.#discardCopies(subject);
    const writes = this.#queue.of(subject).filter(({ at }) => at < before);
    if (writes.length) tolerant(() => this.#queue.markCleared(subject, before));
    for (const write of writes) {
      const problem = voided();
      this.#release(write, problem);
      this.#remove(write);
      this.#tell("refused", { write, problem });
    }
  }

  #sendAll() { for (const subject of this.#queue.subjects) this.#send(subject); }

  /** @param {string} subject */
  async #send(subject) {
    if (this.#sending.has(subject)) return;
    this.#sending.add(subject);
    while (this.#queue.of(subject).length && !this.#nodes.closed.aborted) await this.#deliver(subject, this.#queue.of(subject)[0]);
    this.#sending.delete(subject);
  }

  /** Tries a write for as long as it is its session's first. @param {string} subject @param {any} write */
  async #deliver(subject, write) {
    const start = performance.now(), due = () => this.#queue.of(subject)[0] === write && !this.#nodes.closed.aborted;
    for (let tries = 0, doubts = 0; due(); tries++) {
      await this.#gate.enter(tries);
      const error = due() ? await this.#attempt(subject, write, start) : undefined;
      this.#gate.leave(subject, error instanceof Unavailable && !error.problem);
      if (!error || !due()) return;

      doubts = error.problem ? doubts + 1 : 0;
      const verdict = doubts >= DOUBTED && blamesWrite(error.problem) ? error.problem : error;
      const caller = this.#callers.get(write), pause = backoff(tries, error.after);
      const late = caller?.plain && !worthRetrying(error, tries + 1, performance.now() - start + pause, caller.timeout);
      if (late || this.#ends(verdict)) return this.#refuse(write, verdict);
      this.#hold(write, error);
      await this.#nodes.pause(pause);
    }
  }

  /**
   * Asks each node once, and returns the error if none takes the write.
   * @param {string} subject
   * @param {any} write
   * @param {number} start of the first attempt
   */
  async #attempt(subject, write, start) {
    if (tolerant(() => this.#queue.finished(write))) this.#release(write, voided());
    else {
      try {
        const budget = { signal: this.#nodes.closed, left: this.#callers.get(write)?.timeout || Infinity };
        this.#calls.adopt(subject, this.#queue.handedOver(subject));
        const outcome = await this.#calls.round({ ...write, age: this.#queue.ageOf(write, start) }, budget).catch(keepNotDurable);
        this.#queue.handOver(write, this.#calls.lastWrite(subject));
        if (outcome instanceof NotDurable) this.#release(write, outcome); // the write is delivered all the same
        else this.#callers.get(write)?.resolve(outcome);
      } catch (error) {
        return error;
      }
      if (write.clears) {
        tolerant(() => this.#queue.markCleared(subject, write.at));
        this.#discardCopies(subject);
      }
    }
    this.#remove(write);
    this.#tell();
    return undefined;
  }

  /** Whether an error ends a write. @param {any} error */
  #ends(error) {
    if (blamesWrite(error)) return true;
    if (this.#queue.kept) return false;
    // Without a storage no later client can send the write, so the caller learns of a refusal by all nodes.
    if (actionFor(error) === "token") return !this.#calls.http.renews;
    return error instanceof Problem && error.code !== ELSEWHERE && error.status !== 507;
  }

  /** Says why a write goes on waiting. @param {any} write @param {any} error */
  #hold(write, error) {
    this.#blocked.set(write, explain(error instanceof Unavailable ? error.cause : error, this.#nodes.all));
    // These refusals last until somebody changes the set-up, which a caller cannot wait for.
    const misconfigured = error instanceof Problem && error.status < 500 && error.code !== ELSEWHERE;
    for (const held of this.#queue.of(subjectOf(write))) {
      if (misconfigured || this.#callers.get(held)?.timeout === 0) this.#release(held, stillQueued(error));
    }
    if (error.code !== ELSEWHERE) return this.#tell();
    write.nodes = this.#nodes.all; // those that it was made for have sent it away, and this client may have more
    return this.#tell("held", { write, problem: error });
  }

  /** @param {any} write @param {any} problem */
  #refuse(write, problem) {
    if (problem.code === "session_erased") this.erased(subjectOf(write));
    else if (write.body) tolerant(() => this.#queue.refused.add(write, problem));
    this.#callers.get(write)?.reject(problem);
    this.#remove(write);
    this.#tell("refused", { write, problem });
  }

  /** Rejects a write's promise. That does not end a program that never awaits the promise. @param {any} write @param {any} error */
  #release(write, error) {
    const caller = this.#callers.get(write);
    caller?.promise.catch(() => {});
    caller?.reject(error);
    this.#callers.delete(write);
  }

  /** @param {any} write */
  #remove(write) {
    this.#callers.delete(write);
    this.#blocked.delete(write);
    this.#queue.remove(write);
  }

  /** Drops the copies of refused writes that another program's erasure covers. */
  async #checkCopies() {
    if (performance.now() < this.#nextCheck) return;
    this.#nextCheck = performance.now() + CHECK;
    for (const { write } of tolerant(() => this.#queue.refused.list()) ?? []) {
      if (!write.session || write.nodes?.every((node) => !this.#nodes.all.includes(node))) continue;
      const error = await this.#askAbout(write).then(() => undefined, (failure) => failure);
      if (error?.code === "session_erased") this.erased(subjectOf(write));
      else if (error && !blamesWrite(error)) this.#nextCheck = 0;
    }
  }

  /** Has a node judge a refused write again, by its labels and age. The condition never holds. @param {any} write */
  async #askAbout(write) {
    const subject = subjectOf(write), made = monotonicOf(write.at), once = { timeout: 0, signal: this.#nodes.closed };
    const labels = (write.type === "open" ? JSON.parse(write.body) : write.open)?.labels ?? {};
    const call = { method: "PATCH", path: `${subject}/labels`, body: JSON.stringify(labels), key: random(), actor: write.actor };
    try {
      await this.#calls.make({ ...call, version: NO_VERSION, age: { made, tried: made }, ...once });
    } catch (error) {
      if (error.status !== 403) throw error;
      await this.#calls.make({ method: "GET", path: `${subject}?missing=mark`, ...once }); // the token may not change labels
    }
  }

  /** @param {string} subject */
  #discardCopies(subject) { tolerant(() => this.#queue.refused.discard((write) => subjectOf(write) === subject)); }
}

/** @type {(error: Error) => Error} */
const stillQueued = (error) => Object.assign(error, { queued: true });

const voided = () => new Problem({ status: 410, code: "session_erased", title: "the session was cleared or erased after this write" });
