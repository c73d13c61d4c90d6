// The console of a node: which view is open, who asks, and how the node is.
import { Actions, dropQuestion, reasonOf } from "./actions.js";
import { mayOpen, parseAddress } from "./addresses.js";
import { Client, Unavailable } from "./causeway.js";
import { Drafts } from "./kept.js";
import { drawRefusal, notice, wantsToken } from "./notices.js";
import { Outbox } from "./outbox.js";
import { fill, h, limitLinks, plural } from "./ui.js";
import { Edge } from "./edge.js";
import { Erasure, People } from "./erasures.js";
import { Person } from "./person.js";
import { keepNumbers } from "./exact.js";
import { EdgeList, Sites } from "./sites.js";
import { Sessions } from "./sessions.js";
import { Talk } from "./talk.js";
import { rightsOf } from "./rights.js";
import { Rollout, Rollouts } from "./rollouts.js";
import { Waiting } from "./waiting.js";

const EVERY = 5000; // ms between looks at what has no events
const $ = (id) => document.getElementById(id);
const views = { "": Sites, edge: Edge, edges: EdgeList, sessions: Sessions, session: Talk, rollouts: Rollouts, waiting: Waiting,
  rollout: Rollout, people: People, person: Person, erasure: Erasure };
/** The navigation. The first screen is the first of these that the token may read. */
const tabs = { "": "Sites", sessions: "Conversations", people: "People", rollouts: "Rollouts", waiting: "Waiting" };

/** What the views share. */
export const app = {
  node: new URL("..", location.href).href.replace(/\/$/, ""),
  /** @type {Client} */ client: undefined,
  /** @type {any} */ identity: {},
  person: "", // who is signed in: the subject of the token, or "console". No view is open until that is known.
  /** Where the person's unsent writes are in localStorage. */
  get queue() {
    return `causeway-console/${encodeURIComponent(this.person)}`;
  },
  /** @type {Drafts} */ drafts: undefined,
  /** @type {Outbox} */ outbox: undefined,
  /** The time by the node's clock, in ms. It lags by the way of one answer. */
  nodeTime: () => clockOffset + performance.now(),
  list: "", // the address of the list that was open last, with its filters
  /** Reads from the node. */
  ask(path, query = {}, options = undefined) {
    const asked = new URLSearchParams(Object.entries(query).filter(([, value]) => value));
    return this.client.call("GET", `/v1/${path}${asked.size ? `?${asked}` : ""}`, options);
  },
  /** What the token allows in a space or a session. @param {string} [space] @param {string} [session] */
  rights: (space, session) => rightsOf(app.identity, space, session),
  /** @type {Actions["button"]} */ button: (text, run, options) => actions.button(text, run, options),
  /** @type {Actions["act"]} */ act: (key, run, name) => actions.act(key, run, name),
  look,
  count,
  draw() {
    const showsOutbox = trouble ? !wantsToken(trouble) : view && !view.drawsOutbox,
      page = trouble ? drawRefusal(trouble, signIn) : (view?.draw() ?? h("p", {}, "Asking the node …"));
    fill($("main"), [showsOutbox && app.outbox.draw(), page]);
    if (!trouble) view?.drawn?.();
    drawHeader();
  },
};
const actions = new Actions(app);
const allowed = (/** @type {string} */ hash) => mayOpen(app.identity, hash);
const allowedTabs = () => Object.keys(tabs).filter((name) => allowed(`#${name}`));

let view, trouble, open; // what is open, why nothing can be shown, and the address of both
let clockOffset; // of the node's clock from performance.now()
let tab; // the entry of the navigation that the view belongs to
let waiting; // how many conversations wait for a person; "?" if the node did not tell

/** Uses another token from here on. @param {string} token */
function enter(token) {
  sessionStorage.setItem("token", token);
  sessionStorage.removeItem("identity");
  become(undefined);
}

/** @param {string} token */
function signIn(token) {
  enter(token);
  go();
}

/** The next person does not see which page was open. */
function signOut() {
  history.replaceState(null, "", location.pathname);
  signIn("");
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
    actor = identity?.subject ? undefined : "console"; // a token says who it is
  app.client = new Client({ nodes: [app.node], actor, token, queue: app.queue });
  [app.drafts, app.outbox] = [new Drafts(app), new Outbox(app)];
}

