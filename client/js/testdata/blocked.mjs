// A client says why its writes wait, and sends them when the cause is gone: TestBlocked runs it.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { Client } from "../causeway.js";

const tokenOf = (aud) => `a.${btoa(JSON.stringify({ aud }))}.secret`;
const answers = (status, body) => (response) => response.writeHead(status).end(JSON.stringify(body));
const healthy = { token: () => tokenOf("acme"), answer: answers(201, { version: "v1" }) };
let now;
const server = createServer((request, response) => {
  if (request.url === "/v1/identity") response.end('{"cluster": "acme"}');
  else now.answer(response);
});
await once(server.listen(0, "127.0.0.1"), "listening");
const client = new Client({ nodes: `http://127.0.0.1:${server.address().port}`, token: () => now.token() });

for (const [fault, reason, message] of [
  [{ answer: (response) => response.destroy() }, "unreachable", /127\.0\.0\.1.*(closed|ECONNRESET)/],
  [{ answer: (response) => response.writeHead(502).end("<html>") }, "unreachable", /not a node/],
  [{ answer: answers(403, {}) }, "unreachable", /403/],
  [{ answer: answers(507, { code: "disk_full", title: "disk is full" }) }, "node", /disk is full/],
  [{ answer: answers(429, { code: "rate_limited", title: "too many" }) }, "node", /too many/],
  [{ answer: answers(421, { code: "space_elsewhere", title: "another region" }) }, "node", /another region/],
  [{ answer: answers(401, { code: "token_expired", title: "expired" }) }, "token", /expired/],
  [{ token: () => tokenOf("other") }, "token", /does not belong/],
  [{ token: () => Promise.reject(new TypeError("no backend")) }, "token", /no backend/],
]) {
  now = { ...healthy, ...fault };
  const written = client.session("s").append({ role: "user", content: "Hello" });
  while (!client.blocked) await once(client, "change");
  assert.equal(client.blocked.reason, reason);
  assert.match(client.blocked.message, message);
  assert.ok(client.blocked.error instanceof Error);

  now = { ...healthy, answer: answers(503, { code: "stopping", title: "stopping" }) }; // a new cause is a change too
  while (client.blocked.error.code !== "stopping") await once(client, "change");
  now = healthy;
  client.retry();
  await written;
  assert.equal(client.blocked, undefined);
}
server.close().closeAllConnections();
