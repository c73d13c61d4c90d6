// The conversations of all spaces that wait for a person, oldest first, and their number.
import { lastMessage } from "./preview.js";
import { h, labels, linkTo, moment, plural, since, span, titleOf } from "./ui.js";

const PAGE = 50; // rows that are added at a time
const MOST = 1000; // that the node lists
const reasons = { handoff: "needs a reply", approval: "needs an approval", failed: "got no answer" };

/** @param {string[]} list */
export const drawReasons = (list) => list.map((why) => h("span", { className: "label warn" }, reasons[why] ?? why));

/** Why a conversation waits. @param {import("./causeway.js").SessionDocument} about */
export const reasonsOf = (about) =>
  Object.keys(reasons).filter((why) => about.state !== "ended" && about.labels[`waiting.${why}`] === "yes");

const links = () => [...document.querySelector("main").querySelectorAll("a")];

export class Waiting {
  title = "Waiting for a person";
  /** How many rows the console reads when it counts. */
  limit = PAGE;
  #app;
  #page; // undefined until it was read
  #focused = -1; // the row that gets the focus, if a drawing removes what had it

  constructor(app) {
    this.#app = app;
    app.list = location.hash;
  }

  /** @param {Promise<unknown>} counted the answer from which the tab's title has its count */
  async look(counted) {
    this.#page = await counted;
  }

  async #more() {
    const shown = this.#page.waiting.length;
    this.limit = Math.min(shown + PAGE, MOST);
    await this.#app.look();
    if (!document.activeElement.matches("a")) links()[shown]?.focus();
  }

  draw() {
    this.#focused = links().findIndex((link) => link === document.activeElement);
    const { waiting = [], previews = [], count, incomplete } = this.#page ?? {};
    const summary = count ? `${plural(count, "conversation")}, the longest wait first.` : "Nobody is waiting.";
    return [
      h("h1", {}, this.title),
      h("p", { className: "soft", role: "status" }, this.#page ? summary : "Asking the node …"),
      incomplete && h("p", { className: "card warn" }, "This list may be incomplete: the node is still fetching or repairing conversations."),
      waiting.length > 0 && h("ol", { key: "waiting", className: "list inbox" }, waiting.map((one) => row(one, previews))),
      waiting.length < Math.min(count, MOST) && h("button", { key: "more", onclick: () => this.#more() }, "Show more"),
    ];
  }

  /** If the row with the focus has left the list, the row in its place gets the focus. */
  drawn() {
    if (this.#focused < 0 || document.activeElement !== document.body) return;
    (links()[this.#focused] ?? links().at(-1) ?? document.querySelector("main")).focus({ preventScroll: true });
  }
}

function row(one, previews) {
  const preview = previews.find(({ space, session }) => space === one.space && session === one.id);
  return h(
    "li",
    { key: linkTo(one) },
    h("a", { href: linkTo(one) }, h("b", {}, titleOf(one))),
    " ",
    drawReasons(one.reasons),
    labels(one.labels),
    preview && lastMessage(preview),
    h("p", { className: "soft" }, h("b", {}, `for ${span(since(one.since))}`), " · since ", moment(one.since), ` · in ${one.space}`),
  );
}
