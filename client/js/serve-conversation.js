// Answers the open questions of one conversation, or stands by while another agent does. It is no part of what the
// package offers. See docs/develop/serving.md.

import { GONE, codeOf } from "./adapter.js";
import { WINDOW, agendaOf, endedUnseen, followed, marks, pendingRetry, questionBefore } from "./agenda.js";
import { approvalsOf, claimableIn } from "./approvals.js";
import { incomplete, takenOver } from "./causeway.js";
import { readHistory } from "./history.js";
import { answerId, hasBranches, lastHumanReply, openQuestions, parentFor } from "./questions.js";
import { runHandler } from "./serve-turn.js";

const TOOL = "causeway.answer";
export const ATTEMPTS = 3;
export const CHECK_SPACE = Symbol("check space"); // a method by which a handler refuses a space before serving begins
export const RESUMES = Symbol("resumes"); // a handler's default for the option resumes
export const RETRY_PAUSE = 1_000; // ms
const CLAIM_PAUSE = 2_000; // ms between the claims of an approved call, while the core is away

export const gone = (error) => [...GONE, "session_ended", "message_not_found", "space_not_found"].includes(codeOf(error));

/**
 * The ids of the messages that a node lacked when it stored the last reply of a person. Such a message can be older than the reply,
 * if it was written at a cut-off site. `path` is that of the session.
 */
export async function unsyncedAtReply(agent, path, messages) {
  const ids = [];
  for (let since = hasBranches(messages) && lastHumanReply(messages)?.version; since;) {
    const page = await agent.call("GET", `${path}/changes?${new URLSearchParams({ since, missing: "mark" })}`);
    ids.push(...page.changes.filter(({ type, message }) => type === "message" && message).map(({ message }) => message.id));
    since = page.changes.length > 0 && !page.caught_up && page.next;
  }
  return ids;
}

/** Who has the claim, and its id. The id is missing while only the core knows of the claim. */
const holder = ({ claim }) => `${claim?.id} ${claim?.by}`;

/**
 * What this agent knows about the question that is next. Each retry has a claim of its own. rival is the holder of another agent's claim.
 * approvals are the decided ones if the turn resumes a run, and claimable tests the claim for which an approved call waits.
 */
const progressOf = ({ question = "", retry = "" }) =>
  ({ question, retry, since: performance.now(), attempts: 0, rival: "", rivalSince: 0, approvals: [], claimable: undefined });

/** Stands for all that the handler gets to resume a run. */
const resumeKey = (approvals, document) => JSON.stringify([approvals, takenOver(document)]);

const hasApprovalLabel = ({ labels }) => labels["waiting.approval"] === "yes";

const same = (a) => (b) => a.question === b.question && a.retry === b.retry;

export class Conversation {
  changed = false; // since the session was last read
  #agent;
  #settings;
  #session;
  #path;
  #progress = progressOf({});
  #began = performance.now();
  #settled = []; // questions and retries that are done, although no answer is here
  #open = "[]"; // the open approvals when those questions were settled
  #ended = []; // see endedUnseen
  #resumed = ""; // the resumeKey of the decisions that the handler has had and has left open
  #expired = 0; // how many approvals had expired when those decisions were last looked at
  #endRest = () => {};

