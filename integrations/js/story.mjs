// The JavaScript programs of ../openai/story_test.go, written as the guides recommend. Each line of the input is one step.
import { createInterface } from "node:readline";
import { createOpenAI } from "@ai-sdk/openai";
import { ChatOpenAI } from "@langchain/openai";
import { Agent, Runner, tool as agentTool } from "@openai/agents-core";
import { OpenAIProvider } from "@openai/agents-openai";
import { convertToModelMessages, generateId, generateText, stepCountIs, streamText, toUIMessageStream, tool as aiTool } from "ai";
import { createAgent, summarizationMiddleware, tool as graphTool } from "langchain";
import OpenAI from "openai";
import { z } from "zod";
import { Client, Problem } from "@causeway-sync/client";
import { chatStore } from "@causeway-sync/client/ai-sdk";
import { CausewaySaver, graphHandler, toolClaims } from "@causeway-sync/client/langgraph";
import { CausewaySession } from "@causeway-sync/client/openai-agents";
import { serve } from "@causeway-sync/client/serve";

const description = "Orders a dose.", schema = z.object({ mg: z.number() });

/** serve answers the questions, and goes on after a decision. */
function langGraph({ client, baseURL, apiKey, person, order }) {
  const checkpointer = new CausewaySaver(client, { prefix: "", keepApprovals: true });
  const model = new ChatOpenAI({ model: "assistant", apiKey, configuration: { baseURL, fetch: checkpointer.modelFetch } });
  const agent = createAgent({
    model,
    tools: [graphTool(order, { name: "order", description, schema })],
    middleware: [toolClaims(checkpointer, { tools: [], approve: ["order"] })],
    checkpointer,
  });
  return {
    start() {
      serve(client, graphHandler(agent), { label: "app=javascript" });
    },
    async create() {
      const chat = crypto.randomUUID();
      await client.session(chat).open({ labels: { app: "javascript", user: person } });
      return chat;
    },
    async ask(chat, text, url) {
      await client.session(chat).append({ role: "user", content: url ? [{ type: "text", text }, { type: "image_url", image_url: { url } }] : text });
    },
    async ask_aside(chat, text) {
      const consult = graphTool(async () => {
        await createAgent({ model }).invoke({ messages: [["user", `Specialist: ${text}`]] });
        return "Consulted.";
      }, { name: "consult", description, schema });
      const middleware = [summarizationMiddleware({ model, trigger: { messages: 5 }, keep: { messages: 1 } })];
      await createAgent({ model, tools: [consult], middleware, checkpointer }).invoke({ messages: [["user", text]] }, { configurable: { thread_id: chat } });
      await model.invoke(`Title: ${text}`);
    },
  };
}

function agentsSDK({ client, baseURL, apiKey, person, order }) {
  const tools = [agentTool({ name: "order", description, parameters: schema, needsApproval: true, execute: order })];
  const agent = new Agent({ name: "intake", model: "assistant", tools });
  const runnerOf = async (session) =>
    new Runner({ modelProvider: new OpenAIProvider({ openAIClient: new OpenAI({ baseURL, apiKey, defaultHeaders: await session.modelHeaders() }) }) });
  const sessionOf = (chat) => new CausewaySession(client, chat, { open: { labels: { user: person } } });
  async function run(chat, question) {
    const session = sessionOf(chat), runner = await runnerOf(session);
    await session.pause(await runner.run(agent, question, { session, sessionInputCallback: session.checkTakeover }));
  }
  return {
    start() {},
    create: () => crypto.randomUUID(),
    ask: (chat, text, image) => run(chat, image ? [{ role: "user", content: [{ type: "input_text", text }, { type: "input_image", image }] }] : text),
    answer: (chat) => run(chat, []),
    async resume(chat) {
      const session = sessionOf(chat);
      await session.resume(agent, { runner: await runnerOf(session) });
    },
    async ask_aside(chat, text) {
      const session = sessionOf(chat), runner = await runnerOf(session), inner = new Agent({ name: "specialist", model: "assistant" });
      const consult = inner.asTool({ toolName: "consult", toolDescription: description, inputBuilder: () => `Specialist: ${text}` });
      await runner.run(agent.clone({ tools: [consult] }), text, { session, sessionInputCallback: (_, newItems) => newItems });
      await runner.run(inner, `Title: ${text}`);
    },
  };
}

function aiSDK({ client, baseURL, apiKey, person, order }) {
  const store = chatStore(client), model = createOpenAI({ baseURL, apiKey }).chat("assistant");
  const tools = { order: aiTool({ description, inputSchema: schema, needsApproval: true, execute: order }) };
  async function respond(chatId, messages) {
    await store.saveChat({ chatId, messages });
    const result = streamText({ model, tools, headers: await store.modelHeaders(chatId), messages: await convertToModelMessages(messages), stopWhen: stepCountIs(5) });
    const stream = toUIMessageStream({ stream: result.stream, originalMessages: messages, generateMessageId: generateId,
      onEnd: (end) => store.saveChat({ chatId, messages: end.messages }) });
    for await (const chunk of stream) if (chunk.type === "error") throw new Error(chunk.errorText);
  }
  return {
    start() {},
    create: () => store.createChat({ labels: { user: person } }),
    async ask(chatId, text, url) {
      const parts = [{ type: "text", text }, ...(url ? [{ type: "file", mediaType: "image/png", url }] : [])];
      await respond(chatId, [...await store.loadChat(chatId), { id: generateId(), role: "user", parts }]);
    },
    answer: async (chatId) => respond(chatId, await store.loadChat(chatId)),
    async resume(chatId) {
      const messages = await store.continueChat({ chatId, tools });
      if (messages) await respond(chatId, messages);
    },
    async ask_aside(chatId, prompt) {
      const execute = async () => (await generateText({ model, prompt: `Specialist: ${prompt}` })).text;
      await generateText({ model, prompt, headers: await store.modelHeaders(chatId), tools: { consult: aiTool({ description, inputSchema: schema, execute }) } });
      await generateText({ model, prompt: `Title: ${prompt}` });
    },
  };
}

const kinds = { "langgraph": langGraph, "openai-agents": agentsSDK, "ai-sdk": aiSDK }, programs = {}, doses = {};
for await (const line of createInterface({ input: process.stdin })) {
  const { adapter, node, token, person, ...step } = JSON.parse(line), reply = { doses: doses[adapter] ??= [] };
  const order = ({ mg }) => {
    doses[adapter].push(mg);
    return `Ordered ${mg} mg.`;
  };
  try {
    const site = { baseURL: `${node}/v1/spaces/default/openai`, apiKey: token, person, order };
    programs[adapter + node] ??= kinds[adapter]({ client: new Client({ nodes: [node], token }), ...site });
    if (step.do) reply.chat = await programs[adapter + node][step.do](...step.arguments);
  } catch (error) {
    reply.error = error instanceof Problem ? error.code : error.stack;
  }
  process.stdout.write(`${JSON.stringify(reply)}\n`);
}
