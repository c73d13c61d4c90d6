// Keeps the values that two sites gave one key of a LangGraph store. _store_rivals.py of the Python client does the same, and
// describes the rule. It is no part of what the package offers.

import { isDeepStrictEqual } from "node:util";

/** @import { ItemRecord } from "./store-records.js" */

const REMEMBERED = 16; // ids in replaces; a refreshed value that is older than these counts as a rival

/**
 * Releases up to 0.7.0 wrote no ids, and leaves have none.
 * @param {ItemRecord} record
 */
const idOf = (record) => record.id ?? record.updated_at;

/**
 * The record with these rivals in place of its own. Each value is kept once, without its vectors.
 * @type {(record: ItemRecord, rivals: ItemRecord[]) => ItemRecord}
 */
export function withRivals(record, rivals) {
  /** @type {ItemRecord[]} */
  const kept = [];
  for (const rival of rivals) {
    if (rival.value === null || kept.some(({ value }) => isDeepStrictEqual(value, rival.value))) continue;
    const bare = { ...rival };
    delete bare.embedding;
    delete bare.rivals;
    delete bare.replaces;
    kept.push(bare);
  }
  const result = { ...record };
  delete result.rivals;
  return kept.length ? { ...result, rivals: kept } : result;
}

/**
 * The winner of concurrent records. If their values differ, all of those are its rivals, also its own value.
 * @type {(winner: ItemRecord, concurrent: ItemRecord[]) => ItemRecord}
 */
export function joined(winner, concurrent) {
  if (concurrent.length < 2) return winner;
  const gone = new Set(concurrent.flatMap(({ replaces = [], rivals = [] }) => replaces.filter((id) => !rivals.map(idOf).includes(id))));
  const values = concurrent.filter((one) => one.value !== null && !gone.has(idOf(one)));
  const disputed = values.some(({ value }) => !isDeepStrictEqual(value, winner.value)) ? values : [];
  const earlier = concurrent.flatMap(({ rivals = [] }) => rivals).filter((rival) => !gone.has(idOf(rival)));
  return withRivals(winner, [...earlier, ...disputed]);
}

/**
 * What a record with these rivals replaces if it follows `before`.
 * @type {(before: ItemRecord, rivals: ItemRecord[]) => string[]}
 */
export function replacedBy(before, rivals) {
  const dropped = (before.rivals ?? []).map(idOf).filter((id) => id !== idOf(before) && !rivals.map(idOf).includes(id));
  return [...before.replaces ?? [], ...dropped.sort(), idOf(before)].slice(-REMEMBERED);
}
