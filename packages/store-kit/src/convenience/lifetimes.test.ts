import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { text, withCodec } from "../index.ts";

const TTL_MS = 60_000;
const METHODS = ["write", "get", "getMulti", "scan", "watch", "keepLeaseAlive", "getLease", "listLeases"];

/** A key that has 20 s of a minute left, in a user's wrapper of a store. The wrapper passes each page through `change`. */
async function setUp(change = (page) => page) {
  const clock = createVirtualClock();
  const inner = createMemoryKeyValueStore({ clock });
  const store = Object.fromEntries(METHODS.map((name) => [name, (...given) => inner[name](...given)]));
  store.scan = async (request) => change(await inner.scan(request), inner);
  const keys = withCodec(store, text());
  await keys.put("a", "1", { ttlMs: TTL_MS });
  await clock.advance(40_000);
  return { keys, inner };
}

/** Changes only the first page. */
function once(change) {
  let count = 0;
  return (page, inner) => (count++ === 0 ? change(page, inner) : page);
}

test("touch restarts, changes and removes a time to live in a wrapped store", async () => {
  const { keys } = await setUp();
  expect([await keys.ttl("a"), await keys.touch("a"), await keys.ttl("a")]).toEqual([20_000, true, TTL_MS]);
  expect(await keys.scan()).toMatchObject([{ modRevision: 1, version: 1 }]);
  for (const ttlMs of [5_000, Infinity]) {
    expect([await keys.touch("a", { ttlMs }), await keys.ttl("a")]).toEqual([true, ttlMs]);
  }
});

test.each([
  [1_500.5, 18_499],
  [25_000, 1],
])("ttl subtracts a lag of %d ms between the applied log time and the clock", async (lagMs, leftMs) => {
  const { keys } = await setUp((page) => ({ ...page, lagMs }));
  expect(await keys.ttl("a")).toBe(leftMs);
});

test("ttl fails if a wrapper drops the time of the read", async () => {
  const { keys } = await setUp(({ logTimeMs: _logTimeMs, ...page }) => page);
  await expect(keys.ttl("a")).rejects.toMatchObject({ code: "unsupported" });
});

test.each([
  ["ttl", (keys) => keys.ttl("a"), 20_000],
  ["touch", (keys) => keys.touch("a"), TTL_MS],
  ["touch with ttlMs", (keys) => keys.touch("a", { ttlMs: TTL_MS }), TTL_MS],
])("%s works if the write level rises after it has read a key with a lease of its own", async (_name, call, leftMs) => {
  const withLease = ({ expiry: _expiry, ...entry }) => ({ ...entry, leaseId: 7 });
  const { keys } = await setUp(once((page) => ({ ...page, entries: page.entries.map(withLease) })));
  expect(await call(keys)).toBeTruthy();
  expect([await keys.ttl("a"), await keys.scan()]).toMatchObject([leftMs, [{ version: 1 }]]);
});

test.each([
  ["another time to live", { kind: "set", key: "a", value: Uint8Array.of(50), ttlMs: 5_000 }, true, 5_000],
  ["no lifetime", { kind: "set", key: "a", value: Uint8Array.of(50) }, true, Infinity],
  ["a deletion", { kind: "delete", key: "a" }, false, undefined],
])("a touch respects a key that gets %s after it was read", async (_name, command, exists, leftMs) => {
  const { keys } = await setUp(once((page, inner) => inner.write(command).then(() => page)));
  expect([await keys.touch("a"), await keys.ttl("a")]).toEqual([exists, leftMs]);
});
