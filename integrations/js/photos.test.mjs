// Photos reach the models of the adapters as pictures, and a takeover silences those models.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { AIMessage } from "@langchain/core/messages";
import { Command, MessagesAnnotation, START, StateGraph, interrupt } from "@langchain/langgraph";
import { Agent, run, setTracingDisabled, tool } from "@openai/agents-core";
import { ScriptedModel, assistantMessage, functionCall } from "@openai/agents-core/testing";
import { convertToModelMessages, validateUIMessages } from "ai";
import { z } from "zod";
import { chatStore } from "@causeway-sync/client/ai-sdk";
import { CausewaySaver } from "@causeway-sync/client/langgraph";
import { CausewaySession } from "@causeway-sync/client/openai-agents";
import { clientOf, edges } from "./cluster.mjs";

setTracingDisabled(true);
const client = clientOf(edges[0]);
const PNG = Buffer.from(`\x89PNG\r\n\x1a\n\0\0\0\rIHDR\0\0\x03\0\0\0\x02\0${"p".repeat(1000)}`, "latin1");
const DATA = PNG.toString("base64"), PHOTO = `data:image/png;base64,${DATA}`;
const WORDS = { type: "text", text: "What is this?" }, TAKEN_OVER = { code: "taken_over" };

async function newChat() {
  const chat = client.session(randomUUID());
  await chat.open();
  return chat;
}

/** A chat whose question has a stored photo, and then further parts. */
async function chatWithPhoto(...more) {
  const chat = await newChat(), content = [WORDS, await chat.putFile(new Blob([PNG]), { name: "rash.png" }), ...more];
  await chat.append({ id: "q", role: "user", content });
  return { chat, content };
}

const get = (chat, rest) => client.call("GET", `/v1/spaces/default/sessions/${chat.id}/${rest}`);
const contents = async (chat) => (await get(chat, "messages")).messages.map(({ content }) => content);
const waits = async (chat) => (await chat.document()).labels["waiting.handoff"] === "yes";
const threadOf = (chat) => ({ configurable: { thread_id: chat.id } });
const graphOf = (node) => new StateGraph(MessagesAnnotation).addNode("model", node).addEdge(START, "model")
  .compile({ checkpointer: new CausewaySaver(client, { prefix: "" }) });
const recording = (seen) => ({ messages }) => {
  seen.push(messages.map(({ content }) => content));
  return { messages: [...messages, new AIMessage("A rash.")] };
};
const asking = (content) => ({ messages: [{ role: "user", content }] });

test("a graph gets a stored photo, and stores only its id", async () => {
  const { chat, content } = await chatWithPhoto(), seen = [], graph = graphOf(recording(seen));
  await graph.invoke({ messages: [] }, threadOf(chat));
  await graphOf(recording(seen)).invoke(asking("And?"), threadOf(chat));
  assert.deepEqual(seen.map(([first]) => first), Array(2).fill([WORDS, { type: "image_url", image_url: { url: PHOTO } }]));
  assert.deepEqual((await graph.getState(threadOf(chat))).values.messages[0].content, content);
  const changes = await get(chat, "changes?limit=1000");
  assert.ok(!JSON.stringify(changes).includes(DATA.slice(0, 60)) && !JSON.stringify(changes).includes("causeway_files"));
  assert.ok(changes.changes.every(({ type }) => type !== "edit"));
});

test("a missing file is a note", async () => {
  const { chat } = await chatWithPhoto(), seen = [], text = "[file away.png, which has not come yet]";
  const away = { type: "file", file: { file_id: `sha256-${"0".repeat(64)}`, filename: "away.png" } };
  await chat.compact(["q"], [{ role: "user", content: [away] }]); // a compaction may name any file
  assert.equal((await new CausewaySession(client, chat.id).getItems())[0].content, text);
  const { loadChat, saveChat } = chatStore(client), messages = await loadChat(chat.id);
  assert.equal(messages[0].parts[0].text, text);
  await saveChat({ chatId: chat.id, messages });
  await graphOf(recording(seen)).invoke({ messages: [] }, threadOf(chat));
  assert.deepEqual(seen, [[[{ type: "text", text }]]]);
  assert.deepEqual((await contents(chat))[0], [away]);
});

