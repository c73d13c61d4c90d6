// A person, known by a label: her conversations in all spaces, their export, their erasure, and its report.
import { linkToEdge, notes, Report, sentence } from "./erasures.js";
import { h, linkTo, linkToPerson, moment, plural, save, typedLabel } from "./ui.js";

const PAGE = 200; // conversations that are added to the list at a time
const PATIENCE = 60000; // ms for which an export or an erasure is tried

/** A link to the page of a label, if that is what somebody searches for. */
export function offerPerson(words = "") {
  const label = typedLabel(words);
  return /^[^=\s]+=./.test(label) && h("p", { className: "again" }, h("a", { href: linkToPerson(label) }, `Open the page of ${label}`));
}

export class Person {
  #app;
  #label;
  #report;
  #wanted = PAGE; // rows
  #found; // undefined until it was read
  #readings = 0;
  #preview; // of the erasure that waits for its confirmation
  #waits = []; // what the node has said of the spaces in which it erases later

  constructor(app, _, query) {
    this.#app = app;
    this.title = this.#label = query.get("label") ?? "";
    this.#report = new Report(app, { label: this.#label });
  }

  async look() {
    await Promise.all([this.#list(), this.#app.rights().reports && this.#report.look()]);
  }

  /** Reads the list from its start, so that no row outlives an erasure. */
  async #list() {
    const reading = ++this.#readings;
    let found = { sessions: [], withheld: [], expired: 0, next: "" };
    do {
      const page = await this.#app.client.call("GET", `/v1/sessions?${new URLSearchParams({ label: this.#label, limit: `${PAGE}`, after: found.next })}`);
      found = {
        ...page,
        sessions: [...found.sessions, ...page.sessions],
        withheld: [...found.withheld, ...(page.withheld ?? [])],
        expired: found.expired + (page.expired ?? 0),
      };
    } while (found.next && found.sessions.length < this.#wanted);
    if (reading === this.#readings) this.#found = found;
  }

  /** @param {string} as the format @param {string} name of the file */
  async #export(as, name) {
    const path = `/v1/export?${new URLSearchParams({ label: this.#label, as })}`;
    save(await this.#app.client.download(path, { timeout: PATIENCE }), name);
  }

  async #count() {
    this.#preview = await this.#app.client.call("POST", "/v1/erasures?permitted=true&dry_run=true", { body: { label: this.#label } });
  }

  /** Erases no more conversations than the person has confirmed, if the node could count them all. */
  async #erase() {
    const { left, not_covered: uncounted } = this.#preview,
      body = { label: this.#label, max_sessions: uncounted.length ? undefined : left };
    try {
      const done = await this.#app.client.eraseLabelEverywhere(this.#label, { permitted: true, body, timeout: PATIENCE });
      this.#waits = [...new Set(done.spaces.map(({ waits }) => waits).filter(Boolean))];
    } catch (error) {
      if (error.code !== "too_many_sessions") throw error;
      throw new Error("Nothing was erased, because more conversations have arrived since the count. Press “Erase …” to count again.", { cause: error });
    } finally {
      this.#preview = undefined;
      this.#report.expire();
    }
  }

  #question() {
    const { summary, not_covered: uncounted } = this.#preview;
    const cancel = () => {
      this.#preview = undefined;
      this.#app.draw();
    };
    return h(
      "section",
      { key: "question", className: "card warn", role: "alert" },
      h("p", {}, h("b", {}, sentence(summary))),
      h("p", {}, `It also erases conversations with ${this.#label} that arrive later from other sites. This cannot be undone.`),
      notes("Not counted", uncounted),
      h("p", { className: "actions" }, h("button", { onclick: cancel }, "Cancel"), this.#app.button("Erase for good", () => this.#erase(), { className: "danger" })),
    );
  }

  /** What the list and an export lack. */
  #gaps() {
    const { away = [], behind, not_covered: unsearched = [], withheld, expired } = this.#found;
    const site = ({ node, last_contact_at: contact }) =>
      node === "core" ? "all other sites, because this edge is cut off" : ["what ", linkToEdge(node), " has not sent", contact && [" since ", moment(contact)]];
    const linkToWithheld = (/** @type {string} */ name) => {
      const [space, id] = name.split(/\/(.*)/s);
      return [h("a", { href: linkTo({ space, id }) }, name), ", where other people's words cannot be told from this person's"];
    };
    const gaps = [
      ...unsearched,
      behind && "the data that is still on its way to this node",
      expired > 0 && plural(expired, "expired conversation"),
      ...withheld.map(linkToWithheld),
      ...away.map(site),
    ].filter(Boolean);
    return gaps.length > 0 && h("div", { key: "gaps", className: "card warn" }, notes("Not in this list, nor in an export", gaps));
  }

  #conversations() {
    const { sessions, next } = this.#found;
    return [
      h("h2", {}, `${plural(sessions.length, "conversation")}${next ? " so far" : ""} at this node`),
      this.#gaps(),
      sessions.length > 0 && h("ul", { key: "list", className: "list inbox" }, sessions.map(row)),
      next && this.#app.button("Show more", () => (this.#wanted = sessions.length + PAGE)),
    ];
  }

  draw() {
    const app = this.#app,
      report = this.#report;
    return [
      h("h1", {}, this.title),
      h(
        "p",
        { className: "actions again" },
        this.#found?.sessions.length > 0 && [
          app.button("Export", () => this.#export("causeway", "export.jsonl")),
          app.button("Export as CSV", () => this.#export("csv", "export.csv")),
        ],
        app.rights().eraseByLabel && app.button("Erase …", () => this.#count(), { className: "danger" }),
      ),
      this.#preview && this.#question(),
      !report.told?.finished && this.#waits.length > 0 && h("div", { className: "card warn" }, notes("Some conversations are erased later, because", this.#waits)),
      report.isAsked && report.draw(),
      this.#found ? this.#conversations() : h("p", {}, "Asking the node …"),
    ];
  }
}

function row(one) {
  return h(
    "li",
    { key: linkTo(one) },
    h("a", { href: linkTo(one) }, h("b", {}, one.id)),
    one.shared && h("span", { className: "label" }, "shared with other people"),
    h("p", { className: "soft" }, moment(one.updated_at), ` · in ${one.space}`),
  );
}
