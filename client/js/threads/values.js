// Encodes the values of channels as JSON that refers to what is stored already. It does no IO.
//
// An encoded value is a list of items, or an object that one of these keys marks:
//   json     the value itself
//   bytes    what the serializer gave
//   span     the first and last id of a chain of the session's messages; in a list it stands for all of them
//   message  a message of the session, with the state's own value of it
//   aside    beside bytes or json: the id of a message that is kept out of the session
//   dict     an object that has messages in it
//   ref      an entry with a long value, or with a list: a part of the list base, then the items add

import { isUtf8 } from "node:buffer";
import { fromStored, isJson, isMessage, isObject, nameOf } from "./messages.js";

/** @typedef {import("@langchain/langgraph-checkpoint").SerializerProtocol} Serde */

const SHORT = 400; // characters of a value that is repeated in each checkpoint
const DEEPEST = 5; // levels at which messages are looked for

/**
 * A Send as LangGraph's serializer stores it.
 * @param {any} value
 */
const unsent = (value) => (value?.lg_name === "Send" ? { node: value.node, args: value.args, ...(value.timeout && { timeout: value.timeout }) } : value);

/** @param {any} given @returns {boolean} */
function hasMessages(given, depth) {
  const value = unsent(given), nests = depth < DEEPEST && (Array.isArray(value) || isObject(value));
  return nests ? Object.values(value).some((one) => hasMessages(one, depth + 1)) : isMessage(value);
}

/** @param {Record<string, any>} object @param {(value: any) => Promise<any>} change @returns {Promise<Record<string, any>>} */
export const mapValues = async (object, change) =>
  Object.fromEntries(await Promise.all(Object.entries(object).map(async ([key, value]) => [key, await change(value)])));

/** Encodes and decodes for one thread. */
export class Values {
  /**
   * @param {import("./thread.js").Thread} thread
   * @param {Serde} serde
   * @param {boolean} plain whether the serializer is LangGraph's. Another one may encrypt, so no value may go around it.
   */
  constructor({ archive, conversation }, serde, plain) {
    this.archive = archive;
    this.conversation = conversation;
    this.serde = serde;
    this.plain = plain;
  }

  /** @param {unknown} value */
  async dump(value) {
    if (this.plain && isJson(value)) return { json: value };
    const [type, data] = await this.serde.dumpsTyped(value), bytes = Buffer.from(data);
    return isUtf8(bytes) ? { type, bytes: bytes.toString() } : { type, bytes: bytes.toString("base64"), base64: true };
  }

  /** @param {any} value @returns {Promise<any>} */
  async encode(value, depth = 0) {
    const name = this.name(value);
    if (name) return this.conversation.line(name).standsFor(value) ? { span: [name, name] } : { message: name, value: await this.dump(value) };
    const nested = !isMessage(value) && this.conversation.lines.size > 0 && hasMessages(value, depth);
    if (Array.isArray(value) && (nested || !value.length || this.plain && !depth && typeof value[0] !== "number")) {
      return this.#joined(await Promise.all(Array.from(value, (one) => this.encode(one, depth + 1))));
    }
    return nested ? { dict: await mapValues(unsent(value), (one) => this.encode(one, depth + 1)) } : this.dump(value);
  }

