// Keeps the approvals of a session in step with its thread; see asks.js, outcomes.js and resumes.js.

import { INTERRUPT } from "@langchain/langgraph-checkpoint";
import { approvalsOf, record } from "../approvals.js";
import { readState } from "../gate.js";
import { contradicts } from "./answers.js";
import { place } from "./archive.js";
import { asksWith, isAbout, namedBy, requestsOf } from "./asks.js";
import { closings } from "./outcomes.js";
import { paused, upTo } from "./pauses.js";
import { Reader } from "./reader.js";
import { applyChanges, nextStep } from "./resumes.js";

/** @typedef {import("../causeway.js").Approval} Approval */

export class Recorder {
  #link;
  #rules;

  /** @param {import("./link.js").Link} link @param {import("./merge.js").Rules} rules */
  constructor(link, rules) {
    this.#link = link;
    this.#rules = rules;
  }

  get #reader() { return new Reader(this.#link, this.#rules); }

  async openApprovals() { return this.#link.thread.labelled && await approvalsOf(await this.#link.opened(), true) || []; }

  /** @param {Approval[]} approvals */
  async #pending(approvals) {
    return (await this.#link.reading(() => Promise.all(paused(this.#reader).map((entry) => requestsOf(this.#reader, entry, approvals, this.#link.ended))))).flat();
  }

  /** All approvals of the session, if an unfinished run is at an interrupt or has passed one. */
  async readIfAsked() {
    const { thread } = this.#link;
    if (!thread.heads("").some((head) => head.decided || thread.archive.written(head, INTERRUPT).length)) return [];
    return await approvalsOf(await this.#link.opened()) ?? [];
  }

  /**
   * Whether no decision can bring the run on, because a redaction, a deadline or staff closed its approvals.
   * @param {Approval[]} known
   */
  async isDropped(known) {
    const closed = known.filter(({ outcome }) => outcome);
    if (!closed.length) return false;
    const requests = await this.#pending(known);
    if (!requests.length) return closed.length === known.length && ["dropped", "expired"].includes(known.at(-1).outcome.state); // the run has passed its interrupt
    return requests.every(({ ask }) => closed.some(namedBy(ask)));
  }

  /**
   * Records what the interrupts ask, and then closes what the run has left behind.
   * @param {boolean} withoutCall also record the questions that are about no tool call
   */
  async ask(withoutCall) {
    const link = this.#link;
    if (!this.#rules.messages) return;
    const read = async (approvals) => (await this.#pending(approvals)).filter(({ tool }) => tool || withoutCall);
    if (!link.thread.labelled && !(await read([])).length) return;
    const session = await link.opened(), known = await approvalsOf(session);
    if (!known) return;
    const requests = await read(known), lacking = requests.filter(({ ask }) => !known.some(namedBy(ask)));
    const plan = async ({ entries }) => {
      for (const { ask } of lacking) {
        entries.push(link.thread.archive.pack({ kind: "writes", ns: "", id: ask.checkpoint, at: link.thread.tick(), task: ask.task, path: "", writes: [], asks: [ask] }));
      }
    };
    // First the names, so that whoever gets a decision can find its interrupt.
    if (lacking.length) await link.persist((manner) => link.commit(plan, lacking[0].ask.checkpoint, manner));
    for (const { ask, tool, arguments: proposed, question, within } of lacking) {
      // A further question about a call shows what an earlier decision has made of its arguments.
      const earlier = asksWith(this.#reader, paused(this.#reader), known).filter((one) => ask.toolCall && ask.form !== "gate" && isAbout(one.ask, ask.caller, ask.toolCall));
      const changed = earlier.findLast(({ approval }) => approval?.decision?.verdict === "change")?.approval.decision.arguments;
      await session.askApproval(ask.name, { tool, arguments: changed ?? proposed, question, within, message: ask.message || undefined });
    }
    if (known.some((one) => !one.outcome && !requests.some(({ ask }) => namedBy(ask)(one)))) await this.#close(known);
    await link.refresh();
  }

  /**
   * Records the outcomes of a run that has ended or was cancelled. Until then an approval stays open, so that serve finds the
   * run after a crash. The decision of a program that resumes by itself is recorded here too, or serve would resume the same run.
   */
  async close() { await this.#close(await this.openApprovals()); }

  /** @param {Approval[]} approvals */
  async #close(approvals) {
    if (!approvals.length) return;
    const link = this.#link, session = await link.opened();
    await link.readHistory();
    const [head] = link.thread.heads("");
    if (!head) return;
    const asks = asksWith(this.#reader, upTo(this.#reader, head), approvals).filter(({ approval }) => approval);
    for (const { approval, ...closing } of await closings(this.#reader, asks, await readClaims(session, asks))) await record(session, approval, closing);
    await link.refresh();
  }

  /**
   * The approvals of a call. No node is asked unless the session waits, or the call is known to have one.
   * @param {string} caller @param {string} call
   */
  async askedAbout(caller, call) {
    const link = this.#link;
    if (link.thread.labelled) await link.readHistory();
    const own = (approvals) => asksWith(this.#reader, [...link.thread.archive.checkpoints.values()], approvals).filter(({ ask }) => ask.caller && isAbout(ask, caller, call));
    return own([]).length ? own(await approvalsOf(await link.opened()) ?? []).filter(({ approval }) => approval) : [];
  }

  /**
   * Applies the stored decisions to a paused state.
   * @param {import("./reader.js").Tuple} found
   * @returns {Promise<import("./approvals.js").Fits>} whether a program's own resume agrees with those decisions
   */
  async prepare({ checkpoint }) {
    const link = this.#link, entry = link.thread.archive.checkpoints.get(place("", checkpoint.id));
    const roots = entry ? [entry] : await link.reading(() => paused(this.#reader)); // the asks of a subgraph are stored with the root graph's checkpoint
    if (!asksWith(this.#reader, roots, []).length) return () => true;
    const asks = asksWith(this.#reader, roots, await approvalsOf(await link.opened(), true) ?? []).filter(({ approval }) => approval);
    applyChanges(checkpoint.channel_values, asks);
    const pending = entry ? (await link.reading(() => requestsOf(this.#reader, entry))).map(({ ask }) => ask.key) : [];
    return (id, value) => !asks.some((one) => pending.includes(one.ask.key) && ["", one.ask.interrupt].includes(id) && contradicts(value, one));
  }

  /**
   * The next call of the graph that the decisions allow.
   * @param {import("./resumes.js").Policy} policy
   */
  async nextStep(policy) {
    await this.#link.refresh();
    const { thread } = this.#link, hasInterrupts = thread.heads("").some((head) => thread.archive.interrupts(head).length);
    if (!thread.labelled && !hasInterrupts) return undefined;
    const approvals = await approvalsOf(await this.#link.opened()) ?? [];
    await this.#link.readHistory();
    const step = await nextStep(this.#reader, approvals, policy);
    if (step || !approvals.some(({ status }) => status === "decided")) return step;
    await this.#close(approvals); // a program may have died between the end of its run and the outcomes
    if (hasInterrupts) await this.ask(true); // or between a further interrupt and the approval for that interrupt
    return undefined;
  }

  /**
   * Stores the failures of a step. A resume may have passed some of its interrupts.
   * @param {import("./resumes.js").Action} step
   */
  async fail({ action, failures = [] }) {
    const session = await this.#link.opened(), pending = (await this.#pending([])).map(({ ask }) => ask.key);
    for (const { ask, reason } of failures) {
      if (action === "fail" || pending.includes(ask.key)) await session.failApproval(ask.name, reason, { message: ask.message || undefined });
    }
  }
}

/**
 * What the gate has seen of the calls that were granted, for each of their open approvals.
 * @param {import("../causeway.js").Session} session @param {import("./asks.js").Asked[]} asks
 */
async function readClaims(session, asks) {
  const found = new Map();
  for (const { ask: granted, approval } of asks.filter((one) => one.approval.granted && one.ask.toolCall && one.ask.caller)) {
    const same = asks.filter(({ ask }) => isAbout(ask, granted.caller, granted.toolCall));
    if (found.has(granted) || same.every((one) => one.approval.outcome)) continue;
    const state = await readState(session, { call: granted.toolCall, of: granted.caller, approval });
    for (const { ask } of same) found.set(ask, state);
  }
  return found;
}
