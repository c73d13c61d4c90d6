// rate-limiter-flexible, which counts with a Lua script.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Redis } from "ioredis";
import { RateLimiterRedis, RateLimiterRes } from "rate-limiter-flexible";
import { createClient } from "redis";
import { agree, apart, urls } from "./cluster.mjs";

async function allowsTenOfForty(options) {
  const limiter = new RateLimiterRedis({ points: 10, duration: 3600, ...options });
  const outcomes = await Promise.allSettled(Array.from({ length: 40 }, () => limiter.consume("ann")));
  const refused = outcomes.filter(({ status }) => status === "rejected");
  assert.equal(refused.length, 30);
  for (const { reason } of refused) assert.ok(reason instanceof RateLimiterRes && reason.msBeforeNext > 0, String(reason));
  assert.equal((await limiter.get("ann")).consumedPoints, 40);
  await limiter.delete("ann");
  assert.equal((await limiter.consume("ann")).remainingPoints, 9);
}

test("with ioredis", async () => {
  const storeClient = new Redis(urls[0]);
  await allowsTenOfForty({ storeClient, keyPrefix: "limit-ioredis" });
  await storeClient.quit();
});

test("with node-redis", async () => {
  const storeClient = await createClient({ url: urls[0] }).connect();
  await allowsTenOfForty({ storeClient, keyPrefix: "limit-node-redis", useRedisPackage: true });
  await storeClient.close();
});

test("each site goes on counting in a cut, and the counts add up afterwards", async () => {
  const clients = urls.map((url) => new Redis(url));
  const limiters = clients.map((storeClient) => new RateLimiterRedis({ points: 10, duration: 3600, storeClient, keyPrefix: "limit-sites" }));
  const sitesCount = (key, points) => agree(async (i) => Array((await limiters[i].get(key))?.consumedPoints ?? 0).fill(0), points);
  await limiters[0].consume("ann");
  await sitesCount("ann", 1);
  await limiters[1].consume("ann");
  await sitesCount("ann", 2);
  await apart(async (i) => {
    assert.equal((await limiters[i].consume("ann", 3)).consumedPoints, 5);
    assert.equal((await limiters[i].consume("bob", 3)).consumedPoints, 3);
  });
  await sitesCount("ann", 8);
  await sitesCount("bob", 6);
  await Promise.all(clients.map((client) => client.quit()));
});
