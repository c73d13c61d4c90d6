import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Client, ViewFailed } from "../causeway.js";

for (const want of JSON.parse(readFileSync(new URL("../../testdata/views.json", import.meta.url), "utf8"))) {
  const calls = [];
  globalThis.fetch = async (url, { method }) => {
    calls.push(String(url).endsWith("view=model&for=openai&tokens=9") ? method : url);
    if (method === "POST") return new Response(want.append, { status: 201, headers: { "Causeway-Version": "AA" } });
    return Response.json(want.read === 200 ? { tokens: 2 } : { code: "session_erased" }, { status: want.read });
  };
  const client = new Client({ nodes: ["http://127.0.0.1:1"] });
  const page = client.session("s").appendForModel({ role: "user", content: "a" }, "openai", { tokens: 9 });
  if (want.tokens) assert.deepEqual(await page, { tokens: want.tokens }, want.name);
  else await assert.rejects(page, ViewFailed);
  assert.deepEqual(calls, want.calls, want.name);
  client.close();
}
