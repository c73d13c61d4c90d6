// The adapters on a turn in the form in which the OpenAI endpoint stores it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { chatStore } from "@causeway-sync/client/ai-sdk";
import { CausewaySaver } from "@causeway-sync/client/langgraph";
import { CausewaySession } from "@causeway-sync/client/openai-agents";
import { clientOf, edges } from "./cluster.mjs";

test("no adapter shows the closing message of a response", async () => {
  const client = clientOf(edges[0]), id = crypto.randomUUID(), session = client.session(id), metadata = { via: "openai" };
  await session.open();
  await session.append([
    { type: "message", role: "user", content: [{ type: "input_text", text: "one" }], metadata },
    { type: "message", role: "assistant", content: [{ type: "output_text", text: "two" }], metadata },
    { id: "resp_cw0123456789abcdef", role: "assistant", content: "", metadata: { openai_response: {} } },
  ]);
  assert.deepEqual((await chatStore(client).loadChat(id)).map(({ parts }) => parts[0].text), ["one", "two"]);
  assert.deepEqual((await new CausewaySession(client, id).getItems()).map(({ role }) => role), ["user", "assistant"]);
  const graph = new StateGraph(MessagesAnnotation).addNode("idle", () => ({})).addEdge(START, "idle")
    .compile({ checkpointer: new CausewaySaver(client, { prefix: "" }) });
  const { messages } = await graph.invoke({ messages: ["three"] }, { configurable: { thread_id: id } });
  assert.deepEqual(messages.map(({ type }) => type), ["human", "ai", "human"]);
  const agents = new CausewaySession(client, id);
  await agents.popItem();
  assert.equal((await agents.popItem()).content[0].text, "two");
});

test("a graph reads the endpoint's items, and leaves them as they are", async () => {
  const client = clientOf(edges[0]), url = `${edges[0]}/v1/spaces/default/openai/conversations`, picture = "data:image/png;base64,AAAA";
  const items = [
    { role: "user", content: [{ type: "input_image", image_url: picture }] },
    { type: "reasoning", summary: [] },
    { type: "function_call", call_id: "a", name: "stock", arguments: '{"of": "kettles"}' },
    { type: "custom_tool_call", call_id: "b", name: "sql", input: "{}" },
    { type: "custom_tool_call_output", call_id: "b", output: [{ type: "input_text", text: "none" }] },
    { type: "function_call_output", call_id: "a", output: "seven" },
  ];
  const { id } = await (await fetch(url, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ items }) })).json();
  const listed = async () => (await (await fetch(`${url}/${id}/items?order=asc`)).json()).data, before = await listed();
  const graph = new StateGraph(MessagesAnnotation).addNode("idle", () => ({})).addEdge(START, "idle")
    .compile({ checkpointer: new CausewaySaver(client, { prefix: "" }) });
  const { messages: [question, answer, ...rest] } = await graph.invoke({ messages: ["more"] }, { configurable: { thread_id: id } });
  assert.deepEqual(question.content, [{ type: "image_url", image_url: { url: picture } }]);
  assert.equal(answer.name, undefined);
  assert.deepEqual(answer.tool_calls.map(({ name, args }) => [name, args]), [["stock", { of: "kettles" }], ["sql", { input: "{}" }]]);
  assert.deepEqual(rest.map((one) => [one.tool_call_id, one.text]), [["a", "seven"], ["b", "none"], [undefined, "more"]]);
  assert.deepEqual((await listed()).slice(0, -1), before);
});
