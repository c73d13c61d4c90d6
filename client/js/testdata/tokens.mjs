// A token from a file is trimmed, and a malformed one is refused without being shown: TestTokens runs it.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { Client } from "../causeway.js";

const server = createServer((request, response) => {
  response.end(JSON.stringify({ cluster: "acme", sent: request.headers.authorization }));
});
await once(server.listen(0, "127.0.0.1"), "listening");
const nodes = `http://127.0.0.1:${server.address().port}`, valid = `a.${btoa('{"aud": "acme"}')}.secret`;

for (const token of [valid + "\n", () => `\uFEFF${valid}\r\n`]) {
  assert.equal((await new Client({ nodes, token }).call("GET", "/a")).sent, "Bearer " + valid);
}

const client = new Client({ nodes, token: valid + "\nmore" });
for (const call of [() => client.call("GET", "/a"), () => client.follow().next()]) {
  await assert.rejects(call, ({ code, message }) => code === "bad_header" && !message.includes("secret"));
}
server.close().closeAllConnections();
