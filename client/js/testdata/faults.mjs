// Queues, deadlines, versions and labels under faults: TestFaults runs it.
import assert from "node:assert/strict";
import { once } from "node:events";
import fs from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Client, Unavailable } from "../causeway.js";
import { readHistory } from "../history.js";
import { outbox } from "../node.js";

globalThis.WebSocket = undefined;
const table = JSON.parse(fs.readFileSync(new URL("../../testdata/actions.json", import.meta.url), "utf8"));
const token = `a.${btoa('{"aud": "acme"}')}.c`;
const says = (content) => ({ role: "user", content });
const ok = (response, more = {}) => response.writeHead(200, { "Causeway-Version": "v1" }).end(JSON.stringify({ version: "v1", ...more }));
const fails = (status, code) => (response) => response.writeHead(status).end(JSON.stringify({ code, title: code }));
const down = (response) => response.destroy();
const healthy = (response) => ok(response);

async function until(holds) {
  for (const end = performance.now() + 60_000; !holds(); await sleep(5)) assert.ok(performance.now() < end, String(holds));
}

/** A server whose answer can be replaced. It lists the requests, and those that it acknowledged. */
async function node(t, answer = healthy) {
  const self = { answer, asked: [], taken: [] };
  const server = createServer(async (request, response) => {
    if (request.url === "/v1/identity") return response.end('{"cluster": "acme"}');
    const { method, url, headers } = request, asked = { method, url, headers, body: JSON.parse(await text(request) || "{}") };
    self.asked.push(asked);
    self.answer(response, asked);
    if (response.writableEnded && response.statusCode === 200) self.taken.push(asked.body.content ?? url.split("/").at(-1));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  return Object.assign(self, { url: `http://127.0.0.1:${server.address().port}` });
}

function connect(t, nodes, options) {
  const client = new Client({ nodes: nodes.map(({ url }) => url), ...options }), hurry = setInterval(() => client.retry(), 20);
  t.after(() => {
    clearInterval(hurry);
    client.close();
  });
  return client;
}

const root = fs.mkdtempSync(join(tmpdir(), "faults-"));
process.on("exit", () => fs.rmSync(root, { recursive: true }));
const directory = () => fs.mkdtempSync(join(root, "outbox-"));

test("only a code that blames the write takes it out of an outbox", async (t) => {
  const a = await node(t);
  for (const code of [...Object.keys(table.actions), "of_a_later_release", 404]) {
    a.answer = fails(400, code);
    const client = connect(t, [a], { storage: outbox(directory()) }), blamed = table.blames_write.includes(code);
    const ended = client.session("s").append(says("text")).catch((error) => error.code);
    await until(() => client.blocked || !client.waiting.length);
    assert.equal(client.waiting.length, blamed ? 0 : 1, code);
    assert.deepEqual(client.refused.map(({ write }) => write.body.content), blamed && code !== "session_erased" ? ["text"] : [], code);
    if (blamed) assert.equal(await ended, code);
    client.close();
  }
});

test("refused copies are bounded, outlast the client, and go with their session", async (t) => {
  const a = await node(t, fails(403, "scope_missing")), path = directory(), first = connect(t, [a], { storage: outbox(path) });
  const logged = t.mock.method(console, "error", () => {});
  first.addEventListener("refused", () => assert.fail("a faulty listener"));
  for (let i = 0; i < 102; i++) await assert.rejects(first.session(i % 2 ? "ann" : "bob").append(says(i)));
  assert.equal(logged.mock.callCount(), 102);
  const client = connect(t, [a], { storage: outbox(path) }), [{ write, problem }] = client.refused;
  assert.deepEqual([client.refused.length, write.body.content, problem.code], [100, 2, "scope_missing"]);
  client.discardRefused(write.key);
  a.answer = (response, { method }) => (method === "GET" ? fails(410, "session_erased") : healthy)(response);
  await client.session("ann").erase();
  assert.equal(client.refused.length, 49);
  await client.eraseLabel("user=bob");
  assert.deepEqual(fs.readdirSync(join(path, "refused")), []);
});

test("a client that starts drops the copies that another program has erased", async (t) => {
  for (const mayLabel of [true, false]) {
    const a = await node(t, fails(409, "session_ended")), path = directory(), first = connect(t, [a], { storage: outbox(path) });
    for (const name of ["kept", "erased"]) await assert.rejects(first.session(name).append(says(name)));
    a.asked.length = 0;
    a.answer = (response, { method, url }) => {
      if (method === "PATCH" && !mayLabel) return fails(403, "scope_missing")(response);
      if (url.includes("erased")) return fails(410, "session_erased")(response);
      return (method === "GET" ? healthy : fails(412, "version_moved"))(response);
    };
    const client = connect(t, [a], { storage: outbox(path) });
    await until(() => client.refused.length < 2);
    assert.deepEqual([client.refused.map(({ write }) => write.session), a.asked[0].headers["if-match"]], [["kept"], '""']);
  }
});

test("a stuck session holds up no other, and its clear keeps its place", async (t) => {
  const a = await node(t, (response, { url }) => (url.includes("stuck") ? down : healthy)(response));
  const client = connect(t, [a]), stuck = client.session("stuck");
  const writes = [stuck.append(says("before")), stuck.clear(), stuck.append(says("after"))];
  await client.session("other").append(says("other"));
  await assert.rejects(client.session("stuck-too").clear({ timeout: 0 }), Unavailable);
  a.answer = healthy;
  await Promise.all(writes);
  assert.deepEqual([a.taken, client.waiting], [["other", "before", "clear", "after"], []]);
});

test("a refusal stands although the spare is away", async (t) => {
  const client = connect(t, [await node(t, fails(404, "message_not_found")), await node(t, down)]);
  await assert.rejects(client.session("s").editMessage("m", { content: "new" }), { code: "message_not_found" });
});

test("a worker sends what another left, in order, although the clock steps back", async (t) => {
  const a = await node(t), path = directory();
  fs.writeFileSync(join(path, "package.json"), "{}");
  const [dead, live] = [0, 1].map(() => connect(t, [a], { storage: outbox(path) }));
  dead.close();
  dead.session("s").append(says("first"));
  const clock = t.mock.method(Date, "now", () => 1000), second = live.session("s").append(says("second"));
  clock.mock.restore();
  await second;
  dead.session("other").append(says("left"));
  await until(() => a.taken.length === 3);
  assert.deepEqual(a.taken, ["first", "second", "left"]);
});

test("a message does not come back after another worker has sent and cleared it", async (t) => {
  const a = await node(t, (response) => response.writeHead(429, { "Retry-After": "3600" }).end()), path = directory();
  const slow = new Client({ nodes: a.url, storage: outbox(path) }), written = slow.session("s").append(says("secret"));
  t.after(() => slow.close());
  await until(() => slow.blocked);
  a.answer = healthy;
  await connect(t, [a], { storage: outbox(path) }).session("s").clear();
  slow.retry();
  await assert.rejects(written, /cleared/);
  assert.deepEqual(a.taken, ["secret", "clear"]);
});

test("a timeout or a signal ends the waiting for a write, which is still sent", async (t) => {
  let calls = 0;
  const a = await node(t, down), client = connect(t, [a], { token: () => (calls++ ? token : new Promise(() => {})) });
  await assert.rejects(client.session("s").append(says("one"), { timeout: 50 }), { name: "Unavailable", queued: true });
  await assert.rejects(client.session("s").append(says("two"), { signal: AbortSignal.timeout(1) }), { name: "TimeoutError" });
  await assert.rejects(client.session("s").append(says("never"), { timeout: -1 }), RangeError);
  a.answer = healthy;
  await until(() => !client.waiting.length);
  assert.deepEqual(a.taken, ["one", "two"]);
});

test("a node that stalls leaves time for the next", async (t) => {
  const stalls = await node(t, (response) => response.write("{"));
  const good = await node(t, (response) => response.writeHead(200, { Location: "/u", "Causeway-File": "f" }).end('{"id": "s"}'));
  const session = () => connect(t, [stalls, good], { timeout: 8000 }).session("s");
  const [document, part] = await Promise.all([session().document(), session().putFile(new Blob(["x"]))]);
  assert.deepEqual([document.id, part.file.file_id], ["s", "f"]);
});

test("a read is retried, and a call without a key is not", async (t) => {
  const answers = [down, down, fails(429, "rate_limited"), fails(502), healthy];
  const session = connect(t, [await node(t, (response) => answers.shift()(response))]).session("s");
  await assert.rejects(session.signal({ kind: "typing" }), Unavailable);
  assert.equal((await session.document()).version, "v1");
});

test("a cached history that a node cannot update is read anew at once", async (t) => {
  const page = (response) => ok(response, { messages: [{ id: "m", version: "v1", ...says("one") }] });
  const isUpdate = ({ url, headers }) => !url.includes("/messages") || headers["causeway-version"];
  const a = await node(t, (response, asked) => (isUpdate(asked) ? fails(503, "history_away") : page)(response)), client = connect(t, [a]);
  for (let i = 0; i < 2; i++) assert.equal((await readHistory(client, client.session("s"))).length, 1);
  assert.equal(a.asked.filter(isUpdate).length, 1);
});

test("a 401 concerns one node, and a fixed token that all refuse is reported", async (t) => {
  const a = await node(t, down), b = await node(t, fails(401, "token_invalid")), client = connect(t, [a, b], { token });
  const session = client.session("s"), read = session.document();
  await until(() => b.asked.length > 1);
  a.answer = healthy;
  await read;
  assert.equal(client.node, a.url);
  a.answer = b.answer;
  for (const call of [() => session.document(), () => session.append(says("x")), () => session.follow().next()]) {
    await assert.rejects(call, { code: "token_invalid" });
  }
});

test("the client returns to its first node, and so does a follower", async (t) => {
  const streams = (version) => (response) => response.write(`event: caught_up\ndata: {"version": "${version}"}\n\n`);
  const a = await node(t, down), client = connect(t, [a, await node(t, streams("spare"))]);
  const timers = t.mock.method(globalThis, "setInterval"), events = client.follow();
  assert.equal((await events.next()).value.version, "spare");
  a.answer = streams("first");
  timers.mock.calls.find((call) => call.arguments[1] === 30_000).arguments[0]();
  assert.deepEqual([(await events.next()).value.version, client.node], ["first", a.url]);
  await events.return();
});

test("a new session object names the last version, and works on if no node in reach has it", async (t) => {
  const lags = (response, { headers }) => (headers["causeway-version"] ? fails(503, "session_away") : healthy)(response);
  const a = await node(t), b = await node(t, lags), client = connect(t, [a, b]);
  await client.session("s").append(says("one"));
  a.answer = down;
  await client.session("s").messages();
  await client.session("s", { open: {} }).append(says("two"));
  assert.deepEqual(b.asked.map(({ headers }) => headers["causeway-version"]), ["v1", undefined, undefined]);
});

test("each write names what the client has seen at the other nodes", async (t) => {
  const shows = (...versions) => (response) => {
    response.setHeader("Causeway-After", versions.shift());
    ok(response);
  };
  const a = await node(t, shows("a1", "a2")), b = await node(t, shows("b1", "b2", "b3")), c = await node(t, shows("c1"));
  const session = connect(t, [a, b, c]).session("s");
  await session.append(says("one"));
  await session.messages();
  a.answer = down;
  await session.messages();
  await session.append(says("two"));
  await session.append(says("three"));
  b.answer = down;
  await session.append(says("four"));
  assert.deepEqual([...b.asked.slice(0, 3), ...c.asked].map(({ headers }) => headers["causeway-after"]), [undefined, "a2", "a2", "a2, b3"]);
});

test("a tab that sends the next write names what another tab has seen", async (t) => {
  const items = new Map(), storage = {
    get length() { return items.size; },
    key: (i) => [...items.keys()][i], getItem: (name) => items.get(name) ?? null,
    setItem: (name, value) => items.set(name, value), removeItem: (name) => items.delete(name),
  };
  const a = await node(t, (response, { body }) => (body.content === "one" ? ok(response.setHeader("Causeway-After", "a1")) : down(response)));
  const b = await node(t, down), first = connect(t, [a, b], { storage });
  const sent = ["one", "two"].map((content) => first.session("s").append(says(content)).catch(() => {}));
  await sent[0];
  first.close();
  b.answer = healthy;
  connect(t, [b, a], { storage });
  await until(() => !items.size);
  assert.deepEqual([b.taken, b.asked.at(-1).headers["causeway-after"]], [["two"], "a1"]);
});

test("the node adds the labels, and its refusal is a warning if a label is missing", async (t) => {
  const warned = t.mock.method(console, "warn", () => {}), open = { labels: { user: "ann", shop: "new" } };
  for (const adds of [healthy, fails(403, "scope_missing"), fails(405, "method_not_allowed"), fails(404, "not_found")]) {
    warned.mock.resetCalls();
    const a = await node(t, (response, { url }) => {
      if (url.endsWith("/sessions")) fails(409, "session_exists")(response);
      else if (url.endsWith("/labels")) adds(response);
      else ok(response, { labels: { shop: "old" } });
    });
    const client = connect(t, [a]), has = { shop: "new" };
    await client.session("a").open(open);
    for (const content of ["one", "two"]) await client.session("b", { open }).append(says(content));
    await client.session("c").open({ labels: has });
    const asked = a.asked.filter(({ url }) => url.endsWith("/labels")).map(({ method, body }) => [method, body]);
    assert.deepEqual(asked, [["POST", open.labels], ["POST", open.labels], ["POST", has]]);
    assert.equal(warned.mock.callCount(), adds === healthy ? 0 : 2);
  }
});
