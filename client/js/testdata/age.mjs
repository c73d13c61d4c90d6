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
  stated.push(headers["Content-Type"].replace("application/json; ", ""));
  return Response.json({ version: "v" });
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
assert.deepEqual(stated.splice(0), ["age=3000; tried=3000", "age=1000; tried=1000", "age=1000; tried=0"]);

// A clock that jumps does not age a client's own write.
const sent = second.session("other").append(message);
date += 3_600_000;
monotonic += 50;
await sent;
assert.deepEqual(stated, ["age=50; tried=50"]);
second.close();
