// A follower keeps a copy of a session, with the client and by the manual of the last release.
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";

const [library, id, here, there] = process.argv.slice(2);
const { Client } = await import(library);
const client = new Client({ nodes: [here] });
const events = client.session(id).follow();
const copy = new Map();

async function post(node, path, body, headers = {}) {
  const answer = await fetch(`${node}/v1/spaces/default/sessions/${id}/${path}`, {
    method: "POST", body: JSON.stringify(body), headers: { "Content-Type": "application/json", "Causeway-Durability": "core", ...headers },
  });
  assert.ok(answer.ok, await answer.text());
}

/** Appends a message, and returns the texts of the copy when the follower has got that message. */
async function say(node, message, content) {
  await post(node, "messages", { id: message, role: "user", content }, { "Idempotency-Key": content }); // an id may come again with a new key
  for (;;) {
    const { change } = (await events.next()).value;
    assert.notEqual(change?.type, "repeat");
    if (change?.type === "erase") copy.clear();
    if (change?.type === "clear") change.removed.forEach((gone) => copy.delete(gone));
    if (change?.message) copy.set(change.message.id, change.message.content);
    if (change?.type === "message") return [...copy.values()].filter(Boolean);
  }
}

await say(here, "m1", "card");
await say(here, "m2", "pin");
await post(here, "compact", { replaces: ["m2"], messages: [] });
assert.deepEqual(await say(here, "m3", "thanks"), ["card", "thanks"]);
await post(here, "clear", {});
while ((await (await fetch(`${there}/v1/spaces/default/sessions/${id}/changes`)).json()).changes.filter(({ type }) => type === "open").length < 2) {
  await setTimeout(20); // until the other node has the clearing
}
assert.deepEqual(await say(there, "m1", "next customer"), ["next customer"]);
await events.return(); // the client of 0.7.0 keeps the WebSocket of a follower that nobody reads
client.close();
