// How the cluster is: which edge is attached to which core node, what waits where, clocks, and what is to be done.
import { diskSection } from "./disk.js";
import { conditionOf, countsSection, listHead, listOf, moreEdges, PAGE, pages, searchForm, selectionOf, wordFor } from "./fleet.js";
import { incompleteSection } from "./incomplete.js";
import { modelCell } from "./models.js";
import { gapNotes, regionsAway, regionsSection } from "./regions.js";
import { h, moment, plural, prose, since, span } from "./ui.js";

const KEPT = 60; // minutes that are drawn
const [WIDTH, HEIGHT] = [72, 20]; // of such a line, in pixels
const MANY = 8; // edges from which on they can be filtered
const MOST_CHIPS = 20; // in one box, before a click
const HEAD = ["edge", "condition", "not at the core yet", "lag", "clock", "version"];
const NO_QUORUM = "The core has no quorum. Edges go on, and keep what is written there.";
const byName = (a, b) => a.node.localeCompare(b.node, "en", { numeric: true });
const thisMinute = () => Math.floor(Date.now() / 60000);

export class Sites {
  title = "Sites";
  #app;
  #texts; // of the degraded modes, as the docs have them
  #now; // undefined until the node has answered
  #pasts = new Map(); // lag in seconds and backlog of each edge, by minute
  #filter = "";

  constructor(app) {
    this.#app = app;
  }

  /** Which edges are listed; undefined on the first page. */
  selection;

  async look() {
    this.#texts ??= await (await fetch("modes.json")).json();
    const page = this.selection && { ...this.selection, limit: PAGE };
    const past = !this.#now || this.#now.fleet.large; // the rows of a large fleet come and go
    const overview = await this.#app.ask("cluster/overview", { ...page, past }),
      { status } = overview;
    this.#now = { ...overview, ...summary(overview), region: status.region, regions: status.regions ?? [] };
    for (const { node, lag, backlog = 0, past } of this.#now.edges) {
      this.#note(`${node} lag`, lag, past?.lag_s);
      this.#note(`${node} backlog`, backlog, past?.backlog);
    }
  }

  /** Adds to the past of something how it is; told is what a core node knows from before. */
  #note(name, value, told = []) {
    const minute = thisMinute();
    if (!this.#pasts.has(name)) this.#pasts.set(name, new Map(told.map((n, i) => [minute - told.length + i, n])));
    const past = this.#pasts.get(name);
    past.set(minute, Math.max(value, past.get(minute) ?? 0));
    past.delete(minute - KEPT);
  }

