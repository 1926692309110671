import { openMemory } from "@aspenjs/embedded";
import { RateLimiterMemory, RateLimiterRes, RateLimiterUnion } from "rate-limiter-flexible";
import { expect, test } from "vitest";
import { RateLimiterAspen } from "../src/rate-limiter-flexible/index.ts";

function limiterOf(storeClient, options?) {
  return new RateLimiterAspen({ storeClient, points: 2, duration: 60, ...options });
}

async function refusalOf(consuming) {
  const [{ reason }] = await Promise.allSettled([consuming]);
  expect(reason).toBeInstanceOf(RateLimiterRes);
  return reason.toJSON();
}

test.each(["a", "", 7, "/".repeat(5_000)])(
  "points are consumed, added and given back in a window, key %#",
  async (key) => {
    await using aspen = await openMemory();
    const limiter = limiterOf(aspen, { keyPrefix: "" });
    expect([await limiter.get(key), await limiter.delete(key)]).toEqual([null, false]);
    const first = { consumedPoints: 1, remainingPoints: 1, msBeforeNext: 60_000, isFirstInDuration: true };
    expect((await limiter.consume(key)).toJSON()).toEqual(first);
    await aspen.clock.advance(45_000);
    expect((await limiter.penalty(key, "3")).toJSON()).toMatchObject({ consumedPoints: 4, isFirstInDuration: false });
    expect(await refusalOf(limiter.consume(key))).toMatchObject({ remainingPoints: 0, msBeforeNext: 15_000 });
    await limiter.reward(key, 4);
    expect((await limiter.get(key)).toJSON()).toMatchObject({ consumedPoints: 1, msBeforeNext: 15_000 });
    await expect(limiter.consume(key, 0.5)).rejects.toThrow("integer");
    await aspen.clock.advance(15_000);
    expect(await aspen.count()).toBe(0);
  },
);

test.each([10, 600])(
  "a blockDuration of %i s replaces the window, and later calls do not prolong it",
  async (seconds) => {
    await using aspen = await openMemory();
    const [one, other] = [aspen, await aspen.connect()].map((client) => limiterOf(client, { blockDuration: seconds }));
    await other.consume("a", 2);
    expect(await refusalOf(one.consume("a"))).toMatchObject({ msBeforeNext: seconds * 1_000 });
    await aspen.clock.advance(seconds * 1_000 - 1);
    expect(await refusalOf(other.consume("a"))).toMatchObject({ consumedPoints: 4, msBeforeNext: 1 });
    await aspen.clock.advance(1);
    expect((await one.consume("a")).isFirstInDuration).toBe(true);
  },
);

test("a duration of 0 never ends, and one of thirty years lasts ten", async () => {
  await using aspen = await openMemory();
  const limiter = limiterOf(aspen);
  await Promise.all([limiter.block("a", 0), limiter.block("b", 1e9), limiter.consume("c", 1, { customDuration: 0 })]);
  expect(await refusalOf(limiter.consume("a"))).toMatchObject({ msBeforeNext: -1 });
  await aspen.clock.advance(120_000);
  const states = await Promise.all(["a", "b", "c"].map((key) => limiter.get(key)));
  expect(states.map(({ msBeforeNext }) => msBeforeNext)).toEqual([-1, 316_224_000_000 - 120_000, -1]);
});

test("calls for a key keep their order without await", async () => {
  await using aspen = await openMemory();
  const limiter = limiterOf(aspen, { points: 9 });
  const results = await Promise.all([
    limiter.penalty("a", 5),
    limiter.get("a"),
    limiter.delete("a"),
    limiter.consume("a"),
    limiter.set("a", 7, 5),
    limiter.consume("a"),
  ]);
  expect(results.map((result) => result.consumedPoints ?? result)).toEqual([5, 5, true, 1, 7, 8]);
  expect(results.at(-1).msBeforeNext).toBe(5_000);
});

test("the insurance limiter counts while there is no client, and not for a refusal", async () => {
  await using aspen = await openMemory();
  let isUp = false;
  const insuranceLimiter = new RateLimiterMemory({ points: 1, duration: 60 });
  const limiter = limiterOf(() => (isUp ? aspen : Promise.reject(new Error("down"))), { insuranceLimiter });
  await limiter.consume("a");
  await refusalOf(limiter.consume("a"));
  isUp = true;
  await limiter.consume("a", 2);
  expect(await refusalOf(limiter.consume("a"))).toMatchObject({ consumedPoints: 3 });
  expect((await insuranceLimiter.get("a")).consumedPoints).toBe(2);
});

test("it works in a union, and blocks in memory", async () => {
  await using aspen = await openMemory();
  const strict = limiterOf(aspen, { keyPrefix: "strict", points: 1, inMemoryBlockOnConsumed: 2 });
  const union = new RateLimiterUnion(strict, limiterOf(aspen, { keyPrefix: "lax", points: 9 }));
  await union.consume("a");
  for (const _ of [1, 2]) await expect(union.consume("a")).rejects.toEqual({ strict: expect.any(RateLimiterRes) });
  expect((await strict.get("a")).consumedPoints).toBe(2);
});

test("a key from a limiter with a duration of 0 gets an end from a limiter with a duration", async () => {
  await using aspen = await openMemory();
  await limiterOf(await aspen.connect(), { duration: 0 }).consume("a", 2);
  const limiter = limiterOf(aspen);
  const [first] = await Promise.all([1, 2, 3].map(() => refusalOf(limiter.consume("a"))));
  expect(first).toMatchObject({ consumedPoints: 3, msBeforeNext: 60_000 });
  expect((await limiter.get("a")).consumedPoints).toBe(5);
  await aspen.clock.advance(60_000);
  expect((await limiter.consume("a")).isFirstInDuration).toBe(true);
});
