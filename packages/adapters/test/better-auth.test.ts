import { openMemory } from "@aspenjs/embedded";
import { expect, test } from "vitest";
import { aspenStorage } from "../src/better-auth/index.ts";

test.each(["a", "/".repeat(5_000)])("a count is a value whose first lifetime holds, key %#", async (key) => {
  await using aspen = await openMemory();
  const { get, increment, delete: remove } = aspenStorage(aspen);
  expect(await Promise.all([increment(key, 10), increment(key, 10)])).toEqual([1, 2]);
  await aspen.clock.advance(9_999);
  expect([await increment(key, 10), await get(key)]).toEqual([3, "3"]);
  await aspen.clock.advance(1);
  expect([await get(key), await increment(key, 10)]).toEqual([null, 1]);
  await remove(key);
  expect(await aspen.count()).toBe(0);
});

test.each([0, 2_000_000])("one caller gets a one-time value of %i bytes", async (length) => {
  await using aspen = await openMemory();
  const storages = [aspenStorage(aspen), aspenStorage(await aspen.connect())];
  const [key, value] = ["k".repeat(500), "v".repeat(length)];
  await storages[0].set(key, value, 60);
  const taken = await Promise.all([0, 1, 0, 1].map((at) => storages[at].getAndDelete(key)));
  expect(taken.filter((each) => each !== null)).toEqual([value]);
});

test("lifetimes are seconds, and 0 is none", async () => {
  await using aspen = await openMemory();
  const storage = aspenStorage(aspen);
  await Promise.all([undefined, 0, 59, 61].map((ttl) => storage.set(`${ttl}`, "", ttl)));
  await aspen.clock.advance(60_000);
  expect(await storage.listKeys()).toEqual(["0", "61", "undefined"]);
  await storage.clear();
  expect(await aspen.count()).toBe(0);
});
