// causeway.js: a client of causeway for browsers and for Node 20 and later.
//
// It is given several nodes and uses one; when that fails it goes on at the next. Writes wait in a queue until a node has
// acknowledged them, in their order, also while no node can be reached and over a reload of the page. Each carries one
// idempotency key for all attempts, so it takes effect once. Who follows a session gets each change once, whichever nodes
// bring them. The types are in causeway.d.ts; the calls and their bodies in docs/reference/http.md.

const FIRST_PAUSE = 100; // ms, before all nodes are tried a second time; it doubles up to
const LONGEST_PAUSE = 10_000;
const ANSWER = 15_000; // ms that a node may take for an answer
const SLOWEST = 16; // bytes of a body for each ms that is granted beside that
const BEAT = 7_000; // ms between signs of life of a WebSocket
const SILENCE = 45_000; // ms without a sign of life of an event stream; the node gives one every 20 s
const UNREAD = 1_000; // events that wait for a slow reader before the connection is given up
const FILE_PART = 1 << 20; // bytes of a file that are sent at a time
const MOST_WORDS = 4_096; // UTF-16 units said at a time
const LONG_SINCE = 2_000; // of a version, that goes into a body: proxies take addresses of 8,000 or less
const AT_FAULT = [400, 405, 406, 413, 414, 415, 431]; // by who stands before a node: it will say the same again
const ROUNDS = 9; // after which its other refusals count too: a quarter of a minute
const ELSEWHERE = "space_elsewhere"; // the node's region does not serve the space

// Problems that another node may not have; behind those that tell less.
const LOCAL = ["space_not_found", ELSEWHERE, "session_not_found", "message_not_found", "text_not_found", "unknown_parent",
  "base_unknown", "tool_call_unknown", "tool_claim_unknown", "version_away", "record_damaged", "internal"];

/** A node's refusal. Go by its code. */
export class Problem extends Error {
  status;
  code;
  title;

  constructor(body, status = body.status) {
    super(body.detail ? `${body.title}: ${body.detail}` : body.title);
    Object.assign(this, body, { name: "Problem", status });
  }
}

/** No node could answer; the same may succeed later. */
export class Unavailable extends Error {
  after;
  problem;

  constructor(cause, after = 0, problem = undefined) {
    super(`no node can answer: ${cause?.message ?? cause}`, { cause });
    Object.assign(this, { name: "Unavailable", after, problem }); // after so many ms a node may take it
  }
}

/** An append is stored, but the conversation could not be read after it. */
export class ViewFailed extends Error {
  constructor(cause) {
    super(`the messages are stored, but the conversation could not be read: ${cause?.message ?? cause}`, { cause });
    this.name = "ViewFailed";
  }
}

export class Client extends EventTarget {
  space;
  actor;
  historyBytes;
  #nodes;
  #current = 0; // of #nodes
  #failed = new Set(); // nodes that failed since one answered
  #met = false; // a node has answered
  #queue;
  #answers = new Map(); // by write: who waits for the answer
  #sending = false;
  #blocked;
  #tokenErrors = new WeakSet(); // what the token function has thrown
  #resting = new Set(); // functions that end a pause
  #closed = new AbortController();
  /** @type {any} */ #token;
  #clusters = new Map(); // by node

