import assert from "node:assert/strict";
import { Client, NotDurable } from "../causeway.js";

const stored = { id: "m1", version: "AA", durability: "local", degraded: true, fallback: "core_timeout" };
const paid = { role: "user", content: "Paid." }, core = { durability: "core" }, keys = [];
let opened = false, cut = true;

globalThis.fetch = async (url, { headers }) => {
  const { pathname, search } = new URL(url), version = { "Causeway-Version": "AA" };
  if (pathname === "/v1/erasures") return Response.json({ spaces: [stored], not_covered: [] });
  if (pathname.endsWith("/sessions")) opened = true;
  else if (!opened) return Response.json({ code: "session_not_found" }, { status: 404 });
  else keys.push(new Headers(headers).get("Idempotency-Key"));
  if (!cut) return Response.json({ id: "m1", version: "AA", durability: "core" }, { status: 201, headers: version });
  return search ? new Response(null, { status: 202, headers: version }) : Response.json(stored, { status: 202, headers: version });
};

const client = new Client({ nodes: ["http://127.0.0.1:1"] }), session = client.session("s", { open: {} });

// The opening lacks the level too, and the message is written all the same.
const error = await session.append(paid, core).then(assert.fail, (thrown) => thrown);
assert.ok(error instanceof NotDurable, error);
assert.deepEqual([error.answer.id, error.fallback, client.waiting, client.refused], ["m1", "core_timeout", [], []]);

await assert.rejects(error.repeat(), NotDurable);
cut = false;
assert.equal((await error.repeat()).durability, "core");
assert.deepEqual(keys, Array(3).fill(error.key));

cut = true;
await assert.rejects(session.appendForModel(paid, "openai", {}, core), NotDurable);
await assert.rejects(session.claim("call-1", {}, core), NotDurable);
await assert.rejects(client.eraseLabelEverywhere("user=ann", core), NotDurable);
assert.equal((await session.append(paid)).degraded, true, "a rule of the node falls back quietly");
client.close();
