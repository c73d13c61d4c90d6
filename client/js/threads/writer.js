// Turns checkpoints and the writes of tasks into messages and entries. It does no IO.

import { randomBytes } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { DeltaSnapshot, INTERRUPT, WRITES_IDX_MAP, isDeltaSnapshot } from "@langchain/langgraph-checkpoint";
import { bySaver } from "../questions.js";
import { before, place } from "./archive.js";
import { isStandIn, openCaller, withStandIns } from "./calls.js";
import { deltaHistory } from "./deltas.js";
import { LOST, REDACTED, UNREAD, revisionOf } from "./edits.js";
import { asChat, isCall } from "./items.js";
import { CONTROL } from "./merge.js";
import { equal, fromStored, isChunk, isMessage, isObject, nameOf, toStored, withId } from "./messages.js";
import { START, atRest, isAnswer, upcoming } from "./publishing.js";
import { BEGINNING, NOTE, READ } from "./reader.js";
import { mapValues } from "./values.js";

/** @typedef {{ task: string, path: string, writes: [string, unknown][] }} Task what a task wrote */
/** @typedef {import("./archive.js").Entry} Entry */
/** @typedef {import("./messages.js").Message} Message */
/** @typedef {import("@langchain/langgraph-checkpoint").Checkpoint} Checkpoint */

const NO_TOOL = "further result"; // the name of a result that is to close no call

/** Fills one draft. */
export class Writer {
  /** @type {string[]} the messages that a new one follows */
  #state = [];
  /** @type {Set<string>} the messages that the state has dropped */
  #left = new Set();
  /** @type {Set<string>} the messages of the state that stay out of the session */
  #aside = new Set();

  /**
   * @param {import("./link.js").Link} link
   * @param {import("./merge.js").Rules} rules
   * @param {import("./run.js").Run} run
   * @param {import("./thread.js").Draft} draft
   */
  constructor({ thread, values }, rules, run, draft) {
    this.thread = thread;
    this.values = values;
    this.rules = rules;
    this.channel = rules.messages;
    this.run = run;
    this.draft = draft;
  }

  /**
   * Adds a checkpoint after a parent in a namespace.
   * @param {string} ns
   * @param {string | undefined} parentId
   * @param {Checkpoint} checkpoint
   * @param {Record<string, any>} metadata
   * @param {Record<string, unknown>} changed
   * @param {import("./thread.js").Visit} [fork]
   */
  async checkpoint(ns, parentId, checkpoint, metadata, changed, fork) {
    const { thread, values } = this, parent = thread.archive.checkpoints.get(place(ns, parentId));
    const { note, versions, rest } = split(checkpoint), read = note.of === parentId ? note : {}; // what the reader has added to the parent
    const unresolved = this.#unresolved(read.unresolved ?? parent?.unresolved ?? {}, metadata, changed), given = { ...checkpoint.channel_values };
    const over = (ns || !parentId ? thread.heads(ns).map(({ id }) => id) : fork?.heads ?? []).filter((id) => id !== parentId && id !== checkpoint.id);
    if (read.later && ["update", "fork"].includes(metadata.source) && !atRest(given)) this.#leaveOutLater(given, read);
    const marks = ns ? {} : this.#keep(parent, metadata.source, atRest(given));
    /** @type {Entry} */
    const entry = {
      kind: "checkpoint", ns, id: checkpoint.id, at: thread.tick(), parent: parentId?.startsWith(BEGINNING) ? undefined : parentId,
      checkpoint: await values.dump(rest), versions, values: {}, ...marks,
      metadata: await values.dump(read.conflicts ? { ...metadata, conflicts: read.conflicts } : metadata), merged: read.merged, turn: this.run.turn,
      ...(unresolved.length && { unresolved: Object.fromEntries(unresolved) }),
      ...(over.length && { over }), ...(ns.includes(":") && { root: metadata.parents?.[""] }),
    };
    if (!ns && before(entry).every((at) => thread.archive.checkpoints.get(at)?.ranked)) entry.ranked = true; // see tail.js
    const stored = (channel) => given[channel] !== undefined && (parentId || channel in changed || metadata.source === "fork");
    if (this.channel && !ns) {
      const snapshot = listInSnapshot(given[this.channel]), added = snapshot ? await this.#addedIn(snapshot, entry) : [];
      await this.#conversation(entry, given, parent, [...note.seen ?? [], ...fork?.seen ?? []], added);
      // As a plain object, the snapshot refers to the session's messages, so edits and redactions reach it.
      if (snapshot) entry.values[this.channel] = values.shorten(await values.encode({ ...new DeltaSnapshot(snapshot) }));
      if (!stored(this.channel)) delete entry.values[this.channel];
      // A merge replays the writes of an earlier branch, and not its snapshots.
      const woven = [...read.woven ?? [], ...await Promise.all(added.map((one) => values.encode(one, 1)))];
      if (woven.length && (snapshot || !entry.values[this.channel])) entry.woven = values.shorten(woven);
    }
    for (const channel of Object.keys(given).filter((one) => stored(one) && !entry.values[one])) {
      const former = parent?.values[channel], stays = former && !(channel in changed) && parent.versions[channel] === versions[channel];
      entry.values[channel] = stays && !read.merged && !parent.legacy ? former : values.shorten(await values.encode(given[channel]), former);
    }
    if (this.channel && !ns && !atRest(given)) entry.revisions = this.#revisions(entry, parent, noteIn(checkpoint.channel_versions ?? {}, READ), metadata.source);
    this.draft.entries.push(thread.archive.pack(entry));
  }

