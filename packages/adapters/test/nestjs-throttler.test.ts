import { openMemory } from "@aspenjs/embedded";
import { expect, test } from "vitest";
import { AspenThrottlerStorage } from "../src/nestjs-throttler/index.ts";

test("a block outlasts the window, later requests do not prolong it, and nothing stays", async () => {
  await using aspen = await openMemory();
  const storage = new AspenThrottlerStorage(aspen);
  const hit = (name = "default") => storage.increment("a", 10_000, 1, 60_000, name);
  expect(await hit()).toEqual({ totalHits: 1, timeToExpire: 10, isBlocked: false, timeToBlockExpire: 0 });
  await aspen.clock.advance(4_500);
  expect(await hit()).toEqual({ totalHits: 2, timeToExpire: 6, isBlocked: true, timeToBlockExpire: 60 });
  await aspen.clock.advance(30_000);
  expect(await hit()).toEqual({ totalHits: 1, timeToExpire: 10, isBlocked: true, timeToBlockExpire: 30 });
  expect(await hit("another")).toMatchObject({ totalHits: 1, isBlocked: false });
  await aspen.clock.advance(30_000);
  expect([await aspen.count(), (await hit()).isBlocked]).toEqual([0, false]);
});

test.each([
  [0, 5],
  [1_000, 1],
])("with a blockDuration of %i ms, a window still allows no more than its limit", async (blockMs, seconds) => {
  await using aspen = await openMemory();
  const storage = new AspenThrottlerStorage(aspen);
  const hit = () => storage.increment("a", 10_000, 1, blockMs, "default");
  await Promise.all([hit(), hit()]);
  await aspen.clock.advance(5_000);
  expect(await hit()).toMatchObject({ isBlocked: true, timeToBlockExpire: seconds });
  await aspen.clock.advance(5_000);
  expect(await hit()).toMatchObject({ isBlocked: false });
});

test("a limit and a window of 0 reject the request", async () => {
  await using aspen = await openMemory();
  expect(await new AspenThrottlerStorage(aspen).increment("a", 0, 0, 0, "default")).toMatchObject({ isBlocked: true });
});
