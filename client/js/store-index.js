// Embeds and scores the items of a LangGraph store. It is no part of what the package offers.

import { isDeepStrictEqual } from "node:util";
import { Cache } from "./store-cache.js";

/** @import { IndexConfig } from "@langchain/langgraph-checkpoint" */
/** @import { ItemRecord } from "./store-records.js" */

const TEXTS_AT_ONCE = 96; // in one call of the embedding function

/** An embedding model, and the fields that the model is given. */
export class Index {
  #embeddings;
  #model;
  #dims;
  #fields;
  /** @type {Cache<string>} packed vectors by text */
  #cache = new Cache();

  /**
   * @param {IndexConfig} config
   * @param {string} [model]
   */
  constructor({ embeddings, dims, fields = ["$"] }, model) {
    if (!embeddings?.embedDocuments || !embeddings.embedQuery) throw new TypeError("index.embeddings needs embedDocuments and embedQuery");
    if (!Number.isInteger(dims) || dims < 1) throw new TypeError(`index.dims is ${dims}, want how many numbers a vector has`);
    const names = [model, Reflect.get(embeddings, "model"), Reflect.get(embeddings, "modelName")];
    this.#embeddings = embeddings;
    this.#model = names.find((name) => typeof name === "string") ?? "";
    this.#dims = dims;
    this.#fields = paths(fields);
  }

  /**
   * Whether the record has the vectors that this index would make.
   * @param {ItemRecord} record
   */
  fits(record) {
    const has = record.embedding, fields = this.#fieldsOf(record);
    return has ? has.model === this.#model && has.dims === this.#dims && isDeepStrictEqual(has.fields, fields) : !fields.length;
  }

  /**
   * The records with vectors that fit.
   * @param {ItemRecord[]} records
   * @returns {Promise<ItemRecord[]>}
   */
  async embedded(records) {
    const texts = new Map(records.filter((record) => !this.fits(record))
      .map((record) => [record, this.#fieldsOf(record).flatMap((field) => textsAt(record.value, stepsOf(field)))]));
    const known = new Map([...texts.values()].flat().map((text) => [text, this.#cache.get(text)]));
    const lacking = [...known.keys()].filter((text) => !known.get(text));
    for (let start = 0; start < lacking.length; start += TEXTS_AT_ONCE) {
      const lot = lacking.slice(start, start + TEXTS_AT_ONCE), made = await this.#embeddings.embedDocuments(lot);
      if (made.length !== lot.length) throw new Error(`the embedding function gave ${made.length} vectors for ${lot.length} texts`);
      for (const [at, text] of lot.entries()) {
        const packed = pack(unit(made[at], this.#dims));
        known.set(text, packed);
        this.#cache.put(text, packed, text.length + packed.length);
      }
    }
    return records.map((record) => {
      const vectors = texts.get(record)?.map((text) => /** @type {string} */ (known.get(text)));
      return vectors ? { ...record, embedding: { model: this.#model, dims: this.#dims, fields: this.#fieldsOf(record), vectors } } : record;
    });
  }

  /**
   * For each record the similarity of its nearest vector, or undefined if the record has no vector.
   * @param {string} query
   * @param {ItemRecord[]} records
   */
  async scores(query, records) {
    const wanted = unit(await this.#embeddings.embedQuery(query), this.#dims);
    return (await this.embedded(records)).map(({ embedding }) =>
      (embedding?.vectors.length ? Math.max(...embedding.vectors.map((packed) => similarity(wanted, packed))) : undefined));
  }

  /** @param {ItemRecord} record */
  #fieldsOf({ value, index = this.#fields }) { return value !== null && index || []; }
}

/** @type {(given: unknown) => string[]} */
export function paths(given) {
  if (Array.isArray(given) && given.every((path) => typeof path === "string")) return [...given];
  throw new TypeError(`the fields to index are ${JSON.stringify(given)}, want a list such as ["text"]`);
}

/** @type {(path: string) => string[]} */
const stepsOf = (path) => (path === "$" ? [] : path.match(/\[[^\]]*\]|\{[^}]*\}|[^.[{]+/g) ?? []);

/**
 * The texts at a path, as InMemoryStore finds them. The getTextAtPath that LangGraph exports knows fewer paths.
 * @type {(value: any, steps: string[]) => string[]}
 */
function textsAt(value, [step, ...rest]) {
  if (value === null || value === undefined) return [];
  if (typeof value !== "object") return step === undefined ? [String(value)] : [];
  if (step === undefined) return [JSON.stringify(value, null, 2)];
  if (step.startsWith("{")) return step.slice(1, -1).split(",").flatMap((field) => textsAt(value, stepsOf(field.trim())));
  if (step.startsWith("[") && !Array.isArray(value)) return [];
  if (step === "*" || step === "[*]") return Object.values(value).flatMap((one) => textsAt(one, rest));
  if (/^\[-?\d+\]$/.test(step)) return textsAt(value.at(Number(step.slice(1, -1))), rest);
  return Object.hasOwn(value, step) ? textsAt(value[step], rest) : [];
}

/**
 * Checks what an embedding function gave, and scales it to the length 1. A vector of zeros stays as it is.
 * @type {(vector: number[], dims: number) => number[]}
 */
function unit(vector, dims) {
  if (vector.length !== dims) throw new Error(`the embedding function gave a vector of ${vector.length} numbers, but index.dims is ${dims}`);
  const length = Math.hypot(...vector);
  if (!Number.isFinite(length)) throw new Error("the embedding function gave a number that is not finite");
  return Array.from(vector, (number) => number / (length || 1));
}

/** @param {number[]} vector */
function pack(vector) {
  const bytes = Buffer.alloc(4 * vector.length);
  for (const [at, number] of vector.entries()) bytes.writeFloatLE(number, 4 * at);
  return bytes.toString("base64");
}

/**
 * The cosine between two vectors of the length 1.
 * @type {(query: number[], packed: string) => number}
 */
function similarity(query, packed) {
  const bytes = Buffer.from(packed, "base64");
  return query.reduce((sum, number, at) => sum + number * bytes.readFloatLE(4 * at), 0);
}
