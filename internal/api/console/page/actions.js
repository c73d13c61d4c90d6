// The one way in which a page changes something: it asks first where needed, does it once, and shows a failure.
import { fill, h } from "./ui.js";

const $ = (/** @type {string} */ id) => document.getElementById(id);

/** The node's reason for an error, also where the client has wrapped it. @param {any} error */
export const reasonOf = (error) => String((error?.problem ?? error)?.message ?? error).replace(/\.?$/, ".");

export class Actions {
  #app;
  #pending = new Set();
  #failures = new Map(); // their texts

  /** @param {{ draw(): void, look(): Promise<void> }} app */
  constructor(app) {
    this.#app = app;
  }

  /**
   * Describes a button whose click is an action.
   * @param {string} text
   * @param {() => unknown} run
   * @param {{ key?: string, confirm?: string, className?: string }} options key tells the buttons of a page apart;
   *   confirm is a question that is asked first
   */
  button(text, run, { key = text, confirm, className } = {}) {
    const name = text.replace(/ ?…$/, ""),
      isPending = () => this.#pending.has(onThisPage(key));
    const act = () => this.act(key, run, name);
    const onclick = () => (confirm && !isPending() ? ask(confirm, name, act) : act());
    // "disabled" would take the focus away
    return h("button", { key, type: "button", className, ariaDisabled: String(isPending()), onclick }, text);
  }

  /**
   * Runs an action unless it is pending, and then looks again. Resolves to whether run succeeded.
   * @param {string} key
   * @param {() => unknown} run
   * @param {string} name what a failure calls the action
   */
  async act(key, run, name = "") {
    const id = onThisPage(key),
      [pending, failures] = [this.#pending, this.#failures]; // those of the person who acts
    if (pending.has(id)) return false;
    pending.add(id);
    this.#app.draw();
    let succeeded = true;
    try {
      await run();
      failures.delete(id);
    } catch (error) {
      succeeded = false;
      failures.set(id, `${name ? `“${name}”` : "That"} failed: ${reasonOf(error)}`);
    }
    this.#drawFailures();
    await this.#app.look().finally(() => pending.delete(id));
    this.#app.draw();
    return succeeded;
  }

  /** Shows an error that nothing has caught. @param {unknown} error */
  showUncaught(error) {
    this.#failures.set("uncaught", `The page has failed: ${reasonOf(error)}`);
    this.#drawFailures();
  }

  /** Forgets the actions of the person who leaves, and also how the pending ones end. */
  reset() {
    [this.#pending, this.#failures] = [new Set(), new Map()];
    this.#drawFailures();
  }

  #drawFailures() {
    const dismiss = (/** @type {string} */ id) => {
      this.#failures.delete(id);
      this.#drawFailures();
    };
    const card = ([id, text]) => h("div", { key: id, className: "card bad" }, h("p", {}, text), h("button", { onclick: () => dismiss(id) }, "Dismiss"));
    fill($("failures"), [...this.#failures].map(card));
  }
}

/** The same key on the page of another conversation is another action. @param {string} key */
const onThisPage = (key) => `${location.hash} ${key}`;

const dialog = /** @type {HTMLDialogElement} */ ($("confirm"));

/** @param {string} question @param {string} name of the button that agrees @param {() => void} agreed */
function ask(question, name, agreed) {
  const agree = () => {
    if (!dialog.open) return;
    dialog.close();
    agreed();
  };
  fill(dialog, [
    h("p", { id: "question" }, question),
    h("button", { autofocus: true, onclick: dropQuestion }, "Cancel"),
    h("button", { className: "danger", onclick: agree }, name),
  ]);
  dialog.showModal();
}

/** Closes the open question without doing what it asks. */
export const dropQuestion = () => dialog.close();

// The second click of a double click would hit whatever the first click has put under the pointer.
addEventListener(
  "click",
  (event) => {
    if (event.detail < 2 || !(/** @type {Element} */ (event.target).closest("a, button"))) return;
    event.preventDefault();
    event.stopPropagation();
  },
  { capture: true },
);
