// Collects what a DeltaChannel is built of, also across merges. It does no IO.

import { Lacking, place, placeOf } from "./archive.js";
import { unredacted } from "./calls.js";

/** @typedef {import("./archive.js").Entry} Entry */

const WOVEN = "00000000-0000-0000-0000-000000000000"; // stands for the task that wrote other programs' messages

/**
 * A checkpoint and those that it continues or has merged, the oldest first and an earlier branch before a later.
 * @param {import("./archive.js").Archive} archive
 * @param {Entry} last
 * @param {Set<string>} known the places to leave out; it gets the others
 * @returns {Generator<Entry>}
 */
export function* lineage(archive, last, known) {
  for (const todo = [{ entry: last, ready: false }]; todo.length;) {
    const { entry, ready } = todo.pop();
    if (ready) yield entry;
    else if (entry === last || !known.has(placeOf(entry))) {
      known.add(placeOf(entry));
      const before = [entry.parent, ...entry.merged ?? []].flatMap((id) => archive.checkpoints.get(place(entry.ns, id)) ?? []);
      todo.push({ entry, ready: true }, ...before.map((one) => ({ entry: one, ready: false })));
    }
  }
}

/**
 * The last stored value of a channel before a checkpoint, and the writes since.
 * @param {import("./values.js").Values} values
 * @param {Entry} last
 * @param {string} channel
 * @param {string | null} messages the channel of the conversation
 */
export async function deltaHistory(values, last, channel, messages) {
  const { archive } = values, line = new Set();
  /** @type {{ writes: import("@langchain/langgraph-checkpoint").CheckpointPendingWrite[], seed?: unknown }} */
  const found = { writes: [] };
  let seed = last, known = new Set();
  while (seed && (seed === last || !(channel in seed.values))) {
    line.add(seed);
    const { ns, parent, versions } = seed;
    seed = archive.checkpoints.get(place(ns, parent));
    if (!seed && parent && channel in versions) throw new Lacking("a DeltaChannel needs earlier checkpoints, which the session does not have");
  }
  if (seed) {
    found.seed = await values.decode(seed.values[channel]);
    known = [...line].some(({ merged }) => merged?.length) ? archive.ancestry([seed]) : new Set([placeOf(seed)]);
  }
  const applied = new Set();
  for (const entry of lineage(archive, last, known)) {
    if (channel === messages && entry.woven) found.writes.push([WOVEN, channel, await values.decode(entry.woven)]);
    const discards = !line.has(entry) && ["input", "fork"].includes((await values.decode(entry.metadata)).source);
    if (applied.has(entry.parent) || discards || entry.reading) continue;
    applied.add(entry.parent);
    for (const write of archive.writes(place(entry.ns, entry.parent))) {
      if (write.channel !== channel) continue;
      const value = await values.decode(write.value);
      found.writes.push([write.task, channel, channel === messages ? unredacted(value, values.conversation, entry.turn) : value]);
    }
  }
  return found;
}
