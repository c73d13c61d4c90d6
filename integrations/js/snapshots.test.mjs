// LangGraph may store a DeltaChannel as a snapshot, and show the checkpointer no writes.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { AIMessage, HumanMessage, RemoveMessage } from "@langchain/core/messages";
import { Annotation, Command, DeltaChannel, START, StateGraph, messagesDeltaReducer } from "@langchain/langgraph";
import { CausewaySaver, graphHandler } from "@causeway-sync/client/langgraph";
import { serve } from "@causeway-sync/client/serve";
import { clientOf, edges, link, until } from "./cluster.mjs";

const clients = edges.map((node) => clientOf(node));
const builder = (options) => new StateGraph(Annotation.Root({ messages: new DeltaChannel(messagesDeltaReducer, options) }))
  .addNode("model", ({ messages }) => ({ messages: [new AIMessage(`re ${messages.at(-1).text}`)] })).addEdge(START, "model");

/** A thread at a site. Each call has a new worker. */
function threadAt(site, id, options = {}) {
  const config = { configurable: { thread_id: id } }, session = clients[site].session(id);
  const graph = () => builder().compile({ checkpointer: new CausewaySaver(clients[site], { prefix: "", ...options }) });
  return {
    session, config, graph,
    say: (content) => graph().invoke({ messages: [new HumanMessage({ id: content, content })] }, config),
    update: (content) => graph().updateState(config, { messages: [new AIMessage({ id: content, content })] }, "model"),
    texts: async () => (await graph().getState(config)).values.messages.map(({ text }) => text),
    conflicts: async () => Object.keys((await graph().getState(config)).metadata.conflicts ?? {}),
    shown: async () => (await session.messages()).messages.map(({ content }) => content),
  };
}

test("the messages of an update are in the session once", async () => {
  const thread = threadAt(0, randomUUID()), all = ["a", "re a", "one", "other", "two", "b", "re b"];
  await thread.say("a");
  await thread.update("one");
  await thread.session.append({ role: "user", content: "other" });
  await thread.update("two");
  await thread.say("b");
  assert.deepEqual([await thread.texts(), await thread.shown()], [all, all]);
});

test("an update publishes no earlier message that was kept out of the session", async () => {
  const id = randomUUID(), thread = threadAt(0, id);
  await threadAt(0, id, { publish: ({ type }) => type === "human" }).say("a");
  await thread.update("one");
  await thread.update("two");
  assert.deepEqual([await thread.texts(), await thread.shown()], [["a", "re a", "one", "two"], ["a", "one", "two"]]);
});

for (const node of ["model", "check.after_model"]) {
  test(`an update as ${node} replaces an answer that was held back`, async () => {
    const id = randomUUID(), config = { configurable: { thread_id: id } };
    const graph = builder().addNode("check.after_model", () => ({})).addEdge("model", "check.after_model")
      .compile({ checkpointer: new CausewaySaver(clients[0], { prefix: "" }), interruptBefore: ["check.after_model"] });
    const { messages } = await graph.invoke({ messages: [new HumanMessage("a")] }, config);
    await graph.updateState(config, { messages: [new RemoveMessage({ id: messages.at(-1).id }), new AIMessage("no comment")] }, node);
    await graph.invoke(null, config);
    assert.deepEqual(await threadAt(0, id).shown(), ["a", "no comment"]);
  });
}

for (const snapshotFrequency of [1, 1000]) {
  test(`an update does not repeat the answer of serve, with a snapshot frequency of ${snapshotFrequency}`, async (t) => {
    const id = randomUUID(), thread = threadAt(0, id), stop = new AbortController();
    const graph = builder({ snapshotFrequency }).compile({ checkpointer: new CausewaySaver(clients[0], { prefix: "" }) });
    await clients[0].session(id, { open: { labels: { test: id } } }).append({ role: "user", content: "a" });
    t.after(() => stop.abort());
    const serving = serve(clients[0], graphHandler(graph), { label: `test=${id}`, signal: stop.signal });
    await until(async () => (await thread.shown()).includes("re a"));
    stop.abort();
    await serving;
    await thread.graph().updateState(thread.config, { messages: [] }, "model");
    assert.deepEqual([await thread.texts(), await thread.shown()], [["a", "re a"], ["a", "re a"]]);
  });
}

