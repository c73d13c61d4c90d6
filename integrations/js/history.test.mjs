// The histories that a client keeps are what a fresh read gives, and make a turn cost the same at any length.
import assert from "node:assert/strict";
import { createHash, randomUUID } from "node:crypto";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { Client } from "@causeway-sync/client";
import { chatStore } from "@causeway-sync/client/ai-sdk";
import { readHistory } from "@causeway-sync/client/history";
import { CausewaySession } from "@causeway-sync/client/openai-agents";
import { clientOf, door, edges, link, until } from "./cluster.mjs";

const LONG = Boolean(process.env.CAUSEWAY_INTEGRATIONS);
const TEXT = "x".repeat(500);

let drawn = 0;
const below = (n) => createHash("sha256").update(`${process.env.RAPID_SEED ?? 1} ${drawn++}`).digest().readUInt32BE() % n;
const oneOf = (list) => list[below(list.length)];

const orNothing = (read) => read.catch((error) => {
  assert.match(String(error.code), /^session_(not_found|erased|expired)$/, error);
  return [];
});

async function fresh(session, tree = false) {
  const { messages = [] } = await orNothing(session.messages({ limit: 1000, ...(tree && { view: "tree" }) }));
  for (const message of messages) for (const name of ["durability", "depth", "children"]) delete message[name];
  return messages;
}

const converge = (id) => until(async () => isDeepStrictEqual(...await Promise.all(edges.map((edge) => fresh(clientOf(edge).session(id))))));

/** The node may refuse a write that does not fit. */
async function writeAtRandom(client, id, order) {
  const session = client.session(id), known = (await fresh(session)).slice(-6);
  const some = oneOf(known)?.id ?? "none", text = `t${below(1e9)}`;
  const said = { role: oneOf(["user", "assistant"]), content: [{ type: "text", text }] };
  const writes = [
    [25, () => session.append(said)],
    [8, () => session.append({ ...said, parent: some })],
    [6, () => session.append({ ...said, id: `both-${below(4)}` })],
    [15, () => session.append({ id: text, role: "assistant", tool_calls: [0, 1].map((n) => ({ id: `${text}-${n}`, name: "look" })) })],
    [25, () => session.append({ role: "tool", content: text, tool_call_id: `${some}-${below(2)}` })],
    [4, () => session.editMessage(some, { content: text })],
    [4, () => session.redact(some)],
    [4, () => session.patch({ last: text })],
    [1, () => session.clear()],
    [1, () => client.call("POST", `/v1/spaces/default/sessions/${id}/expiry`, { body: { in: "1ms" } })],
    [1, () => session.erase()],
  ];
  try {
    if (!known.length) await session.open({ order });
    await oneOf(writes.flatMap(([weight, write]) => Array(weight).fill(write)))();
  } catch (error) {
    assert.ok([404, 409, 410, 422].includes(error.status), error);
  }
}

/** A difference counts if no write of the other site has arrived meanwhile. */
async function compare(client, id, last, tree) {
  for (const session = client.session(id); ;) {
    const before = await fresh(session, tree), got = await orNothing(readHistory(client, session, { last, tree }));
    if (!isDeepStrictEqual(got, before.slice(-last)) && !isDeepStrictEqual(await fresh(session, tree), before)) continue;
    assert.deepEqual(got, before.slice(-last));
    for (const message of got) Object.assign(message, { id: "changed by the caller" }).content?.pop?.();
    return;
  }
}

test("a kept history equals a fresh read", async (t) => {
  t.after(() => link(2, true));
  const [here, there] = edges.map((edge) => clientOf(edge)), ids = { turns: randomUUID(), chat: randomUUID() };
  for (let phase = 0; phase < (LONG ? 15 : 3); phase++) {
    await link(2, phase % 2 === 0);
    for (const [order, id] of Object.entries(ids)) {
      if (phase % 2 === 0) await converge(id);
      for (let step = 0; step < (LONG ? 30 : 10); step++) {
        for (const tree of [false, true]) if (below(4)) await compare(here, id, oneOf([Infinity, Infinity, 1, 5]), tree);
        await writeAtRandom(oneOf([here, here, here, there]), id, order);
      }
    }
  }
});

test("another node shows its own history", async (t) => {
  t.after(() => Promise.all([link(2, true), door(1, true)]));
  const client = clientOf(...edges), session = client.session(randomUUID(), { open: {} });
  const { id } = await session.append({ role: "user", content: "one" });
  await converge(session.id);
  await link(2, false);
  await session.editMessage(id, { content: "two" });
  assert.equal((await readHistory(client, session))[0].content, "two");
  await door(1, false);
  assert.equal((await readHistory(client, session))[0].content, "one");
});

/** The calls and bytes of some work. */
async function cost(t, work) {
  const sum = { calls: 0, bytes: 0 }, { fetch } = globalThis;
  const { mock } = t.mock.method(globalThis, "fetch", async (url, options) => {
    const response = await fetch(url, options);
    sum.calls++;
    sum.bytes += url.length + (options.body?.length ?? 0) + (await response.clone().arrayBuffer()).byteLength;
    return response;
  });
  await work();
  mock.restore();
  return sum;
}

/** Each reads the history through a new object, adds two messages, and returns how many it has read. */
const turns = {
  async "OpenAI Agents"(client, id) {
    const session = new CausewaySession(client, id), { length } = await session.getItems();
    for (const role of ["user", "assistant"]) await session.addItems([{ role, content: TEXT }]);
    return length;
  },
  async "AI SDK"(client, chatId) {
    const { loadChat, saveChat } = chatStore(client), before = await loadChat(chatId);
    const added = ["user", "assistant"].map((role) => ({ id: randomUUID(), role, parts: [{ type: "text", text: TEXT }] }));
    await saveChat({ chatId, messages: [...before, ...added] });
    return before.length;
  },
};

async function filled(client, length) {
  const session = client.session(randomUUID(), { open: {} });
  await session.append(Array(length).fill({ role: "user", content: TEXT }));
  return session;
}

test("a turn costs the same at any length", async (t) => {
  const client = clientOf(edges[0]), sessions = [await filled(client, 20), await filled(client, 2000)];
  for (const [name, turn] of Object.entries(turns)) {
    const costs = [];
    for (const session of sessions) {
      await turn(client, session.id);
      const { message_count: length } = await session.document();
      costs.push(await cost(t, async () => assert.equal(await turn(client, session.id), length)));
    }
    const [short, long] = costs;
    t.diagnostic(`${name}: ${JSON.stringify(costs)}`);
    assert.equal(long.calls, short.calls);
    assert.ok(long.bytes < short.bytes + 100);
  }
});

test("the least recently read history is dropped", async (t) => {
  const client = new Client({ nodes: [edges[0]], historyBytes: 45_000 });
  const [one, other] = [await filled(client, 20), await filled(client, 20)], whole = [];
  for (const session of [one, one, other, one]) whole.push((await cost(t, () => readHistory(client, session))).bytes > 20 * 500);
  assert.deepEqual(whole, [true, false, true, true]);
});