/** @param {{ subject?: string }} identity */
const personOf = (identity) => identity.subject ?? "console";

function closeView() {
  view?.close?.();
  dropQuestion();
  fill($("main"), []);
  view = trouble = open = undefined;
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
    const [first] = allowedTabs();
    if (!location.hash && first) history.replaceState(null, "", `#${first}`);
    open = location.hash;
    const address = parseAddress(open);
    view = makeView(address);
    tab = { session: app.list === "#waiting" ? "waiting" : "sessions", edge: "", edges: "", rollout: "rollouts",
      person: "people", erasure: "people" }[address?.name] ?? address?.name;
  }
  scrollTo(0, 0);
  app.draw();
  if (document.activeElement === document.body) $("main").focus(); // what had the focus has gone with the view before
}

/** @param {ReturnType<typeof parseAddress>} address */
function makeView(address) {
  if (!allowedTabs().length) return notice("Your token shows no page of the console.", "The console needs the scope status, or a right to read conversations.");
  if (!address || !Object.hasOwn(views, address.name)) {
    return notice("The console has no such page.", `Check the address ${location.hash}. That of a conversation is #session/SPACE/NAME.`);
  }
  return new views[address.name](app, address.names, address.query);
}

function drawHeader() {
  const node = app.identity.node ?? "causeway",
    asking = wantsToken(trouble);
  $("where").textContent = node;
  document.title = asking || !view ? node : `${waiting ? `(${waiting}) ` : ""}${view.title} · ${node}`;
  const badge = Boolean(waiting) && [" ", h("b", { className: "count" }, waiting)];
  const link = (to) => h("a", { key: to, href: `#${to}`, "aria-current": to === tab ? "page" : undefined }, tabs[to], to === "waiting" && badge);
  fill($("nav"), asking ? [] : allowedTabs().map(link));
  const unsent = app.client.waiting.length,
    confirm = unsent ? `This browser has ${plural(unsent, "unsent change")} of yours. Nothing is sent until you sign in here again.` : undefined;
  fill($("person"), sessionStorage.getItem("token") ? [h("span", {}, app.identity.subject), app.button("Sign out", signOut, { confirm })] : []);
}

/** Reads who waits for a person, and shows their number. A failure shows as "?", and only the list says more. */
function count(limit = 1) {
  const { client } = app,
    counted = app.ask("waiting", { limit, preview: view instanceof Waiting }, { reviver: keepNumbers });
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
    clockOffset = Date.parse(identity.time) - performance.now();
    app.drafts.dropErasedIfDue();
    await looking.look(counted);
    if (looking !== view) return;
    trouble = undefined;
    say("");
  } catch (error) {
    if (client !== app.client) return; // closing the client has ended its requests
    if (looking !== view) return; // the open view has a look of its own
    const problem = [error.problem, error, error.cause].find(isRefusal);
    if (problem) trouble = problem;
    say(problem ? "" : explainFailedLook(error));
  }
  app.draw();
}

/** @param {any} error one that leaves the view on the screen */
function explainFailedLook(error) {
  if (/_away$/.test(error.cause?.code)) return `This cannot be shown now: ${error.cause.title}.`;
  if (error.cause?.status === 429) return "The node is busy. What stands here is from before.";
  if (error.cause?.code === "unavailable") return `This cannot be shown now: ${reasonOf(error.cause)}`;
  if (error instanceof Unavailable) return `${app.identity.node ?? "The node"} does not answer. What stands here is from before.`;
  if (!error.status) reportError(error); // not an answer of the node, so a fault of the page
  return `This cannot be shown now: ${reasonOf(error)}`;
}

function say(text) {
  if ($("state").textContent !== text) $("state").textContent = text;
}

limitLinks(allowed);
addEventListener("error", ({ error, message }) => actions.showUncaught(error ?? message));
addEventListener("unhandledrejection", ({ reason }) => actions.showUncaught(reason));
addEventListener("hashchange", go);
$("skip").onclick = (event) => {
  event.preventDefault(); // a new address would open another view
  $("main").focus();
};
document.addEventListener("visibilitychange", () => document.hidden || look());
setInterval(() => (document.hidden ? count() : look()), EVERY); // the title of a hidden tab is still seen
become(JSON.parse(sessionStorage.getItem("identity")) ?? undefined);
go();
