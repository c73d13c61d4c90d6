// The rollouts of all spaces, and one rollout with its edges. The words are the node's, as in `causeway rollout status`.
import { countLink, listOf, PAGE, pages } from "./fleet.js";
import { h, moment, plural } from "./ui.js";

const [WIDTH, HEIGHT] = [640, 90]; // of a timeline, in pixels
const SHOWN = 6; // versions in it
const LISTED = 20; // rollouts on a page
const MOST_CHANGES = 1000; // that are read of a rollout's history

/** The filters of a rollout's edges. Each gives the values under which an edge is counted, from the node's fields. */
const FILTERS = {
  version: ({ version = "none" }) => [version],
  share: ({ standing }) => [standing && standing !== "replaced" && "counted", standing],
  trouble: ({ trouble }) => [trouble && "any", trouble],
  lacks: ({ lacks }) => [lacks],
  state: ({ ok, here, long_absent: absent }) => [ok && "good", !here && "away", absent && "long absent"],
};

const pathOf = ({ space, name }) => `spaces/${encodeURIComponent(space)}/rollouts/${encodeURIComponent(name)}`;

/** The address of a rollout's page, or of some of its edges. */
const addressOf = ({ space, name }, selection = {}) => listOf(selection, `#rollout/${encodeURIComponent(space)}/${encodeURIComponent(name)}`);

export class Rollouts {
  title = "Rollouts";
  #app;
  #after;
  #page; // undefined until the node has answered

  constructor(app, _, query) {
    this.#app = app;
    this.#after = query.get("after");
  }

  async look() {
    this.#page = await this.#app.ask("rollouts", { limit: LISTED, after: this.#after });
  }

