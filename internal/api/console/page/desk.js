// What a person at a support desk does in a conversation: reply, take over, hand back and erase.
import { takenOver } from "./causeway.js";
import { h, moment, plain } from "./ui.js";

/** @typedef {import("./causeway.js").SessionDocument} SessionDocument */
/** @typedef {ReturnType<typeof import("./rights.js").rightsOf>} Rights */

export class Desk {
  #session;
  #write;
  #draw;
  #draft = "";
  #busy = false; // a button's write has no answer yet
  #confirming = false;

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

  /**
   * @param {SessionDocument} about
   * @param {Rights} rights
   */
  buttons(about, rights) {
    const session = this.#session,
      human = takenOver(about),
      ariaDisabled = String(this.#busy); // "disabled" would take the focus away
    const toggle = () => this.#press(() => (human ? session.handBack() : session.takeOver()));
    return h(
      "div",
      { className: "actions" },
      h("p", { role: "status" }, human && [h("b", {}, plain(human.by || "A person")), " took over · ", moment(human.from)]),
      rights.reply && about.state !== "ended" && h("button", { ariaDisabled, onclick: toggle }, human ? "Hand back" : "Take over"),
      rights.erase && h("button", { ariaDisabled, className: "danger", onclick: () => this.#confirm(!this.#busy) }, "Erase …"),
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
    const content = field.value.trim();
    if (!content) return;
    this.#draft = field.value = "";
    scrollTo(0, document.body.scrollHeight);
    if (await this.#write(() => this.#session.append({ role: "assistant", content, metadata: { human: true } }))) return;
    this.#draft = field.value = `${content}\n${this.#draft}`.trim(); // a refused reply is not lost
  }

  /**
   * @param {SessionDocument} about
   * @param {Rights} rights
   */
  replyBox(about, rights) {
    if (about.state === "ended") return h("p", { className: "soft" }, "This conversation has ended.");
    if (!rights.reply) return h("p", { className: "soft" }, "Your token does not allow replies here.");
    const onsubmit = (/** @type {SubmitEvent & { target: HTMLFormElement }} */ event) => {
      event.preventDefault();
      this.#send(event.target.reply);
    };
    const onkeydown = (/** @type {KeyboardEvent & { target: HTMLTextAreaElement }} */ event) => {
      if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
      event.preventDefault();
      this.#send(event.target);
    };
    const oninput = (/** @type {{ target: HTMLTextAreaElement }} */ { target }) => (this.#draft = target.value);
    const placeholder = takenOver(about) ? "Write a reply" : "Write a reply. Agents answer too until you take over.";
    return h(
      "form",
      { key: "reply", className: "reply", onsubmit },
      h("textarea", { name: "reply", rows: 2, ariaLabel: "Reply", placeholder, value: this.#draft, oninput, onkeydown }),
      h("button", {}, "Send"),
    );
  }
}
