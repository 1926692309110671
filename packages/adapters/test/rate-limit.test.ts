import { openMemory } from "@aspenjs/embedded";
import { rateLimit } from "express-rate-limit";
import { expect, test } from "vitest";
import { AspenStore } from "../src/express-rate-limit/index.ts";

const HOUR_MS = 3_600_000;

function storeOf(client, windowMs = HOUR_MS) {
  const store = new AspenStore(client);
  rateLimit({ store, windowMs });
  return store;
}

test.each(["::1", "", 7, "/".repeat(230), "/".repeat(5_000)])(
  "two servers count each hit once, key %#",
  async (key) => {
    await using aspen = await openMemory();
    const stores = [storeOf(aspen), storeOf(await aspen.connect())];
    const results = await Promise.all(Array.from({ length: 200 }, (_, at) => stores[at % 2].increment(key)));
    expect(new Set(results.map(({ totalHits }) => totalHits - 1))).toEqual(new Set(results.keys()));
    await stores[0].resetKey(key);
    expect(await stores[1].get(key)).toBeUndefined();
  },
);

test("a hit at the last moment does not extend the window, and a late refund leaves nothing", async () => {
  await using aspen = await openMemory();
  const store = storeOf(aspen);
  await store.increment("a");
  await aspen.clock.advance(HOUR_MS - 1);
  expect((await store.increment("a")).resetTime.getTime()).toBeLessThanOrEqual(Date.now() + 1);
  await store.decrement("a");
  expect((await store.get("a")).totalHits).toBe(1);
  await aspen.clock.advance(1);
  await store.decrement("a");
  expect(await aspen.count()).toBe(0);
});

test("limiters with different windows count apart", async () => {
  await using aspen = await openMemory();
  const [short, long] = [storeOf(aspen, 1_000), storeOf(aspen, 10_000)];
  await Promise.all([short.increment("a"), long.increment("a")]);
  await short.resetAll();
  expect([await short.get("a"), await long.get("a")]).toMatchObject([undefined, { totalHits: 1 }]);
});
