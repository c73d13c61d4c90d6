// The check of an approval's time limit, for the client and its adapters. It is no part of what the package offers.

/** @param {unknown} within */
export function checkWithin(within) {
  if (within === undefined || typeof within === "number" && within >= 1 && within < Infinity) return;
  throw new TypeError(`within is a number of milliseconds, at least 1, not the ${typeof within} ${within}`);
}
