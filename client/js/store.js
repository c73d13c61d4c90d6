// The store of LangGraph.js: see docs/integrate/langgraph.md. langgraph.js exports it.

import { randomBytes } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { BaseStore, InMemoryStore, InvalidNamespaceError } from "@langchain/langgraph-checkpoint";
import { textOfId } from "./names.js";
import { Index, paths } from "./store-index.js";
import { alive, allValues, compare, successor } from "./store-records.js";
import { Sessions } from "./store-sessions.js";

/** @import * as LangGraph from "@langchain/langgraph-checkpoint" */
/** @import { Head, ItemRecord } from "./store-records.js" */

export class CausewayStore extends BaseStore {
  #sessions;
  #index;

  /**
   * @param {import("./causeway.js").Client} client
   * @param {import("./langgraph.js").StoreOptions} options
   */
  constructor(client, options = {}) {
    super();
    this.#sessions = new Sessions(client, options);
    this.#index = options.index && new Index(options.index, options.model);
  }

  /**
   * As in LangGraph's own stores, the reads of a batch do not see the writes of that batch.
   * @template {LangGraph.Operation[]} Ops
   * @param {Ops} ops
   */
  async batch(ops) {
    const results = [], puts = [];
    for (const op of ops) {
      if ("value" in op) {
        puts.push(op);
        results.push(null);
      } else if ("key" in op) results.push(await this.#get(op));
      else if ("namespacePrefix" in op) results.push(await this.#search(op));
      else results.push(await this.#namespaces(op));
    }
    await this.#put(puts);
    return /** @type {LangGraph.OperationResults<Ops>} */ (results);
  }

  /**
   * @param {string[]} namespace
   * @param {string} key
   */
  async getAll(namespace, key) {
    const record = await this.#record(namespace, key);
    return record ? allValues(record, Date.now()).map((one) => itemOf(namespace, one)) : [];
  }

  /**
   * @param {string[]} namespace
   * @param {string} key
   * @param {Record<string, any>} value
   * @param {LangGraph.Item[]} seen
   */
  async resolve(namespace, key, value, seen) {
    const now = Date.now(), values = seen.map((item) => item.value);
    const records = await this.#embedded([recordOf({ namespace, key, value }, now)]);
    await this.#sessions.write(checked(namespace, 1), records, (wanted, stored) => successor(wanted, stored, now, values));
  }

  /** @param {string[]} prefix */
  async migrate(prefix = []) {
    let written = 0;
    for (const { namespace, head } of await this.#sessions.under(checked(prefix, 0))) {
      const contents = await this.#sessions.whole(head), all = [...contents.records.values()];
      /** @type {(one: ItemRecord) => boolean} */
      const due = (one) => contents.unmoved(one.key) || this.#index?.fits(one) === false;
      /** @type {(records: ItemRecord[]) => Promise<number>} */
      const renew = (records) => this.#sessions.write(namespace, records,
        (wanted, stored) => (isDeepStrictEqual(stored, contents.records.get(wanted.key)) ? wanted : undefined), true);
      written += await renew(await this.#embedded(all.filter(due)));
      await renew(all.filter((one) => contents.copied.has(one.key) && !due(one))); // only removes their copies
      await this.#sessions.relabel(namespace, head);
    }
    return written;
  }

  /** @param {LangGraph.GetOperation} op */
  async #get({ namespace, key }) {
    const record = await this.#record(namespace, key);
    return record && alive(record, Date.now()) ? itemOf(namespace, record) : null;
  }

  /**
   * @param {string[]} namespace
   * @param {string} key
   */
  async #record(namespace, key) {
    const { contents } = await this.#sessions.read(checked(namespace, 1), new Set([textOfId(key)]));
    return contents.records.get(textOfId(key));
  }

  /** @param {LangGraph.SearchOperation} op */
  async #search({ namespacePrefix, filter, query, offset = 0, limit = 10 }) {
    const index = query ? this.#index : undefined, end = endOf(offset, limit), found = [];
    for (const { namespace, head } of await this.#sessions.under(checked(namespacePrefix, 0))) {
      if (!index && found.length >= end) break;
      for (const record of await filtered(await this.#living(head), filter)) found.push({ namespace, record });
    }
    const scores = index && query && found.length ? await index.scores(query, found.map(({ record }) => record)) : [];
    return found.map((one, at) => ({ ...one, score: scores[at] }))
      .sort((a, b) => (b.score ?? -2) - (a.score ?? -2)) // a cosine is at least -1
      .slice(offset, end).map(({ namespace, record, score }) => ({ ...itemOf(namespace, record), score }));
  }

  /** @param {LangGraph.ListNamespacesOperation} op */
  async #namespaces({ matchConditions = [], maxDepth, offset = 0, limit = Infinity }) {
    const path = matchConditions.find(({ matchType }) => matchType === "prefix")?.path ?? [];
    const end = endOf(offset, limit), found = new Map();
    for (const { namespace, head } of await this.#sessions.under(path.slice(0, [...path, "*"].indexOf("*")))) {
      if (found.size >= end) break;
      const shown = namespace.slice(0, maxDepth), name = JSON.stringify(shown);
      if (found.has(name) || !matchConditions.every((condition) => matches(namespace, condition))) continue;
      if ((await this.#living(head)).length) found.set(name, shown);
    }
    return [...found.values()].slice(offset);
  }

  /**
   * The items of a session, the oldest first.
   * @param {Head} head
   */
  async #living(head) {
    const { records } = await this.#sessions.whole(head), now = Date.now();
    return [...records.values()].filter((one) => alive(one, now)).sort((a, b) => compare(a.created_at, b.created_at));
  }

  /** @param {LangGraph.PutOperation[]} ops */
  async #put(ops) {
    const now = Date.now(), groups = new Map();
    const last = [...new Map(ops.map((op) => [JSON.stringify([checked(op.namespace, 1), textOfId(op.key)]), op])).values()];
    for (const [at, record] of (await this.#embedded(last.map((op) => recordOf(op, now)))).entries()) {
      const name = last[at].namespace.join(".");
      if (!groups.has(name)) groups.set(name, []);
      groups.get(name).push(record);
    }
    for (const [name, records] of groups) {
      await this.#sessions.write(name.split("."), records, (wanted, stored) => successor(wanted, stored, now));
    }
  }

  /** @param {ItemRecord[]} records */
  async #embedded(records) { return this.#index ? this.#index.embedded(records) : records; }
}

/** @type {(op: LangGraph.PutOperation, now: number) => ItemRecord} */
function recordOf({ key, value, index }, now) {
  if (typeof value !== "object" || Array.isArray(value)) throw new TypeError("the value of an item is an object, or null to delete the item");
  const at = new Date(now).toISOString(), id = randomBytes(4).toString("hex");
  const record = { key: textOfId(key), value: JSON.parse(JSON.stringify(value)), created_at: at, updated_at: at, id };
  return index === undefined || index === null ? record : { ...record, index: index === false ? false : paths(index) };
}

/** @type {(namespace: string[], record: ItemRecord) => LangGraph.Item} */
const itemOf = (namespace, { key, value, created_at, updated_at }) =>
  ({ namespace: [...namespace], key, value: structuredClone({ ...value }), createdAt: new Date(created_at), updatedAt: new Date(updated_at) });

/**
 * LangGraph's own store decides what a filter means.
 * @type {(records: ItemRecord[], filter?: Record<string, any>) => Promise<ItemRecord[]>}
 */
async function filtered(records, filter) {
  if (!filter) return records;
  const memory = new InMemoryStore();
  await memory.batch(records.map(({ value }, at) => ({ namespace: ["all"], key: String(at), value })));
  return (await memory.search(["all"], { filter, limit: records.length })).map(({ key }) => records[Number(key)]);
}

/** @type {(namespace: string[], condition: LangGraph.MatchCondition) => boolean} */
function matches(namespace, { matchType, path }) {
  if (matchType !== "prefix" && matchType !== "suffix") throw new TypeError(`matchType is ${matchType}, want prefix or suffix`);
  const start = matchType === "prefix" ? 0 : namespace.length - path.length;
  return path.length <= namespace.length && path.every((part, at) => part === "*" || part === namespace[start + at]);
}

/** @type {(namespace: string[], fewest: number) => string[]} */
function checked(namespace, fewest) {
  const fit = Array.isArray(namespace) && namespace.every((part) => typeof part === "string" && !/[.\0]/.test(part));
  if (fit && namespace.length >= fewest) return namespace;
  throw new InvalidNamespaceError(`${JSON.stringify(namespace)} is no namespace: want strings without dots, such as ["memories", "ann"]`);
}

/** @type {(offset: number, limit: number) => number} */
function endOf(offset, limit) {
  if (offset >= 0 && limit >= 0) return offset + limit;
  throw new RangeError(`offset is ${offset} and limit is ${limit}, but neither may be negative`);
}
