// LangGraph's memory that threads share: CausewayStore beside LangGraph's own store.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { resolve } from "node:path";
import { test } from "node:test";
import { Client } from "@causeway-sync/client";
import { CausewayStore } from "@causeway-sync/client/langgraph";
import { InMemoryStore } from "@langchain/langgraph-checkpoint";
import { Contents } from "../../client/js/store-records.js";
import { clientOf, edges, link, until } from "./cluster.mjs";
import { operator } from "./operator.mjs";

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

  const all = async (key) => (await one.getAll(namespace, key)).map(({ value }) => value.text);
  assert.deepEqual([await all("new"), await all("changed"), await all("deleted")], [["second", "first"], ["changed"], []]);
  const seen = await one.getAll(namespace, "new");
  for (const text of ["third", "fourth"]) await one.put(namespace, "new", { text });
  assert.deepEqual((await all("new")).sort(), ["first", "fourth", "second"]);
  await one.resolve(namespace, "new", { text: "both" }, seen);
  assert.deepEqual(await all("new"), ["both", "fourth"]);
  await one.delete(namespace, "new");
  assert.deepEqual(await all("new"), []);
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
  await operator(client).eraseLabel("user=ann");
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

const ANN = ["memories", "ann"];
const valuesOf = async (store) => Object.fromEntries((await store.search(ANN)).map(({ key, value }) => [key, value.n]));

/** Writes the namespace as the Python store of release 0.2.0 did. Its clock is behind. */
function oldestStore(client) {
  const path = `/v1/spaces/${client.space}/sessions/lgs:memories.ann`, at = "2020-01-02T03:04:05.678901+00:00";
  return {
    open: () => client.session("lgs:memories.ann").open({ labels: { kind: "langgraph-store" } }),
    put: (namespace, key, value) => client.call("PATCH", `${path}/context`, { body: { items: { [key]: value && [value, at, at] } } }),
  };
}

/** The store of release 0.7.0, which writes copies while a namespace has a leaf, or the label of 0.2.0. */
async function copyingStore(t, { space }) {
  const dir = mkdtempSync(resolve(".released-")); // here, where the packages are found
  t.after(() => rmSync(dir, { recursive: true }));
  execFileSync("tar", ["-x", "-C", dir], { input: execFileSync("git", ["archive", "d9b1fa8:client/js"], { cwd: "../..", maxBuffer: 1 << 24 }) });
  const [causeway, langgraph] = await Promise.all(["causeway", "langgraph"].map((file) => import(`${dir}/${file}.js`)));
  return new langgraph.CausewayStore(new causeway.Client({ nodes: [edges[0]], space, token: process.env.CAUSEWAY_OPERATOR_TOKEN }));
}

/** A client of the same space that runs a function before each batch. */
function watched({ space }, before) {
  const client = new Client({ nodes: [edges[0]], space }), call = client.call.bind(client);
  client.call = async (method, path, options) => {
    if (path.endsWith("/batch")) await before(options.body.writes);
    return call(method, path, options);
  };
  return client;
}

/** A store whose writes of messages are refused, as for a token whose say lacks "memory". */
const withoutTheRole = (client) => new CausewayStore(watched(client, (writes) => {
  if (writes.some(({ type }) => type === "edit")) throw Object.assign(new Error("refused"), { code: "role_not_allowed" });
}));

test("takes turns with release 0.7.0 and with a token without the role", async (t) => {
  t.mock.method(console, "warn", () => {});
  for (const opener of ["0.2.0", "narrow token"]) {
    const client = fresh(), copying = await copyingStore(t, client), store = new CausewayStore(client), narrow = withoutTheRole(client);
    if (opener === "0.2.0") await oldestStore(client).open();
    await (opener === "0.2.0" ? oldestStore(client) : narrow).put(ANN, "k", { n: -1 });
    const want = new Map([["k", -1]]);
    for (let n = 0; n < 30; n++) {
      const [who, which, what] = sha(`${process.env.RAPID_SEED ?? 1} ${opener} ${n}`), key = ["k", "__proto__"][which % 2];
      await [copying, store, narrow][who % 3].put(ANN, key, what % 2 ? { n } : null);
      if (what % 2) want.set(key, n);
      else want.delete(key);
      for (const one of [copying, store]) assert.deepEqual(await valuesOf(one), Object.fromEntries(want));
      assert.equal((await store.get(ANN, key))?.value.n, want.get(key));
    }
    await new CausewayStore(operator(client)).migrate(); // it changes labels, which needs the right erase
    const { context } = await client.session("lgs:memories.ann").document();
    assert.deepEqual([await valuesOf(store), Object.keys({ ...context.items })], [Object.fromEntries(want), []]);
  }
});

test("a token without the role changes and deletes the items of others", async (t) => {
  const warn = t.mock.method(console, "warn", () => {}), client = fresh(), store = new CausewayStore(client), narrow = withoutTheRole(client);
  for (const key of ["a", "b"]) await store.put(ANN, key, { n: 0 });
  for (const key of ["a", "b"]) await narrow.put(ANN, key, { n: 1 });
  await narrow.delete(ANN, "b");
  assert.deepEqual([await valuesOf(store), warn.mock.callCount()], [{ a: 1 }, 1]);
});

test("a put removes a copy, and a redacted item does not return from its copy", async (t) => {
  const client = fresh(), session = client.session("lgs:memories.ann"), store = new CausewayStore(client), long = "long".repeat(500);
  await oldestStore(client).open();
  await (await copyingStore(t, client)).batch(["redacted", "k"].map((key) => ({ namespace: ANN, key, value: { n: 0 } })));
  await store.batch(["k", long, "\ud800"].map((key) => ({ namespace: ANN, key, value: { n: 1 } })));
  assert.deepEqual(Object.keys((await session.document()).context.items), ["redacted"]);
  await session.redact((await session.messages()).messages[0].id);
  assert.deepEqual(await valuesOf(store), { k: 1, [long]: 1, "\ud800": 1 });
});

test("a migration during a cut undoes no put of release 0.2.0", () => {
  const at = (second) => `2026-01-02T03:04:0${second}.000Z`, others = [{ value: [{ n: 2 }, at(1), at(2)] }];
  const contents = new Contents({ conflicts: [{ kind: "context", path: "/items/a~1b", others }] });
  contents.add({ id: contents.messageOf("a/b"), role: "memory", content: { key: "a/b", value: { n: 1 }, created_at: at(1), updated_at: at(1) } });
  assert.deepEqual(contents.records.get("a/b").value, { n: 2 });
});

test("a put that an erasure overtakes fails, and opens nothing", async () => {
  const client = fresh(), labels = () => ({ user: "ann" }), store = new CausewayStore(client, { labels });
  await store.put(ANN, "k", { n: 0 });
  const late = new CausewayStore(watched(client, () => operator(client).eraseLabel("user=ann")), { labels });
  await assert.rejects(late.put(ANN, "k", { n: 1 }), { code: "session_erased" });
  assert.deepEqual(await store.listNamespaces(), []);
});
