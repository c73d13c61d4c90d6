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
 * @param {{ scope?: string, say?: string[] }} identity the answer of /v1/identity; it has no scope where no token is needed
 * @param {string} space
 */
export function rightsOf({ scope = "admin", say }, space = "", session = "") {
  const has = (/** @type {string} */ right, name = "") =>
    scope.split(" ").some((word) => {
      const [, given, spaces, sessions] = /^(\w+):([^/]+)(?:\/(.+))?$/.exec(word) ?? [];
      if (levels.indexOf(given) < levels.indexOf(right)) return word === "admin";
      return matches(spaces, space) && (!sessions || (name !== "" && matches(sessions, name)));
    });
  const words = scope.split(" "),
    admin = words.includes("admin");
  return {
    admin,
    status: admin || words.includes("status"),
    list: has("read"),
    write: has("write", session),
    reply: has("write", session) && (!say || say.includes("assistant")),
    label: has("erase", session) || (has("write") && !say),
    erase: has("erase", session),
    eraseByLabel: has("erase") && !say,
  };
}
