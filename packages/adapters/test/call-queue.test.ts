import { openMemory } from "@aspenjs/embedded";
import { AspenError } from "@aspenjs/runtime";
import { Keyv } from "keyv";
import { createStorage } from "unstorage";
import { expect, test } from "vitest";
import { aspenStorage } from "../src/better-auth/index.ts";
import { enqueueCall } from "../src/call-queue.ts";
import { AspenStore } from "../src/express-session/index.ts";
import { KeyvAspen } from "../src/keyv/index.ts";
import { aspenDriver } from "../src/unstorage/index.ts";

const CALLS = [...Array(20_000).keys()];

test("20,000 calls at once queue, and keep their order", { timeout: 60_000 }, async () => {
  await using aspen = await openMemory();
  const cache = new Keyv({ store: new KeyvAspen(aspen), throwOnErrors: true });
  expect(new Set(await Promise.all(CALLS.map((at) => cache.set(`${at % 5_000}`, at))))).toEqual(new Set([true]));
  expect(await Promise.all(CALLS.map((at) => cache.get(`${at % 5_000}`)))).toEqual(
    CALLS.map((at) => 15_000 + (at % 5_000)),
  );
});

test("many adapters together leave room for the application's own calls", { timeout: 60_000 }, async () => {
  await using aspen = await openMemory();
  const writers = CALLS.slice(0, 8).flatMap((at) => {
    const keys = aspen.namespace(`${at}`);
    const [sessions, storage] = [new AspenStore(keys), createStorage({ driver: aspenDriver(keys) })];
    return [
      (key) => sessions.set(key, {}),
      (key) => storage.setItem(key, ""),
      (key) => aspenStorage(keys).set(key, ""),
    ];
  });
  await Promise.all([...CALLS.map((at) => writers[at % writers.length](`${at}`)), aspen.put("own", "")]);
  expect(await aspen.count()).toBe(20_001);
});

test.each([
  ["timeout", 1_000],
  ["conflict", 3_000],
])("after calls have failed with %s, %i of 3,000 have been tried", async (code, expected) => {
  await using aspen = await openMemory();
  const keys = aspen.namespace("a");
  let triedCount = 0;
  const call = () => {
    triedCount += 1;
    throw new AspenError(code, "failed", { retryable: true });
  };
  const outcomes = await Promise.allSettled(CALLS.slice(0, 3_000).map(() => enqueueCall(keys, call)));
  expect(outcomes.filter(({ reason }) => reason.code === code)).toHaveLength(3_000);
  expect(outcomes.filter(({ reason }) => reason.details.outcome === "not_applied")).toHaveLength(3_000 - expected);
  expect([triedCount, await enqueueCall(keys, () => "free")]).toEqual([expected, "free"]);
});

test("calls of a cache that wait in the client stop neither its other keys nor the sessions", async () => {
  await using aspen = await openMemory();
  const rest = Promise.withResolvers();
  const source = (async function* () {
    yield await rest.promise;
  })();
  const cache = aspenDriver(aspen, { namespace: "cache" });
  const upload = aspen.store.putStream({ key: "cache/pages:big", source });
  const gets = (count) => CALLS.slice(0, count).map((at) => cache.getItem(`pages:${at}`));
  const held = [upload, cache.clear("pages:"), ...gets(1_500)];
  expect(await cache.getItem("users:1")).toBeNull();
  held.push(...gets(6_000));
  await aspenStorage(aspen).set("session", "1");
  rest.resolve(Uint8Array.of(1));
  expect(new Set((await Promise.all(held)).slice(2))).toEqual(new Set([null]));
});
