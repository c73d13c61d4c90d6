// Writes in an outbox survive kill -9, and keep their order and their keys: TestOutbox runs it.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { Client } from "../causeway.js";
import { outbox, tokenFile } from "../node.js";

const root = fs.mkdtempSync(join(tmpdir(), "outbox-")), directory = join(root, "new", "outbox");
process.on("exit", () => fs.rmSync(root, { recursive: true }));

// The node stores a write once for each key. It kills the writer before it acknowledges the third request.
const stored = new Map();
let writer, requests = 0;
const node = createServer(async (request, response) => {
  stored.set(request.headers["idempotency-key"], (await json(request)).content);
  if (++requests === 3) writer.kill("SIGKILL");
  else response.end('{"version":"v"}');
}).listen(0, "127.0.0.1");
await once(node, "listening");
const nodes = `http://127.0.0.1:${node.address().port}`;

async function killed(from, ending) {
  const program = `import { Client } from "./causeway.js"; import { outbox } from "./node.js";
    const chat = new Client({ nodes: "${nodes}", storage: outbox(process.argv[1]) }).session("chat");
    for (let i = 0; i < 10; i++) chat.append({ role: "user", content: "😀 " + (${from} + i) });
    ${ending}`;
  writer = spawn(process.execPath, ["--input-type=module", "-e", program, directory], { cwd: new URL("..", import.meta.url), stdio: "inherit" });
  assert.deepEqual(await once(writer, "exit"), [null, "SIGKILL"]);
}
await killed(0, 'process.kill(process.pid, "SIGKILL");'); // before anything was sent
await killed(10, "");

const file = join(directory, fs.readdirSync(directory)[0]), whole = fs.readFileSync(file);
fs.writeFileSync(file, whole.subarray(0, -1));
assert.throws(() => outbox(directory), /is damaged/);
fs.writeFileSync(file, whole);
fs.writeFileSync(`${file}.part`, "a write that was never taken");

const client = new Client({ nodes, storage: outbox(directory) }), chat = client.session("chat");
assert.equal(client.waiting.length, 18);
await chat.append({ role: "user", content: "😀 20" });
assert.deepEqual([...stored.values()], Array.from({ length: 21 }, (_, i) => `😀 ${i}`));
assert.equal(requests, 22);
assert.deepEqual(fs.readdirSync(directory), []);

fs.rmdirSync(directory);
await assert.rejects(chat.append({ role: "user", content: "no disk" }), { code: "ENOENT" });
assert.deepEqual(client.waiting, []);
client.close();
node.close();
node.closeAllConnections();

const path = join(root, "token"), token = tokenFile(path);
for (const encoding of ["utf8", "utf16le"]) {
  fs.writeFileSync(path, `\uFEFF${encoding}\r\n`, encoding);
  assert.equal(await token(), encoding);
}
fs.writeFileSync(path, "");
await assert.rejects(token(), /is empty/);
