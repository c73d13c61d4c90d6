// LangGraph's memory that threads share: CausewayStore beside LangGraph's own store.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { Client } from "@causeway-sync/client";
import { CausewayStore } from "@causeway-sync/client/langgraph";
import { InMemoryStore } from "@langchain/langgraph-checkpoint";
import { clientOf, edges, link, until } from "./cluster.mjs";

const sha = (text) => createHash("sha256").update(text).digest();
const keysOf = (items) => items.map(({ key }) => key);
const fresh = () => new Client({ nodes: [edges[0]], space: crypto.randomUUID() });

/** An index whose vectors are hashes. texts has the documents that it was given. */
function indexOf(model = "a", fields = ["text"]) {
  const texts = [], vector = (text) => [...sha(model + text)].map((byte) => byte - 128);
  const embedDocuments = async (all) => {
    texts.push(...all);
    return all.map(vector);
  };
  return { dims: 32, fields, texts, embeddings: { model, embedDocuments, embedQuery: async (text) => vector(text) } };
}

test("answers as InMemoryStore does", async () => {
  let drawn = 0;
  const pick = (...all) => all[sha(`${process.env.RAPID_SEED ?? 1} ${drawn++}`)[0] % all.length];
  const ours = new CausewayStore(fresh(), { index: indexOf() }), puts = new Map();
  const told = (item) => item && [item.namespace, item.key, item.value];
  for (let round = 0; round < 30; round++) {
    // InMemoryStore keeps the vectors of replaced items and lists empty namespaces, so it gets only the present items.
    const theirs = new InMemoryStore({ index: indexOf() });
    await theirs.batch([...puts.values()].filter(({ value }) => value));
    const namespace = pick(["a"], ["a", "b"], ["a", "bb"], ["a", "b", "ü 1"], ["c", "b"]), key = pick("k", "", "__proto__", "\ud800");
    const value = { n: pick(0, 1, 2), text: `t${round}`, list: [{ x: `x${round}` }, { x: round }], deep: { y: [round, null] } };
    const index = pick(undefined, undefined, false, ["$"], ["list[*].x"], ["list[-1]"], ["{text,deep.y}"], ["deep.*"], ["none"]);
    const put = { namespace, key, value: pick(value, value, value, null), index };
    const search = { namespacePrefix: namespace.slice(0, pick(0, 1, 2)), filter: pick(undefined, { n: 1 }, { n: { $gte: 1 } }) };
    const matchConditions = pick([], [{ matchType: "prefix", path: ["a", "*"] }], [{ matchType: "suffix", path: ["b"] }]);
    const ops = [put, { namespace, key }, { ...search, limit: 99 }, { ...search, query: `q${round}`, limit: 3, offset: pick(0, 1) },
      { matchConditions, maxDepth: pick(undefined, 1, 2), limit: 3, offset: pick(0, 1) }];
    const want = structuredClone([null, ...await theirs.batch(ops.slice(1))]), got = await ours.batch(ops);
    assert.deepEqual(told(got[1]), told(want[1]));
    assert.deepEqual(new Set(got[2].map(told)), new Set(want[2].map(told)));
    const [found, wanted] = [got[3], want[3]].map((items) => items.filter(({ score }) => score !== undefined));
    assert.deepEqual(found.map(told), wanted.map(told));
    assert.ok(found.every(({ score }, at) => Math.abs(score - wanted[at].score) < 1e-6));
    assert.deepEqual(got[4], want[4]);
    puts.set(JSON.stringify([namespace, key]), put);
  }
});

test("after a cut, values have their own vectors, and a migration has undone no write", async () => {
  const namespace = [crypto.randomUUID()], index = indexOf();
  const [one, two] = edges.map((edge) => new CausewayStore(clientOf(edge), { index }));
  for (const key of ["changed", "deleted"]) await one.put(namespace, key, { text: "old" });
  await until(() => two.get(namespace, "deleted"));
  await link(1, false);
  try {
    await two.put(namespace, "changed", { text: "changed" });
    await two.delete(namespace, "deleted");
    assert.equal(await new CausewayStore(clientOf(edges[0]), { index: indexOf("b") }).migrate(namespace), 2);
    await one.put(namespace, "new", { text: "first" });
    await two.put(namespace, "new", { text: "second" });
  } finally {
    await link(1, true);
  }
  for (const edge of edges) {
    await until(async () => (await clientOf(edge).session(`lgs:${namespace[0]}`).document()).conflicts.length === 3);
    const unused = indexOf(), found = await new CausewayStore(clientOf(edge), { index: unused }).search(namespace, { query: "second" });
    assert.deepEqual([found.map(({ value }) => value.text), found[0].score.toFixed(5), unused.texts], [["second", "changed"], "1.00000", []]);
  }
});

test("another model finds the items, and migrate stores its vectors", async () => {
  const client = fresh(), [before, after] = [indexOf("b"), indexOf("b")];
  await new CausewayStore(client, { index: indexOf() })
    .batch(Array.from({ length: 40 }, (_, at) => ({ namespace: ["ann"], key: `${at}`, value: { text: `t${at}` } })));
  for (const [index, count] of [[before, 40], [after, 0]]) {
    const store = new CausewayStore(client, { index });
    assert.deepEqual(keysOf(await store.search(["ann"], { query: "t7", limit: 1 })), ["7"]);
    assert.deepEqual([await store.migrate(), index.texts.length], [count, count]);
  }
});

test("a person is erased and comes back, and so does a redacted item", async () => {
  const client = fresh(), store = new CausewayStore(client, { labels: ([, user]) => ({ user }) });
  for (const user of ["ann", "bob"]) await store.put(["m", user], user, {});
  assert.deepEqual(keysOf(await store.search(["m"])), ["ann", "bob"]);
  await client.eraseLabel("user=ann");
  const bob = client.session("lgs:m.bob");
  await bob.redact((await bob.messages()).messages[0].id);
  assert.deepEqual([await store.get(["m", "ann"], "ann"), await store.get(["m", "bob"], "bob")], [null, null]);
  for (const user of ["ann", "bob"]) await store.put(["m", user], "bob", {});
  assert.deepEqual(keysOf(await store.search(["m"])), ["bob", "bob"]);
});

test("many write one new key at once, and a new key does not wait for a node that is away", async (t) => {
  let asked = 0;
  const away = createServer((request) => {
    asked++;
    request.destroy();
  }).listen(0, "127.0.0.1");
  t.after(() => away.close());
  await once(away, "listening");
  const namespace = [crypto.randomUUID()], store = new CausewayStore(clientOf(`http://127.0.0.1:${away.address().port}`, edges[0]));
  await Promise.all([1, 2, 3, 4].map((n) => store.put(namespace, "k", { n })));
  asked = 0;
  await store.put(namespace, "new", {});
  assert.deepEqual([await store.get(namespace, "other"), keysOf(await store.search(namespace)), asked], [null, ["k", "new"], 0]);
});

test("bad input is refused, and stores nothing", async () => {
  const store = new CausewayStore(fresh(), { index: { ...indexOf(), dims: 3 } });
  await assert.rejects(store.put(["a"], "k", { text: "x" }), /32 numbers, but index.dims is 3/);
  await assert.rejects(store.put(["a"], "k", "x"), /is an object/);
  await assert.rejects(store.put(["a"], "k", {}, "text"), /want a list/);
  await assert.rejects(store.batch([{ namespace: ["a.b"], key: "k", value: {} }]), /is no namespace/);
  assert.deepEqual(await store.listNamespaces(), []);
});
