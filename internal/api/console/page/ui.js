// Elements, and how things are said to people. Data becomes text, never an element, a style or an address that runs.
import { markdown } from "./markdown.js";

/** An element to be. Only h makes one: JSON cannot produce an instance of a class. */
class Description {
  constructor(tag, props, children) {
    this.tag = tag;
    this.props = props;
    this.children = children;
  }
}

/**
 * Describes an element. The tag and the names of props are literals, which eslint checks. Children are descriptions,
 * lists of children, or nothing; any other value is shown as text. The prop "markdown" is a text that is
 * rendered in place of children.
 */
export const h = (tag, props, ...children) => new Description(tag, props, children);

/** Any value as text. String(value) would throw on JSON such as {"toString": 1}. */
export const plain = (value) => (typeof value === "string" ? value : JSON.stringify(value, null, 1));

/** The messages that a person sees, of a session that was read with readable=true. */
export const messageCount = ({ message_count: all, closing_count: closing = 0 }) => plural(all - closing, "message");

const drawn = new Set(["svg", "path", "title"]);
const made = new WeakMap(); // descriptions of the elements that stand on the page

/** Makes the children of an element what the descriptions say, and leaves alone what stays, with its focus. */
export function fill(parent, children) {
  const list = children.flat(Infinity).filter((child) => child || child === 0);
  const keyed = new Map();
  for (const child of parent.childNodes) {
    const key = made.get(child)?.props.key;
    if (key !== undefined) keyed.set(key, child);
  }
  let at = parent.firstChild;
  for (const one of list) {
    const next = one instanceof Description ? one : undefined,
      key = next?.props.key,
      there = key === undefined ? at : keyed.get(key),
      before = there && made.get(there);
    let child = there;
    if (!there || before?.tag !== next?.tag || before?.props.key !== key) child = next ? create(next) : new Text();
    keyed.delete(key);
    if (child !== at && child.contains(document.activeElement)) removeFrom(at, child); // a moved element loses the focus
    else if (child !== at) parent.insertBefore(child, at);
    if (next) dress(child, next);
    else if (child.data !== plain(one)) child.data = plain(one);
    at = child.nextSibling;
  }
  removeFrom(at, null);
}

/** Removes a node and its next siblings, up to but not including end. */
function removeFrom(at, end) {
  while (at !== end) {
    const next = at.nextSibling;
    at.remove();
    at = next;
  }
}

function create({ tag }) {
  return drawn.has(tag) ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
}

function dress(element, next) {
  const before = made.get(element)?.props ?? {},
    svg = drawn.has(next.tag);
  made.set(element, next);
  for (const name of Object.keys({ ...before, ...next.props })) {
    if (name === "key" || name === "markdown" || next.props[name] === before[name]) continue;
    const value = harmless(name, next.props[name]);
    if (value === undefined && (svg || addresses.has(name) || !(name in element))) element.removeAttribute(name);
    else if (!svg && name in element && name !== "list") element[name] = value ?? (name.startsWith("on") ? null : "");
    else element.setAttribute(name, value);
  }
  if (next.props.markdown === undefined) fill(element, next.children);
  else if (next.props.markdown !== before.markdown) element.replaceChildren(markdown(next.props.markdown));
}

const addresses = new Set(["href", "src"]);

/** @type {(hash: string) => boolean} */
let mayOpen = () => true;

/** Makes plain text of each link to a page of the console that the test does not allow. @param {typeof mayOpen} test */
export function limitLinks(test) {
  mayOpen = test;
}

/** The value that a prop may have: a function for a handler, an address that runs nothing, no object. */
function harmless(name, value) {
  if (value === undefined || value === null) return undefined;
  if (name.startsWith("on")) return typeof value === "function" ? value : undefined;
  if (name === "href" && plain(value).startsWith("#")) return mayOpen(value) ? value : undefined;
  if (addresses.has(name)) return /^(blob:|https?:\/\/)/.test(plain(value)) ? value : undefined;
  return typeof value === "object" ? plain(value) : value;
}

