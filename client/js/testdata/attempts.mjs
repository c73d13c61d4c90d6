// The cases of client/testdata/attempts.json, which hold all clients to one behaviour: TestAttempts runs it.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { Client } from "../causeway.js";

const { cases } = JSON.parse(readFileSync(new URL("../../testdata/attempts.json", import.meta.url), "utf8"));
const message = { id: "m-1", role: "user", content: "hello" };

/** Gives an answer as the file calls it. */
function answerAs(response, answer) {
  if (answer === "lost") return response.destroy();
  if (answer === "login") return response.end("<h1>Welcome! Please log in.</h1>");
  if (answer === "empty") return response.end();
  if (answer === "hollow") return response.writeHead(200, { "Content-Type": "application/json" }).end();
  if (answer === "ok") return response.writeHead(201).end('{"id": "m-1", "role": "user", "version": "AA"}');
  const [status, code] = answer.split(" ");
  return response.writeHead(Number(status)).end(code && JSON.stringify({ status: Number(status), code, title: code }));
}

async function run({ nodes, calls = 1, code }) {
  const asked = [];
  const servers = nodes.map((answers, number) => createServer(async (request, response) => {
    let body = "";
    for await (const part of request) body += part;
    asked.push(number);
    assert.equal(request.headers["idempotency-key"], "message:m-1");
    assert.deepEqual(JSON.parse(body), message);
    answerAs(response, answers.length > 1 ? answers.shift() : answers[0]);
  }));
  for (const server of servers) await once(server.listen(0, "127.0.0.1"), "listening");
  const client = new Client({ nodes: servers.map((server) => `http://127.0.0.1:${/** @type {any} */ (server.address()).port}`) });
  const hurry = setInterval(() => client.retry(), 5);
  for (let i = 0; i < calls; i++) {
    const done = client.session("s").append(message);
    if (code) await assert.rejects(done, { code });
    else await done;
  }
  clearInterval(hurry);
  client.close();
  for (const server of servers) server.close().closeAllConnections();
  return asked;
}

assert.ok(cases.length);
for (const one of cases) {
  assert.deepEqual(await run(one), one.asked, one.name);
}
