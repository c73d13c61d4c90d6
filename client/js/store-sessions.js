// Finds, reads and writes the sessions of a LangGraph store. It is no part of what the package offers.

import { setTimeout as sleep } from "node:timers/promises";
import { GONE, codeOf } from "./adapter.js";
import { Unavailable } from "./causeway.js";
import { locate } from "./names.js";
import { Cache } from "./store-cache.js";
import { Contents, EARLIER_KIND, PREFIX, compare, labelsOf, namespaceOf } from "./store-records.js";

/** @import { Client } from "./causeway.js" */
/** @import { StoreOptions } from "./langgraph.js" */
/** @import { Form, Head, ItemRecord } from "./store-records.js" */

const PAGE = "500";
const LOT = { records: 31, bytes: 900_000 }; // in one commit, unless one record is larger; a batch takes 64 writes
const READ_SHARE = 20; // reading one message by its id costs about as much as this many in a list
const TRIES = 12; // of a write that other writers get ahead of
const GUARDED_TRIES = 2; // of a put; after those, a busy namespace must not hold the put up
const OVERTAKEN = ["session_exists", "message_exists", "message_redacted", "message_not_found", "version_moved", ...GONE];

/** The namespaces of a client's space. */
export class Sessions {
  #client;
  #open;
  #labels;
  #timeout;
  /** @type {Cache<Contents>} by session */
  #cache = new Cache();
  #lacksRole = false; // whether a node has refused the role of items to the token

  /**
   * @param {Client} client
   * @param {StoreOptions} options
   */
  constructor(client, { open = {}, labels = () => ({}), timeout = 60_000 }) {
    if (typeof labels !== "function") throw new TypeError("labels is a function of the namespace; fixed labels go into open.labels");
    this.#client = client;
    this.#open = open;
    this.#labels = labels;
    this.#timeout = timeout;
  }

  /**
   * The namespaces that begin with a prefix, sorted.
   * @param {string[]} prefix
   * @returns {Promise<{ namespace: string[], head: Head }[]>}
   */
  async under(prefix) {
    const found = new Map(), listedBy = this.#client.node;
    // In this order a session that is migrated meanwhile is in one of the lists.
    for (const label of [["kind", EARLIER_KIND], ...labelsOf(prefix).slice(-1)]) {
      for await (const page of this.#pages(this.#path("sessions"), { label: label.join("="), sort: "name" })) {
        for (const head of page.sessions) {
          const namespace = namespaceOf(head);
          if (!head.id.startsWith(PREFIX) || prefix.some((part, at) => namespace[at] !== part)) continue;
          found.set(head.id, { namespace, head: { ...head, listedBy } });
        }
      }
    }
    return [...found.values()].sort((a, b) => compare(a.namespace.join("\0"), b.namespace.join("\0")));
  }

  /**
   * All records of a session. The caller must not change them.
   * @param {Head} head
   */
  async whole(head) {
    const known = this.#known(head);
    if (known) return known;
    const contents = new Contents(head);
    if (!head.message_count) return contents;
    let size = JSON.stringify(head).length, current = true;
    try {
      for await (const page of this.#pages(this.#path("sessions", head.id, "messages"), { brief: "true" })) {
        for (const message of page.messages) contents.add(message);
        size += JSON.stringify(page).length;
        current &&= this.#client.node === head.listedBy; // another node may have less
      }
    } catch (error) {
      allow(GONE, error);
      return new Contents();
    }
    if (current) this.#cache.put(head.id, contents, size);
    return contents;
  }

