// Which write settles a conflict with a value that a person chose. The rules are those of "Rights" in docs/reference/http.md.

/** @typedef {import("./causeway.js").Session} Session */
/** @typedef {{ kind: string, path: string, part?: string }} Conflict */
/** @typedef {{ value?: any, deleted?: boolean }} Choice */

/** The move from one state to another, where there is one. */
const moves = {
  active: { paused: "paused", ended: "ended" },
  paused: { active: "active", ended: "ended" },
  ended: { active: "reopened" },
};

/**
 * Returns the write, or nothing if the node would refuse it, or if no write gives that value.
 * @param {Conflict} conflict
 * @param {Choice} choice
 * @param {{ state: string, conflicts: Conflict[], rights: { write: boolean, label: boolean }, say?: string[], message?: any }} facts
 *   say has the roles of the token, and message is the one in dispute
 * @returns {((session: Session, options: object) => Promise<unknown>) | undefined}
 */
export function settlement({ kind, path, part }, { value, deleted }, { state, conflicts, rights, say, message }) {
  if (!rights.write) return undefined;
  if (kind === "state") {
    const to = moves[state]?.[value];
    return to && ((session, options) => session.move(to, options));
  }
  if (kind === "label") return rights.label ? (session, options) => session.label({ [path]: value }, options) : undefined;
  if (state === "ended") return undefined;
  if (kind === "message" && message) {
    const edit = part ? editOfMetadata(message, part, value, conflicts) : { content: value };
    const allowed = edit && [message, { ...message, ...edit }].every((one) => mayEdit(one, edit.content, rights.label, say));
    return allowed ? (session, options) => session.editMessage(path, edit, options) : undefined;
  }
  if (kind !== "context" || !mayPatch(`${path}/`, rights.label, say)) return undefined;
  const patch = membersOf(path).reduceRight((inner, name) => ({ [name]: inner }), deleted ? null : value);
  return (session, options) => session.patch(patch, options);
}

/** The names in a JSON pointer. @param {string} path */
export const membersOf = (path) => path.split("/").slice(1).map((name) => name.replaceAll("~1", "/").replaceAll("~0", "~"));

/**
 * Each edit writes the content too, and would decide a conflict of the content unasked. So that conflict goes first.
 * @param {any} message @param {string} part @param {any} metadata @param {Conflict[]} conflicts
 */
function editOfMetadata(message, part, metadata, conflicts) {
  const contentIsDisputed = conflicts.some((one) => one.kind === "message" && one.path === message.id && !one.part);
  if (part !== "metadata" || contentIsDisputed || message.missing_files?.length) return undefined;
  // An edit that does not mention the pin keeps it.
  return { content: message.content, metadata: message.metadata?.pinned ? { pinned: false, ...metadata } : metadata };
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
