// The client of client/js against servers that stand for nodes, and for others in their place: TestWays runs it.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { Client } from "../causeway.js";

globalThis.WebSocket = undefined;

/** Storage as a browser has it. */
class Storage {
  #items = new Map();
  get length() { return this.#items.size; }
  key(i) { return [...this.#items.keys()][i]; }
  getItem(name) { return this.#items.get(name) ?? null; }
  setItem(name, text) { this.#items.set(name, String(text)); }
  removeItem(name) { this.#items.delete(name); }
}

/** A server that notes the requests, with their bodies. */
async function serve(answer) {
  const asked = [];
  const server = createServer(async (request, response) => {
    let body = "";
    for await (const part of request) body += part;
    const { "content-type": type, authorization: pass } = request.headers;
    asked.push({ method: request.method, url: request.url, type, pass, body });
    answer(response, asked.at(-1));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { asked, url: `http://127.0.0.1:${server.address().port}`, close: () => server.close().closeAllConnections() };
}

const takes = (response) => response.end('{"id": "m", "version": "AA"}');
const dead = "http://127.0.0.1:1";

/** A token of a cluster, as far as the client looks at it. */
const tokenOf = (aud) => `e30.${Buffer.from(JSON.stringify({ aud, sub: "Änne" })).toString("base64url")}.c2ln`;

/** A node of a cluster that takes a token. */
const nodeOf = (cluster, taken) => serve((response, { url, pass }) => {
  if (url === "/v1/identity") return response.end(JSON.stringify({ cluster }));
  if (pass === "Bearer " + taken) return takes(response);
  response.statusCode = 401;
  return response.end('{"code": "token_expired", "status": 401, "title": "token has expired"}');
});

/** Answers as a node that stops, and asks to wait for longer than any test runs. */
const stops = (response) => response.writeHead(503, { "Retry-After": "86400" }).end('{"code": "unavailable", "title": "stops"}');

/** A node of a region that lacks the space, which names another server. */
const wrongRegion = (named) => serve((response) =>
  response.writeHead(421).end(JSON.stringify({ code: "space_elsewhere", regions: [{ region: "us", urls: [named.url] }] })));

async function firstEvent(session) {
  const events = session.follow(), { value } = await events.next();
  await events.return();
  return value;
}

const tests = {
  async "a space of another region is looked for at the other nodes"() {
    const right = await serve((response, { url }) => response.writeHead(200, { "Content-Type": "text/plain" })
      .end(url.includes("/events") ? "event: caught_up\ndata: {}\n\n" : '{"version": "AA"}'));
    const wrong = await wrongRegion(right);
    for (const use of [(s) => s.document(), (s) => s.file("sha256-00"), firstEvent]) {
      const [lost, both] = [new Client({ nodes: [wrong.url] }), new Client({ nodes: [wrong.url, right.url] })];
      await assert.rejects(use(lost.session("s")), { code: "space_elsewhere", regions: [{ region: "us", urls: [right.url] }] });
      assert.equal(right.asked.length, 0);
      const got = await use(both.session("s"));
      assert.ok(got.version || got.size || got.type === "caught_up");
      assert.equal(right.asked.splice(0).length, 1);
      for (const client of [lost, both]) client.close();
    }
    for (const node of [right, wrong]) node.close();
  },

  async "a write for another region waits for a client that has a node there"() {
    const right = await serve(takes), wrong = await wrongRegion(right), storage = new Storage();
    const lost = new Client({ nodes: [wrong.url], storage });
    lost.session("s").append({ role: "user", content: "first" }, { durability: "remote" });
    for (let i = 0; i < 2; i++) await once(lost, "held");
    lost.close();
    assert.deepEqual([storage.length, right.asked.length], [1, 0]);
    const both = new Client({ nodes: [wrong.url, right.url], storage });
    await both.session("s").append({ role: "user", content: "second" });
    assert.deepEqual(right.asked.map(({ body }) => JSON.parse(body).content), ["first", "second"]);
    for (const open of [both, right, wrong]) open.close();
  },

  async "the next node is asked without waiting for one that stops"() {
    const [first, second] = [await serve(stops), await serve((response) => takes(response.setHeader("Content-Type", "text/plain")))];
    for (const call of [(s) => s.append({ role: "user", content: "hi" }), (s) => s.file("sha256-00")]) {
      const client = new Client({ nodes: [first.url, second.url] });
      await call(client.session("s"));
      client.close();
    }
    assert.deepEqual([first.asked.length, second.asked.length], [2, 2]);
    first.close();
    second.close();
  },

  async "an empty answer is no file, and no part of an upload"() {
    const headers = { "Content-Type": "text/plain", Location: "/upload", "Upload-Offset": "0" };
    const good = await serve((response) => response.writeHead(200, { ...headers, "Causeway-File": "sha256-00" }).end("parcel"));
    for (const hit of ["GET", "POST", "PATCH"]) {
      const old = await serve((response, { method }) => response.writeHead(200, method === hit ? {} : headers).end());
      const client = new Client({ nodes: [old.url, good.url] });
      const session = client.session("s");
      if (hit === "GET") assert.equal(await (await session.file("sha256-00")).text(), "parcel");
      else assert.equal((await session.putFile(new Blob(["parcel"]))).file.file_id, "sha256-00");
      assert.equal(old.asked.filter(({ method }) => method === hit).length, 1);
      client.close();
      old.close();
    }
    good.close();
  },

  async "nodes of another cluster get neither token nor writes"() {
    const token = tokenOf("acme"), [stranger, own] = [await nodeOf("other", token), await nodeOf("acme", token)];
    const client = new Client({ nodes: [stranger.url, own.url], token });
    await client.session("s").append({ role: "user", content: "my card ends in 4711" });
    assert.deepEqual(stranger.asked.map(({ url, pass }) => [url, pass]), [["/v1/identity", undefined]]);
    assert.equal(own.asked.at(-1).pass, "Bearer " + token);
    client.close();
    stranger.close();
    own.close();
  },

  async "the token of an identity provider is sent, whatever its audience"() {
    for (const aud of ["causeway", ["web", "phone"], undefined]) {
      const token = `e30.${Buffer.from(JSON.stringify({ iss: "https://login.example", aud })).toString("base64url")}.c2ln`;
      const own = await nodeOf("acme", token), client = new Client({ nodes: [own.url], token });
      for (const content of ["one", "two"]) await client.session("s").append({ role: "user", content });
      assert.deepEqual(own.asked.map(({ pass }) => pass), [undefined, "Bearer " + token, "Bearer " + token]);
      client.close();
      own.close();
    }
  },

  async "what cannot be read as a token is shown to nobody"() {
    for (const token of ["hello", "a.b.c", tokenOf(undefined)]) {
      const own = await nodeOf("acme", token), client = new Client({ nodes: [own.url], token });
      await assert.rejects(client.status(), (error) => error.cause.code === "token_invalid");
      assert.deepEqual(own.asked.map(({ url, pass }) => [url, pass]), [["/v1/identity", undefined]]);
      client.close();
      own.close();
    }
  },

  async "a write waits for a better token"() {
    const [old, fresh] = [tokenOf("acme") + "1", tokenOf("acme") + "2"], own = await nodeOf("acme", fresh);
    let calls = 0;
    const client = new Client({ nodes: [own.url], token: async () => (++calls < 3 ? old : fresh) });
    await client.session("s").append({ role: "user", content: "hello" });
    assert.equal(calls, 3);
    client.close();
    own.close();
  },

  async "what waits goes to the nodes that it was made for"() {
    const [own, stranger, storage] = [await serve((response) => response.destroy()), await serve(takes), new Storage()];
    const away = new Client({ nodes: [dead, own.url], storage });
    away.session("s").append({ role: "user", content: "my card ends in 4711" });
    away.close();

    const elsewhere = new Client({ nodes: [stranger.url], storage });
    assert.deepEqual(elsewhere.waiting, []);
    await elsewhere.session("s").append({ role: "user", content: "hello" });
    assert.equal(stranger.asked.length, 1, JSON.stringify(stranger.asked));
    elsewhere.close();
    assert.equal(storage.length, 1, "the write is kept");

    const both = new Client({ nodes: [stranger.url, dead], storage });
    assert.equal(both.waiting[0].body.content, "my card ends in 4711");
    await new Promise((resolve) => { setTimeout(resolve, 300); });
    assert.equal(stranger.asked.length, 1, "a list with a node of ours does not open the way to others");
    assert.equal(both.waiting.length, 1);
    both.close();
    stranger.close();
    own.close();
  },

  async "what an earlier version kept is sent"() {
    const [own, storage] = [await serve(takes), new Storage()];
    storage.setItem("causeway:000000000000001:k", JSON.stringify({ type: "append", method: "POST", path: "/v1/x", key: "k", at: 1 }));
    const client = new Client({ nodes: [own.url], storage });
    while (client.waiting.length) await new Promise((resolve) => client.addEventListener("change", resolve, { once: true }));
    assert.deepEqual([own.asked.length, storage.length], [1, 0]);
    client.close();
    own.close();
  },

  async "who follows is told of refusals on the way"() {
    for (const [status, times] of [[431, 1], [414, 1], [403, 9]]) {
      const proxy = await serve((response) => response.writeHead(status).end("<html>no</html>"));
      const client = new Client({ nodes: [proxy.url] });
      const hurry = setInterval(() => client.retry(), 5);
      await assert.rejects(client.follow().next(), { status });
      clearInterval(hurry);
      assert.equal(proxy.asked.length, times);
      client.close();
      proxy.close();
    }
  },

  async "where no WebSocket gets through, events do, or tell why not"() {
    globalThis.WebSocket = /** @type {any} */ (class {
      constructor() { setImmediate(() => this.onclose?.()); }
      close() {}
    });
    for (const status of [200, 414]) {
      const proxy = await serve((response) => response.writeHead(status).end('event: caught_up\ndata: {"version": "AA"}\n\n'));
      const client = new Client({ nodes: [proxy.url] });
      const first = client.follow()[Symbol.asyncIterator]();
      if (status === 200) assert.equal((await first.next()).value.type, "caught_up");
      else await assert.rejects(first.next(), { status });
      await first.return();
      client.close();
      proxy.close();
    }
    globalThis.WebSocket = undefined;
  },

  async "a node that says when by a date is asked then"() {
    let begun;
    const node = await serve((response) => {
      begun ??= Date.now();
      const after = { "Retry-After": new Date(begun + 2000).toUTCString() }; // to the second, rounded down
      if (Date.now() < begun + 900) response.writeHead(503, after).end('{"code": "overloaded", "status": 503}');
      else takes(response);
    });
    const client = new Client({ nodes: [node.url] });
    await client.session("s").append({ role: "user", content: "hello" });
    assert.equal(node.asked.length, 2);
    client.close();
    node.close();
  },

  async "a long version goes into a body"() {
    const node = await serve((response) => response.end('event: caught_up\ndata: {"version": "AA"}\n\n'));
    const client = new Client({ nodes: [node.url] });
    const since = "A".repeat(9000);
    for await (const { type } of client.follow({ since })) {
      assert.equal(type, "caught_up");
      break;
    }
    const [first, ...more] = node.asked;
    assert.deepEqual([first.method, first.type, JSON.parse(first.body).since, more], ["POST", "application/json", since, []]);
    assert.ok(first.url.length < 200);
    client.close();
    node.close();
  },

  async "a write that can never be sent does not block later ones"() {
    const node = await serve((response, { body }) => {
      if (body.includes("large")) response.writeHead(413).end("<h1>Request Entity Too Large</h1>");
      else response.writeHead(201).end('{"version": "AA"}');
    });
    const client = new Client({ nodes: [node.url] }), session = client.session("s");
    const writes = [{ content: "large" }, { id: "日本" }, { id: "a\nb" }, { content: "good" }];
    const ends = await Promise.allSettled(writes.map((more) => session.append({ role: "user", ...more })));
    assert.deepEqual(ends.map((end) => (end.status === "rejected" ? end.reason.status : "sent")), [413, 400, 400, "sent"]);
    client.close();
    node.close();
  },

  async "without a storage, closing fails the writes that wait and later ones"() {
    const node = await serve((response) => response.writeHead(503).end('{"code": "unavailable"}'));
    const client = new Client({ nodes: [node.url] }), session = client.session("s");
    const waiting = session.append({ role: "user", content: "before" });
    session.append({ role: "user", content: "nobody waits for this one" });
    client.close();
    await assert.rejects(waiting, /closed/);
    await assert.rejects(session.append({ role: "user", content: "after" }), /closed/);
    node.close();
  },
};

for (const [name, test] of Object.entries(tests)) {
  try {
    await test();
  } catch (error) {
    console.error(`${name}: ${error.stack}`);
    process.exit(1);
  }
}
