// Gives the adapters the pictures and files of other clients' messages. The node decides what a model gets of a stored file.
// It is no part of what the package offers.

import { codeOf } from "./adapter.js";

const FILE_ID = /^sha256-[0-9a-f]{64}$/;
const MOST_BYTES = 32 << 20; // of the parts of one history: the base64 of the 24 MiB that a model view has at most
const LONGEST_NAME = 255; // characters
const FILES = ["file", "image", "image_url", "input_image", "input_file"]; // types of the parts that are pictures or files
const FILE_VALUES = ["url", "image_url", "file_data", "base64", "data", "image", "file"]; // members with a URL or base64
const MEDIA_TYPES = ["mediaType", "mime_type", "mimeType", "media_type"];

/** @typedef {{ id: string, name: string }} StoredFile */

/**
 * The file of the session that a content part names, in the form of any model API.
 * @param {any} part
 * @returns {StoredFile | undefined}
 */
export function storedFile(part) {
  const inner = [part, part?.file, part?.source].find((one) => typeof one?.file_id === "string" && FILE_ID.test(one.file_id));
  return inner && { id: inner.file_id, name: String(inner.filename || "").slice(0, LONGEST_NAME).toWellFormed() };
}

/**
 * The text that a model gets in place of a file.
 * @param {StoredFile} file @param {string} remark
 */
export const noteFor = ({ name }, remark) => ({ type: "text", text: `[${`file ${name}`.trim()}, ${remark}]` });

/**
 * A part of Chat Completions for each file. The last files have the first claim on MOST_BYTES.
 * @param {import("./causeway.js").Client} client
 * @param {{ space: string, id: string }} session
 * @param {StoredFile[]} files
 * @returns {Promise<Record<string, any>[]>}
 */
export async function partsFor(client, session, files) {
  const parts = [], read = new Map();
  let room = MOST_BYTES;
  for (const file of files.toReversed()) {
    const key = `${file.id} ${file.name}`;
    if (room >= 0) {
      if (!read.has(key)) read.set(key, await readPart(client, session, file));
      room -= read.get(key).length;
    }
    parts.push(room >= 0 ? JSON.parse(read.get(key)) : noteFor(file, "not shown, because later files take its place"));
  }
  return parts.reverse();
}

/**
 * The part for a file, as JSON.
 * @param {any} client @param {{ space: string, id: string }} session @param {StoredFile} file
 */
async function readPart(client, { space, id }, file) {
  const query = new URLSearchParams({ for: "openai", ...(file.name && { filename: file.name }) });
  let reason = "the node is older than this client";
  try {
    const answer = await client.download(`/v1/spaces/${encodeURIComponent(space)}/sessions/${encodeURIComponent(id)}/files/${file.id}?${query}`);
    if (answer.type.startsWith("application/json")) return await answer.text();
  } catch (error) {
    if (!codeOf(error)) throw error;
    reason = error.message;
  }
  console.warn(`causeway: the model gets a note in place of the file ${file.id} of session ${id}: ${reason}`);
  return JSON.stringify(noteFor(file, "which cannot be read"));
}

/**
 * Puts the stored files into users' messages that were just read. Each such part gets the member stored, with the part that it replaces.
 * @param {import("./causeway.js").Client} client
 * @param {{ space: string, id: string }} session
 * @param {any[]} messages
 */
export async function insertFiles(client, session, messages) {
  const places = messages.filter(({ role, content }) => role === "user" && Array.isArray(content))
    .flatMap(({ content }) => content.map((part, at) => ({ content, at, file: storedFile(part) }))).filter(({ file }) => file);
  const parts = await partsFor(client, session, places.map(({ file }) => file));
  for (const [i, { content, at }] of places.entries()) content[at] = { ...parts[i], stored: content[at] };
}

/**
 * A picture or file of any client as a data URL. A link becomes a text, because a framework or a model's server would fetch it.
 * @param {any} part
 * @returns {{ url?: string, mediaType?: string, filename?: string, text?: string } | undefined} nothing for other parts
 */
export function inlineFile(part) {
  if (part?.type === "input_audio" && part.stored) return { text: noteFor(storedFile(part.stored), "which this model cannot read").text };
  if (!FILES.includes(part?.type)) return undefined;
  const inner = [part.image_url, part.file, part.source].find((one) => one && typeof one === "object") ?? part;
  const [value = "", declared] = [FILE_VALUES, MEDIA_TYPES].map((keys) => keys.map((key) => inner[key]).find((one) => typeof one === "string"));
  const url = value && declared && !value.includes(":") ? `data:${declared};base64,${value}` : value;
  const mediaType = /^data:([^;,]+)/.exec(url)?.[1];
  if (!mediaType) return { text: `[${`file ${url}`.trim()}]` };
  return { url, mediaType, ...(typeof inner.filename === "string" && { filename: inner.filename }) };
}
