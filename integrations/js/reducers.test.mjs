// After a cut, a reducer's items are merged, or the next run says what to configure.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { AIMessage, HumanMessage } from "@langchain/core/messages";
import { Annotation, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { Client } from "@causeway-sync/client";
import { CausewaySaver, UnmergedChannels, graphHandler } from "@causeway-sync/client/langgraph";
import { serve } from "@causeway-sync/client/serve";
import { edges, link, until } from "./cluster.mjs";

const clients = edges.map((node) => new Client({ nodes: [node], space: "reducers" }));
const Shop = Annotation.Root({ ...MessagesAnnotation.spec, mood: Annotation(), cart: Annotation({ reducer: (a, b) => a.concat(b), default: () => [] }) });
/** @param {typeof Shop.State} state */
function add({ messages }) {
  const item = messages.at(-1).text;
  return { cart: [item], mood: item, messages: [new AIMessage(`added ${item}`)] };
}
const builder = new StateGraph(Shop).addNode("add", add).addEdge(START, "add");
/** @param {number} site @param {import("@causeway-sync/client/langgraph").SaverOptions} options */
const agent = (site = 0, options = {}) => builder.compile({ checkpointer: new CausewaySaver(clients[site], { prefix: "", ...options }) });
/** @param {string} id */
const thread = (id) => ({ configurable: { thread_id: id } });
/** @param {ReturnType<typeof agent>} graph @param {string} id @param {string} item @param {object} options */
const buy = async (graph, id, item, options = {}) => (await graph.invoke({ messages: [new HumanMessage(item)] }, { ...thread(id), ...options })).cart;
/** @param {string} id */
const versions = (id) => Promise.all(clients.map((client) => client.session(id).document().then(({ version }) => version, () => undefined)));

/** Returns a thread that got tea, and then milk and bread at two sites that were apart. @param {object} options */
async function shopApart(options = {}) {
  const id = randomUUID(), synced = () => until(async () => new Set(await versions(id)).size === 1);
  await buy(agent(), id, "tea");
  await synced();
  await link(2, false);
  try {
    await buy(agent(0), id, "milk", options);
    await buy(agent(1), id, "bread", options);
  } finally {
    await link(2, true);
  }
  await synced();
  return id;
}

test("without the channels, the run after a cut stores nothing and names them", async () => {
  const id = await shopApart(), before = await versions(id);
  await assert.rejects(buy(agent(), id, "jam"), (error) => {
    assert.ok(error instanceof UnmergedChannels);
    assert.deepEqual(error.channels, ["cart", "mood"]);
    return error.message.includes("channels: builder.channels");
  });
  await assert.rejects(buy(agent(), id, "jam", { configurable: { thread_id: id, checkpoint_id: undefined } }), UnmergedChannels);
  await assert.rejects(agent().updateState(thread(id), { mood: "calm" }), UnmergedChannels);
  assert.deepEqual(await versions(id), before);
  assert.deepEqual(Object.keys((await agent().getState(thread(id))).metadata.conflicts), ["cart", "mood"]);
  assert.deepEqual(await buy(agent(0, { channels: builder.channels }), id, "jam"), ["tea", "milk", "bread", "jam"]);
});

test("an update settles the channels that it writes", async () => {
  const id = await shopApart();
  await agent().updateState(thread(id), { cart: ["milk"], mood: "calm" });
  assert.deepEqual(await buy(agent(), id, "jam"), ["tea", "bread", "milk", "jam"]);
});

test("updates that no reducer can repeat need onConflict", async () => {
  const id = await shopApart({ durability: "exit" }), { channels } = builder;
  await assert.rejects(buy(agent(0, { channels }), id, "jam"), { name: "UnmergedChannels", channels: ["cart"] });
  const onConflict = ({ channel, base, earlier, later }) => (channel === "cart" ? [...earlier, ...later.slice(base.length)] : later);
  assert.deepEqual(await buy(agent(0, { channels, onConflict }), id, "jam"), ["tea", "milk", "bread", "jam"]);
});

test("a served graph merges by its own reducers", async (t) => {
  const id = await shopApart(), graph = agent(), stop = new AbortController();
  await clients[0].session(id).label({ t: id });
  const serving = serve(clients[0], graphHandler(graph), { label: `t=${id}`, signal: stop.signal });
  t.after(() => {
    stop.abort();
    return serving;
  });
  await clients[0].session(id).append({ role: "user", content: "jam" });
  await until(async () => (await graph.getState(thread(id))).values.cart.includes("jam"));
  assert.deepEqual((await graph.getState(thread(id))).values.cart, ["tea", "milk", "bread", "jam"]);
});
