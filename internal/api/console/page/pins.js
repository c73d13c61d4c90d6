// The pinned messages of a conversation, which a model gets however long it is. The rules are in docs/reference/sessions.md.
import { exactText, isObject } from "./exact.js";
import { h, linkTo } from "./ui.js";

/** @param {{ metadata?: any }} message */
const isPinned = ({ metadata }) => metadata?.pinned === true;

/** Whether the node would pin a message, if the pins have room for it. @param {any} message with what it said */
const canBePinned = ({ content = null, metadata, redacted, said: { pieces = [] } }) =>
  !redacted && content !== null && isObject(metadata ?? {}) && !pieces.some(({ kind }) => kind === "call" || kind === "result");

/** @param {any} content */
const textOf = (content) => [content].flat().map((part) => (typeof part === "string" ? part : (part?.text ?? exactText(part, 0))));

export class Pins {
  #app;
  #session;
  #changed;
  #all; // undefined until the person asks for the list

  /** @param {any} app @param {import("./causeway.js").Session} session @param {() => void} changed is called after a write */
  constructor(app, session, changed) {
    [this.#app, this.#session, this.#changed] = [app, session, changed];
  }

  /** The model's view after a message has the pinned messages before it too. @param {{ id: string }[]} shown */
  async #read(shown) {
    const { messages } = await this.#session.messages({ view: "model", ...(shown.length && { after: shown.at(-1).id }) });
    this.#all = messages.filter(isPinned);
  }

  /** Reads the list again, if it is open. @param {{ id: string }[]} shown */
  async look(shown) {
    if (this.#all) await this.#read(shown);
  }

  /** The list of all pins, for a conversation that is shown only in part. @param {{ id: string }[]} shown @param {string} state */
  drawList(shown, state) {
    if (!this.#all) return this.#app.button("Show pinned messages", () => this.#read(shown));
    const item = (message) =>
      h(
        "li",
        { key: message.id },
        h("a", { href: `${linkTo(this.#session)}?at=${encodeURIComponent(message.id)}` }, message.role, ": ", textOf(message.content)),
        h("small", {}, this.#drawButton(message, state)),
      );
    return h("div", { key: "pins", className: "card pins" }, this.#all.length ? ["Pinned messages", h("ul", {}, this.#all.map(item))] : "No message is pinned.");
  }

  /** The mark and the button in the heading of a message. @param {any} message @param {string} state of the session */
  drawMark(message, state) {
    return [isPinned(message) && [" · ", h("span", { className: "pinned" }, "pinned")], this.#drawButton(message, state)];
  }

  /** @param {any} message @param {string} state */
  #drawButton(message, state) {
    const app = this.#app,
      pinned = isPinned(message),
      text = pinned ? "Unpin" : "Pin";
    if (state === "ended" || !app.rights(this.#session.space, this.#session.id).pin || !(pinned || canBePinned(message))) return undefined;
    const run = () => app.outbox.send(`${text} a message`, (options) => this.#session.pin(message.id, !pinned, options)).finally(this.#changed);
    return [" · ", app.button(text, run, { key: `pin ${message.id}`, className: "why" })];
  }
}
