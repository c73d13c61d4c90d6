// Runs commands with the JavaScript client. The argument is the client's directory. ../README.md has the protocol.

import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setImmediate } from "node:timers/promises";

const { Client } = await import(`${process.argv[2]}/causeway.js`);
const { readHistory } = await import(`${process.argv[2]}/history.js`);
const { outbox, tokenFile } = await import(`${process.argv[2]}/node.js`);

delete globalThis.WebSocket; // the proxy carries only HTTP, so follow must use server-sent events

const programs = new Map();

function create(options) {
  const source = options.token_function ? () => readFileSync(options.token_file, "utf8") : tokenFile(options.token_file);
  const client = new Client({
    nodes: options.nodes,
    token: options.token ?? source,
    timeout: options.timeout && options.timeout * 1000,
    storage: options.outbox && outbox(options.outbox),
    most: 10_000,
  });
  const program = { client, heard: [], told: 0 };
  client.addEventListener("refused", () => program.told++);
  return program;
}

async function run({ program: name, op, session: id, text, labels, options }) {
  if (op === "create") {
    programs.set(name, create(options));
    return;
  }
  const { client, heard, told } = programs.get(name);
  const session = client.session(id);
  const message = { role: "user", content: text };
  switch (op) {
    case "open": return session.open({ labels });
    case "append": return session.append(message);
    case "history": return (await readHistory(client, session)).map((stored) => stored.content);
    case "upload": return session.putFile(new Blob([text]));
    case "follow":
      for await (const { change } of session.follow()) {
        if (change?.type === "message") heard.push(change.message.content);
      }
      return;
    case "heard": return heard;
    // The message is taken unless the promise is rejected at once.
    case "queue": return Promise.race([client.session(id, { open: { labels } }).append(message), setImmediate()]);
    case "waiting": return client.waiting.length;
    case "told": return told;
    case "refused": return JSON.stringify(client.refused.map((refusal) => refusal.write));
    case "close": return client.close();
    default: throw new Error(`unknown op ${op}`);
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line);
  const answer = (outcome) => console.log(JSON.stringify({ id: command.id, ...outcome }));
  run(command).then((value) => answer({ value }), (error) => answer({ error: String(error.code ?? error) }));
}
process.exit();