  constructor(agent, id) {
    [this.#agent, this.#settings] = [agent, agent.settings];
    this.#session = agent.client.session(id, { space: agent.settings.space });
    this.#path = `${agent.path}/sessions/${encodeURIComponent(id)}`;
  }

  wake() {
    this.changed = true;
    this.#endRest();
  }

  /** Returns when no question is open. It throws if the token does not allow the work. */
  async run() {
    const { workers, signal } = this.#agent;
    for (let worked = performance.now(); !signal.aborted;) {
      let pause;
      await workers.take();
      try {
        this.changed = false;
        pause = await this.#step();
        worked = performance.now();
      } catch (error) {
        if (signal.aborted || [401, 403].includes(error.status)) throw error;
        if (gone(error)) return;
        this.#report("cannot be served now", error);
        if (performance.now() - worked < this.#settings.maxAge) pause = RETRY_PAUSE;
      } finally {
        workers.give();
      }
      if (pause === undefined) return;
      await this.#rest(pause, signal);
    }
  }

  async #rest(ms, signal) {
    if (this.changed || signal.aborted) return;
    const { promise, resolve } = Promise.withResolvers();
    const timer = setTimeout(resolve, Math.max(ms, 0));
    this.#endRest = () => resolve(undefined);
    signal.addEventListener("abort", resolve);
    await promise;
    clearTimeout(timer);
    signal.removeEventListener("abort", resolve);
  }

  #report(what, cause) { this.#settings.onError(new Error(`session ${this.#session.id}: ${what}`, { cause })); }
  #get(rest = "") { return this.#agent.call("GET", `${this.#path}${rest}?missing=mark`); }
  #post(rest, body, key = undefined, brief = false) { return this.#agent.call("POST", this.#path + rest, { body, key, brief }); }
  #history(last = undefined) { return this.#agent.retry((signal) => readHistory(this.#agent.client, this.#session, { last, signal })); }
  #mine({ claim }) { return claim?.by === this.#settings.name; }

  #served(document) {
    const [key, value] = (this.#settings.label ?? "").split(/=(.*)/s);
    return (!key || document.labels[key] === value) && document.state !== "ended";
  }

  /** Reads the messages, and brings the marks and the labels up to date. */
  async #review(document, approvals) {
    const { maxAge } = this.#settings, tail = await this.#history(WINDOW);
    const beyond = tail.length === WINDOW && followed(document).some((id) => tail.every((message) => message.id !== id));
    const messages = beyond ? await this.#history() : tail, unsynced = await unsyncedAtReply(this.#agent, this.#path, messages);
    const agenda = agendaOf(document, messages, unsynced, Date.now() - maxAge, approvals.length > 0);
    if (agenda.stale.length) await this.#writeMarks(Object.fromEntries(agenda.stale.map((id) => [id, null])));
    const changed = ["failed", "handoff"].filter((reason) => agenda[reason] !== (document.labels[`waiting.${reason}`] === "yes"));
    for (const reason of changed) await this.#agent.retry(() => this.#session.setWaiting(reason, agenda[reason], document));
    if (agenda.failed || agenda.handoff) this.#agent.listed.set(this.#session.id, Math.min(...agenda.held.map(({ at }) => Date.parse(at))) + maxAge);
    // A decision or a redaction wakes only a session that is active or listed.
    else if (hasApprovalLabel(document)) this.#agent.listed.set(this.#session.id, Infinity);
    return agenda;
  }

