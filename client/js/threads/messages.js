// Translates between LangChain's messages and those of a session. It does no IO.
//
// HAZARD: anybody who may write to the session can write the metadata of a message. So the class of a message follows
// from its role alone, and nothing of a message goes through the serializer.

import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { AIMessage, BaseMessage, HumanMessage, SystemMessage, ToolMessage } from "@langchain/core/messages";
import { digest } from "../adapter.js";

/** @typedef {Record<string, any>} Stored a message as a node gives it */
/** @typedef {BaseMessage & Record<string, any>} Message */

const NAME = /^[A-Za-z0-9][A-Za-z0-9._~:-]{0,127}$/;
export const WORD = /^[ -~]{1,128}$/; // fits the fields name and tool_call_id
const DEEPEST = 48; // levels of JSON; a request has at most 64
const ROLES = { human: "user", ai: "assistant", tool: "tool", system: "system" };
export const CLASSES = { user: HumanMessage, assistant: AIMessage, tool: ToolMessage, system: SystemMessage, developer: SystemMessage };
export const STATISTICS = ["response_metadata", "usage_metadata"];
export const SEVERAL = "This call was answered at several sites, which did not know of each other. All these results happened:";
const GIVEN = /^(k~.*|.*~.*\.\d+)$/; // the ids that only a node may give
const EXTRAS = ["name", "tool_call_id", "additional_kwargs", "invalid_tool_calls", "artifact", "status", "metadata", ...STATISTICS];

/**
 * The id that a message has in the session.
 * @param {string} id
 */
export const nameOf = (id) => (NAME.test(id) ? id : `lc-${digest(id)}`);

/**
 * The id under which a node takes a message that it lacks. An import writes the same.
 * @param {string} name
 */
export const idOfCopy = (name) => (GIVEN.test(name) ? `was:${name}:` : name);

/** @param {string | undefined} id */
const firstNamed = (id) => (id?.startsWith("was:") && idOfCopy(id.slice(4, -1)) === id ? id.slice(4, -1) : id);

/**
 * Gives a copy and its parent the ids that checkpoints know. held is the id of a copy in the session.
 * @param {Stored} stored
 * @returns {Stored}
 */
export function asFirstNamed(stored) {
  const id = firstNamed(stored.id), parent = firstNamed(stored.parent);
  return { ...stored, id, ...(parent && { parent }), ...(id !== stored.id && { held: stored.id }) };
}

/**
 * Whether a value is part of a conversation. A RemoveMessage is not.
 * @type {(value: unknown) => boolean}
 */
export const isMessage = (value) => BaseMessage.isInstance(value) && Object.hasOwn(ROLES, value.type);

/** @type {(value: unknown) => boolean} */
export const isObject = (value) => typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;

/** @param {Message} message */
export const isChunk = (message) => typeof message.concat === "function";

/** @type {(message: Message, id: string) => Message} */
export const withId = (message, id) => Object.assign(Object.create(Object.getPrototypeOf(message)), message, { id, lc_kwargs: { ...message.lc_kwargs, id } });

/**
 * Gives ids to messages that have none, as LangGraph's reducer does later.
 * @param {any} update
 */
export function giveIds(update) {
  for (const one of [update].flat()) if (isMessage(one) && !one.id) one.id = one.lc_kwargs.id = randomUUID();
}

/**
 * Whether a value comes back from a node as it is.
 * @param {any} value
 * @returns {boolean}
 */
export function isJson(value, depth = 0) {
  if (typeof value === "string") return value.isWellFormed();
  const inner = Array.isArray(value) ? [...value] : isObject(value) && [...Object.keys(value), ...Object.values(value)];
  if (inner) return depth < DEEPEST && inner.every((one) => isJson(one, depth + 1));
  return value === null || typeof value === "boolean" || Number.isFinite(value);
}

/**
 * A copy without undefined fields, of which models' answers have many.
 * @param {any} value
 * @returns {any}
 */
