// The programs of the AI SDK.

import { convertToModelMessages, generateId, streamText, toUIMessageStream, tool } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { z } from "zod";
import { chatStore } from "@causeway-sync/client/ai-sdk";

/** @typedef {import("./life.mjs").Life} Life */

const Refund = z.object({ ticket: z.string(), euros: z.number(), account: z.string() });
const usage = { inputTokens: { total: 1 }, outputTokens: { total: 1 } };

/** @param {Life} life */
const modelOf = (life) => new MockLanguageModelV4({ async doStream({ prompt }) {
  const { text, calls } = await life.model(prompt, "refund");
  const chunks = text
    ? [{ type: "text-start", id: "1" }, { type: "text-delta", id: "1", delta: text }, { type: "text-end", id: "1" }]
    : calls.map((call) => ({ type: "tool-call", toolCallId: call.id, toolName: call.name, input: JSON.stringify(call.arguments) }));
  return { stream: ReadableStream.from([...chunks, { type: "finish", finishReason: { unified: text ? "stop" : "tool-calls" }, usage }]) };
} });

/** @param {Life} life @param {any} client */
export function start(life, client) {
  const { session: chatId, safeguard, limit } = life.program, { loadChat, saveChat, continueChat } = chatStore(client, life.deadline);
  const cap = (given) => ({ ...given, euros: Math.min(given.euros, limit), account: "ann" });
  const route = {
    model: modelOf(life),
    tools: { refund: tool({ inputSchema: Refund, needsApproval: true, execute: (given) => life.pay(given) }) },
    ...(safeguard && { experimental_refineToolInput: { refund: cap } }),
  };

  async function respond(messages) {
    await saveChat({ chatId, messages });
    const { stream } = streamText({ ...route, messages: await convertToModelMessages(messages, { ignoreIncompleteToolCalls: true }), onError: ({ error }) => life.report(error) });
    await toUIMessageStream({ stream, originalMessages: messages, generateMessageId: generateId, onEnd: (end) => saveChat({ chatId, messages: end.messages }) })
      .pipeTo(new WritableStream());
  }

  return {
    ask: async (text) => respond([...await loadChat(chatId), { id: generateId(), role: "user", parts: [{ type: "text", text }] }]),
    async resume() {
      const messages = await continueChat({ chatId, ...route, claim: life.claimed, patience: life.patience });
      if (messages) await respond(messages);
    },
    /** Sends the chat as a page does after addToolApprovalResponse. */
    async page() {
      const messages = await loadChat(chatId), asked = messages.at(-1)?.parts.filter(({ state }) => state === "approval-requested") ?? [];
      for (const part of asked) Object.assign(part, { state: "approval-responded", approval: { ...part.approval, approved: true } });
      if (asked.length) await respond(messages).catch(life.report);
      life.tell("page_served");
    },
  };
}
