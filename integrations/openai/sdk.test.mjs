// OpenAI's JavaScript SDK against the nodes that openai_test.go starts. A scripted answer quotes the history.
import assert from "node:assert/strict";
import { test } from "node:test";
import OpenAI from "openai";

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
