// The messages of a thread's session, and where they belong in the graph's state. It does no IO.

import { isDeepStrictEqual } from "node:util";
import { isClosing } from "../questions.js";
import { Lacking } from "./archive.js";
import { asChat, isCall, isOpaque, isSideQuestion } from "./items.js";
import { CLASSES, SEVERAL, STATISTICS, callsOf, equal, extrasOf, fieldsOf, fromStored } from "./messages.js";

/** @typedef {import("./messages.js").Stored} Stored */

/**
 * The checkpoint that last replaced a message.
 * @param {Stored} stored
 */
const editedBy = (stored) => String(extrasOf(stored)?.checkpoint ?? "");

/** One message, with its known earlier versions. */
export class Line {
  /** @type {Stored[]} */
  earlier = [];
  /** @type {Stored[]} the items that are this message's tool calls */
  calls = [];
  /** An earlier line shows this item. */
  joined = false;
  /** @type {Record<string, any> | undefined} */
  #fields;

  /** @param {Stored} stored */
  constructor(stored) { this.stored = stored; }

  get shown() {
    const hidden = this.joined || this.stored.redacted || isClosing(this.stored) || isOpaque(this.stored) || isSideQuestion(this.stored);
    return !hidden && Object.hasOwn(CLASSES, this.stored.role);
  }

