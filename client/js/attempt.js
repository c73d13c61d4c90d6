// One attempt to carry out the decisions of a paused run, for the Agents SDK and the AI SDK. It is no part of what the
// package offers.

import { isDeepStrictEqual } from "node:util";
import { CLAIMABLE, ENDED, PATIENCE, UNKNOWN, allowedArguments, endingOf, isRefused, refusalOf } from "./approvals.js";
import * as gate from "./gate.js";
import { running } from "./serve-turn.js";

/** @typedef {import("./causeway.js").Approval} Approval */

export const INVALID = "This call was not run, because its arguments are invalid.";
// The results of claims. A tool's own result is only in the history, where a redaction reaches it.
const RAN = "This call has run. Its result was lost.";
const HANDED = "This call was handed to its tool. Its outcome is not known.";
// The reasons of failures. Customers can read them.
export const NOT_APPLICABLE = "The SDK would not run this call with the decided arguments. Give it the options of the paused run, or drop the approval.";
export const RUN_FAILED = "The run failed before it reached the tool. Mend the error that the program has got.";

/**
 * Whether closed approvals may have ended without their run going on.
 * @param {Approval[]} approvals
 */
export const isCutShort = (approvals) => approvals.every(({ outcome }) => ["expired", "dropped", "unknown"].includes(outcome.state));

/** The way of one decided call through the gate. */
export class Passage {
  /** @type {any[]} those that have the gate; none if a provider or a page runs the call */
  tools = [];
  /** @type {import("./gate.js").Ruling | undefined} */
  ruling;
  /** @type {"outside" | "entered" | "ended"} */
  stage = "outside";
  hasResult = false; // in the history, before this attempt

  /** @param {Approval} approval @param {boolean} strict whether it waits until no other site can run it */
  constructor(approval, strict) {
    this.approval = approval;
    this.strict = strict;
    this.arguments = allowedArguments(approval); // with which the tool runs
  }

  get isGranted() { return this.ruling?.kind === "run"; }

  /** What the model gets in place of a run, or nothing if the call may still run. */
  get refusal() {
    const { ruling, approval } = this;
    if (ruling && !this.isGranted) return ruling.result;
    if (isRefused(approval)) return refusalOf(approval.decision);
    if (approval.outcome) return ["expired", "dropped"].includes(approval.outcome.state) ? endingOf(approval) : UNKNOWN;
    return this.hasResult ? UNKNOWN : undefined;
  }

  /** The outcome of a call that was begun, here or before. */
  get seen() {
    if (this.stage === "ended") return this.tools.length ? "ran" : "handed";
    if (this.ruling?.kind === "done") return this.ruling.result === HANDED ? "handed" : "ran";
    return this.stage === "entered" || this.ruling?.kind === "begun" ? "unknown" : undefined;
  }

  /** A result that no gate has seen is from a program that has resumed the run itself. */
  get outcome() {
    if (this.seen) return this.seen;
    if (this.hasResult) return "handed";
    return isRefused(this.approval) || this.ruling?.kind === "refused" ? "refused" : "dropped";
  }
}

export class Attempt {
  /** @type {import("./gate.js").Ruling | undefined} the claim of the run */
  held;
  /** @type {import("./gate.js").Ruling | undefined} why the run cannot go on now */
  halt;
  /** @type {unknown} of a request at the gate, which the SDK would take for an error of the tool */
  error;

  /**
   * @param {import("./causeway.js").Session} session
   * @param {Approval[]} all those that name the run @param {Approval[]} approvals those of them that are left to do
   * @param {{ claim?: string[], patience?: number }} options
   */
  constructor(session, all, approvals, { claim = [], patience = PATIENCE }) {
    this.session = session;
    this.name = all.map(({ message, call }) => `${message} ${call}`).sort();
    this.patience = patience;
    this.passages = approvals.map((approval) => new Passage(approval, claim.includes(approval.tool)));
  }

  /** @param {string} call */
  find(call) { return this.passages.find(({ approval }) => approval.call === call); }

  /** Throws if the run has to stop before it stores a result. */
  check() {
    if (this.error || this.halt) throw this.error ?? new Error("a call of the run has to wait");
  }