/** Has the browser store a file. @param {Blob} blob @param {string} name */
export function save(blob, name) {
  const link = Object.assign(document.createElement("a"), { href: URL.createObjectURL(blob), download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60000); // the browser reads the blob after the click
}

export const plural = (n, one, more = one + "s") => `${n.toLocaleString("en")} ${n === 1 ? one : more}`;

/** A number of seconds, in the unit that fits. */
export function span(seconds) {
  const s = Math.max(seconds, 0);
  for (const { unit, size } of [
    { unit: "days", size: 86400 },
    { unit: "h", size: 3600 },
    { unit: "min", size: 60 },
  ]) {
    if (s >= 2 * size) return `${Math.floor(s / size)} ${unit}`;
  }
  return s < 1 ? "a moment" : `${Math.floor(s)} s`;
}

export const since = (time) => (Date.now() - Date.parse(time)) / 1000;

/** A moment: the time of today, else the day too. */
export function moment(time) {
  const at = new Date(time),
    today = at.toDateString() === new Date().toDateString();
  return h(
    "time",
    { dateTime: time, title: at.toLocaleString() },
    at.toLocaleString([], today ? { timeStyle: "short" } : { dateStyle: "medium", timeStyle: "short" }),
  );
}

/** Text of the docs, whose code stands in backticks. */
export const prose = (text) => text.split("`").map((part, i) => (i % 2 ? h("code", {}, part) : part));

export const nodeOf = (origin) => origin?.split("~")[0];

/** Labels as they are written. Those that say why a conversation waits are put into words by waiting.js. Linked labels lead to a person's page. */
export const labels = (all, linked = false) =>
  Object.entries(all)
    .filter((pair) => !/^waiting\.(handoff|approval|failed)=yes$/.test(pair.join("=")))
    .filter(([name]) => linked || name !== "title") // the row of a list begins with the whole title
    .map(([name, value]) => fallbackLabel(all, name) ?? label(name, value, linked && name !== "title"));

const label = (/** @type {string} */ name, /** @type {string} */ value, /** @type {boolean} */ linked) =>
  linked
    ? h("a", { className: "label", href: linkToPerson(`${name}=${value}`) }, `${name} ${value}`)
    : h("span", { className: "label" }, `${name} ${value}`);

export const linkToPerson = (/** @type {string} */ label) => `#person?${new URLSearchParams({ label })}`;

/** A label that somebody has typed or pasted, without the spaces around its key and its value. */
export const typedLabel = (/** @type {string} */ text) => text.trim().replace(/\s*=\s*/, "=");

/** The key of the label of conversations in which a fallback model has answered, at one node or at any. */
export const fallbackKey = (node = "") => (node ? `model.fallback.${node}` : "model.fallback");

/** Puts such a label into words, or returns undefined for another label. Those of nodes make the general one needless. */
function fallbackLabel(all, name) {
  const nodeOf = (key) => all[key] === "yes" && /^model\.fallback\.(.+)/.exec(key)?.[1];
  if (nodeOf(name)) return h("span", { className: "label warn" }, `fallback at ${nodeOf(name)}`);
  if (name !== fallbackKey() || all[name] !== "yes") return undefined;
  return !Object.keys(all).some(nodeOf) && h("span", { className: "label warn" }, "fallback");
}

export const linkTo = ({ space, id }) => `#session/${encodeURIComponent(space)}/${encodeURIComponent(id)}`;

const UUID = /^(lg:)?[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** What people call a conversation: its label "title", or else its name, unless that is a UUID. */
export function titleOf({ id, labels: { title, user }, created_at: begun }) {
  if (title || !UUID.test(id) || !(user || begun)) return title || id;
  return user ? `Chat with ${user}` : `Chat of ${new Date(begun).toLocaleString([], { dateStyle: "medium", timeStyle: "short" })}`;
}

/** The conflicts of a session that people should see. The clients handle those in takeovers, marks and checkpoints. */
export const disputes = ({ conflicts }) => conflicts.filter(({ path }) => !/^\/(takeovers|causeway_unanswered|langgraph)(\/|$)/.test(path));
