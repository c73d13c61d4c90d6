// What a person at a support desk does in a conversation: reply, take over, hand back, have a question tried again, and erase.
import * as batches from "./batches.js";
import { takenOver, unanswered } from "./causeway.js";
import { randomKey } from "./outbox.js";
import { h, moment, plain, plural } from "./ui.js";

/** @typedef {import("./causeway.js").SessionDocument} SessionDocument */
/** @typedef {ReturnType<typeof import("./rights.js").rightsOf>} Rights */

const OPENAI_NOTE =
  "This customer writes through the OpenAI endpoint. Your reply does not reach the customer's program unless that program follows the session. " +
  "The model gets your reply only if the program uses the stored history.";

const UNSAVED_NOTE = "This browser has no room for your draft, so a reload would lose it.";

const focus = (/** @type {string} */ selector) => /** @type {HTMLElement} */ (document.querySelector(selector))?.focus();

/** @param {ReturnType<typeof takenOver>} takeover */
export const whoHas = ({ by, answer }) => (answer ? "The agent asked for a person" : `${plain(by || "A person")} took over`);

export class Desk {
  #app;
  #session;
  #changed;
  #lastShown;

  /**
   * @param {any} app
   * @param {import("./causeway.js").Session} session
   * @param {() => void} changed makes the next look read the conversation again
   * @param {() => string | undefined} lastShown gives the id of the last message on the page
   */
  constructor(app, session, changed, lastShown) {
    [this.#app, this.#session, this.#changed, this.#lastShown] = [app, session, changed, lastShown];
  }

  /**
   * Queues an action as one request.
   * @param {string} title
   * @param {import("./batches.js").Part[]} parts
   * @param {{ type: string, text?: string }} kind tells the page what the write is, also after a reload
   */
  #send(title, parts, kind = { type: "desk" }) {
    const { space, id: session } = this.#session,
      body = { writes: parts.map((part) => ({ session, ...part })) };
    const write = { method: "POST", path: `/v1/spaces/${encodeURIComponent(space)}/batch`, body, space, session, ...kind };
    return this.#app.outbox.send(title, (options) => this.#app.client.write({ ...write, ...options })).finally(this.#changed);
  }

  /**
   * The time by the node's clock, which also dates the answers. The page's estimate lags by the time that an answer took to
   * arrive, so the result is at least later than all that the page shows.
   * @param {SessionDocument} about
   */
  #now(about) {
    return new Date(Math.max(this.#app.nodeTime(), Date.parse(about.updated_at) + 1)).toISOString();
  }

  /** @param {SessionDocument} about */
  #takeOver(about) {
    focus(".reply textarea"); // before the node answers, or a typed space would press the button again
    return this.#send("Take over", batches.takeOver(about, this.#app.person, this.#now(about)));
  }

