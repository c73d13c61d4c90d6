// The calls for staff, and erasure in all spaces.
import assert from "node:assert/strict";
import { test } from "node:test";
import { takenOver, unanswered } from "@causeway-sync/client";
import { clientOf, edges, link } from "./cluster.mjs";

const client = clientOf(edges[0]);

test("staff work at a cut-off site", async (t) => {
  await link(1, false);
  t.after(() => link(1, true));
  const chat = client.session(crypto.randomUUID());
  const reasons = async () => (await client.waitingSessions({ limit: 1000 })).waiting.find(({ id }) => id === chat.id)?.reasons.sort() ?? [];
  await chat.open({ context: { causeway_unanswered: { q: { reason: "failed" } } } });
  await chat.append({ id: "q", role: "user", content: "Hello?" });
  await chat.setWaiting("failed", true);
  await chat.takeOver("Ann");
  assert.deepEqual(await reasons(), ["failed", "handoff"]);
  const asked = await chat.askAgain();
  assert.deepEqual(unanswered(asked), [{ question: "q", reason: "failed", retrying: true }]);
  assert.deepEqual((await chat.askAgain("q")).context, asked.context);
  await assert.rejects(chat.askAgain("wrong"), { code: "message_not_found" });
  await chat.reply("This is Ann.");
  assert.deepEqual([await reasons(), unanswered(await chat.document())], [[], []]);
  await chat.takeOver("Ann");
  await chat.handBack("Ann");
  assert.deepEqual(await reasons(), []);
});

test("a takeover holds if its label is refused", async (t) => {
  const chat = client.session(crypto.randomUUID()), warn = t.mock.method(console, "warn", () => {});
  await chat.open({ labels: Object.fromEntries(Array.from({ length: 64 }, (_, i) => [`full-${i}`, "yes"])) });
  for (const by of ["Ann", "Bob"]) assert.ok(takenOver(await chat.takeOver(by)));
  assert.equal(warn.mock.callCount(), 1);
});

test("a label is erased everywhere", async () => {
  const user = crypto.randomUUID();
  await client.session(user).open({ labels: { user } });
  const done = await client.eraseLabelEverywhere(`user=${user}`);
  assert.equal(done.spaces.reduce((sum, { sessions }) => sum + sessions, 0), 1);
  assert.ok(done.not_covered.length, "an edge was asked");
});
