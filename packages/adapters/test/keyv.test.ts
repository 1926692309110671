import { openMemory } from "@aspenjs/embedded";
import keyvTestSuite, { keyvIteratorTests } from "@keyv/test-suite";
import { createCache } from "cache-manager";
import { Keyv } from "keyv";
import { Keyv as Keyv6 } from "keyv-6";
import * as vitest from "vitest";
import { KeyvAspen } from "../src/keyv/index.ts";

const { afterAll, describe, expect, test } = vitest;
const URL = `https://example.org/${"é/".repeat(2_000)}`;

describe("the suite of Keyv", async () => {
  const aspen = await openMemory({ realTime: true });
  afterAll(() => aspen.close());
  keyvTestSuite(vitest, Keyv, () => new KeyvAspen(aspen));
  keyvIteratorTests(vitest, Keyv, () => new KeyvAspen(aspen));
});

describe.each([
  [5, Keyv],
  [6, Keyv6],
])("Keyv %i", (version, Cache) => {
  test("any key is stored and listed", async () => {
    await using aspen = await openMemory();
    const cache = new Cache({ store: new KeyvAspen(aspen) });
    const keys = [`${URL}a`, `${URL}b`, "\0", "\uD800", "\uD801", "a\nb", `#${"0".repeat(64)}`];
    await cache.setMany(keys.map((key) => ({ key, value: key })));
    expect(await cache.getMany(keys)).toEqual(keys);
    expect(new Map(await Array.fromAsync(cache.iterator()))).toEqual(new Map(keys.map((key) => [key, key])));
    expect(await cache.deleteMany([keys[0], "absent"])).toEqual(version === 5 || [true, false]);
  });

  test("entries that expire leave nothing", async () => {
    await using aspen = await openMemory();
    const cache = new Cache({ store: new KeyvAspen(aspen) });
    await Promise.all([40, 60_000.5, 1e13].map((ttl) => cache.set(`${ttl}`, "", ttl)));
    expect(await cache.has("60000.5")).toBe(true);
    await aspen.clock.advance(61_000);
    expect([await aspen.count(), await cache.has(`${1e13}`)]).toEqual([1, true]);
  });

  test("namespaces are cleared apart", async () => {
    await using aspen = await openMemory();
    const caches = [undefined, "a", "ab", "a/b"].map(
      (namespace) => new Cache({ store: new KeyvAspen(aspen), namespace }),
    );
    await Promise.all(caches.map((cache) => cache.set("k", 1)));
    await Promise.all([caches[0].clear(), caches[1].clear()]);
    expect(await Promise.all(caches.map((cache) => cache.has("k")))).toEqual([false, false, true, true]);
  });
});

test("two caches of Keyv 6 cannot share a store, which has one namespace", async () => {
  await using aspen = await openMemory();
  const store = new KeyvAspen(aspen);
  new Keyv6({ store, namespace: "a" }).namespace = "b";
  expect(() => new Keyv6({ store, namespace: "c" })).toThrow("give each Keyv a new");
});

test("cache-manager shares what it has computed", async () => {
  await using aspen = await openMemory();
  const [one, two] = [1, 2].map(() => createCache({ stores: [new Keyv6(new KeyvAspen(aspen))], ttl: 600_000 }));
  expect([await one.wrap(URL, () => 1), await two.wrap(URL, () => 2)]).toEqual([1, 1]);
});

test("arguments for Redis are rejected", async () => {
  await using aspen = await openMemory();
  expect(() => new KeyvAspen({ client: aspen })).toThrow("the client itself");
  expect(() => new KeyvAspen(aspen, { prefix: "a:" })).toThrow("the fields are namespace");
});

test("once and disconnect of @keyv/redis can be called, and leave the client open", async () => {
  await using aspen = await openMemory();
  await new KeyvAspen(aspen).once("disconnect", () => expect.unreachable()).disconnect(true);
  expect(await aspen.count()).toBe(0);
});