  constructor({ nodes, space = "default", actor = "", token = "", storage = pageStorage(), queue = "causeway", most = 1000,
    historyBytes = 64 << 20 }) {
    super();
    this.#token = token;
    this.#nodes = [nodes].flat().map((node) => new URL(node).href.replace(/\/$/, ""));
    if (!this.#nodes.length) throw new TypeError("nodes is empty");
    if (!(historyBytes >= 0)) throw new RangeError(`historyBytes is ${historyBytes}, want 0 or more`);
    Object.assign(this, { space, actor, historyBytes });
    this.#queue = new Queue(storage, queue + ":", most, this.#nodes);
    const signs = { online: globalThis, visibilitychange: globalThis.document };
    for (const event in signs) {
      signs[event]?.addEventListener?.(event, () => this.retry(), { signal: this.#closed.signal });
    }
    this.#send();
  }

  /** URL of the node in use. */
  get node() { return this.#nodes[this.#current]; }

  /** Whether the nodes could be reached when it was last tried. */
  get connected() { return this.#met && this.#failed.size < this.#nodes.length; }

  /** Writes that no node has acknowledged yet, the oldest first. */
  get waiting() {
    return this.#queue.writes.map((write) => ({ ...write, body: write.body && JSON.parse(write.body) }));
  }

  /** Why the oldest waiting write did not get through at its last attempt. */
  get blocked() { return this.#blocked; }

  session(id, { space = this.space, open = undefined } = {}) { return new Session(this, space, id, open); }

  /** Ends pauses between attempts. Browsers do it when they are online or seen again. */
  retry() { for (const end of [...this.#resting]) end(); }

  /** Stops sending and following. What waits is kept in the storage; without one, those writes fail. */
  close() {
    this.#closed.abort(new Error("the client was closed"));
    this.#abandon();
  }

  /** Fails the writes that nobody will send. A program that does not wait for them is not ended by that. */
  #abandon() {
    if (!this.#closed.signal.aborted || this.#queue.kept) return;
    for (const { promise, reject } of this.#answers.values()) {
      promise.catch(() => {});
      reject(this.#closed.signal.reason);
    }
    this.#answers.clear();
  }

  status() { return this.call("GET", "/v1/status"); }

  search(query, { space = this.space, signal = undefined, ...fields } = {}) {
    const request = { body: { ...fields, query }, signal };
    return this.call("POST", `/v1/spaces/${encodeURIComponent(space)}/search`, request);
  }

  eraseLabel(label, { space = this.space, ...options } = {}) {
    const request = { body: { label }, key: random(), ...options };
    return this.call("POST", `/v1/spaces/${encodeURIComponent(space)}/erasures`, request);
  }

  eraseLabelEverywhere(label, options = {}) {
    const request = { body: { label }, key: random(), ...options };
    return this.call("POST", "/v1/erasures", request);
  }

  waitingSessions({ limit = undefined, ...options } = {}) {
    return this.call("GET", "/v1/waiting" + (limit === undefined ? "" : `?limit=${limit}`), options);
  }

  /** One call, made at one node after another until one can answer it. */
  async call(method, path, { body = undefined, ...rest } = {}) {
    return this.#round({ method, path, body: body && JSON.stringify(body), actor: this.actor, ...rest });
  }

  /** Makes a write as soon as a node takes it, behind those that wait. */
  write(write) {
    const answer = deferred();
    try {
      const body = write.body && JSON.stringify(write.body);
      const whole = { key: random(), actor: this.actor, ...write, body, nodes: this.#nodes };
      this.#queue.add(whole);
      this.#answers.set(whole, answer);
    } catch (error) {
      return Promise.reject(error);
    }
    this.#tell();
    this.#send();
    this.#abandon();
    return answer.promise;
  }

  async #send() {
    if (this.#sending) return;
    this.#sending = true;
    for (let tries = 0; this.#queue.writes.length && !this.#closed.signal.aborted;) {
      const write = this.#queue.writes[0];
      try {
        this.#settle(write, "resolve", await this.#round(write));
        tries = 0;
      } catch (error) {
        const held = error.code === ELSEWHERE;
        if (held) {
          write.nodes = this.#nodes; // those that it was made for have sent it away, and this client may have more
          this.dispatchEvent(new CustomEvent("held", { detail: { write, problem: error } }));
        }
        if (held || error instanceof Unavailable) {
          this.#blocked = this.#explain(held ? error : error.cause);
          this.#tell();
          await this.#rest(tries++, error.after);
        } else if (!this.#closed.signal.aborted) this.#settle(write, "reject", error);
      }
    }
    this.#sending = false;
  }

  #explain(error) {
    if (this.#tokenErrors.has(error) || error.code === "token_invalid" || error instanceof Problem && error.status === 401) {
      return { reason: "token", message: `no valid token: ${error.message}`, error };
    }
    if (error instanceof Problem) return { reason: "node", message: error.message, error };
    return { reason: "unreachable", message: `cannot reach ${this.#nodes.join(" or ")}: ${networkFault(error)}`, error };
  }

  #settle(write, how, result) {
    this.#blocked = undefined;
    this.#queue.remove(write);
    this.#answers.get(write)?.[how](result);
    this.#answers.delete(write);
    if (how === "reject") this.dispatchEvent(new CustomEvent("refused", { detail: { write, problem: result } }));
    this.#tell();
  }

  async #round(call) {
    checkPath(call.path);
    let cause, clearest, after = 0, refusals = 0, oversized = 0;
    const all = [...this.#nodes.slice(this.#current), ...this.#nodes.slice(0, this.#current)];
    const nodes = call.nodes ? all.filter((node) => call.nodes.includes(node)) : all; // a write goes to those it was made for
    for (const node of nodes) {
      try {
        const answer = await this.#at(node, call);
        this.#heard();
        return answer;
      } catch (error) {
        this.#closed.signal.throwIfAborted();
        call.signal?.throwIfAborted();
        const limited = error.status === 429;
        if (this.#final(error)) {
          this.#heard();
          throw error;
        }
        if (LOCAL.includes(error.code)) {
          refusals++;
          if (LOCAL.indexOf(error.code) > LOCAL.indexOf(clearest?.code)) clearest = error;
        } else if (!limited) this.#leave(node);
        if (error.status === 413 && ++oversized === nodes.length) throw error; // a proxy before each node: no later try passes
        [cause, after] = [error, Math.max(after, error.after ?? 0)];
        if (limited) break; // other nodes are not there to get round it
      }
    }
    throw refusals === nodes.length ? clearest : new Unavailable(cause, after, clearest);
  }

  /** Whether every node would refuse the same, at any time. Who gives tokens may give a better one. */
  #final({ status, code }) {
    return !!code && status < 500 && status !== 429 && !LOCAL.includes(code) && !(status === 401 && this.#token);
  }

  async #readToken() {
    try {
      return String(await (typeof this.#token === "function" ? this.#token() : this.#token) || "").trim();
    } catch (thrown) {
      const error = thrown instanceof Object ? thrown : new Error(thrown);
      this.#tokenErrors.add(error);
      throw error;
    }
  }

  /** What shows a node who asks. One of another cluster than the token's gets neither that nor a write. */
  async #pass(node, signal) {
    const token = await this.#readToken();
    if (!token) return "";
    const clusters = clustersOf(token);
    if (!clusters.includes(this.#clusters.get(node))) {
      const { cluster } = await (await fetch(node + "/v1/identity", { signal })).json();
      if (!clusters.includes(cluster)) {
        const why = clusters.length ? `${node} does not belong to ${clusters}` : "what was given is no token";
        throw Object.assign(new Error(why), { code: "token_invalid" });
      }
      this.#clusters.set(node, cluster);
    }
    checked(bearer(token));
    return token;
  }

  /** Makes a call at one node. Opens its session there first if it may; to open one that is there is to read it. */
  async #at(node, call) {
    try {
      return await this.#ask(node, call);
    } catch (error) {
      if (error.code === "session_exists" && call.type === "open") {
        return this.#ask(node, { method: "GET", path: `${call.path}/${encodeURIComponent(call.session)}?missing=mark` });
      }
      if (error.code !== "session_not_found" || !call.open) throw error;
    }
    try {
      const [key, body] = ["open " + (printable(call.session) ? call.session : encodeURIComponent(call.session)), JSON.stringify({ ...call.open, id: call.session })];
      await this.#ask(node, { ...call, method: "POST", path: sessionsPath(call.space), key, body, brief: false });
    } catch (error) { // somebody else has opened it since
      if (error.code !== "session_exists" && error.code !== "idempotency_key_reused") throw error;
    }
    return this.#ask(node, call);
  }

  /**
   * @param {string} node
   * @param {any} call
   */
  async #ask(node, { method, path, body, key, actor, durability, version, signal, brief, view, seen, onAnswer }) {
    const limit = AbortSignal.timeout(ANSWER + Math.ceil((body?.length ?? 0) / SLOWEST));
    const stop = AbortSignal.any([limit, this.#closed.signal, signal].filter(Boolean));
    const headers = { ...bearer(await this.#pass(node, stop)), "Content-Type": body && "application/json", "Idempotency-Key": key,
      "Causeway-Actor": actor && bytes(actor), "Causeway-Durability": durability, "If-Match": version, "Causeway-Version": seen };
    for (const name in headers) if (!headers[name]) delete headers[name];
    const query = brief ? "?brief=true" + (view ? "&" + view : "") : "";
    const response = await fetch(node + path + query, { method, headers: checked(headers), body, signal: stop });
    onAnswer?.({ node, behind: response.headers.has("Causeway-Behind") });
    if (brief && response.ok && response.headers.has("Causeway-Version")) {
      const text = await response.text(); // nodes of earlier versions send the echo all the same
      const said = view && text ? JSON.parse(text) : {}; // an echo has an id, and may have a member "view" of its own
      return { version: response.headers.get("Causeway-Version"), ...(said.view && !said.id && { view: said.view }) };
    }
    const answer = await (response.status === 413 ? response.json().catch(() => ({})) : response.json());
    // Each write that a node has made has a version, except for a repeated claim and an erasure in all spaces.
    if (response.ok && (!key || answer.version || answer.writes?.[0]?.version || answer.claim || answer.not_covered !== undefined)) return answer;
    throw refusal(answer, response.status, retryAfter(response));
  }

  /** Makes a request about a file at a node; the answer may be no JSON. */
  async #file(node, method, path, { body = undefined, headers = {}, signal = undefined } = {}) {
    const stop = AbortSignal.any([this.#closed.signal, signal].filter(Boolean));
    const response = await fetch(node + path, { method, body, signal: stop, headers: { ...headers, ...bearer(await this.#pass(node, stop)) } });
    // A node of an earlier version that is stopping answers 200 and nothing else; a guest network answers with a page.
    const proof = response.headers.get({ GET: "Content-Type", POST: "Location" }[method] ?? "Upload-Offset");
    if (response.ok && proof && !proof.startsWith("text/html")) return response;
    const said = await response.json().catch(() => ({ code: response.status === 404 && "upload_not_found", title: "no such upload" }));
    throw refusal(said, response.status, retryAfter(response));
  }

  /** Tries something at one node after another until it is done, or refused for good. */
  async #insist(signal, attempt) {
    const wrong = new Set();
    for (let tries = 0; ; tries++) {
      const node = this.node;
      try {
        const done = await attempt(node);
        this.#heard();
        return done;
      } catch (error) {
        this.#closed.signal.throwIfAborted();
        signal?.throwIfAborted();
        if (this.#final(error) && error.code !== "upload_not_found") throw error;
        if (this.#passOver(node, error, wrong)) continue;
        if (error.code !== "file_away") this.#leave(node);
        const another = this.node !== node && !this.#failed.has(this.node) && error.status !== 429; // need not wait for this node
        await this.#rest(Math.max(tries - this.#nodes.length, 0), another ? 0 : error.after, signal);
      }
    }
  }

  /** Stores a Blob at path; goes on where it was after a lost connection, and anew at another node. */
  async upload(path, blob, { signal = undefined, progress = undefined } = {}) {
    checkPath(path);
    const tus = { "Tus-Resumable": "1.0.0" };
    let begun; // { node, at } of the upload
    return this.#insist(signal, async (node) => {
      const ask = (method, at, options) => this.#file(node, method, at, { signal, ...options });
      let answer = begun?.node === node && await ask("HEAD", begun.at, { headers: tus }).catch((error) => {
        if (error.status === 404) return null; // it was removed
        throw error;
      });
      if (!answer) {
        answer = await ask("POST", path, { headers: { ...tus, "Upload-Length": String(blob.size) } });
        begun = { node, at: answer.headers.get("Location") };
      }
      for (let held = Number(answer.headers.get("Upload-Offset")); !answer.headers.get("Causeway-File"); ) {
        const headers = { ...tus, "Upload-Offset": String(held), "Content-Type": "application/offset+octet-stream" };
        answer = await ask("PATCH", begun.at, { headers, body: blob.slice(held, held + FILE_PART) });
        held = Number(answer.headers.get("Upload-Offset"));
        progress?.(held / Math.max(blob.size, 1));
      }
      return answer.headers.get("Causeway-File");
    });
  }

  /** Reads a file; one that has not come from another site yet is waited for. */
  async download(path, { signal = undefined } = {}) {
    checkPath(path);
    return this.#insist(signal, async (node) => (await this.#file(node, "GET", path, { signal })).blob());
  }

  async *follow({ space = this.space, session = undefined, since = "", signals = true, signal = undefined } = {}) {
    checkPath(followedPath(space, session));
    const stop = AbortSignal.any([this.#closed.signal, signal].filter(Boolean));
    const repeats = new Repeats(), wrong = new Set();
    for (let tries = 0, barred = 0; !stop.aborted;) {
      const [node, said] = [this.node, new Said()];
      let lost = true;
      try {
        const token = await this.#pass(node, AbortSignal.any([stop, AbortSignal.timeout(ANSWER)]));
        for await (const event of listen(node, { space, session, since, signals }, stop, token)) {
          if (event.type === "problem") throw event.problem;
          if (event.type === "open") this.#heard();
          barred = 0;
          if (event.type === "caught_up") wrong.clear();
          if (event.type === "caught_up") tries = 0;
          if (event.type === "change") [since, event.change] = [event.change.version, repeats.mark(event.change)];
          lost = said.take(event);
          if (!lost) break; // words are missing: the node tells them to those who come
          if (event.type !== "open") yield event;
        }
      } catch (error) {
        if (this.#passOver(node, error, wrong)) lost = false;
        barred = onTheWay(error) ? barred + 1 : 0;
        if (this.#final(error) || barred && AT_FAULT.includes(error.status) || barred >= ROUNDS * this.#nodes.length) throw error;
      }
      yield* said.over();
      if (stop.aborted) return;
      if (lost) this.#leave(node);
      if (++tries > this.#nodes.length) await this.#rest(tries - this.#nodes.length, 0, stop);
    }
  }

  #heard() {
    this.#met = true;
    this.#failed.clear();
    this.#tell();
  }

  /** Goes on to the next node if this one is of the wrong region. wrong has those in a row; when that is all, it throws. */
  #passOver(node, error, wrong) {
    if (error.code !== ELSEWHERE) {
      wrong.clear();
      return false;
    }
    wrong.add(node);
    if (this.#nodes.every((one) => wrong.has(one))) throw error;
    this.#failed.delete(node);
    if (node === this.node) this.#current = (this.#current + 1) % this.#nodes.length;
    return true;
  }

  #leave(node) {
    this.#failed.add(node);
    if (node === this.node) this.#current = (this.#current + 1) % this.#nodes.length;
    if (this.#failed.size === this.#nodes.length) this.#current = 0; // the nearest is as good as any
    this.#tell();
  }

  #told = "";
  #tell() {
    const writes = this.#queue.writes; // changes come and go at its ends
    const state = [this.connected && this.node, writes.length, writes[0]?.key, this.#blocked?.message].join();
    if (state === this.#told) return;
    this.#told = state;
    this.dispatchEvent(new Event("change"));
  }

  /** Pauses, the longer the more tries there were, until somebody ends it. */
  #rest(tries, after = 0, stop = this.#closed.signal) {
    const bound = Math.min(FIRST_PAUSE * 2 ** tries, LONGEST_PAUSE);
    return new Promise((resolve) => {
      const end = () => {
        clearTimeout(timer);
        stop.removeEventListener("abort", end);
        this.#resting.delete(end);
        resolve();
      };
      const timer = setTimeout(end, Math.max(after, bound * (0.5 + Math.random() / 2)));
      stop.addEventListener("abort", end);
      this.#resting.add(end);
    });
  }
}

const hasPlaceholder = (value) =>
  value === "[causeway: this content has not arrived yet]" || typeof value === "object" && Object.values(value ?? {}).some(hasPlaceholder);

export const incomplete = (item) => Boolean(item.missing_files?.length) && hasPlaceholder(item);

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

  document({ missing = undefined } = {}) { return this.#client.call("GET", this.#path() + (missing ? `?missing=${missing}` : "")); }
  messages(query = {}) { return this.#client.call("GET", `${this.#path("messages")}?${new URLSearchParams({ missing: "mark", ...query })}`); }

  forModel(api, query = {}) { return this.messages({ view: "model", for: api, ...query }); }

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
    const answer = await this.append(message, { ...options, brief: true, view });
    try {
      return answer.view ?? await this.#client.call("GET", `${this.#path("messages")}?${view}`, { seen: answer.version });
    } catch (error) {
      throw new ViewFailed(error);
    }
  }

  editMessage(id, body, options) { return this.#write("edit", "PATCH", this.#path("messages", id), body, options); }
  message(id) { return this.#client.call("GET", this.#path("messages", id)); }
  redact(id, options) { return this.#write("redact", "DELETE", this.#path("messages", id), undefined, options); }
  move(to, options) { return this.#write("move", "POST", this.#path("transitions"), { to }, options); }
  patch(context, options) { return this.#write("patch", "PATCH", this.#path("context"), context, options); }
  label(labels, options) { return this.#write("patch", "PATCH", this.#path("labels"), labels, options); }
  clear() { return this.#client.call("POST", this.#path("clear"), { key: random() }); }
  compact(replaces, messages, options) { return this.#write("append", "POST", this.#path("compact"), { replaces, messages }, options); }
  erase() { return this.#client.call("DELETE", this.#path(), { key: random() }); }
  adjust(ops, options) { return this.#write("adjust", "POST", this.#path("context", "ops"), { ops }, options); }

  /** Stores a file, and gives the part of a message's content that names it. */
  async putFile(blob, { name = blob.name ?? "", ...options } = {}) {
    const file_id = await this.#client.upload(this.#path("files"), blob, options);
    return { type: /** @type {const} */ ("file"), file: { file_id, filename: name, media_type: blob.type, size: blob.size } };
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

  signal(body) { return this.#client.call("POST", this.#path("signals"), { body }); }
  answer(message = {}) { return new Answer(this, { id: "m-" + random(), role: "assistant", ...message }); }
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
    if ((before.labels[label] === "yes") === waits) return before; // another write would restart the waiting time
    try {
      return await this.#client.call("PATCH", this.#path("labels"), { body: { [label]: waits ? "yes" : null }, key: random() });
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
      for (const reason of ["failed", "handoff"]) await this.setWaiting(reason, false, document);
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

const warned = new Set(); // codes of the refusals that are logged only once
const isText = (value) => typeof value === "string" && value !== "";
const retrying = (mark) => isText(mark?.retry) && mark.retry !== mark.tried;

export function unanswered({ context }) {
  return Object.entries(Array.isArray(context?.causeway_unanswered) ? {} : context?.causeway_unanswered ?? {}).filter(([, mark]) => isText(mark?.reason))
    .sort(([a], [b]) => (a < b ? -1 : 1)).map(([question, mark]) => ({ question, reason: mark.reason, retrying: retrying(mark) }));
}

/** The takeovers of a session, oldest first. Any client can write to the context, so malformed entries are left out. */
function takeovers({ context }) {
  const time = (text) => typeof text === "string" && /^\d{4}-.+T.+Z$/.test(text) && Date.parse(text);
  return Object.entries(Array.isArray(context?.takeovers) ? {} : context?.takeovers ?? {})
    .filter(([, one]) => typeof one?.by === "string" && time(one.from) && (one.until === undefined || time(one.until)))
    .map(([id, one]) => ({ ...one, id })).sort((a, b) => time(a.from) - time(b.from));
}

const madeBy = (takeover, answer) => Boolean(answer) && takeover.answer === answer;

export function takenOver(document, { except = "" } = {}) {
  return takeovers(document).findLast((one) => !one.until && !madeBy(one, except));
}

export function missedTakeover(message, document) {
  const { id, role, metadata, redacted, at } = message;
  const during = ({ from, until }) => Date.parse(from) < Date.parse(at) && (!until || Date.parse(at) < Date.parse(until));
  return role === "assistant" && !redacted && metadata?.human !== true && takeovers(document).some((one) => during(one) && !madeBy(one, id));
}

/** A message in the making, whose words are heard while they are written. */
class Answer {
  #session;
  #message;
  #text = "";
  #told = 0; // UTF-16 units of #text
  #at = 0; // the same in code points
  #telling = false;
  #quiet = Promise.resolve(); // when no words are under way
  #done = false;

  constructor(session, message) { [this.#session, this.#message] = [session, message]; }

  get id() { return this.#message.id; }

  write(words) {
    this.#text += words;
    if (!this.#telling) this.#quiet = this.#tell();
  }

  stop() {
    this.#done = true;
    return this.#quiet;
  }

  done(options) {
    this.#done = true;
    return this.#session.append({ ...this.#message, content: this.#text }, options);
  }

  /** Says what was not said yet; what comes meanwhile goes together. */
  async #tell() {
    this.#telling = true;
    while (!this.#done) {
      const next = this.#text.slice(this.#told, this.#told + MOST_WORDS);
      const delta = next.replace(/[\uD800-\uDBFF]$/, ""); // no half characters
      if (!delta) break;
      try {
        await this.#session.signal({ stream: this.id, at: this.#at, delta });
        this.#told += delta.length;
        this.#at += length(delta);
      } catch (error) {
        const moved = error.code === "stream_moved" && this.#at > 0;
        this.#told = this.#at = 0; // another node has not heard the beginning
        if (!moved) break; // the next words bring these too, and the message has all
      }
    }
    this.#telling = false;
  }
}

/** Writes in their order, and a copy of each in the storage. */
class Queue {
  #storage;
  #prefix;
  #most;
  writes = [];

  /** Takes what waits for one of the nodes. What was kept for others stays where it is. */
  constructor(storage, prefix, most, nodes) {
    [this.#storage, this.#prefix, this.#most] = [storage, prefix, most];
    const names = Array.from({ length: storage?.length ?? 0 }, (_, i) => storage.key(i));
    for (const name of names.filter((name) => name.startsWith(prefix)).sort()) {
      const write = { nodes, ...JSON.parse(storage.getItem(name)) }; // those of earlier versions name none
      if (write.nodes.some((node) => nodes.includes(node))) this.writes.push(write);
    }
  }

  /** Whether the writes outlast the client. */
  get kept() { return !!this.#storage; }

  #name(write) { return this.#prefix + String(write.at).padStart(15, "0") + ":" + write.key; }

  add(write) {
    if (this.writes.length >= this.#most) throw new RangeError(`${this.#most} writes wait already`);
    write.at = Math.max(Date.now(), (this.writes.at(-1)?.at ?? 0) + 1);
    this.#storage?.setItem(this.#name(write), JSON.stringify(write));
    this.writes.push(write);
  }

  remove(write) {
    this.writes.splice(this.writes.indexOf(write), 1);
    this.#storage?.removeItem(this.#name(write));
  }
}

/** Finds the retried writes that a follower gets again after it has moved to a node that lacks the first try. */
class Repeats {
  #told = new Map(); // the last 1,024 changes that had a key, oldest first

  /** Returns the change, or one of the type "repeat" if its write was seen before as another op. */
  mark(change) {
    const { type, session, op, version, at, origin, key } = change;
    const name = JSON.stringify([session, key, type, change.message?.id]);
    const first = this.#told.get(name);
    if (first && first.origin !== origin) return { type: "repeat", session, op, version, at, origin, repeats: first.op };
    if (type === "erase" || type === "expire" || type === "clear") { // keys may be used again from here on
      for (const [old, write] of this.#told) if (write.session === session) this.#told.delete(old);
    } else if (key) {
      this.#told.set(name, { session, op, origin });
      if (this.#told.size > 1024) this.#told.delete(this.#told.keys().next().value);
    }
    return change;
  }
}

/** What is being said in a session, as far as one connection told. */
class Said {
  #held = new Map();

  /** Gives words of a stream the text before them. It returns false if that is not here. */
  take({ type, change, signal }) {
    if (change?.message) this.#held.delete("stream " + change.message.id);
    if (type !== "signal") return true;
    const name = signal.stream ? "stream " + signal.stream : `${signal.kind} of ${signal.from}`;
    if (signal.ended) this.#held.delete(name);
    else if (signal.stream) {
      const before = signal.at ? this.#held.get(name) : { text: "", length: 0 };
      if (before?.length !== signal.at) return false;
      signal.text = before.text + signal.delta;
      this.#held.set(name, { signal, text: signal.text, length: before.length + length(signal.delta) });
    } else if (signal.ttl) this.#held.set(name, { signal });
    return true;
  }

  /** Ends everything: nobody will tell when it is over. */
  *over() {
    for (const { signal } of this.#held.values()) yield { type: "signal", signal: { ...signal, ended: true } };
  }
}

/** Follows at one node until the connection ends. Where no WebSocket gets through, events may, or say why not. */
async function* listen(node, what, stop, token) {
  const way = { open: false, barred: !globalThis.WebSocket, token };
  if (!way.barred) yield* socket(node, what, stop, way);
  if (way.barred && !stop.aborted) yield* eventStream(node, what, stop, token);
}

async function* socket(node, what, stop, way) {
  const ws = new WebSocket(node.replace(/^http/, "ws") + "/v1/stream", way.token ? ["causeway", "causeway.token." + way.token] : []);
  let [messages, ended, asked, wake] = [[], false, false, () => {}];
  const end = () => { ended = true; wake(); };
  const timer = setInterval(() => {
    if (asked) end(); // it has said nothing since
    else if (ws.readyState === WebSocket.OPEN) ws.send('{"type":"ping"}');
    asked = true;
  }, BEAT);
  ws.onopen = () => {
    way.open = true;
    ws.send(JSON.stringify({ type: "subscribe", ref: "follow", wait: "5m", ...what }));
  };
  ws.onclose = ws.onerror = () => {
    way.barred = !way.open;
    end();
  };
  ws.onmessage = ({ data }) => {
    asked = false;
    if (!ended && messages.push(JSON.parse(data)) > UNREAD) end();
    wake();
  };
  stop.addEventListener("abort", end);
  try {
    while (messages.length || !ended) {
      const taken = messages;
      messages = [];
      for (const { type, ref, problem, status, ...rest } of taken) {
        if (stop.aborted) return;
        if (type === "error") yield { type: "problem", problem: refusal(problem, status) };
        else if (type !== "ack") yield { type, ...rest };
        else if (ref) yield { type: "open" };
      }
      if (!messages.length && !ended) await new Promise((resolve) => { wake = () => resolve(); });
    }
  } finally {
    clearInterval(timer);
    stop.removeEventListener("abort", end);
    ws.onopen = ws.onclose = ws.onerror = ws.onmessage = null;
    ws.close();
  }
}

/** The same as Server-Sent Events. */
async function* eventStream(node, { space, session, since, signals }, stop, token) {
  const silent = new AbortController();
  let timer;
  const heard = () => { clearTimeout(timer); timer = setTimeout(() => silent.abort(), SILENCE); };
  const path = followedPath(space, session);
  const query = { wait: "5m", ...(session && { signals }) };
  const ask = (options, more) => fetch(`${node}${path}/events?${new URLSearchParams({ ...query, ...more })}`,
    { signal: AbortSignal.any([stop, silent.signal]), ...options, headers: { ...bearer(token), ...options.headers } });
  try {
    heard();
    const long = since.length > LONG_SINCE;
    const headers = { "Content-Type": "application/json" };
    let response = await (long ? ask({ method: "POST", headers, body: JSON.stringify({ since }) }) : ask({}, { since }));
    if (long && response.status === 405) response = await ask({}, { since }); // a node of an earlier version
    if (!response.ok) throw refusal(await response.json().catch(() => ({})), response.status);
    yield { type: "open" };
    // Not by for await: leaving that would throw if the connection has just failed.
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = "";
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      heard();
      const blocks = (rest + part.value).split("\n\n");
      rest = blocks.pop();
      for (const block of blocks) {
        const { event, data } = Object.fromEntries(block.split("\n").map((line) => line.split(/: (.*)/s, 2)));
        if (event === "caught_up") yield { type: event, ...JSON.parse(data) };
        else if (event === "problem") yield { type: event, problem: refusal(JSON.parse(data)) };
        else if (event) yield { type: event, [event]: JSON.parse(data) };
      }
    }
  } finally {
    clearTimeout(timer);
    silent.abort();
  }
}

/** Makes edits of a text, whose places count code points. */
export function applyEdits(text, edits) {
  let points = [...text];
  for (const { pos, del = 0, ins = "" } of edits) {
    points = [...points.slice(0, pos), ...ins, ...points.slice(pos + del)];
  }
  return points.join("");
}

/** Says why a request got no answer of a node. Node gives a cause; browsers hide it from the page. */
function networkFault({ name, message, cause }) {
  if (name === "TimeoutError") return "no answer in time";
  if (name === "SyntaxError") return "something answers that is not a node";
  if (name !== "TypeError") return message;
  return cause?.message || cause?.code || "the node or the network is down, the certificate is not trusted, or allow_origins lacks this page";
}

/** Whether something refused that stands between here and a node. */
function onTheWay({ code, status }) {
  return !code && status >= 400 && status < 500 && status !== 408 && status !== 429;
}

/** Makes an error of a refusal; what has no code comes from somebody on the way to the node. */
function refusal(body, status, after = 0) {
  if (!body.code) return Object.assign(new Error(`answer ${status} of something that is no node`), { status });
  return Object.assign(new Problem(body, status), { after: after * 1000 });
}

/** Refuses headers that fetch cannot send. Its own error would look like a node that is away, and be tried for ever. */
function checked(headers) {
  const bad = Object.keys(headers).find((name) => /[^\t -~\x80-\xFF]/.test(headers[name]));
  if (!bad) return headers;
  throw new Problem({ status: 400, code: "bad_header", title: "request header is not valid", detail: bad });
}

/** Refuses a segment that is empty, "." or "..". fetch or a proxy resolves it, and the call would act on something else. */
function checkPath(address) {
  const [path] = address.split("?");
  if (path === "/" || !/\/(\.|%2e){0,2}(\/|$)/i.test(path)) return;
  throw new Problem({ status: 422, code: "bad_name", title: "not a valid name", detail: `a name in ${path} is empty, "." or ".."` });
}

/** For which clusters a token is; none if it cannot be read. */
function clustersOf(token) {
  try {
    return [JSON.parse(atob(token.split(".")[1].replace(/-/g, "+").replace(/_/g, "/"))).aud ?? []].flat();
  } catch {
    return [];
  }
}

const bearer = (token) => (token ? { Authorization: "Bearer " + token } : {});
const spacePath = (space) => `/v1/spaces/${encodeURIComponent(space)}`;
const sessionsPath = (space) => `${spacePath(space)}/sessions`;
const followedPath = (space, session) => (session ? `${sessionsPath(space)}/${encodeURIComponent(session)}` : spacePath(space));
const printable = (text) => /^[ -~]*[!-~]$/.test(text); // as a key must be
const length = (text) => [...text].length; // in code points

/** Seconds after which something may be tried again, of a number of them or a date; a proxy may say anything. */
function retryAfter(response) {
  const said = response.headers.get("Retry-After") ?? "";
  return Math.max(Number(said) || (Date.parse(said) - Date.now()) / 1000 || 0, 0);
}

/** Text as headers carry it. */
const bytes = (text) => String.fromCharCode(...new TextEncoder().encode(text));

/** 128 random bits; crypto.randomUUID is missing in pages that came over plain HTTP. */
function random() {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (b) => b.toString(16).padStart(2, "0")).join("");
}

function deferred() {
  const parts = {};
  parts.promise = new Promise((resolve, reject) => Object.assign(parts, { resolve, reject }));
  return parts;
}

/** What the page may keep; nothing if it is no page or may not. */
function pageStorage() {
  try {
    return globalThis.document && globalThis.localStorage;
  } catch {
    return undefined;
  }
}
