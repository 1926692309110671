import type { KeyValueStore } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { faultyStore } from "../../test/faulty-store.ts";
import { createNamespace } from "../views/view.ts";
import { openLease } from "./open-lease.ts";

const TTL = { ttlMs: 9_000 };
const outage = (): Promise<never> => Promise.reject(new AspenError("unavailable", "no quorum"));
const leasesOf = async (store: KeyValueStore) => (await store.listLeases()).leases.map(({ leaseId }) => leaseId);

test("a lease keeps its keys until it is disposed of, and leaves no timer", async () => {
  const { clock, cluster, store } = faultyStore();
  const lease = await openLease(createNamespace(store, "workers"), TTL);
  await cluster.write({ kind: "set", key: "a", value: new Uint8Array(), leaseId: lease.id });
  await clock.advance(100_000);
  expect(lease.isAlive).toBe(true);
  expect((await cluster.get({ key: "a" })).entry).toBeDefined();
  await lease[Symbol.asyncDispose]();
  await lease.revoke();
  expect(lease.signal.reason).toMatchObject({ code: "not_found" });
  expect((await cluster.get({ key: "a" })).entry).toBeUndefined();
  expect(clock.pendingTimers).toBe(0);
});

test("AVL1 a lease is lost two thirds of its time after the call of the last renewal, while the next one hangs", async () => {
  const { clock, cluster, store } = faultyStore();
  const { id, signal } = await openLease(store, TTL);
  store.keepLeaseAlive = async () => {
    store.keepLeaseAlive = () => new Promise(() => {});
    const status = await cluster.keepLeaseAlive(id);
    await new Promise<void>((resolve) => clock.setTimer(2_000, resolve));
    return status;
  };
  await clock.advance(1_500 + 5_999);
  expect(signal.aborted).toBe(false);
  await clock.advance(1);
  expect(signal.reason).toMatchObject({ code: "timeout", details: { leaseId: id } });
  expect(await leasesOf(cluster)).toEqual([]);
  expect(clock.pendingTimers).toBe(0);
});

test("a lease survives an outage of almost half of its time, whenever that begins", async () => {
  const { clock, cluster, store } = faultyStore();
  const lease = await openLease(store, TTL);
  await clock.advance(1_499);
  store.keepLeaseAlive = outage;
  await clock.advance(3_700);
  store.keepLeaseAlive = (id) => cluster.keepLeaseAlive(id);
  await clock.advance(20_000);
  expect(lease.isAlive).toBe(true);
});

test.each(["monotonicMs", "wallMs"] as const)(
  "AVL2 after a pause that only %s shows, no renewal brings it back",
  async (name) => {
    const { clock, cluster, store, time } = faultyStore();
    const lease = await openLease(store, TTL);
    await clock.advance(1_499);
    store.keepLeaseAlive = (id) => {
      time[name] += 5_000;
      return cluster.keepLeaseAlive(id);
    };
    await clock.advance(1);
    expect(lease.isAlive).toBe(false);

    const other = await openLease(store, TTL);
    time[name] += 6_000;
    expect(other.isAlive).toBe(false);
    time[name] -= 6_000;
    expect(other.isAlive).toBe(false);
  },
);

test("the holder of a long lease soon learns that another has revoked it", async () => {
  const { clock, cluster, store } = faultyStore();
  const { id, signal } = await openLease(store, { ttlMs: 365 * 86_400_000 });
  await cluster.write({ kind: "leaseRevoke", leaseId: id });
  await clock.advance(10_000);
  expect(signal.reason).toMatchObject({ code: "not_found" });
  expect(clock.pendingTimers).toBe(0);
});

test("AVL3 a revocation aborts the signal first, and goes on through an outage that outlasts the call", async () => {
  const { clock, cluster, store } = faultyStore();
  const lease = await openLease(store, { ttlMs: 600_000 });
  const aliveWhenSent = new Set<boolean>();
  store.write = () => (aliveWhenSent.add(lease.isAlive), outage());
  await expect(clock.settle(lease.revoke())).rejects.toMatchObject({ code: "timeout" });
  await clock.settle(Promise.resolve(lease[Symbol.asyncDispose]()));
  store.write = (command) => cluster.write(command);
  await clock.advance(2_000);
  expect(await leasesOf(cluster)).toEqual([]);
  expect([...aliveWhenSent]).toEqual([false]);
  expect(clock.pendingTimers).toBe(0);
});

test("an abort during the grant rejects at once and leaves nothing", async () => {
  const { clock, cluster, store } = faultyStore();
  const answer = Promise.withResolvers<void>();
  store.write = (command) => Promise.all([cluster.write(command), answer.promise]).then(([result]) => result);
  const caller = new AbortController();
  const opening = openLease(store, { ...TTL, signal: caller.signal });
  caller.abort();
  await expect(opening).rejects.toMatchObject({ code: "timeout" });
  answer.resolve();
  await clock.advance(0);
  expect(await leasesOf(cluster)).toEqual([]);
  expect(clock.pendingTimers).toBe(0);
});

test("a grant that has waited for an election is replaced by a fresh one", async () => {
  const { clock, cluster, store } = faultyStore();
  store.write = async (command) => {
    store.write = (next) => cluster.write(next);
    await new Promise<void>((resolve) => clock.setTimer(7_000, resolve));
    return cluster.write(command);
  };
  const lease = await clock.settle(openLease(store, TTL));
  await clock.advance(1_000);
  expect(lease.isAlive).toBe(true);
  expect(await leasesOf(cluster)).toEqual([lease.id]);
});

test("a client that closes stops its work first, then revokes its leases and grants no more", async () => {
  const { clock, cluster, store, environment } = faultyStore();
  const lease = await openLease(store, TTL);
  let wasAlive = false;
  environment.onClose(async () => {
    await new Promise<void>((resolve) => clock.setTimer(100, resolve));
    wasAlive = lease.isAlive;
  });
  environment.onClose(() => Promise.reject(new Error("a clean-up fails")));
  await clock.settle(Promise.resolve(environment.close()));
  expect(wasAlive).toBe(true);
  expect(lease.signal.reason).toMatchObject({ code: "shutting_down" });
  expect(await leasesOf(cluster)).toEqual([]);
  await expect(openLease(store)).rejects.toMatchObject({ code: "shutting_down" });
  expect(clock.pendingTimers).toBe(0);
});

test("closing during an outage has a deadline, and leaves no timer", async () => {
  const { clock, store, environment } = faultyStore();
  await openLease(store, TTL);
  store.write = outage;
  await clock.settle(Promise.resolve(environment.close()), 2_000);
  await clock.advance(0);
  expect(clock.pendingTimers).toBe(0);
});

test.each([10_000, null, { ttl: 10 }, { ttlMs: "10000" }, { ttlMs: 10 }, { signal: true }])(
  "%j is refused",
  async (options) => {
    await expect(openLease(faultyStore().store, options as never)).rejects.toMatchObject({ code: "invalid_request" });
  },
);
