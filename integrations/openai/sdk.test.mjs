// OpenAI's JavaScript SDK against the nodes that openai_test.go starts. A scripted answer quotes the history.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createOpenAI } from "@ai-sdk/openai";
import { convertToModelMessages, jsonSchema, readUIMessageStream, stepCountIs, streamText, toUIMessageStream } from "ai";
import OpenAI from "openai";
import { chatStore } from "../../client/js/ai-sdk.js";
import { Client } from "../../client/js/causeway.js";

const [here, there] = process.env.CAUSEWAY_EDGES.split(" ").map((edge) =>
  new OpenAI({ baseURL: `${edge}/v1/spaces/default/openai`, apiKey: process.env.CAUSEWAY_TOKEN, maxRetries: 0 }));
const tools = [{ type: "function", name: "stock", parameters: { type: "object", properties: { article: { type: "string" } } } }];

for (const model of ["chat", "responses"]) {
  test(`${model}: tools and streaming in a conversation`, async () => {
    const { id: conversation } = await here.conversations.create();
    const { output: [call] } = await here.responses.stream({ model, conversation, tools, input: "one" }).finalResponse();
    assert.deepEqual(JSON.parse(call.arguments), { article: "scripted" });
    const input = [{ type: "function_call_output", call_id: call.call_id, output: "seven" }];
    let text = "";
    const answer = await here.responses.stream({ model, conversation, tools, input })
      .on("response.output_text.delta", ({ delta }) => { text += delta; }).finalResponse();
    assert.match(text, /said: "one". Tool results: "seven".$/);
    assert.equal((await there.responses.retrieve(answer.id)).output_text, text);
    const types = [];
    for await (const { type } of there.conversations.items.list(conversation, { order: "asc", limit: 3 })) types.push(type);
    assert.deepEqual(types, ["message", "function_call", "function_call_output", "message"]);
  });

  test(`${model}: a chain goes on at another site`, async () => {
    const first = await here.responses.create({ model, input: "one" });
    const second = await there.responses.create({ model, input: "two", previous_response_id: first.id });
    assert.match(second.output_text, /said: "one", "two".$/);
  });
}

test("a stream joins a response in the background", async () => {
  const { id } = await here.responses.create({ model: "slow", input: "one", background: true });
  const { output } = await here.responses.stream({ response_id: id }).finalResponse();
  assert.match(output[0].content[0].text, /said: "one".$/);
});

test("a chat of the AI SDK is listed once, and outlasts its chain", async (t) => {
  const [edge] = process.env.CAUSEWAY_EDGES.split(" "), token = process.env.CAUSEWAY_TOKEN, client = new Client({ nodes: [edge], token });
  t.after(() => client.close());
  async function call(path, body) {
    const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
    const answer = await fetch(`${edge}/v1/spaces/default/${path}`, { method: body ? "POST" : "GET", headers, body: JSON.stringify(body) });
    assert.ok(answer.ok, `${path}: ${answer.status}`);
    return answer.json();
  }
  const listed = async (label) => (await call(`sessions?label=${label}`)).sessions.map(({ id }) => id);
  const model = createOpenAI({ baseURL: here.baseURL, apiKey: token })("responses");
  const stock = { inputSchema: jsonSchema(tools[0].parameters), execute: async () => "seven" };
  const { createChat, loadChat, saveChat } = chatStore(client), chatId = await createChat({ labels: { user: "p-17" } });
  async function turn(earlier, text) {
    const messages = [...earlier, { id: text, role: "user", parts: [{ type: "text", text }] }];
    const { stream } = streamText({ model, messages: await convertToModelMessages(messages), tools: { stock }, stopWhen: stepCountIs(2) });
    let answer;
    for await (answer of readUIMessageStream({ stream: toUIMessageStream({ stream }), terminateOnError: true }));
    messages.push({ ...answer, id: `to-${text}` });
    await saveChat({ chatId, messages });
    return messages;
  }

  await turn(await turn([], "one"), "two");
  const page = await turn(await loadChat(chatId), "three"), copies = await listed(`chain.copy_of=${chatId}`);
  assert.deepEqual([await listed("user=p-17"), copies.length], [[chatId], 1]);
  assert.ok((await call(`sessions/${chatId}/messages`)).messages.every((message) => !message.edited_at));

  await call(`sessions/${copies[0]}/expiry`, { at: "2020-01-01T00:00:00Z" });
  assert.doesNotMatch(JSON.stringify(await loadChat(chatId)), /itemId/);
  assert.match((await turn(page, "four")).at(-1).parts.at(-1).text, /"three", "four"/);
});
