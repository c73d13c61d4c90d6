// The conversations of all spaces that wait for a person, oldest first, with the approvals that staff can decide.
import { Approvals } from "./approvals.js";
import { lastMessage } from "./preview.js";
import { h, labels, linkTo, moment, plural, since, span, titleOf } from "./ui.js";

const PAGE = 50; // rows that are added at a time
const MOST = 1000; // that the node lists
const reasons = { handoff: "needs a reply", approval: "needs an approval", failed: "got no answer" };

/** @param {string[]} list @param {{ status: string }[]} approvals of the conversation, if the page has them */
export function drawReasons(list, approvals = []) {
  const has = (/** @type {string} */ wanted) => approvals.some(({ status }) => status === wanted),
    words = has("decided") && !has("waiting") ? { ...reasons, approval: "waits for the agent" } : reasons;
  return list.map((why) => h("span", { className: "label warn" }, words[why] ?? why));
}

/** Why a conversation waits. @param {import("./causeway.js").SessionDocument} about */
export const reasonsOf = (about) =>
  Object.keys(reasons).filter((why) => about.state !== "ended" && about.labels[`waiting.${why}`] === "yes");

const links = () => [...document.querySelectorAll(".inbox a")].map((link) => /** @type {HTMLElement} */ (link));

export class Waiting {
  title = "Waiting for a person";
  /** How many rows the console reads when it counts. */
  limit = PAGE;
  #app;
  #approvals;
  #page; // undefined until it was read
  #overtaken = []; // approvals that have left the list while the person was at them, each with its conversation
  #begun = 0; // looks so far
  #shown = 0; // the look whose answers are shown
  #focused = -1; // the row that gets the focus, if a drawing removes what had it

  constructor(app) {
    this.#app = app;
    this.#approvals = new Approvals(app);
    app.list = location.hash;
  }

  /** @param {Promise<any>} counted the answer from which the tab's title has its count */
  async look(counted) {
    const look = ++this.#begun,
      page = await counted;
    for (const one of page.waiting) this.#approvals.dropUsedDrafts(one, one.approvals ?? []);
    const overtaken = await Promise.all(this.#approvals.placesWithDrafts().map((place) => this.#readOvertaken(place, page)));
    if (look < this.#shown) return; // a later look was answered first
    [this.#shown, this.#page, this.#overtaken] = [look, page, overtaken.flat()];
  }

  /** Finds what has become of the approvals for which the person has drafts, and which the list lacks. */
  async #readOvertaken(place, { waiting }) {
    const listed = waiting.find(({ space, id }) => space === place.space && id === place.id)?.approvals ?? [];
    const record = await this.#approvals.read(place).catch((error) => {
      if ([403, 404, 410].includes(error.status)) return []; // the conversation is gone, or the present token does not cover it
      throw error;
    });
    return record
      .filter((approval) => !listed.some(({ call, message }) => call === approval.call && message === approval.message))
      .map((approval) => ({ place, approval }));
  }

  async #more() {
    const shown = this.#page.waiting.length;
    this.limit = Math.min(shown + PAGE, MOST);
    await this.#app.look();
    if (!document.activeElement.matches("a")) links()[shown]?.focus();
  }

  draw() {
    this.#focused = links().findIndex((link) => link.parentElement.contains(document.activeElement));
    const { waiting = [], previews = [], count, incomplete } = this.#page ?? {};
    const summary = count ? `${plural(count, "conversation")}, the longest wait first.` : "Nobody is waiting.";
    const overtaken = this.#overtaken.filter(({ place, approval }) => this.#approvals.isOvertaken(place, approval));
    const cards = (one) => one.approvals?.map((approval) => this.#approvals.draw(one, titleOf(one), approval));
    return [
      h("h1", {}, this.title),
      h("p", { className: "soft", role: "status" }, this.#page ? summary : "Asking the node …"),
      incomplete && h("p", { className: "card warn" }, "This list may be incomplete: the node is still fetching or repairing conversations."),
      overtaken.length > 0 && h("ul", { key: "overtaken", className: "list again" }, overtaken.map((one) => this.#drawOvertaken(one))),
      waiting.length > 0 && h("ol", { key: "waiting", className: "list inbox" }, waiting.map((one) => row(one, previews, cards(one)))),
      waiting.length < Math.min(count, MOST) && h("button", { key: "more", onclick: () => this.#more() }, "Show more"),
    ];
  }

  #drawOvertaken({ place, approval }) {
    return h("li", {}, h("a", { href: linkTo(place) }, h("b", {}, place.id)), this.#approvals.draw(place, place.id, approval));
  }

  /** If the row with the focus has left the list, the row in its place gets the focus. */
  drawn() {
    if (this.#focused < 0 || document.activeElement !== document.body) return;
    (links()[this.#focused] ?? links().at(-1) ?? document.querySelector("main")).focus({ preventScroll: true });
  }
}

function row(one, previews, cards) {
  const preview = previews.find(({ space, session }) => space === one.space && session === one.id);
  return h(
    "li",
    { key: linkTo(one) },
    h("a", { href: linkTo(one) }, h("b", {}, titleOf(one))),
    " ",
    drawReasons(one.reasons, one.approvals),
    labels(one.labels),
    preview && lastMessage(preview),
    h("p", { className: "soft" }, h("b", {}, `for ${span(since(one.since))}`), " · since ", moment(one.since), ` · in ${one.space}`),
    cards,
    one.waits_for && h("p", { className: "soft" }, `The call can run only when ${one.waits_for} is back, or an operator hands it over.`),
    one.more_approvals && h("p", { className: "soft" }, "Open the conversation to see its other approvals."),
  );
}
