// What the LangGraph adapters download, and what they need beyond the latest state.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Annotation, START, StateGraph, emptyCheckpoint } from "@langchain/langgraph";
import { TASKS } from "@langchain/langgraph-checkpoint";
import { CausewaySaver, CausewayStore } from "@causeway-sync/client/langgraph";
import { list, newSaver, place, putChain, range, thread } from "./chains.mjs";
import { clientOf, edges } from "./cluster.mjs";

const client = clientOf(edges[0]);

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

for (const filter of [{}, { source: "input" }]) {
  test(`a list with the filter ${JSON.stringify(filter)} downloads only the last changes`, async (t) => {
    const config = thread(`costs-last-${filter.source}`);
    const counter = new StateGraph(Annotation.Root({ n: Annotation() })).addNode("add", ({ n }) => ({ n: n + 1 })).addEdge(START, "add");
    async function listAfter(runs) {
      for (const n of range(0, runs)) await counter.compile({ checkpointer: newSaver() }).invoke({ n }, { ...config, durability: "sync" });
      return downloads(t, () => Array.fromAsync(newSaver().list(config, { limit: 2, filter })));
    }
    const few = await listAfter(10), many = await listAfter(50);
    assert.equal(many.requests, few.requests);
    assert.ok(many.bytes < 1.2 * few.bytes, `${many.bytes} bytes against ${few.bytes}`);
  });
}

test("paging does not download the history for each page", async (t) => {
  const name = "costs-paging", saver = newSaver();
  await putChain(name, range(0, 100));
  const whole = await downloads(t, () => list(name)), paged = await downloads(t, async () => {
    for (let first = 99; first > 0; first -= 2) {
      const page = await Array.fromAsync(saver.list(thread(name), { limit: 2, before: first < 99 ? place(name, first + 1) : undefined }));
      assert.deepEqual(page.map(({ checkpoint }) => Number(checkpoint.id)), [first, first - 1]);
    }
  });
  assert.ok(paged.bytes < 3 * whole.bytes, `${paged.bytes} bytes against ${whole.bytes}`);
});

test("a second list downloads no more in a longer thread", async (t) => {
  const thread_id = "costs-list";
  async function listTwice(first, end) {
    await putChain(thread_id, range(first, end));
    const saver = newSaver(), cost = () => downloads(t, () => Array.fromAsync(saver.list({ configurable: { thread_id } }, { limit: 2 })));
    assert.equal((await cost()).requests, 4); // the session, its messages, one page of changes, and what is new since the first call
    await putChain(thread_id, [end]);
    return cost();
  }
  const few = await listTwice(0, 10), many = await listTwice(11, 100);
  assert.equal(many.requests, few.requests);
  assert.ok(many.bytes < 1.2 * few.bytes, `${many.bytes} bytes against ${few.bytes}`);
});

test("a list reads all pages of the history", async (t) => {
  const plain = fetch;
  await putChain("costs-pages", range(0, 10));
  const paged = t.mock.method(globalThis, "fetch", (url, options) => plain(String(url).replace("limit=1000", "limit=3"), options));
  assert.equal((await list("costs-pages")).length, 10);
  assert.ok(paged.mock.callCount() > 7);
  assert.deepEqual((await list("costs-pages", { limit: 2 })).map(({ checkpoint }) => Number(checkpoint.id)), [9, 8]);
});

test("a new saver reads a checkpoint of an old format with the sends of its parent", async () => {
  const config = thread("costs-sends");
  const saver = new CausewaySaver(client);
  const put = (after, step) => saver.put(after, { ...emptyCheckpoint(), v: 3, id: `0000${step}` }, { source: "loop", step, parents: {} }, {});
  const parent = await put(config, 1);
  await saver.putWrites(parent, [[TASKS, "send"]], "task");
  await put(parent, 2);
  assert.deepEqual((await new CausewaySaver(client).getTuple(config)).checkpoint.channel_values[TASKS], ["send"]);
});
