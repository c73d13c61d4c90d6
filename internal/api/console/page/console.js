// The console of a node: which view is open, who asks, and how the node is.
import { Actions, dropQuestion } from "./actions.js";
import { Client, Unavailable } from "./causeway.js";
import { fill, h } from "./ui.js";
import { Edge } from "./edge.js";
import { EdgeList, Sites } from "./sites.js";
import { Sessions } from "./sessions.js";
import { Talk } from "./talk.js";
import { rightsOf } from "./rights.js";
import { Rollouts } from "./rollouts.js";
import { Waiting } from "./waiting.js";

const EVERY = 5000; // ms between looks at what has no events
const $ = (id) => document.getElementById(id);
const views = { "": Sites, edge: Edge, edges: EdgeList, sessions: Sessions, session: Talk, rollouts: Rollouts, waiting: Waiting };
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
  person: "", // who is signed in: the subject of the token, or "console". No view is open until that is known.
  /** Where the person's unsent writes are in localStorage. */
  get queue() {
    return `causeway-console/${encodeURIComponent(this.person)}`;
  },
  list: "", // the address of the list that was open last, with its filters
  /** Reads from the node. */
  ask(path, query = {}) {
    const asked = new URLSearchParams(Object.entries(query).filter(([, value]) => value));
    return this.client.call("GET", `/v1/${path}${asked.size ? `?${asked}` : ""}`);
  },
  /** What the token allows in a space or a session. @param {string} [space] @param {string} [session] */
  rights: (space, session) => rightsOf(app.identity, space, session),
  /** @type {Actions["button"]} */ button: (text, run, options) => actions.button(text, run, options),
  /** @type {Actions["act"]} */ act: (key, run, name) => actions.act(key, run, name),
  look,
  count,
  draw() {
    fill($("main"), trouble ? [refused()] : (view?.draw() ?? [h("p", {}, "Asking the node …")]));
    if (!trouble) view?.drawn?.();
  },
};
const actions = new Actions(app);

let view, trouble, open; // what is open, why nothing can be shown, and the address of both
let tab; // the entry of the navigation that the view belongs to
let waiting; // how many conversations wait for a person; "?" if the node did not tell

/** Uses another token from here on. @param {string} token */
function enter(token) {
  sessionStorage.setItem("token", token);
  sessionStorage.removeItem("identity");
  become(undefined);
}

/** Closes what belongs to the person before. @param {{ subject?: string } | undefined} identity undefined until the node has told it */
function become(identity) {
  closeView();
  actions.reset();
  app.client?.close();
  app.identity = identity ?? { scope: "" };
  app.person = identity ? personOf(identity) : "";
  app.list = "";
  waiting = undefined;
  const token = sessionStorage.getItem("token") ?? "",
    actor = token ? undefined : "console"; // a token says who it is
  app.client = new Client({ nodes: [app.node], actor, token, queue: app.queue });
}

/** @param {{ subject?: string }} identity */
const personOf = (identity) => identity.subject ?? "console";

function closeView() {
  view?.close?.();
  dropQuestion();
  view = trouble = open = undefined;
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
  openView();
  await look();
}

function openView() {
  if (open === location.hash) return;
  closeView();
  if (app.person) {
    const [path, query] = location.hash.slice(1).split("?"),
      [name, ...names] = path.split("/");
    open = location.hash;
    view = new (views[name] ?? Sites)(app, names.map(decodeURIComponent), new URLSearchParams(query));
    tab = { session: app.list === "#waiting" ? "waiting" : "sessions", edge: "", edges: "" }[name] ?? name;
  }
  drawHeader();
  scrollTo(0, 0);
  app.draw();
  if (document.activeElement === document.body) $("main").focus(); // what had the focus has gone with the view before
}

function drawHeader() {
  const node = app.identity.node ?? "causeway";
  $("where").textContent = node;
  document.title = `${waiting ? `(${waiting}) ` : ""}${view?.title ?? "Console"} · ${node}`;
  const link = (to, ...title) => h("a", { href: "#" + to, "aria-current": to === tab ? "page" : undefined }, title);
  fill($("nav"), [
    link("", "Sites"),
    link("sessions", "Conversations"),
    link("rollouts", "Rollouts"),
    link("waiting", "Waiting", Boolean(waiting) && [" ", h("b", { className: "count" }, waiting)]),
  ]);
}

/** Reads who waits for a person, and shows their number. A failure shows as "?", and only the list says more. */
function count(limit = 1) {
  const { client } = app,
    counted = app.ask("waiting", { limit, preview: view instanceof Waiting });
  const show = (number) => {
    if (client === app.client) waiting = number; // else the token has changed
    drawHeader();
  };
  counted.then((page) => show(page.count), () => show("?"));
  return counted;
}

/** Whether an error takes the view away. A busy or slow node does not; the code of a browser's timeout is a number. */
const isRefusal = (error) => typeof error?.code === "string" && ![429, 503].includes(error.status);

async function look() {
  const { client } = app,
    looking = view,
    counted = view && count(view.limit);
  try {
    const identity = await app.ask("identity");
    if (client !== app.client) return; // the token has changed
    sessionStorage.setItem("identity", JSON.stringify(identity)); // a reload knows the person also while the node is away
    if (personOf(identity) !== app.person) {
      become(identity);
      return go();
    }
    app.identity = identity;
    await looking.look(counted);
    if (looking === view) trouble = undefined;
    say("");
  } catch (error) {
    if (client !== app.client) return; // closing the client has ended its requests
    const problem = [error.problem, error, error.cause].find(isRefusal);
    if (problem && looking === view) trouble = problem;
    else if (!problem && !(error instanceof Unavailable)) throw error;
    else if (/_away$/.test(error.cause?.code)) say(`This cannot be shown now: ${error.cause.title}.`);
    else if (error.cause?.status === 429) say("The node is busy. What stands here is from before.");
    else if (!problem) say(`${app.identity.node ?? "The node"} does not answer. What stands here is from before.`);
  }
  drawHeader();
  if (looking === view) app.draw();
}

function say(text) {
  if ($("state").textContent !== text) $("state").textContent = text;
}

addEventListener("hashchange", go);
$("skip").onclick = (event) => {
  event.preventDefault(); // a new address would open another view
  $("main").focus();
};
document.addEventListener("visibilitychange", () => document.hidden || look());
setInterval(() => (document.hidden ? count() : look()), EVERY); // the title of a hidden tab is still seen
become(JSON.parse(sessionStorage.getItem("identity")) ?? undefined);
go();
