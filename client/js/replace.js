// Replaces all messages of a session, or appends many, in one commit. It is no part of what the package offers.

import { GONE, codeOf } from "./adapter.js";
import { Problem } from "./causeway.js";
import { locate, namesOf } from "./names.js";

export const MOST_MESSAGES = 10_000; // in one write of a batch

/** Refuses a write that would bring back what was erased. */
export class Erased extends Problem {
  constructor() {
    super({ status: 410, code: "session_erased", title: "the conversation was erased", detail: "a new one begins with a question" });
  }
}

/** Opens a session that a write did not find. anew says that the write may begin a conversation after an erasure. */
export async function reopen(session, open, anew) {
  if (!anew) {
    await session.document({ missing: "mark" }).catch((error) => {
      if (codeOf(error) === "session_erased") throw new Erased();
      if (!GONE.includes(codeOf(error))) throw error;
    });
  }
  await session.open(open);
}

/** Replaces the messages of the session of an id. opener is called with a session that is not there. */
export async function replaceMessages(client, id, opener, messages) {
  const present = await locate(client, id), last = client.session(namesOf(id).at(-1));
  await appendInBatch(client, last, opener, messages, [{ session: last.id, type: "clear" }]);
  if (present.id === last.id) return;
  // The name is too long for a node to clear the session. The hashed name has got the messages, and is in use from the
  // moment when the present session is erased.
  await present.erase().catch((error) => {
    if (!GONE.includes(error.code)) throw error;
  });
}

/** Appends any number of messages in one commit, after the writes in first. */
export async function appendInBatch(client, session, opener, messages, first = []) {
  const writes = [...first];
  for (let at = 0; at < messages.length; at += MOST_MESSAGES) {
    const named = messages.slice(at, at + MOST_MESSAGES).map((message) => ({ ...message, id: message.id ?? `m-${crypto.randomUUID()}` }));
    writes.push({ session: session.id, type: "append", body: { messages: named } });
  }
  const path = `/v1/spaces/${encodeURIComponent(session.space)}/batch`;
  const batch = () => client.write({ type: "append", method: "POST", path, body: { writes }, space: session.space, session: session.id });
  try {
    await batch();
  } catch (error) {
    if (!GONE.includes(error.code)) throw error;
    await opener(session);
    await batch();
  }
}
