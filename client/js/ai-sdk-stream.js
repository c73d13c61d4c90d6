// Carries a running answer between the AI SDK's chunks and causeway's streams. It is no part of what the package offers.
//
// A stream has only the text, so that every client can show it. When the message is stored, a resumed page gets the
// message's parts in place of that text, and so ends with the same message as the page that asked.

import { incomplete } from "./causeway.js";
import { isReply } from "./questions.js";

/** Streams the text of the SDK's Server-Sent Events, under the id of their message. saveChat stores that message. */
export async function publish(session, events, fitsAsId) {
  let answer, rest = "";
  for await (const piece of events) {
    const lines = (rest + piece).split("\n");
    rest = lines.pop();
    for (const line of lines.filter((one) => one.startsWith("data: {"))) {
      const { type, messageId, delta } = JSON.parse(line.slice("data: ".length));
      if (type === "start" && fitsAsId(messageId)) answer ??= session.answer({ id: messageId });
      if (type === "text-delta") answer?.write(delta);
    }
  }
  if (!answer) throw new TypeError("the answer cannot be resumed without an id: set generateMessageId, for example to generateId");
}

/**
 * The chunks of the answer that is under way behind a version, or null if none shows up within `first` ms. After its stream
 * has ended, the answer has `again` ms to go on: the stream also ends when the client moves to another node.
 */
export async function resume(session, since, { first, again }, uiMessageOf) {
  const stop = new AbortController();
  let timer = setTimeout(() => stop.abort(), first);
  async function* chunks() {
    let id, told = "";
    try {
      for await (const { change, signal } of session.follow({ since, signal: stop.signal })) {
        if (change?.type === "message" && (id ? change.message.id === id : isReply(change.message))) {
          if (id) yield { type: "reset-step" };
          return yield* chunksOf(uiMessageOf(incomplete(change) ? await session.message(change.message.id) : change.message));
        }
        if (!signal?.stream || (id ? signal.stream !== id : signal.ended)) continue;
        clearTimeout(timer);
        if (signal.ended) {
          timer = setTimeout(() => stop.abort(), again);
          continue;
        }
        if (!id || !signal.text.startsWith(told)) { // an agent that continues for another begins anew
          yield id ? { type: "reset-step" } : { type: "start", messageId: signal.stream };
          [id, told] = [signal.stream, ""];
          yield { type: "text-start", id };
        }
        yield { type: "text-delta", id, delta: signal.text.slice(told.length) };
        told = signal.text;
      }
      if (id) yield* [{ type: "reset-step" }, { type: "error", errorText: "The answer was broken off." }];
    } finally {
      clearTimeout(timer);
    }
  }
  const source = chunks(), begun = await source.next();
  return begun.done ? null : new ReadableStream({
    start: (out) => out.enqueue(begun.value),
    async pull(out) {
      const { done, value } = await source.next();
      if (done) out.close();
      else out.enqueue(value);
    },
    async cancel() {
      stop.abort();
      await source.return();
    },
  });
}

/** The chunks of an answer that is stored already. */
export const replay = (message) => new ReadableStream({
  start(out) {
    for (const chunk of chunksOf(message)) out.enqueue(chunk);
    out.close();
  },
});

/** The chunks from which the SDK builds a message. */
function* chunksOf({ id: messageId, parts, metadata }) {
  yield { type: "start", messageId, messageMetadata: metadata };
  for (const [i, part] of parts.entries()) {
    const { type, id = String(i), text, providerMetadata, citations } = part;
    if (type === "text" || type === "reasoning") {
      yield* [{ type: `${type}-start`, id, providerMetadata }, { type: `${type}-delta`, id, delta: text }, { type: `${type}-end`, id, citations }];
    } else if (part.toolCallId) yield* toolChunks(part);
    else yield type === "step-start" ? { type: "start-step" } : part; // files, sources and data are their own chunks
  }
  yield { type: "finish" };
}

function* toolChunks(part) {
  const { type, state, toolCallId, providerExecuted, toolMetadata, title, approval, output, errorText, preliminary } = part;
  const call = { toolCallId, providerExecuted, toolMetadata, dynamic: type === "dynamic-tool" };
  const named = { ...call, title, toolName: part.toolName ?? type.slice("tool-".length), providerMetadata: part.callProviderMetadata };
  if (state === "input-streaming") return yield { type: "tool-input-start", ...named };
  if (state === "output-error" && part.input === undefined) return yield { type: "tool-input-error", ...named, input: part.rawInput, errorText };
  yield { type: "tool-input-available", ...named, input: part.input };
  if (approval) {
    const { id: approvalId, descriptor: approvalDescriptor, requestReason, approved, reason, ...rest } = approval;
    yield { type: "tool-approval-request", toolCallId, approvalId, approvalDescriptor, reason: requestReason, ...rest };
    if (approved !== undefined) yield { type: "tool-approval-response", approvalId, approved, reason };
  }
  const result = { ...call, providerMetadata: part.resultProviderMetadata };
  if (state === "output-available") yield { type: "tool-output-available", ...result, output, preliminary };
  if (state === "output-error") yield { type: "tool-output-error", ...result, errorText };
  if (state === "output-denied") yield { type: "tool-output-denied", toolCallId };
}
