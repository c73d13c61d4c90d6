// LangGraph orders a list by the checkpoints' ids, which need not be the order in which they were stored.
import assert from "node:assert/strict";
import { test } from "node:test";
import { HumanMessage } from "@langchain/core/messages";
import { Annotation, Command, MessagesAnnotation, START, StateGraph, interrupt } from "@langchain/langgraph";
import { link, until } from "./cluster.mjs";
import { list, newSaver, place, put, putChain, range, thread } from "./chains.mjs";

const listNumbers = async (name, options, site) => (await list(name, options, site)).map(({ checkpoint }) => Number(checkpoint.id));

/** In a new saver, a list with a limit is the beginning of the whole list. */
async function checkLimits(name, options = {}, site = 0) {
  const whole = await list(name, options, site);
  assert.ok(whole.length);
  for (const limit of [1, 2, 5]) assert.deepEqual(await list(name, { ...options, limit }, site), whole.slice(0, limit));
}

test("a list finds the checkpoint of a fast clock", async () => {
  const name = "lists-clock";
  await putChain(name, [900, ...range(0, 30)]);
  assert.deepEqual(await listNumbers(name, { limit: 2 }), [900, 29]);
  assert.deepEqual(await listNumbers(name, { limit: 2, before: place(name, 900) }), [29, 28]);
  assert.deepEqual(await listNumbers(name, { limit: 2, before: place(name, 4) }), [3, 2]);
  assert.deepEqual(await listNumbers(name, { limit: 2, filter: { step: 3 } }), [3]);
  await checkLimits(name);
});

test("a list finds the checkpoint of a fast clock at another site", async () => {
  const name = "lists-sites", countBranches = async (site) => (await newSaver(site).branches(thread(name))).length;
  await putChain(name, range(0, 3));
  await until(async () => (await listNumbers(name, {}, 1)).includes(2));
  await link(1, false);
  try {
    await putChain(name, [900, 3], 1);
    await putChain(name, range(4, 10));
  } finally {
    await link(1, true);
  }
  await until(async () => await countBranches(0) === 2);
  await putChain(name, range(10, 40));
  await until(async () => (await listNumbers(name, {}, 1)).includes(39));
  for (const site of [0, 1]) {
    assert.equal(await countBranches(site), 1);
    assert.deepEqual(await listNumbers(name, { limit: 2 }, site), [900, 39]);
    await checkLimits(name, {}, site);
  }
});

test("a list finds the checkpoint of a subgraph after the root graph went on", async () => {
  const name = "lists-late";
  await putChain(name, range(0, 3));
  await put(newSaver(), { configurable: { thread_id: name, checkpoint_ns: "sub:1" } }, 900, { parents: { "": "00001" } });
  await putChain(name, range(3, 30));
  assert.deepEqual(await listNumbers(name, { limit: 2 }), [900, 29]);
});

test("a list has no checkpoint of an erased thread", async () => {
  const name = "lists-erased";
  await putChain(name, [900, 0]);
  await newSaver().deleteThread(name);
  await putChain(name, range(0, 3));
  assert.deepEqual(await listNumbers(name, { limit: 2 }), [2, 1]);
});

test("a limit gives the beginning of the whole list", async () => {
  const name = "lists-same", config = thread(name), State = Annotation.Root({ ...MessagesAnnotation.spec, mood: Annotation() });
  const inner = new StateGraph(State).addNode("ask", () => ({ messages: [["ai", interrupt("sure?")]] })).addEdge(START, "ask").compile();
  const graph = new StateGraph(State).addNode("inner", inner).addEdge(START, "inner").compile({ checkpointer: newSaver() });
  let early;
  for (const id of ["one", "two"]) {
    await graph.invoke({ messages: [new HumanMessage({ id, content: id })], mood: id.repeat(200) }, config);
    await checkLimits(name);
    await graph.invoke(new Command({ resume: "yes" }), config);
    await checkLimits(name, { filter: { source: "input" } });
    early ??= (await graph.getState(config)).config;
  }
  await graph.updateState(config, { messages: [new HumanMessage({ id: "one", content: "changed" })] }, "inner");
  await checkLimits(name);
  await graph.invoke({ messages: [new HumanMessage("other")] }, early);
  await checkLimits(name);
  await checkLimits(name, { before: early });
});
