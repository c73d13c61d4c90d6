// Finds out which part of a thread's history the last changes of its session hold completely. It does no IO.

import { highest, highestId, lacksTop } from "./archive.js";
import { editedBy } from "./conversation.js";

/**
 * Reads the last patches of the key langgraph, and names the checkpoints that were written after the last gap.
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
  return names.filter((name) => hasGap && archive.entries.get(name)?.kind === "checkpoint");
}

/**
 * The id above which all checkpoints are among the recent ones, or undefined if that is not known.
 * @param {import("./thread.js").Thread} thread
 * @param {string[]} recent
 */
export function floorOf(thread, recent) {
  const { entries } = thread.archive, ids = new Set();
  if (!thread.knowsTop() || [...entries.values()].some(lacksTop)) return undefined;
  const floors = [highestId([...entries].filter(([name]) => !recent.includes(name)).map(([, entry]) => entry))];
  for (const { id, top } of recent.map((name) => entries.get(name))) { // it may be an earlier checkpoint that was written again, so its top counts too
    if (!ids.has(top)) floors.push(top);
    ids.add(id);
  }
  // A checkpoint from before the graph replaced a message needs that message's earlier version.
  const editors = [...thread.conversation.lines.values()].map(({ stored }) => editedBy(stored));
  return highest([...floors, ...editors]);
}
