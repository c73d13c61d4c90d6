// The SDK's own chat and transport resume an answer at another site.
import assert from "node:assert/strict";
import { test } from "node:test";
import { AbstractChat, DefaultChatTransport, createUIMessageStreamResponse, generateId, streamText, toUIMessageStream, tool } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { z } from "zod";
import { chatStore } from "@causeway-sync/client/ai-sdk";
import { clientOf, edges, until } from "./cluster.mjs";

const [here, there] = edges.map((edge) => chatStore(clientOf(edge)));
const question = { id: "q", role: "user", parts: [{ type: "text", text: "Is my parcel here?" }] };
const plain = (value) => JSON.parse(JSON.stringify(value));

async function asked() {
  const chatId = await here.createChat();
  await here.saveChat({ chatId, messages: [question] });
  await until(async () => (await there.loadChat(chatId)).length);
  return chatId;
}

/** What useChat does with `resume: true`, at the second edge. */
function page(id, options = { wait: 60_000 }) {
  const state = { status: "ready", messages: [question], snapshot: (value) => structuredClone(value),
    pushMessage(message) { this.messages.push(message); }, replaceMessage(i, message) { this.messages[i] = message; } };
  async function fetch() {
    const stream = await there.resumeChat(id, options);
    return stream ? createUIMessageStreamResponse({ stream }) : new Response(null, { status: 204 });
  }
  const chat = new AbstractChat({ id, state, transport: new DefaultChatTransport({ fetch }) });
  const shows = (text) => until(() => chat.messages[1]?.parts.map((part) => part.text).join() === text);
  return { shows, ended: chat.resumeStream().then(() => chat.error?.message ?? plain(chat.messages)) };
}

test("a page gets the text so far, the rest, and then the stored message with its tool call", async () => {
  const chatId = await asked();
  let out;
  const words = new ReadableStream({ start(controller) { out = controller; } });
  const say = (...chunks) => chunks.forEach((chunk) => out.enqueue(chunk));
  const result = streamText({ model: new MockLanguageModelV4({ doStream: async () => ({ stream: words }) }), prompt: "?",
    tools: { find: tool({ inputSchema: z.object({}), execute: () => "shelf 3" }) } });
  const response = createUIMessageStreamResponse({
    stream: toUIMessageStream({ stream: result.stream, originalMessages: [question], generateMessageId: generateId,
      onEnd: ({ messages }) => here.saveChat({ chatId, messages }) }),
    consumeSseStream: ({ stream }) => here.streamChat({ chatId, stream }),
  });
  response.body.cancel(); // the page that asked is gone
  say({ type: "reasoning-start", id: "0" }, { type: "reasoning-delta", id: "0", delta: "Hm." }, { type: "reasoning-end", id: "0" },
    { type: "text-start", id: "1" }, { type: "text-delta", id: "1", delta: "Let 😀 " });
  const { shows, ended } = page(chatId);
  await shows("Let 😀 ");
  await (await here.resumeChat(chatId)).cancel(); // a further page that leaves does no harm
  say({ type: "text-delta", id: "1", delta: "me look." });
  await shows("Let 😀 me look.");
  say({ type: "text-end", id: "1" }, { type: "tool-call", toolCallId: "c", toolName: "find", input: "{}" },
    { type: "finish", finishReason: { unified: "tool-calls" }, usage: { inputTokens: { total: 1 }, outputTokens: { total: 1 } } });
  out.close();
  const shown = await ended;
  assert.deepEqual(shown, await there.loadChat(chatId));
  assert.equal(shown[1].parts.at(-1).output, "shelf 3");
  assert.deepEqual(await page(chatId).ended, [question]);
});

test("a page follows another client's answer, also when that begins anew", async () => {
  const chatId = await asked(), session = clientOf(edges[0]).session(chatId), { shows, ended } = page(chatId);
  session.answer({ id: "a" }).write("first");
  await shows("first");
  const answer = session.answer({ id: "a" });
  answer.write("second");
  await shows("second");
  await answer.done();
  assert.deepEqual((await ended)[1], { id: "a", role: "assistant", parts: [{ type: "text", text: "second", state: "done" }] });
});

test("an answer that was stored after the page was loaded comes with all its parts", async () => {
  const chatId = await asked();
  const messages = [question, { id: "a", role: "assistant", metadata: { n: 1 }, parts: [
    { type: "source-url", sourceId: "s", url: "urn:shelf" }, { type: "data-shelf", data: 3 },
    { type: "file", mediaType: "text/plain", url: "data:,x" },
    { type: "dynamic-tool", toolName: "find", toolCallId: "1", state: "output-error", input: {}, errorText: "no" },
    { type: "tool-pay", toolCallId: "2", state: "approval-requested", input: {}, approval: { id: "x" } },
    { type: "tool-pay", toolCallId: "3", state: "output-denied", input: {}, approval: { id: "y", approved: false, reason: "no" } }] }];
  await there.saveChat({ chatId, messages });
  assert.deepEqual(await page(chatId, { after: "q" }).ended, messages);
  assert.equal(await there.resumeChat(crypto.randomUUID()), null);
});