  /**
   * Encodes the list of a conversation.
   * @param {any[]} messages
   * @param {Set<string>} aside those that are kept out of the session
   */
  async encodeConversation(messages, aside) {
    if (!aside.size) return this.encode(messages);
    return this.#joined(await Promise.all(messages.map(async (one) => {
      const name = isMessage(one) && nameOf(one.id);
      return aside.has(name) ? { ...await this.dump(one), aside: name } : this.encode(one, 1);
    })));
  }

  /**
   * The items of a list that are kept out of the session, by id.
   * @param {any} encoded
   * @returns {Map<string, any>}
   */
  asides(encoded) {
    const items = this.resolve(encoded ?? []);
    return new Map(Array.isArray(items) ? items.filter(({ aside }) => aside).map((item) => [item.aside, item]) : []);
  }

  /**
   * The id of a value in the session, if it is one of the session's messages.
   * @param {any} value
   */
  name(value) {
    const name = isMessage(value) && value.id ? nameOf(value.id) : undefined;
    return this.conversation.lines.has(name) ? name : undefined;
  }

  /** @param {Iterable<string>} names */
  encodeNames(names) {
    const wanted = new Set(names);
    return this.#joined([...this.conversation.lines.keys()].filter((name) => wanted.has(name)).map((name) => ({ span: [name, name] })));
  }

  /** @param {any[]} items */
  #joined(items) {
    const joined = [];
    for (const item of items) {
      const last = joined.at(-1)?.span;
      if (last && item.span && this.conversation.parent(item.span[0]) === last[1]) last[1] = item.span[1];
      else joined.push(item);
    }
    return joined;
  }

  /**
   * Moves a long value to an entry. Of a list, the entry has only what the former value lacks.
   * @param {any} encoded
   * @param {any} [former]
   */
  shorten(encoded, former) {
    if (JSON.stringify(encoded).length <= SHORT) return encoded;
    if (!Array.isArray(encoded)) return { ref: this.archive.pack({ kind: "value", value: encoded }) };
    const entry = { kind: "value", add: encoded, held: encoded.length }, items = former?.ref && this.resolve(former);
    if (Array.isArray(items)) {
      const [old, now] = [items, encoded].map((list) => list.map((one) => JSON.stringify(one))), skip = old.indexOf(now[0]);
      let keep = 0;
      while (keep < now.length && old[skip + keep] === now[keep]) keep++;
      if (keep === old.length && keep === now.length) return former;
      const held = this.archive.entry(former.ref).held + now.length - keep;
      // When most items of the chain are unused, a new chain begins.
      if (keep && held <= 2 * now.length) Object.assign(entry, { base: former.ref, skip, keep, add: encoded.slice(keep), held });
    }
    return { ref: this.archive.pack(entry) };
  }

  /**
   * Undoes shorten.
   * @param {any} encoded
   */
  resolve(encoded) {
    if (!encoded.ref) return encoded;
    const chain = [this.archive.entry(encoded.ref)], items = [];
    if (chain[0].value) return chain[0].value;
    while (chain.at(-1).base) chain.push(this.archive.entry(chain.at(-1).base));
    for (const { skip = 0, keep = 0, add } of chain.reverse()) {
      items.splice(0, skip);
      items.length = keep;
      for (const item of add) items.push(item);
    }
    return items;
  }

  /**
   * The session's messages in a value.
   * @param {any} given
   * @returns {string[]}
   */
  names(given) {
    const encoded = this.resolve(given ?? []);
    if (Array.isArray(encoded)) return encoded.flatMap((item) => this.names(item));
    if (encoded.span) return this.conversation.span(encoded.span);
    return encoded.message ? [encoded.message] : this.names(Object.values(encoded.dict ?? {}));
  }

  /**
   * Whether a value is a list of nothing but the session's messages, and messages that are kept out of it.
   * @param {any} encoded
   */
  isConversation(encoded) {
    const items = this.resolve(encoded);
    return Array.isArray(items) && items.every((item) => item.span || item.message || item.aside);
  }

  /**
   * A new copy of a value. Its messages are as they are now, or as they were at a checkpoint. Redacted ones are left out.
   * @param {any} given
   * @param {string} [checkpoint]
   * @returns {Promise<any>}
   */
  async decode(given, checkpoint) {
    const encoded = this.resolve(given);
    if (Array.isArray(encoded)) {
      const found = [];
      for (const item of encoded) {
        if (!item.span && !item.message) found.push(await this.decode(item, checkpoint));
        else for (const line of this.names(item).map((name) => this.conversation.line(name)).filter(({ shown }) => shown)) {
          found.push(item.span ? fromStored(line.at(checkpoint)) : await this.decode(item.value));
        }
      }
      return found;
    }
    if ("json" in encoded) return structuredClone(encoded.json);
    if (encoded.span || encoded.message) return (await this.decode([encoded], checkpoint))[0] ?? [];
    if (encoded.dict) return mapValues(encoded.dict, (one) => this.decode(one, checkpoint));
    return this.serde.loadsTyped(encoded.type, new Uint8Array(Buffer.from(encoded.bytes, encoded.base64 ? "base64" : "utf8")));
  }
}