  /**
   * A button that lets the agents go on. It hands the conversation back, if a person has it.
   * @param {string} title
   * @param {SessionDocument} about
   * @param {import("./batches.js").Part[]} parts are written with the hand-back
   */
  #agentsButton(title, about, parts) {
    const run = () => {
      focus(".bar a"); // the button goes away
      return this.#send(title, [...parts, ...(takenOver(about) ? batches.handBack(about, this.#app.person, this.#now(about)) : [])]);
    };
    return this.#app.button(title, run, { key: "agents" });
  }

  /** Whether the buttons are offered. An action that has to wait leaves the page out of date. @param {SessionDocument} about @param {Rights} rights */
  #isOpen(about, rights) {
    const waits = this.#app.client.blocked && this.#app.outbox.waiting(about).some(({ type }) => type === "desk");
    return rights.reply && about.state !== "ended" && !waits;
  }

  /**
   * A person can take over from an agent that has handed off, and from a colleague.
   * @param {SessionDocument} about
   * @param {Rights} rights
   */
  buttons(about, rights) {
    const app = this.#app,
      human = takenOver(about),
      open = this.#isOpen(about, rights);
    const erase = () => this.#session.erase().finally(this.#changed);
    return h(
      "div",
      { className: "actions" },
      h("p", { role: "status" }, human && [whoHas(human), " · ", moment(human.from)]),
      open && human?.by !== app.person && app.button("Take over", () => this.#takeOver(about)),
      open && human && this.#agentsButton("Hand back", about, []),
      rights.erase && app.button("Erase …", erase, { className: "danger", confirm: "Erase this conversation at all sites? This cannot be undone." }),
    );
  }

  /**
   * Tells of the questions that got no answer. Agents are silent during a takeover, so another try ends it.
   * @param {SessionDocument} about
   * @param {Rights} rights
   */
  failures(about, rights) {
    const marks = unanswered(about),
      human = takenOver(about),
      trying = !human && marks.every(({ retrying }) => retrying);
    if (!marks.length) return undefined;
    return h(
      "div",
      { key: "failures", className: "card warn unanswered" },
      h("p", { role: "status" }, `${plural(marks.length, "question")} got no answer.`, trying && " Waiting for an agent to try again."),
      this.#isOpen(about, rights) && !trying && this.#agentsButton(human ? "Hand back and try again" : "Try again", about, batches.askAgain(about)),
    );
  }

  /** @param {SessionDocument} about @param {HTMLTextAreaElement} field */
  #reply(about, field) {
    const { drafts } = this.#app,
      text = field.value.trim();
    if (!text) return;
    const setDraft = (/** @type {string} */ draft) => {
      field.value = draft;
      drafts.set(about, "reply", draft);
    };
    const run = () => {
      const sent = this.#send("Reply", batches.reply(about, text, this.#lastShown()), { type: "reply", text });
      setDraft("");
      scrollTo(0, document.body.scrollHeight);
      return sent.catch((/** @type {Error} */ error) => {
        setDraft(`${text}\n${drafts.get(about, "reply")}`.trim()); // the outbox does not have the reply
        throw error;
      });
    };
    this.#app.act(`reply ${randomKey()}`, run, "Reply"); // a reply does not wait for the one before
  }

  /** Stands in the place of the reply box, and keeps a draft readable. @param {SessionDocument} about @param {string} why */
  #noReply(about, why) {
    const { drafts } = this.#app,
      draft = drafts.get(about, "reply");
    const discard = this.#app.button("Discard …", () => drafts.set(about, "reply", ""), { confirm: "Discard your draft? This cannot be undone." });
    return [
      h("p", { className: "soft" }, why),
      draft && h("div", { className: "card warn" }, h("p", {}, "Your draft was not sent:"), h("p", { className: "words" }, draft), discard),
    ];
  }

  /**
   * @param {SessionDocument} about
   * @param {Rights} rights
   * @param {boolean} viaOpenAI whether the conversation has messages of the OpenAI endpoint
   */
  replyBox(about, rights, viaOpenAI) {
    if (about.state === "ended") return this.#noReply(about, "This conversation has ended.");
    if (!rights.reply) return this.#noReply(about, "Your token does not allow replies here.");
    const { drafts } = this.#app;
    const onsubmit = (/** @type {SubmitEvent & { target: HTMLFormElement }} */ event) => {
      event.preventDefault();
      this.#reply(about, event.target.reply);
    };
    const onkeydown = (/** @type {KeyboardEvent & { target: HTMLTextAreaElement }} */ event) => {
      if (event.key === "Escape" && !event.isComposing) focus(".actions button");
      if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
      event.preventDefault();
      this.#reply(about, event.target);
    };
    const oninput = (/** @type {{ target: HTMLTextAreaElement }} */ { target }) => {
      drafts.set(about, "reply", target.value);
      if (drafts.atRisk) this.#app.draw();
    };
    const placeholder = takenOver(about) ? "Write a reply. Esc goes to the buttons." : "Write a reply. Agents answer too until you take over.";
    const value = drafts.get(about, "reply");
    return h(
      "form",
      { key: "reply", className: "reply", onsubmit },
      viaOpenAI && h("p", { key: "note", role: "note", className: "note" }, OPENAI_NOTE),
      drafts.atRisk && h("p", { key: "unsaved", role: "alert", className: "note" }, UNSAVED_NOTE),
      h("textarea", { key: "text", name: "reply", rows: 2, ariaLabel: "Reply", placeholder, value, oninput, onkeydown }),
      h("button", {}, "Send"),
    );
  }
}