  draw() {
    if (!this.#now) return [h("p", {}, "Asking the node …")];
    if (this.selection) return this.#list();
    return this.#now.fleet.large ? this.#largeFleet() : this.#smallFleet();
  }

  /** One page of the edges that the address selects. */
  #list() {
    const { fleet, edges } = this.#now,
      { degraded: mode } = this.selection;
    return [
      listHead(fleet, this.selection),
      gapNotes(this.#now.gaps),
      mode && modeCard({ name: mode, nodes: [] }, this.#texts),
      fleet.edges.length > 0 && this.#table(edges.slice(0, fleet.edges.length), true),
      pages(fleet, this.selection),
    ];
  }

  #largeFleet() {
    const { fleet, unheard, edges, cores, regions, status } = this.#now;
    const attachedTo = (name) => {
      const count = fleet.cores.find((one) => one.name === name)?.edges;
      return count && h("p", {}, h("a", { href: listOf({ attached_to: name }) }, plural(count, "edge")));
    };
    return [
      h("h1", {}, regionsAway(regions), heading(this.#now)),
      gapNotes(this.#now.gaps),
      searchForm(),
      countsSection(fleet, unheard),
      modesSection(modesOf(status, [], "core"), this.#texts),
      h(
        "section",
        { key: "edges" },
        fleet.edges.length > 0 && [h("h2", {}, "The worst edges"), this.#table(edges.slice(0, fleet.edges.length), false)],
        moreEdges(fleet),
      ),
      incompleteSection(status, true),
      regionsSection(regions),
      h(
        "section",
        { key: "cores" },
        h("h2", {}, "Core nodes"),
        h(
          "div",
          { className: "cores" },
          cores.map((one) => coreBox(one, attachedTo(one.node), "core")),
        ),
      ),
      diskSection(status),
    ];
  }

  #smallFleet() {
    const { fleet, unheard, edges, cores, modes, role, regions, status } = this.#now,
      known = edges.filter(({ up }) => up !== undefined),
      detached = known.filter(({ up }) => !up);
    const shown = known.filter(({ node, site, core }) => `${node} ${site ?? ""} ${core ?? ""}`.includes(this.#filter));
    const filter = ({ target }) => {
      this.#filter = target.value.trim();
      this.#app.draw();
    };
    return [
      h("h1", {}, regionsAway(regions), heading(this.#now)),
      gapNotes(this.#now.gaps),
      role === "edge" && linkNotes(status),
      fleet.total + unheard > 0 && countsSection(fleet, unheard),
      modesSection(modes, this.#texts),
      incompleteSection(status),
      regionsSection(regions),
      h(
        "section",
        {},
        h("h2", {}, "Who is attached where"),
        h(
          "div",
          { className: "cores" },
          cores.map((core) => coreBox(core, chips(edges.filter((edge) => edge.up && edge.core === core.node)), role)),
          [...new Set(detached.map(({ state }) => state))].map((name) =>
            box(
              wordFor(name),
              "",
              detached.filter(({ state }) => state === name),
              "card warn",
            ),
          ),
        ),
        box(
          "other edges",
          "core nodes know how they are",
          edges.filter(({ up }) => up === undefined),
          "card",
        ),
      ),
      known.length > 0 &&
        h(
          "section",
          {},
          h("h2", {}, "Edges"),
          known.length > MANY &&
            h("input", {
              type: "search",
              placeholder: "Name, site, core node",
              ariaLabel: "Filter edges",
              oninput: filter,
            }),
          this.#table(shown, true),
        ),
      diskSection(status),
    ];
  }

  #table(edges, modelsOnPhone) {
    return table(edges, this.#pasts, { self: this.#now.node, mayRead: this.#app.rights().readSome, modelsOnPhone });
  }
}

/** The page Sites as a list of edges. */
export class EdgeList extends Sites {
  constructor(app, _, query) {
    super(app);
    this.selection = selectionOf(query);
  }
}

const modesSection = (modes, texts) =>
  modes.length > 0 &&
  h(
    "section",
    { key: "modes", ariaLabel: "What is not as it should be" },
    modes.map((mode) => modeCard(mode, texts)),
  );

/** Puts together what the node says of itself and of the others. The edges of the fleet come first, in the node's order. */
function summary({ status, members, fleet }) {
  const { link, core, role, node, clock } = status;
  const known = new Map(
    fleet.edges.map((edge) => [
      edge.node,
      { ...edge, up: edge.state === "connected", away: edge.last_contact_at, abroad: edge.region && edge.region !== status.region },
    ]),
  );
  if (role === "edge") known.set(node, itself(status, link));
  const cores = new Map(core && [[node, { node, state: "self", ...core }]]);
  for (const { name } of fleet.cores) if (!cores.has(name)) cores.set(name, { node: name });
  for (const { node: name, role: what, site, state, rtt, api } of members.toSorted(byName)) {
    const all = what === "core" ? cores : known;
    all.set(name, { node: name, site, state, rtt, api, degraded: [], ...all.get(name) });
  }
  for (const time of [{ node, ...clock }, ...(clock.edges ?? [])]) {
    const whose = known.get(time.node) ?? cores.get(time.node);
    if (whose) whose.clock = time;
  }
  const list = [...known.values()];
  for (const edge of list) {
    if (edge.core && !cores.has(edge.core)) cores.set(edge.core, { node: edge.core });
    const from = edge.up === false && role === "core" ? edge.away : edge.backlog_since;
    edge.lag = from ? since(from) : 0;
  }
  return { role, node, core, edges: list, cores: [...cores.values()].sort(byName), modes: modesOf(status, list, role) };
}

/** An edge as it says of itself. */
function itself({ node, spaces, files, version, degraded, models }, link) {
  const backlog = spaces.reduce((n, space) => n + space.backlog, 0);
  const [oldest] = spaces
    .map((space) => space.backlog_since)
    .filter(Boolean)
    .sort();
  return {
    node,
    state: link?.state ?? "down",
    up: link?.state === "attached",
    core: link?.core,
    away: link?.since,
    backlog,
    backlog_since: oldest,
    unsent_files: files.waiting,
    version,
    degraded,
    models,
  };
}

/** The degraded modes in force, each once, with the nodes that are in it. */
function modesOf(status, edges, role) {
  const modes = new Map();
  const add = (name, node, from, detail) => {
    if (!modes.has(name)) modes.set(name, { name, nodes: [] });
    modes.get(name).nodes.push({ node, from, detail });
  };
  for (const { name, since: from, detail } of status.degraded) add(name, status.node, from, detail);
  for (const { node, state, up, away, degraded } of edges) {
    if (node === status.node) continue;
    if (up === false && state === "away" && role === "core") add("away", node, away);
    for (const { name, since: from, detail } of degraded) {
      if (name !== "link_down" || state === "stalled") add(name, node, from, detail && `${node}: ${detail}`);
    }
  }
  if ([...modes.keys()].some((name) => name.startsWith("clock_"))) modes.delete("edge_clocks"); // it says the same
  return [...modes.values()];
}

/** What `causeway status` says first: at a core node of all edges, and at an edge of its link. */
function heading({ role, node, core, fleet, region, status: { link } }) {
  if (role === "core") return core.quorum ? `Edges: ${fleet.summary}` : NO_QUORUM;
  return `Link of ${node}: ${link?.state ?? "down"}${link?.core ? ` to ${link.core}` : ""}${link?.core && region ? ` in region ${region}` : ""}`;
}

const linkNotes = ({ link, in_sync: inSync }) => [
  inSync !== undefined && h("p", { className: inSync ? "again" : "again warn" }, `In sync: ${inSync ? "yes" : "no"}`),
  link?.refused && h("p", { className: "card warn" }, `Refused: ${link.refused}`),
];

export function modeCard({ name, nodes }, texts) {
  const { means, do: todo } = texts[name === "away" ? "link_down" : name.replace(/_\d+$/, "")] ?? {};
  const details = nodes.filter(({ detail }) => detail).map(({ detail }) => h("p", {}, detail));
  return h(
    "article",
    { key: name, className: "card warn" },
    h("h2", {}, wordFor(name)),
    h(
      "p",
      {},
      nodes.map(({ node, from }, i) => [
        i > 0 && ", ",
        h("b", {}, node),
        since(from) >= 1 && ` for ${span(since(from))}`,
      ]),
    ),
    details.length ? details : means && h("p", { className: "soft" }, prose(means)),
    todo && h("p", {}, h("b", {}, "What to do: "), prose(todo)),
  );
}

/** The name of a node, which leads to its console if that can be reached from here. */
function named({ node, api }) {
  const local = (host) => /^(127\.|localhost|\[::1\])/.test(host);
  if (!api || local(api) !== local(location.host)) return node;
  return h("a", { href: `${location.protocol}//${api}/console/` }, node);
}

/** Only a core node gives a condition. An edge tells its own link and its degraded modes. */
const isIll = ({ condition, up, degraded }) => (condition ? condition !== "well" : !up || degraded.length > 0);

function chip(edge) {
  const { node, up, clock, state } = edge;
  let kind = up ? "" : "seen";
  if (clock?.alarm || (up && isIll(edge))) kind = "odd";
  if (up === false || state === "away") kind = "cut";
  return h("li", { key: node, className: kind }, named(edge));
}

/** The names of edges. An edge of a large fleet knows hundreds of others by gossip. */
function chips(edges) {
  const list = edges.length > 0 && h("ul", { className: "chips" }, edges.map(chip));
  return edges.length > MOST_CHIPS ? h("details", {}, h("summary", {}, plural(edges.length, "edge")), list) : list;
}

const box = (title, note, edges, className) =>
  edges.length > 0 &&
  h(
    "article",
    { key: title, className },
    h("h3", {}, title, " ", h("small", {}, note)),
    chips(edges),
  );

/** A core node. attached shows its edges, if it has any. */
function coreBox(core, attached, role) {
  const { node, state, quorum, rtt, clock } = core;
  let how = rtt ? `${rtt} from here` : "";
  if (state === "self") how = quorum ? "this node" : "no quorum";
  if (state === "away") how = "away";
  return h(
    "article",
    { key: node, className: state === "away" ? "card bad" : "card" },
    h("h3", {}, named(core), " ", h("small", {}, how)),
    clock?.alarm && h("p", {}, "clock ", clockOf(clock)),
    attached || (role === "core" && h("p", { className: "soft" }, "no edge")),
  );
}

/** A row for each edge. A phone shows the condition, and the columns that tell of trouble. */
function table(edges, pasts, { self, mayRead, modelsOnPhone }) {
  const withModels = edges.some(({ models }) => models);
  const head = withModels ? [...HEAD, "model"] : HEAD;
  const usual = (column) => (column === "condition" || (column === "model" && modelsOnPhone) ? "" : "dull");
  const row = (edge) => {
    const { node, site, region, abroad, state, condition, backlog, lag, clock, version } = edge;
    const cells = [
      condition ? conditionOf(edge) : `link ${state}`,
      [line(pasts.get(`${node} backlog`), 10, (n) => plural(n, "change")), " ", waiting(edge, self)],
      [line(pasts.get(`${node} lag`), 60, span), " ", lag >= 1 && span(lag)],
      clockOf(clock),
      version,
      ...(withModels ? [modelCell(edge, mayRead)] : []),
    ];
    const name = node === self || abroad ? node : h("a", { href: `#edge/${encodeURIComponent(node)}` }, node); // only its region examines an edge
    const modelDown = edge.models?.some(({ state }) => state === "down");
    const bad = [isIll(edge), backlog > 0 || edge.unsent_files > 0, condition === "lagging", clock?.alarm, false, modelDown];
    return h(
      "tr",
      { key: node },
      h("th", { scope: "row" }, name, " ", h("small", {}, site, abroad && ` in region ${region}`)),
      cells.map((cell, i) => h("td", { "data-name": head[i + 1], className: bad[i] ? "cut" : usual(head[i + 1]) }, cell)),
    );
  };
  return h(
    "div",
    { className: "wide fleet", tabIndex: 0, role: "region", ariaLabel: "Edges" },
    h(
      "table",
      {},
      h(
        "thead",
        {},
        h(
          "tr",
          {},
          head.map((name) => h("th", { scope: "col" }, name)),
        ),
      ),
      h("tbody", {}, edges.map(row)),
    ),
  );
}

function waiting({ node, backlog, unsent_files: files, stale, withheld, backlog_since: oldest }, self) {
  if (!backlog && !files) return stale || withheld ? "not known" : "nothing";
  const unsent = [backlog && plural(backlog, "change"), files && plural(files, "file")].filter(Boolean).join(", ");
  if (node === self) return backlog ? h("a", { href: "#sessions?pending=true" }, unsent) : unsent;
  return [unsent, stale && " when last heard", oldest && [", oldest ", moment(oldest)]];
}

/** The last hour as a line, the present at the right. least is what the height stands for if there was no more. */
function line(past, least, say) {
  const first = thisMinute() - KEPT + 1,
    most = Math.max(0, ...past.values()),
    points = [];
  const y = (n) => (HEIGHT - 1 - (n / Math.max(most, least)) * (HEIGHT - 3)).toFixed(1);
  for (let i = 0; i < KEPT; i++) {
    const n = past.get(first + i);
    if (n !== undefined) points.push(`${((i * WIDTH) / (KEPT - 1)).toFixed(1)},${y(n)}`);
  }
  const about = most < 1 ? "none in the last hour" : `in the last hour at most ${say(most)}`;
  return h(
    "svg",
    { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, width: WIDTH, height: HEIGHT, role: "img", "aria-label": about },
    h("path", { d: `M${points.join("L")}h2` }),
  );
}

function clockOf(clock) {
  if (!clock) return "not known";
  const { state, offset_ms: off, bound_ms: bound, alarm } = clock;
  if (alarm === "offset") return `wrong: ${span(Math.round(Math.abs(off) / 1000))} ${off > 0 ? "slow" : "fast"}`;
  if (alarm) return alarm;
  if (off === undefined) return state === "unsynced" ? "not checked" : state;
  return `right to ${Math.ceil(Math.abs(off) + bound)} ms`;
}
