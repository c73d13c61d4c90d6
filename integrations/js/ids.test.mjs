// Any id that a framework takes works in its adapter, and has a session of its own.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Annotation, START, StateGraph } from "@langchain/langgraph";
import { Client } from "@causeway-sync/client";
import { chatStore } from "@causeway-sync/client/ai-sdk";
import { CausewaySaver } from "@causeway-sync/client/langgraph";
import { CausewaySession } from "@causeway-sync/client/openai-agents";
import { edges } from "./cluster.mjs";

const { cases } = JSON.parse(readFileSync("../../client/testdata/names.json", "utf8"));
const ids = [...cases.map(({ id }) => id), "a".repeat(125), "x".repeat(5000), 42];
const clientIn = (space) => new Client({ nodes: [edges[0]], space });

test("sessions of agents", async () => {
  const client = clientIn("ids-of-agents"), sessions = ids.map((id) => new CausewaySession(client, id));
  const said = (what) => ({ role: /** @type {const} */ ("user"), content: String(what) });
  for (const [i, session] of sessions.entries()) await session.addItems([said(i)]);
  for (const [i, { names }] of cases.entries()) assert.equal((await client.session(names[0]).messages()).messages[0].content, String(i));
  for (const [i, session] of sessions.entries()) {
    assert.deepEqual([await session.getSessionId(), await session.getItems()], [String(ids[i]), [said(i)]]);
    await session.clearSession();
    await session.addItems([said("again")]);
    assert.deepEqual(await session.getItems(), [said("again")]);
  }
  for (const id of /** @type {any[]} */ ([undefined, null, { user: 1 }])) assert.throws(() => new CausewaySession(client, id), TypeError);
});

test("chats", async () => {
  const { loadChat, saveChat } = chatStore(clientIn("ids-of-chats"));
  /** @returns {import("ai").UIMessage[]} */
  const said = (i) => [{ id: "q", role: "user", parts: [{ type: "text", text: String(i) }] }];
  for (const [i, chatId] of ids.entries()) await saveChat({ chatId, messages: said(i) });
  for (const [i, chatId] of ids.entries()) assert.deepEqual(await loadChat(chatId), said(i));
});

test("threads", async () => {
  const client = clientIn("ids-of-threads"), checkpointer = new CausewaySaver(client);
  const State = Annotation.Root({ log: Annotation({ reducer: (log, more) => log.concat(more), default: () => [] }) });
  const graph = new StateGraph(State).addNode("stay", () => ({})).addEdge(START, "stay").compile({ checkpointer });
  const run = async (thread_id, entry) => (await graph.invoke({ log: [entry] }, { configurable: { thread_id } })).log;
  for (const [i, id] of ids.entries()) assert.deepEqual(await run(id, i), [i]);
  const listed = new Set();
  for await (const { config } of new CausewaySaver(client).list({})) listed.add(config.configurable.thread_id);
  assert.deepEqual(listed, new Set(ids.map(String)));
  for (const id of ids) {
    await checkpointer.deleteThread(id);
    assert.deepEqual(await run(id, "again"), ["again"]);
  }
});
