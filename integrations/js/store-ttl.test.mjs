// The expiry of a store's namespaces. A ttl needs the right `erase`, which the store's recommended token lacks.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "@causeway-sync/client";
import { CausewayStore } from "@causeway-sync/client/langgraph";
import { edges } from "./cluster.mjs";

test("a namespace without a ttl is opened as lasting, so that no session_ttl ends it", async () => {
  for (const [open, lasts] of [[{}, true], [{ ttl: "2h" }, false]]) {
    const client = new Client({ nodes: [edges[0]], space: crypto.randomUUID() }), path = `/v1/spaces/${client.space}/sessions/lgs:memories`;
    await new CausewayStore(client, { open }).batch(Array.from({ length: 40 }, (_, n) => ({ namespace: ["memories"], key: String(n), value: { n } })));
    const { changes } = await client.call("GET", `${path}/changes`);
    assert.equal(changes.some(({ type }) => type === "expiry"), lasts);
    assert.equal(!(await client.call("GET", path)).expires_at, lasts);
  }
});
