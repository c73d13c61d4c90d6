// What a person at a support desk does in a conversation: reply, take over, hand back, have a question tried again, and erase.
import { takenOver, unanswered } from "./causeway.js";
import { h, moment, plain, plural } from "./ui.js";

/** @typedef {import("./causeway.js").SessionDocument} SessionDocument */
/** @typedef {ReturnType<typeof import("./rights.js").rightsOf>} Rights */

const OPENAI_NOTE =
  "This customer writes through the OpenAI endpoint. Your reply does not reach the customer's program unless that program follows the session. " +
  "The model gets your reply only if the program uses the stored history.";

const focus = (/** @type {string} */ selector) => /** @type {HTMLElement} */ (document.querySelector(selector))?.focus();

/** @param {ReturnType<typeof takenOver>} takeover */
export const whoHas = ({ by, answer }) => (answer ? "The agent asked for a person" : `${plain(by || "A person")} took over`);

export class Desk {
  #session;
  #write;
  #draw;
  #draft = "";
  #busy = false; // a button's write has no answer yet
  #confirming = false;
  #takingOver; // the promise of a takeover that has no answer yet

  /**
   * @param {import("./causeway.js").Session} session
   * @param {(write: () => Promise<unknown>) => Promise<boolean>} write makes a write, and tells whether the node took it
   * @param {() => void} draw
   */
  constructor(session, write, draw) {
    [this.#session, this.#write, this.#draw] = [session, write, draw];
  }

  /** @param {() => Promise<unknown>} write */
  async #press(write) {
    if (this.#busy) return;
    this.#busy = true;
    this.#confirm(false);
    await this.#write(write);
    this.#busy = false;
    this.#draw();
  }

  /** @param {boolean} confirming */
  #confirm(confirming) {
    this.#confirming = confirming;
    this.#draw();
  }

  /** @param {string} me */
  #takeOver(me) {
    focus(".reply textarea"); // before the node answers, or a typed space would press the button again
    this.#takingOver ??= this.#press(() => this.#session.takeOver(me)).finally(() => (this.#takingOver = undefined));
  }

  #handBack() {
    this.#press(() => {
      focus(".bar a"); // the button goes away
      return this.#session.handBack();
    });
  }

  /**
   * A person can take over from an agent that has handed off, and from a colleague.
   * @param {SessionDocument} about
   * @param {Rights} rights
   * @param {string} me
   */
  buttons(about, rights, me) {
    const human = takenOver(about),
      open = rights.reply && about.state !== "ended",
      ariaDisabled = String(this.#busy); // "disabled" would take the focus away
    return h(
      "div",
      { className: "actions" },
      h("p", { role: "status" }, human && [whoHas(human), " · ", moment(human.from)]),
      open && human?.by !== me && h("button", { key: "take", ariaDisabled, onclick: () => this.#takeOver(me) }, "Take over"),
      open && human && h("button", { key: "back", ariaDisabled, onclick: () => this.#handBack() }, "Hand back"),
      rights.erase && h("button", { key: "erase", ariaDisabled, className: "danger", onclick: () => this.#confirm(!this.#busy) }, "Erase …"),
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
    const again = async () => {
      focus(".bar a"); // the button goes away
      await this.#session.askAgain();
      if (human) await this.#session.handBack();
    };
    const button = h("button", { ariaDisabled: String(this.#busy), onclick: () => this.#press(again) }, human ? "Hand back and try again" : "Try again");
    return h(
      "div",
      { key: "failures", className: "card warn unanswered" },
      h("p", { role: "status" }, `${plural(marks.length, "question")} got no answer.`, trying && " Waiting for an agent to try again."),
      rights.reply && about.state !== "ended" && !trying && button,
    );
  }

  confirmation() {
    if (!this.#confirming) return undefined;
    return h(
      "div",
      { className: "card warn", role: "alert" },
      h("p", {}, "Erase this conversation at all sites? This cannot be undone."),
      h("button", { className: "danger", onclick: () => this.#press(() => this.#session.erase()) }, "Erase for good"),
      " ",
      h("button", { onclick: () => this.#confirm(false) }, "Cancel"),
    );
  }

  /** @param {HTMLTextAreaElement} field */
  async #send(field) {
    const content = field.value.trim(),
      takingOver = this.#takingOver;
    if (!content) return;
    this.#draft = field.value = "";
    scrollTo(0, document.body.scrollHeight);
    if (await this.#write(() => this.#session.reply(content))) {
      // A takeover that ends after the reply has put the conversation on the waiting list again.
      await takingOver?.then(() => this.#write(() => this.#session.setWaiting("handoff", false)));
    } else this.#draft = field.value = `${content}\n${this.#draft}`.trim(); // a refused reply is not lost
  }

  /**
   * @param {SessionDocument} about
   * @param {Rights} rights
   * @param {boolean} viaOpenAI whether the conversation has messages of the OpenAI endpoint
   */
  replyBox(about, rights, viaOpenAI) {
    if (about.state === "ended") return h("p", { className: "soft" }, "This conversation has ended.");
    if (!rights.reply) return h("p", { className: "soft" }, "Your token does not allow replies here.");
    const onsubmit = (/** @type {SubmitEvent & { target: HTMLFormElement }} */ event) => {
      event.preventDefault();
      this.#send(event.target.reply);
    };
    const onkeydown = (/** @type {KeyboardEvent & { target: HTMLTextAreaElement }} */ event) => {
      if (event.key === "Escape" && !event.isComposing) focus(".actions button");
      if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
      event.preventDefault();
      this.#send(event.target);
    };
    const oninput = (/** @type {{ target: HTMLTextAreaElement }} */ { target }) => (this.#draft = target.value);
    const placeholder = takenOver(about) ? "Write a reply. Esc goes to the buttons." : "Write a reply. Agents answer too until you take over.";
    return h(
      "form",
      { key: "reply", className: "reply", onsubmit },
      viaOpenAI && h("p", { key: "note", role: "note", className: "note" }, OPENAI_NOTE),
      h("textarea", { key: "text", name: "reply", rows: 2, ariaLabel: "Reply", placeholder, value: this.#draft, oninput, onkeydown }),
      h("button", {}, "Send"),
    );
  }
}