  /** @param {boolean} [fallback] */
  #claimRun(fallback) {
    return gate.claimRun(this.session, this.name, { fallback, patience: this.patience });
  }

  /**
   * Claims the run, unless that is done, or throws. While a call has to wait for an arbiter, it writes nothing.
   * @param {{ runs: boolean }} plan whether the attempt may enter tools
   */
  async hold({ runs }) {
    if (this.held) return;
    const strict = this.passages.filter((passage) => runs && passage.strict && !passage.refusal);
    let ruling = await this.#claimRun(strict.length ? undefined : true);
    if (ruling.kind === "no_arbiter") { // a site still decides the calls that it has stored during the cut
      for (const passage of strict) await this.ask(passage);
      this.check();
      ruling = await this.#claimRun(true);
    }
    if (ruling.kind === "run") this.held = ruling;
    else this.halt = ruling;
    this.check();
  }

  /**
   * Claims a call, unless that is done.
   * @param {Passage} passage
   */
  async ask(passage) {
    if (passage.ruling || this.halt) return;
    const { approval, strict } = passage;
    const ruling = await gate.claim(this.session, { call: approval.call, of: approval.message, fallback: strict ? undefined : true, approval });
    passage.ruling = ruling;
    // Another site's decision can arrive with the claim. The next attempt starts with that decision.
    const isOutdated = ruling.kind === "run" && !isDeepStrictEqual(ruling.tool.arguments, allowedArguments(approval));
    if (isOutdated || ["no_arbiter", "waits"].includes(ruling.kind) || gate.isRunning(ruling, this.patience)) this.halt = ruling;
  }

  /**
   * Gives nothing if the tool may be entered, and otherwise what the model gets.
   * @param {Passage} passage
   */
  async enter(passage) {
    try {
      await this.hold({ runs: true });
      await this.ask(passage);
    } catch (error) {
      if (!this.halt) this.error = error;
    }
    if (this.error || this.halt) return ENDED; // the other calls run to their end, and then `check` stops the run
    if (!passage.refusal) passage.stage = "entered";
    return passage.refusal;
  }

  /** @param {Passage} passage */
  async leave(passage) {
    if (passage.stage !== "entered") return;
    await this.session.complete(passage.ruling.tool, passage.tools.length ? RAN : HANDED);
    passage.stage = "ended";
  }

  /**
   * Completes the claims of the calls that are left.
   * @param {boolean} toolsEnded
   */
  async release(toolsEnded) {
    for (const passage of this.passages.filter(({ isGranted }) => isGranted)) {
      if (passage.stage === "outside") {
        await gate.giveBack(this.session, passage.ruling);
        passage.ruling = undefined;
      } else if (toolsEnded) {
        await this.leave(passage);
      } else if (passage.stage === "entered") {
        await gate.interrupt(this.session, passage.ruling, passage.approval);
      }
    }
  }

  /** Leaves the run to the next attempt. */
  async abandon() {
    await this.release(false);
    if (this.held) await gate.giveBack(this.session, this.held);
  }

  /** Ends a halted attempt. In a handler of `serve` it throws, so that the handler gets another turn when the wait is over. */
  wait() {
    if (!this.halt.error || !running.getStore()?.signal) return undefined;
    throw Object.assign(this.halt.error, { [CLAIMABLE]: async () => {
      const ruling = await this.#claimRun(this.halt.kind === "no_arbiter" ? undefined : true);
      if (ruling.kind === "run") await gate.giveBack(this.session, ruling);
      return ["run", "done"].includes(ruling.kind);
    } });
  }

  /** Stores the outcomes, and ends the run's claim. */
  async conclude() {
    await this.release(true);
    for (const { approval, outcome, arguments: ran } of this.passages) await gate.close(this.session, approval, outcome, outcome === "ran" ? ran : undefined);
    await this.session.complete(this.held.tool, "handled");
  }

  /** @param {Passage} passage @param {string} reason what to change */
  fail({ approval: { call, message } }, reason) { return this.session.failApproval(call, reason, { message }); }
}
