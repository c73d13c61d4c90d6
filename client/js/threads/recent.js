// Finds out which part of a thread's history the last changes of its session hold completely. It does no IO.

import { highest, placeOf } from "./archive.js";
import { editedBy } from "./conversation.js";

/**
 * Reads the last patches of the key langgraph, and returns the places of the checkpoints that were written after the last gap.
 *
 * A gap is a patch that removes an unread entry, or that passes entries into the history, which come in any order.
 * So each checkpoint that the context held at the last gap is known.
 * @param {import("./thread.js").Thread} thread
 * @param {Record<string, unknown>[]} patches
 */
export function takeRecent({ archive }, patches) {
  const start = patches.findLastIndex((patch) => Object.keys(patch).some((key) => key.includes("-"))) + 1, written = new Set();
  let names = [], hasGap = false;
  for (const patch of patches.slice(start)) {
    for (const [key, piece] of Object.entries(patch).filter(([, value]) => value)) {
      names.push(archive.take(piece));
      written.add(key);
    }
    if (Object.keys(patch).some((key) => !written.has(key))) [names, hasGap] = [[], true];
  }
  const entries = hasGap ? names.map((name) => archive.entries.get(name)) : [];
  return new Set(entries.filter((one) => one?.kind === "checkpoint").map(placeOf));
}

/**
 * The id above which all checkpoints are among the recent ones, or undefined if a checkpoint lacks top.
 * @param {import("./thread.js").Thread} thread
 * @param {Set<string>} recent
 */
export function floorOf({ archive, conversation }, recent) {
  const earlier = [...archive.checkpoints.values()].filter((one) => !recent.has(placeOf(one)));
  if (earlier.some(({ top }) => top === undefined)) return undefined;
  // A checkpoint from before the graph replaced a message needs that message's earlier version.
  const editors = [...conversation.lines.values()].map(({ stored }) => editedBy(stored));
  return highest([...editors, ...earlier.flatMap(({ id, top }) => [id, top])]);
}
