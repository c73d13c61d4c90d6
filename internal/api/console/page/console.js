// The console of a node: which view is open, who asks, and how the node is.
import { Client, Unavailable } from "./causeway.js";
import { fill, h } from "./ui.js";
import { Edge } from "./edge.js";
import { Sites } from "./sites.js";
import { Sessions } from "./sessions.js";
import { Talk } from "./talk.js";
import { Rollouts } from "./rollouts.js";

const EVERY = 5000; // ms between looks at what has no events
const $ = (id) => document.getElementById(id);
const views = { "": Sites, edge: Edge, sessions: Sessions, session: Talk, rollouts: Rollouts };
const refusals = {
  token_needed: "This node wants to know who asks.",
  token_invalid: "This token is not valid here.",
  token_expired: "This token has expired.",
  token_revoked: "This token was revoked.",
};

/** What the views share. */
const app = {
  node: new URL("..", location.href).href.replace(/\/$/, ""),
  /** @type {Client} */ client: undefined,
  /** @type {any} */ identity: {},
  queue: "causeway-console", // where unsent writes are in localStorage
  lists: new Map(), // by space: the address of the list that was open last, with its filters
  /** Reads from the node. */
  ask(path, query = {}) {
    const asked = new URLSearchParams(Object.entries(query).filter(([, value]) => value));
    return this.client.call("GET", `/v1/${path}${asked.size ? `?${asked}` : ""}`);
  },
  look,
  draw() {
    fill($("main"), trouble ? [refused()] : view.draw());
    if (!trouble) view.drawn?.();
  },
};

let view, trouble, open; // what is open, why nothing can be shown, and the address of both

function enter(token) {
  if (token) sessionStorage.setItem("token", token);
  app.client?.close();
  const kept = sessionStorage.getItem("token") ?? "";
  const actor = kept ? undefined : "console"; // a token says who it is
  app.client = new Client({ nodes: [app.node], actor, token: kept, queue: app.queue });
  open = undefined;
}

function refused() {
  const ask = (event) => {
    event.preventDefault();
    enter(event.target.elements.token.value.trim());
    go();
  };
  if (!refusals[trouble.code]) {
    const title = trouble.code === "scope_missing" ? "Your token does not show this." : "The node cannot show this.";
    return h("section", { className: "card bad" }, h("h1", {}, title), h("p", {}, trouble.message));
  }
  return h(
    "form",
    { className: "card", onsubmit: ask },
    h("h1", {}, refusals[trouble.code]),
    h(
      "p",
      {},
      "Paste a token. An administrator makes one: ",
      h("code", {}, "causeway token create NAME --scope 'read:*,status'"),
    ),
    h("label", {}, "Token ", h("input", { name: "token", type: "password", autocomplete: "off", required: true })),
    " ",
    h("button", {}, "Let me in"),
  );
}

/** Opens what the address says, or looks again. */
async function go() {
  const given = new URLSearchParams(location.hash.slice(1)).get("token");
  if (given) {
    // behind the address no server sees it
    history.replaceState(null, "", location.pathname);
    enter(given);
  }
  const [path, query] = location.hash.slice(1).split("?"),
    [name, ...names] = path.split("/");
  if (open !== location.hash) {
    open = location.hash;
    trouble = undefined;
    view?.close?.();
    view = new (views[name] ?? Sites)(app, names.map(decodeURIComponent), new URLSearchParams(query));
    const chosen = { session: "sessions", edge: "" }[name] ?? name;
    fill(
      $("nav"),
      [
        ["", "Sites"],
        ["sessions", "Conversations"],
        ["rollouts", "Rollouts"],
      ].map(([to, title]) => h("a", { href: "#" + to, "aria-current": to === chosen ? "page" : undefined }, title)),
    );
    document.title = `${view.title} · ${app.identity.node ?? "causeway"}`;
    scrollTo(0, 0);
    app.draw();
    if (document.activeElement === document.body) $("main").focus(); // what had the focus has gone with the view before
  }
  await look();
}

/** Whether an error takes the view away. A busy or slow node does not; the code of a browser's timeout is a number. */
const isRefusal = (error) => typeof error?.code === "string" && ![429, 503].includes(error.status);

async function look() {
  const looking = view;
  try {
    app.identity = await app.ask("identity");
    await looking.look();
    trouble = undefined;
    say("");
  } catch (error) {
    const problem = [error.problem, error, error.cause].find(isRefusal);
    if (problem && looking === view) trouble = problem;
    else if (!problem && !(error instanceof Unavailable)) throw error;
    else if (/_away$/.test(error.cause?.code)) say(`This cannot be shown now: ${error.cause.title}.`);
    else if (error.cause?.status === 429) say("The node is busy. What stands here is from before.");
    else if (!problem) say(`${app.identity.node ?? "The node"} does not answer. What stands here is from before.`);
  }
  $("where").textContent = app.identity.node ?? "causeway";
  if (looking === view) app.draw();
}

function say(text) {
  if ($("state").textContent !== text) $("state").textContent = text;
}

addEventListener("hashchange", go);
setInterval(() => {
  if (!document.hidden) look();
}, EVERY);
enter();
go();
