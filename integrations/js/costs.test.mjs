// A call of the LangGraph adapters downloads what it returns, not all that its session has collected.
import assert from "node:assert/strict";
import { test } from "node:test";
import { HumanMessage } from "@langchain/core/messages";
import { Annotation, Command, MessagesAnnotation, START, StateGraph, emptyCheckpoint, interrupt } from "@langchain/langgraph";
import { TASKS } from "@langchain/langgraph-checkpoint";
import { CausewaySaver, CausewayStore } from "@causeway-sync/client/langgraph";
import { Thread } from "../../client/js/threads/thread.js";
import { clientOf, edges } from "./cluster.mjs";

const client = clientOf(edges[0]);
const thread = (thread_id) => ({ configurable: { thread_id } });

/** The size of each answer that a function gets with a new client. */
async function downloads(t, read) {
  const plain = fetch, sizes = [];
  const counted = t.mock.method(globalThis, "fetch", async (url, options) => {
    const answer = await plain(url, options);
    sizes.push((await answer.clone().text()).length);
    return answer;
  });
  await read(clientOf(edges[0])).finally(() => counted.mock.restore());
  return { requests: sizes.length, bytes: sizes.reduce((a, b) => a + b) };
}

async function list(name, options = {}, from = client) {
  const found = [];
  for await (const one of new CausewaySaver(from).list(thread(name), options)) found.push(one);
  return found;
}

const numbers = async (name, options) => (await list(name, options)).map(({ checkpoint }) => Number(checkpoint.id));

/** Continues a thread with checkpoints whose ids are the numbers from first up to end. */
async function putChain(name, first, end) {
  const saver = new CausewaySaver(client);
  let config = (await saver.getTuple(thread(name)))?.config ?? thread(name);
  for (let step = first; step < end; step++) {
    config = await saver.put(config, { ...emptyCheckpoint(), id: String(step).padStart(5, "0") }, { source: "loop", step, parents: {} }, {});
    await saver.putWrites(config, [["note", step]], "task");
  }
}

test("a list with a limit downloads only the end of a thread", async (t) => {
  const cost = () => downloads(t, (from) => list("costs-end", { limit: 2 }, from));
  await putChain("costs-end", 0, 20);
  const short = await cost();
  await putChain("costs-end", 20, 100);
  const long = await cost();
  assert.equal(long.requests, short.requests);
  assert.ok(long.bytes < 1.2 * short.bytes, `${long.bytes} bytes against ${short.bytes}`);
  assert.deepEqual(await numbers("costs-end", { limit: 2 }), [99, 98]);
  assert.deepEqual(await numbers("costs-end", { limit: 2, filter: { step: 3 } }), [3]);
  assert.deepEqual(await numbers("costs-end", { limit: 2, before: { configurable: { checkpoint_id: "00080" } } }), [79, 78]);
});

test("a list with a limit finds the checkpoints of a fast clock", async () => {
  await putChain("costs-clock", 900, 901);
  await putChain("costs-clock", 0, 3);
  await putChain("costs-clock", 3, 30);
  assert.deepEqual(await numbers("costs-clock", { limit: 2 }), [900, 29]);
});

const idOf = (number) => number && String(number).padStart(5, "0");
const place = (thread_id, number, checkpoint_ns = "") => ({ configurable: { thread_id, checkpoint_ns, checkpoint_id: idOf(number) } });
const put = (saver, after, number, { v = 4, parents = {} } = {}) =>
  saver.put(after, { ...emptyCheckpoint(), v, id: idOf(number) }, { source: "loop", step: number, parents }, {});

async function checkLimits(name) {
  const whole = await list(name);
  for (const limit of [1, 2, 5]) assert.deepEqual(await list(name, { limit }), whole.slice(0, limit));
}

for (const release of ["this", "0.7.0"]) {
  test(`a list with a limit finds a checkpoint that ${release} release put straight into the history`, async (t) => {
    const name = `costs-late-${release}`;
    await putChain(name, 0, 3);
    if (release === "0.7.0") t.mock.method(Thread.prototype, "knowsTop", () => false); // it writes no top, and keeps no bound
    await put(new CausewaySaver(client), place(name, undefined, "sub:1"), 900, { parents: { "": idOf(1) } }); // the root graph has gone on
    t.mock.restoreAll();
    await putChain(name, 3, 30);
    assert.deepEqual(await numbers(name, { limit: 2 }), [900, 29]);
  });
}

test("a list with a limit is right after a checkpoint was written again", async () => {
  const name = "costs-again", saver = new CausewaySaver(client);
  await putChain(name, 900, 901);
  await put(saver, place(name, 900), 1);
  for (let task = 0; task < 12; task++) await saver.putWrites(place(name, 1), [["note", task]], String(task));
  for (let again = 0; again < 2; again++) await put(saver, place(name, 900), 1);
  await checkLimits(name);
});

test("a list orders equal ids by namespace", async () => {
  const name = "costs-equal", saver = new CausewaySaver(client);
  for (let number = 1; number < 15; number++) {
    for (const ns of ["b", "", "a"]) await put(saver, place(name, number - 1 || undefined, ns), number);
  }
  await checkLimits(name);
  assert.deepEqual((await list(name, { limit: 6 })).map(({ config }) => config.configurable.checkpoint_ns), ["b", "a", "", "b", "a", ""]);
});

test("a fork in an old format has the sends of its parent", async () => {
  const name = "costs-sends", saver = new CausewaySaver(client);
  await put(saver, place(name), 1, { v: 3 });
  await saver.putWrites(place(name, 1), [[TASKS, "send"]], "task");
  await putChain(name, 2, 30);
  await saver.getTuple(place(name, 1));
  await put(saver, place(name, 1), 30, { v: 3 });
  assert.deepEqual((await list(name))[0].checkpoint.channel_values[TASKS], ["send"]);
  await checkLimits(name);
  assert.deepEqual((await new CausewaySaver(client).getTuple(thread(name))).checkpoint.channel_values[TASKS], ["send"]);
});

test("a list with a limit begins the whole list", async () => {
  const State = Annotation.Root({ ...MessagesAnnotation.spec, mood: Annotation() }), config = thread("costs-same");
  const inner = new StateGraph(State).addNode("ask", () => ({ messages: [["ai", interrupt("sure?")]] })).addEdge(START, "ask").compile();
  const graph = new StateGraph(State).addNode("inner", inner).addEdge(START, "inner").compile({ checkpointer: new CausewaySaver(client) });
  const check = () => checkLimits("costs-same");
  let early;
  for (const id of ["one", "two", "three"]) {
    await graph.invoke({ messages: [new HumanMessage({ id, content: id })], mood: id.repeat(200) }, config);
    await check();
    await graph.invoke(new Command({ resume: "yes" }), config);
    await check();
    early ??= (await graph.getState(config)).config;
  }
  await graph.updateState(config, { messages: [new HumanMessage({ id: "one", content: "changed" })] }, "inner");
  await check();
  await graph.invoke({ messages: [new HumanMessage("other")] }, early);
  await check();
});

test("a get downloads only its item", async (t) => {
  const store = new CausewayStore(client), namespace = ["costs"];
  const putItems = (first, length) => store.batch(Array.from({ length }, (_, n) => ({ namespace, key: String(first + n), value: { n } })));
  const cost = () => downloads(t, (from) => new CausewayStore(from).get(namespace, "0"));
  await putItems(0, 4);
  const few = await cost();
  await putItems(4, 196);
  const many = await cost();
  assert.equal(many.requests, few.requests);
  assert.ok(many.bytes < 1.2 * few.bytes, `${many.bytes} bytes against ${few.bytes}`);
});
