// The memories of a conversation's person, which a model gets in all her conversations. The rules are in docs/reference/memories.md.
import { h, linkTo } from "./ui.js";

/** @param {any} message with what it said */
const canBeRemembered = ({ role, redacted, said: { pieces = [] } }) =>
  !redacted && ["user", "assistant"].includes(role) && pieces.some(({ kind }) => kind === "text");

export class Memories {
  #app;
  #session;
  #changed;
  #user; // the label "user", if the token may read that person's memories
  #all = [];

  /** @param {any} app @param {import("./causeway.js").Session} session @param {() => void} changed is called after a write */
  constructor(app, session, changed) {
    [this.#app, this.#session, this.#changed] = [app, session, changed];
  }

  /** @param {{ labels: Record<string, string> }} about the session */
  async look({ labels: { user } }) {
    try {
      this.#all = user ? await this.#app.client.memories({ user, space: this.#session.space }) : [];
      this.#user = user;
    } catch (error) {
      if (error.status !== 403) throw error;
      [this.#user, this.#all] = [undefined, []];
    }
  }

  #mayChange() {
    return this.#user && this.#app.rights(this.#session.space, this.#session.id).reply;
  }

  #button(text, key, write) {
    return [" · ", this.#app.button(text, () => write().finally(this.#changed), { key: `${text} ${key}`, className: "why" })];
  }

  drawList() {
    if (!this.#all.length) return undefined;
    const { space } = this.#session;
    const item = ({ id, text, source, left_out: isLeftOut }) =>
      h(
        "li",
        { key: id },
        h("a", { href: `${linkTo({ space, id: source.session })}?at=${encodeURIComponent(source.message)}` }, text),
        h(
          "small",
          {},
          isLeftOut && " · over the limit, so the model does not get it",
          this.#mayChange() && this.#button("Forget", id, () => this.#app.client.forget(id, { user: this.#user, space })),
        ),
      );
    return h("div", { key: "memories", className: "card pins memories" }, `Remembered of ${this.#user}`, h("ul", {}, this.#all.map(item)));
  }

  /** The mark or the button in the heading of a message. @param {any} message */
  drawMark(message) {
    if (this.#all.some(({ source }) => source.session === this.#session.id && source.message === message.id)) {
      return [" · ", h("span", { className: "pinned" }, "remembered")];
    }
    return this.#mayChange() && canBeRemembered(message) && this.#button("Remember", message.id, () => this.#session.remember(message.id));
  }
}
