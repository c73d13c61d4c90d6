// Which write settles a conflict with a value that a person chose. The rules are those of "Rights" in docs/reference/http.md.

/** @typedef {import("./causeway.js").Session} Session */
/** @typedef {{ kind: string, path: string }} Conflict */
/** @typedef {{ value?: any, deleted?: boolean }} Choice */

/** The move from one state to another, where there is one. */
const moves = {
  active: { paused: "paused", ended: "ended" },
  paused: { active: "active", ended: "ended" },
  ended: { active: "reopened" },
};

/**
 * Returns the write, or nothing if the node would refuse it.
 * @param {Conflict} conflict
 * @param {Choice} choice
 * @param {{ state: string, rights: { write: boolean, label: boolean }, say?: string[], message?: any }} facts
 *   say has the roles of the token, and message is the one in dispute
 * @returns {((session: Session, options: object) => Promise<unknown>) | undefined}
 */
export function settlement({ kind, path }, { value, deleted }, { state, rights, say, message }) {
  if (!rights.write) return undefined;
  if (kind === "state") {
    const to = moves[state]?.[value];
    return to && ((session, options) => session.move(to, options));
  }
  if (state === "ended") return undefined;
  if (kind === "message" && message && mayEdit(message, value, rights.label, say)) {
    return (session, options) => session.editMessage(path, { content: value }, options);
  }
  if (kind !== "context" || !mayPatch(`${path}/`, rights.label, say)) return undefined;
  const names = path.split("/").slice(1).map((name) => name.replaceAll("~1", "/").replaceAll("~0", "~"));
  const patch = names.reduceRight((inner, name) => ({ [name]: inner }), deleted ? null : value);
  return (session, options) => session.patch(patch, options);
}

/** @param {any} message @param {any} content @param {boolean} mayRemove @param {string[]} [say] */
function mayEdit({ role, metadata, redacted }, content, mayRemove, say) {
  if (redacted || content === undefined || (["system", "developer"].includes(role) && !mayRemove)) return false;
  if (!say) return true;
  // Parts other than text may speak in another role, which only the node can tell.
  const onlyText = typeof content === "string" || (Array.isArray(content) && content.every((part) => typeof part?.text === "string"));
  return onlyText && say.includes(role) && (!metadata?.pinned || say.includes("system"));
}

/** @param {string} path with a slash at its end @param {boolean} mayRemove @param {string[]} [say] */
function mayPatch(path, mayRemove, say) {
  if (path.startsWith("/langgraph/")) return !say || say.includes("checkpoint");
  return mayRemove || (path !== "/redis/" && !path.startsWith("/redis/messages/")); // that member is an expiry
}
