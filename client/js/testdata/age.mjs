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
assert.deepEqual(stated.splice(0), ["3000; tried=3000", "1000; tried=1000", "1000; tried=0"]);

// A clock that jumps does not age a client's own write.
const sent = second.session("other").append(message);
date += 3_600_000;
monotonic += 50;
await sent;
assert.deepEqual(stated, ["50; tried=50"]);
second.close();

// Each kind of node gets the age in a form that it reads, if that form gets through.
const TYPE = "application/json", AGED = TYPE + "; age=50; tried=50", HEADER = "50; tried=50";
for (const [way, want] of [
  [{ present: true, firewall: true }, [HEADER, TYPE]],
  [{}, [undefined, AGED]],
  [{ firewall: true }, [undefined, TYPE]],
  [{ origin: "http://127.0.0.1:1" }, [undefined, AGED]],
  [{ origin: "http://page.test", present: true, allows: true, firewall: true }, [HEADER, TYPE]],
  [{ origin: "http://page.test", present: true }, [undefined, AGED]], // a proxy answers the preflight
  [{ origin: "http://page.test" }, [undefined, AGED]],
  [{ origin: "http://page.test", allows: true }, [undefined, AGED]],
  [{ origin: "http://page.test", loses: 2 }, [undefined, AGED]],
  [{ origin: "http://page.test", firewall: true }, [undefined, TYPE]],
]) {
  globalThis.location = way.origin && new URL(way.origin);
  const foreign = way.origin === "http://page.test", written = [];
  let losses = way.loses ?? 0;
  globalThis.fetch = async (url, { headers = {} }) => {
    const age = headers["Causeway-Age"], type = headers["Content-Type"], inType = type?.includes("age=");
    if (foreign && (age && !way.allows || inType && (way.firewall || losses-- > 0))) throw new TypeError("Failed to fetch");
    if (inType && way.firewall) return new Response("<h1>403 Forbidden</h1>", { status: 403 });
    if (headers.Accept && !way.present) return Response.json({ code: "not_acceptable" }, { status: 406 });
    if (url.endsWith("/v1/identity")) return Response.json({ node: "n" });
    written.push([age, type]);
    return Response.json({ version: "v" });
  };
  const client = load(), appended = client.session("s").append(message);
  monotonic += 50;
  await appended;
  assert.deepEqual(written, [want], JSON.stringify(way));
  client.close();
}
