import type { KeyValueStore } from "@aspenjs/kv";
import { expect, test } from "vitest";
import { createVirtualClock, type VirtualClock } from "@aspenjs/runtime/deterministic";
import { createMemoryKeyValueStore } from "./memory-key-value-store.ts";

const set = (key: string) => ({ kind: "set", key, value: new Uint8Array() }) as const;
const everyKey = { kind: "prefix", prefix: "" } as const;

function timed(): [store: KeyValueStore, clock: VirtualClock] {
  const clock = createVirtualClock();
  return [createMemoryKeyValueStore({ clock }), clock];
}

test("without a clock, no time passes", async () => {
  const store = createMemoryKeyValueStore();
  await store.write({ kind: "leaseGrant", ttlMs: 1_000, leaseId: 9 });
  expect((await store.getLease({ leaseId: 9 })).lease).toEqual({ leaseId: 9, ttlMs: 1_000, remainingMs: 1_000 });
});

test("a lease ends with the first call after its deadline, which a keep-alive moves", async () => {
  const [store, clock] = timed();
  await store.write({ kind: "leaseGrant", ttlMs: 1_000, leaseId: 9 });
  await clock.advance(999.5);
  expect((await store.getLease({ leaseId: 9 })).lease?.remainingMs).toBe(0.5);
  expect(await store.keepLeaseAlive(9)).toEqual({ leaseId: 9, ttlMs: 1_000, remainingMs: 1_000 });
  await clock.advance(1_000);
  await expect(store.keepLeaseAlive(9)).rejects.toMatchObject({ code: "not_found" });
});

test.each<[string, (store: KeyValueStore) => Promise<{ readonly revision: number }>]>([
  ["get", (store) => store.get({ key: "k" })],
  ["getMulti", (store) => store.getMulti({ keys: ["k"] })],
  ["scan", (store) => store.scan({ range: everyKey })],
  ["getLease", (store) => store.getLease({ leaseId: 1 })],
  ["listLeases", (store) => store.listLeases()],
  ["write", (store) => store.write({ kind: "delete", key: "k" })],
])(
  "%s first ends the leases that are due, by deadline and then number, each at its own revision",
  async (_name, call) => {
    const [store, clock] = timed();
    const leases = [
      [7, 300],
      [3, 300],
      [9, 100],
      [8, 200],
      [5, 400],
    ] as const;
    for (const [leaseId, ttlMs] of leases) {
      await store.write({ kind: "leaseGrant", ttlMs, leaseId });
      if (leaseId !== 8) await store.write({ ...set(`k${leaseId}`), leaseId });
    }
    const watch = await store.watch({ filter: everyKey });
    await clock.advance(300);
    expect((await call(store)).revision).toBe(7);
    const ended: unknown[] = [];
    for await (const { changes } of watch) if (ended.push(changes) === 3) break;
    expect(ended).toEqual(["k9", "k3", "k7"].map((key) => [{ kind: "delete", key }]));
    expect((await store.listLeases()).leases.map(({ leaseId }) => leaseId)).toEqual([5]);
  },
);

test("a call with an invalid request ends no lease", async () => {
  const [store, clock] = timed();
  await store.write({ ...set("a"), ttlMs: 100 });
  await clock.advance(100);
  await expect(store.get({ key: "" })).rejects.toMatchObject({ code: "invalid_request" });
  expect(await store.get({ key: "a" })).toMatchObject({ entry: undefined, revision: 2, appliedIndex: 2 });
});

test("a waiting watch sees each expiry at its deadline, without another call", async () => {
  const [store, clock] = timed();
  const watch = await store.watch({ filter: everyKey });
  const deletedAtMs: number[] = [];
  const reading = (async () => {
    for await (const { changes } of watch) if (changes[0]?.kind === "delete") deletedAtMs.push(clock.nowMs());
  })();
  await store.write({ kind: "leaseGrant", ttlMs: 1_000, leaseId: 9 });
  await store.write({ ...set("renewed"), leaseId: 9 });
  await store.write({ ...set("short"), ttlMs: 300 });
  await clock.advance(500);
  await store.keepLeaseAlive(9);
  await clock.advance(5_000);
  expect(deletedAtMs).toEqual([300, 1_500]);
  expect(clock.pendingTimers).toBe(0);
  await watch.close();
  await reading;
});

test("the store holds a timer only while a watch waits", async () => {
  const [store, clock] = timed();
  await store.write({ ...set("a"), ttlMs: 1_000 });
  const watch = await store.watch({ filter: everyKey });
  expect(clock.pendingTimers).toBe(0);
  const next = watch[Symbol.asyncIterator]().next();
  expect(clock.pendingTimers).toBe(1);
  await watch.close();
  await next;
  expect(clock.pendingTimers).toBe(0);
});
