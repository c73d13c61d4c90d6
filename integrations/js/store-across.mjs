// The JavaScript side of integrations/python/test_store_index.py: runs a batch in a space, migrates, and prints what came of it.
import { createHash } from "node:crypto";
import { Client } from "@causeway-sync/client";
import { CausewayStore } from "@causeway-sync/client/langgraph";
import { edges } from "./cluster.mjs";

const [space, ops] = process.argv.slice(2), embedded = [];
const vector = (text) => [...createHash("sha256").update("a" + text).digest()].map((byte) => byte - 128);
const embeddings = {
  embedQuery: async (text) => vector(text),
  async embedDocuments(texts) {
    embedded.push(...texts);
    return texts.map(vector);
  },
};
const store = new CausewayStore(new Client({ nodes: edges[0], space }), { index: { embeddings, dims: 32, fields: ["text"] }, model: "a" });
process.stdout.write(JSON.stringify({ results: await store.batch(JSON.parse(ops)), migrated: await store.migrate(), embedded }));