  /**
   * The revisions of the messages that the run has read or written; see edits.js.
   * @param {Entry} entry @param {Entry | undefined} parent @param {Record<string, any>} read @param {string} source
   */
  #revisions(entry, parent, read, source) {
    const isFirst = read.of && read.of === entry.parent;
    const revisions = new Map(Object.entries({ ...read.revisions, ...(!isFirst && parent?.revisions) }));
    // An update does not approve the edits of others.
    const unread = isFirst && ["update", "fork"].includes(source) ? read.edited : [];
    for (const name of unread) revisions.set(name, revisions.get(name) === REDACTED ? LOST : UNREAD);
    for (const name of this.draft.edited.keys()) revisions.set(name, revisionOf(this.thread.conversation.line(name).stored));
    const list = revisions.size && this.values.resolve(entry.values[this.channel] ?? {});
    if (!Array.isArray(list)) return Object.fromEntries(revisions);
    const names = new Set(this.values.names([list, entry.values[START]]));
    return Object.fromEntries([...revisions].filter(([name, revision]) => names.has(name) || revision === LOST));
  }

  /**
   * Keeps updateState, which reads the state as getState does, from adding later messages to a paused run.
   * @param {Record<string, any>} given @param {Record<string, any>} note
   */
  #leaveOutLater(given, note) {
    const { values, channel } = this;
    let later = new Set(values.names(note.later));
    const inSnapshot = listInSnapshot(given[channel]), list = inSnapshot ?? given[channel];
    if (Array.isArray(list)) {
      // A later message that the update itself removes or replaces is the caller's choice.
      const isUntouched = (one) => later.has(values.name(one)) && this.thread.conversation.line(values.name(one)).standsFor(one);
      later = new Set(list.filter(isUntouched).map((one) => values.name(one)));
      const earlier = list.filter((one) => !later.has(values.name(one)));
      given[channel] = inSnapshot ? new DeltaSnapshot(earlier) : earlier;
    }
    for (const key of ["seen", "woven"]) note[key] &&= values.encodeNames(values.names(note[key]).filter((name) => !later.has(name)));
  }

  /**
   * Hands on the marks of an unfinished run; see approvals.js.
   * @param {Entry | undefined} parent @param {string} source @param {boolean} ends
   */
  #keep(parent, source, ends) {
    const continues = parent?.kept && source !== "input";
    if (parent && source !== "input") this.#adoptTurn(parent);
    if (ends) return {};
    const served = this.run.serving && !this.run.turn || parent?.served && source !== "input", marks = served ? { served } : {};
    if (!continues && !this.rules.keepApprovals) return marks;
    const resumed = parent && ["loop", "fork"].includes(source) && !this.run.hasInput;
    const decided = resumed && (parent.decided || source === "loop" && this.thread.archive.written(parent, INTERRUPT).length > 0);
    return { ...marks, kept: true, ...(decided && { decided }) };
  }

  /**
   * Whoever resumes a run of serve answers that run's question, and so leaves later questions open.
   * @param {Entry} entry
   */
  #adoptTurn({ kept, turn, served }) {
    if ((turn || served) && !this.run.turn) this.run = { ...this.run, turn: this.run.resumedTurn };
    if (kept && !this.run.turn && !this.thread.conversation.lines.has(turn)) this.run = { ...this.run, turn };
  }

  /**
   * New input ends all interrupts, as with other checkpointers. updateState settles the channels that it writes.
   * @param {Entry} listed @param {Record<string, any>} metadata @param {Record<string, unknown>} changed
   */
  #unresolved(listed, { source }, changed) {
    const settled = [this.run.resolved, ...{ input: [INTERRUPT], update: Object.keys(changed) }[source] ?? []];
    return Object.entries(listed).filter(([name]) => !settled.includes(name));
  }

  /**
   * Stores the messages of the state, and notes which of the session's messages the state has dropped.
   * @param {Entry} entry
   * @param {Record<string, any>} given
   * @param {Entry | undefined} parent
   * @param {any[]} seen
   * @param {Message[]} added the messages that only the snapshot of a DeltaChannel has
   */
  async #conversation(entry, given, parent, seen, added) {
    const { values, channel } = this, { lines } = this.thread.conversation, former = parent?.values[channel];
    const own = this.thread.archive.own(parent), known = [own?.left, seen.filter(({ span }) => lines.has(span[1]))], isList = Array.isArray(given[channel]);
    // New input discards the writes of an unfinished step, but their messages were said.
    if (parent && isList) known.push(former, given[START] ? [] : this.#written(parent));
    const list = isList ? given[channel].filter((one) => !isStandIn(one)).map((one) => this.#apart(one)) : [];
    if (list.length && atRest(given)) list.push(this.#asAnswer(list.pop()));
    const messages = list.filter(isMessage);
    this.#state = messages.flatMap((one) => values.name(one) ?? []);
    this.#left = new Set(values.names(known));
    for (const name of this.#state) this.#left.delete(name);
    this.#store(messages, values.asides(own?.values[channel]), upcoming(Object.keys(given)), entry.id);
    if (isList) {
      entry.values[channel] = values.shorten(await values.encodeConversation(list, this.#aside), former);
      const callers = new Set([...parent?.closed ?? [], ...withStandIns(given[channel]), await this.#cutShort(list, given, parent)]);
      const closed = this.#state.filter((name) => callers.has(name));
      if (closed.length) entry.closed = closed;
    } else if (channel in entry.versions) {
      this.#publish(added, upcoming(Object.keys(given)), true);
      for (const name of added.flatMap((one) => values.name(one) ?? [])) this.#left.add(name); // no write names them
      const snapshot = listInSnapshot(given[channel]);
      // An ended run has published its answer, perhaps under another id.
      const candidates = snapshot && await this.#hasEnded(parent) ? added : snapshot;
      if (atRest(given)) await this.#release(candidates?.toReversed() ?? this.#latestWrites(parent));
    }
    this.#publish(given[START]?.[channel], [], false);
    if (this.#left.size) entry.left = values.shorten(values.encodeNames(this.#left), parent?.left);
  }

  /**
   * The messages of a snapshot that neither the session nor the DeltaChannel had before.
   * LangGraph stores no writes beside the snapshot of updateState, of a run with the durability "exit", or of a Command in time travel.
   * @param {any[]} snapshot @param {Entry} entry
   */
  async #addedIn(snapshot, entry) {
    const { seed, writes } = await deltaHistory(this.values, entry, this.channel, this.channel);
    const former = [listInSnapshot(seed) ?? seed, ...writes.map(([, , value]) => value)].flat();
    const known = new Set(former.map((/** @type {any} */ one) => one?.id));
    return snapshot.filter((one) => isMessage(one) && !known.has(one.id) && !this.values.name(one));
  }

  /**
   * Appends and edits messages. A message that was left out is asked about again until the next question.
   * @param {Message[]} messages @param {Map<string, any>} wasAside @param {string[]} nodes @param {string} checkpoint
   */
  #store(messages, wasAside, nodes, checkpoint) {
    const question = Math.max(messages.findLastIndex(({ type }) => type === "human"), 0);
    for (const [at, message] of messages.entries()) {
      if (this.values.name(message)) this.#replace(message, checkpoint);
      else if (wasAside.has(nameOf(message.id)) && at < question || !this.#shows(message, nodes, at > question)) this.#aside.add(nameOf(message.id));
      else this.#append(message);
    }
  }

  /**
   * A run that answers a turn holds its answers back, and gives only the last one the turn's id.
   * @param {Message} message @param {string[]} nodes @param {boolean} holds
   */
  #shows(message, nodes, holds) {
    return !(holds && this.run.turn && isAnswer(message) && message.id !== this.run.turn) && this.rules.publish(message, nodes);
  }

  /**
   * The last message of a run, under the id of the run's turn if it is a new answer.
   * @param {any} value
   */
  #asAnswer(value) {
    const { turn: id } = this.run;
    if (!id || this.thread.conversation.lines.has(id) || !isMessage(value) || !isAnswer(value) || this.values.name(value)) return value;
    return withId(value, id);
  }

  /**
   * Gives another id to what is not published and has taken the id of a message, as a summary may do.
   * @param {any} value
   */
  #apart(value) {
    const name = this.values.name(value);
    return !name || this.rules.publish(value, []) || this.thread.conversation.line(name).standsFor(value) ? value : withId(value, `aside-${value.id}`);
  }

  /**
   * Publishes the answer that was held back in a DeltaChannel, whose checkpoints have no list of messages.
   * @param {Iterable<any> | AsyncIterable<any>} writes the latest first
   */
  async #release(writes) {
    const removed = new Set();
    for await (const value of writes) {
      if (value?.type === "remove") removed.add(value.id);
      if (!isMessage(value) || removed.has(value.id)) continue;
      const answer = this.#asAnswer(value);
      if (this.values.name(answer) || !this.#shows(answer, [], true)) return;
      this.#append(answer);
      this.#left.add(nameOf(answer.id)); // the state has its own copy
      return;
    }
  }

  /**
   * What was written to the conversation since the last input, the latest first. A snapshot has all before it.
   * @param {Entry | undefined} parent
   */
  async* #latestWrites(parent) {
    const { values, channel } = this;
    for (let entry = parent; entry && !(START in entry.values); entry = this.thread.archive.checkpoints.get(place("", entry.parent))) {
      yield* (await Promise.all(this.#written(entry).map((one) => values.decode(one)))).flat().reverse();
      const snapshot = listInSnapshot(await values.decode(entry.values[channel] ?? []));
      if (!snapshot) continue;
      yield* snapshot.toReversed();
      return;
    }
  }

  /**
   * The message whose calls new input leaves without a result.
   * @param {any[]} messages @param {Record<string, any>} given @param {Entry | undefined} parent
   */
  async #cutShort(messages, given, parent) {
    const caller = START in given && parent && openCaller(messages);
    return caller && !await this.#hasEnded(parent) ? caller : undefined;
  }

  /** @param {Entry | undefined} checkpoint */
  async #hasEnded(checkpoint) {
    const control = Object.fromEntries(Object.entries(checkpoint?.values ?? {}).filter(([channel]) => CONTROL.test(channel)));
    return atRest(await mapValues(control, (one) => this.values.decode(one)));
  }

  /** @param {Entry} checkpoint */
  #written(checkpoint) { return this.thread.archive.written(checkpoint, this.channel); }

  /**
   * Has new messages follow those of a stored checkpoint and its finished tasks.
   * @param {Entry} checkpoint
   */
  resume(checkpoint) {
    this.#adoptTurn(checkpoint);
    const value = this.values.resolve(checkpoint.values[this.channel] ?? []), list = Array.isArray(value) ? value : []; // a snapshot may lack the last answer
    this.#state = this.values.names([list, checkpoint.values[START], this.#written(checkpoint)]);
    this.#left = new Set(this.values.names(checkpoint.left));
    this.#aside = new Set(this.values.asides(checkpoint.values[this.channel]).keys());
  }

  /** @param {string} ns @param {string} id @param {Task} given @param {boolean} publish */
  async task(ns, id, { task, path, writes: given }, publish) {
    const writes = [], nodes = upcoming(given.map(([channel]) => channel)), at = this.thread.tick();
    for (const [i, [channel, value]] of given.entries()) {
      if (publish && !ns && channel === this.channel) this.#publish(value, nodes, true);
      if (publish && !ns && channel === INTERRUPT && this.run.turn) await this.#showBeforeInterrupt(this.thread.archive.checkpoints.get(place(ns, id)));
      writes.push([WRITES_IDX_MAP[channel] ?? i, channel, this.values.shorten(await this.values.encode(value))]);
    }
    this.draft.entries.push(this.thread.archive.pack({ kind: "writes", ns, id, at, task, path, writes }));
  }

  /**
   * A run that stops to wait for a person holds back no longer what it has said last.
   * @param {Entry | undefined} checkpoint
   */
  async #showBeforeInterrupt(checkpoint) {
    const last = [this.values.resolve(checkpoint?.values[this.channel] ?? [])].flat().at(-1);
    if (!last?.aside) return;
    this.#aside.delete(last.aside);
    this.#publish(await this.values.decode(last), upcoming(Object.keys(checkpoint.values)), false);
  }

  /**
   * Appends the new messages of an update, up to the first one that the reducer has yet to complete.
   * @param {any} update @param {string[]} nodes @param {boolean} holds
   */
  #publish(update, nodes, holds) {
    for (const value of [update].flat().filter((one) => one?.type !== "remove" && !isStandIn(one))) {
      if (!isMessage(value) || isChunk(value)) return;
      if (!this.values.name(value) && !this.#aside.has(nameOf(value.id)) && this.#shows(value, nodes, holds)) this.#append(value);
    }
  }

  /** @param {Message} message */
  #append(message) {
    if (this.run.stopped && isAnswer(message)) throw new Error("the answer is no longer wanted");
    if (this.draft.inline) return;
    const stored = toStored(message), { conversation } = this.thread, { cautious } = this.draft, call = stored.tool_call_id;
    // A node refuses a second result, as after time travel, and one without a call.
    if (call && (cautious || ![...conversation.results().values()].some((calls) => calls.get(call)?.length === 0))) {
      stored.metadata.langchain.tool_call_id = call;
      delete stored.tool_call_id;
      // Otherwise a node would look for the call by the tool's name.
      if (cautious) [stored.metadata.langchain.name, stored.name] = [message.name, NO_TOOL];
    }
    stored.parent = conversation.parentFor(cautious ? undefined : this.#state.at(-1), this.#left);
    conversation.add(stored);
    this.draft.appended.push(stored.id);
    this.#state.push(stored.id);
  }

  /**
   * Edits a message that the state has replaced. What an edit cannot change stays in the checkpoint.
   * @param {Message} message
   * @param {string} checkpoint
   */
  #replace(message, checkpoint) {
    const name = nameOf(message.id), line = this.thread.conversation.line(name), { draft } = this, { stored } = line;
    if (line.standsFor(message) || draft.cautious || !line.shown || isCall(stored) || draft.edited.has(name) || draft.appended.includes(name)) return;
    const now = toStored(message), salt = randomBytes(16).toString("hex");
    const langchain = { ...now.metadata.langchain, checkpoint, salt, ...(!bySaver(stored.metadata) && { foreign: true }) };
    for (const key of ["name", "tool_call_id"]) if (key in now && now[key] !== line.at()[key]) langchain[key] = now[key];
    const edited = { ...stored, content: now.content, metadata: { ...(isObject(stored.metadata) && stored.metadata), langchain } };
    if (isDeepStrictEqual(now.content, line.at().content) && !equal(fromStored(asChat(edited, line.calls)), message)) return;
    draft.edited.set(name, stored);
    line.revise(edited);
  }
}

/** @param {any} value @returns {any[] | undefined} */
const listInSnapshot = (value) => (isDeltaSnapshot(value) && Array.isArray(value.value) ? value.value : undefined);

/** @param {Record<string, unknown>} versions @param {string} prefix */
const noteIn = (versions, prefix) => JSON.parse(Object.keys(versions).find((key) => key.startsWith(`${prefix}{`))?.slice(prefix.length) ?? "{}");

/**
 * The reader's note, the versions of the channels, and the other fields except for the values.
 * @param {Checkpoint} checkpoint
 */
export function split({ channel_versions: versions = {}, versions_seen: seen = {}, ...rest }) {
  const real = (some) => Object.fromEntries(Object.entries(some).filter(([key]) => !key.startsWith(NOTE)));
  delete rest.channel_values;
  const versions_seen = Object.fromEntries(Object.entries(seen).map(([node, some]) => [node, real(some)]));
  return { note: noteIn(versions, NOTE), versions: real(versions), rest: { ...rest, versions_seen } };
}
