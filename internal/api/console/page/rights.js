// What the token allows, so that the console offers no button that the node would refuse. The node still checks each call.

const levels = ["read", "write", "erase"]; // each includes those before it

/**
 * @param {string} pattern a name as a scope has it, or the beginning of names and a star
 * @param {string} name
 */
function matches(pattern, name) {
  const escaped = encodeURIComponent(name)
    .replace(/[!'()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`)
    .replace(/%3A|%40/g, decodeURIComponent);
  return pattern.endsWith("*") ? escaped.startsWith(pattern.slice(0, -1)) : escaped === pattern;
}

/**
 * The rules are those of "Rights" in docs/reference/http.md.
 * @param {{ root?: string, subject?: string, scope?: string, say?: string[] }} identity the answer of /v1/identity. It has no subject where no token is
 *   needed, and no scope for a token that allows nothing. A cluster with a root was founded, so its administrators always need a token.
 * @param {string} space without one, the rights are those that the token has in any space
 */
export function rightsOf({ root, subject, scope = subject ? "" : root ? "status erase:*" : "admin", say }, space = "", session = "") {
  const words = scope.split(" "),
    admin = words.includes("admin");
  const grants = words
    .map((word) => /^(read|write|erase):([^/]+)(?:\/(.+))?$/.exec(admin ? "erase:*" : word))
    .filter((grant) => grant && (!space || matches(grant[2], space)))
    .map(([, level, , sessions]) => ({ level, sessions }));
  const has = (/** @type {string} */ right, name = "") =>
    grants.some(({ level, sessions }) => levels.indexOf(level) >= levels.indexOf(right) && (!sessions || (name !== "" && matches(sessions, name))));
  const own = /^(rollout:|updates:(?=.*:v[0-9a-f]{12}))/.exec(session)?.[0], // the session belongs to a rollout, so it can only be erased
    ownsIt = !say && grants.some(({ level, sessions }) => level === "erase" && (!sessions || sessions.startsWith(own)));
  const write = !own && has("write", session);
  return {
    admin,
    status: admin || words.includes("status"),
    readSome: grants.length > 0,
    readRollouts: grants.some(({ sessions }) => !sessions || sessions.startsWith("rollout:")),
    read: has("read", session),
    list: has("read"),
    write,
    reply: write && (!say || say.includes("assistant")),
    label: !own && (has("erase", session) || (has("write") && !say)),
    pin: write && (!say || say.includes("system")),
    steer: !say && grants.some(({ level, sessions }) => level !== "read" && (!sessions || (sessions.startsWith("rollout:") && matches(sessions, session)))),
    erase: has("erase", session) && (!own || ownsIt),
    reports: has("erase"),
    eraseByLabel: has("erase") && !say,
  };
}