  /** @param {Stored[]} calls */
  setCalls(calls) { [this.calls, this.#fields] = [calls, undefined]; }

  /** @param {Stored} stored */
  revise(stored) {
    if (["content", "metadata"].some((key) => !isDeepStrictEqual(stored[key], this.stored[key]))) this.earlier.push(this.stored);
    [this.stored, this.#fields] = [stored, undefined];
  }

  /**
   * The message as the state has it, or an earlier checkpoint. Another program's edit holds for all of them.
   * @param {string} [checkpoint]
   */
  at(checkpoint) {
    let { stored } = this;
    for (const former of this.earlier.toReversed()) {
      if (!checkpoint || editedBy(stored) <= checkpoint || editedBy(stored) === editedBy(former)) break;
      stored = former;
    }
    return asChat(stored, this.calls);
  }

  /**
   * Whether a message of the state needs nothing stored beside this one.
   * @param {import("./messages.js").Message} message
   */
  standsFor(message) {
    if (!this.shown) return Boolean(this.stored.redacted);
    if (message.type === "tool" && String(message.content).startsWith(SEVERAL)) return true;
    const fields = fieldsOf(message);
    if (!extrasOf(this.stored)) for (const key of STATISTICS) delete fields[key]; // a streamed answer, stored before its node returned
    if (isDeepStrictEqual(fields, this.#fields ??= fieldsOf(fromStored(this.at())))) return true;
    // A run that was under way during somebody's edit must not take the edit back.
    return this.earlier.some((one) => ["", editedBy(one)].includes(editedBy(this.stored)) && equal(fromStored(asChat(one, this.calls)), message));
  }
}

/** Messages by id. They are in the session's order if ordered is true. */
export class Conversation {
  /** @type {Map<string, Line>} */
  lines = new Map();
  ordered = true;
  /** @type {Map<string, Line>} the first line of each answer in items, by the id of its last item */
  #answers = new Map();

  /** @param {Stored} stored */
  add(stored) {
    this.ordered &&= stored.parent === [...this.lines.keys()].at(-1);
    this.lines.set(stored.id, new Line(stored));
    this.#join(this.line(stored.id));
  }

  /**
   * Makes one message of an answer's text and the calls that follow it, which are separate items.
   * @param {Line} line
   */
  #join(line) {
    const { stored } = line;
    if (stored.role !== "assistant" || isClosing(stored) || isSideQuestion(stored)) return;
    const follows = isCall(stored) || isOpaque(stored) || stored.redacted, first = follows && this.#answers.get(stored.parent) || line;
    line.joined = first !== line;
    line.setCalls([]);
    if (line.joined) this.#answers.delete(stored.parent);
    if (line.joined || isCall(stored) || stored.type === "message") this.#answers.set(stored.id, first);
    if (isCall(stored)) first.setCalls([...first.calls, stored]);
  }

  /**
   * Takes all messages of a node. It keeps the known ones that the node lacks, and returns their ids.
   * @param {Stored[]} listed
   */
  relist(listed) {
    const known = this.lines;
    [this.lines, this.ordered] = [new Map(), true];
    const first = new Map(); // a message may be there beside its copy
    for (const stored of listed) if (!first.has(stored.id) || !stored.held) first.set(stored.id, stored);
    for (const stored of first.values()) {
      known.get(stored.id)?.revise(stored);
      this.lines.set(stored.id, known.get(stored.id) ?? new Line(stored));
      known.delete(stored.id);
    }
    for (const [name, line] of known) this.lines.set(name, line);
    this.#answers.clear();
    for (const line of this.lines.values()) this.#join(line);
    return new Set(known.keys());
  }

  /** The last checkpoint that replaced a message. Those before it need the earlier versions of messages. */
  lastReplacement() { return this.lines.values().map(({ stored }) => editedBy(stored)).reduce((a, b) => (a > b ? a : b), ""); }

  /** @param {string} name */
  line(name) {
    if (!this.lines.has(name)) throw new Lacking(`the session lacks the message ${name} of the checkpoint`);
    return this.lines.get(name);
  }

  /** @param {string} name @returns {string | undefined} */
  parent(name) { return this.line(name).stored.parent; }

  /** @param {string | undefined} name @returns {string | undefined} */
  #role(name) { return this.lines.get(name)?.stored.role; }

  /**
   * The message before a tool's result and the results beside it.
   * @param {string | undefined} result
   */
  caller(result) {
    let name = result;
    while (this.#role(name) === "tool") name = this.parent(name);
    return name;
  }

  /**
   * A chain of replies.
   * @param {string[]} ends
   */
  span([first, last]) {
    const names = [last];
    while (names.at(-1) !== first) {
      const parent = this.parent(names.at(-1));
      // Two sites stored one id with different parents. What is left out here counts as new to the state.
      if (!this.lines.has(parent) || names.length > this.lines.size) return [first, last];
      names.push(parent);
    }
    return names.reverse();
  }

  /**
   * For each message with tool calls: the results of each call.
   * @returns {Map<string, Map<string, string[]>>}
   */
  results() {
    const found = new Map(), latest = new Map();
    for (const [name, line] of this.lines) {
      const stored = line.at(), calls = new Map(callsOf(stored).map(({ id }) => [id, []]));
      if (calls.size) found.set(name, calls);
      for (const [id, names] of calls) latest.set(id, names);
      if (stored.role === "tool" && line.shown) latest.get(stored.tool_call_id ?? extrasOf(stored)?.tool_call_id)?.push(name);
    }
    return found;
  }

  /**
   * The parent of a new message that follows another one in the state: the last message that descends from that one.
   * Replies that the state has dropped, as time travel does, do not count. Model views then show the new branch.
   * @param {string | undefined} after
   * @param {Set<string>} left
   */
  parentFor(after, left) {
    const names = [...this.lines.keys()], lastReply = new Map(names.filter((name) => !left.has(name)).map((name) => [this.parent(name), name]));
    const chain = new Set([after ?? names.at(-1)]);
    for (const name of chain) if (lastReply.has(name)) chain.add(lastReply.get(name));
    return [...chain].at(-1);
  }

  /**
   * Says which new messages go before which index of the state. The order is the session's. But a tool call comes only
   * together with one result, nothing comes between the two, and questions without an answer come last.
   * @param {(string | undefined)[]} state has undefined for an item that the session lacks
   * @param {string[]} unseen
   * @param {number} first nothing goes before this index
   * @param {boolean} closed the calls at the end get no result; otherwise new messages go before them
   */
  weave(state, unseen, first, closed) {
    const index = new Map(state.flatMap((name, at) => (name ? [[name, at]] : []))), fresh = new Set(unseen), following = new Map();
    /** @type {string[][]} */
    const placed = Array.from({ length: state.length + 1 }, () => []);
    const past = (at, ...roles) => {
      while (at < state.length && roles.includes(this.#role(state[at]))) at++;
      return at;
    };
    let end = state.length;
    for (const [caller, calls] of this.results()) {
      const unanswered = [...calls.values()].filter((names) => !names.some((name) => index.has(name)));
      const found = unanswered.flatMap((names) => names.find((name) => fresh.has(name)) ?? []);
      if (index.has(caller)) {
        const at = past(index.get(caller) + 1, "tool");
        placed[at].push(...found);
        const waits = found.length < unanswered.length && !closed && !this.line(caller).calls.length;
        if (waits && at === state.length) end = index.get(caller); // the run will append the results
      } else if (found.length === calls.size) following.set(caller, found);
      else fresh.delete(caller);
    }
    const answered = new Set(), questions = [];
    for (const name of [...this.lines.keys()].reverse()) if (answered.has(name) || this.#role(name) !== "user") answered.add(this.parent(name));
    let at = first, ahead = index.size;
    for (const [name, { stored: { role } }] of this.lines) {
      if (index.has(name)) [at, ahead] = [Math.max(at, index.get(name) + 1), ahead - 1];
      else if (!fresh.has(name) || role === "tool") continue;
      else if (role === "user" && !answered.has(name)) questions.push(name);
      else {
        at = ahead ? past(at, "tool", ...(role === "user" ? ["assistant", undefined] : [])) : end;
        placed[Math.min(at, end)].push(name, ...following.get(name) ?? []);
      }
    }
    placed[end].push(...questions);
    return placed;
  }
}
