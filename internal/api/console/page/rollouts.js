// Which version of a prompt, a price list or a model goes to how many edges, and what they say of it.
import { h, moment, plural } from "./ui.js";

const [WIDTH, HEIGHT] = [640, 90]; // of a timeline, in pixels
const SHOWN = 6; // versions in it
const CHIPS = 20; // edges that a rollout's card names
const states = {
  waiting: () => "waits for a core node to begin.",
  running: ({ share }) => `goes to ${share} % of the edges.`,
  paused: ({ share }) => `stays at ${share} % of the edges.`,
  complete: () => "is used by all edges.",
  back: ({ why }) => `was taken back: ${why}.`,
};

export class Rollouts {
  title = "Rollouts";
  #app;
  #list; // undefined until the node has answered

  constructor(app) {
    this.#app = app;
  }

  async look() {
    const { spaces } = await this.#app.ask("spaces");
    const of = async (space) => {
      const path = `spaces/${encodeURIComponent(space)}`;
      const { rollouts } = await this.#app.ask(`${path}/rollouts`);
      return Promise.all(
        rollouts.map(async (one) => {
          const session = encodeURIComponent(`rollout:${one.name}`);
          const { changes } = await this.#app.ask(`${path}/sessions/${session}/changes`, { limit: 1000 });
          return { ...one, space, changes };
        }),
      );
    };
    this.#list = (await Promise.all(spaces.map(of))).flat();
  }

  async #steer({ space, name }, body) {
    await this.#app.client.call("PATCH", `/v1/spaces/${encodeURIComponent(space)}/rollouts/${name}`, {
      body,
      key: crypto.randomUUID(),
    });
    await this.look();
    this.#app.draw();
  }

  draw() {
    if (!this.#list) return [h("p", {}, "Asking the node …")];
    if (!this.#list.length) {
      return [
        h("h1", {}, "Nothing is rolled out."),
        h("p", {}, "Start with ", h("code", {}, "causeway rollout start prompt prompt.txt")),
      ];
    }
    return [h("h1", {}, "Rollouts"), this.#list.map((one) => this.#card(one))];
  }

  #card(one) {
    const [newest] = one.versions;
    if (!newest) return;
    const { edges = 0, good = 0, refused = 0 } = newest.count ?? {};
    const going = ["running", "paused", "waiting"].includes(newest.state),
      paused = newest.state === "paused";
    const button = (text, body) => [h("button", { onclick: () => this.#steer(one, body) }, text), " "];
    return h(
      "section",
      { key: `${one.space}/${one.name}`, className: newest.state === "back" ? "card warn" : "card" },
      h("h2", {}, one.name, " ", h("small", {}, one.space)),
      h("p", {}, h("b", {}, newest.id), " ", states[newest.state](newest)),
      newest.count &&
        going &&
        h("p", {}, `${good} of ${plural(edges, "edge")} there say that it is good, ${refused} refused it.`),
      newest.learned &&
        h(
          "p",
          {},
          `It is the mean of what ${plural(newest.learned.by.length, "edge")} learned.`,
          (newest.learned.left_out ?? []).map(({ node, why }) => ` Without ${node}: ${why}.`),
        ),
      going && h("p", {}, button(paused ? "Go on" : "Pause", { paused: !paused }), button("Take back", { back: "an operator said so" })),
      timeline(one.changes),
      one.versions.slice(1).map(({ id, state, ...rest }) => h("p", { key: id, className: "soft" }, `${id} ${states[state](rest)}`)),
      one.edges && chips(one, newest.id),
    );
  }
}

/** The edges of a rollout. Of a large fleet it gives the counts by version, and names the first edges that refused the newest. */
function chips({ edges, name, space }, newest) {
  const list = (some) => h("ul", { className: "chips" }, some.map((edge) => chip(edge, newest)));
  if (edges.length <= CHIPS) return list(edges);
  const using = new Map();
  for (const { version = "none" } of edges) using.set(version, (using.get(version) ?? 0) + 1);
  const refusing = edges.filter(({ refused }) => refused === newest);
  return [
    h("p", {}, [...using].map(([version, n]) => `${plural(n, "edge uses", "edges use")} ${version}. `)),
    list(refusing.slice(0, CHIPS)),
    h(
      "p",
      { className: "soft" },
      refusing.length > CHIPS && `${plural(refusing.length - CHIPS, "more edge")} refused it. `,
      "To list all edges, run ",
      h("code", {}, `causeway rollout status ${name} --space ${space} --all`),
    ),
  ];
}

function chip({ node, here, version, ok, refused, why }, newest) {
  const no = refused === newest;
  const says = no ? `refused it: ${why}` : `uses ${version ?? "none"}${ok ? ", which is good" : ""}`;
  return h(
    "li",
    { key: node, className: here ? (no ? "odd" : version === newest ? "" : "seen") : "cut", title: says },
    `${node} ${no ? "refused" : version === newest ? "new" : "old"}`,
  );
}

/** The share of each version over time: a line that climbs in steps, and falls where the version was taken back. */
function timeline(changes) {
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
