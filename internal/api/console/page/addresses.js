// What an address of the console names, and whether the token may read that page.
import { rightsOf } from "./rights.js";

/** @typedef {{ name: string, names: string[], query: URLSearchParams }} Address */

/** How many names follow the name of a view, as in #session/SPACE/NAME. Other views have none. */
const nameCounts = { edge: 1, session: 2, rollout: 2 };

/** The right that a view needs. Other views show whichever conversations the token reads. */
const needs = { "": "status", edges: "status", edge: "admin", session: "read", rollouts: "readRollouts", rollout: "readRollouts",
  people: "list", person: "list", erasure: "reports" };

/** @param {string} hash @returns {Address | undefined} undefined if the address is malformed */
export function parseAddress(hash) {
  const [path, ...query] = hash.slice(1).split("?"),
    [name, ...names] = path.split("/");
  if (names.length !== (nameCounts[name] ?? 0) || names.includes("")) return undefined;
  try {
    return { name, names: names.map(decodeURIComponent), query: new URLSearchParams(query.join("?")) };
  } catch {
    return undefined; // a broken escape
  }
}

/** @param {Parameters<typeof rightsOf>[0]} identity @param {string} hash */
export function mayOpen(identity, hash) {
  const address = parseAddress(hash);
  if (!address) return false;
  const [space = address.query.get("space") || undefined, session] = address.names;
  return rightsOf(identity, space, session)[needs[address.name] ?? "readSome"];
}
