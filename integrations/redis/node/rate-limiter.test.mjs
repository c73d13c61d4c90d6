// rate-limiter-flexible, which counts with a Lua script.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Redis } from "ioredis";
import { RateLimiterRedis, RateLimiterRes } from "rate-limiter-flexible";
import { createClient } from "redis";
import { urls } from "./cluster.mjs";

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
