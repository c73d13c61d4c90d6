// The pace of an answer's signals. A pause ends only when the test ends it.
import assert from "node:assert/strict";
import { setImmediate as settle } from "node:timers/promises";
import { Answer } from "../src/answer.js";

const pauses = new Set(), sent = [], client = {};
globalThis.setTimeout = (end, ms) => {
  const pause = { end, ms };
  pauses.add(pause);
  return pause;
};
globalThis.clearTimeout = (pause) => pauses.delete(pause);
const lengths = () => [...pauses].map(({ ms }) => ms);

async function endPauses() {
  for (const { end } of pauses) end();
  await settle();
}

let refuses = false;
const session = {
  async signal({ delta }) {
    sent.push(delta);
    if (refuses) throw new Error("refused");
  },
  append: async ({ content }) => content,
};

async function write(answer, words) {
  for (const word of words) {
    answer.write(word);
    await settle();
  }
}

const crowd = Array.from({ length: 150 }, (_, id) => new Answer(client, session, { id }));
for (const answer of crowd) await write(answer, "a");
assert.equal(sent.splice(0).length, 150, "first words do not wait");
assert.equal(lengths().at(-1), 500, "answers share the client's rate");
await Promise.all(crowd.map((answer) => answer.stop()));

const alone = new Answer(client, session, { id: "alone" });
await write(alone, "abc");
assert.deepEqual(lengths(), [100], "answers that have ended do not count");
await endPauses();
assert.deepEqual(sent.splice(0), ["a", "bc"]);
await write(alone, "d");
assert.equal(await alone.done(), "abcd");
await settle();

refuses = true;
await write(new Answer(client, session, { id: "refused" }), "abc");
assert.deepEqual(lengths(), [1000]);
await endPauses();
await endPauses();
assert.deepEqual(sent, ["a", "abc"], "only new words lead to another try");
assert.deepEqual(lengths(), []);
