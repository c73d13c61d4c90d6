// Finds what a tool's schema would drop or convert in the arguments that a person has changed. It does no IO, and is no part of
// what the package offers.

import { isDeepStrictEqual } from "node:util";

/**
 * What the model gets in place of a run, or nothing if `parsed` has each changed member as it was decided.
 * @param {any} decided @param {any} proposed without it, every member counts as changed @param {any} parsed
 */
export function misfitText(decided, proposed, parsed) {
  const [member] = misfits(decided, proposed, parsed, []);
  return member && `This call was not run. A reviewer changed it, and the tool would ignore or alter "${member.join(".")}".`;
}

const isObject = (value) => typeof value === "object" && value !== null;

/** @param {any} given @param {any} proposed @param {any} parsed @param {string[]} path @returns {Generator<string[]>} */
function* misfits(given, proposed, parsed, path) {
  if (isDeepStrictEqual(given, proposed)) return; // the model's own value
  if (!isObject(given)) {
    if (!isSame(given, parsed)) yield path;
  } else if (!isObject(parsed) || Array.isArray(given) && given.length !== parsed.length) {
    yield path;
  } else {
    for (const [name, value] of Object.entries(given)) yield* misfits(value, proposed?.[name], parsed[name], [...path, name]);
  }
}

/** JSON has only a string for a date or a URL. A strict schema has null for a member that is left out. */
function isSame(given, parsed) {
  if (typeof given !== "string" || !isObject(parsed)) return given === (parsed ?? null);
  return parsed instanceof Date ? Date.parse(given) === parsed.getTime() : given === parsed.toJSON?.();
}
