// A graph that goes from edge to edge while the link is cut.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import { Annotation, Command, END, START, StateGraph, interrupt } from "@langchain/langgraph";
import { Client } from "@causeway-sync/client";
import { CausewaySaver } from "@causeway-sync/client/langgraph";
import { clientOf, door, edges, link, until } from "./cluster.mjs";

const noise = () => randomBytes(3_000).toString("base64");
const list = () => Annotation({ reducer: (before, more) => before.concat(more), default: () => [] });

/** An order: the goods are looked for, somebody agrees to the price, they are sent. */
function order(checkpointer, steps = {}) {
  const State = Annotation.Root({ log: list(), price: Annotation() });
  return new StateGraph(State)
    .addNode("find", async () => { await steps.find?.(); return { log: ["found"], price: 42 }; })
    .addNode("ask", ({ price }) => ({ log: [interrupt(`May it cost ${price}?`)] }))
    .addNode("send", async () => { await steps.send?.(); return { log: ["sent"] }; })
    .addEdge(START, "find").addEdge("find", "ask").addEdge("ask", "send").addEdge("send", END)
    .compile({ checkpointer });
}

const thread = (thread_id) => ({ configurable: { thread_id } });
const logAt = async (node, config) => (await order(new CausewaySaver(clientOf(node))).getState(config)).values.log;

test("a run begun at one edge ends at another, which goes on alone; what both did stays", async () => {
  const config = thread("moved"), [here, there] = edges.map((node) => new CausewaySaver(clientOf(node)));
  await order(here).invoke({ log: ["begun"] }, config);
  await until(async () => (await there.getTuple(config))?.pendingWrites.some(([, channel]) => channel === "__interrupt__"));
  await link(1, false);
  const moved = await order(there).invoke(new Command({ resume: "yes, says the shop" }), config);
  assert.deepEqual(moved.log, ["begun", "found", "yes, says the shop", "sent"]);
  const stayed = await order(here).invoke(new Command({ resume: "yes, says the till" }), config);
  assert.deepEqual(stayed.log, ["begun", "found", "yes, says the till", "sent"]);

  await link(1, true);
  await until(async () => (await there.branches(config)).length === 2 && (await here.branches(config)).length === 2);
  for (const node of edges) assert.deepEqual(await logAt(node, config), stayed.log, "the later one");
  const [latest, other] = await there.branches(config);
  assert.deepEqual(other.checkpoint.channel_values.log, moved.log);
  await order(there).updateState(latest.config, { log: ["the shop agreed too"] });
  assert.deepEqual((await order(there).getState(config)).values.log, [...stayed.log, "the shop agreed too"]);
});

for (const known of [false, true]) {
  test(`a program whose edge is gone goes on at one that ${known ? "knows" : "does not know"} the thread`, async () => {
    const config = thread(`carried-${known}`), long = "x".repeat(300_000);
    const before = known ? ["earlier", "found", "yes", "sent"] : [];
    const saver = new CausewaySaver(clientOf(...edges)), steps = {}, graph = order(saver, steps);
    if (known) {
      await graph.invoke({ log: ["earlier"] }, config);
      await graph.invoke(new Command({ resume: "yes" }), config);
      await until(async () => (await logAt(edges[1], config))?.length === 4);
    }
    await link(1, false); // what is written there from here on, the other edge cannot know
    steps.find = () => door(1, false);
    await graph.invoke({ log: ["begun", long] }, config);
    assert.deepEqual(await logAt(edges[1], config), [...before, "begun", long, "found"]);
    const done = await graph.invoke(new Command({ resume: "yes" }), config);
    assert.deepEqual(done.log, [...before, "begun", long, "found", "yes", "sent"]);

    await door(1, true);
    await link(1, true);
    await until(async () => (await logAt(edges[0], config))?.length === done.log.length);
    assert.deepEqual(await logAt(edges[0], config), done.log);
    assert.equal((await new CausewaySaver(clientOf(edges[0])).branches(config)).length, 1);
  });
}

/** A client whose next read to the end gives a short version, with a checkpoint that no node has. */
class Shortening extends Client {
  shorten = false;

  async call(method, path, options) {
    const answer = await super.call(method, path, options);
    if (!this.shorten || answer.changes?.length !== 0) return answer;
    this.shorten = false;
    return { ...answer, next: "~AAAAAAAAAAEAA" };
  }
}

for (const known of [false, true]) {
  test(`a program goes on at an edge without the checkpoint of its version, which ${known ? "has" : "lacks"} the thread`, async (t) => {
    const config = thread(`short-${known}`), client = new Shortening({ nodes: edges }), graph = order(new CausewaySaver(client));
    t.after(() => Promise.all([door(1, true), link(1, true)]));
    const before = known ? ["earlier", "found", "yes", "sent"] : [];
    if (known) {
      await graph.invoke({ log: ["earlier"] }, config);
      await graph.invoke(new Command({ resume: "yes" }), config);
      await until(async () => (await logAt(edges[1], config))?.length === 4);
    }
    await link(1, false);
    await graph.invoke({ log: ["begun"] }, config);
    client.shorten = true;
    await graph.getState(config);
    assert.equal(client.shorten, false);
    await door(1, false);
    const done = await graph.invoke(new Command({ resume: "yes" }), config);
    assert.deepEqual(done.log, [...before, "begun", "found", "yes", "sent"]);
    assert.deepEqual(await logAt(edges[1], config), done.log);
  });
}

test("a deleted thread does not come back at an edge without the checkpoint of its version", async () => {
  const config = thread("short-again"), client = new Shortening({ nodes: [edges[0]] }), saver = new CausewaySaver(client);
  await order(saver).invoke({ log: ["first"] }, config);
  client.shorten = true;
  await saver.getTuple(config);
  const other = new CausewaySaver(clientOf(edges[0]));
  await other.deleteThread("short-again");
  await order(other).invoke({ log: ["second"] }, config);
  const logs = (await saver.branches(config)).map(({ checkpoint }) => checkpoint.channel_values.log);
  assert.deepEqual(logs, [["second", "found"]]);
});

test("a thread that was deleted begins anew, also for a program that knew it", async () => {
  const config = thread("again"), saver = new CausewaySaver(clientOf(edges[0]));
  await order(saver).invoke({ log: ["first"] }, config);
  const other = new CausewaySaver(clientOf(edges[0]));
  await other.deleteThread("again");
  await order(other).invoke({ log: ["second"] }, config);
  assert.deepEqual((await order(saver).getState(config)).values.log, ["second", "found"]);
  const { log } = await order(saver).invoke(new Command({ resume: "yes" }), config);
  assert.deepEqual(log, ["second", "found", "yes", "sent"]);
});

test("a list that grows is not written again as a whole", async () => {
  const config = thread("long"), client = clientOf(edges[0]), saver = new CausewaySaver(client);
  const graph = new StateGraph(Annotation.Root({ log: list() })).addNode("say", () => ({ log: [noise()] }))
    .addEdge(START, "say").compile({ checkpointer: saver });
  for (let i = 0; i < 8; i++) await graph.invoke({ log: [noise()] }, config);
  const { changes } = await client.call("GET", "/v1/spaces/default/sessions/lg:long/changes?limit=1000");
  assert.equal((await graph.getState(config)).values.log.length, 16);
  const bytes = JSON.stringify(changes.map(({ context }) => context)).length;
  assert.ok(bytes < 250_000, `${bytes} bytes for 64,000 of text`);
});
