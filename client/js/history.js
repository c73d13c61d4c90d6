// Reads a history once, and then only its changes. docs/reference/clients.md has the rules; the types are in history.d.ts.

import { incomplete } from "./causeway.js";
import { Histories } from "./history-kept.js";

/**
 * @import { Change, Client, Message } from "./causeway.js"
 * @import { History } from "./history-kept.js"
 * @typedef {{ node: string, behind?: boolean, next?: string, caught_up?: boolean, messages: Message[], changes: Change[] }} Page
 * @typedef {(what: "messages" | "changes", query: Record<string, string>, seen?: string) => Promise<Page>} Ask
 */

const PAGE = 1_000; // messages
const MOST_CHANGES = 500; // from which a history is read anew
const OVERHEAD = 128; // bytes of a kept message beside its text
const BESIDE_MESSAGES = ["context", "adjust", "text", "labels", "claim", "complete", "transition", "expiry"];
const UNKEPT = { durability: undefined, depth: undefined, children: undefined }; // these change without a change of their message

/** @type {WeakMap<Client, Histories>} */
const keptBy = new WeakMap();

/** @type {typeof import("./history.js").readHistory} */
export async function readHistory(client, { space, id }, { last = Infinity, tree = false, missing = "mark", signal = undefined } = {}) {
  if (!(last >= 1) || Math.floor(last) !== last) throw new RangeError(`last is ${last}, want a whole number of 1 or more`);
  const path = `/v1/spaces/${encodeURIComponent(space)}/sessions/${encodeURIComponent(id)}`, key = `${path} ${tree}`;
  /** @type {(retries: boolean) => Ask} */
  const asker = (retries) => async (what, query, seen) => {
    const from = {}, view = what === "messages" ? `${tree ? "&view=tree" : ""}&missing=${missing}` : "&missing=mark";
    const options = { signal, seen, retries, onAnswer: (/** @type {object} */ source) => Object.assign(from, source) };
    return Object.assign(from, await client.call("GET", `${path}/${what}?${new URLSearchParams(query)}${view}`, options));
  };
  const kept = keptBy.get(client) ?? new Histories(client.historyBytes), old = kept.get(key);
  keptBy.set(client, kept);
  let history = old && suffices(old, last) && await updated(asker(false), old, tree); // reading anew is the retry
  if (!history) {
    kept.drop(key);
    history = await readAnew(asker(true), last);
  }
  kept.put(key, history);
  return history.messages.slice(-last).map(({ json }) => JSON.parse(json));
}

/** @type {(history: History, last: number) => boolean} */
const suffices = ({ whole, messages }, last) => whole || last <= messages.length;

/**
 * Reads pages from the end on. The version is that of the last message: a node that shows a message has all that its
 * author had seen.
 * @type {(ask: Ask, last: number) => Promise<History>}
 */
async function readAnew(ask, last) {
  /** @type {History} */
  const history = { node: "", version: "", whole: false, messages: [], bytes: 0 };
  for (let before = ""; !suffices(history, last);) {
    const limit = String(Math.min(PAGE, last - history.messages.length));
    const seen = history.node && history.version; // one address may stand for several nodes
    const page = await ask("messages", { limit, ...(before ? { before } : { tail: "true" }) }, seen);
    const newest = page.messages.at(-1), { messages, bytes } = packed(page.messages);
    if (!before && newest) [history.node, history.version] = [page.node, newest.version];
    else if (page.node !== history.node || page.behind) history.node = "";
    if (page.messages.some(incomplete)) history.node = ""; // the value arrives without a change, so this history is not kept
    before = page.next ?? "";
    history.whole = !before;
    history.messages.unshift(...messages);
    history.bytes += bytes;
  }
  return history;
}

/**
 * A history with the messages that were appended since. It gives nothing if anything else may have happened, and after
 * an error: reading anew reports the error if it matters.
 * @type {(ask: Ask, old: History, tree: boolean) => Promise<History | undefined>}
 */
async function updated(ask, old, tree) {
  /** @type {(asked: Promise<Page>) => Promise<Page | undefined>} */
  const trusted = (asked) => asked.then((page) => (page.node === old.node && !page.behind ? page : undefined), () => undefined);
  const changes = [];
  let { version } = old;
  for (let more = true; more;) {
    const page = await trusted(ask("changes", { since: version, limit: String(MOST_CHANGES) }));
    if (!page?.next || changes.push(...page.changes) >= MOST_CHANGES) return undefined;
    [version, more] = [page.next, page.changes.length > 0 && !page.caught_up];
  }
  let added = appended(old.messages, changes);
  if (!added) return undefined;
  const end = [JSON.parse(old.messages[old.messages.length - 1].json), ...added];
  if (!surelyLast(end, tree)) {
    const listed = (await trusted(ask("messages", { tail: "true", limit: String(end.length) })))?.messages ?? [];
    if (!end.every((one, i) => one.id === listed[i]?.id && one.version === listed[i].version)) return undefined;
    added = listed.slice(1);
  }
  if (added.some(incomplete)) return undefined;
  const { messages, bytes } = packed(added);
  return { ...old, version, messages: old.messages.concat(messages), bytes: old.bytes + bytes };
}

/**
 * The new messages among changes, or nothing if a change may have altered or moved a known message.
 * @type {(known: { id: string }[], changes: Change[]) => Message[] | undefined}
 */
function appended(known, changes) {
  /** @type {Message[]} */
  const added = [];
  for (const { type, message, version } of changes) {
    if (BESIDE_MESSAGES.includes(type)) continue;
    // The two versions are equal if the author had seen all earlier changes.
    if (type !== "message" || message?.version !== version) return undefined;
    if ([known, added].some((list) => list.some(({ id }) => id === message.id))) return undefined;
    added.push(message);
  }
  return added;
}

/**
 * Whether the last known message and the new ones must be the end of the session. Without a new message nothing is
 * sure, because a node also lists no changes of a session that it has forgotten.
 * @type {(end: Message[], tree: boolean) => boolean}
 */
function surelyLast(end, tree) {
  const moves = !tree && end.some(({ role }) => role === "tool"); // a result, to its call
  const follow = end.slice(1).every(({ parent, at }, i) => parent === end[i].id && Date.parse(end[i].at) <= Date.parse(at));
  return end.length > 1 && !moves && follow;
}

/** @type {(listed: Message[]) => Pick<History, "messages" | "bytes">} */
function packed(listed) {
  const messages = listed.map((message) => {
    const mark = incomplete(message) ? message.missing_files : undefined; // attachments arrive without a change too
    return { id: message.id, json: JSON.stringify({ ...message, ...UNKEPT, missing_files: mark }) };
  });
  return { messages, bytes: messages.reduce((sum, { json }) => sum + OVERHEAD + 2 * json.length, 0) };
}
