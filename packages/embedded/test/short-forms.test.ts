import { expect, test } from "vitest";
import { openMemory } from "../src/index.ts";

test.each([
  [0, 0],
  [2_001, 10],
  [7, 900_000],
  [3, 2_000_000],
])("getMany reads %i values of %i bytes", async (count, size) => {
  await using aspen = await openMemory();
  const pages = aspen.namespace("pages");
  const keys = Array.from({ length: count }, (_, index) => `${index}`);
  await Promise.all(keys.map((key) => pages.put(key, key.padEnd(size))));
  expect((await pages.getMany(keys)).map((value) => value.trim())).toEqual(keys);
});

test("getMany keeps the places of missing and repeated keys, and has tells a key from its neighbours", async () => {
  await using aspen = await openMemory();
  await Promise.all([aspen.put("a", ""), aspen.put("b\u0000", "1")]);
  expect(await aspen.getMany(["a", "b", "a"])).toEqual(["", undefined, ""]);
  expect([await aspen.json().has("a"), await aspen.has("b")]).toEqual([true, false]);
  for (const call of [
    () => aspen.getMany("a"),
    () => aspen.getMany([1]),
    () => aspen.has(""),
    () => aspen.touch("a", 5),
  ]) {
    await expect(call()).rejects.toMatchObject({ code: "invalid_request" });
  }
});

test.each([undefined, { ttlMs: 60_000 }])("touch with %j renews a key without writing it", async (options) => {
  await using aspen = await openMemory();
  const { revision } = await aspen.put("a", "value", { ttlMs: 60_000 });
  await aspen.clock.advance(40_000);
  expect(await aspen.touch("a", options)).toBe(true);
  await aspen.clock.advance(40_000);
  expect(await aspen.scan("a")).toMatchObject([{ modRevision: revision }]);
  await aspen.clock.advance(21_000);
  expect([await aspen.touch("a", options), await aspen.has("a")]).toEqual([false, false]);
});

test("touch gives, changes and removes a lifetime, and leaves the other keys of a lease alone", async () => {
  await using aspen = await openMemory();
  await aspen.put("a", "not JSON");
  for (const ttlMs of [600_000, 60_000, Infinity]) {
    expect(await aspen.json().touch("a", { ttlMs })).toBe(true);
    expect((await aspen.ttl("a")) / 60_000).toBeCloseTo(ttlMs / 60_000, 0);
  }
  const lease = await aspen.lease({ ttlMs: 59_999.5 });
  await Promise.all(["a", "b"].map((key) => aspen.put(key, key, { lease })));
  await aspen.touch("a", { ttlMs: 60_000 });
  await lease.revoke();
  expect(await aspen.getMany(["a", "b"])).toEqual(["a", undefined]);
});

test.each([
  ["put", (aspen, options) => aspen.put("a", "new", options)],
  ["compareAndSwap", (aspen, options) => aspen.compareAndSwap("a", "old", "new", options)],
  ["update", (aspen, options) => aspen.update("a", () => "new", options)],
])("%s takes computed lifetimes", async (_name, write) => {
  await using aspen = await openMemory();
  for (const ttlMs of [0.5, 40, 1_000.5, Infinity]) {
    await aspen.put("a", "old", { ttlMs: 600_000 });
    await write(aspen, { ttlMs });
    await aspen.clock.advance(2_000);
    expect(await aspen.ttl("a")).toBe(ttlMs === Infinity ? Infinity : undefined);
  }
  for (const ttlMs of [0, -1, NaN, Date.now(), "500"]) {
    await expect(write(aspen, { ttlMs })).rejects.toMatchObject({ code: "invalid_request" });
  }
});

test("the error about one value of many names its key", async () => {
  await using aspen = await openMemory();
  await Promise.all([aspen.put("a", "1"), aspen.put("b", "{")]);
  await expect(aspen.json().scan()).rejects.toThrow('key "b"');
  await expect(aspen.json().getMany(["a", "b"])).rejects.toThrow('key "b"');
});