for (const durability of ["async", "exit"]) {
  for (const snapshotFrequency of [1, 3]) {
    test(`the messages of ${durability} runs with a snapshot frequency of ${snapshotFrequency} are in the session once`, async () => {
      const thread = threadAt(0, randomUUID()), all = ["a", "re a", "b", "re b"];
      const graph = builder({ snapshotFrequency }).compile({ checkpointer: new CausewaySaver(clients[0], { prefix: "" }) });
      for (const text of ["a", "b"]) await graph.invoke({ messages: [new HumanMessage(text)] }, { ...thread.config, durability });
      assert.deepEqual([await thread.texts(), await thread.shown()], [all, all]);
    });
  }
}

test("the message of a Command in time travel is in the session", async () => {
  const thread = threadAt(0, randomUUID());
  await thread.say("a");
  const earlier = await thread.graph().getState(thread.config);
  await thread.say("b");
  await thread.graph().invoke(new Command({ update: { messages: [new HumanMessage("c")] }, goto: "model" }), earlier.config);
  assert.deepEqual([await thread.texts(), await thread.shown()], [["a", "re a", "c", "re c"], ["a", "re a", "b", "re b", "c", "re c"]]);
});

test("edits and redactions reach a snapshot", async () => {
  const id = randomUUID(), thread = threadAt(0, id), path = `/v1/spaces/default/sessions/${id}/messages`;
  await thread.say("a");
  await thread.update("one");
  await clients[0].call("PATCH", `${path}/a`, { body: { content: "b" } });
  await clients[0].call("DELETE", `${path}/one`);
  assert.deepEqual(await thread.texts(), ["b", "re a"]);
});

test("a merge keeps the messages of an update in the earlier branch, and lists a conflict", async (t) => {
  const id = randomUUID(), here = threadAt(0, id), there = threadAt(1, id);
  const synced = () => until(async () => {
    const versions = await Promise.all([here, there].map(({ session }) => session.document().then(({ version }) => version, () => undefined)));
    return versions[0] && versions[0] === versions[1];
  });
  await here.say("a");
  await synced();
  t.after(() => link(2, true));
  await link(2, false);
  await here.update("one");
  await there.say("b");
  await link(2, true);
  await synced();
  assert.deepEqual([await here.texts(), await here.conflicts()], [["a", "re a", "one", "b", "re b"], ["messages"]]);
});

for (const durability of ["sync", "exit"]) {
  test(`an update during a run with the durability ${durability} is a branch that only the merge joins`, async () => {
    const config = { configurable: { thread_id: randomUUID() } }, both = (notes) => ({ delta: notes, plain: notes });
    const Notes = Annotation.Root({
      delta: new DeltaChannel((notes, updates) => [...notes, ...updates.flat()]),
      plain: Annotation({ reducer: (notes, update) => [...notes, ...update], default: () => [] }),
    });
    let update;
    const graph = new StateGraph(Notes).addNode("work", async ({ plain }) => {
      if (plain.at(-1) === "b") update = await graph.updateState(config, both(["update"]), "work");
      return both([`re ${plain.at(-1)}`]);
    }).addEdge(START, "work").compile({ checkpointer: new CausewaySaver(clients[0]) });
    const run = (text, from) => graph.invoke(both([text]), { ...from, durability });
    await run("a", config);
    const ofRun = ["a", "re a", "b", "re b"], ofUpdate = ["a", "re a", ...durability === "sync" ? ["b"] : [], "update"];
    assert.deepEqual(await run("b", config), both(ofRun));
    assert.deepEqual((await graph.getState(update)).values, both(ofUpdate));
    ofUpdate.push("c", "re c");
    assert.deepEqual(await run("c", update), both(ofUpdate));

    const merged = await graph.getState(config);
    assert.deepEqual(merged.values.delta.toSorted(), [...new Set([...ofRun, ...ofUpdate])].sort());
    assert.deepEqual(merged.values.plain, ofUpdate); // the saver lacks the option channels, so the later value wins
    assert.ok(merged.metadata.conflicts.plain);
  });
}
