// One edge, examined through a core node: its status and its recent log.
import { diskSection } from "./disk.js";
import { wordFor } from "./fleet.js";
import { modeCard } from "./sites.js";
import { h, moment, plural, since, span } from "./ui.js";

export class Edge {
  #app;
  #texts; // of the degraded modes
  #asking; // the last request; each one crosses the link and is audited, so only the button repeats it
  #found;

  constructor(app, [name = ""]) {
    this.#app = app;
    this.title = name;
  }

  async look() {
    this.#texts ??= await (await fetch("modes.json")).json();
    this.#asking ??= this.#app.ask(`cluster/nodes/${encodeURIComponent(this.title)}/status`);
    this.#found = await this.#asking;
  }

  draw() {
    const again = () => {
      this.#asking = this.#found = undefined;
      this.#app.draw();
    };
    return [
      h("h1", {}, this.title),
      h("p", { className: "again" }, this.#app.button("Ask again", again)),
      this.#found ? examination(this.#found, this.#texts) : h("p", {}, "Asking the edge …"),
    ];
  }
}

function examination({ edge, findings, unanswered, clock_ahead_ms: ahead = 0 }, texts) {
  const { node, state, condition, last_contact_at: contact, last_absence: absence, site, behind_since: behind } = edge,
    modes = (findings?.status ?? edge).degraded ?? [],
    warn = (text) => h("p", { className: "card warn" }, text);
  return [
    h(
      "div",
      { className: "card" },
      site && h("p", {}, `Site: ${site}`),
      h("p", {}, `Condition: ${wordFor(condition)}. State: ${wordFor(state)}. Last contact: `, moment(contact), "."),
      absence && h("p", {}, "Last absence, ", moment(absence.since), " to ", moment(absence.until), `: ${absence.why}.`),
    ),
    behind &&
      h("p", { className: "card warn" }, `Behind for ${span(since(behind))}: since `, moment(behind), " it lacks something that the core has."),
    unanswered && warn(`Not examined: ${unanswered}. This page shows only its last report.`),
    Math.abs(ahead) >= 1000 &&
      warn(`Its system clock is ${span(Math.ceil(Math.abs(ahead) / 1000))} ${ahead > 0 ? "ahead of" : "behind"} the core.`),
    findings?.omitted?.map((what) => warn(`Left out: ${what}.`)),
    modes.map(({ name, since: from, detail }) => modeCard({ name, nodes: [{ node, from, detail }] }, texts)),
    findings && details(findings),
  ];
}

function modelFact({ server_model: serves, host, reason, input_tokens: input, output_tokens: output }) {
  const used = input || output ? `; ${input} input and ${output} output tokens` : "";
  return `Model ${serves} at ${host}: ${reason || "up"}${used}`;
}

function details({ status, log }) {
  const { version, started_at: started, link, spaces, files, models = [] } = status,
    backlog = (spaces ?? []).reduce((n, space) => n + space.backlog, 0);
  const facts = [
    [`Version ${version}, started `, moment(started)],
    link && `Link: ${[link.state, link.core, link.rtt].filter(Boolean).join(", ")}`,
    spaces && `Not at the core yet: ${plural(backlog, "change")}, ${plural(files.waiting, "file")}`,
    ...models.map(modelFact),
  ];
  return [
    h(
      "section",
      {},
      h("h2", {}, "Status"),
      h(
        "ul",
        {},
        facts.map((fact) => fact && h("li", {}, fact)),
      ),
      h("details", {}, h("summary", {}, "The whole status"), h("pre", {}, status)),
    ),
    diskSection(status),
    h("section", {}, h("h2", {}, "Recent log"), h("pre", {}, log?.join("\n"))),
  ];
}
