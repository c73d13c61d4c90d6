import assert from "node:assert/strict";
import { Client, Unavailable } from "../causeway.js";

const nodes = ["http://127.0.0.1:1", "http://127.0.0.1:2"];
const answer = { hits: [], complete: false, omitted: ["budget"], next: "n" };
const calls = [];
globalThis.fetch = async (url, { method, body }) => {
  calls.push([method, url, JSON.parse(String(body))]);
  return calls.length === 2 ? Response.json(answer) : Response.json({ code: "overloaded" }, { status: 503 });
};
const client = new Client({ nodes });
const options = { space: "shop", label: "user=ann", from: new Date(0), signal: new AbortController().signal };
assert.deepEqual(await client.search("北京", options), answer);
const body = { query: "北京", label: "user=ann", from: "1970-01-01T00:00:00.000Z" };
assert.deepEqual(calls, nodes.map((node) => ["POST", `${node}/v1/spaces/shop/search`, body]));

await assert.rejects(client.search("kettle", { timeout: 0 }), Unavailable);
assert.deepEqual(client.waiting, []);
client.close();
