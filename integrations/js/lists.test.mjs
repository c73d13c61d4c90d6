// A list gives the newest checkpoint first, whatever ids the workers' clocks gave, and a limit only cuts it short.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import { mock, test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { HumanMessage } from "@langchain/core/messages";
import { Annotation, Command, MessagesAnnotation, START, StateGraph, interrupt } from "@langchain/langgraph";
import { clientOf, edges, link, until } from "./cluster.mjs";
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
  assert.deepEqual(await listNumbers(name), [...range(0, 30).reverse(), 900]);
  assert.deepEqual(await listNumbers(name, { limit: 2 }), [29, 28]);
  assert.deepEqual(await listNumbers(name, { limit: 2, before: place(name, 1) }), [0, 900]);
  assert.deepEqual(await listNumbers(name, { limit: 2, before: place(name, 900) }), []);
  assert.deepEqual(await listNumbers(name, { limit: 2, before: place(name, 800) }), [29, 28]); // the thread has no such checkpoint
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
    assert.deepEqual(await listNumbers(name, {}, site), [...range(3, 40).reverse(), 900, 2, 1, 0]);
    await checkLimits(name, {}, site);
  }
});

test("a list finds the checkpoint of a subgraph after the root graph went on", async () => {
  const name = "lists-late";
  await putChain(name, range(0, 3));
  await put(newSaver(), { configurable: { thread_id: name, checkpoint_ns: "sub:1" } }, 900, { parents: { "": "00001" } });
  await putChain(name, range(3, 30));
  assert.deepEqual(await listNumbers(name, { limit: 2 }), [29, 28]);
  assert.deepEqual(await listNumbers(name, { limit: 3, before: place(name, 4) }), [3, 900, 2]);
});

test("a list puts an older branch that arrives last behind the newer one", async () => {
  const name = "lists-arrival";
  await putChain(name, range(0, 3));
  await until(async () => (await listNumbers(name, {}, 1)).includes(2));
  await link(1, false);
  try {
    await putChain(name, range(3, 30), 1);
    await putChain(name, range(30, 33));
  } finally {
    await link(1, true);
  }
  await until(async () => (await listNumbers(name)).includes(29));
  await putChain(name, [33]);
  assert.deepEqual(await listNumbers(name, { limit: 5 }), [33, 32, 31, 30, 29]);
});

test("a list has the writes that came before a late duplicate of their checkpoint, as after a failover", async () => {
  const name = "lists-duplicate", client = clientOf(edges[0]), path = `/v1/spaces/${client.space}/sessions/lg:${name}`;
  const patch = (body) => client.call("PATCH", `${path}/context`, { body });
  await putChain(name, range(0, 30));
  const pieces = Object.values((await client.call("GET", path)).context.langgraph);
  await newSaver().putWrites(place(name, 29), [["note", "late"]], "other");
  await putChain(name, [30]);
  for (const values of [pieces, pieces.map(() => null)]) await patch({ langgraph: Object.fromEntries(values.map((value, n) => [`kother${n}`, value])) });
  for (const other of range(0, 12)) { // moves the beginning of the last changes over each patch
    assert.deepEqual((await list(name, { limit: 2 })).map(({ pendingWrites }) => pendingWrites.length), [1, 2]);
    await patch({ other });
  }
});

test("a list has a value and a message that were stored long before their replacement", async () => {
  const name = "lists-replaced", config = thread(name), State = Annotation.Root({ ...MessagesAnnotation.spec, mood: Annotation() });
  const graph = new StateGraph(State).addNode("model", () => ({})).addEdge(START, "model").compile({ checkpointer: newSaver() });
  const listValues = async () => (await list(name, { limit: 2 })).map(({ checkpoint }) => checkpoint.channel_values);
  await graph.invoke({ messages: [new HumanMessage({ id: "first", content: "hello" })], mood: "calm".repeat(200) }, config);
  for (const number of range(0, 10)) await graph.invoke({ messages: [new HumanMessage(`hello ${number}`)] }, config);
  await graph.updateState(config, { mood: "glad" }, "model");
  assert.deepEqual((await listValues()).map(({ mood }) => mood), ["glad", "calm".repeat(200)]);
  await graph.updateState(config, { messages: [new HumanMessage({ id: "first", content: "hullo" })] }, "model");
  assert.deepEqual((await listValues()).map(({ messages }) => messages[0].content), ["hullo", "hello"]);
});

