// The client of client/js against real nodes: TestJavaScriptClient runs it and
// cuts the ways to the nodes when it is asked to.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { Client, Problem } from "../../../../client/js/causeway.js";

const [control, way, ...nodes] = process.argv.slice(2);
if (way === "events") globalThis.WebSocket = undefined;

/** Opens or shuts the way to a node, given by its URL or number. */
async function door(node, up) {
  const n = typeof node === "number" ? node : nodes.indexOf(node);
  const answer = await fetch(`${control}/doors/${n}`, { method: "PUT", body: JSON.stringify({ up }) });
  assert.equal(answer.status, 200, await answer.text());
}

/** The port of a server that listens on TCP. */
const portOf = (server) => server.address().port;

/** Storage as a browser has it. */
class Storage {
  #items = new Map();
  get length() { return this.#items.size; }
  key(i) { return [...this.#items.keys()][i]; }
  getItem(name) { return this.#items.get(name) ?? null; }
  setItem(name, text) { this.#items.set(name, String(text)); }
  removeItem(name) { this.#items.delete(name); }
}

const id = (name) => `${name}-${way}`;
const changed = (client) => new Promise((resolve) => client.addEventListener("change", resolve, { once: true }));
async function until(client, so) { while (!so()) await changed(client); }

/**
 * Takes the contents of messages from a session until there are n. Each op must come once.
 * @param {(count: number) => any} [seen]
 */
async function contents(session, n, seen = () => {}) {
  const [got, ops] = [new Map(), new Set()];
  for await (const { type, change } of session.follow()) {
    if (type !== "change") continue;
    assert.ok(!ops.has(change.op), `${change.op} came twice`);
    ops.add(change.op);
    if (!change.message || got.has(change.message.id)) continue; // put at two nodes, as an acknowledgement got lost
    got.set(change.message.id, change.message.content);
    await seen(got.size);
    if (got.size === n) break;
  }
  return [...got.values()];
}

const tests = {
  async "labels change, and an erasure finds them"() {
    const client = new Client({ nodes, storage: new Storage() }), user = id("ann");
    const session = client.session(id("labels"), { open: { labels: { guest: "7" } } });
    assert.deepEqual((await session.label({ user, guest: null })).labels, { user });
    assert.equal((await client.eraseLabel(`user=${user}`)).sessions, 1);
    await assert.rejects(session.document(), { code: "session_erased" });
    client.close();
  },

  async "writes wait for a node, in their order, and over a restart"() {
    const storage = new Storage();
    const open = { labels: { shop: "42" } };
    const first = new Client({ nodes, storage, actor: "Zoë" });
    const one = await first.session(id("queue"), { open }).append({ role: "user", content: "one" });
    assert.equal(one.actor, "Zoë");
    await door(0, false);
    const two = await first.session(id("queue"), { open }).append({ role: "user", content: "two" });
    assert.notEqual(two.origin, one.origin, "the second write went to another node");
    await door(1, false);
    first.session(id("queue"), { open }).append({ role: "user", content: "three" });
    first.session(id("queue"), { open }).append({ role: "user", content: "four" });
    await until(first, () => !first.connected);
    assert.deepEqual(first.waiting.map((write) => write.body.content), ["three", "four"]);
    first.close();

    const second = new Client({ nodes, storage });
    assert.deepEqual(second.waiting.map((write) => write.body.content), ["three", "four"]);
    await Promise.all([door(0, true), door(1, true)]);
    second.retry();
    const got = await contents(second.session(id("queue")), 4);
    assert.deepEqual(got.toSorted(), ["four", "one", "three", "two"]);
    assert.ok(got.indexOf("three") < got.indexOf("four"));
    await until(second, () => !second.waiting.length);
    assert.equal(storage.length, 0);
    second.close();
  },

  async "each message comes once, whichever nodes answer"() {
    const client = new Client({ nodes });
    const session = client.session(id("moved"), { open: {} });
    const want = Array.from({ length: 45 }, (_, i) => `message ${i}`);
    const writes = want.map((content) => session.append({ role: "user", content }));
    let shut;
    const got = await contents(session, want.length, async (n) => {
      if (n % 15) return;
      if (shut !== undefined) await door(shut, true);
      await door(shut = client.node, false);
    });
    if (shut !== undefined) await door(shut, true);
    const answers = await Promise.all(writes);
    assert.deepEqual(got.toSorted(), want.toSorted());
    assert.equal(new Set(answers.map((answer) => answer.id)).size, want.length);
    const { messages } = await session.messages({ limit: 1000 });
    assert.equal(messages.length, want.length);
    assert.deepEqual((await session.document()).conflicts, []);
    client.close();
  },

  async "who reads slowly misses nothing"() {
    const { WebSocket } = globalThis;
    let connections = 0;
    /** @type {any} */
    const slow = class { // a node that has 3000 changes and sends all that is asked for at once
      /** @type {any} */ onopen;
      /** @type {any} */ onmessage;
      constructor() { setImmediate(() => this.onopen()); }
      send(text) {
        connections++;
        this.onmessage({ data: '{"type": "ack", "ref": "follow"}' });
        for (let n = Number(JSON.parse(text).since) + 1; n <= 3000; n++) {
          this.onmessage({ data: JSON.stringify({ type: "change", change: { op: n, version: String(n) } }) });
        }
      }
      close() {}
    };
    globalThis.WebSocket = slow;
    const client = new Client({ nodes });
    let last = 0;
    for await (const { change } of client.follow()) {
      assert.equal(change.op, ++last);
      if (last === 3000) break;
    }
    assert.ok(connections > 1, "the client keeps no more than it must");
    client.close();
    globalThis.WebSocket = WebSocket;
  },

  async "an answer grows while it is said"() {
    const [speaker, listener] = [new Client({ nodes }), new Client({ nodes: nodes.toReversed() })];
    const session = speaker.session(id("stream"), { open: {} });
    await session.append({ role: "user", content: "Where is it?" });
    const answer = session.answer();
    const texts = [];
    for await (const { type, signal, change } of listener.session(id("stream")).follow()) {
      if (type === "caught_up" && !texts.length) answer.write("On sh");
      if (signal?.stream === answer.id && !signal.ended) {
        texts.push(signal.text);
        if (signal.text === "On sh") answer.write("elf 3 🙂");
        if (signal.text === "On shelf 3 🙂") answer.done();
      }
      if (change?.message?.id === answer.id) {
        assert.equal(change.message.content, "On shelf 3 🙂");
        break;
      }
    }
    assert.equal(texts.at(-1), "On shelf 3 🙂");
    speaker.close();
    listener.close();
  },

  async "texts, tools and refusals"() {
    const client = new Client({ nodes, actor: "agent" });
    const session = client.session(id("rest"));
    await session.open({ order: "chat" });
    assert.equal((await session.open()).order, "chat", "a session that is there is read");
    await assert.rejects(client.session(id("nowhere")).document(), { name: "Problem", code: "session_not_found" });
    await assert.rejects(client.session(id("nowhere")).append({ role: "user", content: "?" }), Problem);

    const begun = await session.edit(await session.text("notes"), [{ pos: 0, ins: "🙂 shelf 3" }]);
    await session.edit(begun, [{ pos: 0, ins: "Parcel: " }]);
    const merged = await session.edit(begun, [{ pos: 8, del: 1, ins: "4" }]);
    assert.equal(merged.text, "Parcel: 🙂 shelf 4");
    assert.deepEqual(await session.text("notes"), merged);

    await session.append({ role: "assistant", tool_calls: [{ id: "c1", name: "open_door", arguments: {} }] });
    const done = await session.complete(await session.claim("c1"), "opened");
    assert.equal(done.status, "done");
    await session.patch({ shelf: 4 });
    await session.move("ended");
    assert.equal((await session.document()).context.shelf, 4);
    client.close();
  },

  async "what no node says is no acknowledgement"() {
    const portal = createServer((_, answer) => answer.end('{"welcome": "Please accept our terms"}'));
    portal.listen(0, "127.0.0.1");
    await once(portal, "listening");
    const client = new Client({ nodes: [`http://127.0.0.1:${portOf(portal)}`, nodes[0]] });
    const message = await client.session(id("portal"), { open: {} }).append({ role: "user", content: "hi" });
    assert.ok(message.origin);
    client.close();
    portal.close();
    portal.closeAllConnections();
  },

  async "of the refusals of all nodes the one counts that tells most"() {
    const nodeWith = async (code) => {
      const problem = JSON.stringify({ code, title: code, status: 404 });
      const node = createServer((_, answer) => answer.writeHead(404).end(problem));
      await once(node.listen(0, "127.0.0.1"), "listening");
      return node;
    };
    const all = await Promise.all(["session_not_found", "text_not_found", "session_not_found"].map(nodeWith));
    const client = new Client({ nodes: all.map((node) => `http://127.0.0.1:${portOf(node)}`) });
    assert.deepEqual(await client.session("s").text("notes"), { name: "notes", text: "", version: "" });
    client.close();
    for (const node of all) node.close().closeAllConnections();
  },

  async "close ends a follower that nobody reads"() { // the timer at the end of this file finds what stays open
    const client = new Client({ nodes });
    assert.equal((await client.follow().next()).done, false);
    client.close();
  },

  async "a queue has an end"() {
    const client = new Client({ nodes, most: 1 });
    client.session(id("full"), { open: {} }).append({ role: "user", content: "fits" });
    await assert.rejects(client.session(id("full")).append({ role: "user", content: "too much" }), RangeError);
    await until(client, () => !client.waiting.length);
    client.close();
  },
};

for (const [name, test] of Object.entries(tests)) {
  const began = performance.now();
  try {
    await test();
  } catch (error) {
    console.error(`${name}: ${error.stack}`);
    process.exit(1);
  }
  console.log(`${name}: ${Math.round(performance.now() - began)} ms`);
}
setTimeout(() => {
  console.error("something that was left behind keeps Node running:", process.getActiveResourcesInfo());
  process.exit(1);
}, 20_000).unref();
