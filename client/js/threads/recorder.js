// Keeps the approvals of a session in step with its thread; see asks.js, outcomes.js and resumes.js.

import { approvalsOf, record } from "../approvals.js";
import { place } from "./archive.js";
import { asksWith, namedBy, paused, requestsOf } from "./asks.js";
import { closings } from "./outcomes.js";
import { Reader } from "./reader.js";
import { applyChanges, contradicts, nextStep } from "./resumes.js";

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
    return (await this.#link.reading(() => Promise.all(paused(this.#reader).map((entry) => requestsOf(this.#reader, entry, approvals))))).flat();
  }

  /** All approvals of the session, if an unfinished run is at an interrupt or has passed one. */
  async readIfAsked() {
    const { thread } = this.#link;
    if (!thread.heads("").some((head) => head.decided || thread.archive.interrupts(head).length)) return [];
    return await approvalsOf(await this.#link.opened()) ?? [];
  }

  /**
   * Whether no decision can bring the run on, because a redaction or staff closed its approvals.
   * @param {Approval[]} known
   */
  async isDropped(known) {
    const closed = known.filter(({ outcome }) => outcome);
    if (!closed.length) return false;
    const requests = await this.#pending(known);
    if (!requests.length) return closed.length === known.length && known.at(-1).outcome.state === "dropped"; // the run has passed its interrupt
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
    for (const { ask, ...shown } of lacking) {
      // A further question about a call shows what an earlier decision has made of its arguments.
      const earlier = asksWith(this.#reader, paused(this.#reader), known).filter((one) => ask.toolCall && one.ask.toolCall === ask.toolCall);
      const changed = earlier.findLast(({ approval }) => approval?.decision?.verdict === "change")?.approval.decision.arguments;
      await session.askApproval(ask.name, { ...shown, arguments: changed ?? shown.arguments, message: ask.message || undefined });
    }
    await this.#close(known.filter((one) => !one.outcome && !requests.some(({ ask }) => namedBy(ask)(one))));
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
    for (const { approval, ...closing } of await closings(this.#reader, approvals)) await record(session, approval, closing);
    await link.refresh();
  }

  /**
   * Applies the stored decisions to a paused state.
   * @param {import("./reader.js").Tuple} found
   * @returns {Promise<import("./approvals.js").Fits>} whether a program's own resume agrees with those decisions
   */
  async prepare({ checkpoint }) {
    const link = this.#link, entry = link.thread.archive.checkpoints.get(place("", checkpoint.id));
    if (!entry || !asksWith(this.#reader, [entry], []).length) return () => true;
    const asks = asksWith(this.#reader, [entry], await approvalsOf(await link.opened(), true) ?? []).filter(({ approval }) => approval);
    applyChanges(checkpoint.channel_values, this.#rules.messages, asks);
    const pending = (await link.reading(() => requestsOf(this.#reader, entry))).map(({ ask }) => ask.key);
    return (id, value) => !asks.some((one) => pending.includes(one.ask.key) && ["", one.ask.interrupt].includes(id) && contradicts(value, one));
  }

  /**
   * The next call of the graph that the decisions allow.
   * @param {import("./resumes.js").Policy} policy
   */
  async nextStep(policy) {
    await this.#link.refresh();
    const approvals = await this.openApprovals();
    if (!approvals.some(({ decision }) => decision)) return undefined;
    await this.#link.readHistory();
    const step = await nextStep(this.#reader, approvals, policy);
    if (step) return step;
    await this.#close(approvals); // a program may have died between the end of its run and the outcomes
    const { thread } = this.#link; // or between a further interrupt and the approval for that interrupt
    if (thread.heads("").some((head) => thread.archive.interrupts(head).length)) await this.ask(true);
    return undefined;
  }
}