test("a saver that has listed sees later checkpoints and writes", async () => {
  const name = "lists-again", saver = newSaver(), listTwo = () => Array.fromAsync(saver.list(thread(name), { limit: 2 }));
  await putChain(name, range(0, 30));
  assert.equal((await listTwo()).length, 2);
  await putChain(name, [30]);
  await saver.putWrites(place(name, 29), [["note", "late"]], "other");
  const found = await listTwo();
  assert.deepEqual(found.map(({ pendingWrites }) => pendingWrites.length), [1, 2]);
  assert.deepEqual(found, (await list(name)).slice(0, 2));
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

/** Runs an action of a worker whose clock is some seconds ahead. */
async function withClockAhead(seconds, action) {
  const { now } = Date, clock = mock.method(Date, "now", () => now() + 1000 * seconds);
  try {
    await action();
  } finally {
    clock.mock.restore();
  }
}

/** Runs an action while the second site is cut off. Both sites have the same thread before and after. */
async function whileApart(name, action) {
  const isSynced = async () => isDeepStrictEqual(await list(name, {}, 0), await list(name, {}, 1));
  await until(isSynced);
  await link(1, false);
  try {
    await action();
  } finally {
    await link(1, true);
  }
  await until(isSynced);
}

/** Stores the checkpoints of a subgraph that a checkpoint of the root graph has called. */
async function putCall(name, root, numbers, site = 0, ns = `sub:${root}`) {
  const saver = newSaver(site), parents = { "": place(name, root).configurable.checkpoint_id };
  let config = { configurable: { thread_id: name, checkpoint_ns: ns } };
  for (const number of numbers) {
    config = await put(saver, config, number, { parents });
    await saver.putWrites(config, [["note", number]], "task");
  }
}

test("a list has an unfinished call that a cut-off site has continued past", async () => {
  const name = "lists-unfinished";
  await putChain(name, range(0, 3));
  await whileApart(name, async () => {
    await putChain(name, range(3, 30), 1);
    await putCall(name, 2, [30, 31]);
  });
  assert.deepEqual(await listNumbers(name, { limit: 3 }), [31, 30, 29]);
  await putChain(name, [32], 0, { knowsHistory: true });
  assert.deepEqual(await listNumbers(name, { limit: 3 }), [32, 31, 30]);
});

test("a list has a call with a fast clock after the root graph went on", async () => {
  const name = "lists-fast-call";
  await putChain(name, range(0, 3));
  await withClockAhead(3600, () => putCall(name, 1, [900]));
  await putChain(name, range(3, 30));
  await checkLimits(name);
});

test("a list has a call with a fast clock that release 0.7.0 stored", async (t) => {
  const name = "lists-released", dir = mkdtempSync(resolve(".released-")); // here, where the packages are found
  t.after(() => rmSync(dir, { recursive: true }));
  execFileSync("tar", ["-x", "-C", dir], { input: execFileSync("git", ["archive", "d9b1fa8:client/js"], { cwd: "../..", maxBuffer: 1 << 24 }) });
  const [{ Client }, released] = await Promise.all(["causeway", "langgraph"].map((file) => import(`${dir}/${file}.js`)));
  const newOldSaver = () => new released.CausewaySaver(new Client({ nodes: [edges[0]] }));
  await putChain(name, range(0, 3));
  await withClockAhead(3600, () => put(newOldSaver(), { configurable: { thread_id: name, checkpoint_ns: "sub:1" } }, 900, { parents: { "": "00001" } }));
  await put(newOldSaver(), place(name, 2), 3);
  await putChain(name, range(4, 30));
  assert.deepEqual(await listNumbers(name, { limit: 2 }), [900, 29]);
});

for (const seed of [1, 2, 3, 4, 14, 24]) {
  test(`a limit gives the beginning of the random history ${seed}`, async () => {
    const name = `lists-random-${seed}`, rootGraph = { configurable: { thread_id: name, checkpoint_ns: "" } };
    let draws = 0, next = 3;
    const choose = (choices) => choices[hash("sha256", `${seed} ${draws++}`, "buffer").readUInt32BE() % choices.length];
    const drawNumbers = (...counts) => range(0, choose(counts)).map(() => next++);
    const listRoots = (site, options) => Array.fromAsync(newSaver(site).list(rootGraph, options));

    async function changeThread(site) {
      const saver = newSaver(site), roots = await listRoots(site), earlier = choose(roots.slice(0, 4));
      const root = Number(choose([roots[0], earlier]).checkpoint.id);
      const run = () => putChain(name, drawNumbers(1, 8, 8), site, { knowsHistory: choose([true, true, false]) });
      const call = () => putCall(name, root, drawNumbers(1, 2), site);
      const remember = () => putCall(name, root, drawNumbers(1, 2), site, "memory");
      const travel = async () => put(saver, earlier.config, next++, await saver.getTuple(earlier.config));
      const write = () => saver.putWrites(earlier.config, [["note", "late"]], `task ${next++}`);
      await withClockAhead(choose([0, 0, 0, 3600, 7200]), choose([run, run, run, run, call, call, call, remember, travel, write]));
    }

    async function checkSite(site) {
      await checkLimits(name, {}, site);
      const before = choose(await list(name, { limit: 3 }, site)).config;
      assert.deepEqual(await listRoots(site, { before, limit: 2 }), (await listRoots(site, { before })).slice(0, 2));
    }

    await putChain(name, range(0, 3));
    for (let cuts = 0; cuts < 2; cuts++) {
      await whileApart(name, async () => {
        for (let changes = 0; changes < 3; changes++) await changeThread(choose([0, 1]));
      });
      await checkSite(1);
      for (let changes = 0; changes < 3; changes++) {
        await checkSite(0);
        await changeThread(0);
      }
      await checkSite(0);
    }
  });
}
