import { checkWithin } from "../within.js";
import { Answer } from "./answer.js";
import { retrying, takeovers, unanswered } from "./documents.js";
import { ViewFailed } from "./errors.js";
import { queryOf, random, sessionsPath } from "./paths.js";
import { applyEdits } from "./text.js";

const warned = new Set(); // codes of the refusals that are logged only once

/** One session; nothing is asked until it is used. */
export class Session {
  space;
  id;
  #client;
  #opening;

  constructor(client, space, id, opening) {
    if (typeof id !== "string" || !id) throw new TypeError(`the name of a session is a string, not ${id}`);
    [this.#client, this.#opening] = [client, opening];
    Object.assign(this, { space, id });
  }

  #path(...names) { return [sessionsPath(this.space), ...[this.id, ...names].map(encodeURIComponent)].join("/"); }

  #write(type, method, path, body, options) {
    const { space, id: session } = this;
    return this.#client.write({ type, method, path, body, space, session, open: this.#opening, ...options });
  }

  document({ missing = undefined, ...options } = {}) {
    return this.#client.call("GET", this.#path() + (missing ? `?missing=${missing}` : ""), options);
  }

  messages(query = {}, options = undefined) {
    return this.#client.call("GET", `${this.#path("messages")}?${new URLSearchParams({ missing: "mark", ...query })}`, options);
  }

  forModel(api, query = {}, options = undefined) { return this.messages({ view: "model", for: api, ...query }, options); }

  open(body = {}, options) {
    const whole = { ...body, id: this.id };
    return this.#write("open", "POST", sessionsPath(this.space), whole, { open: undefined, ...options });
  }

  append(message, options) {
    const named = (one) => ({ id: "m-" + random(), ...one }); // so that one that is put at two nodes is one message
    const body = Array.isArray(message) ? { messages: message.map(named) } : named(message);
    const key = body.id && `message:${body.id}`; // trying it again is no new message, in whatever program
    return this.#write("append", "POST", this.#path("messages"), body, { ...(key && { key }), ...options });
  }

  async appendForModel(message, api, query = {}, options = undefined) {
    const view = String(new URLSearchParams({ view: "model", for: api, ...query }));
    const { timeout, signal } = options ?? {};
    const answer = await this.append(message, { ...options, brief: true, view });
    try {
      return answer.view ?? await this.#client.call("GET", `${this.#path("messages")}?${view}`, { seen: answer.version, timeout, signal });
    } catch (error) {
      throw new ViewFailed(error);
    }
  }

