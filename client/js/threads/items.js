// Shows items of the Responses API, as the OpenAI endpoint stores them, as Chat Completions. It does no IO.

import { extrasOf } from "./messages.js";

/** @typedef {import("./messages.js").Stored} Stored */

const CALLS = ["function_call", "custom_tool_call"];
const OUTPUTS = ["function_call_output", "custom_tool_call_output"];
const MEMBERS = ["type", "call_id", "namespace", "arguments", "input", "output", "status", "summary", "encrypted_content"];

/**
 * An edit turns a call into a text, as in a node's model views.
 * @param {Stored} stored
 */
export const isCall = ({ type, role, call_id: id, edited_at: edited }) => CALLS.includes(type) && !edited && role === "assistant" && typeof id === "string";

/** @param {Stored} stored */
export const isOutput = ({ type, role, call_id: id }) => OUTPUTS.includes(type) && role === "tool" && typeof id === "string";

/**
 * Whether this is reasoning, or a call of a tool that the API defines. Chat Completions has no form for those.
 * @param {Stored} stored
 */
export function isOpaque({ type, role, content, call_id: id }) {
  const builtIn = typeof type === "string" && type.endsWith("_call") && !CALLS.includes(type) && id !== undefined && !content;
  return (type === "reasoning" || builtIn) && role === "assistant";
}

/**
 * Whether the endpoint keeps this message from later turns, as it does with a job's request for a title.
 * @param {Stored} stored
 */
export const isSideQuestion = ({ metadata }) => metadata?.via === "openai" && metadata.aside === true;

/**
 * What a copy of an item needs beside the fields of a message; nothing for other messages.
 * @param {Stored} stored
 */
export function itemMembers(stored) {
  const members = () => Object.fromEntries(MEMBERS.map((key) => [key, stored[key]]));
  if (isOutput(stored)) return { ...members(), output: stored.content ?? stored.output };
  if (isCall(stored) || stored.type === "reasoning") return members();
  return stored.type === "message" ? { type: "message" } : undefined;
}

/**
 * An item as a message, with the calls of its answer. Other messages stay as they are.
 * @param {Stored} stored
 * @param {Stored[]} calls
 */
export function asChat(stored, calls) {
  if (!itemMembers(stored)) return stored;
  const chat = { ...stored };
  if (isOutput(stored)) {
    chat.tool_call_id = stored.call_id;
    chat.content ??= stored.output; // an edit sets the content
  }
  if (isCall(stored)) delete chat.name; // of the tool
  if (calls.length) chat.tool_calls = calls.map((call) => ({ id: call.call_id, name: call.name, arguments: inputOf(call) }));
  if (Array.isArray(chat.content) && !extrasOf(stored)) chat.content = chat.content.map(partOf);
  chat.content ??= "";
  return chat;
}

/** @param {Stored} call */
const inputOf = (call) => (call.type === "function_call" ? call.arguments : { input: call.input ?? "" });

/** @param {any} part */
function partOf(part) {
  const is = (type, key) => part?.type === type && typeof part[key] === "string";
  if (is("input_text", "text") || is("output_text", "text")) return { type: "text", text: part.text };
  if (is("refusal", "refusal")) return { type: "text", text: part.refusal };
  if (is("input_image", "image_url")) return { type: "image_url", image_url: { url: part.image_url, ...(part.detail && { detail: part.detail }) } };
  if (is("input_file", "file_data")) return { type: "file", file: { file_data: part.file_data, ...(part.filename && { filename: part.filename }) } };
  return part;
}
