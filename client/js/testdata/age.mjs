// A write says how long it has waited, and never says too much: TestAge runs it.
import assert from "node:assert/strict";
import { once } from "node:events";
import { Client } from "../causeway.js";

let date = Date.UTC(2030, 0), monotonic = 0, online = false;
Date.now = () => date;
performance.now = () => monotonic;
const stated = [], items = new Map();
globalThis.fetch = async (_, { headers }) => {
  if (!online) throw new TypeError("offline");
  stated.push(headers["Causeway-Age"]);
  return Response.json({ version: "v" }, { headers: { "Causeway-Version": "v" } });
};
const storage = { get length() { return items.size; }, key: (i) => [...items.keys()][i], getItem: (name) => items.get(name),
  setItem: (name, value) => items.set(name, value), removeItem: (name) => items.delete(name) };
const load = () => new Client({ nodes: "http://127.0.0.1:1", storage }), message = { role: "user", content: "hello" };

// After a reload the date counts. An opening is as young as the last write that needs it.
const first = load(), chat = first.session("s");
for (const write of [() => chat.append(message), () => chat.open(), () => chat.append(message)]) {
  write().catch(() => {});
  date += 1000;
}
await once(first, "change");
first.close();
online = true;
const second = load();
while (second.waiting.length) await once(second, "change");
assert.deepEqual(stated.splice(0), ["3000; tried=3000", "1000; tried=1000", "1000; tried=0"]);

// A clock that jumps does not age a client's own write.
const sent = second.session("other").append(message);
date += 3_600_000;
monotonic += 50;
await sent;
assert.deepEqual(stated.splice(0), ["50; tried=50"]);

// A write names the session that it was made for, unless it follows an opening that has no answer yet.
const known = second.session("other"), writes = [known.append(message), known.open(), known.append(message)];
monotonic += 50;
await Promise.all(writes);
assert.deepEqual(stated, ["50; tried=50; version=v", "50; tried=50", "50; tried=0"]);
second.close();

// A write states its age in a header, which firewalls let through. If a node would ignore the age, the write fails.
for (const readsAge of [true, false]) {
  const asked = [];
  globalThis.fetch = async (_, { headers }) => {
    asked.push([headers["Causeway-Age"], headers["Content-Type"]]);
    const refuses = !readsAge && headers.Accept === "application/vnd.causeway.aged+json";
    return refuses ? Response.json({ code: "not_acceptable", status: 406 }, { status: 406 }) : Response.json({ version: "v" });
  };
  const client = load(), appended = client.session("s").append(message);
  monotonic += 50;
  await (readsAge ? appended : assert.rejects(appended, { code: "not_acceptable" }));
  assert.deepEqual(asked, [["50; tried=50", "application/json"]]);
  client.close();
}