  editMessage(id, body, options) { return this.#write("edit", "PATCH", this.#path("messages", id), body, options); }
  pin(id, pinned = true, options) { return this.#write("edit", "PATCH", this.#path("messages", id), { pinned }, options); }
  remember(id, options) { return this.#client.call("POST", this.#path("memories"), { body: { message: id }, retries: true, ...options }); }
  async sites({ version = undefined, site = undefined, wait = 0, ...options } = {}) {
    return (await this.#client.call("GET", this.#path("status") + queryOf({ version, site, wait: `${wait}ms` }), options)).sites;
  }
  message(id) { return this.#client.call("GET", this.#path("messages", id)); }
  redact(id, options) { return this.#write("redact", "DELETE", this.#path("messages", id), undefined, options); }
  move(to, options) { return this.#write("move", "POST", this.#path("transitions"), { to }, options); }
  patch(context, options) { return this.#write("patch", "PATCH", this.#path("context"), context, options); }
  label(labels, options) { return this.#write("patch", "PATCH", this.#path("labels"), labels, options); }
  clear(options) { return this.#write("redact", "POST", this.#path("clear"), undefined, { clears: true, open: undefined, ...options }); }
  compact(replaces, messages, options) { return this.#write("append", "POST", this.#path("compact"), { replaces, messages }, options); }
  erase() { return this.#client.call("DELETE", this.#path(), { key: random() }); }
  adjust(ops, options) { return this.#write("adjust", "POST", this.#path("context", "ops"), { ops }, options); }

  /** Stores a file, and gives the part of a message's content that names it. */
  async putFile(blob, { name = blob.name ?? "", ...options } = {}) {
    const file_id = await this.#client.upload(this.#path("files"), blob, options);
    const kind = Object.freeze({ type: "file" }); // keeps the literal type in the bundle, which has no type comments
    return { ...kind, file: { file_id, filename: name, media_type: blob.type, size: blob.size } };
  }

  file(id, options) { return this.#client.download(this.#path("files", id), options); }

  async text(name) {
    try {
      return { ...await this.#client.call("GET", this.#path("texts", name)), name };
    } catch (error) {
      if (error.code === "text_not_found") return { name, text: "", version: "" };
      throw error;
    }
  }

  async edit({ name, text, version }, edits, options) {
    const body = { ...(version && { base: version }), edits };
    const answer = await this.#write("edit", "POST", this.#path("texts", name, "edits"), body, options);
    if (!version) return this.text(name); // somebody else may have begun it meanwhile
    return { name, text: applyEdits(applyEdits(text, edits), answer.edits), version: answer.version };
  }

  claim(call, body = {}, options) {
    return this.#client.call("POST", this.#path("tools", call, "claim"), { body, key: random(), ...options });
  }

  complete(tool, result, failed = false, options) {
    return this.#write("complete", "POST", this.#path("tools", tool.key, "complete"), { claim: tool.claim?.id, result, failed }, options);
  }

  async approvals({ open = false, ...options } = {}) {
    const all = [], query = new URLSearchParams(open ? { open: "true" } : {});
    for (;;) {
      const page = await this.#client.call("GET", this.#path("approvals") + (query.size ? `?${query}` : ""), options);
      all.push(...page.approvals);
      if (!page.next) return all;
      query.set("after", page.next);
    }
  }

  // A node stores each step of an approval once, so these calls can be repeated without a key.
  #step(method, call, step, body, options) { return this.#client.call(method, this.#path("tools", call, step), { body, retries: true, ...options }); }
  async askApproval(call, { within, ...body }, options) {
    checkWithin(within);
    return this.#step("PUT", call, "approval", { ...body, within: within === undefined ? undefined : `${within}ms` }, options);
  }
  failApproval(call, reason, details = {}, options) { return this.#step("POST", call, "failure", { ...details, reason }, options); }
  decide(call, verdict, details = {}, options) { return this.#step("POST", call, "decision", { ...details, verdict }, options); }
  closeApproval(call, state, details = {}, options) { return this.#step("POST", call, "outcome", { ...details, state }, options); }

  signal(body) { return this.#client.call("POST", this.#path("signals"), { body }); }
  answer(message = {}) { return new Answer(this.#client, this, { id: "m-" + random(), role: "assistant", ...message }); }
  follow(options) { return this.#client.follow({ ...options, space: this.space, session: this.id }); }

  // Both write twice. The first write gives the time by the node's clock, which also dates the answers.
  async takeOver(by = this.#client.actor, { answer = "" } = {}) {
    const id = random();
    const { updated_at: from } = await this.patch({ takeovers: { [id]: { by, ...(answer && { answer }) } } });
    return this.#listHandoff(true, await this.patch({ takeovers: { [id]: { from } } }));
  }

  async handBack(by = this.#client.actor) {
    const document = await this.document({ missing: "mark" });
    const open = takeovers(document).filter(({ until }) => !until);
    if (!open.length) return this.#listHandoff(false, document);
    const set = (fields) => this.patch({ takeovers: Object.fromEntries(open.map(({ id }) => [id, fields])) });
    return this.#listHandoff(false, await set({ until: (await set({ back_by: by })).updated_at }));
  }

  // The takeover, hand-back or reply is stored, so the caller must not repeat it. serve repairs the labels.
  #notListed(error) { console.warn(`causeway: the waiting list was not updated for session ${this.id}: ${error.message}`); }

  async #listHandoff(waits, document) {
    return await this.setWaiting("handoff", waits, document).catch((error) => this.#notListed(error)) ?? document;
  }

  async setWaiting(reason, waits, document = undefined) {
    if (!["handoff", "approval", "failed"].includes(reason)) throw new RangeError(`reason is ${reason}, want handoff, approval or failed`);
    const label = `waiting.${reason}`, before = document ?? await this.document({ missing: "mark" });
    if (!waits && before.labels[label] !== "yes") return before;
    const query = waits ? "" : `?seen=${encodeURIComponent(before.version)}`; // the node keeps the label if the customer has written since
    try {
      return await this.#client.call("PATCH", this.#path("labels") + query, { body: { [label]: waits ? "yes" : null }, key: random() });
    } catch (error) {
      if (![403, 404, 405, 413].includes(error.status) || error.code?.startsWith("session_")) throw error;
      if (!warned.has(error.code)) console.warn(`causeway: the node refuses the label ${label}, so the waiting list is not kept: ${error.message}`);
      warned.add(error.code);
      return before;
    }
  }

  async reply(content) {
    if (!content) throw new TypeError("the reply is empty");
    const message = await this.append({ role: "assistant", content, metadata: { human: true } });
    try {
      const document = await this.document({ missing: "mark" }), answered = unanswered(document).map(({ question }) => [question, null]);
      if (answered.length) await this.patch({ causeway_unanswered: Object.fromEntries(answered) });
      const replied = { ...document, version: message.version ?? document.version }; // a question behind the reply goes on waiting
      for (const reason of ["failed", "handoff"]) await this.setWaiting(reason, false, replied);
    } catch (error) {
      this.#notListed(error);
    }
    return message;
  }

  async askAgain(...questions) {
    const document = await this.document({ missing: "mark" });
    for (const id of questions) await this.#client.call("GET", `${this.#path("messages", id)}?missing=mark`); // throws for a wrong id
    const ids = questions.length ? questions : unanswered(document).map(({ question }) => question);
    const retries = ids.filter((id) => !retrying(document.context.causeway_unanswered?.[id])).map((id) => [id, { retry: random() }]);
    return retries.length ? this.patch({ causeway_unanswered: Object.fromEntries(retries) }) : document;
  }
}
