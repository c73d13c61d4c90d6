// What the console keeps in localStorage about conversations: each person's drafts, and the queues of the clients.
import { isErased } from "./erased.js";

/** @typedef {{ space: string, id: string }} Conversation */

const CHECK = 3_600_000; // ms between questions which conversations are erased
const DRAFT_LIFE = 30 * 86_400_000; // ms; also ends a draft of a conversation that nobody at this browser may read

/**
 * The entries for a node whose names match. A draft and a write both have space, session, nodes and at.
 * @param {string} node
 * @param {RegExp} names
 * @returns {{ name: string, entry: any }[]}
 */
export function keptEntries(node, names) {
  return Object.keys(localStorage)
    .filter((name) => names.test(name))
    .sort()
    .map((name) => ({ name, entry: read(name) }))
    .filter(({ entry }) => entry?.session && (entry.nodes ?? [node]).includes(node));
}

/** Returns undefined for an entry that is gone or damaged. @param {string} name */
function read(name) {
  try {
    const stored = JSON.parse(localStorage.getItem(name));
    return stored?.write ?? stored; // the copy of a refused write has its problem beside it
  } catch (error) {
    console.warn(`causeway: ${name} stays in the storage, because it cannot be read: ${error.name}`);
    return undefined;
  }
}

/** The texts that one person has typed and not sent. A conversation can have several, by name. */
export class Drafts {
  #app;
  #owner;
  #unsaved = new Map(); // drafts for which the storage had no room, by key
  #nextCheck = 0;

  /** @param {{ node: string, queue: string, client: import("./causeway.js").Client }} app */
  constructor(app) {
    this.#app = app;
    this.#owner = `draft/${app.queue}:`;
  }

  /** @param {Conversation} conversation @param {string} name */
  #key({ space, id }, name) {
    return this.#owner + JSON.stringify([this.#app.node, space, id, name]);
  }

  /** @param {Conversation} conversation @param {string} name @returns {string} */
  get(conversation, name) {
    const key = this.#key(conversation, name);
    return (this.#unsaved.get(key) ?? read(key))?.text ?? "";
  }

  /** An empty text removes the draft. @param {Conversation} conversation @param {string} name @param {string} text */
  set(conversation, name, text) {
    const key = this.#key(conversation, name),
      draft = { space: conversation.space, session: conversation.id, nodes: [this.#app.node], at: Date.now(), name, text };
    this.#unsaved.delete(key);
    try {
      if (text) localStorage.setItem(key, JSON.stringify(draft));
      else localStorage.removeItem(key);
    } catch {
      this.#unsaved.set(key, draft);
    }
  }

  /** Whether a reload would lose a draft. */
  get atRisk() {
    return this.#unsaved.size > 0;
  }

  /** The conversations that have a draft whose name begins with a prefix. @param {string} prefix @returns {Conversation[]} */
  conversationsWith(prefix) {
    const stored = keptEntries(this.#app.node, /^draft\//).filter(({ name }) => name.startsWith(this.#owner));
    const drafts = [...stored.map(({ entry }) => entry), ...this.#unsaved.values()].filter(({ name }) => name.startsWith(prefix));
    return [...new Map(drafts.map(({ space, session }) => [`${space}/${session}`, { space, id: session }])).values()];
  }

  /** The entries of all people, except this person's queue. Its client sends that, so that the person learns of a refusal. */
  #removable() {
    return keptEntries(this.#app.node, /^(draft\/|refused\/)?causeway-console[/:]/).filter(({ name }) => !name.startsWith(`${this.#app.queue}:`));
  }

  /** Removes what anybody has left for an erased conversation. @param {Conversation} conversation */
  drop(conversation) {
    for (const { name, entry } of this.#removable()) if (isIn(entry, conversation)) localStorage.removeItem(name);
    for (const [key, draft] of this.#unsaved) if (isIn(draft, conversation)) this.#unsaved.delete(key);
  }

  /** Removes old drafts, and asks the node which of the other entries belong to erased conversations. */
  async dropErased() {
    const { client } = this.#app,
      sessions = new Map();
    for (const { name, entry } of this.#removable()) {
      if (name.startsWith("draft/") && Date.now() - entry.at > DRAFT_LIFE) localStorage.removeItem(name);
      else sessions.set(`${entry.space}/${entry.session}`, client.session(entry.session, { space: entry.space }));
    }
    for (const session of sessions.values()) {
      if ((await isErased(session)) && (await isErased(session))) this.drop(session); // one refusal may come from a clearing
    }
  }

  /** Calls dropErased after a sign-in, and then once an hour. */
  async dropErasedIfDue() {
    if (performance.now() < this.#nextCheck) return;
    this.#nextCheck = performance.now() + CHECK;
    await this.dropErased();
  }
}

/** @param {{ space: string, session: string }} entry a draft or a write @param {Conversation} conversation */
export const isIn = (entry, { space, id }) => entry.space === space && entry.session === id;
