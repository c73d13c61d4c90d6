// A write says how long it has waited, so that a node can tell whether it was made before a removal. Too high an age could
// lose a new write, so each doubt gives a lower age.

const LEAST_AGE = 20; // ms; a younger write states no age
const EARLIEST_DATE = Date.UTC(2026, 0); // a clock that shows an earlier date was never set
const LONGEST_VERSION = 2_000; // characters of a version that a write names; proxies bound the size of headers

/**
 * When a write was made, and since when it may have been sent, by performance.now(). The version is the session's at that time.
 * @typedef {{ made: number, tried: number, version?: string }} Age
 */

/** Converts a past date to the monotonic clock. @type {(date: number) => number} */
export function monotonicOf(date) {
  const waited = date < EARLIEST_DATE ? 0 : Math.max(0, Date.now() - date);
  return performance.now() - waited;
}

/**
 * The headers that state the age of a write, unless the write is too young. A node that would ignore the age refuses this Accept.
 * @type {(age: Age | undefined) => Record<string, string>}
 */
export function ageHeaders(age) {
  const now = performance.now();
  if (!age || !(now - age.made >= LEAST_AGE)) return {};
  const named = age.version && age.version.length <= LONGEST_VERSION ? `; version=${age.version}` : "";
  return { "Causeway-Age": `${Math.floor(now - age.made)}; tried=${Math.floor(now - age.tried)}${named}`, Accept: "application/vnd.causeway.aged+json" };
}