function tidy(value, depth = 0) {
  if (depth > DEEPEST) return value;
  if (Array.isArray(value)) return value.map((one) => tidy(one, depth + 1));
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).filter(([, one]) => one !== undefined).map(([key, one]) => [key, tidy(one, depth + 1)]));
}

/**
 * All that a message says, for comparisons.
 * @param {Message} message
 * @returns {Record<string, any>}
 */
export function fieldsOf(message) {
  const fields = { type: message.type, chunk: isChunk(message), id: message.id, content: tidy(message.content) };
  for (const key of EXTRAS) {
    const value = tidy(message[key]), empty = key !== "artifact" && (isObject(value) || Array.isArray(value)) && !Object.keys(value).length;
    if (value !== undefined && !empty) fields[key] = value;
  }
  return { ...fields, calls: tidy(message.tool_calls ?? []).map((call) => ({ ...call, type: "tool_call" })) };
}

/** @type {(one: Message, other: Message) => boolean} */
export const equal = (one, other) => isDeepStrictEqual(fieldsOf(one), fieldsOf(other));

/**
 * A message in the form of Chat Completions. Fields that are not JSON are left out.
 * @param {Message} message
 */
export function toStored(message) {
  const fields = fieldsOf(message), { id, content, calls } = fields;
  const langchain = Object.fromEntries(EXTRAS.filter((key) => isJson(fields[key])).map((key) => [key, fields[key]]));
  /** @type {Stored} */
  const stored = { id: nameOf(id), role: ROLES[message.type], content: isJson(content) ? content : message.text.toWellFormed(), metadata: { langchain } };
  if (stored.id !== id && isJson(id)) langchain.id = id;
  for (const key of ["name", "tool_call_id"].filter((one) => WORD.test(langchain[one] ?? ""))) {
    stored[key] = langchain[key];
    delete langchain[key];
  }
  if (calls.length && isJson(calls)) {
    stored.tool_calls = calls.map(({ id, name, args }) => ({ id, type: "function", function: { name, arguments: JSON.stringify(args) } }));
  }
  return stored;
}

/**
 * What the checkpointer keeps beside the content; nothing if another program wrote the message.
 * @param {Stored} stored
 */
export const extrasOf = ({ metadata }) => (isObject(metadata?.langchain) ? metadata.langchain : undefined);

/**
 * The tool calls of a message, in LangChain's form.
 * @param {Stored} stored
 */
export function callsOf({ id, role, tool_calls: calls }) {
  return (role === "assistant" && Array.isArray(calls) ? calls : []).filter(isObject).map((call, i) => {
    const { name = "", arguments: given } = call.function ?? call;
    return { name: String(name), args: argumentsOf(given || {}), id: String(call.id || `${id}:${i}`), type: "tool_call" };
  });
}

/** @param {unknown} given */
function argumentsOf(given) {
  try {
    const value = typeof given === "string" ? JSON.parse(given) : tidy(given);
    return isObject(value) ? value : { input: value };
  } catch {
    return { input: given };
  }
}

/**
 * A new object, which shares nothing with the stored message.
 * @param {Stored} stored
 * @returns {Message}
 */
export function fromStored(stored) {
  const { id, role, name } = stored, content = stored.content ?? "", extras = extrasOf(stored) ?? {};
  const usual = typeof content === "string" || Array.isArray(content) && content.every(isObject);
  /** @type {Record<string, any>} */
  const fields = { id, content: usual ? tidy(content) : JSON.stringify(content), ...(name && { name }) };
  if (role === "tool") fields.tool_call_id = stored.tool_call_id ?? "";
  if (role === "assistant") fields.tool_calls = callsOf(stored);
  for (const key of EXTRAS) {
    if (key in extras && (isObject(extras[key]) || !["additional_kwargs", "response_metadata"].includes(key))) fields[key] = tidy(extras[key]);
  }
  if (typeof extras.id === "string" && nameOf(extras.id) === id) fields.id = extras.id; // else it could replace another message
  return new CLASSES[role](fields);
}
