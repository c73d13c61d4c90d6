// One request to one node, under one deadline from the token to the last byte.

import { ageHeaders } from "./age.js";
import { Problem, refusal, tokenErrors } from "./errors.js";
import { Scope, until } from "./time.js";

export const ANSWER = 15_000; // ms that a node may take for an answer
const SLOWEST = 16; // bytes of a request's body for each ms that is granted beside that

/** @typedef {{ node: string, signal: AbortSignal, limit: number }} Attempt limit is the ms that each request may take */

export class Http {
  #token;
  #clusters = new Map(); // by node

  /** @param {import("../causeway.js").ClientOptions["token"]} token */
  constructor(token) { this.#token = token; }

  get hasToken() { return Boolean(this.#token); }

  /** Whether a later request may have another token. */
  get renews() { return typeof this.#token === "function"; }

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
    const fits = (cluster) => (iss ? Boolean(cluster) : clusters.includes(cluster));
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
    const headers = { "Content-Type": body && "application/json", ...ageHeaders(age), "Idempotency-Key": key,
      "Causeway-Actor": actor && bytes(actor), "Causeway-Durability": durability, "If-Match": expected, "Causeway-Version": seen, "Causeway-After": after,
      "Causeway-Visit": passive && "none" };
    for (const name in headers) if (!headers[name]) delete headers[name];
    const query = brief ? "?brief=true" + (view ? "&" + view : "") : "";
    const { response, parts } = await this.#request(attempt, { method, path: path + query, headers, body });
    const version = response.headers.get("Causeway-Version"), behind = response.headers.has("Causeway-Behind");
    const answer = parse(parts, reviver);
    const shown = response.headers.get("Causeway-After");
    const facts = { version, shown, behind, notDurable: lacksLevel(durability, response.status === 202 && version, answer) };
    if (brief && response.ok && version) return { answer: { version, ...(view && answer?.view && { view: answer.view }) }, ...facts };
    if (response.ok && answer !== undefined && (!key || acknowledges(answer))) return { answer, ...facts };
    throw refusal(answer, response.status, retryAfter(response));
  }

  /**
   * Makes a request about a file.
   * @param {Attempt} attempt
   * @param {{ method: string, path: string, headers?: Record<string, string>, body?: Blob }} request
   */
  async file(attempt, request) {
    const { response, parts } = await this.#request(attempt, request);
    // A proxy may answer 200 and nothing else, and a guest network answers with a page.
    const proof = response.headers.get({ GET: "Content-Type", POST: "Location" }[request.method] ?? "Upload-Offset");
    if (response.ok && proof && !proof.startsWith("text/html")) return { headers: response.headers, parts };
    throw refusal(parse(parts), response.status, retryAfter(response));
  }
}

/** Returns the cluster of a node. @type {(node: string, signal: AbortSignal) => Promise<string>} */
export async function identify(node, signal) {
  const response = await fetch(node + "/v1/identity", { signal });
  const answer = parse([new Uint8Array(await response.arrayBuffer())]);
  if (response.ok && (answer?.cluster || answer?.node)) return answer.cluster;
  throw refusal(answer, response.status, retryAfter(response));
}

/** Each write that a node has made has a version, except for a repeated claim and an erasure in all spaces. @type {(answer: any) => boolean} */
const acknowledges = (answer) => Boolean(answer?.version || answer?.writes?.[0]?.version || answer?.claim) || answer?.not_covered !== undefined;

/**
 * Whether a write lacks a level that the caller named. A claim is degraded too if the core has it, but did not decide. An
 * erasure in all spaces has a level for each space.
 * @type {(level: string | undefined, degraded: unknown, answer: any) => boolean}
 */
function lacksLevel(level, degraded, answer) {
  if (!level || level === "local") return false;
  return degraded ? answer?.durability !== level : Boolean(answer?.spaces?.some((space) => space.degraded));
}

/** Returns undefined for a body that is not JSON. @type {(parts: Uint8Array[], reviver?: any) => any} */
function parse(parts, reviver) {
  const decoder = new TextDecoder();
  try {
    return JSON.parse(parts.map((part) => decoder.decode(part, { stream: true })).join(""), reviver);
  } catch {
    return undefined;
  }
}

/** The ms for which a long poll asks the node to wait. @type {(path: string) => number} */
export function pollTime(path) {
  const wait = new URLSearchParams(path.split("?")[1]).get("wait") ?? "";
  const units = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };
  return [...wait.matchAll(/([\d.]+)(ms|s|m|h)/g)].reduce((sum, [, count, unit]) => sum + Number(count) * units[unit], 0);
}

/** Refuses headers that fetch cannot send. Its own error would look like a node that is away, and be tried for ever. */
function checked(headers) {
  const bad = Object.keys(headers).find((name) => /[^\t -~\x80-\xFF]/.test(headers[name]));
  if (!bad) return headers;
  throw new Problem({ status: 400, code: "bad_header", title: "request header is not valid", detail: bad });
}

/** Returns what a token says, unchecked; nothing if it cannot be read. */
function claimsOf(token) {
  try {
    return JSON.parse(atob(token.split(".")[1].replace(/-/g, "+").replace(/_/g, "/"))) ?? {};
  } catch {
    return {};
  }
}

export const bearer = (token) => (token ? { Authorization: "Bearer " + token } : {});

/** Seconds after which something may be tried again, of a number of them or a date; a proxy may say anything. */
export function retryAfter(response) {
  const said = response.headers.get("Retry-After") ?? "";
  return Math.max(Number(said) || (Date.parse(said) - Date.now()) / 1000 || 0, 0);
}

/** Text as headers carry it. */
const bytes = (text) => String.fromCharCode(...new TextEncoder().encode(text));
