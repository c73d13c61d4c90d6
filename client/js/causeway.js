// Code generated from src by "UPDATE=1 go test ./client/js -run Bundle". DO NOT EDIT.
// The client of causeway for browsers and Node, as one module without imports. Its types are in causeway.d.ts.

// actions.js
var ACTIONS = {
  actor_not_allowed: "give_up",
  already_decided: "give_up",
  approval_differs: "give_up",
  approval_ended: "give_up",
  approval_not_found: "ask_others",
  approval_refused: "give_up",
  approval_waits: "give_up",
  bad_header: "give_up",
  bad_name: "give_up",
  bad_query: "give_up",
  bad_version: "give_up",
  base_too_old: "give_up",
  base_unknown: "ask_others",
  batch_too_large: "give_up",
  body_too_large: "give_up",
  checksum_mismatch: "give_up",
  counter_overflow: "give_up",
  cross_origin: "ask_others",
  disk_reserve: "ask_others",
  edit_outside_text: "give_up",
  file_away: "failover",
  file_damaged: "ask_others",
  file_not_found: "ask_others",
  file_too_large: "give_up",
  full_backup_needed: "give_up",
  hash_mismatch: "give_up",
  headers_too_large: "give_up",
  history_away: "failover",
  idempotency_key_reused: "give_up",
  illegal_transition: "give_up",
  internal: "ask_others",
  invalid_body: "give_up",
  invalid_utf8: "give_up",
  malformed_json: "give_up",
  memory_reserve: "failover",
  memory_share: "retry",
  message_exists: "give_up",
  message_not_found: "ask_others",
  message_redacted: "give_up",
  message_too_large: "give_up",
  method_not_allowed: "give_up",
  no_arbiter: "failover",
  node_needed: "give_up",
  node_not_found: "give_up",
  node_revoked: "ask_others",
  not_acceptable: "give_up",
  not_found: "give_up",
  not_ready: "failover",
  nothing_to_undo: "give_up",
  nul_in_name: "give_up",
  overloaded: "failover",
  rate_limited: "retry",
  read_only: "failover",
  record_damaged: "ask_others",
  role_not_allowed: "give_up",
  scope_missing: "give_up",
  session_away: "failover",
  session_ended: "give_up",
  session_erased: "give_up",
  session_exists: "give_up",
  session_expired: "give_up",
  session_not_found: "ask_others",
  space_away: "failover",
  space_elsewhere: "ask_others",
  space_not_allowed: "ask_others",
  space_not_found: "ask_others",
  stream_ended: "give_up",
  stream_moved: "give_up",
  text_full: "give_up",
  text_not_found: "ask_others",
  token_expired: "token",
  token_invalid: "token",
  token_needed: "token",
  token_revoked: "token",
  too_deep: "give_up",
  too_large: "give_up",
  too_many_files: "give_up",
  too_many_sessions: "give_up",
  too_many_signals: "retry",
  too_slow: "retry",
  tool_call_answered: "give_up",
  tool_call_unknown: "ask_others",
  tool_claim_unknown: "ask_others",
  tool_claimed: "give_up",
  tool_done: "give_up",
  tus_version: "give_up",
  unavailable: "failover",
  unknown_field: "give_up",
  unknown_parent: "ask_others",
  unsupported_media_type: "give_up",
  upgrade_required: "give_up",
  upload_broken: "give_up",
  upload_moved: "give_up",
  upload_not_found: "give_up",
  upload_size: "give_up",
  version_away: "ask_others",
  version_moved: "give_up",
  would_cause_outage: "give_up",
  wrong_host: "ask_others",
  wrong_kind: "give_up"
};
var BY_STATUS = {
  401: "token",
  408: "retry",
  429: "retry",
  502: "failover",
  503: "failover",
  504: "failover"
};
var BLAMES_WRITE = /* @__PURE__ */ new Set([
  "actor_not_allowed",
  "already_decided",
  "approval_differs",
  "approval_ended",
  "approval_not_found",
  "approval_refused",
  "approval_waits",
  "bad_header",
  "bad_name",
  "bad_query",
  "bad_version",
  "base_too_old",
  "base_unknown",
  "batch_too_large",
  "body_too_large",
  "counter_overflow",
  "edit_outside_text",
  "file_not_found",
  "file_too_large",
  "full_backup_needed",
  "hash_mismatch",
  "idempotency_key_reused",
  "illegal_transition",
  "invalid_body",
  "invalid_utf8",
  "malformed_json",
  "message_exists",
  "message_not_found",
  "message_redacted",
  "message_too_large",
  "method_not_allowed",
  "node_needed",
  "node_not_found",
  "not_found",
  "nothing_to_undo",
  "nul_in_name",
  "role_not_allowed",
  "scope_missing",
  "session_ended",
  "session_erased",
  "session_exists",
  "session_expired",
  "session_not_found",
  "stream_ended",
  "stream_moved",
  "text_full",
  "text_not_found",
  "too_deep",
  "too_large",
  "too_many_files",
  "too_many_sessions",
  "tool_call_answered",
  "tool_call_unknown",
  "tool_claim_unknown",
  "tool_claimed",
  "tool_done",
  "unknown_field",
  "unknown_parent",
  "unsupported_media_type",
  "upload_moved",
  "upload_not_found",
  "upload_size",
  "version_moved",
  "would_cause_outage",
  "wrong_kind"
]);

// src/errors.js
var ELSEWHERE = "space_elsewhere";
var Problem = class extends Error {
  status;
  code;
  title;
  constructor(body, status = body.status) {
    super(body.detail ? `${body.title}: ${body.detail}` : body.title);
    Object.assign(this, body, { name: "Problem", status });
  }
};
var Unavailable = class extends Error {
  after;
  problem;
  /** @type {string | undefined} */
  code;
  constructor(cause, after = 0, problem = void 0) {
    super(`no node can answer: ${cause?.message ?? cause}`, { cause });
    Object.assign(this, { name: "Unavailable", after, problem });
  }
};
var ViewFailed = class extends Error {
  constructor(cause) {
    super(`the messages are stored, but the conversation could not be read: ${cause?.message ?? cause}`, { cause });
    this.name = "ViewFailed";
  }
};
var NotDurable = class extends Error {
  answer;
  key;
  fallback;
  repeat;
  constructor({ durability, key }, answer, repeat) {
    const { fallback } = answer.spaces?.find(({ degraded }) => degraded) ?? answer;
    super(`the write is stored, but has not reached the level ${durability}${fallback ? ` (${fallback})` : ""}`);
    Object.assign(this, { name: "NotDurable", answer, key, fallback, repeat });
  }
};
function keepNotDurable(error) {
  if (error instanceof NotDurable) return error;
  throw error;
}
var tokenErrors = /* @__PURE__ */ new WeakSet();
function actionFor(error) {
  if (tokenErrors.has(error)) return "token";
  if (Object.hasOwn(ACTIONS, error.code)) return ACTIONS[error.code];
  return error.status ? BY_STATUS[error.status] ?? "ask_others" : "failover";
}
var isRefusal = (error) => error instanceof Problem || error.status === 413;
var blamesWrite = (error) => error instanceof Problem ? BLAMES_WRITE.has(error.code) : error.status === 413;
function clearer(a, b) {
  const rank = (error) => {
    if (error.status >= 500) return 4;
    if (blamesWrite(error)) return error.code === "session_not_found" ? 2 : 3;
    return error.code === ELSEWHERE ? 1 : 0;
  };
  return a && rank(a) >= rank(b) ? a : b;
}
function refusal(body, status, seconds = 0) {
  const after = seconds * 1e3;
  if (body?.code && typeof body.code === "string") return Object.assign(new Problem(body, status), { after });
  return Object.assign(new Error(`answer ${status} of something that is not a node`), { status, after });
}
function explain(error, nodes) {
  if (actionFor(error) === "token") return { reason: "token", message: `no valid token: ${error.message}`, error };
  if (error instanceof Problem) return { reason: "node", message: error.message, error };
  return { reason: "unreachable", message: `cannot reach ${nodes.join(" or ")}: ${networkFault(error)}`, error };
}
function networkFault({ name, message, cause }) {
  if (name === "TimeoutError") return "no answer in time";
  if (name === "SyntaxError") return "something answers that is not a node";
  if (name !== "TypeError") return message;
  return cause?.message || cause?.code || "the node or the network is down, the certificate is not trusted, or allow_origins lacks this page";
}
async function guarded(callback) {
  try {
    await callback();
  } catch (error) {
    if (globalThis.reportError) reportError(error);
    else console.error("causeway: a callback failed:", error);
  }
}

// src/age.js
var LEAST_AGE = 20;
var EARLIEST_DATE = Date.UTC(2026, 0);
var LONGEST_VERSION = 2e3;
function monotonicOf(date) {
  const waited = date < EARLIEST_DATE ? 0 : Math.max(0, Date.now() - date);
  return performance.now() - waited;
}
function ageHeaders(age) {
  const now = performance.now();
  if (!age || !(now - age.made >= LEAST_AGE)) return {};
  const named = age.version && age.version.length <= LONGEST_VERSION ? `; version=${age.version}` : "";
  return { "Causeway-Age": `${Math.floor(now - age.made)}; tried=${Math.floor(now - age.tried)}${named}`, Accept: "application/vnd.causeway.aged+json" };
}

