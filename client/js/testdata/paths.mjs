// Names that a URL cannot hold are refused before anything is sent: TestPaths runs it.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { Client } from "../causeway.js";
import { readHistory } from "../history.js";

const asked = [];
const server = createServer((request, response) => {
  asked.push(request.url);
  response.writeHead(403).end('{"code": "scope_missing"}');
});
await once(server.listen(0, "127.0.0.1"), "listening");
const client = new Client({ nodes: `http://127.0.0.1:${server.address().port}` }), chat = client.session("s");

for (const name of ["..", ".", ""]) {
  const calls = [() => chat.redact(name), () => chat.message(name), () => chat.editMessage(name, {}), () => chat.file(name),
    () => chat.pin(name), () => chat.text(name), () => chat.claim(name), () => client.eraseLabel("a=b", { space: name }),
    () => client.call("DELETE", `/v1/spaces/default/sessions/s/messages/${name.replaceAll(".", "%2E")}?a=b`)];
  for (const session of [client.session("s", { space: name }), ...(name ? [client.session(name)] : [])]) {
    calls.push(() => session.erase(), () => session.append({ role: "user" }), () => session.putFile(new Blob(["a"])),
      () => session.follow().next(), () => readHistory(client, session));
  }
  for (const call of calls) await assert.rejects(call, { code: "bad_name" }, `${call} with "${name}"`);
}
assert.deepEqual(asked, []);

for (const name of ["...", "../..", "%2e"]) {
  await assert.rejects(chat.redact(name), { code: "scope_missing" });
  assert.equal(asked.pop(), `/v1/spaces/default/sessions/s/messages/${encodeURIComponent(name)}`);
}
server.close().closeAllConnections();
