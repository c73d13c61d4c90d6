// Reads checkpoints in the form of release 0.2.0, which kept them as messages. It does no IO.

import { WRITES_IDX_MAP } from "@langchain/langgraph-checkpoint";
import { Foreign } from "./archive.js";

/** @param {import("./messages.js").Stored} message */
export const isLegacy = ({ role }) => ["checkpoint", "writes", "part"].includes(role);

const MIRROR = "mirror-"; // begins the id of a message in which a release up to 0.7.0 repeated a checkpoint in this form

/**
 * The checkpoints and writes in some messages, by the id of the message. Mirrors only lend their values.
 * @param {import("./messages.js").Stored[]} messages
 * @param {(encoded: any) => Promise<any>} decode
 * @returns {Promise<Map<string, import("./archive.js").Entry>>}
 */
export async function legacyEntries(messages, decode) {
  const texts = new Map(messages.map(({ id, content }) => [id, content]));
  const encoded = ({ type, base64, parts, end }) => {
    if (!parts.every((id) => texts.has(id))) throw new Error("a part of the thread has not reached this node yet");
    return { type, base64, get bytes() { return parts.map((id) => texts.get(id)).join("") + end; } }; // values share parts
  };
  const found = new Map(), values = new Map(); // a value is stored with the first checkpoint that has it
  for (const { id, role: kind, content } of messages.filter(({ role }) => role !== "part")) {
    if (content.at === undefined) throw new Foreign();
    const entry = { ...content, kind, legacy: true };
    found.set(id, entry);
    if (kind === "writes") {
      entry.id = content.checkpoint;
      entry.writes = content.writes.map(([channel, value], i) => [WRITES_IDX_MAP[channel] ?? i, channel, encoded(value)]);
      continue;
    }
    [entry.checkpoint, entry.metadata] = [content.checkpoint, content.metadata].map(encoded);
    entry.versions = (await decode(entry.checkpoint)).channel_versions;
    for (const [channel, version, value] of content.values) values.set(JSON.stringify([content.ns, channel, version]), encoded(value));
  }
  for (const entry of found.values()) {
    const all = Object.entries(entry.versions ?? {}).map((one) => [one[0], values.get(JSON.stringify([entry.ns, ...one]))]);
    entry.values = Object.fromEntries(all.filter(([, value]) => value));
  }
  return new Map([...found].filter(([id]) => !id.startsWith(MIRROR)));
}