// src/time.js
var FIRST_PAUSE = 100;
var LONGEST_PAUSE = 1e4;
var LONGEST_TIMER = 2 ** 31 - 1;
var ENDED = new DOMException("the work has ended", "AbortError");
var backoff = (tries, atLeast = 0) => Math.max(atLeast, Math.min(FIRST_PAUSE * 2 ** tries, LONGEST_PAUSE) * (0.5 + Math.random() / 2));
function checkTimeout(timeout) {
  if (timeout === void 0 || typeof timeout === "number" && timeout >= 0) return;
  throw new RangeError(`timeout is ${timeout}, want 0 or more milliseconds`);
}
function onAbort(signal, callback) {
  if (signal.aborted) callback();
  else signal.addEventListener("abort", callback, { once: true });
  return () => signal.removeEventListener("abort", callback);
}
function until(promise, signal) {
  return new Promise((resolve, reject) => {
    const cancel = onAbort(signal, () => reject(signal.reason));
    Promise.resolve(promise).then(resolve, reject).finally(cancel);
  });
}
function every(ms, signal, work) {
  const timer = setInterval(work, ms);
  timer.unref?.();
  onAbort(signal, () => clearInterval(timer));
}
var Scope = class {
  #controller = new AbortController();
  signal = this.#controller.signal;
  #cancels;
  #timer;
  #limit;
  #deadline;
  /** @param {(AbortSignal | undefined)[]} parents @param {number} limit in ms */
  constructor(parents, limit = Infinity) {
    this.#limit = limit;
    this.#cancels = parents.filter(Boolean).map((parent) => onAbort(parent, () => this.#controller.abort(parent.reason)));
    this.#expireIn(limit);
  }
  /** The ms until the deadline. */
  get left() {
    return this.#deadline - performance.now();
  }
  /** Moves the deadline, but never further ahead than it was at the start. @param {number} ms */
  extend(ms) {
    this.#expireIn(Math.min(this.left + ms, this.#limit));
  }
  /** @param {number} ms */
  #expireIn(ms) {
    clearTimeout(this.#timer);
    this.#deadline = performance.now() + ms;
    if (ms > LONGEST_TIMER) return;
    this.#timer = setTimeout(() => this.#controller.abort(new DOMException("no answer in time", "TimeoutError")), Math.max(ms, 0));
  }
  end() {
    this.#release();
    this.#controller.abort(ENDED);
  }
  #release() {
    clearTimeout(this.#timer);
    for (const cancel of this.#cancels) cancel();
  }
  /** Runs work, and then frees the timer and the parents. @type {<T>(work: (scope: Scope) => Promise<T>) => Promise<T>} */
  async run(work) {
    try {
      return await work(this);
    } finally {
      this.#release();
    }
  }
};

// src/http.js
var ANSWER = 15e3;
var SLOWEST = 16;
var Http = class {
  #token;
  #clusters = /* @__PURE__ */ new Map();
  // by node
  /** @param {import("../causeway.js").ClientOptions["token"]} token */
  constructor(token) {
    this.#token = token;
  }
  get hasToken() {
    return Boolean(this.#token);
  }
  /** Whether a later request may have another token. */
  get renews() {
    return typeof this.#token === "function";
  }
  /** @param {AbortSignal} signal */
  async #readToken(signal) {
    try {
      return String((typeof this.#token === "function" ? await until(this.#token(), signal) : await this.#token) || "").trim();
    } catch (thrown) {
      const error = thrown instanceof Object ? thrown : new Error(thrown);
      tokenErrors.add(error);
      throw error;
    }
  }
  /**
   * Returns the token. A node of another cluster than the token's gets neither the token nor a write. The token of an
   * identity provider has an issuer and names no cluster, so each node gets that token.
   * @param {string} node
   * @param {AbortSignal} signal
   */
  async tokenFor(node, signal) {
    const token = await this.#readToken(signal);
    if (!token) return "";
    const { iss, aud } = claimsOf(token), clusters = [aud ?? []].flat();
    const fits = (cluster) => iss ? Boolean(cluster) : clusters.includes(cluster);
    if (!fits(this.#clusters.get(node))) {
      const cluster = await identify(node, signal);
      if (!fits(cluster)) {
        const why = clusters.length ? `${node} does not belong to ${clusters}` : "what was given is no token";
        throw Object.assign(new Error(why), { code: "token_invalid" });
      }
      this.#clusters.set(node, cluster);
    }
    checked(bearer(token));
    return token;
  }
  /**
   * Makes a request and reads the whole answer. Each byte that arrives extends the deadline by 1 ms.
   * @param {Attempt} attempt
   * @param {{ method: string, path: string, headers?: Record<string, string>, body?: any }} request
   * @returns {Promise<{ response: Response, parts: Uint8Array<ArrayBuffer>[] }>}
   */
  #request({ node, signal, limit }, { method, path, headers, body }) {
    const granted = limit + pollTime(path) + (body?.size ?? body?.length ?? 0) / SLOWEST;
    return new Scope([signal], granted).run(async (scope) => {
      const all = checked({ ...headers, ...bearer(await this.tokenFor(node, scope.signal)) });
      const response = await fetch(node + path, { method, headers: all, body, signal: scope.signal });
      const reader = response.body?.getReader(), parts = [];
      while (reader) {
        const { done, value } = await until(reader.read(), scope.signal);
        if (done) break;
        parts.push(value);
        scope.extend(value.length);
      }
      return { response, parts };
    });
  }
  /**
   * Makes a call whose answer is JSON.
   * @param {Attempt} attempt
   * @param {any} call
   * @returns {Promise<{ answer: any, version: string | null, shown: string | null, behind: boolean, notDurable: boolean }>}
   */
  async json(attempt, { method, path, body, key, actor, durability, version: expected, brief, view, seen, after, age, reviver, passive }) {
    const headers = {
      "Content-Type": body && "application/json",
      ...ageHeaders(age),
      "Idempotency-Key": key,
      "Causeway-Actor": actor && bytes(actor),
      "Causeway-Durability": durability,
      "If-Match": expected,
      "Causeway-Version": seen,
      "Causeway-After": after,
      "Causeway-Visit": passive && "none"
    };
    for (const name in headers) if (!headers[name]) delete headers[name];
    const query = brief ? "?brief=true" + (view ? "&" + view : "") : "";
    const { response, parts } = await this.#request(attempt, { method, path: path + query, headers, body });
    const version = response.headers.get("Causeway-Version"), behind = response.headers.has("Causeway-Behind");
    const answer = parse(parts, reviver);
    const shown2 = response.headers.get("Causeway-After");
    const facts = { version, shown: shown2, behind, notDurable: lacksLevel(durability, response.status === 202 && version, answer) };
    if (brief && response.ok && version) return { answer: { version, ...view && answer?.view && { view: answer.view } }, ...facts };
    if (response.ok && answer !== void 0 && (!key || acknowledges(answer))) return { answer, ...facts };
    throw refusal(answer, response.status, retryAfter(response));
  }
  /**
   * Makes a request about a file.
   * @param {Attempt} attempt
   * @param {{ method: string, path: string, headers?: Record<string, string>, body?: Blob }} request
   */
  async file(attempt, request) {
    const { response, parts } = await this.#request(attempt, request);
    const proof = response.headers.get({ GET: "Content-Type", POST: "Location" }[request.method] ?? "Upload-Offset");
    if (response.ok && proof && !proof.startsWith("text/html")) return { headers: response.headers, parts };
    throw refusal(parse(parts), response.status, retryAfter(response));
  }
};
async function identify(node, signal) {
  const response = await fetch(node + "/v1/identity", { signal });
  const answer = parse([new Uint8Array(await response.arrayBuffer())]);
  if (response.ok && (answer?.cluster || answer?.node)) return answer.cluster;
  throw refusal(answer, response.status, retryAfter(response));
}
var acknowledges = (answer) => Boolean(answer?.version || answer?.writes?.[0]?.version || answer?.claim) || answer?.not_covered !== void 0;
function lacksLevel(level, degraded, answer) {
  if (!level || level === "local") return false;
  return degraded ? answer?.durability !== level : Boolean(answer?.spaces?.some((space) => space.degraded));
}
function parse(parts, reviver) {
  const decoder = new TextDecoder();
  try {
    return JSON.parse(parts.map((part) => decoder.decode(part, { stream: true })).join(""), reviver);
  } catch {
    return void 0;
  }
}
function pollTime(path) {
  const wait = new URLSearchParams(path.split("?")[1]).get("wait") ?? "";
  const units = { ms: 1, s: 1e3, m: 6e4, h: 36e5 };
  return [...wait.matchAll(/([\d.]+)(ms|s|m|h)/g)].reduce((sum, [, count, unit]) => sum + Number(count) * units[unit], 0);
}
function checked(headers) {
  const bad = Object.keys(headers).find((name) => /[^\t -~\x80-\xFF]/.test(headers[name]));
  if (!bad) return headers;
  throw new Problem({ status: 400, code: "bad_header", title: "request header is not valid", detail: bad });
}
function claimsOf(token) {
  try {
    return JSON.parse(atob(token.split(".")[1].replace(/-/g, "+").replace(/_/g, "/"))) ?? {};
  } catch {
    return {};
  }
}
var bearer = (token) => token ? { Authorization: "Bearer " + token } : {};
function retryAfter(response) {
  const said = response.headers.get("Retry-After") ?? "";
  return Math.max(Number(said) || (Date.parse(said) - Date.now()) / 1e3 || 0, 0);
}
var bytes = (text) => String.fromCharCode(...new TextEncoder().encode(text));

// src/paths.js
var spacePath = (space) => `/v1/spaces/${encodeURIComponent(space)}`;
var sessionsPath = (space) => `${spacePath(space)}/sessions`;
var sessionPath = (space, session) => `${sessionsPath(space)}/${encodeURIComponent(session)}`;
var followedPath = (space, session) => session ? sessionPath(space, session) : spacePath(space);
function subjectOf({ path, space, session }) {
  return session ? sessionPath(space, session) : path.match(/^\/v1\/spaces\/[^/]+\/sessions\/[^/?]+/)?.[0] ?? "";
}
function checkPath(address) {
  const [path] = address.split("?");
  if (path === "/" || !/\/(\.|%2e){0,2}(\/|$)/i.test(path)) return;
  throw new Problem({ status: 422, code: "bad_name", title: "not a valid name", detail: `a name in ${path} is empty, "." or ".."` });
}
function random() {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (b) => b.toString(16).padStart(2, "0")).join("");
}
var queryOf = (parameters) => `?${new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== void 0))}`;

// src/failover.js
var DOUBTED = 6;
var PATIENCE = 3e4;
var BRIEFLY = 1e3;
var LONGEST_PAUSE2 = 2e3;
async function round({ nodes, http }, call, budget, ask) {
  checkPath(call.path);
  const order = nodes.inOrder().filter((node) => call.nodes?.includes(node) ?? true);
  const { signal } = budget, waitsForCore = call.durability && call.durability !== "local";
  let denied;
  let away, clearest, after = 0;
  for (const [index, node] of order.entries()) {
    const attempt = { node, signal, limit: Math.min(ANSWER, budget.left / (waitsForCore ? 1 : order.length - index)) };
    try {
      const answer = await ask(attempt).catch((error) => {
        if (error.status === 401 && http.renews) return ask(attempt);
        throw error;
      });
      nodes.heard();
      return answer;
    } catch (error) {
      nodes.closed.throwIfAborted();
      call.signal?.throwIfAborted();
      const action = nodes.failed(node, error);
      if (action === "give_up") throw error;
      if (action === "token" && !tokenErrors.has(error)) denied = denied?.code === "token_expired" ? denied : error;
      else if (action === "ask_others" && isRefusal(error)) clearest = clearer(clearest, error);
      else away = error;
      after = Math.max(after, error.after ?? 0);
      if (action === "retry" || tokenErrors.has(error)) throw new Unavailable(error, after);
      if (signal.aborted) break;
    }
  }
  if (away) throw new Unavailable(away, after, clearest);
  if (clearest && denied?.code !== "token_expired") {
    nodes.heard();
    throw clearest;
  }
  if (denied && !http.hasToken) throw denied;
  throw Object.assign(new Unavailable(denied), { code: denied?.code, renews: http.renews });
}
function worthRetrying(error, rounds, elapsed, timeout) {
  if (!(error instanceof Unavailable) || error.code || elapsed >= (timeout ?? PATIENCE)) return false;
  const inBrowser = globalThis.document || globalThis.WorkerGlobalScope;
  return error.problem || inBrowser && timeout === void 0 ? rounds < 2 && elapsed < BRIEFLY : true;
}
async function retry({ nodes }, { path, timeout, signal }, again, makeRound) {
  checkTimeout(timeout);
  const start = performance.now();
  return new Scope([nodes.closed, signal], (timeout || Infinity) + pollTime(path)).run(async (scope) => {
    for (let rounds = 1; ; rounds++) {
      try {
        return await makeRound(scope);
      } catch (error) {
        const pause = Math.max(Math.min(backoff(rounds - 1), LONGEST_PAUSE2), error.after ?? 0);
        if (scope.signal.aborted || !again(error, rounds, performance.now() - start + pause, timeout)) throw error;
        await nodes.pause(pause, scope.signal);
      }
    }
  });
}

// src/nodes.js
var RETURN = 3e4;
var Nodes = class {
  all;
  closed;
  #current = 0;
  // index in all
  #failed = /* @__PURE__ */ new Set();
  // nodes that failed since one answered
  #met = false;
  // a node has answered
  #changed;
  /** @type {Scope | undefined} lasts while another node than the first is in use */
  #detour;
  #woken = new AbortController();
  /** @param {string[]} all @param {AbortSignal} closed @param {() => void} changed */
  constructor(all, closed, changed) {
    this.all = [...new Set(all)];
    this.closed = closed;
    this.#changed = changed;
  }
  get current() {
    return this.all[this.#current];
  }
  get connected() {
    return this.#met && this.#failed.size < this.all.length;
  }
  /** Aborts when the client returns to its first node. */
  get returned() {
    return this.#detour?.signal;
  }
  inOrder() {
    return [...this.all.slice(this.#current), ...this.all.slice(0, this.#current)];
  }
  heard() {
    this.#met = true;
    this.#failed.clear();
    this.#changed();
  }
  /** Notes the error of an attempt, and returns the action for it. @param {string} node @param {any} error */
  failed(node, error) {
    const action = actionFor(error);
    if (action === "give_up") this.heard();
    else if (action === "failover" || action === "ask_others" && !isRefusal(error)) this.leave(node);
    else if (action === "token" && node === this.current && this.#current > 0) this.#use(this.#current + 1);
    return action;
  }
  /** @param {string} node */
  leave(node) {
    this.#failed.add(node);
    if (this.#failed.size === this.all.length) this.#use(0);
    else if (node === this.current) this.#use(this.#current + 1);
  }
  /** @param {number} index */
  #use(index) {
    this.#current = index % this.all.length;
    if (this.#current === 0) {
      this.#detour?.end();
      this.#detour = void 0;
    } else if (!this.#detour) {
      this.#detour = new Scope([this.closed]);
      every(RETURN, this.returned, () => this.#tryFirst());
    }
    this.#changed();
  }
  /** Asks the first node in the background, so that no call waits for a node that is still frozen. */
  async #tryFirst() {
    const probe = new Scope([this.returned], ANSWER).run(({ signal }) => identify(this.all[0], signal));
    if (await probe.then(() => true, () => false)) this.#use(0);
  }
  /** Pauses until the time is over, the signal aborts or wake is called. @param {number} ms @param {AbortSignal} signal */
  pause(ms, signal = this.closed) {
    return new Scope([signal, this.#woken.signal], ms).run((scope) => new Promise((resolve) => {
      onAbort(scope.signal, () => resolve(void 0));
    }));
  }
  wake() {
    this.#woken.abort();
    this.#woken = new AbortController();
  }
};

// src/recent.js
var MOST = 1e4;
var Recent = class extends Map {
  /** @param {string} key @param {any} value */
  set(key, value) {
    this.delete(key);
    if (this.size >= MOST) this.delete(this.keys().next().value);
    return super.set(key, value);
  }
};

// src/opener.js
var Opener = class {
  #labelled = new Recent();
  // by session: the labels that need no check, as JSON
  /** @param {string} subject */
  forget(subject) {
    this.#labelled.delete(subject);
  }
  /** Makes a call at one node. @param {any} call @param {Ask} ask */
  async make(call, ask) {
    if (call.type === "open") {
      return ask(call).catch((error) => {
        if (error.code !== "session_exists") throw error;
        return addLabels(call, JSON.parse(call.body).labels, ask);
      });
    }
    try {
      if (!call.version) await this.#label(call, ask);
      return await ask(call);
    } catch (error) {
      if (error.code !== "session_not_found" || !call.open) throw error;
    }
    await this.#open(call, ask);
    return ask(call);
  }
  /** @param {any} call @param {Ask} ask */
  async #open(call, ask) {
    const { space, session: id, open } = call;
    const key = "open " + (/^[ -~]*[!-~]$/.test(id) ? id : encodeURIComponent(id));
    try {
      await ask({ ...call, method: "POST", path: sessionsPath(space), key, body: JSON.stringify({ ...open, id }), brief: false });
      if (open.labels) this.#labelled.set(subjectOf(call), JSON.stringify(open.labels));
    } catch (error) {
      if (error.code !== "session_exists" && error.code !== "idempotency_key_reused") throw error;
      await this.#label(call, ask);
    }
  }
  /** @param {any} call @param {Ask} ask */
  async #label(call, ask) {
    const labels = call.open?.labels ?? {}, subject = subjectOf(call), text = JSON.stringify(labels);
    if (text === "{}" || this.#labelled.get(subject) === text) return;
    await addLabels(call, labels, ask).catch((error) => warn(call, error));
    this.#labelled.set(subject, text);
  }
};
async function addLabels(call, labels, ask) {
  const path = subjectOf(call), { actor, durability, age } = call, names = Object.keys(labels ?? {});
  const read = () => ask({ method: "GET", path: `${path}?missing=mark` });
  if (!names.length) return read();
  try {
    return await ask({ method: "POST", path: `${path}/labels`, body: JSON.stringify(labels), key: random(), actor, durability, age });
  } catch (error) {
    if (!refusesLabels(error)) throw error;
    const document = await read();
    if (!names.every((name) => Object.hasOwn(document.labels ?? {}, name))) warn(call, error);
    return document;
  }
}
var refusesLabels = (error) => blamesWrite(error) && error.code !== "session_not_found" && error.status !== 410;
function warn({ session }, error) {
  if (!refusesLabels(error)) throw error;
  console.warn(`causeway: labels were not added to session ${session}, so an erasure by label may miss it: ${error.message}`);
}

// src/sightings.js
var MOST_OF_NODE = 8;
var Sightings = class {
  #bySession = new Recent();
  /** Returns the sightings of a session, oldest first. @param {string} subject @returns {Sighting[]} */
  of(subject) {
    return this.#bySession.get(subject) ?? [];
  }
  /** Returns the value of Causeway-After for a write at a node. @param {string} subject @param {string} node */
  header(subject, node) {
    return [...new Set(this.of(subject).filter((one) => one.node !== node).map(({ version }) => version))].join(", ");
  }
  /**
   * Adds the version of an answer. That version covers what the node had shown before the request.
   * @param {string} subject
   * @param {string} node
   * @param {string} version
   * @param {Sighting[]} before
   */
  noteAnswer(subject, node, version, before) {
    this.#replace(subject, (old) => old.node === node && before.includes(old), [{ node, version, source: "answer" }]);
  }
  /** Adds the position of a follower. @param {string} subject @param {string} node @param {string} version */
  noteChange(subject, node, version) {
    this.#replace(subject, (old) => old.node === node && old.source === "follower", [{ node, version, source: "follower" }]);
  }
  /** Adds what another worker has seen, in place of what the workers had passed on before. @param {string} subject @param {Sighting[]} passed */
  adopt(subject, passed) {
    this.#replace(subject, (old) => old.source === "worker", passed.map(({ node, version }) => ({ node, version, source: "worker" })));
  }
  /** @param {string} subject @param {(old: Sighting) => boolean} covered @param {Sighting[]} added */
  #replace(subject, covered, added) {
    const kept = this.of(subject).filter((old) => !covered(old));
    for (const one of added) {
      const ofNode = kept.filter(({ node }) => node === one.node);
      if (ofNode.some(({ version }) => version === one.version)) continue;
      if (ofNode.length === MOST_OF_NODE) kept.splice(kept.indexOf(ofNode[0]), 1);
      kept.push(one);
    }
    this.#bySession.set(subject, kept);
  }
};

// src/calls.js
var Calls = class {
  nodes;
  http;
  sightings = new Sightings();
  #opener = new Opener();
  #written = new Recent();
  // by session: { node, version, waivedUntil } of the last write
  /** @param {import("./nodes.js").Nodes} nodes @param {import("./http.js").Http} http */
  constructor(nodes, http) {
    this.nodes = nodes;
    this.http = http;
  }
  /** Makes a call, and by default retries it if it is a GET or has an idempotency key. @param {any} call */
  make(call) {
    const repeatable = call.retries ?? (call.method === "GET" || call.key);
    const now = performance.now(), dated = call.key ? { age: { made: now, tried: now }, ...call } : call;
    return retry(this, call, repeatable ? worthRetrying : () => false, (budget) => this.round(dated, budget));
  }
  /**
   * Asks each node once. If no node in reach has the session's last write, work goes on without that write for a while.
   * @param {any} call
   * @param {import("./failover.js").Budget} budget
   */
  async round(call, budget) {
    const subject = subjectOf(call), last = this.#written.get(subject), reads = call.method === "GET";
    const waivable = reads || call.open || call.type === "open";
    const needed = last && !(waivable && performance.now() < last.waivedUntil);
    let lagging = false;
    let lacking;
    const ask = async (attempt, request) => {
      const { node } = attempt, own = needed && !request.seen && node !== last.node;
      const sighted = this.sightings.of(subject), after = request.method === "GET" ? "" : this.sightings.header(subject, node);
      try {
        const { answer, version, shown: shown2, behind, notDurable } = await this.http.json(attempt, { ...request, after, ...own && { seen: last.version } });
        if (subject && shown2) this.sightings.noteAnswer(subject, node, shown2, sighted);
        lacking = notDurable && request;
        if (own && behind && reads) throw Object.assign(new Error(`${node} lacks this client's last write`), { code: "session_away" });
        if (subject && version && request.method !== "GET") this.#written.set(subject, { node, version, waivedUntil: 0 });
        request.onAnswer?.({ node, behind });
        return answer;
      } catch (error) {
        lagging ||= own && (error.code === "session_away" || error.code === "version_away");
        throw error;
      }
    };
    try {
      const answer = await round(this, call, budget, (attempt) => this.#opener.make(call, (request) => ask(attempt, request)));
      if (!lacking) return answer;
      throw new NotDurable(lacking, answer, (options) => this.make({ ...lacking, signal: void 0, ...options }));
    } catch (error) {
      if (!lagging || !waivable || !(error instanceof Unavailable)) throw error;
      last.waivedUntil = performance.now() + RETURN;
      return this.round(call, budget);
    }
  }
  /** Returns what other workers need to go on with a session. @param {string} subject */
  lastWrite(subject) {
    const last = this.#written.get(subject);
    return last && { ...last, sightings: this.sightings.of(subject) };
  }
  /**
   * Takes another worker's write for the session's last one.
   * @param {string} subject
   * @param {{ node?: string, version?: string, sightings?: import("./sightings.js").Sighting[] }} [last]
   */
  adopt(subject, last) {
    if (last?.sightings) this.sightings.adopt(subject, last.sightings);
    if (!last?.version || last.version === this.#written.get(subject)?.version) return;
    this.#written.set(subject, { node: last.node, version: last.version, waivedUntil: 0 });
  }
  /** Notes that a session was erased, so that a new session of that name gets its labels. @param {string} subject */
  erased(subject) {
    this.#opener.forget(subject);
  }
};

// src/files.js
var FILE_PART = 1 << 20;
var TUS = { "Tus-Resumable": "1.0.0" };
function upload(link, path, blob, options) {
  const locations = /* @__PURE__ */ new Map();
  return transfer(link, path, options, async (attempt) => {
    const ask = async (method, at, headers = {}, body = void 0) => (await link.http.file(attempt, { method, path: at, headers: { ...TUS, ...headers }, body })).headers;
    const { node } = attempt;
    let answer = locations.has(node) && await ask("HEAD", locations.get(node)).catch((error) => {
      if (error.status === 404) return null;
      throw error;
    });
    if (!answer) {
      answer = await ask("POST", path, { "Upload-Length": String(blob.size) });
      locations.set(node, answer.get("Location"));
    }
    for (let held = Number(answer.get("Upload-Offset")); !answer.get("Causeway-File"); ) {
      const headers = { "Upload-Offset": String(held), "Content-Type": "application/offset+octet-stream" };
      answer = await ask("PATCH", locations.get(node), headers, blob.slice(held, held + FILE_PART));
      held = Number(answer.get("Upload-Offset"));
      guarded(() => options.progress?.(held / Math.max(blob.size, 1)));
    }
    return answer.get("Causeway-File");
  });
}
function download(link, path, options) {
  return transfer(link, path, options, async (attempt) => {
    const { headers, parts } = await link.http.file(attempt, { method: "GET", path });
    return new Blob(parts, { type: headers.get("Content-Type") });
  });
}
async function transfer(link, path, { signal, timeout = Infinity }, ask) {
  const passes = (error) => error.status >= 500 || error.code === "session_not_found" || error.code === "upload_not_found";
  const again = (error, rounds, elapsed) => {
    if (elapsed >= timeout) return false;
    if (!(error instanceof Unavailable)) return passes(error);
    if (error.code) return link.http.renews;
    return !error.problem || passes(error.problem) || rounds < DOUBTED;
  };
  const call = { path, signal };
  try {
    return await retry(link, call, again, (scope) => round(link, call, { signal: scope.signal, left: timeout || Infinity }, ask));
  } catch (error) {
    throw error.problem ?? error;
  }
}

// src/streams.js
var BEAT = 7e3;
var SILENCE = 45e3;
var UNREAD = 1e3;
var LONG_SINCE = 2e3;
async function* listen(node, what, stop, token) {
  const way = { open: false, barred: !globalThis.WebSocket, token };
  if (!way.barred) yield* socket(node, what, stop, way);
  if (way.barred && !stop.aborted) yield* eventStream(node, what, stop, token);
}
async function* socket(node, what, stop, way) {
  const ws = new WebSocket(node.replace(/^http/, "ws") + "/v1/stream", way.token ? ["causeway", "causeway.token." + way.token] : []);
  let [messages, ended, asked, wake] = [[], false, false, () => {
  }];
  const end = () => {
    ended = true;
    clearInterval(timer);
    stop.removeEventListener("abort", end);
    ws.onopen = ws.onclose = ws.onerror = null;
    ws.close();
    wake();
  };
  const timer = setInterval(() => {
    if (asked) end();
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
      if (!messages.length && !ended) await new Promise((resolve) => {
        wake = () => resolve(void 0);
      });
    }
  } finally {
    end();
  }
}
async function* eventStream(node, { space, session, since, signals }, stop, token) {
  const silent = new Scope([stop]);
  let timer;
  const heard = () => {
    clearTimeout(timer);
    timer = setTimeout(() => silent.end(), SILENCE);
  };
  onAbort(silent.signal, () => clearTimeout(timer));
  const path = followedPath(space, session);
  const query = { wait: "5m", ...session && { signals } };
  const ask = (options, more) => fetch(
    `${node}${path}/events?${new URLSearchParams({ ...query, ...more })}`,
    { signal: silent.signal, ...options, headers: { ...bearer(token), ...options.headers } }
  );
  try {
    heard();
    const long = since.length > LONG_SINCE;
    const headers = { "Content-Type": "application/json" };
    const response = await (long ? ask({ method: "POST", headers, body: JSON.stringify({ since }) }) : ask({}, { since }));
    if (!response.ok) throw refusal(await response.json().catch(() => ({})), response.status, retryAfter(response));
    yield { type: "open" };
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
    silent.end();
  }
}

// src/text.js
var length = (text) => [...text].length;
function applyEdits(text, edits) {
  let points = [...text];
  for (const { pos, del = 0, ins = "" } of edits) {
    points = [...points.slice(0, pos), ...ins, ...points.slice(pos + del)];
  }
  return points.join("");
}

// src/follow.js
var AT_FAULT = [400, 405, 406, 413, 414, 415, 431];
var ROUNDS = 9;
async function* follow(nodes, http, { since, ...what }, stop, sightings) {
  const repeats = new Repeats();
  const asked = /* @__PURE__ */ new Map();
  for (let tries = 0, barred = 0; !stop.aborted; ) {
    const node = nodes.inOrder().find((one) => !asked.has(one));
    const said = new Said(), connection = new Scope([stop, nodes.returned]);
    let lost = true, after = 0;
    try {
      const token = await new Scope([connection.signal], ANSWER).run(({ signal }) => http.tokenFor(node, signal));
      for await (const event of listen(node, { ...what, since }, connection.signal, token)) {
        if (event.type === "problem") throw event.problem;
        if (event.type === "open") nodes.heard();
        barred = 0;
        if (event.type === "caught_up") {
          asked.clear();
          tries = 0;
        }
        if (event.type === "change") [since, event.change] = [event.change.version, repeats.mark(event.change)];
        if (event.type === "change" && what.session) sightings.noteChange(sessionPath(what.space, what.session), node, since);
        lost = said.take(event);
        if (!lost) break;
        if (event.type !== "open") yield event;
      }
      if (lost && !connection.signal.aborted) nodes.leave(node);
    } catch (error) {
      if (!connection.signal.aborted) {
        const action = nodes.failed(node, error);
        barred = onTheWay(error) ? barred + 1 : 0;
        if (action === "give_up" || barred && AT_FAULT.includes(error.status) || barred >= ROUNDS * nodes.all.length) throw error;
        if (action === "retry") after = error.after;
        else asked.set(node, action === "token" ? !http.renews : forbids(error));
        if (nodes.all.every((one) => asked.get(one))) throw error;
        if (nodes.all.every((one) => asked.has(one))) asked.clear();
      }
    } finally {
      connection.end();
    }
    yield* said.over();
    tries++;
    if (after || tries > nodes.all.length) await nodes.pause(backoff(tries - nodes.all.length, after), stop);
  }
}
var forbids = (error) => error instanceof Problem && error.status !== 404 && error.status < 500;
var onTheWay = (error) => !error.code && error.status >= 400 && error.status < 500 && actionFor(error) !== "retry";
var Repeats = class {
  #told = /* @__PURE__ */ new Map();
  // the last 1,024 changes that had a key, oldest first
  /** Returns the change, or one of the type "repeat" if its write was seen before as another op. */
  mark(change) {
    const { type, session, op, version, at, origin, key } = change;
    const name = JSON.stringify([session, key, type, change.message?.id]);
    const first = this.#told.get(name);
    if (first && first.origin !== origin) return { type: "repeat", session, op, version, at, origin, repeats: first.op };
    if (type === "erase" || type === "expire" || type === "clear") {
      for (const [old, write] of this.#told) if (write.session === session) this.#told.delete(old);
    } else if (key) {
      this.#told.set(name, { session, op, origin });
      if (this.#told.size > 1024) this.#told.delete(this.#told.keys().next().value);
    }
    return change;
  }
};
var Said = class {
  #held = /* @__PURE__ */ new Map();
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
};

// src/handover.js
var TabHandover = class {
  #storage;
  #prefix;
  #hasNext;
  #tab = random();
  /**
   * @param {import("../causeway.js").WriteStorage} storage
   * @param {string} queue its name
   * @param {(subject: string) => boolean} hasNext whether another write waits behind the one that was just sent
   */
  constructor(storage, queue, hasNext) {
    [this.#storage, this.#prefix, this.#hasNext] = [storage, `versions/${queue}`, hasNext];
  }
  /** Returns the record of the session's last write, if another tab has sent that write. @param {string} subject */
  read(subject) {
    const record = JSON.parse(this.#storage.getItem(this.#prefix + subject) ?? "null");
    return record && record.tab !== this.#tab ? record : void 0;
  }
  /** @param {string} subject @param {{ node: string, version: string, sightings: object[] }} last */
  write(subject, { node, version, sightings }) {
    if (this.#hasNext(subject)) this.#storage.setItem(this.#prefix + subject, JSON.stringify({ tab: this.#tab, node, version, sightings }));
    else this.#storage.removeItem(this.#prefix + subject);
  }
};

// src/storage.js
var Entries = class {
  #storage;
  #prefix;
  #damaged = /* @__PURE__ */ new Set();
  // names that were reported
  /** @param {WriteStorage} storage @param {string} prefix */
  constructor(storage, prefix) {
    [this.#storage, this.#prefix] = [storage, prefix];
  }
  /** @param {{ at: number, key: string }} write */
  nameOf({ at, key }) {
    return `${this.#prefix}:${String(at).padStart(15, "0")}:${key}`;
  }
  /** Oldest first. */
  names() {
    const all = Array.from({ length: this.#storage.length }, (_, i) => this.#storage.key(i));
    return all.filter((name) => name?.startsWith(this.#prefix) && /^:\d{15}:/.test(name.slice(this.#prefix.length))).sort();
  }
  /** @param {string} name */
  has(name) {
    return Boolean(this.#storage.getItem(name));
  }
  /** Returns null for an entry that is gone or damaged. @param {string} name */
  read(name) {
    try {
      return JSON.parse(this.#storage.getItem(name));
    } catch (error) {
      if (!this.#damaged.has(name)) console.warn(`causeway: ${name} stays in the storage, because it cannot be read: ${error.name}`);
      this.#damaged.add(name);
      return null;
    }
  }
  /** @param {string} name @param {object} value */
  write(name, value) {
    this.#storage.setItem(name, JSON.stringify(value));
  }
  /** @param {string} name */
  remove(name) {
    this.#storage.removeItem(name);
  }
  /** Keeps the newest entries that fit both bounds. @param {number} count @param {number} bytes */
  trim(count, bytes2 = Infinity) {
    for (const name of this.names().reverse()) {
      const { length: length2 } = new TextEncoder().encode(this.#storage.getItem(name) ?? "");
      if (count > 0 && length2 <= bytes2) {
        count--;
        bytes2 -= length2;
      } else this.remove(name);
    }
  }
};
var MemoryStorage = class {
  #items = /* @__PURE__ */ new Map();
  #names = [];
  // as of the last reading of length
  get length() {
    this.#names = [...this.#items.keys()];
    return this.#names.length;
  }
  /** @param {number} index */
  key(index) {
    return this.#names[index];
  }
  /** @param {string} name */
  getItem(name) {
    return this.#items.get(name) ?? null;
  }
  /** @param {string} name @param {string} value */
  setItem(name, value) {
    this.#items.set(name, value);
  }
  /** @param {string} name */
  removeItem(name) {
    this.#items.delete(name);
  }
};
function tolerant(work) {
  try {
    return work();
  } catch (error) {
    console.warn(`causeway: the storage of waiting writes failed: ${error.message}`);
    return void 0;
  }
}
function pageStorage() {
  try {
    return globalThis.document && globalThis.localStorage;
  } catch {
    return void 0;
  }
}

// src/refused.js
var MOST2 = 100;
var MOST_BYTES = 16 << 20;
var MOST_BYTES_IN_PAGE = 1 << 20;
var Refused = class {
  #entries;
  #bytes;
  /** @param {import("../causeway.js").WriteStorage} storage @param {string} queue */
  constructor(storage, queue) {
    this.#entries = new Entries(storage, `refused/${queue}`);
    this.#bytes = storage === pageStorage() ? MOST_BYTES_IN_PAGE : MOST_BYTES;
  }
  /** @param {any} write @param {any} error */
  add(write, { status, code, title, detail, message }) {
    this.#entries.write(this.#entries.nameOf(write), { write, problem: { status, code, title: title ?? message, detail } });
    this.#entries.trim(MOST2, this.#bytes);
  }
  /** @returns {{ write: any, problem: any }[]} oldest first */
  list() {
    return this.#entries.names().map((name) => this.#entries.read(name)).filter(Boolean).map(({ write, problem }) => ({ write, problem: refusal(problem, problem.status) }));
  }
  /** @param {(write: any) => boolean} matches */
  discard(matches) {
    for (const { write } of this.list()) if (matches(write)) this.#entries.remove(this.#entries.nameOf(write));
  }
};

// src/queue.js
var MOST_MARKS = 100;
var Queue = class {
  /** Whether the writes outlast the client. */
  kept;
  refused;
  /** Counts the writes that came and went. */
  changes = 0;
  #entries;
  #handover;
  // if the client has several nodes
  #marks;
  // of the last clearings and erasures
  #most;
  #nodes;
  #known = /* @__PURE__ */ new Map();
  // by name: the write, or null if it is for other nodes
  #sessions = /* @__PURE__ */ new Map();
  // by subject: the writes, oldest first
  #own = /* @__PURE__ */ new Map();
  // by write that this client took: when, by the monotonic clock
  #counted;
  // writes that count towards most: own ones, and those found at the start
  #latest = 0;
  // of the times of all writes seen
  /**
   * @param {import("../causeway.js").WriteStorage | undefined} storage
   * @param {string} name
   * @param {number} most
   * @param {string[]} nodes
   */
  constructor(storage, name, most, nodes) {
    this.kept = Boolean(storage);
    storage ||= new MemoryStorage();
    this.#entries = new Entries(storage, name);
    this.#marks = new Entries(storage, `cleared/${name}`);
    this.refused = new Refused(storage, name);
    if (this.kept && nodes.length > 1) {
      this.#handover = /** @type {any} */
      storage.handover ?? new TabHandover(storage, name, (subject) => this.#hasSecond(subject));
    }
    this.#most = most;
    this.#nodes = nodes;
    this.refresh();
    this.#counted = new Set(this.writes);
  }
  /** Oldest first. */
  get writes() {
    return [...this.#sessions.values()].flat().sort(byAge);
  }
  get subjects() {
    return [...this.#sessions.keys()];
  }
  /** @param {string} subject @returns {any[]} */
  of(subject) {
    return this.#sessions.get(subject) ?? [];
  }
  /** Finds the writes that other clients have added. It reads only entries with new names. */
  refresh() {
    if (!this.kept) return;
    const unknown = () => this.#entries.names().filter((name) => !this.#known.has(name));
    const newest = unknown().at(-1);
    if (!newest) return;
    for (const name of unknown().filter((one) => one <= newest)) {
      const write = { nodes: this.#nodes, ...this.#entries.read(name) };
      delete write.signal;
      if (write.path && write.nodes.some((node) => this.#nodes.includes(node))) this.#insert(write);
      else if (write.path) this.#known.set(name, null);
    }
  }
  /** Returns a time after that of every waiting write, even if the clock has stepped back. */
  now() {
    tolerant(() => this.refresh());
    this.#latest = Math.max(Date.now(), this.#latest + 1);
    return this.#latest;
  }
  /** @param {any} write @param {string} [version] of the session, as far as the client knows */
  add(write, version) {
    if (this.#counted.size >= this.#most) throw new RangeError(`${this.#most} writes wait already`);
    write.at = this.now();
    write.behindClear = this.of(subjectOf(write)).some((other) => other.clears || other.type === "open");
    if (![...this.of(subjectOf(write)), write].some((one) => one.type === "open")) write.madeFor = version;
    if (this.kept) this.#entries.write(this.#entries.nameOf(write), write);
    this.#own.set(write, performance.now());
    this.#counted.add(write);
    this.#insert(write);
  }
  /**
   * Dates a write. The wall clock can jump, so it serves only for the writes that another client took.
   * @param {any} write
   * @param {number} start of this client's attempts
   * @returns {import("./age.js").Age}
   */
  ageOf(write, start) {
    const bare = write.type === "open" && !JSON.parse(write.body).context;
    const dated = bare ? this.of(subjectOf(write)).at(-1) : write;
    const made = this.#own.get(dated) ?? monotonicOf(dated.at);
    const tried = write.behindClear === false ? made : start;
    return { made, tried, version: write.madeFor };
  }
  /** @param {any} write */
  #insert(write) {
    const subject = subjectOf(write), writes = this.of(subject);
    writes.splice(writes.findLastIndex((other) => byAge(other, write) < 0) + 1, 0, write);
    this.#sessions.set(subject, writes);
    this.#known.set(this.#entries.nameOf(write), write);
    this.#latest = Math.max(this.#latest, write.at);
    this.changes++;
  }
  /** @param {any} write */
  remove(write) {
    const subject = subjectOf(write), name = this.#entries.nameOf(write), rest = this.of(subject).filter((other) => other !== write);
    if (rest.length) this.#sessions.set(subject, rest);
    else this.#sessions.delete(subject);
    this.#own.delete(write);
    this.#counted.delete(write);
    this.changes++;
    tolerant(() => {
      this.#entries.remove(name);
      this.#known.delete(name);
    });
  }
  /** The node and the version of the session's last write, if another worker has sent that write. @param {string} subject */
  handedOver(subject) {
    return tolerant(() => this.#handover?.read(subject));
  }
  /** Passes a write's version to the other workers, unless one of them has finished the write. @param {any} write @param {any} last */
  handOver(write, last) {
    tolerant(() => {
      if (this.#handover && last && this.#entries.has(this.#entries.nameOf(write))) this.#handover.write(subjectOf(write), last);
    });
  }
  /** Whether a write waits behind the session's first one, also a write of another tab. @param {string} subject */
  #hasSecond(subject) {
    if (this.of(subject).length < 2) this.refresh();
    return this.of(subject).length > 1;
  }
  /** Tells the other clients that the session's writes before a time are void. @param {string} subject @param {number} at */
  markCleared(subject, at) {
    if (!this.kept) return;
    this.#marks.write(this.#marks.nameOf({ at, key: random() }), { subject, at });
    this.#marks.trim(MOST_MARKS);
  }
  /**
   * Whether another client has finished the write. The client that took a write repeats it to get the answer. It must not do
   * so after a clearing, because nodes may then refuse the key.
   * @param {any} write
   */
  finished(write) {
    if (!this.kept || this.#entries.has(this.#entries.nameOf(write))) return false;
    if (!this.#own.has(write)) return true;
    return this.#marks.names().map((name) => this.#marks.read(name)).some((mark) => mark?.subject === subjectOf(write) && mark.at > write.at);
  }
};
var byAge = (a, b) => a.at - b.at || (a.key < b.key ? -1 : 1);

// src/gate.js
var AT_ONCE = 64;
var OUTAGE = 3;
var PROBE_GAP = 250;
var Gate = class {
  #nodes;
  #flying = 0;
  #failing = /* @__PURE__ */ new Set();
  // sessions that failed since a write was answered
  #pausing = false;
  /** @type {{ tries: number, admit: (value?: unknown) => void }[]} */
  #waiting = [];
  /** @param {import("./nodes.js").Nodes} nodes */
  constructor(nodes) {
    this.#nodes = nodes;
  }
  /** Waits for a turn. Writes with fewer failed tries go first. @param {number} tries */
  enter(tries) {
    return new Promise((admit) => {
      this.#waiting.splice(this.#waiting.findLastIndex((other) => other.tries <= tries) + 1, 0, { tries, admit });
      this.#admit();
    });
  }
  /** @param {string} subject @param {boolean} failed */
  leave(subject, failed) {
    this.#flying--;
    if (!failed) this.#failing.clear();
    else if (this.#failing.size < OUTAGE) this.#failing.add(subject);
    this.#admit();
  }
  #admit() {
    while (this.#waiting.length && this.#flying < AT_ONCE) {
      if (this.#failing.size >= OUTAGE) {
        if (this.#pausing) return;
        this.#pause();
      }
      this.#flying++;
      this.#waiting.shift().admit();
    }
  }
  async #pause() {
    this.#pausing = true;
    await this.#nodes.pause(PROBE_GAP);
    this.#pausing = false;
    this.#admit();
  }
};

// src/sender.js
var POLL = 1e3;
var CHECK = 36e5;
var CHECK_AGAIN = 6e4;
var NO_VERSION = '""';
var Sender = class {
  #queue;
  #calls;
  #nodes;
  #gate;
  #tell;
  #nextCheck = 0;
  #sending = /* @__PURE__ */ new Set();
  // subjects
  #callers = /* @__PURE__ */ new Map();
  // by write: who waits for the answer
  #blocked = /* @__PURE__ */ new Map();
  // by write, in the order of their first failures
  /**
   * @param {import("./queue.js").Queue} queue
   * @param {import("./calls.js").Calls} calls
   * @param {(event?: string, detail?: object) => void} tell is called after each change
   */
  constructor(queue, calls, tell) {
    this.#queue = queue;
    this.#calls = calls;
    this.#nodes = calls.nodes;
    this.#gate = new Gate(calls.nodes);
    this.#tell = tell;
    this.#sendAll();
    this.#checkCopies();
    every(CHECK_AGAIN, this.#nodes.closed, () => this.#checkCopies());
    if (!queue.kept) return;
    every(POLL, this.#nodes.closed, () => {
      this.#sendAll();
      tolerant(() => queue.refresh());
      tell();
    });
  }
  /** Why a write waits; by default the write that has failed for longest. @param {any} [write] */
  blocked(write) {
    return write ? this.#blocked.get(write) : this.#blocked.values().next().value;
  }
  /**
   * Queues a write, and returns the promise of its answer.
   * @param {any} write
   * @param {{ signal?: AbortSignal, timeout?: number }} options end the waiting, but not the write
   * @returns {Promise<any>}
   */
  take(write, { signal, timeout }) {
    this.#queue.add(write, this.#calls.lastWrite(subjectOf(write))?.version);
    const subject = subjectOf(write), closed = this.#queue.kept ? void 0 : this.#nodes.closed;
    const plain = write.clears && this.#queue.of(subject).length === 1;
    const scope = new Scope([signal, closed], timeout || Infinity);
    const caller = { timeout, plain, promise: void 0 };
    caller.promise = scope.run(() => new Promise((resolve, reject) => Object.assign(caller, { resolve, reject })));
    this.#callers.set(write, caller);
    onAbort(scope.signal, () => {
      const { reason } = scope.signal, timedOut = !signal?.aborted && !closed?.aborted;
      this.#release(write, timedOut ? stillQueued(new Unavailable(this.blocked(this.#queue.of(subject)[0])?.error ?? reason)) : reason);
    });
    this.#tell();
    this.#send(subject);
    return caller.promise;
  }
  /** Drops the copies of an erased session, and its writes before a time. @param {string} subject @param {number} before */
  erased(subject, before = 0) {
    this.#calls.erased(subject);
    this.#discardCopies(subject);
    const writes = this.#queue.of(subject).filter(({ at }) => at < before);
    if (writes.length) tolerant(() => this.#queue.markCleared(subject, before));
    for (const write of writes) {
      const problem = voided();
      this.#release(write, problem);
      this.#remove(write);
      this.#tell("refused", { write, problem });
    }
  }
  #sendAll() {
    for (const subject of this.#queue.subjects) this.#send(subject);
  }
  /** @param {string} subject */
  async #send(subject) {
    if (this.#sending.has(subject)) return;
    this.#sending.add(subject);
    while (this.#queue.of(subject).length && !this.#nodes.closed.aborted) await this.#deliver(subject, this.#queue.of(subject)[0]);
    this.#sending.delete(subject);
  }
  /** Tries a write for as long as it is its session's first. @param {string} subject @param {any} write */
  async #deliver(subject, write) {
    const start = performance.now(), due = () => this.#queue.of(subject)[0] === write && !this.#nodes.closed.aborted;
    for (let tries = 0, doubts = 0; due(); tries++) {
      await this.#gate.enter(tries);
      const error = due() ? await this.#attempt(subject, write, start) : void 0;
      this.#gate.leave(subject, error instanceof Unavailable && !error.problem);
      if (!error || !due()) return;
      doubts = error.problem ? doubts + 1 : 0;
      const verdict = doubts >= DOUBTED && blamesWrite(error.problem) ? error.problem : error;
      const caller = this.#callers.get(write), pause = backoff(tries, error.after);
      const late = caller?.plain && !worthRetrying(error, tries + 1, performance.now() - start + pause, caller.timeout);
      if (late || this.#ends(verdict)) return this.#refuse(write, verdict);
      this.#hold(write, error);
      await this.#nodes.pause(pause);
    }
  }
  /**
   * Asks each node once, and returns the error if none takes the write.
   * @param {string} subject
   * @param {any} write
   * @param {number} start of the first attempt
   */
  async #attempt(subject, write, start) {
    if (tolerant(() => this.#queue.finished(write))) this.#release(write, voided());
    else {
      try {
        const budget = { signal: this.#nodes.closed, left: this.#callers.get(write)?.timeout || Infinity };
        this.#calls.adopt(subject, this.#queue.handedOver(subject));
        const outcome = await this.#calls.round({ ...write, age: this.#queue.ageOf(write, start) }, budget).catch(keepNotDurable);
        this.#queue.handOver(write, this.#calls.lastWrite(subject));
        if (outcome instanceof NotDurable) this.#release(write, outcome);
        else this.#callers.get(write)?.resolve(outcome);
      } catch (error) {
        return error;
      }
      if (write.clears) {
        tolerant(() => this.#queue.markCleared(subject, write.at));
        this.#discardCopies(subject);
      }
    }
    this.#remove(write);
    this.#tell();
    return void 0;
  }
  /** Whether an error ends a write. @param {any} error */
  #ends(error) {
    if (blamesWrite(error)) return true;
    if (this.#queue.kept) return false;
    if (actionFor(error) === "token") return !this.#calls.http.renews;
    return error instanceof Problem && error.code !== ELSEWHERE && error.status !== 507;
  }
  /** Says why a write goes on waiting. @param {any} write @param {any} error */
  #hold(write, error) {
    this.#blocked.set(write, explain(error instanceof Unavailable ? error.cause : error, this.#nodes.all));
    const misconfigured = error instanceof Problem && error.status < 500 && error.code !== ELSEWHERE;
    for (const held of this.#queue.of(subjectOf(write))) {
      if (misconfigured || this.#callers.get(held)?.timeout === 0) this.#release(held, stillQueued(error));
    }
    if (error.code !== ELSEWHERE) return this.#tell();
    write.nodes = this.#nodes.all;
    return this.#tell("held", { write, problem: error });
  }
  /** @param {any} write @param {any} problem */
  #refuse(write, problem) {
    if (problem.code === "session_erased") this.erased(subjectOf(write));
    else if (write.body) tolerant(() => this.#queue.refused.add(write, problem));
    this.#callers.get(write)?.reject(problem);
    this.#remove(write);
    this.#tell("refused", { write, problem });
  }
  /** Rejects a write's promise. That does not end a program that never awaits the promise. @param {any} write @param {any} error */
  #release(write, error) {
    const caller = this.#callers.get(write);
    caller?.promise.catch(() => {
    });
    caller?.reject(error);
    this.#callers.delete(write);
  }
  /** @param {any} write */
  #remove(write) {
    this.#callers.delete(write);
    this.#blocked.delete(write);
    this.#queue.remove(write);
  }
  /** Drops the copies of refused writes that another program's erasure covers. */
  async #checkCopies() {
    if (performance.now() < this.#nextCheck) return;
    this.#nextCheck = performance.now() + CHECK;
    for (const { write } of tolerant(() => this.#queue.refused.list()) ?? []) {
      if (!write.session || write.nodes?.every((node) => !this.#nodes.all.includes(node))) continue;
      const error = await this.#askAbout(write).then(() => void 0, (failure) => failure);
      if (error?.code === "session_erased") this.erased(subjectOf(write));
      else if (error && !blamesWrite(error)) this.#nextCheck = 0;
    }
  }
  /** Has a node judge a refused write again, by its labels and age. The condition never holds. @param {any} write */
  async #askAbout(write) {
    const subject = subjectOf(write), made = monotonicOf(write.at), once = { timeout: 0, signal: this.#nodes.closed };
    const labels = (write.type === "open" ? JSON.parse(write.body) : write.open)?.labels ?? {};
    const call = { method: "PATCH", path: `${subject}/labels`, body: JSON.stringify(labels), key: random(), actor: write.actor };
    try {
      await this.#calls.make({ ...call, version: NO_VERSION, age: { made, tried: made }, ...once });
    } catch (error) {
      if (error.status !== 403) throw error;
      await this.#calls.make({ method: "GET", path: `${subject}?missing=mark`, ...once });
    }
  }
  /** @param {string} subject */
  #discardCopies(subject) {
    tolerant(() => this.#queue.refused.discard((write) => subjectOf(write) === subject));
  }
};
var stillQueued = (error) => Object.assign(error, { queued: true });
var voided = () => new Problem({ status: 410, code: "session_erased", title: "the session was cleared or erased after this write" });

// within.js
function checkWithin(within) {
  if (within === void 0 || typeof within === "number" && within >= 1 && within < Infinity) return;
  throw new TypeError(`within is a number of milliseconds, at least 1, not the ${typeof within} ${within}`);
}

// src/answer.js
var MOST_WORDS = 4096;
var WORDS_PAUSE = 100;
var DEAF_PAUSE = 1e3;
var SIGNAL_RATE = 300;
var streamingAnswers = /* @__PURE__ */ new WeakMap();
var Answer = class {
  #session;
  #message;
  #text = "";
  #told = 0;
  // UTF-16 units of #text
  #at = 0;
  // the same in code points
  #streaming;
  #endPause = () => {
  };
  #quiet = Promise.resolve();
  // when no words are under way
  #done = false;
  constructor(client, session, message) {
    [this.#session, this.#message] = [session, message];
    if (!streamingAnswers.has(client)) streamingAnswers.set(client, /* @__PURE__ */ new Set());
    this.#streaming = streamingAnswers.get(client);
  }
  get id() {
    return this.#message.id;
  }
  write(words) {
    this.#text += words;
    if (!this.#streaming.has(this)) this.#quiet = this.#tell();
  }
  stop() {
    this.#done = true;
    this.#endPause();
    return this.#quiet;
  }
  done(options) {
    this.stop();
    return this.#session.append({ ...this.#message, content: this.#text }, options);
  }
  /** Says what was not said yet; what comes meanwhile goes together. */
  async #tell() {
    this.#streaming.add(this);
    while (!this.#done) {
      const next = this.#text.slice(this.#told, this.#told + MOST_WORDS);
      const delta = next.replace(/[\uD800-\uDBFF]$/, "");
      if (!delta) break;
      const written = this.#text.length;
      let failed = false;
      try {
        await this.#session.signal({ stream: this.id, at: this.#at, delta });
        this.#told += delta.length;
        this.#at += length(delta);
      } catch (error) {
        failed = error.code !== "stream_moved" || this.#at === 0;
        this.#told = this.#at = 0;
      }
      await this.#pause(Math.max(failed ? DEAF_PAUSE : WORDS_PAUSE, 1e3 * this.#streaming.size / SIGNAL_RATE));
      if (failed && this.#text.length === written) break;
    }
    this.#streaming.delete(this);
  }
  /** Waits for some ms, or until the answer ends. */
  async #pause(ms) {
    if (this.#done) return;
    let timer;
    await new Promise((resolve) => {
      this.#endPause = () => resolve(void 0);
      timer = setTimeout(resolve, ms);
    });
    clearTimeout(timer);
  }
};

// src/documents.js
var hasPlaceholder = (value) => value === "[causeway: this content has not arrived yet]" || typeof value === "object" && Object.values(value ?? {}).some(hasPlaceholder);
var incomplete = (item) => Boolean(item.missing_files?.length) && hasPlaceholder(item);
var isText = (value) => typeof value === "string" && value !== "";
var retrying = (mark) => isText(mark?.retry) && mark.retry !== mark.tried;
function unanswered({ context }) {
  return Object.entries(Array.isArray(context?.causeway_unanswered) ? {} : context?.causeway_unanswered ?? {}).filter(([, mark]) => isText(mark?.reason)).sort(([a], [b]) => a < b ? -1 : 1).map(([question, mark]) => ({ question, reason: mark.reason, retrying: retrying(mark) }));
}
function takeovers({ context }) {
  const time = (text) => typeof text === "string" && /^\d{4}-.+T.+Z$/.test(text) && Date.parse(text);
  return Object.entries(Array.isArray(context?.takeovers) ? {} : context?.takeovers ?? {}).filter(([, one]) => typeof one?.by === "string" && time(one.from) && (one.until === void 0 || time(one.until))).map(([id, one]) => ({ ...one, id })).sort((a, b) => time(a.from) - time(b.from));
}
var madeBy = (takeover, answer) => Boolean(answer) && takeover.answer === answer;
function takenOver(document, { except = "" } = {}) {
  return takeovers(document).findLast((one) => !one.until && !madeBy(one, except));
}
function missedTakeover(message, document) {
  const { id, role, metadata, redacted, at } = message;
  const during = ({ from, until: until2 }) => Date.parse(from) < Date.parse(at) && (!until2 || Date.parse(at) < Date.parse(until2));
  return role === "assistant" && !redacted && metadata?.human !== true && takeovers(document).some((one) => during(one) && !madeBy(one, id));
}

// src/session.js
var warned = /* @__PURE__ */ new Set();
var Session = class {
  space;
  id;
  #client;
  #opening;
  constructor(client, space, id, opening) {
    if (typeof id !== "string" || !id) throw new TypeError(`the name of a session is a string, not ${id}`);
    [this.#client, this.#opening] = [client, opening];
    Object.assign(this, { space, id });
  }
  #path(...names) {
    return [sessionsPath(this.space), ...[this.id, ...names].map(encodeURIComponent)].join("/");
  }
  #write(type, method, path, body, options) {
    const { space, id: session } = this;
    return this.#client.write({ type, method, path, body, space, session, open: this.#opening, ...options });
  }
  document({ missing = void 0, ...options } = {}) {
    return this.#client.call("GET", this.#path() + (missing ? `?missing=${missing}` : ""), options);
  }
  messages(query = {}, options = void 0) {
    return this.#client.call("GET", `${this.#path("messages")}?${new URLSearchParams({ missing: "mark", ...query })}`, options);
  }
  forModel(api, query = {}, options = void 0) {
    return this.messages({ view: "model", for: api, ...query }, options);
  }
  open(body = {}, options) {
    const whole = { ...body, id: this.id };
    return this.#write("open", "POST", sessionsPath(this.space), whole, { open: void 0, ...options });
  }
  append(message, options) {
    const named = (one) => ({ id: "m-" + random(), ...one });
    const body = Array.isArray(message) ? { messages: message.map(named) } : named(message);
    const key = body.id && `message:${body.id}`;
    return this.#write("append", "POST", this.#path("messages"), body, { ...key && { key }, ...options });
  }
  async appendForModel(message, api, query = {}, options = void 0) {
    const view = String(new URLSearchParams({ view: "model", for: api, ...query }));
    const { timeout, signal } = options ?? {};
    const answer = await this.append(message, { ...options, brief: true, view });
    try {
      return answer.view ?? await this.#client.call("GET", `${this.#path("messages")}?${view}`, { seen: answer.version, timeout, signal });
    } catch (error) {
      throw new ViewFailed(error);
    }
  }
  editMessage(id, body, options) {
    return this.#write("edit", "PATCH", this.#path("messages", id), body, options);
  }
  pin(id, pinned = true, options) {
    return this.#write("edit", "PATCH", this.#path("messages", id), { pinned }, options);
  }
  remember(id, options) {
    return this.#client.call("POST", this.#path("memories"), { body: { message: id }, retries: true, ...options });
  }
  async sites({ version = void 0, site = void 0, wait = 0, ...options } = {}) {
    return (await this.#client.call("GET", this.#path("status") + queryOf({ version, site, wait: `${wait}ms` }), options)).sites;
  }
  message(id) {
    return this.#client.call("GET", this.#path("messages", id));
  }
  redact(id, options) {
    return this.#write("redact", "DELETE", this.#path("messages", id), void 0, options);
  }
  move(to, options) {
    return this.#write("move", "POST", this.#path("transitions"), { to }, options);
  }
  patch(context, options) {
    return this.#write("patch", "PATCH", this.#path("context"), context, options);
  }
  label(labels, options) {
    return this.#write("patch", "PATCH", this.#path("labels"), labels, options);
  }
  clear(options) {
    return this.#write("redact", "POST", this.#path("clear"), void 0, { clears: true, open: void 0, ...options });
  }
  compact(replaces, messages, options) {
    return this.#write("append", "POST", this.#path("compact"), { replaces, messages }, options);
  }
  erase() {
    return this.#client.call("DELETE", this.#path(), { key: random() });
  }
  adjust(ops, options) {
    return this.#write("adjust", "POST", this.#path("context", "ops"), { ops }, options);
  }
  /** Stores a file, and gives the part of a message's content that names it. */
  async putFile(blob, { name = blob.name ?? "", ...options } = {}) {
    const file_id = await this.#client.upload(this.#path("files"), blob, options);
    const kind = Object.freeze({ type: "file" });
    return { ...kind, file: { file_id, filename: name, media_type: blob.type, size: blob.size } };
  }
  file(id, options) {
    return this.#client.download(this.#path("files", id), options);
  }
  async text(name) {
    try {
      return { ...await this.#client.call("GET", this.#path("texts", name)), name };
    } catch (error) {
      if (error.code === "text_not_found") return { name, text: "", version: "" };
      throw error;
    }
  }
  async edit({ name, text, version }, edits, options) {
    const body = { ...version && { base: version }, edits };
    const answer = await this.#write("edit", "POST", this.#path("texts", name, "edits"), body, options);
    if (!version) return this.text(name);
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
    for (; ; ) {
      const page = await this.#client.call("GET", this.#path("approvals") + (query.size ? `?${query}` : ""), options);
      all.push(...page.approvals);
      if (!page.next) return all;
      query.set("after", page.next);
    }
  }
  // A node stores each step of an approval once, so these calls can be repeated without a key.
  #step(method, call, step, body, options) {
    return this.#client.call(method, this.#path("tools", call, step), { body, retries: true, ...options });
  }
  async askApproval(call, { within, ...body }, options) {
    checkWithin(within);
    return this.#step("PUT", call, "approval", { ...body, within: within === void 0 ? void 0 : `${within}ms` }, options);
  }
  failApproval(call, reason, details = {}, options) {
    return this.#step("POST", call, "failure", { ...details, reason }, options);
  }
  decide(call, verdict, details = {}, options) {
    return this.#step("POST", call, "decision", { ...details, verdict }, options);
  }
  closeApproval(call, state, details = {}, options) {
    return this.#step("POST", call, "outcome", { ...details, state }, options);
  }
  signal(body) {
    return this.#client.call("POST", this.#path("signals"), { body });
  }
  answer(message = {}) {
    return new Answer(this.#client, this, { id: "m-" + random(), role: "assistant", ...message });
  }
  follow(options) {
    return this.#client.follow({ ...options, space: this.space, session: this.id });
  }
  // Both write twice. The first write gives the time by the node's clock, which also dates the answers.
  async takeOver(by = this.#client.actor, { answer = "" } = {}) {
    const id = random();
    const { updated_at: from } = await this.patch({ takeovers: { [id]: { by, ...answer && { answer } } } });
    return this.#listHandoff(true, await this.patch({ takeovers: { [id]: { from } } }));
  }
  async handBack(by = this.#client.actor) {
    const document = await this.document({ missing: "mark" });
    const open = takeovers(document).filter(({ until: until2 }) => !until2);
    if (!open.length) return this.#listHandoff(false, document);
    const set = (fields) => this.patch({ takeovers: Object.fromEntries(open.map(({ id }) => [id, fields])) });
    return this.#listHandoff(false, await set({ until: (await set({ back_by: by })).updated_at }));
  }
  // The takeover, hand-back or reply is stored, so the caller must not repeat it. serve repairs the labels.
  #notListed(error) {
    console.warn(`causeway: the waiting list was not updated for session ${this.id}: ${error.message}`);
  }
  async #listHandoff(waits, document) {
    return await this.setWaiting("handoff", waits, document).catch((error) => this.#notListed(error)) ?? document;
  }
  async setWaiting(reason, waits, document = void 0) {
    if (!["handoff", "approval", "failed"].includes(reason)) throw new RangeError(`reason is ${reason}, want handoff, approval or failed`);
    const label = `waiting.${reason}`, before = document ?? await this.document({ missing: "mark" });
    if (!waits && before.labels[label] !== "yes") return before;
    const query = waits ? "" : `?seen=${encodeURIComponent(before.version)}`;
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
      const replied = { ...document, version: message.version ?? document.version };
      for (const reason of ["failed", "handoff"]) await this.setWaiting(reason, false, replied);
    } catch (error) {
      this.#notListed(error);
    }
    return message;
  }
  async askAgain(...questions) {
    const document = await this.document({ missing: "mark" });
    for (const id of questions) await this.#client.call("GET", `${this.#path("messages", id)}?missing=mark`);
    const ids = questions.length ? questions : unanswered(document).map(({ question }) => question);
    const retries = ids.filter((id) => !retrying(document.context.causeway_unanswered?.[id])).map((id) => [id, { retry: random() }]);
    return retries.length ? this.patch({ causeway_unanswered: Object.fromEntries(retries) }) : document;
  }
};

// src/client.js
var shown = (write) => ({ ...write, body: write.body && JSON.parse(write.body) });
var Client = class extends EventTarget {
  space;
  actor;
  historyBytes;
  /** serve replaces it. It gives the path of the space whose visit the present call must not begin or renew. */
  passivePath = () => "";
  #timeout;
  #nodes;
  #http;
  #calls;
  #queue;
  #sender;
  #closed = new AbortController();
  #listeners = /* @__PURE__ */ new WeakMap();
  // the guarded form of each listener
  #told = "";
  // the state at the last event "change"
  /** @param {import("../causeway.js").ClientOptions} options */
  constructor({
    nodes,
    space = "default",
    actor = "",
    token = "",
    storage = pageStorage(),
    queue = "causeway",
    most = 1e3,
    historyBytes = 64 << 20,
    timeout = void 0
  }) {
    super();
    const urls = [nodes].flat().map((node) => new URL(node).href.replace(/\/$/, "")), closed = this.#closed.signal;
    if (!urls.length) throw new TypeError("nodes is empty");
    if (!(historyBytes >= 0)) throw new RangeError(`historyBytes is ${historyBytes}, want 0 or more`);
    checkTimeout(timeout);
    Object.assign(this, { space, actor, historyBytes });
    this.#timeout = timeout;
    this.#http = new Http(token);
    this.#nodes = new Nodes(urls, closed, () => this.#tell());
    this.#calls = new Calls(this.#nodes, this.#http);
    this.#queue = new Queue(storage, queue, most, urls);
    this.#sender = new Sender(this.#queue, this.#calls, (type, detail) => {
      if (type) this.dispatchEvent(new CustomEvent(type, { detail }));
      this.#tell();
    });
    const signs = { online: globalThis, visibilitychange: globalThis.document };
    for (const event in signs) signs[event]?.addEventListener?.(event, () => this.retry(), { signal: closed });
  }
  get node() {
    return this.#nodes.current;
  }
  get connected() {
    return this.#nodes.connected;
  }
  get waiting() {
    return this.#queue.writes.map((write) => ({ ...shown(write), blocked: this.#sender.blocked(write) }));
  }
  get blocked() {
    return this.#sender.blocked();
  }
  get refused() {
    return this.#queue.refused.list().map(({ write, problem }) => ({ write: shown(write), problem }));
  }
  discardRefused(key = void 0) {
    this.#queue.refused.discard((write) => key === void 0 || write.key === key);
  }
  session(id, { space = this.space, open = void 0 } = {}) {
    return new Session(this, space, id, open);
  }
  retry() {
    this.#nodes.wake();
  }
  close() {
    this.#closed.abort(new Error("the client was closed"));
  }
  /** Guards the listener, because Node ends the process, and so the sender, if a listener throws. */
  addEventListener(type, listener, options = void 0) {
    if (listener && !this.#listeners.has(listener)) {
      const call = (event) => typeof listener === "function" ? listener.call(this, event) : listener.handleEvent(event);
      this.#listeners.set(listener, (event) => guarded(() => call(event)));
    }
    super.addEventListener(type, this.#listeners.get(listener) ?? listener, options);
  }
  removeEventListener(type, listener, options = void 0) {
    super.removeEventListener(type, this.#listeners.get(listener) ?? listener, options);
  }
  status() {
    return this.call("GET", "/v1/status");
  }
  search(query, { space = this.space, signal = void 0, timeout = void 0, ...fields } = {}) {
    const request = { body: { ...fields, query }, signal, timeout, retries: true };
    return this.call("POST", `/v1/spaces/${encodeURIComponent(space)}/search`, request);
  }
  eraseLabel(label, { space = this.space, ...options } = {}) {
    return this.#eraseLabel(`/v1/spaces/${encodeURIComponent(space)}/erasures`, label, space, options);
  }
  eraseLabelEverywhere(label, { permitted = false, ...options } = {}) {
    return this.#eraseLabel(`/v1/erasures${permitted ? "?permitted=true" : ""}`, label, void 0, options);
  }
  async #eraseLabel(path, label, space, options) {
    const before = this.#queue.now();
    const answer = await this.call("POST", path, { body: { label }, key: random(), ...options }).catch(keepNotDurable);
    const [name, value] = label.split(/=(.*)/s);
    const held = [...this.#queue.writes, ...this.#queue.refused.list().map(({ write }) => write)].filter((write) => write.session && (!space || write.space === space));
    const labelled = held.filter((write) => (write.type === "open" ? shown(write).body : write.open)?.labels?.[name] === value);
    for (const subject of new Set(labelled.map(subjectOf))) this.#sender.erased(subject, before);
    const others = new Set(this.#queue.refused.list().map(({ write }) => subjectOf(write)));
    await Promise.allSettled([...others].map((subject) => this.call("GET", `${subject}?missing=mark`, { timeout: 0 })));
    if (answer instanceof NotDurable) throw answer;
    return answer;
  }
  async memories({ user = void 0, space = this.space, ...options } = {}) {
    return (await this.call("GET", `${spacePath(space)}/memories${queryOf({ user })}`, options)).memories;
  }
  async forget(memory, { user = void 0, space = this.space, ...options } = {}) {
    await this.call("DELETE", `${spacePath(space)}/memories/${encodeURIComponent(memory)}${queryOf({ user })}`, { retries: true, ...options });
  }
  async endVisit(space, { wait = 0, ...options } = {}) {
    return (await this.call("DELETE", `${spacePath(space)}/visit?wait=${wait}ms`, { retries: true, ...options })).deleted;
  }
  waitingSessions({ limit = void 0, ...options } = {}) {
    return this.call("GET", "/v1/waiting" + (limit === void 0 ? "" : `?limit=${limit}`), options);
  }
  /** @type {(method: string, path: string, options?: any) => Promise<any>} */
  async call(method, path, { body = void 0, timeout = this.#timeout, ...rest } = {}) {
    const call = { method, path, body: body && JSON.stringify(body), actor: this.actor, timeout, ...this.#visitOf(path), ...rest };
    const subject = subjectOf(call), erasedBefore = method === "DELETE" && path === subject && this.#queue.now();
    try {
      const answer = await this.#calls.make(call);
      if (erasedBefore) this.#sender.erased(subject, erasedBefore);
      return answer;
    } catch (error) {
      if (erasedBefore && error instanceof NotDurable) this.#sender.erased(subject, erasedBefore);
      if (error.code === "session_erased") this.#sender.erased(subject);
      throw error;
    }
  }
  /** Makes a write as soon as a node takes it, behind those that wait for the same session. @param {any} write */
  write({ signal, timeout = this.#timeout, body, open, ...rest }) {
    try {
      checkTimeout(timeout);
      signal?.throwIfAborted();
      const copies = { body: body && JSON.stringify(body), open: open && JSON.parse(JSON.stringify(open)) };
      return this.#sender.take({ key: random(), actor: this.actor, ...this.#visitOf(rest.path), ...rest, ...copies, nodes: this.#nodes.all }, { signal, timeout });
    } catch (error) {
      return Promise.reject(error);
    }
  }
  upload(path, blob, options = {}) {
    return upload(this.#calls, path, blob, { timeout: this.#timeout, ...options });
  }
  download(path, options = {}) {
    return download(this.#calls, path, { timeout: this.#timeout, ...options });
  }
  async *follow({ space = this.space, session = void 0, since = "", signals = true, signal = void 0 } = {}) {
    checkPath(followedPath(space, session));
    const scope = new Scope([this.#closed.signal, signal]);
    try {
      for await (const event of follow(this.#nodes, this.#http, { space, session, since, signals }, scope.signal, this.#calls.sightings)) {
        if (event.change?.type === "erase" && !event.change.cleared) this.#sender.erased(sessionPath(space, event.change.session));
        yield event;
      }
    } catch (error) {
      if (error.code === "session_erased") this.#sender.erased(sessionPath(space, session));
      throw error;
    } finally {
      scope.end();
    }
  }
  #visitOf(path) {
    const space = this.passivePath();
    return space && path.startsWith(`${space}/`) ? { passive: true } : {};
  }
  #tell() {
    const state = [this.connected && this.node, this.#queue.changes, this.blocked?.message].join();
    if (state === this.#told) return;
    this.#told = state;
    this.dispatchEvent(new Event("change"));
  }
};
export {
  Client,
  NotDurable,
  Problem,
  Session,
  Unavailable,
  ViewFailed,
  applyEdits,
  incomplete,
  missedTakeover,
  takenOver,
  unanswered
};
