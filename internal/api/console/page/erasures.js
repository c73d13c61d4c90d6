// The reports on erasures by label, in the node's words, and the list that leads to them.
import { h, linkToPerson, moment, plural, save, typedLabel } from "./ui.js";

const PAGE = 10; // erasures that are added to the list at a time
const MOST = 1000; // that the node lists
const REPORT_EVERY = 30000; // ms between two readings of a report, each of which asks all regions and is audited

/** The report on one label. */
export class Report {
  /** @type {any} the node's answer; undefined until it was read */
  told;
  #app;
  #query;
  #readAt = 0;
  #readings = 0;

  /** @param {any} app @param {{ label: string } | { label_hash: string }} query */
  constructor(app, query) {
    this.#app = app;
    this.#query = { ...query, permitted: true };
  }

  /** Whether anybody has asked for the erasure. */
  get isAsked() {
    return Boolean(this.told?.spaces || this.told?.request);
  }

  /** Has the next look read the report. */
  expire() {
    this.#readAt = 0;
  }

  async look() {
    if (Date.now() - this.#readAt < REPORT_EVERY) return;
    const reading = ++this.#readings;
    this.#readAt = Date.now();
    try {
      const told = await this.#app.ask("erasures", this.#query);
      if (reading === this.#readings) this.told = told;
    } catch (error) {
      this.expire();
      throw error;
    }
  }

  draw() {
    const { verdict, summary, reasons = [], node_states: states = [], regions, nodes, not_covered: gaps, request, checked, finished } = this.told;
    return h(
      "section",
      { key: "report", id: "report", className: `card ${finished ? "" : "warn"}` },
      h("h2", {}, "Erasure report"),
      h("p", { role: "status" }, h("b", {}, verdict)),
      h("p", {}, summary),
      reasons.map((reason) => h("p", {}, h("b", {}, sentence(reason)))),
      states.map((count) => this.#state(count, nodes.filter(({ state }) => state === count.state))),
      regions.length > 1 && h("p", {}, "Regions: ", regions.map(({ region, state }) => `${region} ${state.replaceAll("_", " ")}`).join(", ")),
      notes("Not covered", gaps),
      h(
        "p",
        { className: "soft" },
        request && [`Request ${request.id}`, request.actor && ` by ${request.actor}`, ", ", moment(request.at), ". "],
        "As of ",
        moment(checked),
        ".",
      ),
      h(
        "p",
        { className: "actions" },
        this.#app.button("Check again", () => this.expire()),
        this.#app.button("Save the report", () => save(new Blob([JSON.stringify(this.told, null, 2)]), "erasure-report.json")),
      ),
    );
  }

  /** A count of nodes, which opens to their names. */
  #state({ state, nodes: count, meaning }, nodes) {
    const row = ({ node, key, role, heard }) =>
      h(
        "li",
        {},
        role === "edge" && !key && !this.told.only_here ? linkToEdge(node) : node,
        key && ` (earlier device, key ${key})`,
        heard && h("small", {}, " last heard ", moment(heard)),
      );
    return h("details", { key: state }, h("summary", {}, h("b", {}, `${count} ${state}`), `: ${meaning}`), h("ul", {}, nodes.map(row)));
  }
}

export const linkToEdge = (/** @type {string} */ name) => h("a", { href: `#edge/${encodeURIComponent(name)}` }, name);

/** A phrase of the node as a sentence. @param {string} phrase */
export const sentence = (phrase) => `${phrase[0].toUpperCase()}${phrase.slice(1)}.`;

/** A list under a title, or nothing. @param {string} title @param {unknown[]} list */
export const notes = (title, list) => list.length > 0 && [h("p", {}, `${title}:`), h("ul", {}, list.map((note) => h("li", {}, note)))];

/** One report, by the hash of its label. */
export class Erasure {
  title = "Erasure";
  #report;

  constructor(app, _, query) {
    this.#report = new Report(app, { label_hash: query.get("label_hash") });
  }

  look() {
    return this.#report.look();
  }

  draw() {
    const report = this.#report,
      nothing = report.told ? "The node knows of no erasure of this label." : "Asking the node …";
    return [h("h1", {}, this.title), report.isAsked ? report.draw() : h("p", {}, nothing)];
  }
}

/** Where a person is looked up, and the erasures are listed. */
export class People {
  title = "People";
  #app;
  #limit = PAGE;
  #list; // undefined until it was read
  #readAt = 0;
  #closed = false;
  /** @type {Map<string, Report>} by the hash and the time of a request */
  #reports = new Map();

  constructor(app) {
    this.#app = app;
  }

  async look() {
    if (!this.#app.rights().reports) return;
    if (Date.now() - this.#readAt >= REPORT_EVERY) {
      this.#list = await this.#app.ask("erasures/labels", { limit: this.#limit, permitted: true });
      this.#readAt = Date.now();
    }
    for (const report of this.#list.labels.map((one) => this.#reportOf(one))) {
      this.#app.draw();
      if (this.#closed) return;
      if (!report.told?.finished) await report.look();
    }
  }

  close() {
    this.#closed = true;
  }

  #reportOf({ label_hash: hash, at }) {
    const key = `${hash} ${at}`;
    if (!this.#reports.has(key)) this.#reports.set(key, new Report(this.#app, { label_hash: hash }));
    return this.#reports.get(key);
  }

  #row(one) {
    const { told } = this.#reportOf(one);
    return h(
      "li",
      { key: one.label_hash },
      h("a", { href: `#erasure?label_hash=${one.label_hash}` }, h("b", {}, `${one.label_key}=…`)),
      " ",
      h("span", { className: `label ${told?.finished ? "" : "warn"}` }, told?.verdict ?? "Asking the node …"),
      told && h("p", {}, told.summary),
      h("p", { className: "soft" }, moment(one.at), one.actor && ` · by ${one.actor}`),
    );
  }

  #erasures() {
    const { labels, more } = this.#list;
    const older = () => {
      this.#limit = Math.min(this.#limit + PAGE, MOST);
      this.#readAt = 0;
    };
    return [
      h("h2", {}, "Erasures"),
      h("p", { className: "soft again" }, labels.length ? "The latest first. No node keeps the value of an erased label." : "There are none."),
      labels.length > 0 && h("ul", { key: "erasures", className: "list inbox" }, labels.map((one) => this.#row(one))),
      more && this.#limit < MOST && this.#app.button("Show older", older),
      more && this.#limit === MOST && h("p", {}, `The list ends after ${plural(MOST, "erasure")}. Find an older one by its label.`),
    ];
  }

  draw() {
    const onsubmit = (event) => {
      event.preventDefault();
      location.hash = linkToPerson(typedLabel(event.target.elements.label.value));
    };
    const field = h("input", { name: "label", required: true, pattern: "\\s*[^=\\s][^=]*=.*", placeholder: "user=ann" });
    return [
      h("h1", {}, this.title),
      h("form", { className: "find", onsubmit }, h("label", {}, "Label, as key=value ", field), h("button", {}, "Open")),
      this.#list && this.#erasures(),
    ];
  }
}
