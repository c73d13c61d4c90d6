// Sessions of the OpenAI Agents SDK that are kept in causeway: see docs/integrate/openai-agents.md.
//
// Each item of the history is a message. Tool calls and their results are stored as such, so that all other clients can
// read them. What only the SDK reads is in the metadata.

import { MemorySession, UserError } from "@openai/agents-core";
import { GONE, codeOf, digest, modelHeadersOf, textsIn } from "./adapter.js";
import { Problem } from "./causeway.js";
import { Known, keptOf, replacedOf } from "./compaction.js";
import { inlineFile, insertFiles } from "./file-parts.js";
import { readHistory } from "./history.js";
import { locate, textOfId } from "./names.js";
import { checkGate } from "./openai-agents-gate.js";
import { pause, resume, withLateResults } from "./openai-agents-pauses.js";
import { Erased, MOST_MESSAGES, appendInBatch, reopen, replaceMessages } from "./replace.js";
import { isSilenced, refuseAnswer } from "./takeover.js";

const LEAST_READ = 20; // messages
const PART = /(^|_)(text|image|file|audio)(_url)?$/; // types of the parts of a content
const UNPAIRED = ["tool_call_unknown", "tool_call_answered"];

const replaceCompacted = Symbol("replaceCompacted"); // names a method that only atomicCompaction calls

export class CausewaySession {
  acceptsRunContext = true; // tells a run's calls from those of the program
  #client;
  #id;
  #open;
  #known; // undefined until the first read
  #knownBefore; // the same before the last read
  #knownAtWrite; // the same at the last write, so all that the last turn can have seen
  #foundErased = false; // by the last getItems, and nothing was written since
  #used = false; // this object has read or written, so a run may have begun before an erasure
  #silenced = new WeakSet(); // the contexts of the runs that read the history during a takeover

  constructor(client, id, { open = {} } = {}) {
    this.#client = client;
    this.#id = textOfId(id);
    this.#open = open;
  }

  #session() { return locate(this.#client, this.#id, this.#open); }

  async getSessionId() { return this.#id; }

  /** The SDK stores a turn after the model has run. The session is opened now, so that the node can note a fallback's answer there. */
  async modelHeaders() {
    const session = await this.#session();
    try {
      await session.document({ missing: "mark" });
    } catch (error) {
      if (!GONE.includes(codeOf(error))) throw error;
      if (codeOf(error) !== "session_erased") await session.open(this.#open).catch((refusal) => {
        if (refusal.code !== "session_exists") throw refusal;
      });
    }
    return modelHeadersOf(session);
  }

