// The changes of client/testdata/repeats.json, which hold all clients to one behaviour: TestRepeats runs it.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { Client } from "../causeway.js";

const { changes } = JSON.parse(readFileSync(new URL("../../testdata/repeats.json", import.meta.url), "utf8"));
const server = createServer((request, response) => {
  response.writeHead(200, { "Content-Type": "text/event-stream" });
  for (const change of changes) response.write(`event: change\ndata: ${JSON.stringify({ ...change, version: change.op })}\n\n`);
});
await once(server.listen(0, "127.0.0.1"), "listening");
const client = new Client({ nodes: [`http://127.0.0.1:${/** @type {any} */ (server.address()).port}`] });
const told = [];
for await (const event of client.follow()) {
  if (event.type === "change" && told.push(event.change) === changes.length) break;
}
assert.deepEqual(told.map((c) => [c.type, c.repeats, c.version]), changes.map((c) => [c.told, c.of, c.op]));
client.close();
server.closeAllConnections();
server.close();
