// The writes of one person that no node has taken: those that wait, and those that were refused. Every page shows them.
import { reasonOf } from "./actions.js";
import { isIn, keptEntries } from "./kept.js";
import { h, linkTo } from "./ui.js";

/** @typedef {import("./kept.js").Conversation} Conversation */

/** Writes in the queue that has no person in its name. Their author is unknown, so no client sends them. */
const UNOWNED = /^(refused\/)?causeway-console:/;

/** The part of a refusal that names one write of a batch. To a person, the batch is one action. */
const PLACE_IN_BATCH = /: write \d+/;

/** @param {{ space: string, session: string }} write */
const conversationOf = ({ space, session }) => ({ space, id: session });

/** @param {{ title?: string, space: string, session: string }} write */
const named = (write) => [write.title ? `“${write.title}”` : "A change", " in ", h("a", { href: linkTo(conversationOf(write)) }, write.session)];

export class Outbox {
  #app;
  #client;
  #erasedKey; // in sessionStorage

  /** @param {any} app with the client of the person */
  constructor(app) {
    [this.#app, this.#client, this.#erasedKey] = [app, app.client, `erased/${app.queue}`];
    let before = this.#client.waiting.length;
    this.#client.addEventListener("change", () => {
      if (this.#client !== app.client) return;
      const { length } = this.#client.waiting;
      if (length < before) app.count(); // the write may have changed who waits for a person
      before = length;
      app.draw();
    });
    // The client keeps no copy of a write to an erased conversation. Its author still learns of the refusal, without the text.
    this.#client.addEventListener("refused", ({ detail: { write, problem } }) => {
      const { key, title, space, session } = write;
      if (problem.code === "session_erased") this.#erased = [...this.#erased, { write: { key, title, space, session }, problem: { message: problem.message } }];
    });
  }

  get #erased() {
    return JSON.parse(sessionStorage.getItem(this.#erasedKey)) ?? [];
  }

  set #erased(refusals) {
    sessionStorage.setItem(this.#erasedKey, JSON.stringify(refusals));
  }

  get #refused() {
    return [...this.#client.refused, ...this.#erased];
  }

  /**
   * Queues one write. Resolves to true when the write is stored or has to wait, and to false when the outbox shows its refusal.
   * @param {string} title what the person calls the write
   * @param {(options: { key: string, title: string, timeout: number }) => Promise<unknown>} write passes the options to the client
   */
  async send(title, write) {
    const key = randomKey();
    try {
      await write({ key, title, timeout: 0 });
    } catch (error) {
      if (this.#refused.some((refusal) => refusal.write.key === key)) return false;
      if (!error.queued) throw error;
    }
    return true;
  }

  /** The person's unsent writes to a conversation. @param {Conversation} conversation @returns {any[]} */
  waiting(conversation) {
    return this.#client.waiting.filter((write) => isIn(write, conversation));
  }

  draw() {
    const unowned = keptEntries(this.#app.node, UNOWNED).filter(({ entry }) => this.#app.rights(entry.space, entry.session).reply);
    const cards = [this.#drawWaiting(), ...this.#refused.map((one) => this.#drawRefused(one)), ...unowned.map((one) => this.#drawUnowned(one))];
    return cards.some(Boolean) && h("section", { key: "outbox", className: "outbox", ariaLabel: "Not sent", tabIndex: 0 }, cards);
  }

  #drawWaiting() {
    const { blocked, waiting } = this.#client;
    if (!blocked) return undefined;
    const reason = blocked.reason === "unreachable" ? "The node does not answer." : reasonOf(blocked);
    const list = waiting.map((write, i) => [i > 0 && ", ", named(write)]);
    return h("p", { key: "waiting", className: "card warn", role: "status" }, "Waiting to be sent: ", list, ". ", reason);
  }

  /** @param {{ write: any, problem: { message: string } }} refusal */
  #drawRefused({ write, problem }) {
    const discard = () => {
      this.#client.discardRefused(write.key);
      this.#erased = this.#erased.filter((refusal) => refusal.write.key !== write.key);
    };
    return h(
      "div",
      { key: write.key, className: "card bad" },
      h("p", { role: "alert" }, named(write), " was refused: ", reasonOf(problem).replace(PLACE_IN_BATCH, "")),
      write.text && h("p", { className: "words" }, write.text),
      this.#buttons(write, write.type === "reply" && write.text, discard),
    );
  }

  /** @param {{ name: string, entry: any }} kept */
  #drawUnowned({ name, entry: write }) {
    const reply = write.type === "append" && JSON.parse(write.body).content;
    return h(
      "div",
      { key: name, className: "card warn" },
      h("p", {}, named({ ...write, title: reply && "Reply" }), " was left unsent at this browser. Its author is not known, so it will not be sent."),
      h("details", {}, h("summary", {}, "Show it"), h("p", { className: "words" }, reply || write.body)),
      this.#buttons(write, reply, () => localStorage.removeItem(name)),
    );
  }

  /** @param {any} write @param {string | false} reply the text, if the write is a reply @param {() => void} discard */
  #buttons(write, reply, discard) {
    const app = this.#app,
      conversation = conversationOf(write);
    const edit = () => {
      app.drafts.set(conversation, "reply", `${reply}\n${app.drafts.get(conversation, "reply")}`.trim());
      discard();
      location.hash = linkTo(conversation);
    };
    const confirm = reply || write.text ? "Discard this text? This cannot be undone." : undefined;
    return [
      reply && app.rights(write.space, write.session).reply && app.button("Move to my draft", edit, { key: `edit ${write.key}` }),
      app.button(confirm ? "Discard …" : "Dismiss", discard, { key: `discard ${write.key}`, confirm }),
    ];
  }
}

/** 128 random bits. crypto.randomUUID is missing in pages that came over plain HTTP. */
export const randomKey = () => Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, "0")).join("");