  /**
   * The name of a namespace's session, and at least the records of some keys. The caller must not change them.
   * @param {string[]} namespace
   * @param {Set<string>} keys
   * @returns {Promise<{ id: string, contents: Contents }>}
   */
  async read(namespace, keys) {
    const { id } = await this.#insist(() => locate(this.#client, PREFIX + namespace.join(".")));
    try {
      const head = await this.#call("GET", this.#path("sessions", id));
      if (this.#known(head) || (keys.size - 1) * READ_SHARE >= head.message_count) return { id, contents: await this.whole(head) };
      const contents = new Contents(head);
      for (const key of keys) {
        let message;
        do {
          message = await this.#message(this.#path("sessions", id, "messages", contents.messageOf(key)));
          if (message) contents.add(message);
        } while (message?.redacted);
      }
      return { id, contents };
    } catch (error) {
      allow(GONE, error);
      return { id, contents: new Contents() };
    }
  }

  /**
   * Changes stored records, and gives how many it wrote.
   * @param {string[]} namespace
   * @param {ItemRecord[]} wanted At most one for each key.
   * @param {(wanted: ItemRecord, stored: ItemRecord | undefined) => ItemRecord | undefined} change Gives what to write, if anything.
   * @param {boolean} upkeep Writes again what it has read, so it is only taken while nobody else has written to the session.
   */
  async write(namespace, wanted, change, upkeep = false) {
    const left = new Set(wanted.map(({ key }) => key));
    for (let tries = 0; left.size; await sleep(25 + 25 * Math.random())) {
      const { id, contents } = await this.read(namespace, left);
      const records = wanted.filter(({ key }) => left.has(key)).flatMap((one) => change(one, contents.records.get(one.key)) ?? []);
      /** @type {Form} */
      const form = this.#lacksRole && !upkeep ? "leaf" : "message";
      let { version } = contents;
      try {
        for (const lot of lots(records)) {
          // The guard keeps a put from hiding a value that has arrived since the read.
          const guarded = upkeep || (tries < GUARDED_TRIES && lot.some((one) => one.replaces));
          const guard = guarded ? { if_match: version } : {};
          // In one commit with the first items, so that a refused token leaves no empty namespace.
          const opening = version ? [] : this.#opening(namespace, id);
          const writes = [...opening, ...contents.writes(lot, form)].map((write, at) => ({ session: id, ...write, ...(at === 0 && guard) }));
          ({ version } = (await this.#call("POST", this.#path("batch"), { writes })).writes.at(-1));
          for (const { key } of lot) left.delete(key);
          tries = 0;
        }
        break;
      } catch (error) {
        const code = codeOf(error);
        if (code === "role_not_allowed" && !upkeep && form !== "leaf") {
          this.#lacksRole = true;
          console.warn('causeway: the token lacks the role "memory": items are stored without vectors');
        } else if (code === "session_erased" && !upkeep) {
          throw error; // another try would open the namespace again, with what was put before the erasure
        } else if (!OVERTAKEN.includes(code) || ++tries === TRIES) throw error;
      }
    }
    return wanted.length - left.size;
  }

  /**
   * Gives a session the labels that a new one would get.
   * @type {(namespace: string[], head: Head) => Promise<void>}
   */
  async relabel(namespace, { id, labels }) {
    const patch = Object.entries(this.#wanted(namespace)).filter(([name, value]) => labels[name] !== value);
    if (!patch.length) return;
    await this.#call("PATCH", this.#path("sessions", id, "labels"), Object.fromEntries(patch)).catch((error) => allow(GONE, error));
  }

  /**
   * The writes that open a namespace. One without a ttl must not get the node's session_ttl.
   * @type {(namespace: string[], id: string) => object[]}
   */
  #opening(namespace, id) {
    const text = namespace.join("."), body = { ...this.#open, labels: this.#wanted(namespace) };
    if (id !== PREFIX + text) body.context = { ...body.context, id_json: JSON.stringify(text) };
    return [{ type: "open", body }, ...(body.ttl ? [] : [{ type: "expiry", body: { never: true } }])];
  }

  /** @type {(namespace: string[]) => Record<string, string>} */
  #wanted(namespace) { return { ...this.#open.labels, ...this.#labels(namespace), ...Object.fromEntries(labelsOf(namespace)) }; }

  /** @param {Head} head */
  #known({ id, version }) {
    const known = this.#cache.get(id);
    return known?.version === version ? known : undefined;
  }

  /**
   * Believes the node in use if that lacks the message: a new key must not wait for nodes that are cut off.
   * @param {string} path
   */
  async #message(path) {
    try {
      return await this.#client.call("GET", path, /** @type {object} */ ({ nodes: [this.#client.node], timeout: 0 }));
    } catch (first) {
      if (codeOf(first) === "message_not_found") return undefined;
      return this.#call("GET", path).catch((error) => allow(["message_not_found"], error));
    }
  }

  /** @type {(path: string, query: Record<string, string>) => AsyncGenerator<any>} */
  async *#pages(path, query) {
    let after = "";
    do {
      const page = await this.#call("GET", `${path}?${new URLSearchParams({ ...query, limit: PAGE, missing: "fail", ...(after && { after }) })}`);
      yield page;
      after = page.next;
    } while (after);
  }

  /** @param {string[]} names */
  #path(...names) { return `/v1/spaces/${[this.#client.space, ...names].map(encodeURIComponent).join("/")}`; }

  /** @type {(method: string, path: string, body?: object) => Promise<any>} */
  #call(method, path, body) {
    const options = body && { body, key: crypto.randomUUID() };
    return this.#insist(() => this.#client.call(method, path, { ...options, timeout: 0 }));
  }

  /**
   * Tries a call until a node answers it or the time is over.
   * @type {<T>(call: () => Promise<T>) => Promise<T>}
   */
  async #insist(call) {
    const end = Date.now() + this.#timeout;
    for (let pause = 50; ; pause = Math.min(pause * 2, 2_000)) {
      try {
        return await call();
      } catch (error) {
        if (!(error instanceof Unavailable) || OVERTAKEN.includes(codeOf(error)) || Date.now() + pause > end) throw error;
      }
      await sleep(pause);
    }
  }
}

/**
 * Throws an error again unless it has one of the codes.
 * @type {(codes: string[], error: unknown) => void}
 */
function allow(codes, error) {
  if (!codes.includes(codeOf(error))) throw error;
}

/** @type {(records: ItemRecord[]) => Generator<ItemRecord[]>} */
function* lots(records) {
  let start = 0, size = 0;
  for (const [at, record] of records.entries()) {
    const bytes = Buffer.byteLength(JSON.stringify(record));
    if (at - start === LOT.records || at > start && size + bytes > LOT.bytes) {
      yield records.slice(start, at);
      [start, size] = [at, 0];
    }
    size += bytes;
  }
  if (records.length) yield records.slice(start);
}
