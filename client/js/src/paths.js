// The paths of the API, and the names and keys in requests.

import { Problem } from "./errors.js";

export const spacePath = (space) => `/v1/spaces/${encodeURIComponent(space)}`;
export const sessionsPath = (space) => `${spacePath(space)}/sessions`;
export const sessionPath = (space, session) => `${sessionsPath(space)}/${encodeURIComponent(session)}`;
export const followedPath = (space, session) => (session ? sessionPath(space, session) : spacePath(space));

/** The path of the session that a call is about, or "". @type {(call: { path: string, space?: string, session?: string }) => string} */
export function subjectOf({ path, space, session }) {
  return session ? sessionPath(space, session) : path.match(/^\/v1\/spaces\/[^/]+\/sessions\/[^/?]+/)?.[0] ?? "";
}

/** Refuses a segment that is empty, "." or "..". fetch or a proxy resolves it, and the call would act on something else. */
export function checkPath(address) {
  const [path] = address.split("?");
  if (path === "/" || !/\/(\.|%2e){0,2}(\/|$)/i.test(path)) return;
  throw new Problem({ status: 422, code: "bad_name", title: "not a valid name", detail: `a name in ${path} is empty, "." or ".."` });
}

/** 128 random bits; crypto.randomUUID is missing in pages that came over plain HTTP. */
export function random() {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (b) => b.toString(16).padStart(2, "0")).join("");
}

/** A query without the parameters that are undefined. @type {(parameters: Record<string, string | undefined>) => string} */
export const queryOf = (parameters) => `?${new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== undefined))}`;
