// Decides which session holds the conversation that a framework knows by an id. _names.py of the Python client does the
// same, and ../testdata/names.json holds both to it. It is no part of what the package offers.

import { createHash } from "node:crypto";
import { GONE, codeOf } from "./adapter.js";

const MOST_STORED = 128; // bytes of a session's name, as a node stores it
const MOST_RENEWED = 113; // leaves room for the number that a node adds each time a name is used again
const READABLE = 24; // bytes of an id that stay readable in a hashed name
const BASE32 = "abcdefghijklmnopqrstuvwxyz234567";

const SIMPLE = /^[A-Za-z0-9][A-Za-z0-9._~:-]*$/; // a node stores such a name as it is
const UNFIT = /^\.{0,2}$|[\p{Cc}\p{Cs}]/u; // a node refuses such a name
const NUMBERED = /^n~~([A-Za-z0-9._:-]|~[0-9A-F]{2})+~~(0|[1-9][0-9]{0,9})$/; // means a session of another name
const HASHED = /^.{0,24}~[a-z2-7]{24}$/su; // is the session of another id

/** The text of an id. Numbers, and objects that have a text of their own, are the same id as that text. */
export function textOfId(id) {
  const text = String(id);
  if (typeof id !== "string" && (id === undefined || id === null || /^\[object \w+\]$/.test(text))) {
    throw new TypeError(`${text} is no id: all conversations with such an id would share one session`);
  }
  return text;
}

/**
 * The names that the session of an id may have. Usually that is the id alone, or else a hashed name alone. An id that is
 * nearly too long has both: a node would shorten its name to use it again, so the hashed name follows once the session is over.
 */
export function namesOf(id) {
  if (UNFIT.test(id) || NUMBERED.test(id) || HASHED.test(id)) return [hashed(id)];
  const escaped = Buffer.byteLength(id) + 2 * Buffer.byteLength(id.replace(/[A-Za-z0-9._:-]/g, ""));
  if (escaped <= MOST_RENEWED) return [id];
  const stored = SIMPLE.test(id) ? id.length : "n~~".length + escaped + "~~0".length;
  return stored <= MOST_STORED ? [id, hashed(id)] : [hashed(id)];
}

/** The session of an id. A node is asked only if the id has two names. */
export async function locate(client, id, open = undefined) {
  const [first, second] = namesOf(id).map((name) => client.session(name, { open }));
  if (!second) return first;
  const lack = await lackOf(first);
  if (!lack) return first;
  const unused = lack === "session_not_found" && await lackOf(second) === "session_not_found";
  return unused ? first : second;
}

/** The code that says why a session is not there, or nothing if it is there. */
async function lackOf(session) {
  try {
    await session.document();
    return undefined;
  } catch (error) {
    if (GONE.includes(codeOf(error))) return codeOf(error);
    throw error;
  }
}

/** The beginning of an id and 120 bits of its SHA-256, as the Redis endpoint names the session of a long key. */
export function hashed(id) {
  const bytes = Buffer.concat(id.split(/(\p{Cs})/u).map((part, i) => (i % 2 ? loneSurrogate(part) : Buffer.from(part))));
  const bits = [...createHash("sha256").update(bytes).digest().subarray(0, 15)]
    .map((byte) => byte.toString(2).padStart(8, "0")).join("");
  const readable = bytes.subarray(0, READABLE).toString().replace(/[\p{Cc}\uFFFD]/gu, "");
  return `${readable}~${bits.replace(/.{5}/g, (five) => BASE32[parseInt(five, 2)])}`;
}

/** Encodes half a character as UTF-8 would encode its number. Buffer gives the same bytes for all of them. */
function loneSurrogate(half) {
  const code = half.charCodeAt(0);
  return Buffer.from([0xE0 | code >> 12, 0x80 | code >> 6 & 0x3F, 0x80 | code & 0x3F]);
}