  draw() {
    if (!this.#page) return [h("p", {}, "Asking the node …")];
    const { rollouts, next } = this.#page;
    if (!rollouts.length && !this.#after) {
      return [
        h("h1", {}, "Nothing is rolled out."),
        h("p", {}, "This page covers the spaces that you may read. Start with ", h("code", {}, "causeway rollout start prompt prompt.txt")),
      ];
    }
    const heading = (one) => h("h2", {}, h("a", { href: addressOf(one) }, one.name), " ", h("small", {}, one.space));
    return [
      h("h1", {}, "Rollouts"),
      rollouts.map((one) => card(this.#app, one, heading(one))),
      h(
        "p",
        { className: "pages" },
        this.#after && h("a", { href: "#rollouts" }, "First page"),
        next && h("a", { href: listOf({ after: next }, "#rollouts") }, "Next"),
      ),
    ];
  }
}

/** One rollout with all its edges, or only the edges that the address selects. */
export class Rollout {
  #app;
  #named; // its space and name
  #filters; // those in the address, as pairs
  #offset;
  #now; // undefined until the node has answered

  constructor(app, [space = "", name = ""], query) {
    this.#app = app;
    this.title = name;
    this.#named = { space, name };
    this.#filters = [...query].filter(([filter]) => Object.hasOwn(FILTERS, filter));
    this.#offset = Math.max(Number.parseInt(query.get("offset"), 10) || 0, 0);
  }

  async look() {
    const { space, name } = this.#named;
    const one = await this.#app.ask(pathOf(this.#named));
    const history = `spaces/${encodeURIComponent(space)}/sessions/${encodeURIComponent(`rollout:${name}`)}/changes`;
    const { changes = [] } = this.#filters.length ? {} : await this.#app.ask(history, { limit: MOST_CHANGES });
    const lacking = new Map(one.versions.flatMap(({ id, behind = [] }) => behind.map((node) => [node, id])));
    const hasShare = one.versions[0]?.share > 0; // a version that was taken back has none
    const edges = (one.edges ?? []).map((edge) => ({ ...edge, standing: hasShare && edge.standing, lacks: lacking.get(edge.node) }));
    this.#now = { ...one, space, changes, edges: edges.sort(troubleFirst) };
  }

  draw() {
    const one = this.#now;
    if (!one) return [h("p", {}, "Asking the node …")];
    const selection = Object.fromEntries(this.#filters),
      matching = one.edges.filter((edge) => this.#filters.every(([filter, value]) => FILTERS[filter](edge).includes(value))),
      edges = matching.slice(this.#offset, this.#offset + PAGE),
      address = (selected) => addressOf(one, selected);
    const remover = ([filter, value]) =>
      h("a", { className: "label", href: address({ ...selection, [filter]: "" }), ariaLabel: `${filter}: ${value}, remove` }, `${filter}: ${value} ✕`);
    return [
      h("h1", {}, one.name, " ", h("small", {}, one.space)),
      this.#filters.length ? h("p", { className: "again" }, this.#filters.map(remover)) : card(this.#app, one, undefined, timeline(one.changes)),
      h("h2", {}, this.#filters.length > 0 && `${matching.length.toLocaleString("en")} of `, plural(one.edges.length, "edge")),
      h("dl", { className: "counts again" }, Object.keys(FILTERS).map((filter) => narrowers(filter, matching, selection, address))),
      h("ul", { className: "list" }, edges.map((edge) => edgeItem(this.#app, edge))),
      pages({ matching: matching.length, edges }, { ...selection, offset: this.#offset }, address),
    ];
  }
}

const troubleFirst = (a, b) => Number(!a.trouble) - Number(!b.trouble) || a.node.localeCompare(b.node, "en", { numeric: true });

/** What the node says of a rollout. Each count leads to its edges. */
function card(app, one, heading, figure) {
  const [newest, ...older] = one.versions;
  const link = (selection, text) => h("a", { href: addressOf(one, selection) }, text);
  const line = ({ id, summary, share, since, behind }) =>
    h(
      "p",
      { key: id, className: id === newest.id ? "version" : "version soft" },
      h("b", {}, id),
      " ",
      behind ? link({ lacks: id }, summary) : summary,
      share > 0 && since && [" (since ", moment(since), ")"],
    );
  return h(
    "section",
    { key: `${one.space}/${one.name}`, className: one.trouble || newest?.state === "back" ? "card rollout warn" : "card rollout" },
    heading,
    newest && [line(newest), shareCounts(one, newest), learned(newest), buttons(app, one, newest)],
    figure,
    older.map(line),
    (one.groups ?? []).map(({ version = "none", summary }) => h("p", { className: "group" }, h("b", {}, version), " ", link({ version }, summary))),
    one.trouble && h("p", {}, link({ trouble: "any" }, one.trouble)),
    one.notes?.map((note) => h("p", { className: "soft" }, note)),
  );
}

function shareCounts(one, { share, count }) {
  if (!share || !count) return undefined;
  const item = (value, edges, word = value) => edges > 0 && countLink(addressOf(one, { share: value }), edges, ` ${word}`, value === "refused");
  const items = [item("counted", count.edges, "in the share"), ["good", "refused", "away"].map((standing) => item(standing, count[standing]))];
  return h("div", { className: "counts flat" }, items);
}

const learned = ({ learned }) =>
  learned &&
  h(
    "details",
    {},
    h("summary", {}, `Learned by ${plural(learned.by.length, "edge")}`),
    h("p", {}, learned.by.join(", ")),
    learned.left_out?.map(({ node, why }) => h("p", {}, `Without ${node}: ${why}.`)),
  );

function buttons(app, one, { id, state }) {
  if (!["running", "paused", "waiting"].includes(state) || !app.rights(one.space, `rollout:${one.name}`).steer) return undefined;
  const path = pathOf(one),
    paused = state === "paused";
  const steer = (body) => async () => {
    const { versions } = await app.ask(path); // the node steers the newest version, and the question may have been open for long
    if (versions[0]?.id !== id) throw new Error(`${id} is not the newest version any more`);
    await app.client.call("PATCH", `/v1/${path}`, { body });
  };
  return h(
    "p",
    { className: "actions" },
    app.button(paused ? "Go on" : "Pause", steer({ paused: !paused }), { key: `pause ${path}` }),
    app.button("Take back", steer({ back: "an operator said so" }), {
      key: `back ${path}`,
      className: "danger",
      confirm: `Take back ${id} of ${one.name} in ${one.space} at all edges? To use it again, you must start it anew.`,
    }),
  );
}

/** The counts of the listed edges by one more filter. */
function narrowers(filter, edges, selection, address) {
  const counts = new Map();
  for (const value of edges.flatMap(FILTERS[filter])) if (value) counts.set(value, (counts.get(value) ?? 0) + 1);
  counts.delete(selection[filter]);
  const item = ([value, n]) => countLink(address({ ...selection, [filter]: value }), n, ` × ${value}`, filter === "trouble");
  return counts.size > 0 && [h("dt", {}, filter), h("dd", {}, [...counts].map(item))];
}

/** An edge's name leads to its row under Sites, which a core node has for the edges of all regions. */
function edgeItem(app, { node, summary, trouble, unheard }) {
  const listed = !unheard && node !== app.identity.node;
  const name = listed ? h("a", { href: listOf({ search: node }) }, node) : node;
  return h("li", { key: node }, h("b", {}, name), " ", h("span", { className: trouble ? "summary warn" : "summary", "data-trouble": trouble }, summary));
}

/** The share of each version over time: a line that climbs in steps, and falls where the version was taken back. */
function timeline(changes) {
  if (changes.length >= MOST_CHANGES) return h("p", { className: "soft" }, "The history of this rollout is too long to be drawn.");
  const lines = new Map();
  for (const { type, at, message, context } of changes) {
    const time = Date.parse(at);
    if (type === "message" && message?.metadata?.steps) {
      lines.set(message.id, { plan: message.metadata.steps, points: [[time, 0]] });
    }
    for (const [id, { step, back } = {}] of Object.entries(type === "context" ? context : {})) {
      const line = lines.get(id);
      if (!line) continue;
      const share = back ? 0 : step && line.plan[Math.min(step[0], line.plan.length) - 1].share;
      if (share === undefined) continue;
      line.points.push([time, share]);
      line.back ||= Boolean(back);
    }
  }
  const shown = [...lines].slice(-SHOWN);
  if (!shown.length) return;
  const from = shown[0][1].points[0][0],
    now = Date.now();
  const x = (time) => ((time - from) / Math.max(now - from, 1)) * (WIDTH - 2) + 1,
    y = (share) => HEIGHT - 2 - (share / 100) * (HEIGHT - 6);
  const draw = ([id, { points, back }], i) => {
    const next = shown[i + 1]?.[1].points.at(-1);
    const until = back ? points.at(-1)[0] : next && next[1] === 100 ? next[0] : now;
    const steps = points.map(([time, share], n) => `${n ? "H" : "M"}${x(time)}${n ? "V" : ","}${y(share)}`);
    return h("path", { class: back ? "fell" : "rose", d: `${steps.join("")}H${x(until)}` }, h("title", {}, id));
  };
  return h(
    "figure",
    {},
    h(
      "svg",
      { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, class: "steps", role: "img", "aria-label": "Share of the edges over time" },
      shown.map(draw),
    ),
    h("figcaption", { className: "soft" }, moment(new Date(from).toISOString()), " until now, from none to all edges"),
  );
}
