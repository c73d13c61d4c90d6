// What a page needs to drop an erased conversation. The chat example uses this module too.

/**
 * Removes the unsent writes to a session from localStorage. A client would drop them only at its next attempt,
 * when the node refuses them.
 * @param {import("./causeway.js").Client} client
 * @param {import("./causeway.js").Session} session
 * @param {string} queue the client's option of that name
 */
export function dropUnsent(client, session, queue = "causeway") {
  for (const [key, text] of Object.entries(localStorage)) {
    if (!key.startsWith(`${queue}:`)) continue;
    const { space, session: id, nodes = [client.node] } = JSON.parse(text);
    if (space === session.space && id === session.id && nodes.includes(client.node)) localStorage.removeItem(key);
  }
}

/**
 * Whether the session is erased. One refusal with session_erased does not prove that: clearing a session erases it
 * too, and begins a new one under the same name.
 * @param {import("./causeway.js").Session} session
 */
export const isErased = (session) => session.document().then(() => false, (error) => error.code === "session_erased");
