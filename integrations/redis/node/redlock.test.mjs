// redlock, which takes its lock in a Lua script.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Redis } from "ioredis";
import Redlock from "redlock";
import { link, urls } from "./cluster.mjs";

const clients = urls.map((url) => new Redis(url));
const minute = 60_000;
const patient = clients.map((client) => new Redlock([client], { retryCount: 300 }));
const hasty = clients.map((client) => new Redlock([client], { retryCount: 0 }));
after(() => Promise.all(clients.map((client) => client.quit())));

// An earlier test may have cut the link.
const connected = () => Promise.all(patient.map(async (site, i) => (await site.lock(`redlock:first-${i}`, minute)).unlock()));

test("one of two connected sites gets the lock", async () => {
  await connected();
  for (let round = 0; round < 40; round++) {
    const outcomes = await Promise.allSettled(hasty.map((site) => site.lock(`redlock:order-${round}`, minute)));
    assert.equal(outcomes.filter(({ status }) => status === "fulfilled").length, 1, `round ${round}`);
  }
});

test("the holder extends and releases a lock of two keys", async () => {
  const keys = ["redlock:from", "redlock:to"];
  const lock = await (await patient[0].lock(keys, minute)).extend(10 * minute);
  await assert.rejects(hasty[1].lock(keys[1], minute), Redlock.LockError);
  await lock.unlock();
  await (await patient[1].lock(keys, minute)).unlock();
});

test("a site that is cut off gets no lock, and extends none", async () => {
  const held = await patient[0].lock("redlock:held", minute);
  const errors = [];
  hasty[0].on("clientError", (error) => errors.push(error.message));
  await link(false);
  try {
    await assert.rejects(hasty[0].lock("redlock:cut", minute), Redlock.LockError);
    assert.match(errors[0], /no_arbiter/);
    await assert.rejects(hasty[0].extend(held, 10 * minute), Redlock.LockError);
    await hasty[1].lock("redlock:cut", minute);
  } finally {
    await link(true);
  }
  await connected();
});
