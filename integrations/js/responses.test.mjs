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