  /** A sessionInputCallback. During a takeover it stores the run's input, and throws taken_over before the model runs. */
  checkTakeover = async (history, newItems) => {
    if (await isSilenced(await this.#session())) await this.#refuse(newItems);
    return [...history, ...newItems];
  };

  async #refuse(input) {
    await this.addItems(input);
    await refuseAnswer(await this.#session());
  }

  async getItems(limit = Infinity, runContext = undefined) {
    if (runContext && await isSilenced(await this.#session())) this.#silenced.add(runContext);
    else this.#silenced.delete(runContext);
    let erased = false;
    const latest = await this.#latest(limit, () => { erased = true; });
    const earlier = (latest.length >= limit && this.#known) || [];
    [this.#knownBefore, this.#known] = [this.#known, new Known([...earlier, ...latest.map(({ id }) => id)])];
    this.#known.partial = latest.length >= limit && (this.#knownBefore?.partial ?? true);
    [this.#foundErased, this.#used] = [erased, true];
    return latest.map(({ item }) => item);
  }

  async addItems(items, runContext = undefined) {
    if (!items.length) return;
    checkGate();
    // The SDK gives a session the question only after the model has run.
    const isTurn = items.some(({ role }) => role === "user") && !items.some(({ type }) => type === "compaction");
    if (isTurn && this.#silenced.has(runContext)) await this.#refuse(items.filter(isQuestion));
    try {
      await this.#append(items.map(messageOf), this.#beginsAnew(items));
    } catch (error) { // more than the node takes at once goes in halves
      if (items.length === 1 || error.status !== 413 || error.code === "message_too_large") throw error;
      const half = items.length >> 1;
      await this.addItems(items.slice(0, half));
      await this.addItems(items.slice(half));
    }
  }

  async pause(result, options = {}) { return pause(await this.#history(), result, options); }

  async resume(agent, options = {}) { return resume(await this.#history(), agent, { session: this, ...options }); }

  async #history() { return { session: await this.#session(), items: () => this.#latest(Infinity), canonical }; }

  async popItem() {
    for (;;) {
      const [last] = await this.#latest(1);
      if (!last) return undefined;
      for (const known of [this.#known, this.#knownAtWrite]) known?.delete(last.id);
      if (await orNothing((await this.#session()).redact(last.id))) return last.item; // else another caller was first
    }
  }

  async clearSession() {
    this.#known = this.#knownBefore = this.#knownAtWrite = undefined;
    const session = await this.#session();
    try {
      await orNothing(session.clear());
    } catch (error) {
      if (error.code !== "too_large") throw error; // no node clears a session whose name is too long
      await orNothing(session.erase());
    }
  }

  replaceItems(items) { return this.#replace(items, this.#known); }

  async #replace(items, known) {
    if (await this.#compact(items, known)) return undefined;
    if (!items.length) return this.clearSession();
    this.#known = this.#knownBefore = this.#knownAtWrite = undefined;
    const opener = (session) => reopen(session, this.#open, items.every(isQuestion));
    const replace = (messages) => replaceMessages(this.#client, this.#id, opener, messages);
    return replace(items.map(messageOf)).catch((error) => {
      if (!UNPAIRED.includes(error.code)) throw error;
      return replace(items.map(messageOf).map(asNote));
    });
  }

  /**
   * What the SDK's runner calls in place of clearSession and addItems when a model has compacted the history.
   * The SDK has just read the history again, for a rollback. What only that read gave is not in the compaction.
   */
  replaceHistoryWithCompaction(items) { return this.#replace(items, this.#knownBefore ?? this.#known); }

  /** Keeps what came after the last turn, because the SDK may have compacted that turn's response. */
  [replaceCompacted](items) {
    const known = this.#knownAtWrite ?? this.#knownBefore ?? this.#known;
    this.#knownAtWrite = undefined; // a retry after a refusal starts from a later read
    return this.#replace(items, known);
  }

  async applyHistoryMutations(args) {
    const before = await this.getItems(), memory = new MemorySession({ initialItems: before });
    await memory.applyHistoryMutations(args);
    const after = await memory.getItems();
    const changed = before.findIndex((item, i) => canonical(item) !== canonical(after[i]));
    if (changed < 0) return;
    const [expectedSuffix, replacement] = [before.slice(changed), after.slice(changed)];
    const transaction = { type: "replace_suffix", expectedSuffix, replacement };
    await this.applyHistoryTransaction({ operationId: canonical([before, after]), transaction });
  }

  /** Appends in one call, which also says what is replaced; that is redacted afterwards. */
  async applyHistoryTransaction(args) {
    let operationId, transaction;
    try {
      ({ operationId, transaction } = args);
    } catch {
      throw new UserError("Session history transaction arguments are invalid.");
    }
    const replaced = Array.isArray(transaction?.expectedSuffix) ? transaction.expectedSuffix.length : 0;
    for (;;) {
      const session = await this.#session();
      const version = replaced ? (await orNothing(session.document()))?.version : undefined;
      const latest = await this.#latest(replaced);
      const { items, mismatch } = await judge(latest.map(({ item }) => item), operationId, transaction);
      const id = `operation-${digest(operationId)}`, known = await orNothing(session.message(id));
      const operation = { transaction: digest(canonical(transaction)), replaces: latest.map((one) => one.id) };
      if (known && !known.redacted && known.metadata.operation.transaction !== operation.transaction) {
        throw new UserError("Session history operation was already applied with a different transaction.");
      }
      if (!known && mismatch) throw mismatch;
      try {
        const mark = { id, role: "assistant", content: "", metadata: { operation } };
        const messages = items.map((item, i) => ({ ...messageOf(item), id: `${id}-${i}` }));
        if (!known) await this.#append([mark, ...messages], this.#beginsAnew(items), { version });
      } catch (error) {
        if (error.code === "version_moved" || error.code === "message_exists") continue; // somebody wrote meanwhile
        throw error;
      }
      const old = known ? known.metadata?.operation.replaces ?? [] : operation.replaces;
      for (const one of old) {
        this.#known?.delete(one);
        await orNothing(session.redact(one));
      }
      return;
    }
  }

  /** Whether items may open an erased session. Others are the end of a run that began before the erasure, or a copy. */
  #beginsAnew(items) {
    const isNew = this.#foundErased || !this.#used && isOneTurn(items);
    return items.every(isQuestion) || isNew && !items.some(({ type }) => type === "compaction");
  }

  /** Replaces the known messages. It returns false if the session must be cleared instead. */
  async #compact(items, known) {
    const session = await this.#session(), messages = await orNothing(readHistory(this.#client, session, { tree: true }));
    if (messages?.some(({ id, redacted }) => redacted && known?.has(id))) { // the items may hold its words
      throw new Problem({ status: 409, code: "message_redacted", title: "a message was redacted since the history was read" });
    }
    if (!messages || items.length > MOST_MESSAGES) return false;
    await insertFiles(this.#client, session, messages);
    const stored = messages.map((message) => ({
      id: message.id,
      marks: message.redacted || message.missing_files ? [] : itemsOf(message).map(canonical),
      spent: Boolean(message.redacted || message.metadata?.operation),
    }));
    const replaced = known ? replacedOf(stored, known) : stored;
    const ids = [...new Set([...known ?? [], ...replaced.map(({ id }) => id)])];
    const keeps = keptOf(items.map((item) => ({ mark: canonical(item), callId: item.callId })), replaced);
    const history = items.map((item, i) => (keeps[i] ? { keep: keeps[i] } : messageOf(item)));
    try {
      const written = await session.compact(ids, history).catch((error) => {
        if (!UNPAIRED.includes(error.code)) throw error;
        return session.compact(ids, history.map(asNote));
      });
      this.#known = new Known([...written.messages, ...keeps.filter(Boolean)]);
      this.#knownBefore = this.#knownAtWrite = undefined;
      return true;
    } catch (error) {
      if (["batch_too_large", ...GONE].includes(codeOf(error))) return false; // the history is then cleared and appended
      throw error;
    }
  }

  /** The latest items, each with the id of its message. */
  async #latest(limit, onErased = () => {}) {
    if (!(limit >= 1)) return [];
    const session = await this.#session();
    for (let last = Math.max(Math.ceil(limit), LEAST_READ); ; last *= 4) { // some messages have no item
      const messages = await readHistory(this.#client, session, { last, tree: true, missing: "fail" }).catch((error) => {
        if (!GONE.includes(codeOf(error))) throw error;
        if (codeOf(error) === "session_erased") onErased();
        return [];
      });
      const found = [], replaced = new Set();
      await insertFiles(this.#client, session, messages);
      for (const message of messages.reverse()) {
        for (const id of message.metadata?.operation?.replaces ?? []) replaced.add(id);
        if (message.redacted || replaced.has(message.id)) continue;
        found.push(...itemsOf(message).reverse().map((item) => ({ id: message.id, item, paused: message.metadata?.paused })));
      }
      if (found.length >= limit || messages.length < last) return withLateResults(found.slice(0, limit).reverse());
    }
  }

  async #append(messages, anew, options) {
    const opener = (session) => reopen(session, this.#open, anew);
    try {
      const session = await this.#session();
      const named = messages.map((message) => ({ ...message, id: message.id ?? `m-${crypto.randomUUID()}` }));
      if (messages.length > MOST_MESSAGES && !options) await appendInBatch(this.#client, session, opener, named);
      else await session.append(named, { ...options, brief: true });
      for (const { id } of named) for (const known of [this.#known, this.#knownBefore]) known?.add(id);
      this.#knownAtWrite = this.#known;
      [this.#foundErased, this.#used] = [false, true];
    } catch (error) {
      if (error instanceof Erased) throw error;
      if (GONE.includes(error.code)) await opener(await this.#session());
      else if (UNPAIRED.includes(error.code)) messages = messages.map(asNote);
      else throw error;
      await this.#append(messages, anew, options);
    }
  }
}

/**
 * Has an OpenAIResponsesCompactionSession replace the history in one commit. By itself it calls clearSession and then
 * addItems, and the SDK gives the session below no way to tell that from a real clearing.
 */
export function atomicCompaction(compacting) {
  const session = compacting.underlyingSession;
  if (!(session instanceof CausewaySession) || typeof compacting.replaceUnderlyingSessionItems !== "function") {
    throw new TypeError("atomicCompaction needs an OpenAIResponsesCompactionSession over a CausewaySession, of an SDK that it knows");
  }
  compacting.replaceUnderlyingSessionItems = ({ outputItems }) => session[replaceCompacted](outputItems);
  const runCompaction = compacting.runCompaction.bind(compacting);
  compacting.runCompaction = (...args) => {
    compacting.sessionItems = compacting.compactionCandidateItems = undefined; // this cache lacks what others wrote
    return runCompaction(...args);
  };
  return compacting;
}

/** Whether an item is the input of a run, and not what a model or a tool gave. */
const isQuestion = ({ role }) => ["user", "system", "developer"].includes(role);

/** Whether items are questions and then only what a model and its tools gave. */
const isOneTurn = (items) => /^q+a*$/.test(items.map((item) => (isQuestion(item) ? "q" : "a")).join(""));

/** Has the SDK say whether a transaction is valid and fits the latest items, and what it writes. */
async function judge(latest, operationId, transaction) {
  const apply = async (what) => {
    const memory = new MemorySession({ initialItems: latest });
    await memory.applyHistoryTransaction({ operationId, transaction: what });
    return { items: (await memory.getItems()).slice(transaction.type === "append_items" ? latest.length : 0) };
  };
  const unfit = (error) => {
    if (!/no longer matches/.test(error.message)) throw error;
    return { items: [], mismatch: error };
  };
  const { items, mismatch } = await apply(transaction).catch(unfit);
  return mismatch ? apply(revived(plain(transaction))).catch(unfit) : { items }; // members without a value are not kept
}

/** What a call gives, or nothing if the session or message is gone. */
async function orNothing(answer) {
  try {
    return await answer;
  } catch (error) {
    if ([...GONE, "message_not_found", "message_redacted"].includes(codeOf(error))) return undefined;
    throw error;
  }
}

/** An item as a message. */
function messageOf(item) {
  const { type = "message", role, content, callId, name, arguments: input, output, ...rest } = plain(item);
  const metadata = { item: { ...rest, ...(item.type && { type }) } };
  if (type === "function_call") {
    return { role: "assistant", tool_calls: [{ id: callId, name, arguments: input }], metadata };
  }
  if (type === "function_call_result") {
    const single = !Array.isArray(output) && typeof output !== "string", result = single ? [output] : output;
    return { role: "tool", tool_call_id: callId, name, content: result, metadata: { ...metadata, single } };
  }
  if (type === "message" && content?.length) return { role, content, metadata };
  return { role: "assistant", content: "", metadata: { whole: plain(item) } };
}

/** A message whose item nobody else reads: results of calls that are not open in the session. */
function asNote(message) {
  if (message.role !== "tool") return message;
  return { id: message.id, role: "assistant", content: "", metadata: { whole: plain(itemsOf(message)[0]) } };
}

/** The items that a message is: one if the SDK wrote it. */
function itemsOf(message) {
  const { role, name, content, tool_calls: calls, tool_call_id: callId, metadata } = message;
  if (metadata?.operation) return [];
  if (metadata?.whole) return [revived(metadata.whole)];
  const item = metadata?.item;
  // The Python adapter keeps an item of its SDK under the same name, beside a type, with a role or without content.
  const own = item && typeof item === "object" && !message.type && !item.role && (calls || role === "tool" || content);
  if (!own || role === "user" && Array.isArray(content) && content.some((part) => part?.stored)) return itemsOfOthers(message);
  if (calls) return [revived({ ...item, callId: calls[0].id, name: calls[0].name, arguments: metadata.changed_arguments ?? calls[0].arguments })];
  if (role === "tool") return [revived({ ...item, name, callId, output: metadata.single ? content[0] : content })];
  return [revived({ ...item, role, content })];
}

/** Reads what another client wrote: text, a user's files, tool calls and their results. */
function itemsOfOthers(message) {
  const { type, id, encrypted_content } = message.metadata?.item ?? message;
  if (type === "compaction") return [{ type, id, encrypted_content }]; // it has the same form in the SDK for Python
  const { role, name, content, tool_calls: calls, tool_call_id: callId } = asChatMessage(message);
  const text = textsIn(content).join("\n");
  if (role === "tool") { // a result that is data, not text or parts, is read as its JSON
    const parts = Array.isArray(content) && content.length && content.every((part) => PART.test(part?.type));
    const output = { type: "text", text: parts ? text : textOf(content ?? "") };
    return [{ type: "function_call_result", callId, name: name ?? "tool", status: "completed", output }];
  }
  const items = (Array.isArray(calls) ? calls : []).map((call) => {
    const { name, arguments: input } = call.function ?? call;
    return { type: "function_call", callId: call.id, name, status: "completed", arguments: textOf(input) };
  });
  if (role === "user" && Array.isArray(content) && content.some(inlineFile)) return [{ type: "message", role, content: content.flatMap(inputsOf) }];
  if (!text) return items;
  if (role !== "assistant") return [{ type: "message", role: role === "system" ? role : "user", content: text }];
  return [{ type: "message", role, status: "completed", content: [{ type: "output_text", text }] }, ...items];
}

/** @returns {object[]} a part of another client's message as the SDK's parts */
function inputsOf(part) {
  const { url, mediaType, filename = "file", text } = inlineFile(part) ?? {};
  if (!url) return textsIn([{ type: part?.type, text: text ?? part?.text }]).map((words) => ({ type: "input_text", text: words }));
  return [mediaType.startsWith("image/") ? { type: "input_image", image: url } : { type: "input_file", file: url, filename }];
}

/** A function call or its output of the Responses API, as the Python adapter stores them, in the form of a chat. */
function asChatMessage(message) {
  const { type, call_id: id, name, arguments: input, output } = message;
  if (type === "function_call") return { role: "assistant", tool_calls: [{ id, name, arguments: input }] };
  if (type === "function_call_output") return { role: "tool", tool_call_id: id, name, content: output };
  return type && type !== "message" ? { role: "assistant" } : message;
}

const textOf = (value) => (typeof value === "string" ? value : JSON.stringify(value ?? {}));

/** A value as JSON has it, with bytes as base64. */
function plain(value) {
  if (value instanceof Uint8Array) return { $bytes: Buffer.from(value).toString("base64") };
  if (Array.isArray(value)) return value.map(plain);
  if (!value || typeof value !== "object") return value;
  const members = Object.entries(value).filter(([, one]) => one !== undefined);
  return Object.fromEntries(members.map(([name, one]) => [name, plain(one)]));
}

function revived(value) {
  if (Array.isArray(value)) return value.map(revived);
  if (!value || typeof value !== "object") return value;
  if (typeof value.$bytes === "string") return new Uint8Array(Buffer.from(value.$bytes, "base64"));
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, revived(one)]));
}

/** The same text for equal values. */
const canonical = (value) => JSON.stringify(plain(value), (_, one) => (
  one && typeof one === "object" && !Array.isArray(one) ? Object.fromEntries(Object.entries(one).sort()) : one));
