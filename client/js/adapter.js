// What the adapters of this package have in common. It is no part of what the package offers.

import { createHash } from "node:crypto";

const BATCH = { messages: 256, bytes: 900_000 }; // in one call

/** Codes of a session that is not there; some say that it was. */
export const GONE = ["session_not_found", "session_erased", "session_expired"];

/** The code of a refusal, also of a node that lacks what another one may have that is away. */
export const codeOf = (error) => error.problem?.code ?? error.code;

/**
 * Tells the node's OpenAI endpoint for which session a model is asked. The endpoint then stores nothing, gives the model the session's
 * pins, and notes an answer of a fallback in the session.
 */
export const modelHeadersOf = (session) => ({ "Causeway-For-Session": encodeURIComponent(session.id) });

/** 128 bits that stand for some text. */
export const digest = (text) => createHash("sha256").update(text).digest("hex").slice(0, 32);

/** The texts in the content of a message of any client. Reasoning is not among them. */
export const textsIn = (content) => (Array.isArray(content) ? content : [{ text: content }])
  .filter((part) => typeof part?.text === "string" && part.text && !/^reasoning/.test(part.type)).map(({ text }) => text);

/** Messages in lots that one call takes. */
export function* batches(messages) {
  let batch = [], size = 0;
  for (const message of messages) {
    const bytes = Buffer.byteLength(JSON.stringify(message));
    if (batch.length === BATCH.messages || batch.length && size + bytes > BATCH.bytes) {
      yield batch;
      [batch, size] = [[], 0];
    }
    batch.push(message);
    size += bytes;
  }
  if (batch.length) yield batch;
}