test("an agent gets the photos of other clients, and no links", async () => {
  const link = { type: "image_url", image_url: { url: "https://example.invalid/a.png" } };
  const { chat, content } = await chatWithPhoto({ type: "file", mediaType: "image/png", url: PHOTO }, link);
  const session = new CausewaySession(client, chat.id), items = await session.getItems(), picture = { type: "input_image", image: PHOTO };
  const texts = [WORDS.text, "[file https://example.invalid/a.png]"].map((text) => ({ type: "input_text", text }));
  assert.deepEqual(items, [{ type: "message", role: "user", content: [texts[0], picture, picture, texts[1]] }]);
  await session.replaceItems(items);
  assert.deepEqual(await contents(chat), [content]);
});

test("a page gets a stored photo, and saves no copy of it", async () => {
  const { chat, content } = await chatWithPhoto(), { loadChat, saveChat } = chatStore(client);
  const messages = await validateUIMessages({ messages: await loadChat(chat.id) });
  const [{ content: [, file] }] = await convertToModelMessages(messages);
  assert.deepEqual([file.type, file.mediaType, messages[0].parts[1].url], ["file", "image/png", PHOTO]);
  await saveChat({ chatId: chat.id, messages });
  assert.ok(!(await chat.message("q")).edited_at);
  messages[0].parts[0].text = "Is it bad?";
  await saveChat({ chatId: chat.id, messages });
  assert.deepEqual(await contents(chat), [[{ type: "text", text: "Is it bad?" }, content[1]]]);
});

test("a takeover silences a graph", async () => {
  const chat = await newChat(), seen = [], graph = graphOf(recording(seen)), config = threadOf(chat);
  await graph.invoke(asking("Hello."), config);
  await chat.takeOver("Kim");
  await chat.reply("I am here.");
  await assert.rejects(graph.invoke(asking("It bleeds."), config), TAKEN_OVER);
  assert.deepEqual([seen.length, (await contents(chat)).at(-1), await waits(chat)], [1, "It bleeds.", true]);
  await graph.updateState(config, { messages: [new AIMessage("Come in.")] });
  await chat.handBack("Kim");
  await graph.invoke(asking("Thanks."), config);
  assert.deepEqual(seen[1], ["Hello.", "A rash.", "I am here.", "It bleeds.", "Come in.", "Thanks."]);
});

test("a graph that takes over finishes its run", async () => {
  const chat = await newChat(), graph = graphOf(async () => {
    await chat.takeOver("agent");
    return { messages: [new AIMessage(interrupt("Who comes?"))] };
  });
  await graph.invoke(asking("Help."), threadOf(chat));
  await graph.invoke(new Command({ resume: "Kim comes." }), threadOf(chat));
  assert.deepEqual(await contents(chat), ["Help.", "Kim comes."]);
});

for (const [checks, stream] of [[true, false], [true, true], [false, false], [false, true]]) {
  test(`a takeover silences an agent; checkTakeover: ${checks}, stream: ${stream}`, async () => {
    const chat = await newChat(), session = new CausewaySession(client, chat.id);
    const callNurse = tool({ name: "call_nurse", description: "", parameters: z.object({}), execute: () => chat.takeOver("agent").then(() => "called") });
    const model = new ScriptedModel([[functionCall("call_nurse", {}, { callId: "c1" })], [assistantMessage("A nurse comes.")], [assistantMessage("Take ibuprofen.")]]);
    const agent = new Agent({ name: "intake", model, tools: [callNurse] });
    const ask = async (words) => (await run(agent, words, { session, stream, ...(checks && { sessionInputCallback: session.checkTakeover }) })).completed;
    await ask("Help.");
    assert.match(JSON.stringify(await contents(chat)), /A nurse comes/);
    await chat.reply("I am here.");
    await assert.rejects(ask("It bleeds."), TAKEN_OVER);
    assert.deepEqual([(await contents(chat)).slice(-2), await waits(chat)], [["I am here.", "It bleeds."], true]);
    assert.equal(model.calls.length, checks ? 2 : 3);
  });
}

test("during a takeover saveChat stores a question and throws, and takes a reply", async () => {
  const chat = await newChat(), { loadChat, saveChat } = chatStore(client);
  const said = (role, text) => ({ id: randomUUID(), role, parts: [{ type: "text", text }] }), messages = [said("user", "It bleeds.")];
  await chat.takeOver("Kim");
  await chat.setWaiting("handoff", false);
  await assert.rejects(saveChat({ chatId: chat.id, messages }), TAKEN_OVER);
  assert.deepEqual([await loadChat(chat.id), await waits(chat)], [messages, true]);
  await saveChat({ chatId: chat.id, messages: [...messages, said("assistant", "Come in.")] });
  await chat.handBack("Kim");
  await saveChat({ chatId: chat.id, messages: [...await loadChat(chat.id), said("user", "Thanks.")] });
  assert.equal((await loadChat(chat.id)).length, 3);
});