  /** Works on the next question. It returns the ms until the next step, or nothing if no question is open. */
  async #step() {
    this.#agent.listed.delete(this.#session.id);
    const { grace, patience } = this.#settings, document = await this.#get();
    if (!this.#served(document)) return undefined;
    const approvals = hasApprovalLabel(document) ? await this.#readApprovals(true) : [];
    const { answer, overdue } = await this.#review(document, approvals), known = marks(document);
    if (this.#open !== JSON.stringify(approvals)) [this.#open, this.#ended, this.#settled] = [JSON.stringify(approvals), [], []];
    const due = approvals.length ? approvals : this.#ended, isDue = due.length > 0 && approvals.every(({ decision }) => decision);
    if (approvals.length && this.#resumed === resumeKey(due, document)) await this.#lookForExpiries();
    if (this.#settings.resumes && isDue && this.#resumed !== resumeKey(due, document)) return this.#resume(due, document);
    const work = [...answer, ...overdue]
      .map((message) => ({ message, question: message.id, retry: pendingRetry(known.get(message.id)), overdue: overdue.includes(message) }));
    this.#settled = this.#settled.filter((one) => work.some(same(one)));
    const unsettled = work.filter((one) => !this.#settled.some(same(one))), next = unsettled.find((one) => one.overdue || !incomplete(one.message));
    if (!next) return unsettled.length ? RETRY_PAUSE : undefined; // a question is answered when its content has arrived
    if (!same(next)(this.#progress)) this.#progress = progressOf(next);
    const left = (next.overdue ? this.#began : this.#progress.since) + grace - performance.now();
    if (left > 0 && !await this.#agent.isHere((answer.at(-1) ?? overdue.at(-1)).origin)) return left; // the person is at another site
    const tool = await this.#acquire();
    if (!tool) return patience / 3;
    // The handler may have left the question for a decision.
    if (tool.status === "done" && this.#settings.resumes && !approvals.length) this.#ended = endedUnseen(await this.#readApprovals(false));
    if (tool.status === "done") await this.#conclude(tool.failed ? "failed" : null); // agents before 0.5.0 do not mark their failures
    else if (next.overdue) await this.#conclude(takenOver(document) ? "takeover" : "expired"); // the claim stays open for a higher maxAge
    else return this.#answer(next.message, document, tool);
    return 0;
  }

  /** A handler may have left decisions open because it asked for a further approval. The expiry of that one leaves them unchanged. */
  async #lookForExpiries() {
    const expired = (await this.#readApprovals(false)).filter(({ outcome }) => outcome?.state === "expired").length;
    if (expired > this.#expired) this.#resumed = "";
    this.#expired = expired;
  }

  async #readApprovals(open) {
    return await this.#agent.retry((signal) => approvalsOf(this.#session, open, { signal, timeout: 0 })) ?? [];
  }

  /** Gives the handler a turn for the decisions. Its claim is never completed: the outcomes end the work. */
  async #resume(approvals, document) {
    const last = approvals.at(-1), { claimable, approvals: earlier } = this.#progress;
    if (claimable && JSON.stringify(earlier) === JSON.stringify(approvals) && !await claimable()) return CLAIM_PAUSE;
    const question = questionBefore(last.message, await this.#history());
    if (!question) {
      this.#resumed = resumeKey(approvals, document);
      return 0;
    }
    const next = { question: question.id, retry: `approval:${last.call}:${last.message ?? ""}` };
    if (!same(next)(this.#progress)) this.#progress = progressOf(next);
    Object.assign(this.#progress, { approvals, claimable: undefined });
    const left = this.#progress.since + this.#settings.grace - performance.now();
    if (left > 0 && !await this.#agent.isHere(last.decision?.node ?? question.origin)) return left;
    const tool = await this.#acquire();
    return tool ? this.#answer(question, document, tool) : this.#settings.patience / 3;
  }

  /** Claims the question, and gives the ledger's entry, whoever holds the claim. A repeated claim needs no key. */
  async #claim(over = undefined) {
    const { question, retry } = this.#progress;
    try {
      return await this.#post("/tools/-/claim", { tool: TOOL, arguments: { question, ...(retry && { retry }) }, over });
    } catch (error) {
      if (error.code !== "tool_claimed") throw error;
      return error.tool;
    }
  }

  /** Gives the ledger's entry, or nothing while another agent keeps renewing its claim. */
  async #acquire() {
    const progress = this.#progress;
    let tool = await this.#claim();
    if (tool.status === "done" || this.#mine(tool)) return tool;
    if (progress.rival !== holder(tool)) [progress.rival, progress.rivalSince] = [holder(tool), performance.now()];
    if (performance.now() - progress.rivalSince < this.#settings.patience) return undefined;
    // If the core granted a claim that never arrived, there is nothing to replace. The answer's id still holds.
    if (tool.claim?.id) {
      tool = await this.#claim(tool.claim.id);
      if (!this.#mine(tool)) return undefined;
    }
    await this.#tell({ at: 0, delta: "" }); // takes the dead agent's words away
    return tool;
  }

  async #answer(question, document, tool) {
    if (this.#progress.attempts === ATTEMPTS) {
      await this.#tell({ ended: true });
      await this.#settle(document, true);
      return 0;
    }
    const { approvals } = this.#progress;
    const { text, stopped, error } = await this.#handle({ question, document, approvals, attempt: ++this.#progress.attempts }, tool);
    if (stopped) this.#progress.attempts--;
    else if (approvals.length && claimableIn(error)) {
      this.#progress.attempts--;
      this.#progress.claimable = claimableIn(error);
      return CLAIM_PAUSE;
    } else if (text === undefined) {
      this.#report(`attempt ${this.#progress.attempts} at ${answerId(question.id)} failed`, error);
      return RETRY_PAUSE;
    }
    if (!await this.#wanted(document)) await this.#tell({ ended: true });
    else if (!stopped) { // otherwise the stream is another agent's now
      await this.#store(text);
      await this.#settle(document, false);
    }
    return 0;
  }

  /** Runs the handler beside the watch. */
  async #handle(turn, tool) {
    const stop = new AbortController(), signal = AbortSignal.any([stop.signal, this.#agent.signal]);
    const answer = this.#session.answer({ id: answerId(turn.question.id) });
    const watching = this.#watch(tool, turn.document, signal).finally(() => stop.abort(new Error(`the answer ${answer.id} is no longer wanted`)));
    const session = this.#agent.client.session(this.#session.id, { space: this.#session.space });
    session.takeOver = (by = this.#settings.name) => this.#session.takeOver(by, { answer: answer.id });
    let written = "";
    const write = (words) => {
      signal.throwIfAborted();
      if (typeof words !== "string") throw new TypeError(`words are a string, not ${typeof words}`);
      written += words;
      answer.write(words);
    };
    try {
      const text = await runHandler(this.#settings.handler, { ...turn, session, id: answer.id, signal, write }) ?? written;
      if (typeof text !== "string") throw new TypeError(`a handler returns a string or nothing, not ${typeof text}`);
      return { text, stopped: signal.aborted };
    } catch (error) {
      return { error, stopped: signal.aborted };
    } finally {
      stop.abort();
      await Promise.all([answer.stop(), watching]);
    }
  }

  async #wanted(began) {
    try {
      const { question, approvals } = this.#progress, resumes = approvals.length > 0;
      if ((await this.#get(`/messages/${question}`)).redacted && !resumes) return false;
      // A handler that resumes a decided run does so during a takeover too.
      const document = await this.#get(), answer = answerId(question), earlier = handedBack(began, answer, resumes);
      return this.#served(document) && (resumes || !takenOver(document, { except: answer })) && handedBack(document, answer, resumes).every((id) => earlier.includes(id));
    } catch (error) {
      if (gone(error)) return false;
      throw error;
    }
  }

  /** Renews the claim. It returns when the answer is no longer wanted, or another agent has the claim. */
  async #watch(tool, began, signal) {
    const every = this.#settings.patience / 3;
    for (let renewed = performance.now(); ;) {
      await this.#rest(renewed + every - performance.now(), signal);
      if (signal.aborted) return;
      const due = !this.changed || performance.now() >= renewed + every;
      this.changed = false;
      if (due) renewed = performance.now();
      try {
        if (!await this.#wanted(began)) return;
        if (!due) continue;
        const held = await this.#claim();
        if (held.status === "done" || !this.#mine(held) && holder(held) !== holder(tool)) return;
        await this.#claim(held.claim?.id);
      } catch (error) {
        if (!signal.aborted) this.#report("the claim was not renewed", error);
      }
    }
  }

  async #store(content) {
    const { question } = this.#progress, id = answerId(question), messages = await this.#history(WINDOW);
    const among = (some) => some.some((message) => message.id === question);
    const unsynced = await unsyncedAtReply(this.#agent, this.#path, messages);
    if (!content || among(messages) && !among(openQuestions(messages, unsynced))) return this.#tell({ ended: true });
    const parent = among(messages) ? parentFor(question, messages) : undefined;
    try {
      await this.#post("/messages", { id, role: "assistant", content, parent }, `message:${id}`, true);
    } catch (error) {
      if (!["message_exists", "idempotency_key_reused"].includes(error.code)) throw error; // another agent was faster
    }
  }

  async #writeMarks(unanswered) {
    try {
      await this.#agent.call("PATCH", `${this.#path}/context`, { body: { causeway_unanswered: unanswered }, key: crypto.randomUUID() });
    } catch (error) {
      if (![403, 413, 422].includes(error.status)) throw error; // a full context must not hold up later questions
      this.#report("the marks were not written", error);
    }
  }

  /** Ends the work on the question. With a reason it is marked as unanswered. */
  async #conclude(reason) {
    const { question, retry } = this.#progress;
    if (reason || retry) await this.#writeMarks({ [question]: { reason, ...(retry && { tried: retry }) } });
    this.#settled.push({ question, retry });
  }

  async #settle(began, failed) {
    const { question, approvals } = this.#progress;
    if (approvals.length) {
      if (failed) await this.#writeMarks({ [question]: { reason: "failed" } });
      [this.#resumed, this.#progress] = [resumeKey(approvals, began), progressOf({})];
      return;
    }
    await this.#conclude(failed ? "failed" : null);
    const tool = await this.#claim();
    if (tool.status === "done" || !this.#mine(tool) || !tool.claim.id) return;
    await this.#post(`/tools/${tool.key}/complete`, { claim: tool.claim.id, result: failed ? "failed" : "handled", failed });
    if (this.#settings.resumes) this.#settled.pop(); // the next step looks for approvals that have ended during the turn
  }

  async #tell(signal) {
    await this.#session.signal({ stream: answerId(this.#progress.question), ...signal }).catch((error) => {
      if (error.code !== "stream_ended" && !gone(error)) this.#report("a signal was not sent", error);
    });
  }
}

/** The ids of the takeovers that have ended, or with open of all, except for those that the handler of an answer has made. */
function handedBack({ context }, answer, open = false) {
  return Object.entries(context.takeovers ?? {}).filter(([, one]) => (open || one?.until) && one?.answer !== answer).map(([id]) => id);
}
