// Answers the open questions of one conversation, or stands by while another agent does. It is no part of what the
// package offers. See docs/develop/serving.md.

import { GONE, codeOf } from "./adapter.js";
import { incomplete, takenOver } from "./causeway.js";
import { readHistory } from "./history.js";
import { answerId, openQuestions, parentFor } from "./questions.js";
import { runHandler } from "./serve-turn.js";

const TOOL = "causeway.answer";
const WINDOW = 100; // messages at the end of a conversation in which questions are looked for
export const ATTEMPTS = 3;
export const CHECK_SPACE = Symbol("check space"); // a method by which a handler refuses a space before serving begins
export const RETRY_PAUSE = 1_000; // ms

const gone = (error) => [...GONE, "session_ended", "message_not_found"].includes(codeOf(error));

/** Who has the claim, and its id. The id is missing while only the core knows of the claim. */
const holder = ({ claim }) => `${claim?.id} ${claim?.by}`;

/** What this agent knows about the question that is next. rival is the holder of another agent's claim. */
const progressOf = (question) => ({ question, since: performance.now(), attempts: 0, rival: "", rivalSince: 0 });

export class Conversation {
  changed = false; // since the session was last read
  #agent;
  #settings;
  #session;
  #path;
  #progress = progressOf("");
  #settled = []; // questions that are done, although no answer is here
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
    let timer;
    await new Promise((resolve) => {
      this.#endRest = () => resolve();
      timer = setTimeout(resolve, Math.max(ms, 0));
      signal.addEventListener("abort", this.#endRest);
    });
    clearTimeout(timer);
    signal.removeEventListener("abort", this.#endRest);
  }

  #report(what, cause) { this.#settings.onError(new Error(`session ${this.#session.id}: ${what}`, { cause })); }
  #get(rest = "") { return this.#agent.call("GET", `${this.#path}${rest}?missing=mark`); }
  #post(rest, body, key = undefined, brief = false) { return this.#agent.call("POST", this.#path + rest, { body, key, brief }); }
  #tail() { return this.#agent.retry((signal) => readHistory(this.#agent.client, this.#session, { last: WINDOW, signal })); }
  #mine({ claim }) { return claim?.by === this.#settings.name; }

  /** answer is the id of a running answer. A takeover by its own handler does not stop it. */
  #served(document, answer = "") {
    const [key, value] = this.#settings.label.split(/=(.*)/s);
    return (!key || document.labels[key] === value) && document.state !== "ended" && !takenOver(document, { except: answer });
  }

  /** Works on the next question. It returns the ms until the next step, or nothing if no question is open. */
  async #step() {
    const { maxAge, grace, patience } = this.#settings, document = await this.#get();
    if (!this.#served(document)) return undefined;
    const questions = openQuestions(await this.#tail()).filter(({ at }) => Date.parse(at) > Date.now() - maxAge);
    this.#settled = this.#settled.filter((id) => questions.some((one) => one.id === id));
    const unsettled = questions.filter(({ id }) => !this.#settled.includes(id)), question = unsettled.find((one) => !incomplete(one));
    if (!question) return unsettled.length ? RETRY_PAUSE : undefined; // a question is answered when its content has arrived
    if (this.#progress.question !== question.id) this.#progress = progressOf(question.id);
    const left = this.#progress.since + grace - performance.now();
    if (left > 0 && !await this.#agent.askedHere(questions.at(-1))) return left; // the person is at another site
    const tool = await this.#acquire();
    if (!tool) return patience / 3;
    if (tool.status !== "done") return this.#answer(question, document, tool);
    this.#settled.push(question.id);
    return 0;
  }

  /** Claims the question, and gives the ledger's entry, whoever holds the claim. A repeated claim needs no key. */
  async #claim(over = undefined) {
    try {
      return await this.#post("/tools/-/claim", { tool: TOOL, arguments: { question: this.#progress.question }, over });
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
      await this.#settle(true);
      return 0;
    }
    const { text, stopped, error } = await this.#handle({ question, document, attempt: ++this.#progress.attempts }, tool);
    if (stopped) this.#progress.attempts--;
    else if (text === undefined) {
      this.#report(`attempt ${this.#progress.attempts} at ${answerId(question.id)} failed`, error);
      return RETRY_PAUSE;
    }
    if (!await this.#wanted(document)) await this.#tell({ ended: true });
    else if (!stopped) { // otherwise the stream is another agent's now
      await this.#store(text);
      await this.#settle(false);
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
      const { question } = this.#progress;
      if ((await this.#get(`/messages/${question}`)).redacted) return false;
      const document = await this.#get(), answer = answerId(question), earlier = handedBack(began, answer);
      return this.#served(document, answer) && handedBack(document, answer).every((id) => earlier.includes(id));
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
    const { question } = this.#progress, id = answerId(question), messages = await this.#tail();
    const among = (some) => some.some((message) => message.id === question);
    if (!content || among(messages) && !among(openQuestions(messages))) return this.#tell({ ended: true });
    const parent = among(messages) ? parentFor(question, messages) : undefined;
    try {
      await this.#post("/messages", { id, role: "assistant", content, parent }, `message:${id}`, true);
    } catch (error) {
      if (!["message_exists", "idempotency_key_reused"].includes(error.code)) throw error; // another agent was faster
    }
  }

  async #settle(failed) {
    this.#settled.push(this.#progress.question);
    const tool = await this.#claim();
    if (tool.status === "done" || !this.#mine(tool) || !tool.claim.id) return;
    await this.#post(`/tools/${tool.key}/complete`, { claim: tool.claim.id, result: failed ? "failed" : "handled", failed });
  }

  async #tell(signal) {
    await this.#session.signal({ stream: answerId(this.#progress.question), ...signal }).catch((error) => {
      if (error.code !== "stream_ended" && !gone(error)) this.#report("a signal was not sent", error);
    });
  }
}

/** The ids of the takeovers that have ended, except for those that the handler of an answer has made. */
function handedBack({ context }, answer) {
  return Object.entries(context.takeovers ?? {}).filter(([, one]) => one?.until && one.answer !== answer).map(([id]) => id);
}
