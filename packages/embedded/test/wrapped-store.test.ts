import { createNamespace, openLease } from "@aspenjs/store-kit";
import { expect, test } from "vitest";
import { coordinate, openMemory, type KeyValueStore } from "../src/index.ts";

type Call = (first: unknown, options?: unknown) => Promise<unknown>;
const METHODS = ["write", "get", "getMulti", "scan", "keepLeaseAlive", "getLease", "listLeases", "watch"] as const;

function wrap(store: () => KeyValueStore, around = (call: Call): Call => call): KeyValueStore {
  const methods = METHODS.map((name) => [name, around((first, options) => (store()[name] as Call)(first, options))]);
  return Object.fromEntries(methods) as KeyValueStore;
}

test.each<[string, (call: Call) => Call]>([
  ["forwards", (call) => call],
  ["waits first", (call) => (first, options) => Promise.resolve().then(() => call(first, options))],
  ["drops the options", (call) => (first) => call(first)],
  ["copies requests", (call) => (first, options) => call(structuredClone(first), options)],
])("behind a wrapper that %s, locks follow the client's clock and end with it", async (_name, around) => {
  await using other = await openMemory();
  await other.clock.advance(60_000);
  const client = await other.connect();
  const wrapped = coordinate(wrap(() => client.store, around));
  const hold = await wrapped.lock("a");
  await other.clock.advance(30_000);
  expect([hold.isHeld, await other.tryLock("a")]).toEqual([true, undefined]);

  client.disconnect();
  await other.clock.advance(30_000);
  expect(hold.isHeld).toBe(false);

  await client.reconnect();
  const next = await wrapped.lock("b");
  await client.close();
  expect([next.isHeld, (await other.tryLock("b"))?.isHeld]).toEqual([false, true]);
});

test("a wrapper may go on with another client, also beneath a namespace", async () => {
  await using other = await openMemory();
  const current = { client: other };
  const store = createNamespace(
    wrap(() => current.client.store),
    "a",
  );
  for (let round = 0; round < 2; round += 1) {
    current.client = await other.connect();
    const lease = await openLease(store);
    await current.client.close();
    expect([lease.isAlive, (await other.store.listLeases()).leases]).toEqual([false, []]);
  }
});
